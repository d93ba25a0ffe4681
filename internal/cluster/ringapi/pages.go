package ringapi

import "time"

// RingPage is the JSON of an instance ring page. The fields before the additions are compatible with dskit,
// including its peculiarities: null for an empty list, the year 1 for "never", and UNHEALTHY as a state.
type RingPage struct {
	Shards []Shard   `json:"shards"`
	Now    time.Time `json:"now"`

	// Additions:

	Key               string  `json:"key,omitempty"`
	HeartbeatTimeout  float64 `json:"heartbeat_timeout_seconds,omitempty"`
	ReplicationFactor int     `json:"replication_factor,omitempty"`
	ViewHash          string  `json:"view_hash,omitempty"`
	// WriteMargin and ReadMargin are the numbers of instances that may fail before a key loses its quorum.
	WriteMargin *int     `json:"write_quorum_margin,omitempty"`
	ReadMargin  *int     `json:"read_quorum_margin,omitempty"`
	Problems    []string `json:"problems,omitempty"`
}

// Shard is one instance on the [RingPage].
type Shard struct {
	ID                       string            `json:"id"`
	State                    string            `json:"state"`
	Address                  string            `json:"address"`
	Timestamp                time.Time         `json:"timestamp"`
	RegisteredTimestamp      time.Time         `json:"registered_timestamp"`
	ReadOnly                 bool              `json:"read_only"`
	ReadOnlyUpdatedTimestamp time.Time         `json:"read_only_updated_timestamp"`
	Zone                     string            `json:"zone"`
	Tokens                   []uint32          `json:"tokens"`
	Versions                 map[uint64]uint64 `json:"versions,omitempty"`

	// Additions: StoredState is the state in the ring, independent of the heartbeat.

	StoredState string  `json:"stored_state,omitempty"`
	Health      string  `json:"health,omitempty"`
	NumTokens   int     `json:"num_tokens"`
	Ownership   float64 `json:"ownership_percent"`
}

// PartitionPage is the JSON of a partition ring page.
type PartitionPage struct {
	Partitions []PagePartition `json:"partitions"`

	// Additions:

	Key      string    `json:"key,omitempty"`
	Now      time.Time `json:"now,omitzero"`
	ViewHash string    `json:"view_hash,omitempty"`
	Problems []string  `json:"problems,omitempty"`
}

// PagePartition is one partition on the [PartitionPage]. A missing partition with owners appears as corrupted.
type PagePartition struct {
	ID                int32     `json:"id"`
	Corrupted         bool      `json:"corrupted"`
	State             int32     `json:"state"`
	StateTimestamp    time.Time `json:"state_timestamp"`
	StateChangeLocked bool      `json:"state_change_locked"`
	OwnerIDs          []string  `json:"owner_ids"`
	Tokens            []uint32  `json:"tokens"`

	// Additions:

	StateName     string  `json:"state_name,omitempty"`
	NumTokens     int     `json:"num_tokens"`
	Ownership     float64 `json:"ownership_percent"`
	HealthyOwners int     `json:"healthy_owners"`
	// LockedSince is the time of the last change of the lock. OwnersSince has the time of each owner's entry.
	LockedSince time.Time            `json:"locked_since,omitzero"`
	OwnersSince map[string]time.Time `json:"owners_since,omitempty"`
}
