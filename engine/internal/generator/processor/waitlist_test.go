package processor

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// TestWaitlist compares random changes with one slice for each queue.
func TestWaitlist(t *testing.T) {
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 0))
		var l waitlist
		var want [queues][]uint32
		most := 0
		for range 5000 {
			key, q := requestKey{serial: r.Uint32N(uint32(10 + 20*seed*seed))}, queue(r.UintN(uint(queues)))
			waits := slices.ContainsFunc(want[:], func(all []uint32) bool { return slices.Contains(all, key.serial) })
			if w := l.get(key); (w != nil) != waits || (waits && l.endpoint(w).start != int64(key.serial)) {
				t.Fatalf("seed %d, key %d: got %+v, want an entry: %v", seed, key.serial, w, waits)
			}
			if w := l.oldest(q); (w == nil) != (len(want[q]) == 0) || (w != nil && w.key.serial != want[q][0]) {
				t.Fatalf("seed %d: got the oldest entry %+v, want the first of %v", seed, w, want[q])
			} else if w != nil && r.IntN(4) == 0 {
				key, waits = w.key, true
			}
			if !waits {
				l.push(q, key, &endpoint{source: new(source), start: int64(key.serial)})
				want[q], most = append(want[q], key.serial), max(most, l.n)
				continue
			}
			l.delete(key)
			for q := range want {
				want[q] = slices.DeleteFunc(want[q], func(serial uint32) bool { return serial == key.serial })
			}
		}
		if got := int(l.size) - int(queues); got != most || l.n != len(slices.Concat(want[:]...)) {
			t.Errorf("seed %d: got %d entries with %d in use, want %d with those of %v", seed, got, l.n, most, want)
		}
	}
}

func TestWaitlistShrinksAndKeepsItsOrder(t *testing.T) {
	var l waitlist
	for serial := range uint32(5000) {
		l.push(queue(serial%2), requestKey{serial: serial}, &endpoint{source: new(source), start: int64(serial)})
	}
	for serial := range uint32(4000) {
		l.delete(requestKey{serial: serial})
	}
	l.shrink()
	if got := int(l.size) - int(queues); got != 1000 {
		t.Errorf("got %d entries, want 1000", got)
	}
	for serial := uint32(4000); serial < 5000; serial++ {
		key := requestKey{serial: serial}
		if w := l.oldest(queue(serial % 2)); w == nil || w != l.get(key) || w.start != int64(serial) {
			t.Fatalf("got the oldest entry %+v, want that of %d", w, serial)
		}
		l.delete(key)
	}
}

func TestAReusedEntryHasNoDetailsOfTheLastOne(t *testing.T) {
	var l waitlist
	for _, peer := range [][]byte{[]byte("db"), nil} {
		l.push(firstPeriod, requestKey{}, &endpoint{source: new(source), details: details{peer: peer}})
		if got := l.endpoint(l.get(requestKey{})).peer; string(got) != string(peer) {
			t.Errorf("got the peer %q, want %q", got, peer)
		}
		l.delete(requestKey{})
	}
}
