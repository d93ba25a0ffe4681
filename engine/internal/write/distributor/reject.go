package distributor

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// rejectInvalid counts the spans of a batch that are not valid as rejected.
func (d *Distributor) rejectInvalid(tenantID string, b *trace.Batch) Outcome {
	out := Outcome{Accepted: b.Spans(), Rejected: b.Rejected()}
	if out.Rejected == 0 {
		return out
	}
	const examples = 3
	out.Message = fmt.Sprintf("%d spans rejected:", out.Rejected)
	for i, s := range b.Bad()[:min(examples, len(b.Bad()))] {
		if i > 0 {
			out.Message += ";"
		}
		out.Message += " " + s.String()
	}
	for _, r := range []trace.Reason{trace.BadTraceID, trace.BadSpanID, trace.BadParentID, trace.TooManyAttributes, trace.TooDeep} {
		if n := b.RejectedFor(r); n > 0 {
			d.metrics.discarded.WithLabelValues(tenantID, r.String()).Add(float64(n))
		}
	}
	return out
}

// liveTracesError reports that an export was refused because the tenant has too
// many live traces. Traces end, so a later attempt can succeed.
type liveTracesError struct{ text string }

// Error implements error.
func (e *liveTracesError) Error() string { return e.text }

// refusals maps traces of a batch, by index, to the limit they exceed.
type refusals map[int32]peer.Reason

func (r refusals) with(t int32, why peer.Reason) refusals {
	if r == nil {
		r = refusals{}
	}
	r[t] = why
	return r
}

// rejectOverLimit moves the spans of traces over a limit from accepted to rejected.
// OTLP senders do not repeat rejected spans; at the limit of live traces, an error
// makes them repeat the export, unless it alone has more traces than the limit.
func (d *Distributor) rejectOverLimit(tenantID string, l tenant.Limits, b *trace.Batch, over refusals, out *Outcome) error {
	if len(over) == 0 {
		return nil
	}
	byReason := map[peer.Reason]rejected{}
	for t, why := range over {
		r := byReason[why]
		if id := b.TraceID(int(t)); r.traces == 0 || slices.Compare(id[:], r.example[:]) < 0 {
			r.example = id
		}
		r.traces++
		r.spans += b.TraceSpans(int(t))
		byReason[why] = r
	}
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		r := byReason[why]
		d.discard(out, tenantID, string(why), r.spans, r.message(why, tenantID, l))
	}
	if _, live := byReason[peer.LiveTracesExceeded]; live && (out.Accepted == 0 || fitsLiveTraces(l, b.Traces())) {
		return &liveTracesError{out.Message}
	}
	return nil
}

func fitsLiveTraces(l tenant.Limits, traces int) bool {
	fits := func(limit int) bool { return limit <= 0 || traces <= limit }
	return fits(l.Ingestion.MaxTracesPerUser) && fits(l.Ingestion.MaxGlobalTracesPerUser)
}

// discard moves spans from accepted to rejected.
func (d *Distributor) discard(out *Outcome, tenantID, reason string, spans int, message string) {
	d.metrics.discarded.WithLabelValues(tenantID, reason).Add(float64(spans))
	out.Accepted -= spans
	out.Rejected += spans
	if out.Message != "" {
		out.Message += "; "
	}
	out.Message += message
}

// rejected counts the traces of an export that exceed one limit.
type rejected struct {
	traces, spans int
	example       trace.ID
}

// message explains a rejection for the sender's log. It begins with Tempo's words.
func (r rejected) message(why peer.Reason, tenantID string, l tenant.Limits) string {
	what := fmt.Sprintf("%d spans of %d traces such as %s", r.spans, r.traces, r.example)
	switch why {
	case peer.LiveTracesExceeded:
		return fmt.Sprintf("LIVE_TRACES_EXCEEDED: %s: tenant %s has reached its limit of live traces "+
			"(ingestion.max_traces_per_user is %d, max_global_traces_per_user is %d)",
			what, tenantID, l.Ingestion.MaxTracesPerUser, l.Ingestion.MaxGlobalTracesPerUser)
	case peer.TraceTooLarge:
		return fmt.Sprintf("TRACE_TOO_LARGE: %s: traces of tenant %s are limited to %d bytes (global.max_bytes_per_trace)", what, tenantID, l.Global.MaxBytesPerTrace)
	}
	return fmt.Sprintf("%s: %s of tenant %s", why, what, tenantID)
}

// countSpans returns the number of spans of an export, up to the first malformed byte.
func countSpans(otlp []byte) int {
	var c spanCounter
	_ = trace.Walk(otlp, &c) // the export is refused in any case
	return int(c)
}

type spanCounter int

// Resource implements trace.Visitor.
func (*spanCounter) Resource(*trace.Group) error { return nil }

// Scope implements trace.Visitor.
func (*spanCounter) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (c *spanCounter) Span([]byte) error {
	*c++
	return nil
}
