package processor

import (
	"hash/maphash"

	"github.com/ringctl/ringctl/engine/trace"
)

// waitlist holds endpoints by key, each in one of two queues. Most spans pass through it, and hundreds of thousands
// may wait. So it is a hash table whose entries also form the queues: an endpoint takes no allocation, and leaves
// nothing behind when its counterpart comes. The zero value is empty.
type waitlist struct {
	entries []waiter // the first are the ends of the queues, so that position 0 can stand for none
	buckets []uint32 // position of the first entry; their number is a power of two
	free    uint32   // first of the unused entries, which are linked by chain
	n       int
}

// queue is the position of the entry that closes a ring of waiters.
type queue uint32

const (
	firstPeriod queue = iota
	secondPeriod
	queues
)

// waiter is an endpoint in less memory.
type waiter struct {
	key               requestKey
	chain             uint32 // next entry of the bucket
	prev, next        uint32 // in the queue
	traits            traits
	start, end, waits int64
	weight            float64
	source            *source
	details           *details // nil: none
}

type details struct {
	peer []byte
	dims [][]byte
}

func (w *waiter) endpoint() endpoint {
	e := endpoint{traits: w.traits, source: w.source, service: w.source.name, trace: w.key.trace}
	e.start, e.end, e.waits, e.weight = w.start, w.end, w.waits, w.weight
	if w.details != nil {
		e.details = *w.details
	}
	return e
}

// requestKey identifies a request: its trace and the span that made it.
type requestKey struct {
	trace  trace.ID
	span   trace.SpanID
	serial uint32 // not 0 for a server that waits under its own ID, see shared.go
}

var waitSeed = maphash.MakeSeed()

func (l *waitlist) bucket(key requestKey) *uint32 {
	return &l.buckets[maphash.Comparable(waitSeed, key)&uint64(len(l.buckets)-1)]
}

// find returns the link that leads to the entry with a key, or nil.
func (l *waitlist) find(key requestKey) *uint32 {
	if l.n == 0 {
		return nil
	}
	for link := l.bucket(key); *link != 0; link = &l.entries[*link].chain {
		if l.entries[*link].key == key {
			return link
		}
	}
	return nil
}

// get returns the entry with a key, or nil. It is valid until the next change.
func (l *waitlist) get(key requestKey) *waiter {
	if link := l.find(key); link != nil {
		return &l.entries[*link]
	}
	return nil
}

// push appends an endpoint to a queue. No other may have the key.
func (l *waitlist) push(q queue, key requestKey, e *endpoint) {
	if l.n == len(l.buckets)/2 {
		l.grow()
	}
	at := l.free
	if at == 0 {
		at, l.entries = uint32(len(l.entries)), append(l.entries, waiter{})
	}
	bucket, w, last := l.bucket(key), &l.entries[at], l.entries[q].prev
	l.free = w.chain
	*w = waiter{
		key: key, chain: *bucket, prev: last, next: uint32(q), traits: e.traits,
		start: e.start, end: e.end, waits: e.waits, weight: e.weight, source: e.source,
	}
	if e.peer != nil || e.dims != nil {
		w.details = new(e.details)
	}
	*bucket, l.entries[last].next, l.entries[q].prev = at, at, at
	l.n++
}

// manyWaiters is the length from which append no longer doubles a slice.
const manyWaiters = 256

func (l *waitlist) grow() {
	for q := uint32(len(l.entries)); q < uint32(queues); q++ {
		l.entries = append(l.entries, waiter{prev: q, next: q})
	}
	l.buckets = make([]uint32, max(16, 2*len(l.buckets)))
	if len(l.entries) > manyWaiters { // append would copy each entry five times
		l.entries = append(make([]waiter, 0, int(queues)+len(l.buckets)/2), l.entries...)
	}
	for at := int(queues); at < len(l.entries); at++ {
		if w := &l.entries[at]; w.source != nil {
			bucket := l.bucket(w.key)
			w.chain, *bucket = *bucket, uint32(at)
		}
	}
}

// delete removes the entry with a key, if there is one.
func (l *waitlist) delete(key requestKey) {
	link := l.find(key)
	if link == nil {
		return
	}
	at, w := *link, &l.entries[*link]
	*link, l.entries[w.prev].next, l.entries[w.next].prev = w.chain, w.next, w.prev
	*w, l.free = waiter{chain: l.free}, at
	l.n--
}

// oldest returns the first entry of a queue, or nil. It is valid until the next change.
func (l *waitlist) oldest(q queue) *waiter {
	if l.n == 0 || l.entries[q].next == uint32(q) {
		return nil
	}
	return &l.entries[l.entries[q].next]
}
