package recent

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Limits bounds what a tenant may store; 0 means no limit. Concurrent pushes are
// not counted against each other.
type Limits struct {
	// Traces bounds the live traces. A trace is live while it gets spans, and for
	// Config.HoldBack after the last one.
	Traces int
	// TraceBytes bounds the spans of a trace, in all blocks together. A trace starts from zero after a pause: see
	// [liveTraces.after].
	TraceBytes int64
}

// maxRefused bounds the traces that a [RefusedError] names.
const maxRefused = 4096

// RefusedError names the traces of a push that exceed a limit of their tenant. All
// others were stored.
type RefusedError struct {
	Tenant            string
	Limits            Limits
	TooMany, TooLarge []trace.ID
}

// Error implements error.
func (e *RefusedError) Error() string {
	var reasons []string
	if n := len(e.TooMany); n > 0 {
		reasons = append(reasons, fmt.Sprintf("refused %d new traces: the limit is %d live traces", n, e.Limits.Traces))
	}
	if n := len(e.TooLarge); n > 0 {
		reasons = append(reasons, fmt.Sprintf("refused spans of %d traces: the limit is %d bytes per trace", n, e.Limits.TraceBytes))
	}
	return "tenant " + e.Tenant + ": " + strings.Join(reasons, "; ")
}

// LiveTracesExceeded lists the traces above the number of live traces.
func (e *RefusedError) LiveTracesExceeded() []trace.ID { return e.TooMany }

// TraceTooLarge lists the traces that are too large.
func (e *RefusedError) TraceTooLarge() []trace.ID { return e.TooLarge }

// tooManyRefusedError refuses a whole export: more traces exceed a limit than a
// [RefusedError] can name.
type tooManyRefusedError struct {
	tenant string
	traces int
}

// Error implements error.
func (e *tooManyRefusedError) Error() string {
	return fmt.Sprintf("tenant %s: refused a whole export, because %d of its traces exceed a limit", e.tenant, e.traces)
}

// RetryIn returns the time after which a retry may succeed.
func (e *tooManyRefusedError) RetryIn() time.Duration { return time.Second }

// applyLimits drops the traces of an export that exceed the tenant's limits. Most exports are so small that it need not
// look inside.
func (s *Store) applyLimits(t *tenantState, otlp []byte, spans int) ([]byte, *RefusedError, error) {
	l := s.cfg.Limits(t.id)
	if l == (Limits{}) || t.fitsLimits(l, len(otlp), spans, s.liveSince()) {
		return otlp, nil, nil
	}
	b, ok := s.batches.Get().(*trace.Batch)
	if !ok {
		b = new(trace.Batch)
	}
	defer s.batches.Put(b)
	if err := b.Reset(otlp); err != nil {
		return nil, nil, err
	}
	refused, keep := t.checkLimits(l, b, s.liveSince(), s.cfg.Now().UnixNano())
	if refused == nil {
		return otlp, nil, nil
	}
	refused.Tenant, refused.Limits = t.id, l
	if n := len(refused.TooMany) + len(refused.TooLarge); n > maxRefused {
		return nil, nil, &tooManyRefusedError{t.id, n}
	}
	return b.AppendSubset(make([]byte, 0, len(otlp)), func(i int) bool { return keep[i] }), refused, nil
}

// liveSince returns the time since which a live trace must have got a span.
func (s *Store) liveSince() int64 { return s.cfg.Now().Add(-s.cfg.HoldBack).UnixNano() }

// fitsLimits reports whether no export of so many bytes and spans can exceed a limit.
func (t *tenantState) fitsLimits(l Limits, bytes, spans int, since int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return (l.TraceBytes == 0 || t.head.largest+t.earlier.largest+int64(bytes) <= l.TraceBytes) &&
		(l.Traces == 0 || t.mostLiveTraces(since)+spans <= l.Traces)
}

// checkLimits checks each trace of an export. It returns those refused, nil for
// none, and which to keep. Traces that got a span since a time are live.
func (t *tenantState) checkLimits(l Limits, b *trace.Batch, since, now int64) (refused *RefusedError, keep []bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	live := 0
	if l.Traces > 0 && t.mostLiveTraces(since)+b.Traces() > l.Traces {
		live = t.liveTraces(since)
	}
	var e RefusedError
	keep = make([]bool, b.Traces())
	for i := range keep {
		id := b.TraceID(i)
		size, last := t.sizeOf(id)
		switch {
		case l.TraceBytes > 0 && size+int64(b.TraceBytes(i)) > l.TraceBytes:
			e.TooLarge = append(e.TooLarge, id)
			t.earlier.noteRefusal(id, now)
			continue
		case l.Traces > 0 && last <= since && live >= l.Traces:
			e.TooMany = append(e.TooMany, id)
			continue
		case last <= since:
			live++
		}
		keep[i] = true
	}
	if len(e.TooLarge)+len(e.TooMany) == 0 {
		return nil, keep
	}
	return &e, keep
}

