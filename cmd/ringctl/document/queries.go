package document

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

const maxQueryWidth = 72

// Queries lists running queries: kind QueryList.
func Queries(list *traceapi.QueryList, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "ID"}, {Title: "TENANT"}, {Title: "CALLER"},
		{Title: "FRONTEND", Wide: true}, {Title: "KIND", Wide: true}, durations("RANGE"), durations("AGE"),
		{Title: "JOBS", Right: true}, durations("JOB TIME"), {Title: "SPANS", Right: true},
		{Title: "READ", Right: true, Wide: true}, {Title: "QUERY"}}}
	t.DropInOrder("SPANS", "JOBS", "RANGE")
	d := &render.Document{Kind: "QueryList", Data: list, Table: t}
	for _, q := range list.Queries {
		d.Names = append(d.Names, q.ID)
		t.Add(q.ID, q.Tenant, l.fit(q.Caller.String(), maxNameWidth), q.Frontend, q.Kind, rangeCell(q.Range()),
			secondsCell(q.Age), fmt.Sprintf("%d/%d", q.JobsDone, q.Jobs), secondsCell(q.Cost.JobTime),
			amountCell(q.Cost.Spans), bytesCell(q.Cost.Bytes), l.fit(q.Text, maxQueryWidth))
	}
	return d
}

// QueryForms lists finished queries by their form: kind QueryFormList.
func QueryForms(list *traceapi.QueryFormList, l TraceLayout) *render.Document {
	hasBlocked := slices.ContainsFunc(list.Forms, func(f traceapi.QueryForm) bool { return f.Blocked > 0 })
	t := &render.Table{Columns: []render.Column{{Title: "ID"}, durations("JOB TIME"), {Title: "COUNT", Right: true},
		{Title: "FAILED", Right: true}, {Title: "BLOCKED", Right: true, Wide: !hasBlocked},
		durations("LONGEST"), durations("RANGE"), {Title: "SPANS", Right: true},
		{Title: "READ", Right: true, Wide: true}, {Title: "LAST", Wide: true}, {Title: "KIND", Wide: true},
		{Title: "TENANT"}, {Title: "CALLER"}, {Title: "FORM"}}}
	t.DropInOrder("SPANS", "FAILED", "RANGE", "LONGEST")
	d := &render.Document{Kind: "QueryFormList", Data: list, Table: t}
	for _, f := range list.Forms {
		d.Names = append(d.Names, f.Form)
		t.Add(f.ID, secondsCell(f.Cost.JobTime), f.Count, errorCell(f.Failed), f.Blocked, secondsCell(f.Longest),
			rangeCell(f.Range), amountCell(f.Cost.Spans), bytesCell(f.Cost.Bytes), model.FormatTime(f.Last), f.Kind,
			f.Tenant, l.fit(f.Caller.String(), maxNameWidth), l.fit(f.Form, maxQueryWidth))
	}
	return d
}

func secondsCell(seconds float64) render.Cell {
	return durationCell(time.Duration(seconds * float64(time.Second)))
}

func rangeCell(seconds float64) render.Cell {
	if seconds == 0 {
		return render.Cell{}
	}
	d := time.Duration(seconds) * time.Second
	return render.Cell{Text: humanize.Age(d), Duration: d}
}

func amountCell(n int64) render.Cell {
	return render.Cell{Text: humanize.Number(float64(n)), CSV: strconv.FormatInt(n, 10)}
}

func bytesCell(n int64) render.Cell {
	return render.Cell{Text: humanize.Bytes(n), CSV: strconv.FormatInt(n, 10)}
}
