package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// CancelQueries cancels the query with an ID. Without an ID, it cancels all running queries of the tenant.
type CancelQueries struct{ Tenant, ID string }

func (CancelQueries) isAction() {}

// BlockQueries blocks a tenant's queries of a form, or lifts the block if there is one.
type BlockQueries struct {
	Tenant, FormID string
	IsBlocked      bool
}

func (BlockQueries) isAction() {}

// Queries lists the running queries, and below them the finished ones by their form.
type Queries struct {
	running, recent queryTable
	inRecent        bool // the keys apply to the lower table
	isChosen        bool // inRecent no longer follows the lists
	isRead          bool
	since           time.Time
	remark          string // about what the lists lack
	err             error
	blocks          map[string]traceapi.Override // by the ID of the form
	// asked is the query of the last C. Once it is cancelled, it stays selected until the user selects another row.
	// Otherwise the cursor would land on the next query, and b would copy a rule for that one.
	asked       queryRow
	isCancelled bool
}

// queryRow is a running query, or a form of finished ones.
type queryRow struct {
	id, tenant, text, form string
	formID                 string
	caller                 traceapi.Caller
	cost                   traceapi.QueryCost
	timeRange, took        float64
	amount                 string // the jobs of a query, or the queries of a form
	source                 any
}

type queryTable struct {
	table
	all []queryRow
}

// Show does nothing, because queries do not depend on the rings.
func (*Queries) Show(*viewmodel.Scene, *viewmodel.Feed) {}

// Set replaces the lists, or shows the error of reading them.
func (q *Queries) Set(running *traceapi.QueryList, recent *traceapi.QueryFormList, overrides []traceapi.Override,
	err error,
) {
	q.isRead, q.err, q.running.all, q.recent.all = true, err, nil, nil
	defer q.SetFilter(q.Filter())
	if err != nil {
		return
	}
	for _, x := range running.Queries {
		q.running.all = append(q.running.all, queryRow{id: x.ID, tenant: x.Tenant, text: x.Text, form: x.Form,
			caller: x.Caller, cost: x.Cost, timeRange: x.Range(), took: x.Age,
			amount: fmt.Sprintf("%d/%d", x.JobsDone, x.Jobs), formID: x.FormID, source: x})
	}
	for _, x := range recent.Forms {
		q.recent.all = append(q.recent.all, queryRow{tenant: x.Tenant, text: x.Form, form: x.Form, caller: x.Caller,
			cost: x.Cost, timeRange: x.Range, took: x.Longest, amount: strconv.Itoa(x.Count), formID: x.ID, source: x})
	}
	q.setBlocks(overrides)
	q.since, q.remark = recent.Since, ""
	if !q.isChosen { // a dashboard's queries are short, so often only the lower list has rows
		q.inRecent = len(q.running.all) == 0 && len(q.recent.all) > 0
		q.isChosen = len(q.running.all)+len(q.recent.all) > 0
	}
	if missing := slices.Concat(running.Missing, recent.Missing); len(missing) > 0 {
		q.remark = "partial: " + missing[0]
	} else if running.Omitted > 0 || recent.Truncated {
		q.remark = "cheap queries are missing, because there are too many"
	}
}

// setBlocks notes the blocks in force. One whose queries have ceased gets a row, so that it can be lifted.
func (q *Queries) setBlocks(overrides []traceapi.Override) {
	q.blocks = map[string]traceapi.Override{}
	for _, o := range overrides {
		if !o.IsBlock() {
			continue
		}
		q.blocks[o.ID] = o
		if !slices.ContainsFunc(q.recent.all, func(r queryRow) bool { return r.formID == o.ID }) {
			q.recent.all = append(q.recent.all,
				queryRow{tenant: o.Tenant, text: o.Form, form: o.Form, formID: o.ID, amount: "0", source: o})
		}
	}
}

// Filter returns the current filter.
func (q *Queries) Filter() viewmodel.Filter { return q.running.filter }

