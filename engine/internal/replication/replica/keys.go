package replica

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// keyedSpans lists and finds spans by one kind of key.
type keyedSpans interface {
	SpanKeys(ctx context.Context, tenantID string, since time.Time, wanted func(trace.ID) bool, part, parts uint64) ([]uint64, error)
	RemoveHeld(ctx context.Context, tenantID string, since time.Time, keys map[uint64]struct{}) error
	SpansWithKeys(ctx context.Context, tenantID string, since time.Time, keys map[uint64]struct{}, limit int) ([]byte, error)
}

// contentStore is a [Store] that also has keys which cover the content of spans. Two replicas use these keys if both
// have them: a request offers them, and its response confirms them.
type contentStore interface {
	Keys(byContent bool) recent.Keys
	StartTimes(tenantID string, since time.Time) (first, last int64)
}

func (r *Reconciler) hasContentKeys() bool {
	_, ok := r.store.(contentStore)
	return ok
}

// keyed returns the spans of this replica by one kind of key.
func (r *Reconciler) keyed(byContent bool) keyedSpans {
	if s, ok := r.store.(contentStore); ok {
		return s.Keys(byContent)
	}
	return r.store
}

// keySums adds up both kinds of keys of the same spans.
type keySums struct{ ids, contents uint64 }

func (s keySums) of(byContent bool) uint64 {
	if byContent {
		return s.contents
	}
	return s.ids
}
