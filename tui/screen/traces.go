package screen

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// EditQuery opens the line in which the query of the traces is typed.
type EditQuery struct{}

// SearchTraces runs the search of the traces again, or with More continues it.
type SearchTraces struct{ More bool }

// FollowTraces adds new traces to the list as they arrive.
type FollowTraces struct{}

// OpenTrace shows the waterfall of a trace.
type OpenTrace struct{ ID trace.ID }

// ShowOwners shows the instances that a trace is written to.
type ShowOwners struct {
	ID     trace.ID
	Tenant string
}

func (EditQuery) isAction()    {}
func (SearchTraces) isAction() {}
func (FollowTraces) isAction() {}
func (OpenTrace) isAction()    {}
func (ShowOwners) isAction()   {}

const (
	// pageSize is the number of traces that a search starts with, and maxFollowed that of those that following keeps.
	pageSize, maxFollowed = 100, 1000

	tenantHint = "Select a tenant with :tenant NAME. For a token, start ringctl top with --token-file."
)

var (
	searchRanges = []time.Duration{time.Hour, 6 * time.Hour, 24 * time.Hour, 168 * time.Hour, 5 * time.Minute, 15 * time.Minute}
	searchOrders = slices.Concat([]string{""}, traceclient.Orders)
)

// Traces shows a TraceQL query and the traces that it has found.
type Traces struct {
	// Query is TraceQL; "" selects all traces. Tenant is "" without multi-tenancy.
	Query, Tenant string
	// Environment and Namespace limit the spans of all screens for traces, unless they are "".
	Environment, Namespace string
	// Explores enables the keys that compare and follow traces.
	Explores bool

	within, order      int // indexes of searchRanges and searchOrders
	search             traceclient.Search
	searched           string // the scope of search
	running, following bool
	impliedOrder       bool                 // the user has not chosen the order
	results            *traceclient.Results // of search; nil before its first page
	err                error
	list               widget.List
}

// Show does nothing: traces are no part of the rings.
func (t *Traces) Show(*viewmodel.Scene, *viewmodel.Feed) {}

// SetFilter does nothing: the query selects the traces.
func (t *Traces) SetFilter(viewmodel.Filter) {}

// Filter returns an empty filter.
func (t *Traces) Filter() viewmodel.Filter { return viewmodel.Filter{} }

// Click selects the trace at a position on the screen.
func (t *Traces) Click(x, y int) bool { return t.list.Click(x, y) }

// scope describes the length of the range, the tenant and the place.
func (t *Traces) scope(separator string) string {
	return "last " + humanize.Duration(searchRanges[t.within]) + t.limits(separator)
}

func (t *Traces) limits(separator string) string {
	place := t.Place().String()
	return ternary(t.Tenant != "", separator+"tenant "+t.Tenant, "") + ternary(place != "", separator+place, "")
}

// Place returns the environment and the namespace.
func (t *Traces) Place() explore.Place {
	return explore.Place{Environment: t.Environment, Namespace: t.Namespace}
}

func (t *Traces) nextRange() { t.within = (t.within + 1) % len(searchRanges) }

// Range returns the chosen range of time.
func (t *Traces) Range(now time.Time) explore.Range {
	end := now.Truncate(time.Second).Add(time.Second)
	return explore.Range{Start: end.Add(-searchRanges[t.within]), End: end}
}

// Due reports whether no search has been started for the tenant and the range.
func (t *Traces) Due() bool { return t.searched != t.scope(" ") }

// ImplyOrder lists the slowest traces first, unless the user has chosen an order.
func (t *Traces) ImplyOrder() {
	if t.order == 0 {
		t.order, t.impliedOrder = slices.Index(searchOrders, "slowest"), true
	}
}

// DropImpliedOrder undoes ImplyOrder, and reports whether there was anything to undo.
func (t *Traces) DropImpliedOrder() bool {
	implied := t.impliedOrder
	if implied {
		t.order, t.impliedOrder = 0, false
	}
	return implied
}

