package trace

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
)

// Share is one of several parts into which the spans of a trace are divided, so that no response has to hold all of
// them. The shares i/2n and (i+n)/2n together have the spans of i/n. The zero value has all spans.
type Share struct{ Index, Of uint32 }

// ParseShare is the reverse of [Share.String].
func ParseShare(text string) (Share, error) {
	first, second, _ := strings.Cut(text, "/")
	index, err1 := strconv.ParseUint(first, 10, 32)
	of, err2 := strconv.ParseUint(second, 10, 32)
	if err1 != nil || err2 != nil || index >= of {
		return Share{}, fmt.Errorf("%q is not a part: want one from 0/N to N-1/N, such as 0/4", text)
	}
	return Share{uint32(index), uint32(of)}, nil
}

// String returns a text such as 0/4.
func (s Share) String() string { return fmt.Sprintf("%d/%d", s.Index, s.Of) }

// Has reports whether the share has a span. The start takes part, because a faulty sender may give all spans one ID.
// All nodes of a cluster must compute the same result.
func (s Share) Has(spanID, start uint64) bool {
	const odd = 0x9E3779B97F4A7C15
	x := spanID*odd + start
	x = (x ^ x>>32) * odd
	return s.Of == 0 || uint32(x>>32)%s.Of == s.Index
}

// Select returns the spans of a TracesData message that the share has.
func (s Share) Select(otlp []byte) ([]byte, error) {
	if s.Of == 0 {
		return otlp, nil
	}
	var b Builder
	if err := Walk(otlp, shareVisitor{(*builderVisitor)(&b), s}); err != nil {
		return nil, err
	}
	return b.Append(nil), nil
}

type shareVisitor struct {
	Visitor
	share Share
}

// Span implements [Visitor].
func (v shareVisitor) Span(raw []byte) error {
	var s Summary
	if err := ReadSummary(raw, &s); err != nil || !v.share.Has(binary.BigEndian.Uint64(s.SpanID[:]), s.Start) {
		return err
	}
	return v.Visitor.Span(raw)
}
