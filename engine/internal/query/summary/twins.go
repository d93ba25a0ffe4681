package summary

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A server span without a parent is no root if a client span of its trace has the same ID. Such spans are called twins.
// They usually start within the margin of an hour, so the summary of the server's hour sees both. After a long call, or
// with a wrong clock, the client may be in a block that does not touch that hour. The summaries of both hours are then
// marked, and answer no test for roots. So a query scans both hours, and joins the twins.

// tracesPerShare bounds the trace IDs that [FarTwins] holds at once.
const tracesPerShare = 1 << 20

// FarTwins returns the hours of the twins that are too far apart for a summary, and of which one starts in an hour. own
// are the blocks that touch the hour. It calls pause after each share of the traces.
func FarTwins(
	ctx context.Context, h Hour, own, others []columnar.Source, pause func(context.Context) error,
) (Hours, error) {
	sources, traces := slices.Clone(own), 0
	for _, s := range others {
		sources = append(sources, dedup.WithUse(s, dedup.UseToComplete))
	}
	for _, s := range sources {
		for _, segment := range s.Segments() {
			traces += segment.Info().Traces
		}
	}
	var hours Hours
	for _, ids := range dedup.DivideStoredIDs(1+traces/tracesPerShare, nil) {
		units, err := dedup.Units(ctx, sources, dedup.Options{IDs: ids, JoinTraces: true, OnlyRoots: true, LazyFields: true})
		for _, u := range units {
			if err == nil && u.IsJoined() { // only the traces with twins in several blocks are joined
				hours, err = appendFarTwins(ctx, hours, h, u)
			}
		}
		if err := cmp.Or(err, pause(ctx)); err != nil {
			return nil, err
		}
	}
	slices.Sort(hours)
	return slices.Compact(hours), nil
}

func appendFarTwins(ctx context.Context, hours Hours, h Hour, u *dedup.Unit) (Hours, error) {
	ctx, end := budget.Step(ctx)
	defer end()
	var s eval.Scan
	defer s.End()
	if err := u.Begin(ctx, &s); err != nil {
		return nil, err
	}
	traceOf, ofTraces := s.TraceIDGetter()
	ids, ofIDs := s.Intrinsic(columnar.KeySpanID, nil)
	parents, ofParents := s.Intrinsic(columnar.KeyParentID, nil)
	kinds, ofKinds := s.Intrinsic(columnar.KeyKind, nil)
	starts, ofStarts := s.Intrinsic(columnar.KeyStart, nil)
	if err := cmp.Or(ofTraces, ofIDs, ofParents, ofKinds, ofStarts); err != nil {
		return nil, err
	}
	type spanKey struct {
		trace trace.ID
		span  int64
	}
	servers := map[spanKey]Hours{}
	for row := range s.Rows().All {
		if trace.SpanKind(kinds.Int(row)) != trace.SpanKindServer || parents.Int(row) != 0 {
			continue
		}
		if key, at := (spanKey{traceOf(row), ids.Int(row)}), HourOf(starts.Int(row)); !slices.Contains(servers[key], at) {
			servers[key] = append(servers[key], at)
		}
	}
	for row := range s.Rows().All {
		if trace.SpanKind(kinds.Int(row)) != trace.SpanKindClient {
			continue
		}
		client := HourOf(starts.Int(row))
		first, last := Touched(starts.Int(row), starts.Int(row))
		for _, server := range servers[spanKey{traceOf(row), ids.Int(row)}] {
			if (server < first || server > last) && (server == h || client == h) {
				hours = append(hours, server, client)
			}
		}
	}
	return hours, nil
}
