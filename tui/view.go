package tui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/widget"
)

// The smallest supported window.
const (
	minWidth  = 60
	minHeight = 20
)

// tabsLine is the line of the tabs.
const tabsLine = 1

// View draws the screen, or returns the previous frame if nothing has changed.
func (m *Model) View() tea.View {
	if m.drawn {
		return m.frame
	}
	v := tea.NewView(m.draw())
	v.AltScreen = true
	v.WindowTitle = "ringctl " + m.session.about.Name
	if shown := m.session.timeline.shown; shown != nil {
		v.WindowTitle = "ringctl " + string(shown.Headline.Verdict) + " " + m.session.about.Name
	}
	if m.mouse {
		v.MouseMode = tea.MouseModeCellMotion
	}
	m.frame, m.drawn = v, true
	return v
}

func (m *Model) draw() string {
	t := m.appearance.theme
	m.canvas = m.canvas.Reuse(m.width, m.height, t)
	c := m.canvas
	if m.tooSmall() {
		screen.Notice(c, t.Warn, fmt.Sprintf("Terminal too small: %dx%d", m.width, m.height),
			fmt.Sprintf("The minimum is %dx%d.", minWidth, minHeight))
		return c.String()
	}
	s := m.session
	m.header(c.Top(1))
	m.tabs(c.Sub(0, tabsLine, c.W, 1))
	c.Rule(2, "")
	m.queriesTab(c)
	if lost := s.timeline.lost; lost != nil && s.timeline.shown != nil {
		c.In(1, 2, c.W-2, t.Bad, " "+t.Glyph.Bad+" "+lost.Error()+" ")
	} else if s.about.Nodes != nil && s.timeline.shown != nil && slices.Contains([]string{"overview", "ring", "instance"}, s.screens.current) {
		m.demoGuide(c.Sub(0, 2, c.W, 1))
	}
	body, footer := c.Sub(0, 3, c.W, c.H-4), c.Sub(0, c.H-1, c.W, 1)
	env := screen.Env{Now: s.timeline.at(m.now), Wide: m.wide}
	if !s.usable() {
		m.waiting(body)
	} else {
		s.screens.pane().View(body, env)
		if s.screens.showsRings() && s.timeline.stale(m.now) {
			body.Dim(t.Faint)
		}
	}
	switch {
	case m.prompt.mode != promptClosed:
		m.prompt.view(footer, body, m.prompt.describeChoice)
	case m.message.text != "" && m.now.Before(m.message.until):
		footer.Text(1, 0, t.Marked, t.Glyph.Pointer)
		footer.In(3, 0, footer.W-4, t.Text, m.message.text)
	default:
		m.hints(footer)
	}
	if m.help.open {
		m.drawHelp(body)
	}
	if s.changes.dialog != nil {
		body.Dim(t.Faint)
		env.Now = m.now // changes are always live
		s.changes.dialog.View(body, env, s.changes.spinner)
	}
	return c.String()
}

func (m *Model) tooSmall() bool { return m.width < minWidth || m.height < minHeight }

// waiting is shown before the first snapshot.
func (m *Model) waiting(c widget.Canvas) {
	t, tl, name := m.appearance.theme, &m.session.timeline, m.session.about.Name
	switch {
	case tl.lost != nil:
		lines := []string{tl.lost.Error()}
		if hint := model.HintOf(tl.lost); hint != "" {
			lines = append(lines, hint)
		}
		lines = append(lines, fmt.Sprintf("Retrying for %s… Press q to quit.", m.now.Sub(tl.lostAt).Truncate(time.Second)))
		screen.Notice(c, t.Bad, t.Glyph.Bad+" Cannot reach "+name, lines...)
	case tl.ended:
		screen.Notice(c, t.Strong, "The recording is empty", "Press q to quit.")
	default:
		screen.Notice(c, t.Strong, "Connecting to "+name+"…")
	}
}

// header draws the name of the cluster, whose view is shown, and its age.
func (m *Model) header(c widget.Canvas) {
	t := m.appearance.theme
	c.Fill(t.Header)
	x := c.Text(1, 0, t.Strong.On(t.Header), "ringctl")
	right, st := m.freshness()
	room := c.W - widget.Width(right) - 3
	x = c.Text(x+2, 0, t.Header, c.Fit(m.session.about.Name, min(max(room/2, 20), 48)-x))
	if m.session.timeline.shown != nil {
		c.In(x, 0, max(room-x, 0), t.Dim.On(t.Header), m.viewSource(room-x))
	}
	c.Text(c.W-widget.Width(right)-1, 0, st.On(t.Header), right)
}