// SetFilter filters both lists.
func (q *Queries) SetFilter(f viewmodel.Filter) {
	for _, t := range []*queryTable{&q.running, &q.recent} {
		isAtTop := t.list.Cursor == 0
		t.filter = f
		t.update(len(t.all), func(i int) string { return t.all[i].id + t.all[i].tenant + t.all[i].form },
			func(i int) bool {
				r := &t.all[i]
				return f.Match(viewmodel.Field{Name: "tenant", Value: r.tenant}, viewmodel.Field{Name: "id", Value: r.id},
					viewmodel.Field{Name: "caller", Value: r.caller.String()}, viewmodel.Field{Value: r.text})
			}, nil)
		if isAtTop { // it stays with the most expensive one
			t.list.To(0)
		}
	}
}

// KeepSelected keeps the query with an ID selected, although it has been cancelled and leaves the list.
func (q *Queries) KeepSelected(id string) { q.isCancelled = id != "" && id == q.asked.id }

// selected returns the row that keys act on; nil if there is none.
func (q *Queries) selected() *queryRow {
	if q.isCancelled {
		ended := q.asked
		ended.id = ""
		return &ended
	}
	if t := q.focused(); t.selected() >= 0 {
		return &t.all[t.selected()]
	}
	return nil
}

func (q *Queries) focused() *queryTable { return ternary(q.inRecent, &q.recent, &q.running) }

// Click selects the row at a position on the screen.
func (q *Queries) Click(x, y int) bool {
	inRunning, inRecent := q.running.Click(x, y), q.recent.Click(x, y)
	if inRunning || inRecent {
		q.inRecent = inRecent
		q.isCancelled = false
	}
	return inRunning || inRecent
}

// HandleKey moves, cancels, blocks and copies.
func (q *Queries) HandleKey(key string) (Action, bool) {
	t := q.focused()
	if key == "v" {
		q.inRecent = !q.inRecent
		q.isChosen = true
		q.isCancelled = false
		return nil, true
	}
	if t.list.HandleKey(key) {
		q.isCancelled = false
		return nil, true
	}
	if !slices.Contains([]string{keyOverride, "C", "T", "b", "y"}, key) {
		return nil, false
	}
	row := q.selected()
	if row == nil {
		return Notify{Text: "no query is selected; v selects the other list"}, true
	}
	switch {
	case key == "y":
		return Copy{What: "query", Text: jsonText(row.source)}, true
	case key == "b":
		return Copy{What: "a rule for the overrides of " + row.tenant, Text: blockingRule(row.form)}, true
	case key == keyOverride:
		_, isBlocked := q.blocks[row.formID]
		return BlockQueries{Tenant: row.tenant, FormID: row.formID, IsBlocked: isBlocked}, true
	case key == "T":
		return CancelQueries{Tenant: row.tenant}, true
	case row.id == "":
		return Notify{Text: "these queries have ended; T cancels the running ones of " + row.tenant}, true
	default:
		q.asked = *row
		return CancelQueries{Tenant: row.tenant, ID: row.id}, true
	}
}

// blockingRule returns the override that refuses the queries of a form.
func blockingRule(form string) string {
	return "read:\n  blocked_queries:\n    - form: '" + strings.ReplaceAll(form, "'", "''") +
		"'\n      reason: it slows down other queries\n"
}

// Hints returns the keys of this screen.
func (q *Queries) Hints() []Hint {
	block := Hint{keyOverride, "block…"}
	if row := q.selected(); row != nil && q.blocks[row.formID].ID != "" {
		block.Does = "lift the block…"
	}
	return []Hint{block, {"C", "cancel…"}, {"v", "view other list"}, {"T", "cancel all of the tenant…"},
		{"b", "copy a block rule"}, {"/", "filter"}, {"y", "copy"}}
}

