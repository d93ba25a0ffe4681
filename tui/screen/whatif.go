package screen

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/shell"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// WhatIf simulates stopping instances of a ring.
type WhatIf struct {
	// Flags select the cluster in the equivalent command.
	Flags []string
	table
	key     string
	stopped map[string]bool
	// result is the simulation for the current scene; nil until it is needed.
	result *viewmodel.Impact
	after  *tracks.Picture // belongs to result
}

// Show sets the data to draw.
func (w *WhatIf) Show(s *viewmodel.Scene, _ *viewmodel.Feed) {
	w.scene = s
	if w.ring() == nil && s != nil && len(s.Snap.Rings) > 0 {
		w.key = mainRing(s)
		w.stopped = nil
	}
	w.collect()
}

// SetRing selects the ring by key, and the instances that are stopped.
func (w *WhatIf) SetRing(key string, stopped []string) {
	if key != w.key || stopped != nil {
		w.stopped = nil
		for _, id := range stopped {
			toggle(&w.stopped, id)
		}
	}
	w.key = key
	w.collect()
}

// SetFilter filters the instances.
func (w *WhatIf) SetFilter(f viewmodel.Filter) { w.filter = f; w.collect() }

func (w *WhatIf) ring() *model.Ring {
	ring, _ := findRing(w.scene, w.key)
	return ring
}

func (w *WhatIf) collect() {
	var all []model.Instance
	if ring := w.ring(); ring != nil {
		all = ring.Instances
		maps.DeleteFunc(w.stopped, func(id string, _ bool) bool { _, ok := ring.Instance(id); return !ok })
	}
	w.updateInstances(all, func(a, b int) int {
		return cmp.Or(strings.Compare(all[a].Zone, all[b].Zone), natural(all[a].ID, all[b].ID))
	})
	w.result = nil
}

// HandleKey stops and starts instances in the simulation.
func (w *WhatIf) HandleKey(key string) (Action, bool) {
	if w.list.HandleKey(key) {
		return nil, true
	}
	ring, i := w.ring(), w.selected()
	if i < 0 {
		return nil, false
	}
	in := &ring.Instances[i]
	switch key {
	case "space", " ":
		toggle(&w.stopped, in.ID)
		w.list.Move(1)
	case "a":
		w.toggleZone(ring, in.Zone)
	case "backspace":
		w.stopped = nil
	case "enter":
		return Open{Screen: "instance", Ring: w.key, ID: in.ID}, true
	case "y":
		return Copy{What: "command", Text: w.command(ring)}, true
	case "n", "N":
		w.SetRing(neighbor(ringKeys(w.scene), w.key, key == "n"), nil)
	default:
		return nil, false
	}
	w.result = nil
	return nil, true
}

// toggleZone stops all instances of a zone, or starts them if all are stopped.
func (w *WhatIf) toggleZone(ring *model.Ring, name string) {
	var running, all []string
	for _, in := range ring.Instances {
		if in.Zone == name {
			all = append(all, in.ID)
			if !w.stopped[in.ID] {
				running = append(running, in.ID)
			}
		}
	}
	if running == nil {
		running = all
	}
	for _, id := range running {
		toggle(&w.stopped, id)
	}
}

// command returns the equivalent ringctl command.
func (w *WhatIf) command(ring *model.Ring) string {
	ids := w.stoppedIDs(ring)
	if len(ids) == 0 {
		return model.OnCluster(w.Flags, shell.Join("ringctl", "explain", "quorum", ring.Name))
	}
	return model.OnCluster(w.Flags, shell.Join(append([]string{"ringctl", "can-stop"}, ids...)...))
}

func (w *WhatIf) stoppedIDs(ring *model.Ring) []string {
	var ids []string
	for _, in := range ring.Instances {
		if w.stopped[in.ID] {
			ids = append(ids, in.ID)
		}
	}
	return ids
}

