package processor

import (
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// side is the client or the server end of a request.
type side uint8

const (
	clientSide side = iota
	serverSide
)

// endpoint describes one end of a request, from its span.
type endpoint struct {
	traits
	details // the other end, by the attributes of the span; the values of the dimensions
	source  *source
	service []byte // the name of source, or of a virtual node
	start   int64  // Unix nanoseconds
	end     int64
	weight  float64
	trace   trace.ID
	waits   int64 // start of the wait, Unix nanoseconds
}

type traits struct {
	side      side
	failed    bool
	messaging bool
	answered  bool         // a client that was recorded, and waits for more consumers, or servers with its ID
	served    bool         // a client that was recorded, and waits for more servers that are its children
	excluded  bool         // by the filter, and so is its request
	parent    trace.SpanID // of a server that waits under its own ID; zero if that is known to be shared
}

// source is a service that sends spans.
type source struct {
	name []byte
	last int64 // when it last did, Unix nanoseconds
}

func (e *endpoint) seconds() float64 { return float64(max(0, e.end-e.start)) / 1e9 }

// pairs holds endpoints until their counterpart comes.
type pairs struct {
	waiting waitlist
	servers map[requestKey][]requestKey // those with a serial, by the keys that their client may have
	serial  uint32
}

// match returns the counterpart of an endpoint, or lets the endpoint wait for it.
func (p *pairs) match(key requestKey, e *endpoint) (other endpoint, ok bool) {
	switch w := p.waiting.get(key); {
	case w == nil:
		p.waiting.push(firstPeriod, key, e)
	case w.traits.side != e.side && !w.traits.answered:
		other, ok = p.waiting.endpoint(w), true
		if !other.served {
			p.waiting.delete(key)
		}
	case w.traits.side == serverSide && e.side == serverSide: // a mirrored request
		p.putServer(key, e)
	}
	return other, ok
}

// keepClient lets a client that has had a server wait for more, from a time on. Such clients are the first to be given
// up if too many spans wait, so they never displace a span that has no counterpart yet.
func (p *pairs) keepClient(key requestKey, client endpoint, now int64) {
	if !client.messaging && p.waiting.get(key) == nil {
		client.served, client.waits = true, now
		p.waiting.push(served, key, &client)
	}
}

// next removes the next endpoint from a queue that has waited since before a time.
func (p *pairs) next(q queue, before int64) (requestKey, endpoint, bool) {
	w := p.waiting.oldest(q)
	if w == nil || w.waits >= before {
		return requestKey{}, endpoint{}, false
	}
	key, e := w.key, p.waiting.endpoint(w)
	p.remove(key, &e)
	return key, e, true
}