// View draws both lists, and the selected query in full.
func (q *Queries) View(c widget.Canvas, env Env) {
	switch {
	case q.err != nil:
		Notice(c, c.Theme.Bad, "the queries cannot be read", q.err.Error(), model.HintOf(q.err))
		return
	case !q.isRead:
		Notice(c, c.Theme.Strong, "reading the queries…")
		return
	case q.remark != "":
		c.In(1, 0, c.W-2, c.Theme.Warn, c.Theme.Glyph.Warn+" "+q.remark)
		c = c.Below(1)
	}
	blockMark := func(r *queryRow) string {
		if block, isBlocked := q.blocks[r.formID]; isBlocked {
			return "[blocked " + age(max(block.Until.Sub(env.Now), 0)) + "] "
		}
		return ""
	}
	const details = 3
	h := (c.H - details) / 2
	upper := c.Top(h).Box("Running queries", q.running.ofAll(strconv.Itoa(len(q.running.rows)))).Inset(1)
	q.running.draw(upper, "AGE", "JOBS", "QUERY", "no query is running", blockMark)
	title := "Finished in the last " + since(env.Now, q.since)
	lower := c.Sub(0, h, c.W, c.H-details-h).Box(title, q.recent.ofAll(count(len(q.recent.rows), "form"))).Inset(1)
	q.recent.draw(lower, "LONGEST", "COUNT", "FORM", "no query has ended", blockMark)
	otherCursor := ternary(q.inRecent, upper, lower).Sub(0, 1, 1, h-3)
	otherCursor.Fill(widget.Style{})
	inFull := c.Sub(1, c.H-details, c.W-2, details)
	if q.isCancelled {
		cursor := ternary(q.inRecent, lower, upper).Sub(0, 1, 1, h-3)
		cursor.Fill(widget.Style{})
	}
	if row := q.selected(); row != nil {
		row.drawInFull(inFull, ternary(q.isCancelled, "the cancelled query", row.id), q.blocks[row.formID].Reason)
	}
}

// ofAll adds to the number of rows how many the filter hides.
func (t *queryTable) ofAll(shown string) string {
	if hidden := len(t.all) - len(t.rows); hidden > 0 {
		return fmt.Sprintf("%s, %d hidden by the filter", shown, hidden)
	}
	return shown
}

func (r *queryRow) drawInFull(c widget.Canvas, name, blockReason string) {
	about := strings.TrimSpace(name + " from " + cmp.Or(r.caller.String(), "the cluster itself"))
	if r.caller.Panel != "" {
		about += ", panel " + r.caller.Panel
	}
	if blockReason != "" {
		about = "blocked: " + blockReason + "; " + about
	}
	c.In(0, 0, c.W, c.Theme.Dim, about+"; has read "+humanize.Bytes(r.cost.Bytes))
	for y, line := range widget.Wrap(r.text, c.W) {
		c.Text(0, 1+y, c.Theme.Strong, line)
	}
}

func (t *queryTable) draw(c widget.Canvas, took, amount, text, empty string, blockMark func(*queryRow) string) {
	if len(t.rows) == 0 {
		Notice(c, c.Theme.Dim, ternary(len(t.all) == 0, empty, "no query matches /"+t.filter.String()))
		return
	}
	tenants, callers := 6, 6
	for _, i := range t.rows {
		tenants, callers = max(tenants, len(t.all[i].tenant)), max(callers, widget.Width(t.all[i].caller.String()))
	}
	of := func(col column, cell func(*queryRow) string) field[*queryRow] {
		return field[*queryRow]{column: col, rest: col.title == text,
			cell: func(th *widget.Theme, r *queryRow) (widget.Style, string) {
				return ternary(col.keep == always, th.Text, th.Dim), cell(r)
			}}
	}
	duration := func(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }
	fields[*queryRow]{
		of(column{title: "JOB TIME", width: 9, right: true, keep: always, sorted: -1},
			func(r *queryRow) string { return tracetree.FormatDuration(duration(r.cost.JobTime)) }),
		of(column{title: took, width: 7, right: true, keep: 80},
			func(r *queryRow) string { return tracetree.FormatDuration(duration(r.took)) }),
		of(column{title: amount, width: 6, right: true, keep: 90}, func(r *queryRow) string { return r.amount }),
		of(column{title: "SPANS", width: 6, right: true, keep: 50},
			func(r *queryRow) string { return humanize.Number(float64(r.cost.Spans)) }),
		of(column{title: "RANGE", width: 6, right: true, keep: 70},
			func(r *queryRow) string { return ternary(r.timeRange == 0, "-", age(duration(r.timeRange))) }),
		of(column{title: "TENANT", width: min(tenants, 20), keep: always}, func(r *queryRow) string { return r.tenant }),
		of(column{title: "CALLER", width: min(callers, 32), keep: 60},
			func(r *queryRow) string { return r.caller.String() }),
		of(column{title: text, width: 24, keep: always}, func(r *queryRow) string { return blockMark(r) + r.text }),
	}.layPlain(c.W, false).drawList(c, &t.list, len(t.rows), func(i int) *queryRow { return &t.all[t.rows[i]] })
}
