package tempoblock

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// storedTexts hands the strings of a stored dictionary out to the attributes that share it.
//
// Tempo does not limit a dictionary, so with long text it has hundreds of megabytes. The strings are therefore copied
// only once it is known how many each attribute needs, and not at all for an attribute that has most of them.
type storedTexts struct {
	dict  parquet.Dict
	last  []*attrBuilder // by entry, the last builder that has used it
	users []*attrBuilder
}

// use returns a value that stands for an entry of a dictionary until handOut. Unlike a code, it is negative.
func (s *storedTexts) use(b *attrBuilder, dict *parquet.Dict, entry uint32) int64 {
	if s.last == nil {
		s.dict, s.last = *dict, make([]*attrBuilder, dict.Len())
	}
	if s.last[entry] != b {
		if len(b.entries) == 0 {
			s.users = append(s.users, b)
		}
		s.last[entry], b.entries = b, append(b.entries, entry)
	}
	return ^int64(entry)
}

// handOut replaces the results of use by codes, and prepares for another dictionary. If the dictionary is private,
// the attribute with most of its bytes takes over its memory.
func (s *storedTexts) handOut(private bool) {
	size := make(map[*attrBuilder]int, len(s.users))
	for _, b := range s.users {
		slices.Sort(b.entries)
		b.entries = slices.Compact(b.entries)
		for _, e := range b.entries {
			size[b] += len(s.dict.Entry(int(e)))
		}
	}
	slices.SortFunc(s.users, func(a, b *attrBuilder) int { return cmp.Compare(size[a], size[b]) })
	codes := make([]uint32, s.dict.Len())
	for i, b := range s.users {
		if private && i == len(s.users)-1 && b.texts.Len() == 0 && size[b] > len(s.dict.Arena)/2 {
			b.texts.Arena = s.dict.Arena[:0] // the entries ascend, so each moves forward, over those that are done
		}
		b.texts.Arena = slices.Grow(b.texts.Arena, size[b])
		for _, e := range b.entries {
			codes[e] = b.texts.Code(s.dict.Entry(int(e)))
		}
		b.entries = nil
		b.scalars.resolve(codes)
		b.lists.resolve(codes)
	}
	*s = storedTexts{}
}

// resolve replaces the values that stand for entries by their codes.
func (a *attrValues) resolve(codes []uint32) {
	for i, v := range a.values {
		if v < 0 {
			a.values[i] = int64(codes[^v])
		}
	}
}
