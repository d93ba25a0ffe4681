package budget

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
)

// scarceStep is the room that a step takes while memory is scarce. The buffers for reading its columns count against
// no limit, and those of all threads of all queries can exceed what is left.
const scarceStep = 48 << 20

// Step returns the context for one step of a query, such as the evaluation of a segment. The step has a [Budget.Part]
// of its own, which end releases. While memory is scarce, Step waits until few others run, or ctx ends.
func Step(ctx context.Context) (_ context.Context, end func()) {
	part := FromContext(ctx).Part()
	ctx = NewContext(ctx, part)
	if part.step == nil {
		part.step = part
		if r := part.findRoom(); r != nil && r.scarce != nil && r.scarce() {
			_, _ = Reserve(ctx, min(scarceStep, r.limit)) // the step notices the end of ctx
		}
	}
	return ctx, part.Release
}

// AfterStep calls f when the [Step] of ctx ends, or at once if there is none.
func AfterStep(ctx context.Context, f func()) {
	b := FromContext(ctx)
	if b == nil || b.step == nil {
		f()
		return
	}
	b.step.mu.Lock()
	defer b.step.mu.Unlock()
	b.step.afterStep = append(b.step.afterStep, f)
}

// Decoder builds a value and returns its size in bytes.
type Decoder func(context.Context) (value any, size int64, err error)

// Decode returns a large value that can only be built whole, in about peak bytes, and counts it until release is
// called. Callers that ask for the same key before the value is built share it, so they must not change it.
//
// The size depends on the block, not on the query, so the value does not count against the budget. Instead, Decode
// waits for room, see [Budget.WithRoom]. It exceeds the room only if that is empty, or if everyone in it is waiting
// for more, which would be a deadlock.
func Decode(ctx context.Context, key any, peak int64, decode Decoder) (value any, release func(), err error) {
	user := FromContext(ctx)
	r := user.findRoom()
	if r == nil {
		value, _, err = decode(ctx)
		return value, func() {}, err
	}
	return r.use(ctx, cmp.Or(user.step, user), key, peak, decode)
}

// Hold is [Decode] for a value of n bytes that the caller builds and shares by itself. It counts once for all who
// hold its key.
func Hold(ctx context.Context, key any, n int64) (release func(), err error) {
	if user, r := FromContext(ctx), FromContext(ctx).findRoom(); r != nil {
		_, release, err = r.use(ctx, cmp.Or(user.step, user), key, n, nil)
		return release, err
	}
	return func() {}, nil
}

// Reserve waits until the step of ctx has n bytes of room, for working memory that the layout of a block causes. It
// returns false if there is no room of that size, so that the memory must come from the budget.
func Reserve(ctx context.Context, n int64) (ok bool, err error) {
	if r := FromContext(ctx).findRoom(); r == nil || n > r.limit {
		return false, nil
	}
	release, err := Hold(ctx, new(byte), n)
	if err == nil {
		AfterStep(ctx, release)
	}
	return err == nil, err
}

// CheckBlocks returns a *LimitError if the process cannot hold n bytes of metadata for the blocks of a job. Jobs share
// their blocks, so these count against no budget. The room is a quarter of the memory; blocks may take five eighths.
func CheckBlocks(ctx context.Context, n int64) error {
	if most := FromContext(ctx).RoomSize() * 5 / 2; most > 0 && n > most {
		return &LimitError{"the metadata of its blocks needs more than " + mebibytes(most) +
			"; use a shorter range, or give queriers more memory"}
	}
	return nil
}

// RoomSize returns the bytes that [Budget.WithRoom] has given to b or a budget above it, or 0.
func (b *Budget) RoomSize() int64 {
	if r := b.findRoom(); r != nil {
		return r.limit
	}
	return 0
}

// RoomUsed returns the bytes of the values in that room. It takes no lock.
func (b *Budget) RoomUsed() int64 {
	if r := b.findRoom(); r != nil {
		return r.used.Load()
	}
	return 0
}

// WaitingValues returns the number of values that wait for the room of b.
func (b *Budget) WaitingValues() int {
	r := b.findRoom()
	if r == nil {
		return 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.queue)
}

// WithRoom gives a new budget a room of n bytes for the values of [Decode], which all budgets below it share. It
// returns b. Several values take at most half of the room, so a larger one waits until it is alone.
// scarce reports whether the process is close to its memory limit, see [Step]. It may be nil.
func (b *Budget) WithRoom(n int64, scarce func() bool) *Budget {
	b.room = &room{limit: n, scarce: scarce, open: map[any]*largeValue{}}
	return b
}

// Background returns an unlimited budget for work beside the queries of b. It shares only their room, see [Decode].
func (b *Budget) Background() *Budget { return &Budget{room: b.findRoom()} }

