package partition

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// State is the state of a partition, with dskit's numbers.
type State int32

// The states of a partition.
const (
	Unknown  State = 0
	Pending  State = 1
	Active   State = 2
	Inactive State = 3
	Deleted  State = 4 // tombstone
)

var stateNames = [...]string{"PartitionUnknown", "PartitionPending", "PartitionActive", "PartitionInactive", "PartitionDeleted"}

// String returns dskit's name of the state, such as "PartitionActive", or the
// decimal number of an unknown state.
func (s State) String() string {
	if s >= 0 && int(s) < len(stateNames) {
		return stateNames[s]
	}
	return strconv.Itoa(int(s))
}

// ShortName returns the name that users see, such as "ACTIVE".
func (s State) ShortName() string {
	return strings.ToUpper(strings.TrimPrefix(s.String(), "Partition"))
}

// ParseState parses the result of [State.String], and also the short form
// without "Partition", in any case.
func ParseState(name string) (State, bool) {
	for n, full := range stateNames {
		if strings.EqualFold(name, full) || strings.EqualFold(name, strings.TrimPrefix(full, "Partition")) {
			return State(n), true
		}
	}
	n, err := strconv.ParseInt(name, 10, 32)
	return State(n), err == nil
}

// OwnerState is the state of an owner, with dskit's numbers.
type OwnerState int32

// The states of an owner.
const (
	OwnerUnknown OwnerState = 0
	OwnerActive  OwnerState = 1
	OwnerDeleted OwnerState = 2 // tombstone
)

var ownerStateNames = [...]string{"OwnerUnknown", "OwnerActive", "OwnerDeleted"}

// String returns dskit's name of the state, or its number.
func (s OwnerState) String() string {
	if s >= 0 && int(s) < len(ownerStateNames) {
		return ownerStateNames[s]
	}
	return strconv.Itoa(int(s))
}

// Partition is one part of the key space.
type Partition struct {
	// ID is the number of the partition, normally the key of its entry.
	ID int32
	// Tokens never change. Never modify the slice.
	Tokens []uint32
	State  State
	// StateTimestamp is the time of the last change of State in Unix seconds.
	StateTimestamp    int64
	StateChangeLocked bool
	// StateChangeLockedTimestamp is the time of the last change of the lock.
	StateChangeLockedTimestamp int64
	// Unknown holds the encoded protobuf fields that this version does not
	// know. They are preserved.
	Unknown []byte
}

// Owner assigns a partition to an instance. An instance with several partitions
// has one entry for each; see [OwnerInstance].
type Owner struct {
	OwnedPartition int32
	State          OwnerState
	// UpdatedTimestamp is the time of the last change in Unix seconds.
	UpdatedTimestamp int64
	// Unknown holds the protobuf fields that this version does not know.
	Unknown []byte
}

// Desc is the partition ring in the form that nodes exchange.
type Desc struct {
	Partitions map[int32]Partition
	Owners     map[string]Owner
	// Unknown holds top-level protobuf fields this version does not know.
	Unknown []byte
}

// NewDesc returns an empty partition ring.
func NewDesc() *Desc {
	return &Desc{Partitions: map[int32]Partition{}, Owners: map[string]Owner{}}
}

// Clone returns a copy with maps of its own.
func (d *Desc) Clone() *Desc {
	out := NewDesc()
	maps.Copy(out.Partitions, d.Partitions)
	maps.Copy(out.Owners, d.Owners)
	out.Unknown = slices.Clip(d.Unknown)
	return out
}

// EntryNames returns the names of the entries: the sorted partition numbers,
// then the sorted owner ids.
func (d *Desc) EntryNames() []string {
	var names []string
	for _, id := range slices.Sorted(maps.Keys(d.Partitions)) {
		names = append(names, strconv.Itoa(int(id)))
	}
	return append(names, slices.Sorted(maps.Keys(d.Owners))...)
}

// RemoveTombstones deletes Deleted partitions and owners with a timestamp
// before limit, or all of them for the zero time. It returns the number of
// remaining and of removed tombstones.
func (d *Desc) RemoveTombstones(limit time.Time) (total, removed int) {
	old := func(timestamp int64) bool {
		if limit.IsZero() || time.Unix(timestamp, 0).Before(limit) {
			removed++
			return true
		}
		total++
		return false
	}
	maps.DeleteFunc(d.Partitions, func(_ int32, p Partition) bool {
		return p.State == Deleted && old(p.StateTimestamp)
	})
	maps.DeleteFunc(d.Owners, func(_ string, o Owner) bool {
		return o.State == OwnerDeleted && old(o.UpdatedTimestamp)
	})
	return total, removed
}

// OwnerInstance splits an owner id. "instance/7" is the owner of partition 7 in
// instance; any other id is that of the instance itself, and ok is false.
func OwnerInstance(ownerID string) (instance string, partition int32, ok bool) {
	slash := strings.LastIndexByte(ownerID, '/')
	if slash < 0 {
		return ownerID, 0, false
	}
	n, err := strconv.ParseInt(ownerID[slash+1:], 10, 32)
	if err != nil {
		return ownerID, 0, false
	}
	return ownerID[:slash], int32(n), true
}
