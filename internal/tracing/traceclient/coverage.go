package traceclient

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

const (
	// sliceSeconds is the usual length of a slice, which a large installation searches within the timeout of a query.
	sliceSeconds = 24 * 60 * 60
	// Above manySlices, slices grow to the limit of the server. A span with a wrong time can add decades.
	manySlices, maxSlices = 400, 10_000
	// lastSecond is the latest time that a search can name.
	lastSecond = 1 << 33
)

// Coverage is a search, divided into searches that the server accepts.
type Coverage struct {
	// Slices are in the order of the search. A trace at the border of two is found in both.
	Slices []Search
	// Pins says that the copies of pinned traces are part of the search, see [Client.PinnedMatches].
	Pins bool
	// Unsearched describes what is stored outside of the search.
	Unsearched []string
	// Missing describes what the slices may miss; "" if they find what one search would.
	Missing string
}

// Cover divides a search into slices. With all, it ignores the range of the search, and covers everything stored.
func (c *Client) Cover(ctx context.Context, s Search, all bool, now time.Time) (*Coverage, error) {
	stored, err := administer[traceapi.Stored](ctx, c, http.MethodGet, traceapi.StoredTimes, nil)
	if err == nil {
		return cover(s, all, stored, now), nil
	}
	if !all { // Tempo does not tell what it has, and the search reports any other failure
		return &Coverage{Slices: []Search{s}}, ctx.Err()
	}
	if isTempod, failed := c.CanOrder(ctx); !isTempod {
		return nil, cmp.Or[error](failed, model.Fail(model.CodeUsage, "", "name a range with --since or --start",
			"this server cannot search everything that it stores, because it is not tempod"))
	}
	return nil, err
}

// cover returns searches that together find what one would without limits. On tempod, a search without a range reads
// everything. It stands in where slices could miss a span or would change the order, but may run into the timeout.
func cover(s Search, all bool, stored *traceapi.Stored, now time.Time) *Coverage {
	c := &Coverage{Slices: []Search{s}, Pins: all}
	want := traceapi.Range{Start: s.Start.Unix(), End: s.End.Add(time.Second - 1).Unix()}
	if all {
		want, c.Slices = traceapi.Range{End: lastSecond}, []Search{s.within(traceapi.Range{})}
	} else {
		c.Unsearched = outside(want, stored)
	}
	isShort := !all && (stored.MaxSearch == 0 || want.End-want.Start <= stored.MaxSearch)
	if isShort || s.Order == "slowest" || HasOrder(s.Query) || hasHint(s.Query, mostRecentHint) {
		return c
	}
	// A condition on whole traces sees only the spans in and near its range, so a slice may cut a long trace.
	needsWholeTraces := comparesSpans(s.Query)
	if all && needsWholeTraces {
		return c
	}
	// Spans keep arriving, and a search of the last hour also tells whether the server's lists are complete.
	ranges := append(slices.Clone(stored.Ranges), traceapi.Range{Start: now.Unix() - 3600, End: now.Unix() + 60})
	isUnknown := len(stored.Missing) > 0
	if all && (isUnknown || slices.ContainsFunc(ranges, func(r traceapi.Range) bool { return r.End > lastSecond })) {
		return c
	}
	if isUnknown {
		ranges = []traceapi.Range{want}
	}
	longest := cmp.Or(stored.MaxSearch, lastSecond)
	parts := divide(ranges, want, min(sliceSeconds, longest), manySlices)
	if parts == nil || needsWholeTraces {
		parts = divide(ranges, want, longest, maxSlices)
	}
	if parts == nil {
		return c
	}
	if needsWholeTraces && len(parts) > 1 {
		c.Missing = fmt.Sprintf("traces with spans in two parts of the range, because the query compares the spans "+
			"of a trace and one search covers at most %s; use --all or a shorter range",
			humanize.Duration(time.Duration(longest)*time.Second))
	}
	if s.Order == "newest" {
		slices.Reverse(parts)
	}
	c.Slices = nil
	for _, r := range parts {
		c.Slices = append(c.Slices, s.within(r))
	}
	return c
}

