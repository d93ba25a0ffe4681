package screen

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/widget"
)

// maxValueBytes bounds what is shown of one value, because wrapping takes time. A copy of the span has all of it.
const maxValueBytes = 16 << 10

// spanDetails shows the status, attributes, events and links of a span.
type spanDetails struct {
	list widget.List
	// lines are those of span, for a width and a theme.
	lines []line
	span  *tracetree.Span
	width int
	theme *widget.Theme
}

// draw shows the first lines, or with scrolling all of them.
func (d *spanDetails) draw(c widget.Canvas, s *tracetree.Span, scrolling bool) {
	if width := c.W - ternary(scrolling, 6, 4); s != d.span || width != d.width || c.Theme != d.theme {
		if s != d.span {
			d.list.To(0)
		}
		d.span, d.width, d.theme = s, width, c.Theme
		d.describe()
	}
	remark := ""
	if hidden := len(d.lines) - (c.H - 2); hidden > 0 && !scrolling {
		remark = "enter: " + count(hidden, "more line")
	}
	in := c.Box(c.Fit(s.Service+" "+s.Name, c.W-len(remark)-11), remark)
	if scrolling {
		d.list.Draw(in, len(d.lines), func(c widget.Canvas, i int) { c.Spans(2, 0, d.lines[i]...) })
		return
	}
	for y, l := range d.lines[:min(len(d.lines), in.H)] {
		in.Spans(1, y, l...)
	}
}

func (d *spanDetails) describe() {
	t, s, format := d.theme, d.span, tracetree.FormatDuration
	d.lines = nil
	if s.Failed() {
		d.add(t.Bad, t.Glyph.Bad+" error", s.StatusMessage)
	}
	timing := fmt.Sprintf("%s from %s", format(s.Duration), format(s.Offset))
	if s.Critical > 0 {
		timing += fmt.Sprintf(", %s of its own on the critical path", format(s.Critical))
	}
	d.add(t.Dim, s.Kind, timing)
	if s.Skew != 0 {
		d.add(t.Warn, "clock skew", "moved by "+format(s.Skew)+" to fit its caller")
	}
	d.attributes("", s.Attributes)
	for _, e := range s.Events {
		d.add(t.Info, "event at "+format(e.Offset), e.Name)
		d.attributes("  ", e.Attributes)
	}
	for _, l := range s.Links {
		d.add(t.Info, "link", "trace "+l.TraceID+" span "+l.SpanID)
		d.attributes("  ", l.Attributes)
	}
	d.add(t.Info, "span", s.ID+ternary(s.ParentID != "", ", parent "+s.ParentID, "")+ternary(s.Scope != "", ", scope "+s.Scope, ""))
	d.add(t.Info, "resource", "")
	d.attributes("  ", s.Resource)
}

func (d *spanDetails) attributes(indent string, all map[string]any) {
	for _, key := range slices.Sorted(maps.Keys(all)) {
		d.add(d.theme.Accent, indent+key, attributeText(all[key]))
	}
}

// add adds a key with its value: beside it if that fits, and otherwise below.
func (d *spanDetails) add(st widget.Style, key, value string) {
	if len(value) > maxValueBytes {
		value = fmt.Sprintf("%s [%s more]", strings.ToValidUTF8(value[:maxValueBytes], ""), size(len(value)-maxValueBytes))
	}
	head, indent := line{{Style: st, Text: key + " "}}, widget.Width(key)+1
	if indent > d.width/3 && (indent+widget.Width(value) > d.width || strings.Contains(value, "\n")) {
		d.lines, head, indent = append(d.lines, head), nil, 4
	}
	for _, l := range textLines(value, d.width-indent) {
		if head == nil {
			head = line{{Text: strings.Repeat(" ", indent)}}
		}
		d.lines, head = append(d.lines, append(head, widget.Span{Style: d.theme.Text, Text: l})), nil
	}
}

// attributeText returns a string as it is, and other values as JSON.
func attributeText(value any) string {
	if text, ok := value.(string); ok {
		return text
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return err.Error()
	}
	return strings.TrimSpace(b.String())
}
