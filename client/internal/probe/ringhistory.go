package probe

import (
	"context"
	"maps"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// This file finds the instances that have left a ring in etcd. That store has no tombstones, but keeps the earlier
// values of a key until it is compacted. Start with [ringHistory.Update].

// departurePrecision bounds the error of the time of a departure.
const departurePrecision = 30 * time.Second

// revisionReader returns the encoded ring at a revision, and the revision that wrote it. Revision 0 is the current
// one. The value is nil if the store no longer has it, or never had.
type revisionReader func(ctx context.Context, revision int64) (value []byte, written int64, err error)

// ringHistory is the known past of a ring. It is immutable, and its zero value knows nothing.
type ringHistory struct {
	// Since is the time of the oldest value that was read; zero if there is none.
	Since time.Time
	// Left has the last entry of each instance that is no longer in the ring, without its tokens.
	Left map[string]ring.Instance

	revision int64 // of the newest value; 0 if the next update must start again
}

// ringState is the ring at a revision.
type ringState struct {
	revision  int64
	at        time.Time // of the newest heartbeat
	instances map[string]ring.Instance
}

// historySearch holds the state of one update.
type historySearch struct {
	read    revisionReader
	current *ringState
	left    map[string]ring.Instance
}

// Update returns the history back to a time, or as far as the store has it. It reads only what is newer than h. The distance
// between the values that it reads doubles, so it can miss an instance that has been gone for longer than it was in the ring.
// After an error, the result has the part that was read.
func (h ringHistory) Update(ctx context.Context, read revisionReader, since time.Time) (ringHistory, error) {
	s := historySearch{read: read, left: map[string]ring.Instance{}}
	var err error
	if s.current, err = s.stateAt(ctx, 0); s.current == nil {
		return ringHistory{}, err
	}
	if s.current.revision < h.revision { // the store has lost its data
		h = ringHistory{}
	}
	oldest, err := s.walkBack(ctx, max(h.revision, 1), since)
	out := ringHistory{Since: oldest.at, Left: s.left, revision: s.current.revision}
	switch {
	case err != nil:
		out.revision = 0
	case oldest.revision <= h.revision:
		out.Since = h.Since
	}
	for _, i := range h.Left {
		s.record(i)
	}
	maps.DeleteFunc(out.Left, func(_ string, i ring.Instance) bool { return i.Timestamp < since.Unix() })
	return out, err
}

// walkBack records the departures down to a revision or a time, and returns the oldest state that it has read.
func (s *historySearch) walkBack(ctx context.Context, revision int64, since time.Time) (*ringState, error) {
	newer, bounded := s.current, false
	for step := int64(1); step > 0 && newer.revision > revision && (newer.at.IsZero() || newer.at.After(since)); {
		older, err := s.stateAt(ctx, max(newer.revision-step, revision))
		if err == nil && older != nil {
			err = s.bisect(ctx, older, newer)
		}
		switch {
		case err != nil:
			return newer, err
		case older == nil:
			bounded = true // from here on, the steps approach the oldest value
		default:
			newer = older
		}
		if bounded {
			step /= 2
		} else {
			step *= 2
		}
	}
	return newer, nil
}

// bisect records the instances that have left between two states.
func (s *historySearch) bisect(ctx context.Context, older, newer *ringState) error {
	var left []ring.Instance
	for id, i := range older.instances {
		if !newer.has(id) && !s.current.has(id) {
			left = append(left, i)
		}
	}
	for _, i := range left {
		s.record(i)
	}
	areAdjacent := newer.revision-older.revision < 2
	isPrecise := !newer.at.IsZero() && newer.at.Sub(older.at) <= departurePrecision
	if len(left) == 0 || areAdjacent || isPrecise {
		return nil
	}
	middle, err := s.stateAt(ctx, (older.revision+newer.revision)/2)
	if middle == nil {
		return err
	}
	if err := s.bisect(ctx, middle, newer); err != nil {
		return err
	}
	return s.bisect(ctx, older, middle)
}

func (s *historySearch) record(i ring.Instance) {
	if !s.current.has(i.ID) && i.Timestamp > s.left[i.ID].Timestamp {
		i.Tokens = nil
		s.left[i.ID] = i
	}
}

// stateAt returns nil if the store has no ring at the revision.
func (s *historySearch) stateAt(ctx context.Context, revision int64) (*ringState, error) {
	value, written, err := s.read(ctx, revision)
	if err != nil || value == nil {
		return nil, err
	}
	d, err := ring.DecodeValue(value)
	if err != nil {
		return nil, err
	}
	out := &ringState{revision: max(revision, written), instances: d.Instances}
	for id, i := range d.Instances {
		i.ID = id // older versions of dskit leave it empty
		d.Instances[id] = i
		if at := time.Unix(i.Timestamp, 0); at.After(out.at) {
			out.at = at
		}
	}
	return out, nil
}

func (s *ringState) has(id string) bool {
	_, ok := s.instances[id]
	return ok
}
