package trace

import (
	"bytes"
	"math"
	"unicode/utf8"
)

// CutMark follows the remainder of a text that [Truncate] has shortened. As a part of the text, it reaches every
// reader of the span.
const CutMark = "…[truncated]"

// Truncate appends OTLP bytes to dst and shortens all attribute keys and string
// values to at most limit bytes without splitting characters, followed by [CutMark].
// The error is a [*MalformedError].
//
// It copies everything; [Batch.LargestField] tells whether it is needed. report gets each cut, with the key of
// its attribute and the former length of the text.
func Truncate(dst, otlp []byte, limit int, report func(key []byte, length int)) ([]byte, Cuts, error) {
	t := truncater{out: dst, limit: limit, report: report}
	if bad := t.message(otlp, msgTracesData, &t.cuts.Span, 0); bad != nil {
		return dst, Cuts{}, bad
	}
	return t.out, t.cuts, nil
}

// Cuts counts the strings that [Truncate] shortened. Span includes events and links.
type Cuts struct{ Resource, Scope, Span int }

// Total returns the sum.
func (c Cuts) Total() int { return c.Resource + c.Scope + c.Span }

type truncater struct {
	out    []byte
	limit  int
	cuts   Cuts
	report func(key []byte, length int)
	key    []byte // of the attribute that is being copied
	text   []byte // the last shortened text
}

// message copies one message; n counts the cuts in it.
func (t *truncater) message(b []byte, m msgID, n *int, depth int) *MalformedError {
	switch m {
	case msgResource:
		n = &t.cuts.Resource
	case msgScope:
		n = &t.cuts.Scope
	case msgKeyValue:
		if depth == 0 {
			t.key = keyOf(b)
		}
	case msgAnyValue:
		if depth++; depth > MaxDepth {
			return &MalformedError{Problem: problemDepth}
		}
	}
	first := 0
	if m == msgArrayValue && t.limit >= math.MaxInt8 { // skipScalars passes no longer element
		first = skipScalars(b)
		t.out = append(t.out, b[:first]...)
	}
	var f field
	for i := first; i < len(b); {
		next, bad := f.next(b, i)
		if bad != nil {
			return bad
		}
		i = next
		info := lookup(m, f.num())
		switch {
		case info == nil || f.b == nil || len(f.b) <= t.limit:
			t.out = append(t.out, b[f.start:f.end]...)
		case info.typ == typeMessage:
			t.out = appendTag(t.out, f.num(), wireBytes)
			body := len(t.out)
			if bad := t.message(f.b, info.sub, n, depth); bad != nil {
				return bad.within(info.name, f.from)
			}
			t.out = closeMessage(t.out, body)
		case f.num() == 1 && (m == msgKeyValue || m == msgAnyValue) && !isCut(f.b, t.limit):
			t.text = append(append(t.text[:0], cutText(f.b, t.limit)...), CutMark...)
			t.out = appendBytes(t.out, 1, t.text)
			*n++
			t.report(t.key, len(f.b))
		default:
			t.out = append(t.out, b[f.start:f.end]...)
		}
	}
	return nil
}

// isCut reports whether a text exceeds the limit only by its mark. Such a text stays as it is, so that a span that was
// exported and is imported again is a copy of the stored one.
func isCut(text []byte, limit int) bool {
	return len(text)-len(CutMark) <= limit && bytes.HasSuffix(text, []byte(CutMark))
}

// keyOf returns the key of a KeyValue, which may follow its value.
func keyOf(b []byte) (key []byte) {
	var f field
	for i := 0; i < len(b); {
		next, bad := f.next(b, i)
		if bad != nil {
			break
		}
		if i = next; f.num() == 1 {
			key = f.b
		}
	}
	return key
}

// cutText returns the longest prefix of at most limit bytes that does not end
// inside a character.
func cutText(b []byte, limit int) []byte {
	for i := limit; i > limit-utf8.UTFMax && i >= 0; i-- {
		if utf8.RuneStart(b[i]) {
			return b[:i]
		}
	}
	return b[:limit]
}
