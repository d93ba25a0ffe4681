package groupset

import "math/bits"

// Memo holds a value for the parts of a list that were used lately, so that work on an attribute is done about once,
// not for each group. Its size is fixed, because most parts of a large list are IDs that never recur.
type Memo[T any] []memoSlot[T]

type memoSlot[T any] struct {
	part  uint32 // plus 1
	value T
}

const maxMemoSlots = 1 << 12

// NewMemo returns an empty memo for the parts of a list.
func NewMemo[T any](l *List) Memo[T] {
	return make(Memo[T], min(1<<bits.Len(uint(l.parts.Len())), maxMemoSlots))
}

// Of returns the place of a part's value, which is valid until the next call. Unless it is known, it is zero and the
// caller sets it.
func (m Memo[T]) Of(part uint32) (value *T, known bool) {
	slot := &m[part&uint32(len(m)-1)]
	if slot.part == part+1 {
		return &slot.value, true
	}
	*slot = memoSlot[T]{part: part + 1}
	return &slot.value, false
}