// Hints returns the keys of this screen.
func (w *WhatIf) Hints() []Hint {
	return []Hint{{"space", "stop/start"}, {"a", "whole zone"}, {"backspace", "reset"},
		{"n", "next ring"}, {"y", "copy command"}}
}

// View draws the instances, the ring with and without the stopped ones, and the result.
func (w *WhatIf) View(c widget.Canvas, _ Env) {
	ring := w.ring()
	if ring == nil {
		Notice(c, c.Theme.Strong, "no rings yet", "A ring appears here when its first instance registers.")
		return
	}
	now := newPicture(c.Theme, w.scene, w.key)
	if w.result == nil {
		w.result = viewmodel.Simulate(w.scene, w.key, w.stopped)
		if now != nil {
			w.after = now.Stopping(w.stopped)
		}
	}
	w.headline(c.Top(2).Inset(1), ring)
	body := c.Below(2)
	results := w.resultLines(c.Theme, body.W)
	panels := []panel{
		{least: boxEdges + 3, want: boxEdges + len(w.rows), grows: true,
			draw: func(c widget.Canvas) { w.instances(c, ring) }},
		{least: boxEdges + len(results), want: boxEdges + len(results), rank: 2,
			draw: func(c widget.Canvas) { drawLines(c.Box("Result", "").Inset(1), w.resultLines(c.Theme, c.W)) }},
	}
	if now == nil {
		drawStack(body, panels...)
		return
	}
	after := *now
	after.Picture = w.after
	if side := min(body.W-whatIfWidth, body.H+besideWidth+16); now.fitsCircle(min(body.H-2*boxEdges, side-besideWidth-6)) {
		right := body.Sub(body.W-side, 0, side, body.H)
		now.draw(right.Top(right.H/2).Box("Now", "").Inset(1), append(now.Missing(), now.CopiesFact())...)
		after.draw(right.Below(right.H/2).Box("After", "simulated").Inset(1), append(after.Missing(), after.CopiesFact())...)
		drawStack(body.Sub(0, 0, body.W-side, body.H), panels...)
		return
	}
	drawStack(body, slices.Insert(panels, 1, now.bandsPanel("Now", "", body.W, 1),
		after.bandsPanel("After", "simulated", body.W, 0))...)
}

// whatIfWidth is the width that the list keeps beside the circles.
const whatIfWidth = 62

func (w *WhatIf) verdict() (model.Verdict, string) {
	r := w.result
	orphaned, last := 0, 0
	for _, p := range r.Partitions {
		orphaned, last = orphaned+len(p.Orphaned), last+len(p.Last)
	}
	var lost []string
	if r.Lost > 0 {
		lost = append(lost, percent(r.Lost)+" of the keys would have no write quorum")
	}
	if orphaned > 0 {
		lost = append(lost, count(orphaned, "partition")+" would have too few owners")
	}
	switch {
	case r.Objection != "" && len(lost) > 0:
		return model.Critical, strings.Join(lost, ", ")
	case r.Objection != "":
		return model.Critical, r.Objection
	case r.Limit != "":
		return model.Warning, r.Limit
	case r.Edge > 0:
		return model.Warning, "all keys keep a write quorum, but " + percent(r.Edge) + " of them tolerate no further failure"
	case last > 0:
		return model.Warning, count(last, "partition") + " would tolerate no further failure"
	}
	return model.OK, "all keys keep a write quorum and tolerate another failure"
}

func (w *WhatIf) headline(c widget.Canvas, ring *model.Ring) {
	v, text := w.verdict()
	sym, st := verdict(c.Theme, v)
	title := map[model.Verdict]string{model.OK: "SAFE", model.Warning: "NO MARGIN", model.Critical: "NOT SAFE"}[v]
	if v == model.Warning && w.result.Limit != "" {
		title = "AT A COST"
	}
	x := c.Text(0, 0, st.With(widget.Bold), sym+" "+title)
	c.In(x+2, 0, c.W-x-2, c.Theme.Strong, text)
	subject := "  Press Space to stop an instance in the simulation, a for a whole zone."
	if ids := w.stoppedIDs(ring); len(ids) > 0 {
		subject = "  Simulation: " + humanize.List(ids, 4) + " stopped. Nothing is changed."
	}
	c.In(0, 1, c.W, c.Theme.Dim, subject)
}

