package processor

import (
	"hash/maphash"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// waitlist holds endpoints by key, each in one of a few queues. Most spans pass through it, and hundreds of thousands
// may wait. So it is a hash table whose entries also form the queues: an endpoint takes no allocation, and leaves
// nothing behind when its counterpart comes. The zero value is empty.
type waitlist struct {
	chunks  [][]waiter     // of entries, so that growing copies none of them
	refs    [][]waiterRefs // parallel to chunks
	size    uint32         // of entries; the first are the ends of the queues, so that position 0 can stand for none
	buckets []uint32       // position of the first entry; their number is a power of two
	free    uint32         // first of the unused entries, which are linked by chain
	n       int
}

// queue is the position of the entry that closes a ring of waiters.
type queue uint32

const (
	firstPeriod queue = iota
	secondPeriod
	consumed // producers that wait for further consumers
	served   // clients that wait for further servers, to which a proxy may have mirrored their request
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
}

// waiterRefs holds the pointers of a waiter. They are apart, because the garbage collector scans all of a chunk with
// pointers, and the process allows garbage in proportion to what is scanned.
type waiterRefs struct {
	source  *source
	details *details // nil: none
}

type details struct {
	peer []byte
	dims [][]byte
}

func (l *waitlist) refsAt(position uint32) *waiterRefs {
	return &l.refs[position/chunkWaiters][position%chunkWaiters]
}

func (l *waitlist) endpoint(w *waiter) endpoint {
	refs := l.refsAt(l.at(w.next).prev) // the position of w
	e := endpoint{traits: w.traits, source: refs.source, service: refs.source.name, trace: w.key.trace}
	e.start, e.end, e.waits, e.weight = w.start, w.end, w.waits, w.weight
	if refs.details != nil {
		e.details = *refs.details
	}
	return e
}

// requestKey identifies a request: its trace and the span that made it.
type requestKey struct {
	trace  trace.ID
	span   trace.SpanID
	serial uint32 // not 0 for a server that waits under its own ID, see shared.go
}

// chunkWaiters is the length of a full chunk. The first one grows to it, because most tenants need few entries.
const chunkWaiters = 1024

func (l *waitlist) at(position uint32) *waiter {
	return &l.chunks[position/chunkWaiters][position%chunkWaiters]
}

// add returns the position of a new entry.
func (l *waitlist) add() uint32 {
	if l.size%chunkWaiters == 0 {
		l.chunks = append(l.chunks, make([]waiter, 0, min(l.size, chunkWaiters)))
		l.refs = append(l.refs, make([]waiterRefs, 0, min(l.size, chunkWaiters)))
	}
	last := len(l.chunks) - 1
	l.chunks[last], l.refs[last] = append(l.chunks[last], waiter{}), append(l.refs[last], waiterRefs{})
	l.size++
	return l.size - 1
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
	for link := l.bucket(key); *link != 0; link = &l.at(*link).chain {
		if l.at(*link).key == key {
			return link
		}
	}
	return nil
}

// get returns the entry with a key, or nil. It is valid until the next change.
func (l *waitlist) get(key requestKey) *waiter {
	if link := l.find(key); link != nil {
		return l.at(*link)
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
		at = l.add()
	}
	bucket, w, last := l.bucket(key), l.at(at), l.at(uint32(q)).prev
	l.free = w.chain
	*w = waiter{
		key: key, chain: *bucket, prev: last, next: uint32(q), traits: e.traits,
		start: e.start, end: e.end, waits: e.waits, weight: e.weight,
	}
	refs := l.refsAt(at)
	refs.source = e.source
	if e.peer != nil || e.dims != nil {
		refs.details = new(e.details)
	}
	*bucket, l.at(last).next, l.at(uint32(q)).prev = at, at, at
	l.n++
}

func (l *waitlist) grow() {
	for l.size < uint32(queues) {
		q := l.add()
		*l.at(q) = waiter{prev: q, next: q}
	}
	l.buckets = make([]uint32, max(16, 2*len(l.buckets)))
	for at := uint32(queues); at < l.size; at++ {
		if w := l.at(at); l.refsAt(at).source != nil {
			bucket := l.bucket(w.key)
			w.chain, *bucket = *bucket, at
		}
	}
}

// shrink frees the unused entries if they are the majority.
func (l *waitlist) shrink() {
	if int(l.size) <= max(2*l.n, chunkWaiters) {
		return
	}
	var small waitlist
	for q := range queues {
		for at := l.at(uint32(q)).next; at != uint32(q); at = l.at(at).next {
			small.push(q, l.at(at).key, new(l.endpoint(l.at(at))))
		}
	}
	*l = small
}

// delete removes the entry with a key, if there is one.
func (l *waitlist) delete(key requestKey) {
	link := l.find(key)
	if link == nil {
		return
	}
	at, w := *link, l.at(*link)
	*link, l.at(w.prev).next, l.at(w.next).prev = w.chain, w.next, w.prev
	*l.refsAt(at) = waiterRefs{}
	*w, l.free = waiter{chain: l.free}, at
	l.n--
}

// oldest returns the first entry of a queue, or nil. It is valid until the next change.
func (l *waitlist) oldest(q queue) *waiter {
	if l.n == 0 || l.at(uint32(q)).next == uint32(q) {
		return nil
	}
	return l.at(l.at(uint32(q)).next)
}
