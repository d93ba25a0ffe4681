package processor

import (
	"github.com/ringctl/ringctl/engine/trace"
)

// side is the client or the server end of a request.
type side uint8

const (
	clientSide side = iota
	serverSide
)

// endpoint describes one end of a request, from its span.
type endpoint struct {
	side      side
	failed    bool
	messaging bool
	answered  bool         // a client that was recorded, and waits for more servers that share its ID
	excluded  bool         // by the filter, and so is its request
	parent    trace.SpanID // of a server that waits under its own ID; zero if that is known to be shared
	service   []byte
	peer      []byte // the other end, by the attributes of the span
	dims      [][]byte
	start     int64 // Unix nanoseconds
	end       int64
	weight    float64
	trace     trace.ID
	waits     int64 // start of the wait, Unix nanoseconds
}

func (e *endpoint) seconds() float64 { return float64(max(0, e.end-e.start)) / 1e9 }

// requestKey identifies a request: its trace and the span that made it.
type requestKey struct {
	trace  trace.ID
	span   trace.SpanID
	serial uint32 // not 0 for a server that waits under its own ID, see shared.go
}

// pairs holds endpoints until their counterpart comes.
type pairs struct {
	waiting map[requestKey]endpoint
	first   fifo // those that wait for the first period
	second  fifo // those that go on waiting

	servers map[requestKey][]requestKey // those with a serial, by the keys that their client may have
	serial  uint32
}

// fifo lists keys in the order in which they began to wait.
type fifo struct {
	items []waiter
	head  int
}

type waiter struct {
	key   requestKey
	since int64
}

func (q *fifo) push(w waiter) { q.items = append(q.items, w) }

// pop returns the oldest waiter that began before a time.
func (q *fifo) pop(before int64) (waiter, bool) {
	if q.head == len(q.items) || q.items[q.head].since >= before {
		return waiter{}, false
	}
	w := q.items[q.head]
	if q.head++; q.head > len(q.items)/2 && q.head > 1024 || q.head == len(q.items) {
		q.items = q.items[:copy(q.items, q.items[q.head:])]
		q.head = 0
	}
	return w, true
}

// match returns the counterpart of an endpoint, or lets the endpoint wait for it.
func (p *pairs) match(key requestKey, e endpoint) (other endpoint, ok bool) {
	if other, ok = p.waiting[key]; ok && other.side != e.side && !other.answered {
		delete(p.waiting, key)
		return other, true
	}
	if !ok {
		p.first.push(waiter{key, e.waits})
		p.waiting[key] = e
	}
	return endpoint{}, false
}

// next removes the next endpoint from a queue that has waited since before a time. It skips matched endpoints.
func (p *pairs) next(q *fifo, before int64) (requestKey, endpoint, bool) {
	for {
		w, ok := q.pop(before)
		if !ok {
			return requestKey{}, endpoint{}, false
		}
		if e, ok := p.waiting[w.key]; ok && e.waits == w.since {
			p.remove(w.key, &e)
			return w.key, e, true
		}
	}
}

// keep lets an endpoint that next returned wait for the second period.
func (p *pairs) keep(key requestKey, e endpoint) {
	p.put(key, &e)
	p.second.push(waiter{key, e.waits})
}