// findRoom returns the room of the process, or nil if it has none.
func (b *Budget) findRoom() *room {
	if b == nil {
		return nil
	}
	found := b.room
	for i := 0; found == nil && i < len(b.parents); i++ {
		found = b.parents[i].findRoom()
	}
	return found
}

// room holds the values of [Decode].
type room struct {
	limit  int64
	scarce func() bool
	used   atomic.Int64 // by the admitted values

	mu       sync.Mutex
	queue    []*largeValue
	admitted []*largeValue
	open     map[any]*largeValue // those that further users may join
}

// largeValue is a value of [Decode].
type largeValue struct {
	key  any
	turn chan struct{} // once it is admitted, has a token for the caller that builds or reads it

	// Guarded by room.mu.
	size    int64
	users   []*Budget
	pending int // users that have yet to receive it

	built bool // guarded by turn, like value while a user is pending
	value any
}

// use carries out [Decode], or [Hold] if decode is nil.
func (r *room) use(
	ctx context.Context, user *Budget, key any, peak int64, decode Decoder,
) (value any, release func(), err error) {
	v := r.claim(user, key, peak, decode == nil)
	defer func() {
		if r.received(v); release == nil { // also after a panic
			r.release(user, v)
		}
	}()
	if value, err = r.await(ctx, v, decode); err != nil {
		return nil, nil, err
	}
	return value, func() { r.release(user, v) }, nil
}

// claim adds a user to the value of a key, and queues it if it is new.
func (r *room) claim(user *Budget, key any, peak int64, holds bool) *largeValue {
	r.mu.Lock()
	defer r.mu.Unlock()
	v := r.open[key]
	// While others wait, a new holder queues behind them. A steady stream of holders would starve them otherwise.
	if v == nil || holds && len(r.queue) > 0 && slices.Contains(r.admitted, v) && !slices.Contains(v.users, user) {
		v = &largeValue{key: key, size: peak, turn: make(chan struct{}, 1)}
		r.open[key], r.queue = v, append(r.queue, v)
	}
	// A user that has room goes first, because it returns none until it can go on.
	if i := slices.Index(r.queue, v); i > 0 && usesAny(user, r.admitted) {
		r.queue = slices.Insert(slices.Delete(r.queue, i, i+1), 0, v)
	}
	v.users, v.pending = append(v.users, user), v.pending+1
	r.admit()
	return v
}

func usesAny(user *Budget, values []*largeValue) bool {
	return slices.ContainsFunc(values, func(v *largeValue) bool { return slices.Contains(v.users, user) })
}

// admit gives room to the values of the queue, in order. The caller holds mu.
func (r *room) admit() {
	for len(r.queue) > 0 {
		next := r.queue[0]
		need, returning := next.size, false
		for _, v := range r.admitted {
			need += v.size
			returning = returning || slices.ContainsFunc(v.users, func(user *Budget) bool { return !usesAny(user, r.queue) })
		}
		if need > r.limit/2 && returning {
			return
		}
		r.queue, r.admitted = slices.Delete(r.queue, 0, 1), append(r.admitted, next)
		r.used.Add(next.size)
		next.turn <- struct{}{}
	}
}

// await returns a value once it is admitted and built. After a failure the next user tries, because the cause may be
// the end of a query.
func (r *room) await(ctx context.Context, v *largeValue, decode Decoder) (any, error) {
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-v.turn:
		defer func() { v.turn <- struct{}{} }()
	}
	if v.built || decode == nil {
		return v.value, nil
	}
	if v.size > r.limit/2 {
		runtime.GC() // the value that had the room is garbage, and the collector would only start beside this one
	}
	value, size, err := decode(NewContext(ctx, nil)) // its size includes what it decodes on the way
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.used.Add(size - v.size)
	v.built, v.value, v.size = true, value, size
	delete(r.open, v.key)
	r.admit()
	return value, nil
}

// received leaves a value to its users once all of them have it. They may drop it long before they release it.
func (r *room) received(v *largeValue) {
	r.mu.Lock()
	defer r.mu.Unlock()
	v.pending--
	if v.pending == 0 {
		v.value = nil
	}
}

// release removes a user from a value, and the value with its last user.
func (r *room) release(user *Budget, v *largeValue) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.Index(v.users, user)
	v.users = slices.Delete(v.users, i, i+1)
	if len(v.users) == 0 {
		if slices.Contains(r.admitted, v) {
			r.used.Add(-v.size)
		}
		is := func(other *largeValue) bool { return other == v }
		r.queue, r.admitted = slices.DeleteFunc(r.queue, is), slices.DeleteFunc(r.admitted, is)
		if r.open[v.key] == v {
			delete(r.open, v.key)
		}
	}
	r.admit()
}
