package screen

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Detail shows one instance or one partition.
type Detail struct {
	scene       *viewmodel.Scene
	feed        *viewmodel.Feed
	key, id     string
	isPartition bool
	top, lines  int // scroll position and length of the facts
}

// Show sets the data to draw.
func (d *Detail) Show(s *viewmodel.Scene, f *viewmodel.Feed) { d.scene, d.feed = s, f }

// SetSubject selects an instance, or a partition by its number.
func (d *Detail) SetSubject(ring, id string, isPartition bool) {
	d.key, d.id, d.isPartition, d.top = ring, id, isPartition, 0
}

// ID returns the id of the subject.
func (d *Detail) ID() string { return d.id }

// SetFilter does nothing: there is only one subject.
func (d *Detail) SetFilter(viewmodel.Filter) {}

// Filter returns an empty filter.
func (d *Detail) Filter() viewmodel.Filter { return viewmodel.Filter{} }

// Click does nothing: there is no list.
func (d *Detail) Click(int, int) bool { return false }

func (d *Detail) instance() (*model.Ring, *model.Instance) {
	ring, _ := findRing(d.scene, d.key)
	if ring == nil {
		return nil, nil
	}
	in, _ := ring.Instance(d.id)
	return ring, in
}

func (d *Detail) partition() (*model.PartitionRing, *model.Partition) {
	ring := findPartitionRing(d.scene, d.key)
	if ring == nil {
		return nil, nil
	}
	all := client.WithRemoved(ring)
	if at := slices.IndexFunc(all, func(p model.Partition) bool { return partitionID(&p) == d.id }); at >= 0 {
		return ring, &all[at]
	}
	return ring, nil
}

// HandleKey scrolls and proposes changes.
func (d *Detail) HandleKey(key string) (Action, bool) {
	switch key {
	case "j", "down":
		d.top = min(d.top+1, max(d.lines-4, 0))
	case "k", "up":
		d.top = max(d.top-1, 0)
	case "g", "home":
		d.top = 0
	default:
		if d.isPartition {
			return d.partitionKey(key)
		}
		return d.instanceKey(key)
	}
	return nil, true
}

func (d *Detail) instanceKey(key string) (Action, bool) {
	_, in := d.instance()
	if in == nil {
		return nil, false
	}
	switch key {
	case "i":
		return Simulate{Ring: d.key, IDs: []string{d.id}}, true
	case "u":
		return tenantsOf(d.scene, d.key, in), true
	case "l":
		return logOf(in), true
	case "y":
		return Copy{What: d.id, Text: jsonText(in)}, true
	}
	a := instanceChange(key, d.key, d.id, []string{d.id})
	return a, a != nil
}

func (d *Detail) partitionKey(key string) (Action, bool) {
	ring, p := d.partition()
	if p == nil {
		return nil, false
	}
	if a := partitionChange(key, ring, p, []string{d.id}); a != nil {
		return a, true
	}
	if key == "y" {
		return Copy{What: "partition " + d.id, Text: jsonText(p)}, true
	}
	return nil, false
}

// Hints returns the keys of this screen.
func (d *Detail) Hints() []Hint {
	if d.isPartition {
		var changes []Hint
		if ring, p := d.partition(); p != nil {
			changes = partitionHints(d.scene.Snap, ring, p)
		}
		return slices.Concat(changes, []Hint{{"y", "copy"}, {"esc", "back"}})
	}
	hints := slices.Concat(forgetHints, []Hint{{"i", "what if"}, {"y", "copy"}, {"esc", "back"}})
	if ring, _ := d.instance(); ring != nil && ring.Name == "ingester" {
		hints = slices.Insert(hints, 2, jobHints[0], jobHints[2])
	}
	if _, in := d.instance(); in != nil && in.Pod != nil {
		hints = slices.Insert(hints, 0, Hint{"l", "log"})
	}
	return hints
}

// View draws the subject.
func (d *Detail) View(c widget.Canvas, env Env) {
	if d.isPartition {
		d.viewPartition(c, env)
	} else {
		d.viewInstance(c, env)
	}
}

