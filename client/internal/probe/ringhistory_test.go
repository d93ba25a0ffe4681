package probe

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

const (
	beat   = 5 * time.Second
	window = 40 * time.Minute
	// slack is the precision of a departure, and one heartbeat.
	slack = 30*time.Second + beat
)

// store has the values of a ring whose instances send a heartbeat at each step.
type store struct {
	now       time.Time
	present   map[string]bool
	lastBeat  map[string]time.Time
	values    [][]byte // by revision; nil if another key was written
	times     []time.Time
	compacted int64
	reads     int
	failAt    int // the number of the read that fails
}

func newStore(instances int) *store {
	s := &store{now: time.Unix(1e9, 0), present: map[string]bool{}, lastBeat: map[string]time.Time{},
		values: make([][]byte, 2), times: make([]time.Time, 2)}
	for n := range instances {
		s.present[fmt.Sprint("ingester-", n)] = true
	}
	return s
}

func (s *store) step(otherWrites int) {
	s.now = s.now.Add(beat)
	d := &ring.Desc{Instances: map[string]ring.Instance{}}
	for id := range s.present {
		d.Instances[id], s.lastBeat[id] = ring.Instance{Timestamp: s.now.Unix()}, s.now
	}
	s.values = append(append(s.values, ring.EncodeValue(d)), make([][]byte, otherWrites)...)
	for len(s.times) < len(s.values) {
		s.times = append(s.times, s.now)
	}
}

func (s *store) read(_ context.Context, revision int64) ([]byte, int64, error) {
	if s.reads++; s.reads == s.failAt {
		return nil, 0, errors.New("timeout")
	}
	if revision == 0 {
		revision = int64(len(s.values) - 1)
	}
	if revision < s.compacted {
		return nil, 0, nil
	}
	for revision > 0 && s.values[revision] == nil {
		revision--
	}
	return s.values[revision], revision, nil
}

// check compares a history with the departures since its start.
func (s *store) check(t *testing.T, seed uint64, h ringHistory) {
	t.Helper()
	since := s.now.Add(-window)
	if h.Since.After(since) {
		since = h.Since
	}
	for id, last := range s.lastBeat {
		i, found := h.Left[id]
		switch late := last.Sub(time.Unix(i.Timestamp, 0)); {
		case found && (s.present[id] || last.Before(s.now.Add(-window)) || late < 0 || late > slack):
			t.Errorf("seed %d: %s left %s before its last heartbeat, which is %s old; in the ring: %t", seed, id, late, s.now.Sub(last), s.present[id])
		case !found && !s.present[id] && last.After(since.Add(slack)):
			t.Errorf("seed %d: got no departure of %s, want one %s ago", seed, id, s.now.Sub(last))
		}
	}
}

// TestAgainstAllValues lets instances leave for good or restart, and updates a history now and then, also across compactions.
func TestAgainstAllValues(t *testing.T) {
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 0))
		s, away := newStore(12), ""
		var h ringHistory
		for n := range 1500 {
			switch id := fmt.Sprint("ingester-", 1+rng.IntN(11)); {
			case away != "":
				s.present[away], away = true, ""
			case n > 0 && s.present[id] && rng.IntN(100) == 0:
				if delete(s.present, id); rng.IntN(2) == 0 {
					away = id
				}
			}
			s.step(rng.IntN(4))
			if seed%3 == 0 && rng.IntN(300) == 0 {
				s.compacted = max(s.compacted, int64(len(s.values)-5-rng.IntN(1000)))
			}
			if rng.IntN(100) > 0 {
				continue
			}
			if rng.IntN(3) == 0 {
				h = ringHistory{}
			}
			var err error
			if h, err = h.Update(t.Context(), s.read, s.now.Add(-window)); err != nil {
				t.Fatal(err)
			}
			s.check(t, seed, h)
			if oldest := s.times[max(s.compacted, 2)]; h.Since.After(oldest.Add(beat)) && h.Since.After(s.now.Add(-window)) {
				t.Errorf("seed %d: got a history of %s, want all %s", seed, s.now.Sub(h.Since), min(window, s.now.Sub(oldest)))
			}
		}
	}
}

// storeWithDeparture returns an hour of a ring that ingester-2 left half an hour ago.
func storeWithDeparture() *store {
	s := newStore(3)
	for n := range 720 {
		if n == 360 {
			delete(s.present, "ingester-2")
		}
		s.step(50)
	}
	return s
}

func TestAnUpdateReadsLittle(t *testing.T) {
	s := storeWithDeparture()
	var h ringHistory
	for _, most := range []int{30, 10} {
		before := s.reads
		next, err := h.Update(t.Context(), s.read, s.now.Add(-window))
		if got := s.reads - before; err != nil || got > most || len(next.Left) != 1 {
			t.Errorf("got %v and %v after %d reads, want one departure after at most %d", next.Left, err, got, most)
		}
		h = next
		s.step(50)
	}
}

func TestAFailedUpdateIsRepeated(t *testing.T) {
	s := storeWithDeparture()
	s.failAt = 10
	h, err := ringHistory{}.Update(t.Context(), s.read, s.now.Add(-window))
	if err == nil || s.now.Sub(h.Since) > time.Minute {
		t.Errorf("got a history of %s and %v, want less than a minute and an error", s.now.Sub(h.Since), err)
	}
	if h, err = h.Update(t.Context(), s.read, s.now.Add(-window)); err != nil || len(h.Left) != 1 {
		t.Errorf("got %v and %v, want the departure", h.Left, err)
	}
}
