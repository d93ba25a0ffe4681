package model

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// SourceUnknown marks an input of a decision that was neither read nor given. A yes holds for all its values.
const SourceUnknown Source = "unknown"

// Known reports whether a setting was read from the cluster or given by the user.
func (s Source) Known() bool { return s == SourceGiven || s == SourceCluster }

// Fact is an input of a safety decision.
type Fact struct {
	Ring   string `json:"ring,omitempty"`
	Name   string `json:"name"`
	Value  string `json:"value"`
	Source Source `json:"source"`
}

// reported are the distinct values of a ring's settings in the processes that use them, sorted. They differ while a
// change of the configuration rolls out.
type reported struct {
	factors         []int
	zoneAware       []bool
	timeouts        []time.Duration
	excluded        []string // zones that any process excludes
	singleCopyAlone bool
	shards          Shards          // of instances, not of partitions
	writers         []ring.Strategy // how the processes that may place writes treat instances that are not ACTIVE
}

// registered returns the processes of the instances under a key that have responded.
func (c *contents) registered(key string) (out []*Process) {
	if d := c.rings[key]; d != nil {
		index := c.probes().Index(key)
		for id, i := range d.Instances {
			if p := index.Find(Raw(id), i.Addr); p != nil {
				out = append(out, p)
			}
		}
	}
	return out
}

// reportedSettings collects the settings of a ring from its instances and readers. Other processes may not have been
// given these settings, and report defaults.
func (c *contents) reportedSettings(key, known string) reported {
	var out reported
	probes := c.probes()
	spec := specOf(known, key)
	users := map[*Process]bool{}
	// Ingesters place nothing, and some charts give them no settings for that. Those of tempod copy from each other.
	isOfOtherProduct := known != "" && !product.Named(known).Native
	hasReaders := len(probes.running("distributor")) > 0 && len(probes.running("querier")) > 0
	readersDecide := spec.Ingesters != nil && isOfOtherProduct && hasReaders
	if !readersDecide {
		for _, p := range c.registered(key) {
			users[p] = true
		}
	}
	for _, p := range probes.Processes {
		reads := Kind(spec.Kind).hasReplicas() && p.ReadsRings()
		if users[p] || reads {
			out.add(p, key)
		}
		if strategy, ok := p.writeStrategy(key); ok && reads {
			out.writers = including(out.writers, strategy)
		}
	}
	if given := c.options.ExtendWrites; given != nil && spec.Ingesters != nil {
		out.writers = including(out.writers, strategyFor(spec.Ingesters, *given))
	}
	if spec.Ingesters != nil {
		out.shards = probes.shards(known, spec.Name, false)
	}
	slices.Sort(out.writers)
	slices.Sort(out.factors)
	slices.Sort(out.timeouts)
	return out
}

func (r *reported) add(process *Process, key string) {
	p, ok := process.Config.profile(key)
	if !ok {
		return
	}
	block := process.Config.Ring(key)
	native := product.Named(process.Product).Native
	if native && block["single_copy_alone"] == true {
		r.singleCopyAlone = true
	}
	if p.ReplicationFactor > 0 {
		r.factors = including(r.factors, p.ReplicationFactor)
	}
	if p.ZoneAware != nil {
		r.zoneAware = including(r.zoneAware, *p.ZoneAware)
	}
	if p.HeartbeatTimeout > 0 {
		r.timeouts = including(r.timeouts, p.HeartbeatTimeout)
	}
	if native { // its excluded instances are read-only
		return
	}
	for zone := range strings.FieldsFuncSeq(block.Text("excluded_zones"), func(c rune) bool { return c == ',' }) {
		r.excluded = including(r.excluded, zone)
	}
}

// including returns a list that contains v. It does not modify its argument.
func including[T comparable](list []T, v T) []T {
	if slices.Contains(list, v) {
		return list
	}
	return append(slices.Clip(list), v)
}

// profile returns the most cautious of the values, for display.
func (r *reported) profile() Profile {
	var p Profile
	if len(r.factors) > 0 {
		p.ReplicationFactor = r.factors[0]
	}
	if len(r.zoneAware) > 0 {
		p.ZoneAware = new(!slices.Contains(r.zoneAware, false))
	}
	if len(r.timeouts) > 0 {
		p.HeartbeatTimeout = r.timeouts[0]
	}
	return p
}

// shortestTimeout replaces an unknown heartbeat timeout in decisions. The longest default heartbeat period of any
// product is 15 s, and gossip needs a few more.
const shortestTimeout = 20 * time.Second

// withFirst returns a value followed by the others that differ from it.
func withFirst[T comparable](first T, others ...T) []T {
	out := []T{first}
	for _, v := range others {
		out = including(out, v)
	}
	return out
}

// possible holds every value that the settings of a ring may have, the shown one first.
type possible struct {
	factors   []int
	zoneAware []bool
	timeout   time.Duration // the shortest
}

