package generator

import (
	"math/rand/v2"
	"time"

	"github.com/cespare/xxhash/v2"
)

// spanSet remembers the spans of the last minutes, so that a span that is sent twice counts once: a sender repeats an
// export whose acknowledgement was lost, and a distributor repeats a push.
type spanSet struct {
	// By the second in which a span ended, so that the tables in use fit the processor's caches.
	now, before [128]fingerprints
	n           int // entries in now
	since       time.Time
}

const (
	// rememberFor bounds the time after which a span is forgotten, unless more than maxRemembered come in it.
	rememberFor   = 2 * time.Minute
	maxRemembered = 1 << 21
)

// scatter keeps senders from choosing spans that collide in a table. The fingerprints themselves outlast a restart, so
// they have no secret.
var scatter = rand.Uint64() | 1

// add reports whether an encoded span is new. resource is a hash of its resource. A repeated export has the same
// bytes, so that comparing them saves decoding the span.
func (s *spanSet) add(resource, end uint64, span []byte) bool {
	h := xxhash.Sum64(span) ^ resource
	if h == 0 {
		h = 1
	}
	second := end / uint64(time.Second) % uint64(len(s.now))
	if s.before[second].has(h) || !s.now[second].add(h) {
		return false
	}
	s.n++
	return true
}

// renew forgets the oldest spans when it is time, or when there are more than most newer ones; 0 is no limit.
func (s *spanSet) renew(now time.Time, most int) {
	if now.Sub(s.since) < rememberFor && s.n < maxRemembered && (most == 0 || s.n <= most) {
		return
	}
	*s = spanSet{before: s.now, since: now}
}

// fingerprints is a set of numbers other than 0, by open addressing.
type fingerprints struct {
	slots []uint64 // a power of two
	n     int
}

func (f *fingerprints) has(h uint64) bool {
	if f.n == 0 {
		return false
	}
	_, found := f.find(h)
	return found
}

// find returns the slot of h, or the free one where it belongs.
func (f *fingerprints) find(h uint64) (slot int, found bool) {
	mask := len(f.slots) - 1
	for i := int(h*scatter>>33) & mask; ; i = (i + 1) & mask {
		if f.slots[i] == h {
			return i, true
		}
		if f.slots[i] == 0 {
			return i, false
		}
	}
}

func (f *fingerprints) add(h uint64) bool {
	if 4*(f.n+1) > 3*len(f.slots) {
		f.grow()
	}
	i, found := f.find(h)
	if found {
		return false
	}
	f.slots[i] = h
	f.n++
	return true
}

func (f *fingerprints) grow() {
	old := f.slots
	f.slots = make([]uint64, max(16, 2*len(old)))
	for _, h := range old {
		if h != 0 {
			i, _ := f.find(h)
			f.slots[i] = h
		}
	}
}
