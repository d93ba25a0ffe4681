package screen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Events lists events, the latest at the bottom, below a sparkline of flaps.
type Events struct {
	table
	feed *viewmodel.Feed
	// detached is true if the cursor was moved away from the latest event.
	detached bool
}

// Travel shows the rings as they were at a time. Ring is the key of the ring to show, or "" for all.
type Travel struct {
	At   time.Time
	Ring string
}

func (Travel) isAction() {}

// Show sets the data to draw.
func (e *Events) Show(s *viewmodel.Scene, f *viewmodel.Feed) {
	e.scene, e.feed = s, f
	e.collect()
}

// SetFilter filters the entries.
func (e *Events) SetFilter(f viewmodel.Filter) { e.filter = f; e.collect() }

func (e *Events) collect() {
	if e.feed == nil {
		return
	}
	all := e.feed.Entries
	e.update(len(all), func(i int) string { return strconv.Itoa(e.feed.Dropped + i) }, func(i int) bool {
		en := &all[i]
		if e.filter.Empty() { // a filter also finds the details
			return !e.scene.IsDetail(en)
		}
		return e.filter.Match(viewmodel.Field{Name: "kind", Value: string(en.Kind)}, viewmodel.Field{Name: "ring", Value: en.Key},
			viewmodel.Field{Name: "id", Value: strings.Join(en.IDs, " ")}, viewmodel.Field{Name: "state", Value: en.To}, viewmodel.Field{Value: en.Note})
	}, nil)
	if !e.detached {
		e.list.To(len(e.rows) - 1)
	}
}

// Click selects the event at a position on the screen.
func (e *Events) Click(x, y int) bool {
	hit := e.list.Click(x, y)
	e.detached = e.list.Cursor < len(e.rows)-1
	return hit
}

// HandleKey moves the cursor. At the latest event, the list follows new ones.
func (e *Events) HandleKey(key string) (Action, bool) {
	if e.list.HandleKey(key) {
		e.detached = e.list.Cursor < len(e.rows)-1
		return nil, true
	}
	i := e.selected()
	if i < 0 {
		return nil, false
	}
	en := &e.feed.Entries[i]
	switch {
	case key == "v":
		return Travel{At: en.Last, Ring: en.Key}, true
	case key == "y":
		return Copy{What: "event", Text: jsonText(en)}, true
	case key == "enter" && en.Kind == model.ProcessChanged:
		for i := range e.scene.Processes {
			if p := &e.scene.Processes[i]; p.ID == en.IDs[0] {
				return openProcess(p), true
			}
		}
	case key == "enter" && en.Key != "" && len(en.IDs) > 0 && strings.HasPrefix(string(en.Kind), "instance"):
		return Open{Screen: "instance", Ring: en.Key, ID: en.IDs[0]}, true
	case key == "enter" && en.Key != "":
		return Open{Screen: "ring", Ring: en.Key}, true
	}
	return nil, key == "enter"
}

// Hints returns the keys of this screen.
func (e *Events) Hints() []Hint {
	return []Hint{{"enter", "open"}, {"v", "view that moment"}, {"G", "follow"}, {"[ ]", "step in time"}, {"/", "filter"},
		{"y", "copy"}}
}

// View draws the sparkline and the events.
func (e *Events) View(c widget.Canvas, env Env) {
	if e.feed == nil {
		return
	}
	e.headline(c.Top(3).Inset(1), env)
	remark := count(len(e.rows), "event")
	if e.feed.Dropped > 0 {
		remark += fmt.Sprintf(", %d older ones removed", e.feed.Dropped)
	}
	in := c.Below(3).Box("Events", remark+ternary(e.detached, "", ", following")).Inset(1)
	switch {
	case len(e.rows) > 0:
		if c.W < wideEvents {
			in = e.selectedInFull(in)
		}
		e.list.Draw(in, len(e.rows), func(line widget.Canvas, i int) { e.entry(line, &e.feed.Entries[e.rows[i]], env) })
	case !e.filter.Empty():
		e.noMatch(in, "event")
	default:
		Notice(in, c.Theme.Strong, "no changes yet", "Changes of processes and partitions appear here.")
	}
}

// headline draws the sparkline of flaps with its scale.
func (e *Events) headline(c widget.Canvas, env Env) {
	t := c.Theme
	w := min(c.W-2, 120)
	recent := 0
	for _, n := range e.feed.Flaps(env.Now, int(time.Minute/viewmodel.FlapSlot)) {
		recent += n
	}
	sym, st, title := t.Glyph.Good, t.Good, "STABLE"
	switch {
	case recent > 12:
		sym, st, title = t.Glyph.Bad, t.Bad, "UNSTABLE"
	case recent > 0:
		sym, st, title = t.Glyph.Warn, t.Warn, "CHANGING"
	}
	x := c.Text(0, 0, st.With(widget.Bold), sym+" "+title)
	c.In(x+2, 0, c.W-x-2, t.Strong, fmt.Sprintf("%s in the last minute, %d in total", count(recent, "state change"), e.feed.Total))
	c.Spark(0, 1, w, e.feed.Flaps(env.Now, w), t.Accent)
	c.In(0, 2, w, t.Faint, age(time.Duration(w)*viewmodel.FlapSlot)+" ago")
	c.Right(0, 2, w, t.Faint, "now")
}