// comparesSpans reports whether a query needs whole traces. The server reports a mistake in the query.
func comparesSpans(query string) bool {
	q, err := traceql.Parse(query)
	return err == nil && q.NeedsWholeTraces()
}

func (s Search) within(r traceapi.Range) Search {
	s.Start, s.End = time.Unix(r.Start, 0).UTC(), time.Unix(r.End, 0).UTC()
	return s
}

// divide covers the parts of ranges that lie in want with at least one slice. It returns nil if that takes more than
// most. A start of 0 is open in a search, so the slice that begins there also has the times before 1970.
func divide(ranges []traceapi.Range, want traceapi.Range, length int64, most int) (parts []traceapi.Range) {
	slices.SortFunc(ranges, func(a, b traceapi.Range) int { return cmp.Compare(a.Start, b.Start) })
	covered := want.Start
	for _, r := range ranges {
		for from := max(r.Start, covered); from < min(max(r.End, 1), want.End); from = covered {
			if len(parts) == most {
				return nil
			}
			covered = min(from+length, want.End)
			parts = append(parts, traceapi.Range{Start: from, End: covered})
		}
	}
	if len(parts) == 0 { // the server still has to check the query
		return []traceapi.Range{{Start: max(want.Start, want.End-length), End: want.End}}
	}
	return parts
}

// outside describes what a range leaves out. A range that ends now is not narrow for the spans that arrive after it.
func outside(want traceapi.Range, stored *traceapi.Stored) (left []string) {
	const clockSkew = 60
	format := func(second int64) string { return time.Unix(second, 0).UTC().Format(time.RFC3339) }
	if n := len(stored.Ranges); n > 0 {
		if first := stored.Ranges[0].Start; first < want.Start {
			left = append(left, "older traces, back to "+format(first))
		}
		if last := stored.Ranges[n-1].End; last > want.End+clockSkew {
			left = append(left, "newer traces, up to "+format(last))
		}
	}
	if stored.Pins > 0 {
		left = append(left, fmt.Sprintf("the copies of pinned traces (%d)", stored.Pins))
	}
	return left
}

// PinnedMatches returns the pinned traces that match a query. Their copies outlive the blocks that searches read.
// missing describes those that could not be read whole.
func (c *Client) PinnedMatches(ctx context.Context, query string) (ids []trace.ID, missing []string, _ error) {
	pins, err := c.pinsOfEachTenant(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("list the pinned traces: %w", err)
	}
	for _, pin := range pins {
		id, err := trace.ParseID(pin.TraceID)
		if err != nil {
			return nil, nil, c.unexpected("a list of pins", err)
		}
		found, err := c.lookup(ctx, id, url.Values{"q": {query}})
		if err == nil && len(found.OTLP) > 0 {
			ids = append(ids, id)
			continue
		}
		if err == nil && found.Missing != "" { // that also names the spans which the query has left out
			found, err = c.Lookup(ctx, id)
		}
		if err != nil {
			return nil, nil, err
		}
		if found.Missing != "" {
			missing = append(missing, fmt.Sprintf("in pinned trace %s: %s", id, found.Missing))
		}
	}
	return ids, missing, nil
}

// pinsOfEachTenant lists the pinned traces of a client with one tenant or several, such as "a|b". The server lists
// those of one tenant at a time.
func (c *Client) pinsOfEachTenant(ctx context.Context) (pins []traceapi.Pin, _ error) {
	seen := map[string]bool{}
	for id := range strings.SplitSeq(c.cfg.Tenant, "|") {
		one := &Client{cfg: c.cfg, http: c.http}
		one.cfg.Tenant = id
		one.current.Store(c.current.Load())
		list, err := one.Pins(ctx)
		if err != nil {
			return nil, err
		}
		for _, pin := range list.Pins {
			if !seen[pin.TraceID] {
				seen[pin.TraceID] = true
				pins = append(pins, pin)
			}
		}
	}
	return pins, nil
}
