package budget

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
)

// Budget limits memory. Budgets form a tree: what a query takes also counts for its tenants and for the process. The
// amounts are estimates of what grows with the data: groups, series, spans and their text. Safe for concurrent use; a
// nil Budget is unlimited.
type Budget struct {
	parents   []*Budget
	max       atomic.Int64            // 0: limited by its parents only
	exceeded  func(limit int64) error // returns the error for exceeding max
	refused   *atomic.Int64           // counts these errors; may be nil
	onRelease func()                  // called once by Release
	used      atomic.Int64
	peak      atomic.Int64
	room      *room // see [Budget.WithRoom]

	step      *Budget // of the outermost [Step] that this one is part of; may be nil
	mu        sync.Mutex
	afterStep []func()

	waiter       waiter          // of a budget that queries share
	isQuery      bool            // it is the budget of one query, which the following fields describe
	canceled     <-chan struct{} // may be nil
	waitedInVain atomic.Bool
}

func newBudget(limit int64, over func(limit int64) error, parents ...*Budget) *Budget {
	b := &Budget{parents: parents, exceeded: over}
	b.max.Store(limit)
	return b
}

// New returns the budget of all queries of a process, in bytes; 0 is unlimited. key names the setting in errors.
func New(limit int64, key string) *Budget {
	b := newBudget(limit, func(limit int64) error {
		return &BusyError{fmt.Sprintf("all queries together need more than %s (%s); retry later or narrow the query", mebibytes(limit), key)}
	})
	b.refused = new(atomic.Int64)
	return b
}

// Query returns the budget of one query; 0 is unlimited. The caller releases it.
func (b *Budget) Query(limit int64, key string) *Budget {
	return newBudget(limit, func(limit int64) error { return tooLarge(limit, key) }, b)
}

func tooLarge(limit int64, whose string) error {
	return &LimitError{fmt.Sprintf("it needs more than %s of memory (%s); %s", mebibytes(limit), whose, usualAdvice)}
}

// Part returns a budget without a limit of its own, whose memory can be released at once.
func (b *Budget) Part() *Budget {
	part := newBudget(0, nil, b)
	if b != nil {
		part.step = b.step
	}
	return part
}

func mebibytes(n int64) string {
	if n >= 1<<20 {
		return fmt.Sprintf("%d MiB", n>>20)
	}
	return fmt.Sprintf("%d bytes", n)
}

// Take takes n bytes, or returns them if n is negative. After an error, a *LimitError or a *BusyError, nothing was
// taken. It may wait a few seconds before a BusyError.
func (b *Budget) Take(n int64) error {
	if b == nil || n <= 0 {
		b.Return(-n)
		return nil
	}
	if err := b.takeHere(n); err != nil {
		return err
	}
	if b.isQuery {
		b.awaitShared(n)
	}
	for i, parent := range b.parents {
		if err := parent.Take(n); err != nil {
			b.used.Add(-n)
			for _, w := range b.parents[:i] {
				w.Return(n)
			}
			return err
		}
	}
	return nil
}

// takeHere takes n bytes from this budget alone. It never exceeds the limit, because others take concurrently.
func (b *Budget) takeHere(n int64) error {
	for {
		used, limit := b.used.Load(), b.max.Load()
		if limit > 0 && used+n > limit {
			if b.refused != nil {
				b.refused.Add(1)
			}
			return b.exceeded(limit)
		}
		if b.used.CompareAndSwap(used, used+n) {
			for peak := b.peak.Load(); used+n > peak && !b.peak.CompareAndSwap(peak, used+n); {
				peak = b.peak.Load()
			}
			return nil
		}
	}
}

// Set takes or returns memory until n bytes are taken. Not for concurrent use.
func (b *Budget) Set(n int64) error { return b.Take(n - b.Used()) }

// Trim returns the memory beyond n bytes, also that of parts. These must no longer be used.
func (b *Budget) Trim(n int64) { b.Return(max(b.Used()-n, 0)) }

// Peak returns the most bytes that were taken at a time, including those that a parent then refused.
func (b *Budget) Peak() int64 {
	if b == nil {
		return 0
	}
	return b.peak.Load()
}

// Used returns the bytes taken.
func (b *Budget) Used() int64 {
	if b == nil {
		return 0
	}
	return b.used.Load()
}

// Most returns the limit in bytes; 0 is unlimited.
func (b *Budget) Limit() int64 {
	if b == nil {
		return 0
	}
	return b.max.Load()
}

// HasRoom reports whether Take would grant n bytes now.
func (b *Budget) HasRoom(n int64) bool {
	if b == nil {
		return true
	}
	if limit := b.max.Load(); limit > 0 && b.used.Load()+n > limit {
		return false
	}
	return !slices.ContainsFunc(b.parents, func(parent *Budget) bool { return !parent.HasRoom(n) })
}

// IsHalfFull reports whether more than half of this limit, or of one above it, is taken.
func (b *Budget) IsHalfFull() bool {
	if b == nil {
		return false
	}
	limit := b.max.Load()
	return (limit > 0 && b.used.Load() > limit/2) || slices.ContainsFunc(b.parents, (*Budget).IsHalfFull)
}

// Refused returns how often the limit was exceeded. Only budgets created by [New] count this.
func (b *Budget) Refused() int64 {
	if b == nil || b.refused == nil {
		return 0
	}
	return b.refused.Load()
}

// Release returns all memory to the parents. Not for concurrent use with itself.
func (b *Budget) Release() {
	if b == nil {
		return
	}
	n := b.used.Swap(0)
	for _, w := range b.parents {
		w.Return(n)
	}
	if b.onRelease != nil {
		b.onRelease()
		b.onRelease = nil
	}
	for _, f := range b.afterStep {
		f()
	}
	b.afterStep = nil
}

func (b *Budget) Return(n int64) {
	if b == nil || n == 0 {
		return
	}
	b.used.Add(-n)
	b.waiter.wake()
	for _, w := range b.parents {
		w.Return(n)
	}
}

type budgetKey struct{}

// NewContext returns a context whose queries take their memory from b.
func NewContext(ctx context.Context, b *Budget) context.Context {
	return context.WithValue(ctx, budgetKey{}, b)
}

// FromContext returns the budget of ctx, or nil.
func FromContext(ctx context.Context) *Budget {
	b, _ := ctx.Value(budgetKey{}).(*Budget)
	return b
}
