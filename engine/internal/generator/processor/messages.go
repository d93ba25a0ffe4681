package processor

import (
	"bytes"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A message has one producer and any number of consumers, such as the consumer groups of a Kafka topic. Each consumer
// counts as one request, in whatever order the spans arrive: consumers that come first wait side by side, and a
// producer stays for further consumers after its first one.

const (
	// mostLinks bounds the messages of a batch that count. It is the default limit of links in OpenTelemetry's SDKs.
	mostLinks = 128
	// The flags of a span say whether its parent is known to be remote or local, and then whether it is remote.
	flagKnowsRemote, flagRemote = 0x100, 0x200
)

// systemKey names the client of a message whose producer is not known. Destinations would make too many series.
var systemKey = []string{"messaging.system"}

// matchConsumer pairs a consumer with its producers. It returns false if the span has neither a parent nor links.
func (p *ServiceGraphs) matchConsumer(s *Span, e endpoint) bool {
	producers := p.linkedProducers(s)
	switch {
	case len(producers) > 0:
		// Spans reach a generator by their trace ID, so another generator may have the producer.
		e.peer = p.queueName(s)
	case s.ParentID.IsZero():
		return false
	default:
		producers = []requestKey{{trace: s.TraceID, span: s.ParentID}}
	}
	for _, key := range producers {
		if producer, ok := p.pairs.client(key); ok {
			p.recordPair(&producer, &e)
			p.pairs.waiting.delete(key)
			p.keepProducer(key, producer)
		} else {
			p.pairs.putServer(key, &e)
		}
	}
	p.limitWaiting()
	return true
}

// keepProducer lets a producer that has had a consumer wait for more. Such producers are the first to be given up if
// too many spans wait, so they never displace a span that has no counterpart yet.
func (p *ServiceGraphs) keepProducer(key requestKey, producer endpoint) {
	producer.answered, producer.waits = true, p.now
	p.pairs.waiting.push(consumed, key, &producer)
}

// linkedProducers returns the distinct targets of a consumer's links; none if its parent may be the producer.
func (p *ServiceGraphs) linkedProducers(s *Span) (keys []requestKey) {
	parent, _ := p.pairs.client(requestKey{trace: s.TraceID, span: s.ParentID})
	isRoot := s.ParentID.IsZero()
	if parent.messaging || (!isRoot && s.Flags&flagRemote != 0) || trace.DecodeSpan(s.Raw, &p.decoded) != nil {
		return nil
	}
	isLinked := isRoot || s.Flags&flagKnowsRemote != 0
	for l, err := range trace.EachLink(p.decoded.Links) {
		if err != nil || len(keys) == mostLinks {
			break
		}
		if key := (requestKey{trace: l.TraceID, span: l.SpanID}); !l.SpanID.IsZero() && !slices.Contains(keys, key) {
			producer, _ := p.pairs.client(key)
			keys, isLinked = append(keys, key), isLinked || producer.messaging
		}
	}
	if !isLinked {
		return nil
	}
	return keys
}

// queueName returns the name of the virtual node from which a consumer has its message.
func (p *ServiceGraphs) queueName(s *Span) []byte {
	if name := p.readPeer(s); len(name) > 0 {
		return name
	}
	var system [1]trace.Value
	if trace.FindSpanAttrs(s.Raw, systemKey, system[:]) > 0 && len(text(&system[0])) > 0 {
		return bytes.Clone(text(&system[0]))
	}
	return outside
}
