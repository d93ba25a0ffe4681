package model

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// Options control how a view is judged.
type Options struct {
	// Now is the time of the judgement; the zero value is the arrival time of the view.
	Now time.Time
	// Mode, Label and Note describe how the view was obtained.
	Mode  Mode
	Label string
	Note  string
	// Product selects the defaults of a product.
	Product string
	// HeartbeatTimeout overrides the timeout of every ring.
	HeartbeatTimeout time.Duration
	// ReplicationFactor and ZoneAware override the settings of all rings with replicas.
	ReplicationFactor int
	ZoneAware         *bool
	// ExtendWrites is the setting distributor.extend_writes.
	ExtendWrites *bool
	// Config is the configuration of a server of the cluster, if known.
	Config ServerConfig
	// Profiles override the settings of single rings, by key or short name. Zero fields keep the default.
	Profiles map[string]Profile
	// Previous is an earlier snapshot of the same cluster. Unchanged parts are shared with it instead of computed again; the
	// result is the same without it, and does not retain it.
	Previous *Snapshot
	// Values are pairs that are already decoded, by key. The snapshot retains them.
	Values map[string]Value
	// Failed are the gossip nodes that could not be read, by address.
	Failed map[string]Contact
	// Pods are the Kubernetes pods of the cluster, if known.
	Pods []Pod
	// Probes are the responses of the processes. Without them, the caller vouches for settings and readiness, and
	// decisions list what they assume.
	Probes *Probes
	// AssumeReady counts an instance of unknown readiness as ready if its gossip node is alive.
	AssumeReady bool
	// Draft may leave out ownership and quorums, which take most of the time. The snapshot is good only for [WithProbes].
	Draft bool
}

// Value is a decoded pair: either Ring or Partitions is set. Bytes is its encoded size.
type Value struct {
	Ring       *ring.Desc
	Partitions *partition.Desc
	Bytes      int
}

// contents holds the decoded values of a snapshot.
type contents struct {
	pairs      []gossip.Pair // without the values that are decoded
	nodes      []gossip.Node
	rings      map[string]*ring.Desc
	partitions map[string]*partition.Desc
	prints     map[string]Fingerprint // of the encoded values
	configs    map[string]ring.Config
	down       map[string][]string // instances that cannot serve, by key of the ring
	reported   map[string]reported // by key of the ring
	options    Options
}

func newContents(v *gossip.View, o Options) *contents {
	o.Previous, o.Values = nil, nil
	return &contents{nodes: v.Nodes, options: o, rings: map[string]*ring.Desc{}, reported: map[string]reported{},
		partitions: map[string]*partition.Desc{}, prints: map[string]Fingerprint{}, configs: map[string]ring.Config{}, down: map[string][]string{}}
}

