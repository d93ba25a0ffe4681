package processor

import (
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// In Zipkin, a server span may have the ID and the parent of its client span, and several servers may share one
// client. The Zipkin receiver marks such spans. Those that came through a collector are recognized by their client.

// mayShareID reports whether a server span may come from Zipkin, which counts time in microseconds.
func mayShareID(s *Span) bool {
	return s.Kind == trace.SpanKindServer && (s.Flags&trace.FlagSharedID != 0 || s.Start%1000 == 0 && s.End%1000 == 0)
}

// matchShared records the request of a server that may share the ID of its client, or lets it wait for a client
// with its own ID or that of its parent. It returns false if the span is an ordinary one.
func (p *ServiceGraphs) matchShared(s *Span, e endpoint) bool {
	own := requestKey{trace: s.TraceID, span: s.SpanID}
	if client, ok := p.pairs.client(own); ok {
		p.recordPair(&client, &e)
		p.pairs.waiting.get(own).traits.answered = true
		return true
	}
	if s.Flags&trace.FlagSharedID == 0 {
		client, ok := p.pairs.client(requestKey{trace: s.TraceID, span: s.ParentID})
		if ok && !client.answered || s.ParentID.IsZero() {
			return false
		}
		e.parent = s.ParentID
	} else if s.ParentID.IsZero() {
		e.peer = outside
	}
	p.pairs.putServer(own, &e)
	p.limitWaiting()
	return true
}

// matchServers records the requests of a client to the servers that matchShared left waiting: those with its ID or,
// without any, its children. It reports whether there were some.
func (p *ServiceGraphs) matchServers(key requestKey, client endpoint) bool {
	waiting := slices.Clone(p.pairs.servers[key])
	shared := slices.ContainsFunc(waiting, func(k requestKey) bool { return k.span == key.span })
	for _, k := range waiting {
		if server := p.pairs.waiting.endpoint(p.pairs.waiting.get(k)); !shared || k.span == key.span {
			p.pairs.remove(k, &server)
			p.recordPair(&client, &server)
		}
	}
	switch {
	case !shared || p.pairs.waiting.get(key) != nil:
	case client.messaging:
		p.keepProducer(key, client)
	default:
		client.answered = true
		p.pairs.match(key, &client)
	}
	return len(waiting) > 0
}

// client returns the client that waits under a key.
func (p *pairs) client(key requestKey) (endpoint, bool) {
	if w := p.waiting.get(key); w != nil && w.traits.side == clientSide {
		return p.waiting.endpoint(w), true
	}
	return endpoint{}, false
}

// maxServers bounds the servers that are listed for one client. Further ones stay unpaired.
const maxServers = 1024

// clientKeys returns the keys that the client of a server with a serial may have.
func clientKeys(key requestKey, e *endpoint) []requestKey {
	switch {
	case key.serial == 0:
		return nil
	case e.parent.IsZero() || e.parent == key.span:
		return []requestKey{{trace: key.trace, span: key.span}}
	}
	return []requestKey{{trace: key.trace, span: key.span}, {trace: key.trace, span: e.parent}}
}

// putServer lets a server wait beside others that have the same key.
func (p *pairs) putServer(key requestKey, e *endpoint) {
	p.serial = max(1, p.serial+1)
	key.serial = p.serial
	p.put(firstPeriod, key, e)
}

func (p *pairs) put(q queue, key requestKey, e *endpoint) {
	p.waiting.push(q, key, e)
	for _, client := range clientKeys(key, e) {
		if list := p.servers[client]; len(list) < maxServers {
			p.servers[client] = append(list, key)
		}
	}
}

func (p *pairs) remove(key requestKey, e *endpoint) {
	p.waiting.delete(key)
	for _, client := range clientKeys(key, e) {
		if list := slices.DeleteFunc(p.servers[client], func(k requestKey) bool { return k == key }); len(list) > 0 {
			p.servers[client] = list
		} else {
			delete(p.servers, client)
		}
	}
}