func (e *Events) entry(c widget.Canvas, en *viewmodel.Entry, env Env) {
	t, x := c.Theme, 2
	if env.Now.Sub(e.feed.Entries[0].First) > 12*time.Hour { // the time alone would be ambiguous
		x = c.In(x, 0, 4, t.Dim, en.First.Local().Format("Mon"))
	}
	x = c.In(x, 0, 9, t.Dim, clock(en.First))
	st := ternary(en.Bad, t.Warn, t.Info)
	x = c.In(x, 0, 2, st, ternary(en.Bad, t.Glyph.Warn, t.Glyph.Bullet))
	if en.Note != "" {
		c.In(x, 0, c.W-x, t.Strong, en.Note)
		return
	}
	if c.W+5 < wideEvents { // the names come first, because the end may be cut off
		x = c.Text(x, 0, t.Text, c.Fit(e.subject(en)+"  "+transition(t, en), c.W-x))
		c.In(x, 0, c.W-x, t.Dim, e.origin(en))
		return
	}
	x = c.In(x, 0, 20, st, kindText(en.Kind))
	x = c.In(x+1, 0, 20, t.Dim, e.scene.RingName(en.Key))
	c.In(x+1, 0, c.W-x-1, t.Text, transition(t, en)+e.subject(en))
}

// wideEvents is the width from which kind and ring have columns of their own.
const wideEvents = 110

func (e *Events) subject(en *viewmodel.Entry) string {
	text := subjectOf(e.scene, en)
	if en.Count > 1 {
		text = count(en.Count, ternary(en.Flapping, "change", "time")) + ": " + text
		if d := en.Last.Sub(en.First); d >= time.Second {
			text += ", within " + age(d)
		}
	}
	return text
}

// origin names the kind of an event and its ring.
func (e *Events) origin(en *viewmodel.Entry) string {
	return kindText(en.Kind) + ternary(en.Key != "" && len(en.IDs) > 0, " in "+e.scene.RingName(en.Key), "")
}

// selectedInFull draws the selected event without cuts at the bottom, and returns the canvas above it.
func (e *Events) selectedInFull(c widget.Canvas) widget.Canvas {
	const height = 3
	en := &e.feed.Entries[e.rows[e.list.Cursor]]
	text := en.Note
	if text == "" {
		text = e.subject(en) + ": " + transition(c.Theme, en) + "(" + e.origin(en) + ")"
	}
	c.Rule(c.H-height, "")
	for y, l := range widget.Wrap(text, c.W) {
		c.Text(0, c.H-height+1+y, c.Theme.Strong, l)
	}
	return c.Top(c.H - height)
}

// transition returns the old and new value, followed by a space for the subject.
func transition(t *widget.Theme, en *viewmodel.Entry) string {
	switch {
	case en.Flapping:
		return en.From + " " + t.Glyph.Both + " " + en.To + "  "
	case en.From != "" && en.To != "":
		return strings.Join(slices.Concat([]string{en.From}, en.Via, []string{en.To}), " "+t.Glyph.Right+" ") + "  "
	case en.To != "":
		return en.To + "  "
	}
	return ""
}

func kindText(k model.EventKind) string { return strings.ReplaceAll(string(k), "-", " ") }

// subjectOf names what an entry is about. The number of a partition alone would say nothing.
func subjectOf(s *viewmodel.Scene, en *viewmodel.Entry) string {
	switch en.Kind {
	case model.PartitionAdded, model.PartitionGone, model.PartitionState, model.PartitionLock:
		return humanize.Noun(len(en.IDs), "partition") + " " + en.Subject()
	default:
		return ternary(len(en.IDs) == 0, s.RingName(en.Key), en.Subject())
	}
}

// happenings say what a kind of event does to its subject, where the old and the new value do not.
var happenings = map[model.EventKind]string{
	model.RingAppeared: "appeared", model.RingVanished: "vanished", model.InstanceJoined: "joined",
	model.InstanceGone: "left the ring", model.InstanceResurrected: "returned after its removal",
	model.InstanceAddr: "address", model.InstanceZone: "zone", model.InstanceTokens: "tokens",
	model.InstanceReadOnly: "read-only", model.PartitionAdded: "added", model.PartitionGone: "removed",
	model.PartitionOwnerAdded: "became an owner", model.PartitionOwnerGone: "is no longer an owner",
	model.PartitionOwnerHealth: "as an owner", model.NodeJoined: "joined gossip", model.NodeGone: "left gossip",
	model.NodeStateChanged: "in gossip",
}

// describe returns an entry in one line that is understood without the columns of the Events screen.
func describe(t *widget.Theme, s *viewmodel.Scene, en *viewmodel.Entry) string {
	text := strings.TrimSpace(subjectOf(s, en) + " " + happenings[en.Kind])
	if change := strings.TrimSpace(transition(t, en)); change != "" {
		return text + ": " + change
	}
	return text
}