// sizeOf returns the size of a trace and the time of its last span.
func (t *tenantState) sizeOf(id trace.ID) (size, last int64) {
	before := t.earlier.traces[id]
	if no, ok := t.head.findTrace(id); ok {
		return before.bytes + t.head.sizes[no], t.head.touched[no]
	}
	return before.bytes, before.last
}

// mostLiveTraces returns an upper bound of liveTraces without visiting the traces. A head has those of minutes, which
// are often more than the limit, although few of them are live.
func (t *tenantState) mostLiveTraces(since int64) int {
	h := t.head
	return min(len(h.ids), h.rows-h.rowsSince(since)) + len(t.earlier.unlessIdle(since))
}

// noteCopy remembers the time of a copy for as long as its traces would be live.
func (t *tenantState) noteCopy(now, since int64) {
	t.copied = append(slices.DeleteFunc(t.copied, func(at int64) bool { return at <= since || at >= now }), now)
}

// liveTraces counts the traces that got a span since a time, unless that was a copy. A new replica of a shard copies
// the traces of minutes within seconds, and would otherwise refuse the tenant's new ones meanwhile.
func (t *tenantState) liveTraces(since int64) int {
	isCopy := func(at int64) bool { _, found := slices.BinarySearch(t.copied, at); return found }
	n := 0
	for _, at := range t.head.touched {
		if at > since && !isCopy(at) {
			n++
		}
	}
	for id, p := range t.earlier.unlessIdle(since) {
		if _, again := t.head.findTrace(id); p.last > since && !again && !isCopy(p.last) {
			n++
		}
	}
	return n
}

// liveTraces remembers traces whose spans have left the head, for their number and their sizes.
type liveTraces struct {
	traces  map[trace.ID]liveTrace
	largest int64
	last    int64 // the latest of all traces
	sent    int64 // the same, with refused spans
}

// unlessIdle returns all traces, or nil if none of them got a span since a time.
func (m liveTraces) unlessIdle(since int64) map[trace.ID]liveTrace {
	if m.last <= since {
		return nil
	}
	return m.traces
}

// liveTrace has the size of a trace, the time of its last stored span, and the time of its last span of any kind.
type liveTrace struct{ bytes, last, sent int64 }

const (
	// notable is the size from which a trace is remembered during a pause. There are never many of them.
	notable = 64 << 10
	// longestPause is the time without spans after which a notable trace is forgotten too.
	longestPause = int64(time.Hour)
)

// noteRefusal keeps the size of a trace in memory for as long as its sender goes on.
func (m *liveTraces) noteRefusal(id trace.ID, now int64) {
	if p, ok := m.traces[id]; ok {
		p.sent, m.sent = now, now
		m.traces[id] = p
	}
}

// after returns what to remember when a head is cut. The number of traces needs the live ones. The sizes need every
// trace of the head, however small, or a trace that grows slowly would start from zero in each block. So a size is
// forgotten only when a whole head has had no span of the trace. The spans of traces that were held back count in the
// next head.
func (m liveTraces) after(h *head, held []trace.ID, l Limits, since, now int64) liveTraces {
	out := liveTraces{traces: map[trace.ID]liveTrace{}}
	note := func(id trace.ID, p liveTrace, inHead bool) {
		isLarge := p.bytes >= notable && now-p.sent < longestPause
		if (l.Traces > 0 && p.last > since) || (l.TraceBytes > 0 && (inHead || isLarge || p.sent > since)) {
			out.traces[id], out.largest = p, max(out.largest, p.bytes)
			out.last, out.sent = max(out.last, p.last), max(out.sent, p.sent)
		}
	}
	for id, p := range m.traces {
		if _, again := h.findTrace(id); !again {
			note(id, p, false)
		}
	}
	stays := make(map[trace.ID]bool, len(held))
	for _, id := range held {
		stays[id] = true
	}
	for no, id := range h.ids {
		before := m.traces[id]
		p := liveTrace{before.bytes, h.touched[no], max(before.sent, h.touched[no])}
		if !stays[id] {
			p.bytes += h.sizes[no]
		}
		note(id, p, true)
	}
	return out
}

// isIdle reports whether none of the traces has had a span for longestPause.
func (m liveTraces) isIdle(now int64) bool { return len(m.traces) == 0 || now-m.sent >= longestPause }