// StartFollowing empties the list for AddArrivals.
func (t *Traces) StartFollowing(now time.Time) explore.FollowRequest {
	search := t.Start(false, now)
	t.following, t.search.Order = true, "newest"
	return explore.FollowRequest{Query: search.Query, Start: search.Start}
}

// AddArrivals puts new traces at the top. The cursor stays there, or on its trace.
func (t *Traces) AddArrivals(found *explore.Arrivals, err error) {
	t.running, t.err = false, err
	if err != nil {
		return
	}
	r := cmp.Or(t.results, &traceclient.Results{})
	for _, corrected := range found.Corrected {
		if i := slices.IndexFunc(r.Traces, func(s traceclient.Summary) bool { return s.ID == corrected.ID }); i >= 0 {
			r.Traces[i] = corrected
		}
	}
	slices.Reverse(found.Traces)
	r.Traces = append(found.Traces, r.Traces...)
	r.Traces, r.Partial, r.Missing = r.Traces[:min(len(r.Traces), maxFollowed)], found.Partial, found.Missing
	t.results = r
	t.list.SetLen(len(r.Traces))
	if t.list.Cursor > 0 {
		t.list.Move(len(found.Traces))
	}
}

// Start returns the search to run, whose result goes to SetResults. With more, it is that of the next page; without
// cursors, that is a larger one.
func (t *Traces) Start(more bool, now time.Time) traceclient.Search {
	t.running, t.following, t.err, t.searched = true, false, nil, t.scope(" ")
	switch {
	case !more || t.results == nil:
		t.results = nil
		t.list.SetLen(0)
		r := t.Range(now)
		t.search = traceclient.Search{Query: cmp.Or(t.Query, "{}"), Start: r.Start, End: r.End, Limit: pageSize}
		if !traceclient.HasOrder(t.Query) {
			t.search.Order = searchOrders[t.order]
		}
	case t.results.NextCursor != "":
		t.search.Cursor = t.results.NextCursor
	default:
		t.search.Limit = 2 * len(t.results.Traces)
	}
	return t.search
}

// SetResults shows the result of the search that was started last. Traces of earlier pages keep their places.
func (t *Traces) SetResults(r *traceclient.Results, err error) {
	if t.running, t.err = false, err; err != nil {
		return
	}
	all := *r
	if earlier := t.results; earlier != nil {
		listed := map[string]bool{}
		for _, s := range earlier.Traces {
			listed[s.ID] = true
		}
		added := slices.DeleteFunc(slices.Clone(r.Traces), func(s traceclient.Summary) bool { return listed[s.ID] })
		all.Traces = slices.Concat(earlier.Traces, added)
		all.Partial, all.Missing = r.Partial || earlier.Partial, cmp.Or(earlier.Missing, r.Missing)
	}
	t.results = &all
	t.list.SetLen(len(all.Traces))
}

// HandleKey changes the search and opens traces.
func (t *Traces) HandleKey(key string) (Action, bool) {
	if t.list.HandleKey(key) {
		return nil, true
	}
	switch key {
	case "/":
		return EditQuery{}, true
	case "s":
		if traceclient.HasOrder(t.Query) {
			return Notify{Text: "the query has the hint order"}, true
		}
		t.order = (t.order + 1) % len(searchOrders)
		t.impliedOrder = false
	case "S":
		t.order = 0
		t.impliedOrder = false
	case "d":
		t.nextRange()
	case "x":
		if !t.Explores {
			return t.traceKey(key)
		}
		return ShowDifferences{Query: cmp.Or(t.Query, "{}")}, true
	case "f":
		if t.following { // a search ends it
			break
		}
		if !t.Explores {
			return t.traceKey(key)
		}
		return FollowTraces{}, true
	case "n":
		return t.more(), true
	case "r":
	default:
		return t.traceKey(key)
	}
	return SearchTraces{}, true
}

