package ring

import (
	"math"
	"strconv"
	"time"
)

// State is the lifecycle state of an instance, with dskit's numbers. Unknown
// numbers are preserved.
type State int32

// The states of an instance. Left marks a tombstone: a removed instance whose
// entry remains until every node has received the removal.
const (
	Active  State = 0
	Leaving State = 1
	Pending State = 2
	Joining State = 3
	Left    State = 4
)

var stateNames = [...]string{"ACTIVE", "LEAVING", "PENDING", "JOINING", "LEFT"}

// String returns the state's name in JSON, such as "ACTIVE", or the decimal
// number of an unknown state.
func (s State) String() string {
	if s >= 0 && int(s) < len(stateNames) {
		return stateNames[s]
	}
	return strconv.Itoa(int(s))
}

// ParseState parses the result of [State.String].
func ParseState(name string) (State, bool) {
	for i, n := range stateNames {
		if n == name {
			return State(i), true
		}
	}
	n, err := strconv.ParseInt(name, 10, 32)
	return State(n), err == nil
}

// Instance is one entry of a ring.
type Instance struct {
	// ID is the instance's name, normally the key of the entry in
	// [Desc.Instances]; old writers leave it empty. In a [Ring] it always
	// equals the key.
	ID string
	// Addr is host:port of the instance.
	Addr string
	// Timestamp is the time of the last heartbeat in Unix seconds. It also
	// orders two versions of an entry in [Merge].
	Timestamp int64
	State     State
	// Tokens are the points that the instance owns. Never modify the slice.
	Tokens []uint32
	Zone   string
	// RegisteredTimestamp is the time of the first registration in Unix
	// seconds, 0 if unknown.
	RegisteredTimestamp int64
	// ReadOnlyUpdatedTimestamp is the time of the last change of ReadOnly in
	// Unix seconds, 0 for none.
	ReadOnlyUpdatedTimestamp int64
	ReadOnly                 bool
	Versions                 map[uint64]uint64
	// Unknown holds the encoded protobuf fields that this version does not
	// know. They are preserved.
	Unknown []byte
}

// IsHealthy reports whether the instance takes part in op at now: op accepts
// its state, and its heartbeat is at most timeout old. A timeout of zero
// ignores the heartbeat. As in dskit, a heartbeat in the future counts as
// healthy; [Instance.HeartbeatState] distinguishes it.
func (i *Instance) IsHealthy(op Operation, timeout time.Duration, now time.Time) bool {
	return op.Accepts(i.State) && i.Timestamp >= oldestHealthy(timeout, now)
}

// neverHealthy is a heartbeat that exceeds every timeout, see [Ring.Down].
const neverHealthy = math.MinInt64

// oldestHealthy returns the oldest heartbeat, in Unix seconds, that is within
// timeout at now. Whole seconds keep extreme timestamps from overflowing.
func oldestHealthy(timeout time.Duration, now time.Time) int64 {
	if timeout == 0 {
		return neverHealthy + 1
	}
	t := now.Add(-timeout)
	s := t.Unix()
	if t.Nanosecond() > 0 {
		s++
	}
	return s
}

// Heartbeat classifies the age of a heartbeat.
type Heartbeat int8

// The results of [Instance.HeartbeatState].
const (
	// Fresh: within the timeout of the current time, before or after it.
	Fresh Heartbeat = iota
	// Stale: older than the timeout.
	Stale
	// Future: ahead by more than the timeout, which is more than clock skew. The
	// entry wins over every update until that time.
	Future
)

// String returns "fresh", "stale" or "future".
func (h Heartbeat) String() string {
	switch h {
	case Stale:
		return "stale"
	case Future:
		return "future"
	default:
		return "fresh"
	}
}

// HeartbeatState classifies the heartbeat, independent of the state. With a
// zero timeout, no heartbeat is Stale, and those ahead by more than one minute
// are Future.
func (i *Instance) HeartbeatState(now time.Time, timeout time.Duration) Heartbeat {
	ahead := timeout
	if ahead == 0 {
		ahead = time.Minute
	}
	switch {
	case i.Timestamp > now.Add(ahead).Unix():
		return Future
	case i.Timestamp < oldestHealthy(timeout, now):
		return Stale
	}
	return Fresh
}