// Build creates a snapshot from the view of one node. Keys with an unknown codec or a damaged value become [Opaque].
func Build(v *gossip.View, o Options) *Snapshot {
	if o.Now.IsZero() {
		o.Now = v.At
	}
	s := &Snapshot{Addr: v.From, From: v.From, At: o.Now, Mode: o.Mode, Label: o.Label, Note: o.Note, Verdict: OK}
	c := newContents(v, o)
	s.contents = c
	for _, n := range v.Nodes {
		if n.Addr == v.From {
			s.From = Printable(n.Name)
		}
		s.Nodes = append(s.Nodes, Node{Name: Printable(n.Name), Addr: Printable(n.Addr), Zone: Printable(n.Meta.Zone), Role: roleName(n.Meta),
			State: n.State.String(), Guest: IsGuest(n.Name), Instance: n.Meta.Instance, HTTPPort: int(n.Meta.HTTPPort)})
	}
	slices.SortFunc(s.Nodes, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	probes, failed := s.Probes(), o.failedNodes(v.Nodes)
	for addr, contact := range failed {
		if contact != Refused {
			s.Unreachable = append(s.Unreachable, s.nameAt(addr))
		}
	}
	slices.Sort(s.Unreachable)
	reuse := reuse{o.Previous}
	keys := s.decode(v.Pairs, o.Values, reuse)
	s.Products, s.Unauthenticated = c.detectProducts(keys, probes), o.Config.acceptsAnyNode()
	for _, p := range probes.Processes {
		s.Unauthenticated = s.Unauthenticated || p.Config.acceptsAnyNode()
	}
	s.ClockSkew = c.clockSkew(o.Now)
	nodes := newNodeIndex(v.Nodes, failed, c.rings)
	nodes.pods = newPodIndex(o.Pods)
	s.fillRings(keys, nodes, reuse)
	s.linkNodes(nodes)
	s.fillComponents(nodes.pods, failed)
	s.judge()
	return s
}

// fillRings fills and judges the instance rings and the partition rings.
func (s *Snapshot) fillRings(keys []string, nodes *nodeIndex, reuse reuse) {
	c, probes := s.contents, s.Probes()
	known := cmp.Or(probes.Product(), c.options.Product)
	likely := cmp.Or(c.options.Product, known)
	if likely == "" && len(s.Products) == 1 {
		likely = s.Products[0]
	}
	short := shortNames(keys, likely)
	unused := func(key, productName string) bool {
		return probes.unused(short[key]) || c.shown(key, specOf(productName, key).Unused)
	}
	for i := range s.Rings {
		r := &s.Rings[i]
		r.Name, r.Product = short[r.Key], productFor(r.Key, likely)
		r.described, r.knownProduct = specOf(r.Product, r.Key), known
		r.Store, r.Unused = probes.Stores[r.Key], unused(r.Key, r.Product)
		s.fillRing(r, c.rings[r.Key], c.settings(r.Key, r.Name, r.Product, known, reuse), nodes, reuse)
	}
	steady := reuse.sameRings(s)
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		r.Name, r.Product = short[r.Key], productFor(r.Key, likely)
		r.Unused = unused(r.Key, r.Product)
		if !steady || !reuse.partitions(s, r) {
			s.fillPartitions(r, c.partitions[r.Key], c.settings(r.Key, r.Name, r.Product, known, reuse))
		}
		r.partitionRules = s.rulesOf(r, known)
		s.judgePartitions(r)
	}
	for i := range s.Rings {
		s.judgeRing(&s.Rings[i])
	}
}

// failedNodes returns the nodes that could not be read or probed, by address.
func (o *Options) failedNodes(nodes []gossip.Node) map[string]Contact {
	if o.Probes == nil || len(o.Probes.Failed) == 0 {
		return o.Failed
	}
	failed := map[string]Contact{}
	for i := range nodes {
		if contact, ok := o.Probes.Failed[nodes[i].Addr]; ok {
			failed[nodes[i].Addr] = contact
		}
	}
	for addr, contact := range o.Failed {
		if failed[addr] != Unresponsive { // it was tried again, with a witness
			failed[addr] = contact
		}
	}
	return failed
}

// nameAt returns the name of the node at an address, or the address if no node has it.
func (s *Snapshot) nameAt(addr string) string {
	name := addr
	for _, n := range s.Nodes {
		if n.Addr == addr && (name == addr || n.State == "alive") {
			name = n.Name
		}
	}
	return name
}

// WithFailed returns the snapshot judged again, with the knowledge that the nodes at these addresses could not be
// read.
func (s *Snapshot) WithFailed(failed map[string]Contact) *Snapshot {
	return s.rebuild(s, s.contents.options.Probes, failed, nil)
}

// WithProbes returns the views judged again with the responses of the processes, the nodes that could not be read,
// and the rings of other stores. These replace gossiped rings with the same key.
func WithProbes(views []*Snapshot, probes *Probes, failed map[string]Contact, external []gossip.Pair) []*Snapshot {
	out := make([]*Snapshot, len(views))
	alike := map[string]*Snapshot{} // the latest result with the same entries, from which the most can be reused
	for i, v := range views {
		var entries strings.Builder
		for r := range v.Rings {
			entries.WriteString(v.Rings[r].Hash)
		}
		out[i] = v.rebuild(cmp.Or(alike[entries.String()], v), probes, failed, external)
		alike[entries.String()] = out[i]
	}
	return out
}

func (s *Snapshot) rebuild(previous *Snapshot, probes *Probes, failed map[string]Contact, external []gossip.Pair) *Snapshot {
	c := s.contents
	o := c.options
	o.Draft = false
	o.Previous, o.Probes, o.Failed, o.Values = previous, probes, failed, map[string]Value{}
	for i := range s.Rings {
		r := &s.Rings[i]
		o.Values[r.Key] = Value{Ring: c.rings[r.Key], Bytes: r.Bytes}
	}
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		o.Values[r.Key] = Value{Partitions: c.partitions[r.Key], Bytes: r.Bytes}
	}
	pairs, prints := slices.Clone(c.pairs), maps.Clone(c.prints)
	for _, e := range external {
		pairs = append(slices.DeleteFunc(pairs, func(p gossip.Pair) bool { return p.Key == e.Key }), e)
		delete(o.Values, e.Key)
		delete(prints, e.Key)
	}
	out := Build(&gossip.View{From: s.Addr, At: s.At, Nodes: c.nodes, Pairs: pairs}, o)
	out.From, out.Note, out.Verified, out.contents.prints = s.From, s.Note, s.Verified, prints
	return out
}

