package screen

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/widget"
)

// Services lists services, or the operations of one, with their rate, errors and duration.
type Services struct {
	step
	// Origins leads the list of services. It is nil for operations.
	Origins  *Origins
	service  string
	result   *explore.ServiceList
	selected string // the name of the row to select in the next result
}

// SetService makes the screen list the operations of a service.
func (s *Services) SetService(name string) { *s = Services{service: name} }

// Start returns what to query if a request is due, whose result goes to SetResult.
func (s *Services) Start(search *Traces, now time.Time) (service string, _ explore.Range, due bool) {
	r, due := s.start(search, now)
	if due {
		if row := s.row(); row != nil {
			s.selected = row.Name
		}
		s.result = nil
	}
	return s.service, r, due
}

// SetResult shows a list, with the origins first.
func (s *Services) SetResult(list *explore.ServiceList, err error) {
	s.result, s.err = list, err
	if err != nil {
		return
	}
	s.arrange(s.selected)
}

// MarkOrigins moves the origins to the top. The cursor stays on a row that the user has chosen.
func (s *Services) MarkOrigins() {
	if row := s.row(); row != nil {
		s.arrange(ternary(s.list.Cursor > 0, row.Name, s.selected))
	}
}

func (s *Services) arrange(selected string) {
	rows := s.result.Rows
	slices.SortStableFunc(rows, func(a, b explore.Service) int {
		return cmp.Compare(s.Origins.rank(a.Name), s.Origins.rank(b.Name))
	})
	s.list.SetLen(len(rows))
	s.list.To(slices.IndexFunc(rows, func(row explore.Service) bool { return row.Name == selected }))
}

func (s *Services) row() *explore.Service {
	if s.result == nil || len(s.result.Rows) == 0 {
		return nil
	}
	return &s.result.Rows[s.list.Cursor]
}

// HandleKey takes the next step from the selected row.
func (s *Services) HandleKey(key string) (Action, bool) {
	if s.Origins != nil && key == "m" {
		return ShowOrigins{}, true
	}
	if s.Origins != nil && key == "r" {
		s.Origins.queried = ""
	}
	row := s.row()
	if row == nil || !slices.Contains([]string{"enter", "x", "v"}, key) {
		return s.handleKey(key)
	}
	scope := explore.Scope{Service: s.service, Operation: row.Name}
	if s.service == "" {
		scope = explore.Scope{Service: row.Name}
	}
	switch {
	case row.Name == "":
		return Notify{Text: "spans without a name cannot be selected here; press / to type a query"}, true
	case key == "v":
		return ListTraces{scope.Filter()}, true
	case key == "enter" && s.service == "":
		return ShowOperations{row.Name}, true
	}
	if f := s.Origins.of(row.Name); f != nil {
		return inside(f), true
	}
	return ShowDifferences{Scope: scope, Row: *row}, true
}

// Hints returns the keys of this screen.
func (s *Services) Hints() []Hint {
	next := ternary(s.service == "", []Hint{{"m", "map, origin"}, {"enter", "operations"}}, []Hint{{"esc", "services"}})
	return slices.Concat([]Hint{{"x", "what differs"}}, next,
		[]Hint{{"v", "view its traces"}, {"8", "all traces"}, {"/", "query"}, {"d", "range"}, {"r", "query again"}})
}

// trendWidth holds the steps of a range.
const trendWidth = 12

// View draws the list above its queries.
func (s *Services) View(c widget.Canvas, _ Env) {
	var coverage *explore.Coverage
	var queries []string
	if s.result != nil {
		coverage, queries = &s.result.Coverage, slices.Clone(s.result.Queries)
		slices.Reverse(queries) // the duration first, for small windows
	}
	c, ok := s.frame(c, cmp.Or(s.service, "All services"), coverage, queries)
	if !ok {
		return
	}
	if s.Origins != nil && len(s.result.Rows) > 0 {
		c = s.Origins.lead(c)
	}
	title, noun := "Services", "SERVICE"
	if s.service != "" {
		title, noun = "Operations of "+s.service, "OPERATION"
	}
	if s.result.Omitted != nil {
		c = paragraph(c, c.Theme.Dim, "Not listed: "+s.result.Omitted.String()+".", 1)
	}
	in := c.Box(title, "until "+clock(s.result.End)).Inset(1)
	if len(s.result.Rows) == 0 {
		Notice(in, c.Theme.Strong, "no spans", "Press d for another time range, or select a tenant with :tenant NAME.")
		return
	}
	s.fields(noun).layPlain(in.W, false).drawList(in, &s.list, len(s.result.Rows),
		func(i int) *explore.Service { return &s.result.Rows[i] })
}

// fields returns the columns. noun is the title of the first.
func (s *Services) fields(noun string) fields[*explore.Service] {
	type row = *explore.Service
	errors := func(t *widget.Theme, r row) widget.Style {
		return ternary(r.Worse != nil && r.Worse.Failing, t.Bad, t.Text)
	}
	slow := func(t *widget.Theme, r row) widget.Style {
		return ternary(r.Worse != nil && !r.Worse.Failing, t.Warn, t.Text)
	}
	spark := func(c widget.Canvas, points []explore.Point, st widget.Style) {
		c.Spark(0, 0, c.W, s.trend(points), ternary(st == c.Theme.Text, c.Theme.Dim, st))
	}
	return fields[row]{{
		column: column{title: noun, width: 14, grow: true, keep: always},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			marked := s.Origins.of(r.Name) != nil || (s.Origins == nil && r.Worse != nil)
			return ternary(marked, t.Warn, t.Strong), ternary(marked, t.Glyph.Warn+" ", "") + r.Name
		},
	}, {
		column: column{title: "RATE", width: 8, right: true, keep: 80},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Text, humanize.Rate(r.Rate) },
	}, {
		column: column{width: trendWidth, keep: 10},
		draw:   func(c widget.Canvas, r row) { spark(c, r.SpansOverTime, c.Theme.Text) },
	}, {
		column: column{title: "ERRORS", width: 6, right: true, keep: always},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			return errors(t, r), percent(100 * float64(r.Errors) / float64(r.Spans))
		},
	}, {
		column: column{width: trendWidth, keep: 20},
		draw:   func(c widget.Canvas, r row) { spark(c, r.ErrorsOverTime, errors(c.Theme, r)) },
	}, {
		column: column{title: "P50", width: 6, right: true, keep: 30},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Text, tracetree.FormatDuration(r.P50) },
	}, {
		column: column{title: "P95", width: 6, right: true, keep: always},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			return slow(t, r), tracetree.FormatDuration(r.P95)
		},
	}, {
		column: column{width: trendWidth, keep: 70},
		draw:   func(c widget.Canvas, r row) { spark(c, r.P95OverTime, slow(c.Theme, r)) },
	}, {
		column: column{title: "CHANGE", width: 16, grow: true, keep: 40},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			if r.Worse == nil {
				return t.Text, ""
			}
			return t.Warn, r.Worse.String()
		},
	}}
}

// trend returns the values of the last steps in millionths.
func (s *Services) trend(points []explore.Point) []int {
	values, step := make([]int, trendWidth), s.result.Step
	for _, p := range points {
		if back := int((s.result.End.Sub(p.Time) + step - 1) / step); back >= 0 && back < trendWidth {
			values[trendWidth-1-back] = int(p.Value * 1e6)
		}
	}
	return values
}
