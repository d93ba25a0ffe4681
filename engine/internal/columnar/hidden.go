package columnar

import "context"

// Hidden holds the rows that a request must leave out, by segment. A segment with an empty bitmap shares its tables,
// dictionaries or fields with hidden rows, so these do not tell which values exist.
type Hidden map[Segment]Bitmap

type hiddenKey struct{}

// WithHidden returns a context whose evaluations leave out rows. Prefer dedup.WithHidden, which binds the rows
// to their source, so that they stay hidden in every context.
func WithHidden(ctx context.Context, h Hidden) context.Context {
	return context.WithValue(ctx, hiddenKey{}, h)
}

// HiddenFrom returns the hidden rows of ctx, or nil.
func HiddenFrom(ctx context.Context) Hidden {
	h, _ := ctx.Value(hiddenKey{}).(Hidden)
	return h
}

// Excluded returns the rows of a segment that are damaged or hidden, or nil. The caller does not change them.
func Excluded(ctx context.Context, s Segment) Bitmap {
	lost, hidden := DamageFrom(ctx).Lost(s), HiddenFrom(ctx)[s]
	if lost == nil {
		return hidden
	}
	if hidden != nil {
		lost.Or(hidden)
	}
	return lost
}