// Failed returns the nodes that could not be read when the snapshot was judged, by address.
func (s *Snapshot) Failed() map[string]Contact {
	if s.contents == nil {
		return nil
	}
	return s.contents.options.Failed
}

func roleName(m gossip.Meta) string {
	if m.Role == gossip.RoleMember {
		return ""
	}
	return m.Role.String()
}

// decode sorts the pairs into rings, partition rings and opaque keys, and returns all keys.
func (s *Snapshot) decode(pairs []gossip.Pair, values map[string]Value, reuse reuse) []string {
	var keys []string
	for _, p := range pairs {
		v, known := values[p.Key]
		p.Key, p.Codec = Printable(p.Key), Printable(p.Codec)
		keys = append(keys, p.Key)
		if !known {
			v.Bytes = len(p.Value)
		}
		s.StateBytes += v.Bytes + len(p.Key)
		var err error
		if !known {
			s.contents.prints[p.Key] = FingerprintOf(p.Value)
			err = reuse.decode(p, s.contents.prints[p.Key], &v)
		}
		switch {
		case v.Ring != nil:
			s.contents.rings[p.Key] = mapRing(v.Ring, Printable)
			s.Rings = append(s.Rings, Ring{Key: p.Key, Deleted: p.Deleted, Bytes: v.Bytes})
			p.Value = nil
		case v.Partitions != nil:
			s.contents.partitions[p.Key] = mapPartitions(v.Partitions, Printable)
			s.PartitionRings = append(s.PartitionRings, PartitionRing{Key: p.Key, Deleted: p.Deleted, Bytes: v.Bytes})
			p.Value = nil
		default:
			o := Opaque{Key: p.Key, Codec: p.Codec, Bytes: len(p.Value), Deleted: p.Deleted}
			if err != nil {
				o.Error = naming.Printable(err.Error())
			}
			s.Opaque = append(s.Opaque, o)
			p.Value = bytes.Clone(p.Value) // the buffer of the view is reused
		}
		s.contents.pairs = append(s.contents.pairs, p)
	}
	slices.SortFunc(s.Rings, func(a, b Ring) int { return strings.Compare(a.Key, b.Key) })
	slices.SortFunc(s.PartitionRings, func(a, b PartitionRing) int { return strings.Compare(a.Key, b.Key) })
	slices.SortFunc(s.Opaque, func(a, b Opaque) int { return strings.Compare(a.Key, b.Key) })
	return keys
}

// Desc returns the decoded instance ring of a key, or nil. The caller must not change it.
func (s *Snapshot) Desc(key string) *ring.Desc { return s.contents.rings[key] }

// PartitionDesc returns the decoded partition ring of a key, or nil. The caller must not change it.
func (s *Snapshot) PartitionDesc(key string) *partition.Desc { return s.contents.partitions[key] }

// NewestHeartbeat returns the latest plausible heartbeat, which estimates the time of the cluster, in Unix seconds; 0 for
// none.
func (s *Snapshot) NewestHeartbeat() int64 { return s.contents.newestHeartbeat(s.At) }

// clockSkew compares the latest plausible heartbeat with now.
func (c *contents) clockSkew(now time.Time) Duration {
	if newest := c.newestHeartbeat(now); newest != 0 {
		return Duration(time.Unix(newest, 0).Sub(now))
	}
	return 0
}

// MaxSkew is the largest difference between correct clocks.
const MaxSkew = 10 * time.Second

