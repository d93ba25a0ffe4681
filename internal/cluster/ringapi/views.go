package ringapi

import "time"

// Kind is the kind of a ring.
type Kind string

const (
	// KindRing is an instance ring.
	KindRing Kind = "ring"
	// KindPartitionRing is a partition ring.
	KindPartitionRing Kind = "partition-ring"
)

// RingList is the response of [PatternRings].
type RingList struct {
	// Server is the instance id of the server whose view this is.
	Server string    `json:"server"`
	Now    time.Time `json:"now"`
	// Writable is false if the server refuses every change.
	Writable bool          `json:"writable"`
	Rings    []RingSummary `json:"rings"`
}

// RingSummary summarizes one ring.
type RingSummary struct {
	Key  string `json:"key"`
	Name string `json:"name"`
	Kind Kind   `json:"kind"`
	// Page is the path of the ring's HTML page.
	Page string `json:"page"`
	// Members counts instances or partitions, Healthy those that are usable.
	Members int `json:"members"`
	Healthy int `json:"healthy"`
	// States counts members by state name.
	States map[string]int `json:"states"`
	Hash   string         `json:"hash"`
	// Problems are sorted by severity; empty if no action is needed.
	Problems []string `json:"problems,omitempty"`
	// Error is the error of reading the ring.
	Error string `json:"error,omitempty"`
}

// Ring is an instance ring in the view of one server. Instances are sorted by id, without tombstones.
type Ring struct {
	Key  string    `json:"key"`
	Name string    `json:"name"`
	Now  time.Time `json:"now"`
	// HeartbeatTimeout is the age, in seconds, from which an instance is unhealthy.
	HeartbeatTimeout  float64 `json:"heartbeatTimeoutSeconds"`
	ReplicationFactor int     `json:"replicationFactor"`
	ZoneAware         bool    `json:"zoneAware"`
	// Hash identifies the view (ring.Desc.TopologyHash): servers with the same hash assign keys in the same way.
	Hash      string         `json:"hash"`
	States    map[string]int `json:"states"`
	Healthy   int            `json:"healthy"`
	Tokens    int            `json:"tokens"`
	Zones     []Zone         `json:"zones"`
	Instances []Instance     `json:"instances"`
	// Write and Read are the quorum reports; nil for rings without tokens.
	Write    *Quorum  `json:"write,omitempty"`
	Read     *Quorum  `json:"read,omitempty"`
	Problems []string `json:"problems,omitempty"`
}

// Instance is one entry of an instance ring.
type Instance struct {
	ID    string `json:"id"`
	Addr  string `json:"addr"`
	Zone  string `json:"zone"`
	State string `json:"state"`
	// Health is "healthy", "unhealthy" (heartbeat older than the timeout) or "future".
	Health string `json:"health"`
	// Heartbeat and Registered are the zero time if unknown.
	Heartbeat    time.Time `json:"heartbeat"`
	HeartbeatAge float64   `json:"heartbeatAgeSeconds"`
	Registered   time.Time `json:"registered"`
	ReadOnly     bool      `json:"readOnly"`
	// ReadOnlyUpdated is the zero time if it never changed.
	ReadOnlyUpdated time.Time `json:"readOnlyUpdated"`
	NumTokens       int       `json:"numTokens"`
	// EffectiveOwnership is the share of all keys of which it holds a copy, in percent.
	EffectiveOwnership float64 `json:"effectiveOwnershipPercent"`
	// Ownership is the share of the key space that its tokens cover within the zone, in percent.
	Ownership float64           `json:"ownershipPercent"`
	Versions  map[uint64]uint64 `json:"versions,omitempty"`
	// Tokens is only set for ?tokens=true.
	Tokens []uint32 `json:"tokens,omitempty"`
}

// Zone summarizes the instances of one zone.
type Zone struct {
	Name      string `json:"name"`
	Instances int    `json:"instances"`
	Healthy   int    `json:"healthy"`
	Tokens    int    `json:"tokens"`
}