// more continues the search, or says why it cannot.
func (t *Traces) more() Action {
	if t.running {
		return Notify{Text: "the search is still running"}
	}
	if t.results == nil || !t.results.More {
		return Notify{Text: "there are no more traces"}
	}
	return SearchTraces{More: true}
}

func (t *Traces) traceKey(key string) (Action, bool) {
	if t.results == nil || len(t.results.Traces) == 0 {
		return nil, false
	}
	id, _ := trace.ParseID(t.results.Traces[t.list.Cursor].ID) // the search has checked it
	switch key {
	case "enter":
		return OpenTrace{id}, true
	case "o":
		return ShowOwners{id, t.Tenant}, true
	case "y":
		return Copy{What: "trace ID", Text: id.String()}, true
	}
	return nil, false
}

// Hints returns the keys of this screen.
func (t *Traces) Hints() []Hint {
	hints := []Hint{{"/", "query"}, {"enter", "open"}, {"s", "order"}, {"d", "range"}, {"o", "owners"}, {"r", "search again"},
		{"y", "copy ID"}, {"S", "no order"}}
	if t.Explores {
		hints = slices.Insert(hints, 2, Hint{"f", ternary(t.following, "stop following", "follow")}, Hint{"8", "services"},
			Hint{"x", "what differs"})
	}
	if t.results != nil && t.results.More {
		hints = slices.Insert(hints, 2, Hint{"n", "more"})
	}
	return hints
}

// View draws the query above its results.
func (t *Traces) View(c widget.Canvas, _ Env) {
	t.headline(c.Top(1).Inset(1))
	c = c.Below(1)
	switch {
	case t.results != nil && t.err != nil:
		c = alert(c, ternary(t.following, "search failed", "no further page"), t.err.Error())
	case t.results != nil && t.results.Partial:
		c = alert(c, "PARTIAL", "missing: "+t.results.Missing)
	}
	in := c.Box("Traces", t.remark()).Inset(1)
	switch {
	case t.results != nil && len(t.results.Traces) > 0:
		t.rows(in)
	case t.err != nil:
		t.failure(in)
	case t.results == nil:
		Notice(in, c.Theme.Strong, "searching"+c.Theme.Glyph.More)
	default:
		Notice(in, c.Theme.Strong, "no trace matches", "Press / for another query or a trace ID, d for another time range.")
	}
}

func (t *Traces) headline(c widget.Canvas) {
	sep := " " + c.Theme.Glyph.Separator + " "
	scope := "last " + humanize.Duration(searchRanges[t.within])
	if t.search.Order != "" {
		scope += sep + t.search.Order + " first"
	}
	headline(c, cmp.Or(t.Query, "{}"), scope+t.limits(sep))
}

// headline draws what a screen shows, and at the right its scope.
func headline(c widget.Canvas, subject, scope string) {
	scope = c.Fit(scope, c.W*2/3)
	c.In(0, 0, c.W-widget.Width(scope)-2, c.Theme.Strong, subject)
	c.Right(0, 0, c.W, c.Theme.Dim, scope)
}

func (t *Traces) remark() string {
	if t.results == nil {
		return ""
	}
	text := count(len(t.results.Traces), "trace") + " until " + clock(t.results.End)
	switch {
	case t.following:
		return "following, the last " + count(len(t.results.Traces), "trace")
	case t.running:
		return text + ", searching"
	case t.results.More:
		return text + ", more may match"
	}
	return text
}

// failure explains why the search has failed, with the next step in the dashboard.
func (t *Traces) failure(c widget.Canvas) {
	hint := model.HintOf(t.err)
	switch {
	case traceclient.Status(t.err) == 401:
		hint = tenantHint
	case t.search.Order != "" && model.CodeOf(t.err) == model.CodeUsage:
		hint = "Press S to search without an order, / to edit the query."
	case model.CodeOf(t.err) == model.CodeUsage:
		hint = "Press / to edit the query."
	}
	failure(c, "cannot search", t.err, hint)
}

