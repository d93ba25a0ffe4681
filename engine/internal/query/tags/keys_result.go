package tags

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Request asks for attribute keys.
type Request struct {
	Scope      columnar.Scope // only keys of this scope; ScopeNone: of all scopes, and intrinsics
	Query      string         // only keys of matching spans; may be incomplete, see [ValuesRequest]
	Start, End int64          // Unix ns; only segments with a span in [Start, End]; 0: open
	Limit      int            // most keys per scope; 0: unlimited
	MaxStale   int            // stop after so many known keys in a row; 0: never
	MaxBytes   int            // most bytes of all keys; 0: unlimited
	Tenant     string
	Traces     *Traces // nil: all
}

// Result is a complete or partial result. If a scope has more keys than the limits allow, it contains those least
// likely to have an ID in them, and among equals the first by name.
type Result struct {
	Scopes  []ScopeTags // scopes with keys; intrinsics come last
	Cut     bool        // keys are missing because of MaxBytes
	Stats   eval.Stats
	Partial []gap.Gap // what else is missing and why; empty: nothing

	Limit, MaxBytes int // of the request, for Merge
}

// ScopeTags lists the keys of one scope.
type ScopeTags struct {
	Scope columnar.Scope
	Tags  []string // sorted
}

// put adds a new key. Call trim afterwards.
func (r *Result) put(scope columnar.Scope, key string) {
	for i := range r.Scopes {
		if r.Scopes[i].Scope == scope {
			r.Scopes[i].Tags = append(r.Scopes[i].Tags, key)
			return
		}
	}
	r.Scopes = append(r.Scopes, ScopeTags{scope, []string{key}})
}

// Merge adds another partial result and takes over its memory.
func (r *Result) Merge(o *Result) {
	r.Stats.Add(o.Stats)
	r.AddGaps(o.Partial...)
	r.Cut = r.Cut || o.Cut
	r.Limit, r.MaxBytes = tighter(r.Limit, o.Limit), tighter(r.MaxBytes, o.MaxBytes)
	for _, from := range o.Scopes {
		i := slices.IndexFunc(r.Scopes, func(s ScopeTags) bool { return s.Scope == from.Scope })
		if i < 0 {
			r.Scopes = append(r.Scopes, from)
			continue
		}
		r.Scopes[i].Tags = append(r.Scopes[i].Tags, from.Tags...)
	}
	r.trim()
}

// rank returns the position of a scope in results.
func rank(s columnar.Scope) int {
	if s == columnar.ScopeIntrinsic {
		return 1 << 8
	}
	return int(s)
}

// tighter returns the lower of two limits; 0 is unlimited.
func tighter(a, b int) int {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// trim sorts the keys, removes duplicates and applies the limits.
func (r *Result) trim() {
	slices.SortFunc(r.Scopes, func(a, b ScopeTags) int { return cmp.Compare(rank(a.Scope), rank(b.Scope)) })
	for i := range r.Scopes {
		tags := r.Scopes[i].Tags
		slices.Sort(tags)
		tags = idsLast(slices.Compact(tags))
		if r.Limit > 0 && len(tags) > r.Limit {
			tags = tags[:r.Limit]
		}
		r.Scopes[i].Tags = tags
	}
	if r.MaxBytes > 0 {
		r.cutByBytes()
	}
	r.Scopes = slices.DeleteFunc(r.Scopes, func(s ScopeTags) bool { return len(s.Tags) == 0 })
	for _, s := range r.Scopes {
		slices.Sort(s.Tags)
	}
}

// idsLast orders keys by [idRank], and otherwise keeps their order. Some senders put an ID into a key of each span,
// and those keys must not displace the ones that users query. The rank of a key depends on nothing else, so the
// result is the same however a request is divided.
func idsLast(keys []string) []string {
	var byRank [idRanks][]string
	for _, key := range keys {
		rank := idRank(key)
		byRank[rank] = append(byRank[rank], key)
	}
	return slices.Concat(byRank[:]...)
}

const idRanks = 32

// idRank is higher the more likely a key has an ID. Those that blocks count as having one come after all others,
// even without digits, such as a statement that serves as a key.
func idRank(key string) int {
	const usualDigits = 2 // as in k8s.pod.name or base64
	digits := 0
	for _, c := range []byte(key) {
		if '0' <= c && c <= '9' {
			digits++
		}
	}
	rank := min(max(digits-usualDigits, 0), idRanks/2-1)
	if columnar.KeyHasID(key) {
		rank += idRanks / 2
	}
	return rank
}

// cutByBytes takes keys from the scopes in turn until one exceeds MaxBytes. Span keys with IDs in them would otherwise
// leave no room for service.name and the intrinsics.
func (r *Result) cutByBytes() {
	left, kept := r.MaxBytes, make([]int, len(r.Scopes))
	for more := true; more && left >= 0; {
		more = false
		for i, s := range r.Scopes {
			if kept[i] < len(s.Tags) {
				if left -= len(s.Tags[kept[i]]); left >= 0 {
					kept[i], more = kept[i]+1, true
				}
			}
		}
	}
	r.Cut = r.Cut || left < 0
	for i := range r.Scopes {
		r.Scopes[i].Tags = r.Scopes[i].Tags[:kept[i]]
	}
}

// AddGaps records what the result lacks.
func (r *Result) AddGaps(gaps ...gap.Gap) {
	r.Partial = append(r.Partial, gaps...)
}