// Quorum contains the quorum margins of one operation.
type Quorum struct {
	OK bool `json:"ok"`
	// Margin is the number of instances that may fail in the worst range of keys; a negative one counts missing instances.
	Margin int `json:"margin"`
	// WholeMargin is the same for operations over the whole ring, such as searches, in instances, or in zones
	// for a zone-aware ring.
	WholeMargin int `json:"wholeMargin"`
	// Ranges and RangesWithout count ranges of keys with the same replicas.
	Ranges        int `json:"ranges"`
	RangesWithout int `json:"rangesWithoutQuorum"`
	// Without is the share of keys without a quorum in percent.
	Without float64 `json:"keysWithoutQuorumPercent"`
	// Blocking are the sorted unhealthy instances that cause ranges without quorum.
	Blocking []string `json:"blocking,omitempty"`
	// Error is the error of operations over the whole ring.
	Error string `json:"error,omitempty"`
}

// PartitionRing is a partition ring in the view of one server. Partitions are sorted by number.
type PartitionRing struct {
	Key  string    `json:"key"`
	Name string    `json:"name"`
	Now  time.Time `json:"now"`
	// InstanceRing is the key of the owners' instance ring.
	InstanceRing string `json:"instanceRing,omitempty"`
	// HeartbeatTimeout is the age, in seconds, from which an owner is unhealthy.
	HeartbeatTimeout float64        `json:"heartbeatTimeoutSeconds"`
	Hash             string         `json:"hash"`
	States           map[string]int `json:"states"`
	Partitions       []Partition    `json:"partitions"`
	// Orphans are owners of partitions that do not exist.
	Orphans  []Owner  `json:"orphans,omitempty"`
	Problems []string `json:"problems,omitempty"`
}

// Partition is one partition.
type Partition struct {
	ID int32 `json:"id"`
	// State is "PENDING", "ACTIVE", "INACTIVE" or "UNKNOWN".
	State string `json:"state"`
	// Since is the time of the last change of the state.
	Since  time.Time `json:"since"`
	Locked bool      `json:"locked"`
	// LockedSince is the zero time if the lock never changed.
	LockedSince time.Time `json:"lockedSince"`
	NumTokens   int       `json:"numTokens"`
	// Ownership is the share of the keys among partitions in all states, in percent.
	Ownership float64 `json:"ownershipPercent"`
	Owners    []Owner `json:"owners"`
	// HealthyOwners is the number of readable owners.
	HealthyOwners int      `json:"healthyOwners"`
	Tokens        []uint32 `json:"tokens,omitempty"`
}

// Owner is one owner of a partition.
type Owner struct {
	ID        string    `json:"id"`
	Instance  string    `json:"instance"`
	Partition int32     `json:"partition"`
	Since     time.Time `json:"since"`
	Zone      string    `json:"zone,omitempty"`
	// Health is that of the instance, or "missing" if it is not in the instance ring.
	Health string `json:"health"`
}

// TraceCopy describes what one process stores of a trace in its recent data.
type TraceCopy struct {
	// Server is the instance id of the process.
	Server string `json:"server"`
	// Spans counts the spans by component: "ingester" and "live-store", as far as the process runs them.
	Spans map[string]int `json:"spans"`
}

// DrainStatus is the progress of the scale-down of one partition.
type DrainStatus struct {
	Partition int32     `json:"partition"`
	State     string    `json:"state"`
	Since     time.Time `json:"since"`
	Locked    bool      `json:"locked"`
	Owners    []string  `json:"owners"`
	// Prepared reports that this server's instance leaves the rings permanently at shutdown.
	Prepared bool `json:"prepared"`
	// NotUploaded is the size of the spans on this server that are not uploaded yet; -1: unknown.
	NotUploaded int64 `json:"unshippedBytes"`
	// Unbuilt is the number of records of the partition in Kafka that are in no block yet.
	Unbuilt int64 `json:"unbuiltRecords,omitempty"`
	// ReadableUntil is the time until which queries read recent data from the owners. It is the zero time
	// for a partition that is not INACTIVE.
	ReadableUntil time.Time `json:"readableUntil"`
	// Safe reports that the partition can be removed; otherwise Blocking lists the reasons.
	Safe     bool     `json:"safeToRemove"`
	Blocking []string `json:"blocking,omitempty"`
	// Next is the next step for the user.
	Next string `json:"next"`
}
