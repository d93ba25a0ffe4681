package gossip

import (
	"hash/maphash"
	"sync"
	"time"
)

// duplicateWindow bounds how long a message is remembered; it is remembered for at least half as long.
const duplicateWindow = 10 * time.Second

// duplicateSlots is the capacity for half a window; a power of two.
const duplicateSlots = 1 << 13

// duplicateFilter recognises repeated messages: every node sends each change several times. It forgets messages after
// a while, because the same content may be a new change later, and earlier when messages compete for a slot.
type duplicateFilter struct {
	mu                sync.Mutex
	seed              maphash.Seed
	current, previous *[duplicateSlots]uint64 // hashes of messages, each in its own slot or the one next to it
	rotated           time.Time               // when current became previous
}

func newDuplicateFilter() *duplicateFilter {
	return &duplicateFilter{seed: maphash.MakeSeed(), current: new([duplicateSlots]uint64), previous: new([duplicateSlots]uint64)}
}

// seenBefore reports whether the message was received recently, and remembers it.
func (r *duplicateFilter) seenBefore(msg []byte, now time.Time) bool {
	h := maphash.Bytes(r.seed, msg) | duplicateSlots // this bit distinguishes a hash from an empty slot
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.rotated) >= duplicateWindow/2 {
		if now.Sub(r.rotated) >= duplicateWindow {
			clear(r.current[:]) // expired as well
		}
		r.previous, r.current, r.rotated = r.current, r.previous, now
		clear(r.current[:])
	}
	slot := h % duplicateSlots
	beside := slot ^ 1
	if r.previous[slot] == h || r.previous[beside] == h {
		return true
	}
	if r.current[slot] == h || r.current[beside] == h {
		return true
	}
	if r.current[slot] != 0 {
		slot = beside
	}
	r.current[slot] = h
	return false
}