// viewSource describes whose view is shown and how it is read. The least important part
// comes last, where it may be cut off.
func (m *Model) viewSource(room int) string {
	s := m.session
	snap := s.timeline.shown.Snap
	mode, ok := map[model.Mode]string{model.Join: "joined as guest", model.Observe: "observing", model.HTTP: "over HTTP", model.Store: "polling"}[snap.Mode]
	if !ok {
		mode = string(snap.Mode)
	}
	sep := " " + m.appearance.theme.Glyph.Separator + " "
	var state []string
	if draining := s.changes.draining(); draining != "" {
		state = append(state, draining)
	}
	if s.about.ReadOnly != "" {
		state = append(state, "read-only")
	}
	how := mode
	if snap.Note != "" {
		how = snap.Note
	}
	from := "view of " + model.TrimNodeSuffix(snap.From)
	long := sep + strings.Join(append([]string{from, how}, state...), sep)
	if widget.Width(long) <= room {
		return long
	}
	if s.changes.draining() != "" {
		return sep + strings.Join(append(state, mode), sep)
	}
	short := sep + strings.Join(append([]string{mode}, state...), sep)
	if widget.Width(short+sep+from) <= room {
		return short + sep + from
	}
	return short
}

// ageStep is the precision of the age of a live view, so that the screen does not change
// every second.
const ageStep = 5 * time.Second

// freshness describes the age of the view.
func (m *Model) freshness() (string, widget.Style) {
	t, tl := m.appearance.theme, &m.session.timeline
	if tl.shown == nil {
		return t.Glyph.Unknown + " no view", t.Warn
	}
	at := tl.shown.Snap.At
	old := max(tl.shown.Snap.Age(m.now), 0).Truncate(time.Second)
	switch {
	case tl.playing:
		return fmt.Sprintf("%s %s  playing %d of %d", t.Glyph.Pointer, at.Local().Format("15:04:05"), tl.past+1, tl.history.Len()), t.Marked
	case tl.past >= 0:
		return fmt.Sprintf("%s %s  step %d of %d", t.Glyph.Age, at.Local().Format("15:04:05"), tl.past+1, tl.history.Len()), t.Marked
	case tl.recorded:
		return t.Glyph.Age + " recorded " + at.Local().Format("2006-01-02 15:04:05"), t.Marked
	case tl.paused:
		return fmt.Sprintf("paused, %s old", old), t.Marked
	case tl.lost != nil:
		return fmt.Sprintf("%s disconnected, %s old", t.Glyph.Bad, old), t.Bad
	case tl.stale(m.now):
		return fmt.Sprintf("%s stale, %s old", t.Glyph.Warn, old), t.Warn
	default:
		return fmt.Sprintf("%s live, <%s old", t.Glyph.Good, old.Truncate(ageStep)+ageStep), t.Good
	}
}

// tabPosition is the position of a tab in its line.
type tabPosition struct {
	index, x, w int
	title       string // "" if only its number is shown
	counted     bool   // whether its badge is a count after the title, instead of a sign before it
}

// tabPositions places the tabs. In narrow windows they move closer together, and then the longest title is shortened.
// If that is not enough, or a page below a tab needs the room, only the current one has a title.
func (m *Model) tabPositions() []tabPosition {
	place := func(x, between int, title func(name, title string) string) (out []tabPosition, width int) {
		for i, tab := range tabs[:m.session.screens.tabCount()] {
			p := tabPosition{index: i, x: x, w: 1 + between, title: title(tab.name, tab.title)}
			if p.title != "" {
				p.w, p.counted = p.w+1+len(p.title), between > 1
			}
			if (tab.name == "views" || tab.name == "doctor") && between > 1 {
				p.w += between // for the badge
			}
			out, x = append(out, p), x+p.w
		}
		return out, x - between
	}
	room := m.width
	if page := m.page(); page != "" {
		room -= widget.Width(page) + 4
	}
	full := func(_, title string) string { return title }
	short := func(_, title string) string { return strings.Replace(title, "Partitions", "Parts", 1) }
	for _, try := range []struct {
		x, between int
		title      func(name, title string) string
	}{{1, 2, full}, {1, 1, full}, {0, 1, short}} {
		if out, width := place(try.x, try.between, try.title); width <= room {
			return out
		}
	}
	out, _ := place(1, 2, func(name, title string) string {
		if name != m.session.screens.tab() {
			return ""
		}
		return title
	})
	return out
}