// possibleSettings returns the given and the reported values of each setting, or all values if it has neither.
func (s *Snapshot) possibleSettings(r *Ring) possible {
	p := possible{withFirst(r.ReplicationFactor, r.reported.factors...), withFirst(r.ZoneAware, r.reported.zoneAware...),
		slices.Min(including(r.reported.timeouts, time.Duration(r.HeartbeatTimeout)))}
	if !s.Probed() {
		return p
	}
	if !r.ReplicationFactorFrom.Known() {
		p.factors = withFirst(r.ReplicationFactor, 3, 1, 2) // what factor 1 tolerates, larger ones do as well
	}
	if !r.ZoneAwareFrom.Known() {
		p.zoneAware = []bool{r.ZoneAware, !r.ZoneAware}
	}
	if !r.HeartbeatTimeoutFrom.Known() {
		p.timeout = min(p.timeout, shortestTimeout)
	}
	return p
}

// placements returns the ring under every combination of settings that the cluster may use, the shown one first. Its
// heartbeats are ignored. A ring whose tokens decide nothing has one placement, which is nil.
func (s *Snapshot) placements(r *Ring) []*ring.Ring {
	factors := r.possible.factors
	switch {
	case r.Kind == KindElected: // zones decide which instances are elected
		factors = factors[:1]
	case !r.Kind.hasReplicas():
		return []*ring.Ring{nil}
	}
	var out []*ring.Ring
	for _, factor := range factors {
		for _, aware := range r.possible.zoneAware {
			cfg := ring.Config{ReplicationFactor: factor, ZoneAwareness: aware, ExcludedZones: r.reported.excluded}
			placed := placedRing(s.contents.rings[r.Key], cfg)
			strategies := r.strategies(factor)
			if !s.Probed() {
				strategies = strategies[:1]
			}
			for _, strategy := range strategies {
				out = append(out, placed.WithStrategy(strategy))
			}
		}
	}
	return out
}

// PossibleRings returns the ring under every combination of settings that the cluster may use. Instances that cannot
// serve count as failed.
func (s *Snapshot) PossibleRings(r *Ring) (out []*ring.Ring) {
	if r.Kind.hasReplicas() {
		for _, placed := range s.placements(r) {
			out = append(out, placed.Down(s.contents.down[r.Key]...))
		}
	}
	return out
}

// KeepsQuorums reports whether a ring has its quorums under all settings that the cluster may use.
func (s *Snapshot) KeepsQuorums(r *Ring) bool {
	return !r.Kind.hasReplicas() || !slices.ContainsFunc(s.Judge(r, Hypothesis{}).Reasons, func(reason Reason) bool {
		return reason.If == "" || reason.If == IfSettings
	})
}

// WritesNeeded returns how many instances of a replica set of this size must acknowledge a write.
func (r *Ring) WritesNeeded(replicas int) int {
	return r.strategy.Need(r.ReplicationFactor, replicas, r.ZoneAware)
}

// AcceptsOneOfSeveral reports whether keys have several replicas, but one is enough for a write.
func (r *Ring) AcceptsOneOfSeveral() bool {
	return r.Write != nil && r.ReplicationFactor > 1 && r.WritesNeeded(0) == 1
}

// Facts lists the inputs of decisions about a ring, with their sources.
func (s *Snapshot) Facts(r *Ring) []Fact {
	if r.Unused {
		return []Fact{{r.Name, "data", "none, the ring is unused", SourceCluster}}
	}
	var out []Fact
	add := func(name, value string, from Source, otherwise string) {
		if !from.Known() && s.Probed() {
			value = otherwise
			from = SourceUnknown
		}
		out = append(out, Fact{r.Name, name, value, from})
	}
	p := r.possible
	if r.Kind.hasReplicas() {
		add("replication factor", alternatives(p.factors), r.ReplicationFactorFrom, "any")
		add("zone awareness", alternatives(p.zoneAware), r.ZoneAwareFrom, "any")
		out = append(out, s.extensionFact(r)...)
	}
	add("heartbeat timeout", humanize.Duration(p.timeout), r.HeartbeatTimeoutFrom, "at least "+humanize.Duration(p.timeout))
	for _, of := range []struct {
		readiness Readiness
		from      Source
	}{{Ready, SourceCluster}, {ReadinessGiven, SourceGiven}, {ReadinessUnknown, SourceUnknown}, {"", SourceAssumed}} {
		if ids := r.idsWhere(func(i *Instance) bool { return i.serves && i.Readiness == of.readiness }); len(ids) > 0 {
			name := "ready"
			if of.from == SourceUnknown {
				name = "unconfirmed"
			}
			out = append(out, Fact{r.Name, name, fmt.Sprintf("%d of %d", len(ids), len(r.Instances)), of.from})
		}
	}
	return append(out, s.departureFact(r)...)
}

func alternatives[T any](values []T) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(values), "[]"), " ", " or ")
}

// leaseFact describes the leases that a decision has counted.
func (p *Probes) leaseFact(counted int) Fact {
	switch {
	case p.LeaseError != "":
		return Fact{Name: "leases", Value: "unreadable: " + p.LeaseError, Source: SourceUnknown}
	case p.LeaseStore == "":
		return Fact{Name: "leases", Value: "have no store, so another caller can get a yes as well", Source: SourceUnknown}
	}
	return Fact{Name: "leases", Value: fmt.Sprintf("%d, kept by %s", counted, p.LeaseStore), Source: SourceCluster}
}