func (d *Detail) viewInstance(c widget.Canvas, env Env) {
	ring, in := d.instance()
	if in == nil {
		d.missing(c, ring)
		return
	}
	sym, name, st := health(c.Theme, in.Health)
	c.Top(1).Inset(1).Spans(0, 0, widget.Span{Style: st.With(widget.Bold), Text: sym + " " + strings.ToUpper(name)},
		widget.Span{Style: c.Theme.Strong, Text: "  " + in.ID}, widget.Span{Style: c.Theme.Dim, Text: "  in " + ring.Name})
	body := c.Below(1)
	left := ternary(body.W >= 100, body.W/2, body.W)
	d.facts(body.Sub(0, 0, left, body.H), instanceFacts(ring, in, env))
	if left < body.W {
		side := body.Sub(left, 0, body.W-left, body.H)
		h := min(len(ring.Instances)/8+9, side.H/2)
		d.views(side.Top(h), in)
		d.events(side.Below(h))
	}
}

// missing explains why the subject is not shown. ring is nil for partitions.
func (d *Detail) missing(c widget.Canvas, ring *model.Ring) {
	reason := "It was removed, or did not exist at the time shown."
	if ring != nil && slices.ContainsFunc(ring.Tombstones, func(t model.Tombstone) bool { return t.ID == d.id }) {
		reason = "It has left the ring. Its tombstone still spreads, so that no member restores the entry."
	}
	Notice(c, c.Theme.Strong, d.id+" is not in "+zone(d.scene.RingName(d.key)), reason, "Press Esc to go back.")
}

// fact is one line of the details.
type fact struct {
	name, value string
	style       func(*widget.Theme) widget.Style
}

func text(t *widget.Theme) widget.Style { return t.Text }
func warn(t *widget.Theme) widget.Style { return t.Warn }
func bad(t *widget.Theme) widget.Style  { return t.Bad }

func instanceFacts(ring *model.Ring, in *model.Instance, env Env) []fact {
	heartbeat, style := fmt.Sprintf("%s ago, timeout %s", since(env.Now, in.Heartbeat), ring.HeartbeatTimeout), bad
	switch in.Health {
	case model.Future:
		heartbeat = age(in.Heartbeat.Sub(env.Now)) + " in the future; later updates are ignored"
	case model.HealthUnknown:
		style = warn
	case model.Healthy, model.CatchingUp:
		style = text
	case model.Unhealthy, model.NoInstance:
	}
	counts := ternary(in.CountsForWrite, "writes", "no writes") + ", " + ternary(in.CountsForRead, "reads", "no reads")
	owns := "a copy of " + percent(in.EffectiveOwnership) + " of all keys"
	if mean := ring.MeanOwnership(in); mean > 0 {
		owns += fmt.Sprintf(", %.2fx the mean", in.EffectiveOwnership/mean)
	}
	out := []fact{
		{"state", in.State, func(t *widget.Theme) widget.Style { return state(t, in.State) }},
		{"health", string(in.Health) + ": " + in.Evidence, style},
		{"heartbeat", heartbeat, text},
		{"counts for", counts, ternary(in.CountsForWrite, text, warn)},
		{"address", in.Addr, text},
		{"zone", zone(in.Zone), text},
		{"tokens", humanize.Integer(in.Tokens), text},
		{"owns", owns, text},
		{"registered", since(env.Now, in.Registered) + " ago", text},
		{"read-only", ternary(in.ReadOnly, "yes, for "+since(env.Now, in.ReadOnlySince), "no"), ternary(in.ReadOnly, warn, text)},
	}
	if p := in.Pod; p != nil {
		st := ternary(p.Status == "Running", text, bad)
		out = append(out, fact{"pod", p.Name + ", " + p.Status + ", " + count(p.Restarts, "restart"), st}, fact{"node", p.Node, text})
		if p.LastExit != nil {
			out = append(out, fact{"last exit", p.LastExitText(env.Now), warn})
		}
	}
	for i, t := range in.TokenValues[:min(len(in.TokenValues), 6)] {
		out = append(out, fact{ternary(i == 0, "first tokens", ""), fmt.Sprintf("%08x  %d", t, t), text})
	}
	return out
}

