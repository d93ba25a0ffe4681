package screen

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/humanize"
	"github.com/ringctl/ringctl/internal/shell"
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
}

// Show sets the data to draw.
func (w *WhatIf) Show(s *viewmodel.Scene, _ *viewmodel.Feed) {
	w.scene = s
	if w.ring() == nil && s != nil && len(s.Snap.Rings) > 0 {
		w.key, w.stopped = mainRing(s.Snap.Rings), nil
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

// View draws the instances, the ring without the stopped ones, and the result.
func (w *WhatIf) View(c widget.Canvas, _ Env) {
	ring := w.ring()
	if ring == nil {
		Notice(c, c.Theme.Strong, "no rings yet", "A ring appears here when its first instance registers.")
		return
	}
	if w.result == nil {
		w.result = viewmodel.Simulate(w.scene, w.key, w.stopped)
	}
	w.headline(c.Top(2).Inset(1), ring)
	body := c.Below(2)
	side := mapWidth(body)
	if w.result.Map == nil {
		side = 0
	}
	left := body.Sub(0, 0, body.W-side, body.H)
	h := min(8+2*len(w.result.Partitions), left.H/2)
	w.instances(left.Top(left.H-h), ring)
	w.results(left.Below(left.H - h))
	if side > 0 {
		in := body.Sub(body.W-side, 0, side, body.H).Box("Simulated ring", "")
		after := withoutStopped(ring, w.stopped)
		after.Verdict, _ = w.verdict()
		d := dial{m: w.result.Map, ring: after, scene: w.scene, theme: c.Theme, focus: -1, pointer: -1}
		d.drawShares(in.Top(in.H - legendHeight))
		d.legend(&flow{c: in.Below(in.H - legendHeight).Inset(1)}, false)
	}
}

// withoutStopped returns the ring for drawing, with the stopped instances unhealthy.
func withoutStopped(r *model.Ring, stopped map[string]bool) *model.Ring {
	c := *r
	c.Instances = slices.Clone(r.Instances)
	c.HealthyCount, c.Write, c.Read = 0, nil, nil
	for i := range c.Instances {
		in := &c.Instances[i]
		if stopped[in.ID] {
			in.CountsForWrite, in.Health = false, model.Unhealthy
		}
		if in.Health == model.Healthy {
			c.HealthyCount++
		}
	}
	return &c
}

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
	x = c.In(x+2, 0, 10, t.Zone(w.scene.Zone(in.Zone)), zone(in.Zone))
	sym, name, st := health(t, in.Health)
	x = c.In(x+1, 0, 11, st, sym+" "+name)
	c.In(x+1, 0, c.W-x-1, t.Dim, percent(in.Ownership))
}

// results draws the numbers behind the verdict.
func (w *WhatIf) results(c widget.Canvas) {
	in := c.Box("Result", "").Inset(1)
	r, t := w.result, c.Theme
	about := ternary(r.Exact, "", "about ")
	y := 0
	line := func(st widget.Style, head, text string) {
		in.In(0, y, 14, t.Dim, head)
		in.In(14, y, in.W-14, st, text)
		y++
	}
	if r.Map != nil {
		in.In(0, y, 14, t.Dim, "write quorum")
		x := in.Bar(14, y, max(min(in.W-40, 40), 0), 1-r.Lost/100, ternary(r.Lost > 0, t.Bad, t.Good))
		in.In(x+1, y, in.W-x-1, t.Text, about+percent(100-r.Lost)+" of the keys")
		y++
		line(t.Text, "no margin", about+percent(r.Edge)+" of the keys")
		if r.LostNow > 0 {
			line(t.Warn, "already lost", about+percent(r.LostNow)+" of the keys")
		}
		line(t.Text, "token ranges", fmt.Sprintf("%s of %s lose their quorum", grouped(r.RangesLost), grouped(r.Ranges)))
		line(t.Text, "worst range", strings.Join(r.Worst, ", "))
	} else {
		line(t.Text, "write quorum", "not applicable: this ring stores no keys")
	}
	for _, p := range r.Partitions {
		line(ternary(len(p.Orphaned) > 0, t.Bad, t.Text), "failing", p.Ring+": "+partitionList(p.Orphaned))
		line(ternary(len(p.Last) > 0, t.Warn, t.Text), "no margin", p.Ring+": "+partitionList(p.Last))
	}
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
