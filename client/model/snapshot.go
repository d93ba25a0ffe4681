package model

import (
	"encoding/json"
	"sort"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Mode names the way a snapshot was obtained.
type Mode string

const (
	// Observe is one push/pull exchange on the gossip port, without joining.
	Observe Mode = "observe"
	// Join is guest membership: changes arrive as they spread.
	Join Mode = "join"
	// HTTP reads the memberlist and ring pages of a server.
	HTTP Mode = "http"
	// Store reads the rings in etcd or Consul.
	Store Mode = "store"
	// Recorded snapshots come from a history file.
	Recorded Mode = "recorded"
)

// Verdict summarises the state of a ring or cluster.
type Verdict string

const (
	// OK means that no action is needed.
	OK Verdict = "OK"
	// Warning means that everything works, but something is wrong, or one more failure causes an outage.
	Warning Verdict = "WARNING"
	// Critical means that some reads or writes fail now.
	Critical Verdict = "CRITICAL"
	// Unknown means that there is not enough information for a verdict. It is not a kind of OK.
	Unknown Verdict = "UNKNOWN"
)

// Rank orders verdicts by urgency: OK 0, WARNING 1, UNKNOWN 2, CRITICAL 3.
func (v Verdict) Rank() int {
	switch v {
	case OK:
		return 0
	case Warning:
		return 1
	case Critical:
		return 3
	default:
		return 2
	}
}

// Worse returns the more urgent verdict.
func (v Verdict) Worse(other Verdict) Verdict {
	if other.Rank() > v.Rank() {
		return other
	}
	return v
}

// Duration is a time.Duration that is encoded as seconds in JSON.
type Duration time.Duration

// MarshalJSON encodes seconds.
func (d Duration) MarshalJSON() ([]byte, error) {
	return json.Marshal(time.Duration(d).Seconds())
}

// UnmarshalJSON decodes seconds.
func (d *Duration) UnmarshalJSON(b []byte) error {
	var s float64
	if err := json.Unmarshal(b, &s); err != nil {
		return err
	}
	*d = Duration(s * float64(time.Second))
	return nil
}

// String formats the duration as a time.Duration.
func (d Duration) String() string { return time.Duration(d).String() }

// Snapshot is the complete view of one node at one moment, with health, ownership and quorums. It is immutable and safe to
// share.
//
// All slices are sorted: nodes by name, rings by key, instances by id, partitions by number.
type Snapshot struct {
	// From is the gossip name of the node with this view, or its address if the name is unknown.
	From string `json:"from"`
	// Addr is the address that was read.
	Addr string `json:"addr"`
	// At is the local time at which the view arrived.
	At time.Time `json:"at"`
	// Verified is the time at which a joined view was last compared with the whole state of a node. Gossip may have
	// skipped a change since. It is zero in other modes.
	Verified time.Time `json:"verified,omitzero"`
	// Mode names the way the view was obtained.
	Mode Mode `json:"mode"`
	// Label is the cluster label that was used; empty for clusters without one.
	Label string `json:"label,omitempty"`
	// Unauthenticated is true if the nodes report that they accept every host as a node of the cluster.
	Unauthenticated bool `json:"unauthenticated,omitempty"`
	// ClockSkew is the latest plausible heartbeat minus At: slightly negative in a running cluster, positive if the local
	// clock is behind.
	ClockSkew Duration `json:"clockSkewSeconds"`
	// Nodes are the nodes of the gossip cluster as this node sees them. Empty if only ring pages could be read.
	Nodes []Node `json:"members"`
	// Unreachable are the gossip nodes that could not be read and may still run, so that their views are unknown.
	Unreachable []string `json:"unreachable,omitempty"`
	// Rings are the instance rings.
	Rings []Ring `json:"rings"`
	// PartitionRings are the partition rings.
	PartitionRings []PartitionRing `json:"partitionRings"`
	// Opaque are keys that ringctl cannot decode and never changes.
	Opaque []Opaque `json:"opaque,omitempty"`
	// Components are the parts of the product that requests pass and that have no ring. Only probes reveal them.
	Components []Component `json:"components,omitempty"`
	// Reasons are the failures of queries that processes report, whatever rings and components say.
	Reasons []Reason `json:"reasons,omitempty"`
	// Verdict is the worst verdict of all rings, components and reasons. [HeadlineOf] explains it.
	Verdict Verdict `json:"verdict"`
	// Problem describes the worst problem; empty when the verdict is OK.
	Problem string `json:"problem,omitempty"`
	// Products are the products detected by their keys ("tempo", "mimir", …). More than one usually means that two clusters
	// gossip with each other.
	Products []string `json:"products,omitempty"`
	// StateBytes is the encoded size of the whole state.
	StateBytes int `json:"stateBytes"`
	// Note adds details about the way the view was obtained, for example "observing: …".
	Note string `json:"note,omitempty"`

	contents *contents
	// headline and unrecordedUntil are set only in snapshots from a journal.
	headline        *Headline
	unrecordedUntil time.Time
}

// Node is a node of the gossip cluster.
type Node struct {
	Name string `json:"name"`
	// Addr is the advertised gossip address, host:port.
	Addr string `json:"addr"`
	// Zone and Role are set with zone-aware gossip routing only.
	Zone string `json:"zone,omitempty"`
	Role string `json:"role,omitempty"`
	// State is "alive", "suspect", "dead" or "left".
	State string `json:"state"`
	// Instances are the ring entries of this node, as "key/id".
	Instances []string `json:"instances,omitempty"`
	// Guest is true for temporary observers such as ringctl.
	Guest bool `json:"guest,omitempty"`
	// Instance is its ID in the rings, HTTPPort the port of its API. Only tempod publishes them.
	Instance string `json:"-"`
	HTTPPort int    `json:"-"`
}

// Running reports whether the node is a process of the cluster that may still run.
func (n *Node) Running() bool { return (n.State == "alive" || n.State == "suspect") && !n.Guest }

// Ring is an instance ring.
type Ring struct {
	// Key is the key in the key-value store, for example "collectors/ring".
	Key string `json:"key"`
	// Name is the short, unique name for the command line, for example "ingester".
	Name string `json:"name"`
	// Product is the product that uses this key, or "" if the key is unknown.
	Product string `json:"product,omitempty"`
	// HeartbeatTimeout is the timeout that health is judged with.
	HeartbeatTimeout     Duration `json:"heartbeatTimeoutSeconds"`
	HeartbeatTimeoutFrom Source   `json:"heartbeatTimeoutFrom"`
	// ReplicationFactor and ZoneAware are the settings that quorums are computed with. The ring does not contain them.
	ReplicationFactor     int    `json:"replicationFactor"`
	ReplicationFactorFrom Source `json:"replicationFactorFrom"`
	ZoneAware             bool   `json:"zoneAware"`
	ZoneAwareFrom         Source `json:"zoneAwareFrom,omitempty"`
	// Store is "etcd" or "consul" for a ring that is not gossiped.
	Store string `json:"store,omitempty"`
	// Unused is true if all processes confirm that the ring has no data and receives none.
	Unused bool `json:"unused,omitempty"`
	// Assumed is true when the cluster does not confirm the replication factor.
	Assumed bool `json:"replicationFactorAssumed,omitempty"`
	// Kind is the use of the ring. Stateless rings have no replicas, and so no quorum.
	Kind      Kind `json:"kind"`
	Stateless bool `json:"stateless,omitempty"`
	// Elected are the instances that do all the work in a ring of KindElected.
	Elected []string `json:"elected,omitempty"`
	// Instances are the instances of the ring without tombstones, sorted by id.
	Instances []Instance `json:"instances"`
	// Tombstones are removed entries that still spread.
	Tombstones []Tombstone `json:"tombstones,omitempty"`
	// Zones are sorted by name. Instances without a zone are in zone "".
	Zones []Zone `json:"zones"`
	// States counts instances by state name ("ACTIVE": 3).
	States map[string]int `json:"states"`
	// HealthyCount is the number of healthy instances.
	HealthyCount int `json:"healthy"`
	// Tokens is the number of tokens of all instances.
	Tokens int `json:"tokens"`
	// Spread describes how evenly tokens divide each zone. EffectiveSpread describes the effective ownership.
	Spread          Spread `json:"ownership"`
	EffectiveSpread Spread `json:"effectiveOwnership,omitzero"`
	// Write and Read are the quorums; nil for rings without tokens.
	Write *Quorum `json:"write,omitempty"`
	Read  *Quorum `json:"read,omitempty"`
	// Copies are the shares of the keys by their number of healthy copies, the most copies first. It is empty for a ring
	// that places no copies.
	Copies []CopyShare `json:"copies,omitempty"`
	// DuplicateTokens lists tokens held by more than one instance.
	DuplicateTokens []DuplicateToken `json:"duplicateTokens,omitempty"`
	// Hash identifies everything that placement depends on: ids, addresses, states, zones, tokens, read-only. Nodes with the
	// same hash route alike. Heartbeats are not included.
	Hash string `json:"hash"`
	// Deleted is true when the key is marked as deleted.
	Deleted bool `json:"deleted,omitempty"`
	// Bytes is the encoded size of the value.
	Bytes int `json:"bytes"`
	// Verdict, the worst problem, and all problems, worst first.
	Verdict  Verdict  `json:"verdict"`
	Problem  string   `json:"problem,omitempty"`
	Problems []string `json:"problems,omitempty"`
	// Reasons are the Problems with their codes.
	Reasons []Reason `json:"reasons,omitempty"`

	described    *product.Ring // by Product, which may be derived from keys
	knownProduct string        // reported by the processes or given
	reported     reported
	// draft is true if ownership and quorums are missing, see [Options.Draft].
	draft    bool
	possible possible
	strategy ring.Strategy // the shown one
	electors int
	// failures follow from the entries of the ring, observed from the reports of processes.
	failures, observed []Reason
}

// Instance is an entry of an instance ring.
type Instance struct {
	ID    string `json:"id"`
	Addr  string `json:"addr"`
	Zone  string `json:"zone,omitempty"`
	State string `json:"state"`
	// Health is judged on all evidence, and Evidence names what decided.
	Health   Health `json:"health"`
	Evidence string `json:"evidence,omitempty"`
	// Readiness is the response of its process.
	Readiness Readiness `json:"readiness,omitempty"`
	// Heartbeat is the time of the last heartbeat; the zero time for none.
	Heartbeat time.Time `json:"heartbeat"`
	// HeartbeatAge is the snapshot's time minus Heartbeat; negative for the future.
	HeartbeatAge Duration `json:"heartbeatAgeSeconds"`
	// CountsForWrite and CountsForRead report whether the instance counts for the quorum.
	CountsForWrite bool `json:"countsForWrite"`
	CountsForRead  bool `json:"countsForRead"`
	// Tokens is the number of tokens; TokenValues are the sorted tokens, which JSON omits.
	Tokens      int      `json:"tokens"`
	TokenValues []uint32 `json:"-"`
	// Ownership is the share of the key space that its tokens cover among the tokens of its zone, in percent.
	Ownership float64 `json:"ownershipPercent"`
	// EffectiveOwnership is the share of all keys of which it holds a copy, in percent. This is what tables, screens
	// and pages call ownership. The shares of a ring add up to 100 % for each copy.
	EffectiveOwnership float64 `json:"effectiveOwnershipPercent"`
	// Registered is the time it joined; the zero time if unknown.
	Registered time.Time `json:"registered"`
	ReadOnly   bool      `json:"readOnly,omitempty"`
	// ReadOnlySince is the time of the last change of ReadOnly; the zero time if never.
	ReadOnlySince time.Time         `json:"readOnlySince,omitzero"`
	Versions      map[uint64]uint64 `json:"versions,omitempty"`
	// Pod is its Kubernetes pod, if the cluster was read through Kubernetes.
	Pod *Pod `json:"pod,omitempty"`
	// Namesakes are the gossip addresses of the processes with its ID, if there are several.
	Namesakes []string `json:"namesakes,omitempty"`

	// serves is true if requests reach it, uncertain if it is false only for lack of evidence. refuses is true if it
	// serves queries, but stores no writes.
	serves, uncertain, refuses bool
	// mayHang is true if its node is silent, and nothing shows that its process has ended.
	mayHang bool
	// disputed is true if only this view shows it as failed, while its process is ready.
	disputed bool
	process  *Process
}

// Tombstone is a removed instance.
type Tombstone struct {
	ID   string    `json:"id"`
	At   time.Time `json:"at"`
	Addr string    `json:"addr,omitempty"`
	Zone string    `json:"zone,omitempty"`
	// ReadOnlySince is the time from which it received no writes before it left; the zero time if it is unknown.
	ReadOnlySince time.Time `json:"readOnlySince,omitzero"`
}

// Zone summarises the instances of one zone of a ring.
type Zone struct {
	Name      string `json:"name"`
	Instances int    `json:"instances"`
	Healthy   int    `json:"healthy"`
	Tokens    int    `json:"tokens"`
	Spread    Spread `json:"ownership"`
	// EffectiveSpread describes the effective ownership of its instances.
	EffectiveSpread Spread `json:"effectiveOwnership,omitzero"`
}

// Spread describes how evenly keys are distributed, in percent of the zone's keys.
type Spread struct {
	Min  float64 `json:"minPercent"`
	Max  float64 `json:"maxPercent"`
	Mean float64 `json:"meanPercent"`
	// MaxOverMean is the share of the busiest owner relative to the mean: 1 is even, 0 means no owners.
	MaxOverMean float64 `json:"maxOverMean"`
	// MaxOverZoneMean compares each owner with the mean of its own zone, so it ignores that zones differ in size. It is
	// the part of the spread that other tokens can even out.
	MaxOverZoneMean float64 `json:"maxOverZoneMean"`
	// StdDev is the standard deviation in percent points.
	StdDev float64 `json:"stdDevPercent"`
}

// Quorum describes whether all keys have a quorum, and how many failures it tolerates. Writes need the replicas of one key;
// reads need the whole ring, as queries do.
type Quorum struct {
	// Operation is "write" or "read".
	Operation string `json:"operation"`
	// OK is true when all keys have a quorum.
	OK bool `json:"ok"`
	// Margin is the number of further failures that the worst-placed keys tolerate. At zero, the next failure may break the
	// quorum; a negative value counts the missing instances.
	Margin int `json:"margin"`
	// ZoneMargin is the margin in whole zones; -1 when the ring is not zone-aware.
	ZoneMargin int `json:"zoneMargin"`
	// Ranges counts the token ranges, and RangesWithout those without a quorum.
	Ranges        int `json:"ranges"`
	RangesWithout int `json:"rangesWithoutQuorum"`
	// Without is the share of keys without a quorum, in percent.
	Without float64 `json:"keysWithoutQuorumPercent"`
	// Blocking are the instances whose failure breaks the quorum, sorted by id.
	Blocking []string `json:"blocking,omitempty"`
	// Unknown is true when the quorum depends on instances of unknown health, or on unknown settings; OK is then false.
	Unknown bool `json:"unknown,omitempty"`
	// Tenant is set if this is the quorum in the shard of a tenant, because that is worse than in the whole ring.
	Tenant string `json:"tenant,omitempty"`
	// Error explains why there is no result ("no tokens").
	Error string `json:"error,omitempty"`
}

// DuplicateToken is a token with several holders.
type DuplicateToken struct {
	Token     uint32   `json:"token"`
	Instances []string `json:"instances"`
}

// PartitionRing is a partition ring.
type PartitionRing struct {
	Key     string `json:"key"`
	Name    string `json:"name"`
	Product string `json:"product,omitempty"`
	// InstanceRing is the key of the ring with the owners; "" if there is none.
	InstanceRing string `json:"instanceRing,omitempty"`
	// Unused is true if all processes confirm that the partitions have no data and receive none.
	Unused           bool     `json:"unused,omitempty"`
	lostZones        []string // whose owners have all left
	HeartbeatTimeout Duration `json:"heartbeatTimeoutSeconds"`
	// Partitions are sorted by number, without tombstones.
	Partitions []Partition `json:"partitions"`
	// Orphans are owners of partitions that do not exist.
	Orphans []Owner `json:"orphans,omitempty"`
	// Zones are the zones of all owners, sorted.
	Zones []string `json:"zones"`
	// States counts partitions by state ("ACTIVE", "INACTIVE", "PENDING").
	States map[string]int `json:"states"`
	// Owners is the number of owners without tombstones.
	Owners int `json:"owners"`
	// Tombstones counts removed partitions and owners that still spread.
	Tombstones int `json:"tombstones,omitempty"`
	// Spread describes how evenly keys are distributed over the ACTIVE partitions.
	Spread   Spread   `json:"ownership"`
	Hash     string   `json:"hash"`
	Deleted  bool     `json:"deleted,omitempty"`
	Bytes    int      `json:"bytes"`
	Verdict  Verdict  `json:"verdict"`
	Problem  string   `json:"problem,omitempty"`
	Problems []string `json:"problems,omitempty"`
	// Reasons are the Problems with their codes.
	Reasons []Reason `json:"reasons,omitempty"`
	// Write and Read have the margin of the partition that can lose the fewest owners. They are nil if no such request
	// needs an owner, as for writes that go to Kafka.
	Write *Quorum `json:"write,omitempty"`
	Read  *Quorum `json:"read,omitempty"`

	partitionRules
}

// Partition is an entry of a partition ring.
type Partition struct {
	ID int32 `json:"id"`
	// State is "PENDING", "ACTIVE", "INACTIVE" or "UNKNOWN".
	State string `json:"state"`
	// Since is the time of the last state change.
	Since time.Time `json:"since"`
	// Age is the snapshot's time minus Since.
	Age Duration `json:"ageSeconds"`
	// Locked partitions refuse every state change; LockedSince is when the lock last changed.
	Locked      bool      `json:"locked"`
	LockedSince time.Time `json:"lockedSince,omitzero"`
	// Tokens is the number of tokens.
	Tokens int `json:"tokens"`
	// Ownership is the share of all keys in percent, over all partitions whatever their state.
	Ownership float64 `json:"ownershipPercent"`
	// Traffic is the share of keys it receives now: the keys of a partition that is not ACTIVE go to the next one.
	Traffic float64 `json:"trafficPercent"`
	// Owners are sorted by zone, then id.
	Owners []Owner `json:"owners"`
	// HealthyOwners is the number of owners that recent data can be read from.
	HealthyOwners int `json:"healthyOwners"`
	// WritesNeed and ReadsNeed are the numbers of owners that must serve a write and a query.
	WritesNeed int        `json:"ownersForWrites"`
	ReadsNeed  int        `json:"ownersForReads"`
	Verdict    Verdict    `json:"verdict"`
	Problem    string     `json:"problem,omitempty"`
	Code       ReasonCode `json:"code,omitempty"`
	// CanLose is the number of further owners that can fail before a request does; it is negative if requests fail. It
	// is nil if no request needs the owners, or if their instance ring is unknown.
	CanLose *int `json:"canLoseOwners,omitempty"`
}

// Owner is an owner of a partition.
type Owner struct {
	// ID is the key of the entry: an instance id, or instance/partition.
	ID string `json:"id"`
	// Instance is the instance id in the instance ring.
	Instance  string    `json:"instance"`
	Partition int32     `json:"partition"`
	Since     time.Time `json:"since"`
	// Zone, Addr, State and Health are those of the instance; Health is "missing" if it is in no ring.
	Zone   string `json:"zone,omitempty"`
	Addr   string `json:"addr,omitempty"`
	State  string `json:"state,omitempty"`
	Health Health `json:"health"`
}

// Opaque is a key that ringctl cannot decode.
type Opaque struct {
	Key     string `json:"key"`
	Codec   string `json:"codec"`
	Bytes   int    `json:"bytes"`
	Deleted bool   `json:"deleted,omitempty"`
	// Error explains why a value with a known codec could not be decoded.
	Error string `json:"error,omitempty"`
}

// Ring returns the instance ring with this key or short name.
func (s *Snapshot) Ring(name string) (*Ring, bool) {
	for i := range s.Rings {
		if s.Rings[i].Key == name || s.Rings[i].Name == name {
			return &s.Rings[i], true
		}
	}
	return nil, false
}

// PartitionRing returns the partition ring with this key or short name.
func (s *Snapshot) PartitionRing(name string) (*PartitionRing, bool) {
	for i := range s.PartitionRings {
		if s.PartitionRings[i].Key == name || s.PartitionRings[i].Name == name {
			return &s.PartitionRings[i], true
		}
	}
	return nil, false
}

// Instance returns the instance with that id.
func (r *Ring) Instance(id string) (*Instance, bool) {
	at := sort.Search(len(r.Instances), func(i int) bool { return r.Instances[i].ID >= id })
	if at < len(r.Instances) && r.Instances[at].ID == id { // those of a snapshot are sorted
		return &r.Instances[at], true
	}
	for i := range r.Instances {
		if r.Instances[i].ID == id {
			return &r.Instances[i], true
		}
	}
	return nil, false
}

// Partition returns the partition with that number.
func (r *PartitionRing) Partition(id int32) (*Partition, bool) {
	for i := range r.Partitions {
		if r.Partitions[i].ID == id {
			return &r.Partitions[i], true
		}
	}
	return nil, false
}

// Age returns the time since the snapshot was last known to be complete.
func (s *Snapshot) Age(now time.Time) time.Duration {
	if !s.Verified.IsZero() {
		return now.Sub(s.Verified)
	}
	return now.Sub(s.At)
}

// View returns the nodes and pairs that the snapshot was built from. It is empty for snapshots that were not created by
// [Build]. The caller must not change it.
func (s *Snapshot) View() *gossip.View {
	v := &gossip.View{From: s.Addr, At: s.At}
	if s.contents == nil {
		return v
	}
	v.Nodes = s.contents.nodes
	for _, p := range s.contents.pairs {
		v.Pairs = append(v.Pairs, s.contents.pair(p))
	}
	return v
}
