package traceclient

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Orders are the values of [Search.Order].
var Orders = []string{"slowest", "newest", "oldest"}

// Search selects traces.
type Search struct {
	Query string
	// Start and End are rounded outward to seconds.
	Start, End time.Time
	Limit      int
	// IsPage is true if Limit is only the size of a page, so that a lower limit of the server may replace it.
	IsPage bool
	// Order is one of [Orders]; "" is the order that Query names, or any.
	Order string
	// Cursor is the [Results.NextCursor] of the same search. It replaces Start and End.
	Cursor string
	// Spans is how many matching spans of each spanset the result has; 0 is 1.
	Spans int
	// IsQuick is for a caller that only collects the IDs of all matches. tempod then orders the traces by their spans
	// near the range, which costs less in a large bucket.
	IsQuick bool
	// NamesRootless applies [explore.NameRootless] to the result, which takes a lookup for each such trace.
	NamesRootless bool
}

// Results is one page of a search.
type Results struct {
	Query  string    `json:"query"`
	Start  time.Time `json:"start"`
	End    time.Time `json:"end"`
	Traces []Summary `json:"traces"`
	// Spans are the first matching spans of each trace.
	Spans []MatchedSpan `json:"spans,omitempty"`
	// More is true if further traces may match. NextCursor then continues an ordered search.
	More       bool   `json:"more"`
	NextCursor string `json:"nextCursor,omitempty"`
	// Partial is true if the server could not read all data. Missing then describes it.
	Partial bool   `json:"partial"`
	Missing string `json:"missing,omitempty"`
}

// The parts of [Results].
type (
	// Summary describes a trace that a search has found.
	Summary = explore.Summary
	// Millis is a duration in whole milliseconds.
	Millis = explore.Millis
	// MatchedSpan is a span that a search has selected.
	MatchedSpan = explore.MatchedSpan
)

// ErrNoOrder is returned for an ordered search on a server that would ignore the order.
var ErrNoOrder = &model.Error{Code: model.CodeUsage, Hint: "search without an order, or upgrade tempod",
	Err: errors.New("this server cannot order a search or continue it with a cursor; only tempod does")}

// Search returns a page of the traces that match a query. It accepts a partial result, and marks it.
func (c *Client) Search(ctx context.Context, s Search) (*Results, error) {
	query, ordered, err := withOrder(s.Query, s.Order)
	if err != nil {
		return nil, err
	}
	start, end, cursor := s.Start.Unix(), s.End.Add(time.Second-1).Unix(), ""
	if s.Cursor != "" {
		if !ordered {
			return nil, model.Fail(model.CodeUsage, "", "repeat the query and the order of the first page", "a cursor requires an order")
		}
		if start, end, cursor, err = parseCursor(s.Cursor); err != nil {
			return nil, err
		}
	}
	if ordered {
		if can, err := c.CanOrder(ctx); err != nil || !can {
			return nil, cmp.Or[error](err, ErrNoOrder)
		}
	}
	params := searchParams(query, start, end, s.Limit)
	params.Set("spss", strconv.Itoa(max(s.Spans, 1)))
	if s.IsQuick {
		params.Set("quick", "true")
	}
	if ordered { // also an empty one, without which tempod returns no cursor
		params.Set("cursor", cursor)
	}
	resp, err := c.Do(ctx, Request{Path: "/api/search", Query: params})
	if limit := explore.LargestLimit(err); limit > 0 && s.IsPage {
		s.Limit, s.IsPage = limit, false
		return c.Search(ctx, s)
	}
	if err != nil {
		return nil, err
	}
	r := &Results{Query: tracetree.Text(s.Query), Start: time.Unix(start, 0).UTC(), End: time.Unix(end, 0).UTC()}
	if err := r.read(resp); err != nil {
		return nil, c.unexpected("a search result", err)
	}
	if s.NamesRootless {
		explore.NameRootless(ctx, c, explore.Range{Start: r.Start, End: r.End}, r.Traces)
	}
	r.More = r.NextCursor != "" || len(r.Traces) >= s.Limit
	return r, nil
}

func searchParams(query string, start, end int64, limit int) url.Values {
	return url.Values{"q": {query}, "start": {fmt.Sprint(start)}, "end": {fmt.Sprint(end)}, "limit": {fmt.Sprint(limit)},
		"spss": {"1"}, "partial": {"true"}}
}

func (r *Results) read(resp *Response) error {
	var found explore.SearchResponse
	if err := json.Unmarshal(resp.Body, &found); err != nil {
		return err
	}
	if found.Traces == nil && found.Metrics == nil {
		return errors.New("it has neither traces nor metrics")
	}
	var err error
	r.Traces, r.Spans, err = found.Matches()
	if err != nil {
		return err
	}
	if r.Missing = warning(resp.Header); found.Status == "PARTIAL" {
		r.Missing = cmp.Or(tracetree.Line(found.Message), unnamedGap)
	}
	r.Partial = r.Missing != ""
	if found.NextCursor != "" {
		r.NextCursor = fmt.Sprintf("%d.%d.%s", r.Start.Unix(), r.End.Unix(), url.QueryEscape(found.NextCursor))
	}
	return nil
}

// parseCursor splits a cursor into the range of its search and the cursor of the server. With the range in it, a search
// of the last hour can be continued later.
func parseCursor(text string) (start, end int64, cursor string, err error) {
	if parts := strings.SplitN(text, ".", 3); len(parts) == 3 {
		start, badStart := strconv.ParseInt(parts[0], 10, 64)
		end, badEnd := strconv.ParseInt(parts[1], 10, 64)
		if cursor, err := url.QueryUnescape(parts[2]); cmp.Or(badStart, badEnd, err) == nil && cursor != "" {
			return start, end, cursor, nil
		}
	}
	return 0, 0, "", model.Fail(model.CodeUsage, "", "pass the whole cursor that ringctl printed for the previous page", "invalid cursor")
}

// CursorRange returns the range of the search that a cursor continues.
func CursorRange(cursor string) (start, end time.Time, err error) {
	from, to, _, err := parseCursor(cursor)
	return time.Unix(from, 0), time.Unix(to, 0), err
}

// CanOrder reports whether the server orders searches and continues them with cursors. Tempo ignores unknown hints and
// parameters, and tempod reports Tempo's version, so the test is whether an invalid cursor is refused.
func (c *Client) CanOrder(ctx context.Context) (bool, error) {
	if c.orders.Load() {
		return true, nil
	}
	params := searchParams(`{ false } with (order="oldest")`, 1, 2, 1)
	params.Set("cursor", "?")
	_, err := c.Do(ctx, Request{Path: "/api/search", Query: params})
	if err != nil && Status(err) != http.StatusBadRequest {
		return false, err
	}
	can := err != nil && strings.Contains(err.Error(), "cursor")
	c.orders.Store(can)
	return can, nil
}
