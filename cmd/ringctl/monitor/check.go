package monitor

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// Check is the state of one ring: a document of kind CheckList.
type Check struct {
	Name    string        `json:"name"`
	Verdict model.Verdict `json:"verdict"`
	Text    string        `json:"text"`
	// WriteMargin and ReadMargin count how many more instances can fail. They are nil for rings without a quorum.
	WriteMargin *int `json:"writeMargin,omitempty"`
	ReadMargin  *int `json:"readMargin,omitempty"`
	Members     int  `json:"members"`
	Healthy     int  `json:"healthy"`
}

// State is the exit code of a Nagios plugin: 1 is a warning, 2 critical, 3 unknown.
type State struct{ Exit int }

func (e State) Error() string { return fmt.Sprintf("nagios state %d", e.Exit) }

// Checks reports each ring with its worst verdict in any view that does not lag, each component without a ring that has
// a problem, and whether all members agree.
func Checks(views []*model.Snapshot, failed map[string]error) ([]Check, model.Verdict) {
	byName := map[string]*Check{}
	var names []string
	add := func(it Check) {
		have := byName[it.Name]
		if have == nil {
			names = append(names, it.Name)
		}
		if have == nil || it.Verdict.Rank() > have.Verdict.Rank() {
			byName[it.Name] = &it
		}
	}
	for _, v := range model.Current(views) {
		for _, c := range v.Components {
			if c.Verdict != model.OK {
				add(Check{Name: c.Name, Verdict: c.Verdict, Text: c.Problem, Members: len(c.Processes), Healthy: c.HealthyCount})
			}
		}
		for _, reason := range v.Reasons {
			name := "queries"
			if reason.Code == model.ReasonWritesFail {
				name = "writes"
			}
			add(Check{Name: name, Verdict: reason.Verdict, Text: reason.Text})
		}
		for i := range v.Rings {
			r := &v.Rings[i]
			it := Check{Name: r.Name, Verdict: r.Verdict, Text: r.Problem, Members: len(r.Instances), Healthy: r.HealthyCount}
			write, read := v.Margins(r.Key)
			if write != nil {
				it.WriteMargin = &write.Margin
			}
			if read != nil {
				it.ReadMargin = &read.Margin
			}
			add(it)
		}
		for i := range v.PartitionRings {
			s := document.StatusOfPartitions(&v.PartitionRings[i])
			add(Check{Name: s.Name, Verdict: s.Verdict, Text: s.Problem, Members: s.Members, Healthy: s.Healthy})
		}
	}
	if len(views) > 0 && (len(names) == 0 || len(views[0].Probes().Unread) > 0) {
		add(Check{Name: "rings", Verdict: model.Unknown, Text: views[0].MissingRings()})
	}
	if len(views) > 0 {
		if tenants, blocked := views[0].Probes().LimitedTenants(); blocked {
			add(Check{Name: "writes", Verdict: model.Critical, Text: "limits refuse " + model.JoinSome(tenants)})
		}
		if reason, ok := views[0].Probes().RefusedWrites(); ok {
			add(Check{Name: "writes", Verdict: reason.Verdict, Text: reason.Text})
		}
		stalls, _ := views[0].Probes().Stalls()
		for _, stall := range stalls {
			add(Check{Name: string(stall.Work), Verdict: stall.Verdict, Text: stall.String()})
		}
	}
	slices.Sort(names)
	report := document.ReportViews(views, failed)
	agree := Check{Name: "views", Verdict: model.OK, Text: report.Disagreement(), Members: len(views) + len(failed), Healthy: len(views)}
	if agree.Text != "" {
		agree.Verdict = model.Warning
		if len(report.Islands) > 1 {
			agree.Verdict = model.Critical
		}
	}
	worst := agree.Verdict
	items := []Check{}
	for _, n := range names {
		items = append(items, *byName[n])
		worst = worst.Worse(byName[n].Verdict)
	}
	return append(items, agree), worst
}

// FirstProblem returns the most severe problem, or "".
func FirstProblem(items []Check) string {
	var worst *Check
	for i := range items {
		if items[i].Verdict != model.OK && (worst == nil || items[i].Verdict.Rank() > worst.Verdict.Rank()) {
			worst = &items[i]
		}
	}
	if worst == nil {
		return ""
	}
	return worst.Name + ": " + worst.Text
}

// Document lists checks: kind CheckList.
func Document(items []Check) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "CHECK"}, {Title: "VERDICT"}, {Title: "HEALTHY"}, {Title: "WRITE", Right: true}, {Title: "READ", Right: true}, {Title: "PROBLEM"}}}
	d := &render.Document{Kind: "CheckList", Data: items, Table: t}
	for _, it := range items {
		d.Names = append(d.Names, it.Name)
		t.Add(it.Name, document.VerdictCell(it.Verdict), fmt.Sprintf("%d/%d", it.Healthy, it.Members), marginText(it.WriteMargin), marginText(it.ReadMargin), it.Text)
	}
	return d
}

func marginText(m *int) string {
	if m == nil {
		return "-"
	}
	return fmt.Sprintf("%+d", *m)
}

// WriteNagios prints one line with the headline and performance data, and returns the state as an exit code. A check
// that is worse than the headline, because it concerns only some views, follows the headline.
func WriteNagios(w io.Writer, items []Check, worst model.Verdict, h *model.Headline) error {
	text := h.Text
	if worst.Rank() > h.Verdict.Rank() {
		text += "; " + FirstProblem(items)
	}
	state := map[model.Verdict]int{model.OK: 0, model.Warning: 1, model.Critical: 2, model.Unknown: 3}[worst]
	var perf []string
	for _, it := range items {
		label := strings.NewReplacer("'", "", "=", "", " ", "_").Replace(it.Name)
		perf = append(perf, fmt.Sprintf("'%s'=%d;;;0;%d", label, it.Healthy, it.Members))
	}
	if _, err := fmt.Fprintf(w, "RINGS %s - %s | %s\n", worst, strings.ReplaceAll(text, "|", "/"), strings.Join(perf, " ")); err != nil {
		return err
	}
	if state == 0 {
		return nil
	}
	return State{Exit: state}
}
