package replica

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Sets of tokens are ranges in ascending order that do not touch.

// ownedBy returns the tokens that an instance owns.
func ownedBy(id string, r *ring.Ring) []ring.TokenRange {
	var out []ring.TokenRange
	for keys, owners := range r.Ranges(ring.Write) {
		if slices.ContainsFunc(owners, func(i *ring.Instance) bool { return i.ID == id }) {
			out = appendRange(out, keys)
		}
	}
	return out
}

// appendRange adds a range that does not begin before the last one.
func appendRange(set []ring.TokenRange, t ring.TokenRange) []ring.TokenRange {
	if n := len(set); n > 0 && uint64(t.First) <= uint64(set[n-1].Last)+1 {
		set[n-1].Last = max(set[n-1].Last, t.Last)
		return set
	}
	return append(set, t)
}

// merge returns the tokens in either set.
func merge(a, b []ring.TokenRange) []ring.TokenRange {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(a, b ring.TokenRange) int { return cmp.Compare(a.First, b.First) })
	var out []ring.TokenRange
	for _, t := range all {
		out = appendRange(out, t)
	}
	return out
}

// subtract returns the tokens of a that are not in b.
func subtract(a, b []ring.TokenRange) []ring.TokenRange {
	var out []ring.TokenRange
	for _, t := range a {
		for len(b) > 0 && b[0].Last < t.First {
			b = b[1:]
		}
		first := uint64(t.First)
		for _, x := range b {
			if x.First > t.Last {
				break
			}
			if uint64(x.First) > first {
				out = append(out, ring.TokenRange{First: uint32(first), Last: x.First - 1})
			}
			first = uint64(x.Last) + 1
		}
		if first <= uint64(t.Last) {
			out = append(out, ring.TokenRange{First: uint32(first), Last: t.Last})
		}
	}
	return out
}

// intersect returns the tokens in both sets.
func intersect(a, b []ring.TokenRange) []ring.TokenRange { return subtract(a, subtract(a, b)) }

// includes reports whether a has all tokens of b.
func includes(a, b []ring.TokenRange) bool { return len(subtract(b, a)) == 0 }

// requested returns the tokens of a request as a set; nil stands for all tokens.
func requested(tokens []ring.TokenRange) []ring.TokenRange {
	if tokens == nil {
		return []ring.TokenRange{{Last: math.MaxUint32}}
	}
	return merge(slices.Clone(tokens), nil)
}

func has(set []ring.TokenRange, token uint32) bool {
	n := sort.Search(len(set), func(i int) bool { return set[i].Last >= token })
	return n < len(set) && set[n].First <= token
}