// newestHeartbeat estimates the time of the cluster in Unix seconds; 0 without any heartbeat. Heartbeats in the future
// count only if several agree to within half a minute: a single one is more likely wrong than right. For the same
// reason, a process counts once for all its rings if others have the time of this machine, and not at all if the
// processes confirm that time.
func (c *contents) newestHeartbeat(now time.Time) int64 {
	limit := now.Add(MaxSkew).Unix()
	var ahead []int64
	byID := map[string]int64{}
	var newest [3]int64 // the latest that are not in the future
	for _, d := range c.rings {
		for id, i := range d.Instances {
			switch t := i.Timestamp; {
			case i.State == ring.Left || t <= 0:
			case t > limit:
				ahead, byID[id] = append(ahead, t), max(t, byID[id])
			case t > newest[2]:
				newest[2] = t
				slices.SortFunc(newest[:], func(a, b int64) int { return cmp.Compare(b, a) })
			}
		}
	}
	if len(ahead) > 0 && c.probes().ClusterClock() == (Clock{Known: true}) {
		ahead = nil
	} else if newest[0] > now.Unix()-30 {
		ahead = slices.Collect(maps.Values(byID))
	}
	slices.SortFunc(ahead, func(a, b int64) int { return cmp.Compare(b, a) })
	all := append(ahead, newest[:]...)
	for i, t := range all[:len(ahead)] {
		if all[i+2] > 0 && t-all[i+2] <= 30 {
			return t
		}
	}
	return newest[0]
}

func (s *Snapshot) fillRing(r *Ring, d *ring.Desc, p ringSettings, nodes *nodeIndex, reuse reuse) {
	now := s.At
	r.HeartbeatTimeout, r.HeartbeatTimeoutFrom = Duration(p.HeartbeatTimeout), p.timeoutFrom
	r.States = map[string]int{}
	old := reuse.ring(s, r, p)
	ids := idsOf(d, old)
	if old != nil && len(old.Instances) > 0 {
		r.Instances = make([]Instance, 0, len(old.Instances))
	}
	r.Kind, r.Stateless, r.reported = p.Kind, !p.Kind.hasReplicas(), p.reported
	judge := instanceJudge{options: &s.contents.options, ring: r, nodes: nodes, processes: s.Probes().Index(r.Key),
		calls: s.Probes().callsTo(r), gossiped: r.Store == "", timeout: p.HeartbeatTimeout}
	if !p.timeoutFrom.Known() {
		judge.longest = product.Named(r.Product).LongestTimeout(r.Key)
	}
	for _, id := range ids {
		i := withReadOnlyFlag(d.Instances[id])
		if i.State == ring.Left {
			r.Tombstones = append(r.Tombstones, TombstoneOf(id, &i))
			continue
		}
		r.Instances = append(r.Instances, judge.judge(id, &i))
	}
	judge.separateAddresses()
	for n := range r.Instances {
		i := &r.Instances[n]
		i.Pod = nodes.pods.find(i.ID, i.Addr)
		i.explainByPod(now)
		r.States[i.State]++
		r.Tokens += i.Tokens
		if i.Health == Healthy {
			r.HealthyCount++
		}
	}
	r.fillSettings(p)
	r.possible, r.strategy, r.electors = s.possibleSettings(r), r.strategies(r.ReplicationFactor)[0], max(p.Electors, 1)
	cfg := ring.Config{ReplicationFactor: r.ReplicationFactor, ZoneAwareness: r.ZoneAware, HeartbeatTimeout: p.HeartbeatTimeout,
		ExcludedZones: r.reported.excluded, Strategy: r.strategy}
	s.contents.configs[r.Key] = cfg
	s.contents.down[r.Key] = r.idsWhere(func(i *Instance) bool { return !i.serves || i.refuses })
	if old != nil && !old.draft && r.sameHealth(old) {
		r.copyPlacement(old)
		return
	}
	r.draft = s.contents.options.Draft
	if !r.draft {
		cfg.HeartbeatTimeout = 0 // the health of the instances decides
		built := newRing(d, cfg)
		share, writable := make(map[string]float64, len(r.Instances)), built.Writable()
		for _, o := range writable.Ownership() {
			share[o.ID] = rounded(o.Percent)
		}
		r.fillOwnership(share)
		r.fillEffectiveOwnership(built)
		s.fillQuorums(r, built)
		r.Copies = r.copiesOf(writable)
	}
	if old != nil {
		r.Hash, r.DuplicateTokens = old.Hash, old.DuplicateTokens
	} else {
		r.Hash = d.TopologyHash().String()
		for _, dup := range d.DuplicateTokens() {
			r.DuplicateTokens = append(r.DuplicateTokens, DuplicateToken{Token: dup.Token, Instances: dup.Holders})
		}
	}
}

