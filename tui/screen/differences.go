package screen

import (
	"cmp"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/tui/widget"
)

// symptom is a way to select the spans to compare.
type symptom int

const (
	slowSpans symptom = iota
	failedSpans
	laterSpans
	queriedSpans // not among those that a key cycles through
)

var symptomNames = [...]string{"slow", "failed", "later", "matching"}

const (
	maxDifferences = 20
	// With more than one failed span in manyErrors, errors are the first thing to explain.
	manyErrors = 20
)

// Differences ranks what sets the slow, the failed or the later spans apart from the others.
type Differences struct {
	step
	subject ShowDifferences
	symptom symptom
	request explore.CompareRequest
	result  *explore.Comparison
}

// SetSubject selects the spans, and the symptom that they most likely have.
func (d *Differences) SetSubject(a ShowDifferences) {
	*d = Differences{subject: a}
	switch worse := a.Row.Worse; {
	case a.Query != "":
		d.symptom = queriedSpans
	case a.Origin != nil && a.Origin.Spans.Failed:
		d.symptom = failedSpans
	case a.Origin != nil:
		d.symptom = ternary(explore.Inside(a.Origin, explore.Range{}).At.IsZero(), slowSpans, laterSpans)
	case worse != nil:
		d.symptom = ternary(worse.Failing, failedSpans, slowSpans)
	case a.Row.Errors*manyErrors > a.Row.Spans:
		d.symptom = failedSpans
	}
}

// Start returns what to compare if a request is due, whose result goes to SetResult. Unless p95 is 0, it selects the
// spans.
func (d *Differences) Start(search *Traces, now time.Time) (_ explore.CompareRequest, p95 time.Duration, due bool) {
	r, due := d.start(search, now)
	if !due {
		return d.request, 0, false
	}
	d.result, d.request = nil, explore.CompareRequest{Query: d.subject.Query, Service: d.subject.Scope.Service,
		Operation: d.subject.Scope.Operation, Range: r, Limit: maxDifferences}
	switch worse, origin := d.subject.Row.Worse, cmp.Or(d.subject.Origin, &explore.Finding{}); {
	case d.symptom == slowSpans && origin.Spans.SlowerThan > 0:
		d.request.Query = explore.Inside(origin, r).Query
	case d.symptom == laterSpans && origin.Since != nil && origin.Since.After(r.Start):
		d.request.At = *origin.Since
	case d.symptom == slowSpans:
		p95 = max(d.subject.Row.P95, 1)
	case d.symptom == failedSpans:
		d.request.Query = "{ status = error }"
	case d.symptom == laterSpans && worse != nil && worse.Since.After(r.Start):
		d.request.At = worse.Since
	case d.symptom == laterSpans:
		d.request.At = r.End.Add(r.Start.Sub(r.End) / 4)
	}
	return d.request, p95, true
}

// SetResult shows a comparison of the spans that a query has selected.
func (d *Differences) SetResult(c *explore.Comparison, query string, err error) {
	d.result, d.request.Query, d.err = c, query, err
	if err == nil {
		d.list.SetLen(len(c.Differences))
		d.list.To(0)
	}
}

func (d *Differences) row() *explore.Difference {
	if d.result == nil || len(d.result.Differences) == 0 {
		return nil
	}
	return &d.result.Differences[d.list.Cursor]
}

// HandleKey selects other spans, or lists the traces of a row.
func (d *Differences) HandleKey(key string) (Action, bool) {
	switch row := d.row(); {
	case key == "x" && d.symptom != queriedSpans:
		d.symptom, d.queried = d.nextSymptom(), ""
		return nil, true
	case key == "enter" && row != nil:
		return ListTraces{row.Query}, true
	case key == "y" && row != nil:
		return Copy{What: "query", Text: row.Query}, true
	}
	return d.handleKey(key)
}

func (d *Differences) nextSymptom() symptom { return (d.symptom + 1) % queriedSpans }

// Hints returns the keys of this screen.
func (d *Differences) Hints() []Hint {
	hints := []Hint{{"enter", "traces"}}
	if d.symptom != queriedSpans {
		hints = append(hints, Hint{"x", symptomNames[d.nextSymptom()] + " spans"})
	}
	return append(hints, Hint{"esc", "back"}, Hint{"d", "range"}, Hint{"y", "copy query"}, Hint{"r", "query again"})
}

// View draws the rows above the meaning of the selected one.
func (d *Differences) View(c widget.Canvas, _ Env) {
	var coverage *explore.Coverage
	var queries []string
	if d.result != nil {
		coverage, queries = &d.result.Coverage, []string{d.result.Query}
	}
	subject := strings.TrimSpace(d.subject.Scope.Service + " " + d.subject.Scope.Operation + " " + d.request.Query)
	if !d.request.At.IsZero() {
		subject += " after " + clock(d.request.At)
	}
	c, ok := d.frame(c, subject, coverage, queries)
	if !ok {
		return
	}
	spans, name, row := d.result.Spans, symptomNames[d.symptom], d.row()
	var meaning []string
	if row != nil {
		text := percent(100*row.SelectedShare) + " of the " + name + " spans and " + percent(100*row.OthersShare) +
			" of the others have " + row.Condition
		if len(row.Same) > 0 {
			text += ", the same spans as " + strings.Join(row.Same, ", ")
		}
		meaning = widget.Wrap(text, c.W-2)
	}
	if d.result.Parts != nil {
		meaning = append([]string{"Compared only " + d.result.Extent() + "."}, meaning...)
	}
	h := c.H - min(len(meaning), c.H/3)
	for y, l := range meaning {
		c.Text(1, h+y, c.Theme.Strong, l)
	}
	remark := count(int(spans.Selected), name+" span") + ", " + count(int(spans.Others), "other")
	in := c.Top(h).Box("What differs", remark+ternary(d.result.More, ", first rows", "")).Inset(1)
	next := "Press d for another time range" + ternary(d.symptom == queriedSpans, ".", ", x for other spans.")
	switch {
	case spans.Selected == 0 || spans.Others == 0:
		Notice(in, c.Theme.Strong, "no "+ternary(spans.Selected == 0, name, "other")+" spans to compare", next)
	case row == nil:
		Notice(in, c.Theme.Strong, "nothing stands out in "+count(d.result.Attributes, "attribute"), next)
	default:
		d.rows(in, name)
	}
}

func (d *Differences) rows(c widget.Canvas, name string) {
	t, bar := c.Theme, min(max(c.W-76, 0)/2, 12)
	side := 7 + bar + min(bar, 1)
	c.Right(1, 0, 7, t.Dim, strings.ToUpper(ternary(d.symptom == queriedSpans, "match", name)))
	c.Right(2+side, 0, 6, t.Dim, "OTHERS")
	c.Text(3+2*side, 0, t.Dim, "CONDITION")
	d.list.Draw(c.Below(1), len(d.result.Differences), func(line widget.Canvas, i int) {
		row := &d.result.Differences[i]
		line.Right(2, 0, 6, t.Strong, percent(100*row.SelectedShare))
		line.Bar(9, 0, bar, row.SelectedShare, t.Warn)
		line.Right(2+side, 0, 6, t.Text, percent(100*row.OthersShare))
		line.Bar(9+side, 0, bar, row.OthersShare, t.Accent)
		line.In(3+2*side, 0, line.W-3-2*side, t.Text, row.Condition)
	})
}
