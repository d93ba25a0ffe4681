// Package tokenset computes with sets of tokens. A set is a list of ascending ranges that do not touch.
package tokenset

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Of returns the tokens that a request names, in any order, as a set. Nil stands for all tokens.
func Of(ranges []ring.TokenRange) []ring.TokenRange {
	if ranges == nil {
		return []ring.TokenRange{{Last: math.MaxUint32}}
	}
	return Union(ranges, nil)
}

// Append adds a range that does not begin before the last one of a set.
func Append(set []ring.TokenRange, t ring.TokenRange) []ring.TokenRange {
	switch n := len(set); {
	case t.First > t.Last:
	case n > 0 && uint64(t.First) <= uint64(set[n-1].Last)+1:
		set[n-1].Last = max(set[n-1].Last, t.Last)
	default:
		set = append(set, t)
	}
	return set
}

// Union returns the tokens in either list of ranges.
func Union(a, b []ring.TokenRange) (set []ring.TokenRange) {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(a, b ring.TokenRange) int { return cmp.Compare(a.First, b.First) })
	for _, t := range all {
		set = Append(set, t)
	}
	return set
}

// Subtract returns the tokens of a that are not in b.
func Subtract(a, b []ring.TokenRange) []ring.TokenRange {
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

// Intersect returns the tokens in both sets.
func Intersect(a, b []ring.TokenRange) []ring.TokenRange { return Subtract(a, Subtract(a, b)) }

// Includes reports whether a has all tokens of b.
func Includes(a, b []ring.TokenRange) bool { return len(Subtract(b, a)) == 0 }

// Has reports whether a set has a token.
func Has(set []ring.TokenRange, token uint32) bool {
	n := sort.Search(len(set), func(i int) bool { return set[i].Last >= token })
	return n < len(set) && set[n].First <= token
}