func (d *Detail) facts(c widget.Canvas, facts []fact) {
	in := c.Box("Details", "").Inset(1)
	d.lines = len(facts)
	d.top = min(d.top, max(len(facts)-in.H, 0))
	for i, f := range facts[d.top:min(d.top+in.H, len(facts))] {
		in.In(0, i, 13, c.Theme.Dim, f.name)
		in.In(14, i, in.W-14, f.style(c.Theme), f.value)
	}
}

// views shows how each member sees the instance.
func (d *Detail) views(c widget.Canvas, in *model.Instance) {
	box := c.Box("As seen by other members", "").Inset(1)
	if d.scene.Poll == nil || len(d.scene.Poll.Views) == 0 {
		box.Text(0, 0, c.Theme.Dim, "no other views yet")
		return
	}
	groups, y := d.groupViews(), 0
	for i, g := range groups {
		x := box.Text(0, y, ternary(g.sees == in.State+", "+string(in.Health), c.Theme.Text, c.Theme.Warn), g.sees)
		box.In(x+2, y, box.W-x-2, c.Theme.Dim, count(len(g.members), "member"))
		room := max(box.H-y-2*(len(groups)-i)+1, 1) // each group needs a line, and one for names
		for _, l := range widget.Wrap(humanize.List(g.members, 2*room), box.W-2) {
			if room--; room < 0 {
				break
			}
			y++
			box.In(2, y, box.W-2, c.Theme.Dim, l)
		}
		y++
	}
}

// viewGroup is a group of members that see the instance in the same way.
type viewGroup struct {
	sees    string
	members []string
}

func (d *Detail) groupViews() []viewGroup {
	var groups []viewGroup
	for _, v := range d.scene.Poll.Views {
		sees := "missing"
		if r, ok := v.Ring(d.key); ok {
			if x, ok := r.Instance(d.id); ok {
				sees = x.State + ", " + string(x.Health)
			}
		}
		at := slices.IndexFunc(groups, func(g viewGroup) bool { return g.sees == sees })
		if at < 0 {
			at = len(groups)
			groups = append(groups, viewGroup{sees: sees})
		}
		groups[at].members = append(groups[at].members, v.From)
	}
	return groups
}

// events lists the newest events of the instance.
func (d *Detail) events(c widget.Canvas) {
	box := c.Box("Events", "").Inset(1)
	if d.feed == nil {
		return
	}
	y := 0
	for i := len(d.feed.Entries) - 1; i >= 0 && y < box.H; i-- {
		en := &d.feed.Entries[i]
		if en.Key != d.key || !slices.Contains(en.IDs, d.id) {
			continue
		}
		x := box.In(0, y, 9, c.Theme.Dim, clock(en.First))
		box.In(x, y, box.W-x, ternary(en.Bad, c.Theme.Warn, c.Theme.Text), kindText(en.Kind)+" "+transition(c.Theme, en))
		y++
	}
	if y == 0 {
		box.Text(0, 0, c.Theme.Dim, "none since the dashboard started")
	}
}

func (d *Detail) viewPartition(c widget.Canvas, env Env) {
	ring, p := d.partition()
	if p == nil {
		d.missing(c, nil)
		return
	}
	drawVerdict(c, p.Verdict, "partition "+d.id+" of "+ring.Name, stateName(p)+ternary(p.Since.IsZero(), "",
		" for "+since(env.Now, p.Since)))
	l := newLife(c.Theme, d.scene, d.feed, ring, p, env.Now)
	l.inFull = true
	in := l.box(c.Below(1))
	lines := l.lines(in.W, math.MaxInt)
	d.lines = len(lines)
	d.top = min(d.top, max(len(lines)-in.H, 0))
	drawLines(in, lines[d.top:])
}