func (r *Ring) instanceOf(id string, i *ring.Instance, j assessment, now time.Time) Instance {
	out := Instance{
		ID: id, Addr: i.Addr, Zone: i.Zone, State: i.State.String(), Health: j.health, Evidence: j.evidence, serves: j.serves, uncertain: j.unknown,
		Heartbeat: UnixTime(i.Timestamp), Tokens: len(i.Tokens), TokenValues: i.Tokens,
		Registered: UnixTime(i.RegisteredTimestamp), ReadOnly: i.ReadOnly, ReadOnlySince: UnixTime(i.ReadOnlyUpdatedTimestamp),
		Versions: i.Versions,
	}
	out.refuses, out.mayHang = j.refuses, !j.serves && !j.ended
	out.CountsForWrite = j.serves && !j.refuses && ring.Write.Accepts(i.State)
	out.CountsForRead = j.serves && ring.Read.Accepts(i.State) && r.readsIn(out.State)
	if !out.Heartbeat.IsZero() {
		out.HeartbeatAge = Duration(now.Sub(out.Heartbeat))
	}
	return out
}

// UnixTime converts Unix seconds to a time; 0 becomes the zero time. Later years than 9999, which JSON does not allow, become
// the end of that year.
func UnixTime(s int64) time.Time {
	if s == 0 {
		return time.Time{}
	}
	const first, last = -62135596800, 253402300799
	return time.Unix(min(max(s, first), last), 0).UTC()
}

// fillSettings sets the replication factor and the zone awareness: as configured, else as the instances suggest.
func (r *Ring) fillSettings(p ringSettings) {
	zones := map[string]bool{}
	everywhere := len(r.Instances) > 0
	for _, i := range r.Instances {
		zones[i.Zone] = true
		everywhere = everywhere && i.Zone != ""
	}
	r.ReplicationFactor, r.ReplicationFactorFrom = p.ReplicationFactor, p.replicasFrom
	r.Assumed, r.ZoneAwareFrom = !p.replicasFrom.Known(), p.zonesFrom
	if p.reported.singleCopyAlone && p.replicasFrom == SourceCluster && len(r.Instances) == 1 {
		r.ReplicationFactor, r.reported.factors = 1, nil
	}
	if r.ReplicationFactor == 0 {
		r.ReplicationFactor = defaultReplicationFactor
		if len(r.Instances) < 2 { // two instances may be the rest of three, so do not assume a single copy
			r.ReplicationFactor = 1
		}
	}
	if p.ZoneAware != nil {
		r.ZoneAware = *p.ZoneAware
	} else {
		r.ZoneAware = everywhere && len(zones) > 1 && len(zones) >= r.ReplicationFactor
	}
	publishes := func(mark uint64) bool {
		return slices.ContainsFunc(r.Instances, func(i Instance) bool { return i.Versions[ring.MarkZones] == mark })
	}
	if ignored := publishes(ring.ZonesIgnored); ignored || publishes(ring.ZonesUsed) { // all of tempod's processes follow these
		r.ZoneAware, r.ZoneAwareFrom = !ignored, SourceCluster
	}
}

// rounded drops meaningless digits: the percentages of a ring add up to 100.00000002.
func rounded(p float64) float64 { return math.Round(p*1e6) / 1e6 }

// fillOwnership sets the share of each instance, and the zones.
func (r *Ring) fillOwnership(share map[string]float64) {
	byZone := map[string]*Zone{}
	shares := map[string][]float64{}
	var all []float64
	for n := range r.Instances {
		i := &r.Instances[n]
		i.Ownership = share[i.ID]
		z := byZone[i.Zone]
		if z == nil {
			z = &Zone{Name: i.Zone}
			byZone[i.Zone] = z
		}
		z.Instances++
		z.Tokens += i.Tokens
		if i.Health == Healthy {
			z.Healthy++
		}
		if i.Tokens > 0 && !i.ReadOnly {
			shares[i.Zone] = append(shares[i.Zone], i.Ownership)
			all = append(all, i.Ownership)
		}
	}
	r.Zones = make([]Zone, 0, len(byZone))
	for name, z := range byZone {
		z.Spread = spreadOf(shares[name])
		r.Zones = append(r.Zones, *z)
	}
	slices.SortFunc(r.Zones, func(a, b Zone) int { return strings.Compare(a.Name, b.Name) })
	r.Spread = spreadOf(all)
	r.Spread.MaxOverZoneMean = 0
	for _, z := range r.Zones {
		r.Spread.MaxOverZoneMean = max(r.Spread.MaxOverZoneMean, z.Spread.MaxOverMean)
	}
}

