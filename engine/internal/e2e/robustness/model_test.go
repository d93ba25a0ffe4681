package robustness

import (
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The rules of the model.
const (
	ruleComplete = "a result has every acknowledged span"
	ruleOnce     = "a result has each span once, and no deleted span"
)

// spanModel is the set of acknowledged spans, less those that were deleted, have expired or are lost. It knows nothing
// about rings, replicas and blocks.
//
// For a request that runs from one time to another, each span is required, allowed or forbidden. For example, a span
// whose export has timed out is allowed: tempod may have stored it or not. A result that is not marked as partial must
// have all required spans, and none that is forbidden.
type spanModel struct {
	poll      time.Duration // of the bucket, after which all processes know of a change
	retention time.Duration
	spans     []*span
	traces    []*sentTrace
}

type sentTrace struct {
	tenant string
	id     trace.ID
	spans  []*span
	// deleted says that a deletion was requested. It is certain from hiddenFrom on, unless that is zero.
	deleted    bool
	hiddenFrom time.Time
	pinnedAt   time.Time // zero unless it is certainly pinned
}

type span struct {
	trace *sentTrace
	id    [8]byte
	// name is the name of the export that first had the span. Counts are grouped by it.
	name  string
	start time.Time
	made  time.Time // before it was first sent
	// expires is the end of the retention. That counts from the sending, so a span with an old timestamp must be kept
	// like any other.
	expires time.Time
	// repeatExpires is the same for the last export that has repeated the span. It is zero without such an export.
	repeatExpires time.Time
	late          bool // it continues its trace
	// storedSince is the time from which tempod must have the span. It is zero if tempod may lack the span.
	storedSince time.Time
	// uploadedAt is the time at which it first reached the bucket, and zero while it is not there.
	uploadedAt time.Time
}

// request is the time for which a request ran.
type request struct{ from, to time.Time }

// required reports whether searches and counts must have the span.
func (s *span) required(r request) bool { return s.isStored(r) && !s.expiredAt(r.to) }

// requiredInLookup reports whether its trace must have the span. A pin keeps the spans that had not expired yet.
func (s *span) requiredInLookup(r request) bool {
	pinnedAt := s.trace.pinnedAt
	kept := !pinnedAt.IsZero() && !s.expiredAt(later(pinnedAt, s.storedSince))
	return s.required(r) || (s.isStored(r) && kept)
}

func (s *span) isStored(r request) bool {
	return !s.storedSince.IsZero() && !s.storedSince.After(r.from) && !s.trace.deleted
}

func (s *span) expiredAt(t time.Time) bool { return !later(s.expires, s.repeatExpires).After(t) }

// allowed reports whether a result may have the span. A block expires as a whole, so an expired span is allowed.
func (s *span) allowed(r request) bool {
	return s.trace.hiddenFrom.IsZero() || s.trace.hiddenFrom.After(r.from)
}

// stored records that tempod must have some spans from a time on, because it has acknowledged or restored them.
func stored(spans []*span, from time.Time) {
	for _, s := range spans {
		if s.storedSince.IsZero() || s.storedSince.After(from) {
			s.storedSince = from
		}
	}
}

// lost records that tempod may lack some spans, through no fault of its own.
func lost(spans []*span) {
	for _, s := range spans {
		s.storedSince, s.repeatExpires = time.Time{}, time.Time{}
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// bounds is the model's prediction of one number in a result, such as the count of the spans with one name.
type bounds struct {
	required, allowed int
}

// predict groups the spans of the model as a query does.
func (m *spanModel) predict(r request, q query) map[string]bounds {
	groups := map[string]bounds{}
	for _, s := range m.spans {
		key := q.group(s)
		if key == "" || s.trace.tenant != q.tenant {
			continue
		}
		b := groups[key]
		if q.required(s, r) {
			b.required++
		}
		if s.allowed(r) {
			b.allowed++
		}
		groups[key] = b
	}
	return groups
}
