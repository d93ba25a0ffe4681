package model

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Lease announces that instances are about to stop.
type Lease = ringapi.Lease

// Process is a running process of the cluster as it describes itself.
type Process struct {
	// Name is its gossip name, or else its URL.
	Name string
	// Node is its gossip address, Host its address in the cluster, URL the base URL of its API; each "" if unknown.
	Node, Host, URL string
	Product         string
	// Roles are its targets, such as "distributor" or "all"; empty if unknown.
	Roles []string
	// Instances are its IDs in all rings. Without them, its configuration has the ID for each ring.
	Instances []string
	// NotReady is the reason why it is not ready; "" if it is. Some reasons do not keep it from serving requests.
	NotReady string
	Config   ServerConfig
	// Clock compares its time with the time of this machine.
	Clock Clock
	// Report is the description that tempod sends; nil for other products.
	Report *ringapi.Node
	// Traffic describes the latest requests of its distributor; nil if nothing is known about them.
	Traffic *ringapi.Traffic
	// Queries counts the latest requests of its query-frontend; nil if nothing is known about them.
	Queries *ringapi.Outcomes
	// Admission describes what the limits of tenants refuse at its distributor; nil if nothing is known about that.
	Admission *ringapi.Admission
	// Arrivals counts the writes that its distributor refuses for other reasons; nil if nothing is known about them.
	Arrivals *ringapi.Arrivals
	// Progress describes its background work. Work that is not listed is unknown, or is done elsewhere.
	Progress []ringapi.Progress
	// IndexAge is the age of the oldest tenant index that its query-frontend has polled; zero if that is unknown.
	IndexAge time.Duration
}

// Runs reports whether the process has one of the roles, alone or as a part of a target that has several.
func (p *Process) Runs(roles ...string) bool {
	described := product.Named(p.Product)
	return slices.ContainsFunc(p.Roles, func(target string) bool {
		return slices.ContainsFunc(roles, func(role string) bool { return described.Runs(target, role) })
	})
}

// running returns the processes with a role.
func (p *Probes) running(role string) []*Process {
	return slices.DeleteFunc(slices.Clone(p.Processes), func(process *Process) bool { return !process.Runs(role) })
}

// hostsAny reports whether an instance of a ring is at the host of a process that has responded.
func (p *Probes) hostsAny(d *ring.Desc) bool {
	return d != nil && slices.ContainsFunc(slices.Collect(maps.Values(d.Instances)), func(i ring.Instance) bool {
		host := hostOf(i.Addr)
		return slices.ContainsFunc(p.Processes, func(process *Process) bool { return process.Host == host })
	})
}

// configs returns the configurations of the processes.
func (p *Probes) configs() []product.Config {
	out := make([]product.Config, len(p.Processes))
	for i, process := range p.Processes {
		out[i] = process.Config
	}
	return out
}

// ReadsRings reports whether the process may place writes or queries with its own settings of a ring.
func (p *Process) ReadsRings() bool {
	return len(p.Roles) == 0 || p.Runs("distributor", "querier", "ruler")
}

// Registers reports whether an entry of a ring belongs to the process. All that is known must match, because processes
// share hosts and inherit the addresses of dead ones.
func (p *Process) Registers(key, id, addr string) bool {
	if len(p.Instances) > 0 {
		return slices.Contains(p.Instances, id)
	}
	host, port, _ := net.SplitHostPort(addr)
	own := p.identity(key)
	own.host = cmp.Or(own.host, p.Host)
	agrees := func(known, value string) bool { return known == "" || known == value }
	identified := own.id != "" || (own.host != "" && own.port != "")
	hasAddress := agrees(own.host, host) && agrees(own.port, port)
	return identified && agrees(own.id, id) && hasAddress
}

// Expected is a process that the platform or the configuration of another process names.
type Expected struct {
	// Target names its component, Addr the address that was probed, and Pod its pod, if it has one.
	Target, Addr, Pod string
}

// ID returns the name under which the process is shown.
func (e Expected) ID() string { return cmp.Or(e.Pod, e.Target+"@"+e.Addr) }

// Probes holds what the processes of a cluster responded at one moment. It is immutable.
type Probes struct {
	// Processes have responded. They are sorted by name.
	Processes []*Process
	// Failed are the addresses of nodes and instances that did not respond.
	Failed map[string]Contact
	// Expected are the processes outside of gossip that should run a component without a ring, and have not responded.
	Expected []Expected
	// Stores names the store ("etcd", "consul") of each key that is not gossiped.
	Stores map[string]string
	// Unread describes the rings of other stores that are in use and could not be read.
	Unread []string
	// OtherPrefixes are those under which etcd or Consul has rings that were not read. They are set only if a ring is
	// missing.
	OtherPrefixes []string
	// Departures are the instances that have left rings in etcd, by key. Other stores keep no earlier values.
	Departures map[string]Departures
	// Vanished are the ingesters to which distributors have written, and which are no longer in their ring, by its key.
	// One that no reading has seen in the ring has its address as its ID, and the time at which it was first missed.
	Vanished map[string][]Tombstone
	// Overrides are the limits of tenants. They are not read from tempod, which reports its shards by itself.
	Overrides *Overrides
	// Leases are sorted by expiry. LeaseStore names where they are kept; "" if the cluster has no such place.
	Leases     []Lease
	LeaseStore string
	// LeaseError is the reason why the store could not be read. It prevents a yes if LeasesRequired is true.
	LeaseError     string
	LeasesRequired bool
	// Refusal is the last one of the guard; nil if there is none, or if the cluster is not read through Kubernetes.
	Refusal *Refusal
	// Handovers are those that the guard carries out, under the same condition.
	Handovers []Handover
	// Guard is the state of that guard; nil if it has stored none.
	Guard *Guard
}

