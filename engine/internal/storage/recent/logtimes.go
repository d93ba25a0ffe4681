package recent

import (
	"errors"
	"io/fs"
	"maps"
	"math"
	"sync"
	"time"
)

// timesName is the file with the range of the timestamps in the log. A damaged record cannot tell the times of its
// spans, and they may be far from the time of their arrival, as in an import.
const timesName = "log-times"

// timeStep is the number of seconds to which ranges are rounded outwards, so that the file seldom changes.
const timeStep = 600

// timeRange is a range in Unix seconds. The zero value is empty.
type timeRange struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// allTimes has every timestamp in Unix nanoseconds.
var allTimes = timeRange{0, math.MaxInt64 / int64(time.Second)}

// rangeOf returns the rounded range of two times in Unix nanoseconds.
func rangeOf(start, end int64) timeRange {
	const step = timeStep * int64(time.Second)
	return timeRange{max(start, 0) / step * timeStep, min((max(end, 0)/step+1)*timeStep, allTimes.To)}
}

func (r timeRange) union(o timeRange) timeRange {
	switch {
	case r == timeRange{}:
		return o
	case o == timeRange{}:
		return r
	}
	return timeRange{min(r.From, o.From), max(r.To, o.To)}
}

func (r timeRange) loss(written time.Time, bytes int64) *Loss {
	return &Loss{From: time.Unix(r.From, 0).UTC(), To: time.Unix(r.To, 0).UTC(), Written: written.UTC(), Bytes: bytes}
}

// timesFrom returns the range of the spans from a row on.
func (h *head) timesFrom(first int) timeRange {
	if first == h.rows {
		return timeRange{}
	}
	start, end := int64(math.MaxInt64), int64(0)
	for row := first; row < h.rows; row++ {
		start, end = min(start, h.start[row]), max(end, h.start[row], h.start[row]+h.duration[row])
	}
	return rangeOf(start, end)
}

// logTimes follows the timestamps in the log. The file covers those of a push before the push is acknowledged.
type logTimes struct {
	mu       sync.Mutex
	segments map[uint64]timeRange // by the value of Store.segment during the push
	stored   timeRange
}

// loadTimes reads the file. One that cannot be read stands for all times.
func (s *Store) loadTimes() {
	if err := s.readJSON(timesName, &s.times.stored); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.times.stored = allTimes
	}
}

// noteTimes records the times of a push. The caller holds cutting for reading.
func (s *Store) noteTimes(r timeRange) {
	t := &s.times
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.segments == nil { // during the replay, and in a store without a log
		return
	}
	segment := s.segment.Load()
	t.segments[segment] = t.segments[segment].union(r)
	s.storeTimes(t.stored.union(r))
}

// trimTimes forgets the times of the segments that the log has dropped.
func (s *Store) trimTimes(floor uint64) {
	t := &s.times
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.segments, func(segment uint64, _ timeRange) bool { return segment < floor })
	var left timeRange
	for _, r := range t.segments {
		left = left.union(r)
	}
	// The next push would widen an empty range at once, and wait for that.
	if now := s.cfg.Now().UnixNano(); t.segments != nil && t.stored != (timeRange{}) {
		s.storeTimes(left.union(rangeOf(now, now)))
	}
}

// storeTimes writes the file if it changes. After an error, as on a full disk, the next call tries again.
func (s *Store) storeTimes(r timeRange) {
	if r != s.times.stored && s.writeJSON(timesName, r) == nil {
		s.times.stored = r
	}
}