func spreadOf(shares []float64) Spread {
	if len(shares) == 0 {
		return Spread{}
	}
	s := Spread{Min: math.Inf(1)}
	sum := 0.0
	for _, v := range shares {
		s.Min, s.Max = min(s.Min, v), max(s.Max, v)
		sum += v
	}
	s.Mean = sum / float64(len(shares))
	for _, v := range shares {
		s.StdDev += (v - s.Mean) * (v - s.Mean)
	}
	s.StdDev = math.Sqrt(s.StdDev / float64(len(shares)))
	if s.Mean > 0 {
		s.MaxOverMean = s.Max / s.Mean
		s.MaxOverZoneMean = s.MaxOverMean
	}
	return s
}

// MissingRings describes why the snapshot cannot stand for the cluster: it has no ring, or lacks one that is in use.
// Otherwise it returns "".
func (s *Snapshot) MissingRings() string {
	missing := s.missingRings()
	if others := s.Probes().OtherPrefixes; missing != "" && len(others) > 0 {
		return missing + "; the store has rings under " + JoinSome(others) + " (see --kv-prefix)"
	}
	return missing
}

func (s *Snapshot) missingRings() string {
	if unread := s.Probes().Unread; len(unread) > 0 {
		return "cannot read the ring " + JoinSome(unread)
	}
	for i := range s.Rings {
		if missing := s.missingPartitions(&s.Rings[i]); missing != "" && !s.Rings[i].Unused {
			return "cannot read the ring " + missing
		}
	}
	if len(s.Rings) == 0 && len(s.PartitionRings) == 0 {
		return "the state contains no ring"
	}
	if name := s.absentWriteRing(); name != "" {
		return "the distributors know no ring " + name + ", so they have nowhere to write"
	}
	return ""
}

// absentWriteRing returns the name of a gossiped ring to which a distributor writes, if no ring of the view takes
// writes. tempod's distributors report that themselves.
func (s *Snapshot) absentWriteRing() string {
	if len(s.PartitionRings) > 0 || slices.ContainsFunc(s.Rings, func(r Ring) bool { return r.spec().TakesWrites }) {
		return ""
	}
	for _, p := range s.Probes().running("distributor") {
		for _, spec := range product.Named(p.Product).Rings {
			if p.Report == nil && spec.TakesWrites && p.Config.Ring(spec.Key).Text("kvstore.store") == "memberlist" {
				return spec.Name
			}
		}
	}
	return ""
}

// judge sets the snapshot's verdict to the worst of all its parts.
func (s *Snapshot) judge() {
	take := func(v Verdict, name, problem string) {
		if v.Rank() > s.Verdict.Rank() {
			s.Verdict, s.Problem = v, name+": "+problem
		}
	}
	if missing := s.MissingRings(); missing != "" {
		s.Verdict, s.Problem = Unknown, missing
	}
	for i := range s.Rings {
		take(s.Rings[i].Verdict, s.Rings[i].Name, s.Rings[i].Problem)
	}
	for i := range s.PartitionRings {
		take(s.PartitionRings[i].Verdict, s.PartitionRings[i].Name, s.PartitionRings[i].Problem)
	}
	for _, c := range s.Components {
		take(c.Verdict, c.Name, c.Problem)
	}
	s.Reasons = append(s.absenceProblems(), s.Probes().queryProblems()...)
	for _, reason := range s.Reasons {
		take(reason.Verdict, "queries", reason.Text)
	}
	for _, reason := range s.unplacedWriteProblems() {
		s.Reasons = append(s.Reasons, reason)
		take(reason.Verdict, "writes", reason.Text)
	}
	for _, p := range s.Probes().Processes {
		for _, risk := range cmp.Or(p.Report, new(ringapi.Node)).Risks {
			if risk.Kind == ringapi.RiskRetention { // data is being lost now; the other risks are left to the doctor
				take(Warning, "retention", Printable(risk.Text))
			}
		}
	}
	if len(s.Products) > 1 {
		take(Warning, "cluster", "the state contains keys of several products: "+strings.Join(s.Products, ", "))
	}
	if skew := time.Duration(s.ClockSkew); skew > MaxSkew {
		take(Warning, "clock", "heartbeats are ahead of this machine's clock by "+skew.Round(time.Second).String())
	}
}