// Probes returns what the processes responded. It is empty if they were not probed.
func (s *Snapshot) Probes() *Probes { return s.contents.probes() }

func (c *contents) probes() *Probes {
	if c == nil || c.options.Probes == nil {
		return &Probes{}
	}
	return c.options.Probes
}

// Probed reports whether the processes were probed, as for all snapshots of a client. Recordings were not.
func (s *Snapshot) Probed() bool { return s.contents != nil && s.contents.options.Probes != nil }

// Product returns the product of all processes; "" if there is none or they differ.
func (p *Probes) Product() string {
	if len(p.Processes) == 0 {
		return ""
	}
	product := p.Processes[0].Product
	if slices.ContainsFunc(p.Processes, func(other *Process) bool { return other.Product != product }) {
		return ""
	}
	return product
}

// distributors returns the descriptions of tempod's distributors.
func (p *Probes) distributors() []*ringapi.Node {
	var out []*ringapi.Node
	for _, process := range p.Processes {
		if process.Report != nil && process.Runs("distributor") {
			out = append(out, process.Report)
		}
	}
	return out
}

// mayUse reports whether tempod may use a write path.
func (p *Probes) mayUse(path string) bool {
	all := p.distributors()
	return len(all) == 0 || slices.ContainsFunc(all, func(n *ringapi.Node) bool { return slices.Contains(n.WritePaths, path) })
}

// unused reports whether all processes, a distributor among them, confirm that a ring has no data.
func (p *Probes) unused(name string) bool {
	mayUse := func(process *Process) bool {
		return process.Report == nil || !slices.Contains(process.Report.Unused, name)
	}
	return !slices.ContainsFunc(p.Processes, mayUse) && len(p.distributors()) > 0
}

// QueryDelays returns how long queries need the owners of a partition after its last write, and how long they may miss
// a new block. Both are zero if they are unknown.
func (p *Probes) QueryDelays() (lookback, newBlock time.Duration) {
	described := product.Named(p.Product())
	for i := range described.Rings {
		if spec := described.Rings[i].Partitions; spec != nil {
			back, block, _ := p.delays(spec)
			lookback = max(lookback, back)
			newBlock = max(newBlock, block)
		}
	}
	return lookback, newBlock
}

// delays is QueryDelays for one partition ring. read is false if no process shows the lookback.
func (p *Probes) delays(spec *product.Partitions) (lookback, newBlock time.Duration, read bool) {
	configs := p.configs()
	lookback, read = spec.Lookback.In(configs...)
	newBlock, _ = spec.NewBlock.In(configs...)
	for _, process := range p.Processes {
		if r := process.Report; r != nil {
			lookback = max(lookback, time.Duration(r.Lookback*float64(time.Second)))
			read = true
			newBlock = max(newBlock, time.Duration(r.BlockDelay*float64(time.Second)))
		}
	}
	return lookback, newBlock, read
}

// ProcessIndex finds the processes of the instances in one ring.
type ProcessIndex struct {
	key  string
	byID map[string][]*Process // "": their ID is unknown
}

// Index returns the index for the ring under a key.
func (p *Probes) Index(key string) ProcessIndex {
	x := ProcessIndex{key, make(map[string][]*Process, len(p.Processes))}
	for _, process := range p.Processes {
		if len(process.Instances) == 0 {
			id := process.identity(key).id
			x.byID[id] = append(x.byID[id], process)
			continue
		}
		for _, id := range process.Instances {
			x.byID[id] = append(x.byID[id], process)
		}
	}
	return x
}

// Find returns the process of an instance; nil if it has not responded.
func (x ProcessIndex) Find(id, addr string) *Process {
	for _, candidates := range [][]*Process{x.byID[id], x.byID[""]} {
		for _, p := range candidates {
			if p.Registers(x.key, id, addr) {
				return p
			}
		}
	}
	return nil
}

// namesakes returns the gossip addresses of the processes that have an ID and a role, if there are several.
func (x ProcessIndex) namesakes(id, role string) (nodes []string) {
	if len(x.byID[id]) < 2 {
		return nil
	}
	for _, p := range x.byID[id] {
		if p.Node != "" && p.Runs(role) {
			nodes = including(nodes, p.Node)
		}
	}
	if len(nodes) < 2 {
		return nil
	}
	slices.Sort(nodes)
	return nodes
}
