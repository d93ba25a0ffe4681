package tags

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// keySet holds distinct keys. Each block may bring thousands of new keys with IDs, so it forgets those that
// [Result.trim] would cut anyway, and its memory does not grow with the range of the query.
type keySet struct {
	seen     map[eval.ColumnKey]struct{}
	mem      *budget.Budget
	maxBytes int // of the result; 0: unlimited

	added, addedBytes int // of all keys so far
	scopes            [columnar.ScopeInstrumentation + 1]scopeKeys
}

// scopeKeys describes the keys of one scope in a keySet.
type scopeKeys struct {
	bytes int
	last  *string // the last key that can matter; nil: unknown
}

func sizeOfKey(key string) int64 { return 3*sizeTagValue + int64(len(key)) }

// knows reports whether a key would not change the result.
func (s *keySet) knows(scope columnar.Scope, key string) bool {
	if last := s.scopes[scope].last; last != nil && cmp.Or(idRank(key)-idRank(*last), cmp.Compare(key, *last)) > 0 {
		return true
	}
	_, known := s.seen[eval.ColumnKey{Scope: scope, Key: key}]
	return known
}

// hasRoom reports whether the keys so far are fewer than some blocks can list.
func (s *keySet) hasRoom(lists int) bool {
	return s.added < lists*columnar.MaxFields && s.addedBytes < lists*columnar.MaxFieldBytes
}

// put adds an unknown key.
func (s *keySet) put(scope columnar.Scope, key string) error {
	if err := s.mem.Take(sizeOfKey(key)); err != nil {
		return err
	}
	s.seen[eval.ColumnKey{Scope: scope, Key: key}] = struct{}{}
	s.added, s.addedBytes = s.added+1, s.addedBytes+len(key)
	s.scopes[scope].bytes += len(key)
	if s.maxBytes > 0 && s.scopes[scope].bytes/2 > s.maxBytes {
		s.prune(scope)
	}
	return nil
}

// prune keeps the keys of a scope that fit into the result, and one more, by which the result knows that it is cut.
func (s *keySet) prune(scope columnar.Scope) {
	var keys []string
	for k := range s.seen {
		if k.Scope == scope {
			keys = append(keys, k.Key)
		}
	}
	slices.Sort(keys)
	keys = idsLast(keys)
	kept, size := 0, 0
	for ; size <= s.maxBytes; kept++ {
		size += len(keys[kept])
	}
	s.scopes[scope] = scopeKeys{size, new(keys[kept-1])}
	for _, key := range keys[kept:] {
		delete(s.seen, eval.ColumnKey{Scope: scope, Key: key})
		s.mem.Return(sizeOfKey(key))
	}
}
