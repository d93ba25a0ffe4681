package model

import (
	"cmp"
	"net"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/ringapi"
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
	// NotReady is the reason why it serves no requests; "" if it is ready.
	NotReady string
	Config   ServerConfig
	// Report is the description that tempod sends; nil for other products.
	Report *ringapi.Node
}

// Runs reports whether the process has one of the roles, alone or as a part of a target that has all.
func (p *Process) Runs(roles ...string) bool {
	return slices.ContainsFunc(p.Roles, func(r string) bool {
		return r == "all" || r == "scalable-single-binary" || slices.Contains(roles, r)
	})
}

// ReadsRings reports whether the process may place writes or queries with its own settings of a ring.
func (p *Process) ReadsRings() bool {
	return len(p.Roles) == 0 || p.Runs("distributor", "querier", "ruler", "write", "read")
}

// Registers reports whether an entry of a ring belongs to the process. All that is known must match, because processes
// share hosts and inherit the addresses of dead ones.
func (p *Process) Registers(key, id, addr string) bool {
	if len(p.Instances) > 0 {
		return slices.Contains(p.Instances, id)
	}
	host, port, _ := net.SplitHostPort(addr)
	own := p.Config.identity(key)
	own.host = cmp.Or(own.host, p.Host)
	agrees := func(known, value string) bool { return known == "" || known == value }
	identified := own.id != "" || own.host != "" && own.port != ""
	return identified && agrees(own.id, id) && agrees(own.host, host) && agrees(own.port, port)
}

// Probes holds what the processes of a cluster responded at one moment. It is immutable.
type Probes struct {
	// Processes have responded. They are sorted by name.
	Processes []*Process
	// Failed are the addresses of nodes and instances that did not respond.
	Failed map[string]Contact
	// Stores names the store ("etcd", "consul") of each key that is not gossiped.
	Stores map[string]string
	// Unread describes the rings of other stores that are in use and could not be read.
	Unread []string
	// Departures are the instances that have left rings in etcd, by key. Other stores keep no earlier values.
	Departures map[string]Departures
	// Leases are sorted by expiry. LeaseStore names where they are kept; "" if the cluster has no such place.
	Leases     []Lease
	LeaseStore string
	// LeaseError is the reason why the store could not be read. It prevents a yes if LeasesRequired is true.
	LeaseError     string
	LeasesRequired bool
}

// Probes returns what the processes responded. It is empty if they were not probed.
func (s *Snapshot) Probes() *Probes {
	if !s.Probed() {
		return &Probes{}
	}
	return s.contents.options.Probes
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
	for _, process := range p.Processes {
		if r := process.Report; r != nil {
			lookback = max(lookback, time.Duration(r.Lookback*float64(time.Second)))
			newBlock = max(newBlock, time.Duration(r.BlockDelay*float64(time.Second)))
			continue
		}
		c := process.Config
		lookback = max(lookback, c.Duration("query_frontend.search.query_backend_after"),
			c.Duration("query_frontend.metrics.query_backend_after"))
		// One poll writes the tenant index, and another one reads it.
		newBlock = max(newBlock, 2*c.Duration("storage.trace.blocklist_poll"))
	}
	return lookback, newBlock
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
			id := process.Config.identity(key).id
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
