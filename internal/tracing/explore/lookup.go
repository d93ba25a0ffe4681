package explore

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// lookupRange returns the parameters of a lookup of traces that have spans in the range.
func (s *session) lookupRange() url.Values {
	const margin = 30 * time.Minute // spares the server the blocks of other times
	return url.Values{"start": {fmt.Sprint(max(s.start.Add(-margin).Unix(), 1))}, "end": {seconds(s.end.Add(margin))}}
}

// Preload reads some traces together, for the next call of [session.trace] with each of them.
func (s *session) Preload(ctx context.Context, texts []string) {
	var ids []trace.ID
	for _, text := range texts {
		if id, err := trace.ParseID(text); err == nil {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, trace.ID.Compare) // as in blocks, so that each request needs other pages
	batches := slices.Collect(slices.Chunk(ids, TracesPerRequest))
	_ = inParallel(ctx, batches, func(ctx context.Context, ids []trace.ID) error { // no call fails
		for i, otlp := range s.many.Read(ctx, s.api, ids, s.lookupRange()) {
			if len(otlp) > 0 {
				s.preloaded.Store(ids[i], otlp)
			}
		}
		return nil
	})
}

func (s *session) readOTLP(ctx context.Context, id trace.ID) (otlp []byte, missing string, _ error) {
	if found, ok := s.preloaded.LoadAndDelete(id); ok {
		return found.([]byte), "", nil
	}
	params := s.lookupRange()
	params.Set("span_pruning", "false")
	return s.api.ReadOTLP(ctx, id, params)
}

// trace reads a trace that has spans in the range. One that is not found is partial.
func (s *session) trace(ctx context.Context, text string) (*tracetree.Trace, error) {
	id, err := trace.ParseID(text)
	if err != nil {
		return nil, err
	}
	otlp, missing, err := s.readOTLP(ctx, id)
	if err != nil {
		return nil, err
	}
	tree, err := tracetree.New(id, otlp)
	if err != nil {
		return nil, fmt.Errorf("trace %s is invalid: %w", id, err)
	}
	if len(tree.Spans) == 0 {
		missing = cmp.Or(missing, "not found")
	}
	tree.Partial, tree.Missing = missing != "", tracetree.Line(missing)
	return tree, nil
}

const (
	// mostNamed and largestNamed bound the work of [NameRootless]: the traces of one call, and the spans of each.
	mostNamed    = 50
	largestNamed = 20_000
)

// NameRootless names the traces without a root span after their earliest topmost span. A trace that cannot be read
// keeps the server's text, which says that the root is missing.
func NameRootless(ctx context.Context, api API, r Range, traces []Summary) {
	var rootless []*Summary
	var ids []string
	for i := range traces {
		if t := &traces[i]; t.Rootless && t.Spans <= largestNamed && len(rootless) < mostNamed {
			rootless = append(rootless, t)
			ids = append(ids, t.ID)
		}
	}
	s := newSession(api, r)
	s.Preload(ctx, ids)
	_ = inParallel(ctx, rootless, func(ctx context.Context, t *Summary) error { // no call fails
		if tree, err := s.trace(ctx, t.ID); err == nil && len(tree.Spans) > 0 {
			t.Service = tree.Spans[0].Service
			t.Name = tree.Spans[0].Name
		}
		return nil
	})
}

const (
	// ShortIDDigits is the number of digits that lists print where a whole ID does not fit.
	ShortIDDigits = 8
	spanIDDigits  = 16
	// mostCandidates bounds the traces that an ambiguous ID names.
	mostCandidates = 5
)

var hexDigits = regexp.MustCompile(`^[0-9a-f]+$`)

// FindID returns the IDs of the traces in a range that a text can stand for: the start or the end of a trace ID, or the
// ID of a span.
func FindID(ctx context.Context, api API, r Range, text string) (ids []string, _ error) {
	text = strings.ToLower(strings.TrimRight(text, "…~")) // a table marks an ID that it has cut
	if len(text) < ShortIDDigits-1 || len(text) >= 2*len(trace.ID{}) || !hexDigits.MatchString(text) {
		return nil, nil
	}
	// The ID that a regular expression sees may lack its leading zeros.
	condition := fmt.Sprintf(`trace:id =~ "0*%s.*|.*%s"`, strings.TrimLeft(text, "0"), text)
	if len(text) == spanIDDigits {
		condition += fmt.Sprintf(` || span:id = %q`, text)
	}
	traces, spans, err := newSession(api, r).search(ctx, filter(condition), mostCandidates, 1)
	for _, t := range traces {
		hasSpan := slices.ContainsFunc(spans, func(s MatchedSpan) bool { return s.TraceID == t.ID && s.ID == text })
		if hasSpan || strings.HasPrefix(t.ID, text) || strings.HasSuffix(t.ID, text) {
			ids = append(ids, t.ID)
		}
	}
	return ids, err
}
