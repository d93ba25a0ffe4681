package screen

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/widget"
)

// ShowOrigins shows the origins of changes, and who calls whom.
type ShowOrigins struct{}

func (ShowOrigins) isAction() {}

// mappedServices bounds the tree. A key moves it to the neighbourhood of another service.
const mappedServices = 40

// Origins shows one origin at a time with its evidence, above the tree of calls.
type Origins struct {
	step
	result *explore.Origins
	shown  int // index of the origin
	near   *explore.Neighbourhood
}

// Start returns the range if a request is due, whose result goes to SetResult.
func (o *Origins) Start(search *Traces, now time.Time) (_ explore.Range, due bool) {
	r, due := o.start(search, now)
	if due {
		o.result = nil
	}
	return r, due
}

// SetResult shows the first origin.
func (o *Origins) SetResult(found *explore.Origins, err error) {
	o.result, o.err, o.shown = found, err, 0
	if f := o.finding(); f != nil {
		o.center(f.Service)
	} else if err == nil {
		o.center("")
	}
}

func (o *Origins) center(service string) {
	o.near = o.result.Neighbourhood(service, mappedServices)
	tree := o.near.Tree(true)
	o.list.SetLen(len(tree))
	o.list.To(slices.IndexFunc(tree, func(b explore.Branch) bool { return b.Name == service }))
}

func (o *Origins) finding() *explore.Finding {
	if o.result == nil || len(o.result.Shown()) == 0 {
		return nil
	}
	return &o.result.Shown()[o.shown]
}

// rank returns the index of the first origin in a service, or the largest number. o may be nil.
func (o *Origins) rank(service string) int {
	if o == nil || o.result == nil {
		return math.MaxInt
	}
	i := slices.IndexFunc(o.result.Items, func(f explore.Finding) bool { return f.Service == service })
	return ternary(i < 0, math.MaxInt, i)
}

func (o *Origins) of(service string) *explore.Finding {
	if i := o.rank(service); i < math.MaxInt {
		return &o.result.Items[i]
	}
	return nil
}

func inside(f *explore.Finding) Action {
	return ShowDifferences{Scope: explore.Scope{Service: f.Spans.Service, Operation: f.Spans.Operation}, Origin: f}
}

// HandleKey takes the next step from the origin or from the selected service.
func (o *Origins) HandleKey(key string) (Action, bool) {
	switch f := o.finding(); {
	case f != nil && key == "x":
		return inside(f), true
	case f != nil && (key == ">" || key == "<"):
		if id, err := trace.ParseID(ternary(key == ">", f.After, f.Before).TraceID); err == nil {
			return OpenTrace{ID: id}, true
		}
		return Notify{Text: "the sample has no such trace"}, true
	case f != nil && key == "n":
		o.shown = (o.shown + 1) % len(o.result.Shown())
		o.center(o.finding().Service)
		return nil, true
	case f != nil && key == "y":
		return Copy{What: "origins", Text: o.result.Text()}, true
	case o.result != nil && len(o.near.Nodes) > 0 && (key == "enter" || key == "."):
		selected := o.near.Tree(true)[o.list.Cursor]
		if key == "enter" {
			return ShowOperations{ternary(selected.Outside && selected.From != "", selected.From, selected.Name)}, true
		}
		o.center(selected.Name)
		return nil, true
	}
	return o.handleKey(key)
}

// Hints returns the keys of this screen.
func (o *Origins) Hints() (hints []Hint) {
	if o.finding() != nil {
		hints = []Hint{{"x", "what differs"}, {">", "trace after"}, {"<", "before"}}
	}
	if o.result != nil && len(o.result.Items) > 1 {
		hints = append(hints, Hint{"n", "next origin"})
	}
	if o.result != nil && o.near.Omitted > 0 {
		hints = append(hints, Hint{".", "center"})
	}
	return append(hints, Hint{"enter", "operations"}, Hint{"esc", "back"}, Hint{"d", "range"}, Hint{"y", "copy"})
}

// paragraph draws up to some lines of a text, and returns the canvas below them.
func paragraph(c widget.Canvas, style widget.Style, text string, most int) widget.Canvas {
	lines := widget.Wrap(text, c.W-2)
	shown := min(len(lines), most)
	for y, l := range lines[:shown] {
		c.In(1, y, c.W-2, style, l+ternary(y == shown-1 && shown < len(lines), " "+c.Theme.Glyph.More, ""))
	}
	return c.Below(shown)
}

// lead draws the first origin in a few lines, and returns the canvas below them.
func (o *Origins) lead(c widget.Canvas) widget.Canvas {
	switch {
	case o.err != nil:
		return paragraph(c, c.Theme.Warn, "The origin is unknown: "+tracetree.Line(o.err.Error()), 1)
	case o.result == nil:
		return paragraph(c, c.Theme.Dim, "Searching for the origin of changes"+c.Theme.Glyph.More, 1)
	}
	partial := ternary(o.result.Partial, "PARTIAL: ", "")
	if len(o.result.Items) == 0 {
		return paragraph(c, c.Theme.Dim, partial+o.result.Remark(clock), 2)
	}
	f := &o.result.Items[0]
	return paragraph(paragraph(c, c.Theme.Warn, partial+f.Summary, 2), c.Theme.Text, f.Evidence(clock), 2)
}

// View draws an origin above the tree.
func (o *Origins) View(c widget.Canvas, _ Env) {
	var coverage *explore.Coverage
	subject, t := "Origin", c.Theme
	if o.result != nil {
		coverage = &o.result.Coverage
		if n := len(o.result.Items); n > 0 {
			subject += " " + strconv.Itoa(o.shown+1) + " of " + strconv.Itoa(n) + ": " + o.finding().Service
		}
	}
	c, ok := o.frame(c, subject, coverage, nil)
	if !ok {
		return
	}
	if len(o.result.Items) == 0 {
		c = paragraph(c, t.Strong, o.result.Remark(clock), 5)
	}
	if f := o.finding(); f != nil {
		c = paragraph(c, ternary(o.result.Slowest == nil, t.Warn, t.Text), f.Summary, 4)
		c = paragraph(c, t.Text, f.Evidence(clock), 3)
	}
	if len(o.result.Items) > 0 && len(o.result.Notes) > 0 {
		c = paragraph(c, t.Dim, strings.Join(o.result.Notes, " "), 2)
	}
	remark := count(o.result.Traces, "sampled trace")
	if o.near.Omitted > 0 {
		remark += ", " + count(o.near.Omitted, "service") + " hidden"
	}
	in, tree := c.Box("Calls", remark).Inset(1), o.near.Tree(t.Glyph.SevenBit)
	columns := func(line widget.Canvas, style widget.Style, name, role string, figures ...string) {
		x := min(in.W-31, 70)
		line.In(2, 0, x-3, style, name)
		line.In(x, 0, 8, style, role)
		for i, figure := range figures {
			line.Right(x+8+7*i, 0, 7, style, figure)
		}
	}
	columns(in, t.Dim, "SERVICE", "", "CALLS", "FAILED", "MEDIAN")
	o.list.Draw(in.Below(1), len(tree), func(line widget.Canvas, i int) {
		b := tree[i]
		figures := []string{strconv.Itoa(b.Calls), strconv.Itoa(b.Failed), tracetree.FormatDuration(b.Median)}
		style := ternary(b.Role == explore.OriginRole, t.Bad, ternary(b.Role == "", t.Text, t.Warn))
		columns(line, style, b.Lines+b.Name+ternary(b.Repeated, " (see above)", ""), string(b.Role),
			ternary(b.Calls > 0, figures, nil)...)
	})
}
