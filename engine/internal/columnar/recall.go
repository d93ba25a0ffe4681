package columnar

import (
	"context"
	"strings"
)

// ResultKind names results of the type V. No two kinds have the same name.
type ResultKind[V any] string

// ResultSlot is the place of one result. It keeps nothing if its segment may still change, or if it is the zero value.
type ResultSlot[V any] struct {
	segment Recaller
	key     string
}

// In returns the slot of a result in a segment, which may be nil. The inputs are all else that the result depends on;
// at most one of them may contain any byte.
func (k ResultKind[V]) In(segment any, inputs ...string) ResultSlot[V] {
	immutable, ok := segment.(Recaller)
	if !ok {
		return ResultSlot[V]{}
	}
	return ResultSlot[V]{immutable, string(k) + RecallSeparator + strings.Join(inputs, RecallSeparator)}
}

// Exists reports whether the slot can keep a result.
func (s ResultSlot[V]) Exists() bool { return s.segment != nil }

// Get returns the result, if the cache still has it.
func (s ResultSlot[V]) Get() (value V, ok bool) {
	if s.segment != nil {
		value, ok = s.segment.Recall(s.key).(V)
	}
	return value, ok
}

// Has is Get without the result.
func (s ResultSlot[V]) Has() bool {
	_, ok := s.Get()
	return ok
}

// Accepts reports whether what the query of ctx computes now is valid for later ones. Damage hides values, and the
// regular expressions of a canceled query stop matching.
func (s ResultSlot[V]) Accepts(ctx context.Context) bool {
	return s.segment != nil && ctx.Err() == nil && len(DamageFrom(ctx).Missing()) == 0
}

// Put keeps an immutable result of some bytes, if the slot accepts it.
func (s ResultSlot[V]) Put(ctx context.Context, value V, size int) {
	if s.Accepts(ctx) {
		s.segment.Remember(s.key, value, int64(size))
	}
}
