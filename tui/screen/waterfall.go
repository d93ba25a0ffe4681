package screen

import (
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Waterfall shows the spans of one trace as a tree on a timeline.
type Waterfall struct {
	id     trace.ID
	tenant string
	trace  *tracetree.Trace // nil while it is read, and after an error
	err    error

	colors map[string]int        // by service
	folded []bool                // by span
	runs   map[int]tracetree.Run // those that one row stands for, by their first span
	texts  []string              // by span, what the filter searches; nil until there is one
	filter viewmodel.Filter
	// kept marks the spans that match the filter and their ancestors; nil without a filter.
	kept     []bool
	onlyPath bool              // whether spans beside the critical path are hidden
	window   tracetree.Segment // the part of the trace that the timeline shows
	rows     []int             // the visible spans, ascending
	list     widget.List

	details spanDetails
	reading bool // whether the details fill the screen
	hidden  bool // whether the details beside the tree are off
}

// Show does nothing: traces are no part of the rings.
func (w *Waterfall) Show(*viewmodel.Scene, *viewmodel.Feed) {}

// Start shows that a trace is being read. Its result goes to SetTrace.
func (w *Waterfall) Start(id trace.ID, tenant string) {
	*w = Waterfall{id: id, tenant: tenant, hidden: w.hidden}
}

// ID returns the ID of the trace.
func (w *Waterfall) ID() string { return w.id.String() }

// SetTrace shows a trace, which has at least one span, or the reason why there is none.
func (w *Waterfall) SetTrace(t *tracetree.Trace, err error) {
	if w.trace, w.err = t, err; err != nil {
		return
	}
	w.folded, w.window, w.colors = make([]bool, len(t.Spans)), t.Whole(), map[string]int{}
	w.runs = t.Runs()
	for i, service := range t.Services {
		w.colors[service] = i
	}
	w.SetFilter(w.filter)
}

// Filter returns the current filter.
func (w *Waterfall) Filter() viewmodel.Filter { return w.filter }

// SetFilter shows the spans that match, with their ancestors, and selects the first match.
func (w *Waterfall) SetFilter(f viewmodel.Filter) {
	if w.filter, w.kept = f, nil; w.trace == nil {
		return
	}
	selected, spans := w.selected(), w.trace.Spans
	if !f.Empty() {
		w.kept = make([]bool, len(spans))
		for i := len(w.texts); i < len(spans); i++ {
			w.texts = append(w.texts, searchText(&spans[i]))
		}
		for i := len(spans) - 1; i >= 0; i-- {
			if f.Match(viewmodel.Field{Name: "id", Value: spans[i].ID}, viewmodel.Field{Name: "kind", Value: spans[i].Kind},
				viewmodel.Field{Value: w.texts[i]}) {
				w.kept[i], selected = true, i
			}
			if parent := spans[i].Parent; w.kept[i] && parent >= 0 {
				w.kept[parent], w.folded[parent] = true, false
			}
		}
	}
	w.collect(selected)
}

// searchText returns the names, the status and the attributes of a span, the last as KEY=VALUE.
func searchText(s *tracetree.Span) string {
	words := []string{s.Service, s.Name, s.StatusMessage, ternary(s.Failed(), "error", "")}
	for key, value := range s.Attributes {
		words = append(words, key+"="+attributeText(value))
	}
	return strings.Join(words, " ")
}

// selected returns the index of the selected span, or -1.
func (w *Waterfall) selected() int {
	if w.list.Cursor >= len(w.rows) {
		return -1
	}
	return w.rows[w.list.Cursor]
}

func (w *Waterfall) excluded(i int) bool {
	return w.kept != nil && !w.kept[i] || w.onlyPath && !w.trace.Spans[i].OnPath
}

// run returns the run that the row of a span stands for. A filter and the critical path show single spans.
func (w *Waterfall) run(i int) (tracetree.Run, bool) {
	run, ok := w.runs[i]
	return run, ok && w.kept == nil && !w.onlyPath
}

// collect lists the visible spans, and selects a span or its nearest visible ancestor.
func (w *Waterfall) collect(selected int) {
	spans := w.trace.Spans
	maps.DeleteFunc(w.runs, func(first int, run tracetree.Run) bool { return first < selected && selected < run.End })
	w.rows = w.rows[:0]
	for i := 0; i < len(spans); {
		if !w.excluded(i) {
			w.rows = append(w.rows, i)
		}
		if run, ok := w.run(i); ok {
			i = run.End
		} else {
			i = ternary(w.folded[i] || w.excluded(i), spans[i].End, i+1)
		}
	}
	w.list.SetLen(len(w.rows))
	for ; selected >= 0; selected = spans[selected].Parent {
		if row, visible := slices.BinarySearch(w.rows, selected); visible {
			w.list.To(row)
			return
		}
	}
	w.list.To(0)
}

// Click selects the span at a position on the screen.
func (w *Waterfall) Click(x, y int) bool { return !w.reading && w.list.Click(x, y) }

// HandleKey moves through the tree and folds it.
func (w *Waterfall) HandleKey(key string) (Action, bool) {
	switch {
	case key == "o":
		return ShowOwners{w.id, w.tenant}, true
	case key == "r":
		return OpenTrace{w.id}, true
	case w.trace == nil:
		return nil, false
	case key == "y" && w.selected() >= 0:
		return Copy{What: "span", Text: jsonText(&w.trace.Spans[w.selected()])}, true
	case key == "Y":
		return Copy{What: "trace ID", Text: w.ID()}, true
	case w.reading:
		w.reading = key != "esc" && key != "enter" && key != "/"
		return nil, w.details.list.HandleKey(key) || !w.reading && key != "/"
	case w.list.HandleKey(key):
	case key == "c":
		w.onlyPath = !w.onlyPath
		w.collect(w.selected())
	case key == "w":
		w.hidden = !w.hidden
	case w.selected() >= 0:
		return w.spanKey(key, w.selected())
	default:
		return nil, false
	}
	return nil, true
}

// spanKey handles the keys that start from the selected span.
func (w *Waterfall) spanKey(key string, i int) (Action, bool) {
	spans := w.trace.Spans
	s, parent := &spans[i], spans[i].End > i+1
	if _, isRun := w.run(i); isRun {
		parent = false
	}
	switch key {
	case "space", " ":
		delete(w.runs, i)
		w.folded[i] = parent && !w.folded[i]
	case "right":
		delete(w.runs, i)
		w.folded[i] = false
	case "left":
		if parent && !w.folded[i] {
			w.folded[i] = true
		} else if s.Parent >= 0 {
			i = s.Parent
		}
	case "-", "=":
		w.runs = ternary(key == "-", w.trace.Runs(), nil)
		for j := range spans {
			w.folded[j] = key == "-" && spans[j].Depth > 0 && spans[j].End > j+1
		}
	case "e", "E":
		if i = w.nextError(i, key == "e"); i < 0 {
			return Notify{Text: ternary(w.trace.Errors == 0, "no span has failed", "the failed spans are hidden")}, true
		}
		for above := spans[i].Parent; above >= 0; above = spans[above].Parent {
			w.folded[above] = false
		}
	case "*":
		own := tracetree.Segment{From: s.Offset, To: s.Offset + s.Duration}
		w.window = ternary(own == w.window || s.Duration == 0, w.trace.Whole(), own)
	case "enter":
		w.reading = true
	default:
		return nil, false
	}
	w.collect(i)
	return nil, true
}

// nextError returns the next failed span in a direction, also in folded parts and around the end; -1 if there is none.
func (w *Waterfall) nextError(from int, forward bool) int {
	n := len(w.trace.Spans)
	for step := 1; step <= n; step++ {
		if i := (from + ternary(forward, step, n-step)) % n; w.trace.Spans[i].Failed() && !w.excluded(i) {
			return i
		}
	}
	return -1
}

// Hints returns the keys of this screen.
func (w *Waterfall) Hints() []Hint {
	switch {
	case w.trace == nil:
		return []Hint{{"r", "read again"}, {"o", "owners"}, {"esc", "back"}}
	case w.reading:
		return []Hint{{"j k", "scroll"}, {"y", "copy span"}, {"esc", "back"}}
	}
	return []Hint{{"space", "fold"}, {"e", "next error"}, {"c", ternary(w.onlyPath, "all spans", "critical path")}, {"o", "owners"},
		{"enter", "span"}, {"*", "zoom"}, {"- =", "fold, unfold all"}, {"left right", "fold or parent, unfold"},
		{"w", "attributes on, off"},
		{"/", "filter spans"}, {"y Y", "copy span, trace ID"}, {"r", "read again"}}
}
