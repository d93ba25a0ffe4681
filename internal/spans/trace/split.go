package trace

import "encoding/binary"

// Split divides OTLP bytes into TracesData messages of at most limit bytes. It leaves out and counts the spans that
// exceed the limit on their own, with their resource and scope. The error is a [*MalformedError].
func Split(otlp []byte, limit int) (parts [][]byte, tooLarge int, err error) {
	s := splitter{limit: limit}
	err = Walk(otlp, &s)
	s.closeGroup()
	s.closePart()
	return s.parts, s.tooLarge, err
}

// splitFraming bounds the tags and lengths of a span, its scope and its resource.
const splitFraming = 3 * (1 + binary.MaxVarintLen32)

type splitter struct {
	limit           int
	resource, scope []byte // their fields other than the children
	spans           []byte // of this scope, not yet in part
	part            []byte
	parts           [][]byte
	tooLarge        int
}

// Resource implements [Visitor].
func (s *splitter) Resource(g *Group) error {
	s.closeGroup()
	s.resource = g.append(s.resource[:0])
	return nil
}

// Scope implements [Visitor].
func (s *splitter) Scope(g *Group) error {
	s.closeGroup()
	s.scope = g.append(s.scope[:0])
	return nil
}

// Span implements [Visitor].
func (s *splitter) Span(raw []byte) error {
	alone := len(s.resource) + len(s.scope) + len(raw) + splitFraming
	if alone > s.limit {
		s.tooLarge++
		return nil
	}
	if len(s.part)+len(s.spans)+alone > s.limit {
		s.closeGroup()
		s.closePart()
	}
	s.spans = appendBytes(s.spans, 2, raw)
	return nil
}

func (s *splitter) closeGroup() {
	if len(s.spans) == 0 {
		return
	}
	n := len(s.scope) + len(s.spans)
	s.part = append(appendHeader(s.part, 1, len(s.resource)+1+sizeVarint(uint64(n))+n), s.resource...)
	s.part = append(append(appendHeader(s.part, 2, n), s.scope...), s.spans...)
	s.spans = s.spans[:0]
}

func (s *splitter) closePart() {
	if len(s.part) > 0 {
		s.parts, s.part = append(s.parts, s.part), nil
	}
}
