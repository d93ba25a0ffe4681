package search

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// failedKey is set in the keys of failed spans in [ServiceStats].
const failedKey = 1

// keyReader identifies spans within their trace, as dedup does.
type keyReader struct {
	id, kind cursor
	content  *columnar.Vector // nil if the segment does not store it
}

func newKeyReader(s *eval.Scan, rows columnar.Bitmap) (*keyReader, error) {
	id, err := s.Intrinsic(columnar.KeySpanID, rows)
	if err != nil {
		return nil, err
	}
	kind, err := s.Intrinsic(columnar.KeyKind, rows)
	if err != nil {
		return nil, err
	}
	content, err := s.Optional(columnar.KeyContent, rows)
	return &keyReader{newCursor(id), newCursor(kind), content}, err
}

func (k *keyReader) of(row uint32) uint64 {
	const odd = 0x9E3779B97F4A7C15
	return (uint64(k.id.number(row)) ^ uint64(k.kind.number(row))*odd) * odd &^ failedKey
}

// spanKeys identifies different spans. Several may have the same key.
type spanKeys struct {
	keys     []uint64
	contents []trace.Content // one for each key, 0 if unknown; nil if all are unknown
}

// add appends a row to dst, with a bit set in its key.
func (k *keyReader) add(dst *spanKeys, row uint32, bit uint64) {
	dst.keys = append(dst.keys, k.of(row)|bit)
	if k.content != nil {
		dst.contents = append(dst.contents, trace.Content(k.content.Int(row)))
	}
}

func (k *keyReader) all(rows []uint32) spanKeys {
	out := spanKeys{keys: make([]uint64, 0, len(rows))}
	for _, row := range rows {
		k.add(&out, row, 0)
	}
	return out
}

// keyBit returns failedKey for a failed span.
func keyBit(failed bool) uint64 {
	if failed {
		return failedKey
	}
	return 0
}

// keyedSpan is an entry of one of two lists of keys.
type keyedSpan struct {
	key     uint64
	content trace.Content
	list    uint8
}

// union returns the spans that are in either list. A span with unknown content counts as the copy of one span with
// the same key in the other list. That is a guess, and so is a comparison of hashes among very many spans with one key.
func union(a, b spanKeys) (keys []uint64, contents []trace.Content, guessed bool) {
	all := make([]keyedSpan, 0, len(a.keys)+len(b.keys))
	for list, from := range [...]spanKeys{a, b} {
		for i, key := range from.keys {
			s := keyedSpan{key: key, list: uint8(list)}
			if i < len(from.contents) {
				s.content = from.contents[i]
			}
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(x, y keyedSpan) int { // unknown contents last
		return cmp.Or(cmp.Compare(x.key, y.key), cmp.Compare(y.content, x.content))
	})
	keys, contents = make([]uint64, 0, len(all)), make([]trace.Content, 0, len(all))
	// The spans of one list are all different, even if their hashes are equal. So the union has as many of a kind as
	// the list that has more.
	var withKey, withContent [2]int // by list
	kept := 0                       // with the current key
	for i, s := range all {
		if i > 0 && all[i-1].key != s.key {
			withKey, kept = [2]int{}, 0
		}
		if kept == 0 || all[i-1].content != s.content {
			withContent = [2]int{}
		}
		withKey[s.list]++
		withContent[s.list]++
		if withKey[0] > 0 && withKey[1] > 0 { // unknown contents come last
			guessed = guessed || s.content == 0 || withKey[0]+withKey[1] > columnar.FewNamesakes
		}
		if withKey[s.list] > kept || s.content != 0 && withContent[s.list] > withContent[1-s.list] {
			keys, contents = append(keys, s.key), append(contents, s.content)
			kept++
		}
	}
	return keys, contents, guessed
}

// merge adds the spans of another set, which counts the same ones again only if both have keys. It reports whether
// it had to guess, see [union].
func (x *SpanSet) merge(o *SpanSet, spansPerSet int) (guessed bool) {
	x.Matched += o.Matched
	if x.Keys != nil && o.Keys != nil {
		x.Keys, x.Contents, guessed = union(spanKeys{x.Keys, x.Contents}, spanKeys{o.Keys, o.Contents})
		x.Matched = len(x.Keys)
	}
	x.addSpans(o.Spans, spansPerSet)
	return guessed
}

// merge adds the spans of the same service, see [SpanSet.merge].
func (s *ServiceStats) merge(o *ServiceStats) (guessed bool) {
	s.Spans, s.Errors = s.Spans+o.Spans, s.Errors+o.Errors
	if s.Keys == nil || o.Keys == nil {
		return false
	}
	s.Keys, s.Contents, guessed = union(spanKeys{s.Keys, s.Contents}, spanKeys{o.Keys, o.Contents})
	s.Spans, s.Errors = len(s.Keys), 0
	for _, key := range s.Keys {
		s.Errors += int(key & failedKey)
	}
	return guessed
}
