package readplan

import "context"

// Memo lets storage keep what it has decoded for all attributes of a segment, while a loop reads them one by one.
// A cache cannot promise that. It is not safe for concurrent use.
type Memo struct {
	Values map[any]any             // by segment
	Take   func(bytes int64) error // counts the memory of a value for the query
}

type memoKey struct{}

// WithMemo returns a context with an empty memo.
func WithMemo(ctx context.Context, take func(bytes int64) error) context.Context {
	return context.WithValue(ctx, memoKey{}, &Memo{Values: map[any]any{}, Take: take})
}

// MemoFrom returns the memo of ctx, or nil.
func MemoFrom(ctx context.Context) *Memo {
	m, _ := ctx.Value(memoKey{}).(*Memo)
	return m
}