// page names the current screen if it has no tab.
func (m *Model) page() string {
	switch s := &m.session.screens; s.current {
	case "instance", "partition":
		return s.current + " " + s.detail.ID()
	case "log":
		return "log " + s.log.Subject().Pod
	case "trace":
		return "trace"
	case "owners", "queries":
		return s.current
	}
	return ""
}

func (m *Model) tabs(c widget.Canvas) {
	t, x := m.appearance.theme, 0
	for _, p := range m.tabPositions() {
		key, st := t.Accent, t.Dim
		if tabs[p.index].name == m.session.screens.tab() {
			key, st = t.Strong, t.Strong.With(widget.Underline)
		}
		x = c.Text(p.x, 0, key, fmt.Sprint(p.index+1))
		end := c.Text(x+1, 0, st, p.title)
		if badge, badgeStyle := m.badge(tabs[p.index].name); p.counted {
			c.Text(end+1, 0, badgeStyle, badge)
		} else if badge != "" { // a count would look like the number of a tab
			c.Text(x, 0, badgeStyle, t.Glyph.Warn)
		}
		x = p.x + p.w
	}
	if page := m.page(); page != "" {
		c.In(x, 0, c.W-x, t.Strong, t.Glyph.Pointer+" "+page)
	}
}

// queriesTab draws the key of the queries after the tabs. Where these fill their line, it goes into the rule below.
func (m *Model) queriesTab(c widget.Canvas) {
	if m.session.queries.source == nil || m.page() != "" {
		return
	}
	const title = " Queries "
	positions := m.tabPositions()
	last := positions[len(positions)-1]
	x := last.x + last.w - 1
	y := tabsLine
	if x+len(" Q"+title)-1 > c.W {
		x = c.W - len(" Q"+title)
		y++
	}
	c.Text(c.Text(x, y, c.Theme.Accent, " Q"), y, c.Theme.Dim, title)
}

// badge returns the number of problems on a screen.
func (m *Model) badge(name string) (string, widget.Style) {
	t, shown := m.appearance.theme, m.session.timeline.shown
	if shown == nil || shown.Poll == nil {
		return "", t.Dim
	}
	n, st := 0, t.Warn
	switch name {
	case "views":
		n = shown.Poll.Disagreeing()
	case "doctor":
		for _, f := range shown.Poll.Findings {
			if f.Severity == model.Critical {
				st = t.Bad
			}
			if f.Severity != model.OK {
				n++
			}
		}
	}
	switch {
	case n == 0:
		return "", st
	case n > 9:
		return "+", st
	}
	return fmt.Sprint(n), st
}

// hints draws the filter and as many keys as fit. The key for help is always shown.
func (m *Model) hints(c widget.Canvas) {
	t, s, x := m.appearance.theme, m.session, 1
	if f := s.screens.pane().Filter(); !f.Empty() {
		x = c.Text(x, 0, t.Marked, "/"+c.Fit(f.String(), c.W/3)) + 2
	}
	var hints []screen.Hint
	switch {
	case s.changes.dialog != nil:
		hints = s.changes.dialog.Hints()
	case !s.usable():
		hints = globalHints
	default:
		hints = append(slices.Clone(s.screens.pane().Hints()), globalHints...)
	}
	if s.about.ReadOnly != "" {
		hints = slices.DeleteFunc(slices.Clone(hints), func(h screen.Hint) bool { return strings.HasSuffix(h.Does, "…") })
	}
	width := func(h screen.Hint) int { return widget.Width(h.Key) + 1 + widget.Width(h.Does) + 2 }
	need := -2
	for _, h := range hints {
		need += width(h)
	}
	if help := slices.Index(hints, globalHints[0]); help >= 0 && x+need > c.W {
		n, room := 0, c.W-x-width(hints[help])
		for n < help && width(hints[n]) <= room {
			room -= width(hints[n])
			n++
		}
		hints = append(slices.Clone(hints[:n]), hints[help])
	}
	for _, h := range hints {
		if x+width(h)-2 > c.W {
			return
		}
		x = c.Text(x, 0, t.Accent, h.Key)
		x = c.Text(x+1, 0, t.Dim, strings.ReplaceAll(h.Does, "…", t.Glyph.More)) + 2
	}
}
