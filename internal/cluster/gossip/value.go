package gossip

import "time"

// Codec decodes the value bytes of a [wire.Pair]. The codec's name in the pair selects the decoder, never the key.
type Codec interface {
	// ID returns the codec's name in messages, for example "ringDesc".
	ID() string
	// Decode reads the value bytes of a pair. Empty bytes are an empty value. The result must not alias b.
	Decode(b []byte) (Value, error)
}

// Value is a map of named entries that merges with another value of its kind, entry by entry, with the same result on
// every node. It is not safe for concurrent use; Clone returns an independent copy.
type Value interface {
	// Merge takes the newer entries of in into the receiver, in place, and returns only what changed, or nil. The
	// receiver may keep in. With localCAS, entries missing in in become tombstones dated now.
	Merge(in Value, localCAS bool, now time.Time) (change Value)
	// RemoveTombstones drops the tombstones older than limit, or all of them for the zero time. It returns how many
	// remain and how many it removed.
	RemoveTombstones(limit time.Time) (total, removed int)
	// RemoveInvalid drops the entries that must not be merged and returns an error for each: names that cannot be
	// displayed, and times after latest, which would win over every correct update until then.
	RemoveInvalid(latest time.Time) (refused []error)
	// Clone returns an independent copy.
	Clone() Value
	// EntryNames returns the names of the entries in any order.
	EntryNames() []string
	// Encode returns the value bytes of a pair.
	Encode() []byte
}

// HeartbeatValue is implemented by values that contain heartbeats. They can wait a little, so that many share a packet.
type HeartbeatValue interface {
	// OnlyHeartbeats reports whether this result of Merge contains nothing but new times of known entries.
	OnlyHeartbeats() bool
}

// Picker is implemented by values that can be split by entry. Local changes of such values are sent as one message
// per entry: messages stay small, and a newer change replaces exactly the one it supersedes.
type Picker interface {
	// Pick returns a new value with only the named entries, or nil when none of them is present.
	Pick(names []string) Value
}