// failure fills a canvas with an error. It keeps the lines of the error, which may point into a query.
func failure(c widget.Canvas, title string, err error, hint string) {
	c.Text(1, 1, c.Theme.Bad, c.Theme.Glyph.Bad+" "+title)
	lines := textLines(err.Error(), c.W-2)
	for y, l := range lines {
		c.Text(1, y+3, c.Theme.Text, l)
	}
	for y, l := range widget.Wrap(hint, c.W-2) {
		c.Text(1, len(lines)+4+y, c.Theme.Dim, l)
	}
}

// textLines wraps the lines of a text that are too long, and keeps the spaces of the others.
func textLines(text string, w int) (out []string) {
	for l := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "  "), "\n") {
		if widget.Width(l) <= w {
			out = append(out, l)
		} else {
			out = append(out, widget.Wrap(l, w)...)
		}
	}
	return out
}

// alert draws a warning of at most two lines, and returns the canvas below it.
func alert(c widget.Canvas, title, text string) widget.Canvas {
	x := c.Text(1, 0, c.Theme.Warn.With(widget.Bold), c.Theme.Glyph.Warn+" "+title) + 2
	lines := widget.Wrap(text, c.W-x-1)
	if len(lines) > 2 {
		lines = []string{lines[0], strings.Join(lines[1:], " ")}
	}
	for y, l := range lines {
		c.In(x, y, c.W-x-1, c.Theme.Text, l)
	}
	return c.Below(max(len(lines), 1))
}

func (t *Traces) rows(c widget.Canvas) {
	type row = *traceclient.Summary
	traces, layout := t.results.Traces, time.TimeOnly
	if searchRanges[t.within] >= 24*time.Hour {
		layout = "01-02 15:04:05"
	}
	longest := slices.MaxFunc(traces, func(a, b traceclient.Summary) int { return cmp.Compare(a.Duration, b.Duration) })
	fields[row]{{
		column: column{title: "START", width: len(layout), keep: 90},
		cell:   func(th *widget.Theme, s row) (widget.Style, string) { return th.Dim, s.Start.Local().Format(layout) },
	}, {
		column: column{title: "SERVICE", width: 12, grow: true, keep: 80},
		cell:   func(th *widget.Theme, s row) (widget.Style, string) { return th.Text, s.Service },
	}, {
		column: column{title: "NAME", width: 16, grow: true, keep: always},
		cell:   func(th *widget.Theme, s row) (widget.Style, string) { return th.Strong, s.Title() },
	}, {
		column: column{title: "DURATION", width: 8, right: true, keep: always},
		cell:   func(th *widget.Theme, s row) (widget.Style, string) { return th.Text, s.Duration.String() },
	}, {
		column: column{width: 10, keep: 10},
		draw: func(c widget.Canvas, s row) {
			c.Bar(0, 0, c.W, float64(s.Duration)/float64(max(longest.Duration, 1)), c.Theme.Accent)
		},
	}, {
		column: column{title: "SPANS", width: 6, right: true, keep: 50},
		cell:   func(th *widget.Theme, s row) (widget.Style, string) { return th.Dim, humanize.Integer(s.Spans) },
	}, {
		column: column{title: "ERRORS", width: 6, right: true, keep: 95},
		cell: func(th *widget.Theme, s row) (widget.Style, string) {
			return th.Bad, ternary(s.Errors > 0, th.Glyph.Bad+" "+humanize.Integer(s.Errors), "")
		},
	}, {
		column: column{title: "TRACE", width: ternary(c.W < 124, explore.ShortIDDigits, 32), keep: 20},
		cell:   func(th *widget.Theme, s row) (widget.Style, string) { return th.Dim, s.ID },
	}}.layPlain(c.W, false).drawList(c, &t.list, len(traces), func(i int) row { return &traces[i] })
}