func (w *WhatIf) instances(c widget.Canvas, ring *model.Ring) {
	in := c.Box("Instances of "+ring.Name, fmt.Sprintf("%d of %d stopped", len(w.stopped), len(ring.Instances))).Inset(1)
	if len(w.rows) == 0 {
		w.noMatch(in, "instance")
		return
	}
	idW := 12
	for _, id := range w.ids {
		idW = max(idW, widget.Width(id))
	}
	w.list.Draw(in, len(w.rows), func(line widget.Canvas, i int) {
		w.instance(line, &ring.Instances[w.rows[i]], min(idW, max(in.W-36, 12)))
	})
}

func (w *WhatIf) instance(c widget.Canvas, in *model.Instance, idW int) {
	t := c.Theme
	box, boxStyle, nameStyle := "[ ]", t.Dim, t.Strong
	if w.stopped[in.ID] {
		box, boxStyle, nameStyle = "["+t.Glyph.Bad+"]", t.Bad, t.Faint.With(widget.Strike)
	}
	x := c.Text(2, 0, boxStyle, box)
	x = c.In(x+1, 0, idW, nameStyle, in.ID)
	x = c.In(x+2, 0, ternary(c.W < 70, 7, 10), t.Zone(w.scene.Zone(in.Zone)), zone(in.Zone))
	sym, name, st := health(t, in.Health)
	x = c.In(x+1, 0, 11, st, sym+" "+name)
	c.In(x+1, 0, c.W-x-1, t.Dim, ternary(in.Tokens == 0, "", "owns "+percent(in.EffectiveOwnership)))
}

// resultLines returns the numbers behind the verdict, for a box of a width.
func (w *WhatIf) resultLines(t *widget.Theme, width int) (out []line) {
	r := w.result
	about := ternary(r.Exact, "", "about ")
	add := func(st widget.Style, head, text string) {
		out = append(out, clip(t, line{{Style: t.Dim, Text: fmt.Sprintf("%-14s", head)}, {Style: st, Text: text}},
			width-boxSides))
	}
	if r.Map != nil {
		add(ternary(r.Lost > 0, t.Bad, t.Good), "write quorum", about+percent(100-r.Lost)+" of the keys")
		add(t.Text, "no margin", about+percent(r.Edge)+" of the keys")
	}
	if r.LostNow > 0 {
		add(t.Warn, "already lost", about+percent(r.LostNow)+" of the keys")
	}
	if r.RangesLost > 0 {
		add(t.Text, "token ranges", fmt.Sprintf("%s of %s lose their quorum", humanize.Integer(r.RangesLost),
			humanize.Integer(r.Ranges)))
		add(t.Text, "worst range", strings.Join(r.Worst, ", "))
	}
	for _, p := range r.Partitions {
		add(ternary(len(p.Orphaned) > 0, t.Bad, t.Text), "failing", p.Ring+": "+partitionList(p.Orphaned))
		add(ternary(len(p.Last) > 0, t.Warn, t.Text), "no margin", p.Ring+": "+partitionList(p.Last))
	}
	if len(out) == 0 {
		add(t.Text, "write quorum", "not applicable: this ring stores no keys")
	}
	return out
}

func partitionList(ids []int32) string {
	if len(ids) == 0 {
		return "none"
	}
	text := make([]string, len(ids))
	for i, id := range ids {
		text[i] = strconv.Itoa(int(id))
	}
	return humanize.List(text, 12)
}
