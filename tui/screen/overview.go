package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Overview lists every ring with its verdict and explains the selected one.
type Overview struct {
	table
	rings []ringRow
	feed  *viewmodel.Feed
	moved bool // whether the user has moved the cursor; before, it stays on the worst ring
}

// ringRow is an instance ring, a partition ring, a component without a ring, or another key.
type ringRow struct {
	key, name, product string
	verdict            model.Verdict
	problem            string
	ring               *model.Ring
	partitions         *model.PartitionRing
	component          *model.Component
	opaque             *model.Opaque
}

// Show sets the data to draw.
func (o *Overview) Show(s *viewmodel.Scene, f *viewmodel.Feed) {
	o.scene, o.feed = s, f
	o.rings = o.rings[:0]
	if s == nil {
		o.collect()
		return
	}
	for i := range s.Snap.Rings {
		r := &s.Snap.Rings[i]
		o.rings = append(o.rings, ringRow{key: r.Key, name: r.Name, product: r.Product, verdict: r.Verdict, problem: r.Problem, ring: r})
	}
	for i := range s.Snap.PartitionRings {
		r := &s.Snap.PartitionRings[i]
		o.rings = append(o.rings, ringRow{key: r.Key, name: r.Name, product: r.Product, verdict: r.Verdict, problem: r.Problem, partitions: r})
	}
	for i := range s.Snap.Components {
		if c := &s.Snap.Components[i]; !c.Unseen || len(c.Processes) > 0 {
			o.rings = append(o.rings, ringRow{key: c.Name, name: c.Name, verdict: c.Verdict, problem: c.Problem, component: c})
		}
	}
	for i := range s.Snap.Opaque {
		k := &s.Snap.Opaque[i]
		o.rings = append(o.rings, ringRow{key: k.Key, name: k.Key, verdict: model.Unknown, problem: opaqueText(k), opaque: k})
	}
	o.collect()
}

// SetFilter filters the rings.
func (o *Overview) SetFilter(f viewmodel.Filter) { o.filter = f; o.collect() }

func (o *Overview) collect() {
	o.update(len(o.rings), func(i int) string { return o.rings[i].key }, func(i int) bool {
		r := &o.rings[i]
		return o.filter.Match(viewmodel.Field{Name: "ring", Value: r.name}, viewmodel.Field{Name: "id", Value: r.key},
			viewmodel.Field{Name: "state", Value: string(r.verdict)}, viewmodel.Field{Value: r.problem}, viewmodel.Field{Value: r.product})
	}, func(a, b int) int {
		return cmp.Or(o.rings[b].verdict.Rank()-o.rings[a].verdict.Rank(), o.rings[b].weight()-o.rings[a].weight())
	})
	if !o.moved {
		o.list.To(0)
	}
}

// weight sorts partition rings next to the rings that store data.
func (r *ringRow) weight() int {
	switch {
	case r.ring != nil:
		return weight(r.ring)
	case r.partitions != nil:
		return partitionsWeight
	}
	return -1
}

func opaqueText(k *model.Opaque) string {
	if k.Error != "" {
		return "cannot be decoded: " + k.Error
	}
	return "not a ring (codec " + k.Codec + ")"
}

func (o *Overview) selectedRing() *ringRow {
	if i := o.selected(); i >= 0 {
		return &o.rings[i]
	}
	return nil
}

// Click selects the ring at a position on the screen.
func (o *Overview) Click(x, y int) bool {
	hit := o.list.Click(x, y)
	o.moved = o.moved || hit
	return hit
}

// HandleKey moves the cursor and opens rings.
func (o *Overview) HandleKey(key string) (Action, bool) {
	if o.list.HandleKey(key) {
		o.moved = true
		return nil, true
	}
	r := o.selectedRing()
	if r == nil {
		return nil, false
	}
	switch key {
	case "enter":
		return r.open(), true
	case "y":
		return Copy{What: "ring " + r.name, Text: jsonText(r.value())}, true
	}
	return nil, false
}

func (r *ringRow) open() Action {
	if r.opaque != nil || r.component != nil {
		return Notify{Text: r.key + " is not a ring"}
	}
	return Open{Screen: "ring", Ring: r.key}
}

func (r *ringRow) value() any {
	switch {
	case r.partitions != nil:
		return r.partitions
	case r.ring != nil:
		return r.ring
	case r.component != nil:
		return r.component
	}
	return r.opaque
}

// Hints returns the keys of this screen.
func (o *Overview) Hints() []Hint {
	return []Hint{{"enter", "open"}, {"/", "filter"}, {"y", "copy"}}
}

// View draws the screen.
func (o *Overview) View(c widget.Canvas, env Env) {
	if o.scene == nil {
		return
	}
	y := drawHeadline(c.Inset(1), &o.scene.Headline)
	o.summary(c.Below(y).Inset(1))
	body := c.Below(y + 1 + o.stops(c.Below(y+1).Inset(1)))
	listH := min(len(o.rows)+3, max(body.H*3/5, 6))
	if len(o.rows) == 0 {
		listH = body.H
	}
	o.ringTable(body.Top(listH), env)
	below := body.Below(listH)
	if below.H < 4 {
		return
	}
	left := below.W
	if below.W >= 90 {
		left = below.W * 3 / 5
		side := below.Sub(left, 0, below.W-left, below.H)
		if env.hasTraffic() && side.H >= 3*trafficHeight {
			drawTraffic(side.Below(side.H-trafficHeight), env.Traffic)
			side = side.Top(side.H - trafficHeight)
		}
		h := min(max(side.H/2, 5), side.H)
		o.gossip(side.Top(h))
		o.latest(side.Below(h), env)
	}
	o.details(below.Sub(0, 0, left, below.H))
}

// summary draws a line about gossip.
func (o *Overview) summary(c widget.Canvas) {
	s := o.scene.Snap
	parts := []string{count(len(s.Nodes), "gossip node")}
	if n := o.scene.Poll.Disagreeing(); n > 0 {
		parts = append(parts, "members disagree about "+count(n, "ring"))
	} else if o.scene.Poll != nil && len(o.scene.Poll.Views) > 1 {
		parts = append(parts, fmt.Sprintf("all %d views agree", len(o.scene.Poll.Views)))
	}
	if len(s.Products) > 1 {
		parts = append(parts, "keys of several products: "+strings.Join(s.Products, ", "))
	}
	parts = append(parts, size(s.StateBytes)+" of state")
	c.In(0, 0, c.W, c.Theme.Dim, "  "+strings.Join(parts, " "+c.Theme.Glyph.Separator+" "))
}

// shownHandovers bounds their lines, so that the rings stay in view.
const shownHandovers = 3

// stops draws the leases, and the guard's state, handovers and last refusal, and returns the number of lines.
func (o *Overview) stops(c widget.Canvas) (lines int) {
	s := o.scene.Snap
	if text := s.GuardText(); text != "" {
		c.In(0, lines, c.W, c.Theme.Text, "  "+text)
		lines++
	}
	var held []string
	for _, l := range model.MergeEvictions(s.Probes().Leases) {
		held = append(held, l.Holder+" holds "+cmp.Or(model.JoinSome(l.Instances), l.Partition))
	}
	if len(held) > 0 {
		c.In(0, lines, c.W, c.Theme.Text, "  "+strings.Join(held, " "+c.Theme.Glyph.Separator+" "))
		lines++
	}
	handovers := s.Handovers()
	for n, h := range handovers[:min(len(handovers), shownHandovers)] {
		text := h.Text()
		if more := len(handovers) - shownHandovers; more > 0 && n == shownHandovers-1 {
			text = fmt.Sprintf("%d more instances are stopping; ringctl status lists them", more+1)
		}
		c.In(0, lines, c.W, c.Theme.Warn, "  "+text)
		lines++
	}
	if refusal := s.LastRefusal(); refusal != nil {
		c.In(0, lines, c.W, c.Theme.Warn, "  "+refusal.Text(s.At))
		lines++
	}
	return lines
}

var overviewColumns = []column{
	{title: "VERDICT", width: 10, keep: always},
	{title: "RING", width: 14, grow: true, keep: always},
	{title: "HEALTHY", width: 19, keep: 60},
	{title: "ZONES", width: 5, right: true, keep: 40},
	{title: "QUORUM", width: 6, right: true, keep: 50},
	{title: "SPREAD", width: 6, right: true, keep: 30},
	{title: "PROBLEM", width: 14, grow: true, keep: 20},
	{title: "TOKENS", width: 8, right: true, keep: 10, wide: true},
	{title: "KEY", width: 31, keep: 5, wide: true},
}

func (o *Overview) ringTable(c widget.Canvas, env Env) {
	in := c.Box("Rings", count(len(o.rows), "ring")).Inset(1)
	switch {
	case len(o.rows) > 0:
	case o.filter.Empty():
		Notice(in, c.Theme.Strong, "no rings yet", "A ring appears here when its first instance registers.")
		return
	default:
		o.noMatch(in, "ring")
		return
	}
	at := place(overviewColumns, in.W-3, env.Wide || in.W > 180)
	stretch(at, in.W-3, 6)
	heads(in.Sub(2, 0, in.W-2, 1), overviewColumns, at)
	o.list.Draw(in.Below(1), len(o.rows), func(line widget.Canvas, i int) {
		r := &o.rings[o.rows[i]]
		for _, p := range at {
			r.cell(line.Sub(2, 0, line.W-2, 1), p)
		}
	})
}

func (r *ringRow) cell(c widget.Canvas, p placed) {
	t := c.Theme
	switch p.index {
	case 0:
		sym, st := verdict(t, r.verdict)
		c.In(p.x, 0, p.w, st, sym+" "+string(r.verdict))
	case 1:
		c.In(p.x, 0, p.w, t.Strong, r.name)
	case 2:
		r.healthCell(c, p)
	case 3:
		c.Right(p.x, 0, p.w, t.Text, r.zoneCount())
	case 4:
		r.marginCell(c, p)
	case 5:
		c.Right(p.x, 0, p.w, spreadStyle(t, r.spread()), spreadText(r.spread()))
	case 6:
		c.In(p.x, 0, p.w, t.Text, r.problem)
	case 7:
		if r.ring != nil {
			c.Right(p.x, 0, p.w, t.Dim, grouped(r.ring.Tokens))
		}
	case 8:
		c.In(p.x, 0, p.w, t.Dim, r.key)
	}
}

func (r *ringRow) healthCell(c widget.Canvas, p placed) {
	healthy, all := r.counts()
	if r.opaque != nil {
		c.Text(p.x, 0, c.Theme.Faint, "-")
		return
	}
	text := grouped(healthy) + "/" + grouped(all)
	st := ternary(healthy < all, c.Theme.Warn, c.Theme.Good)
	if all > 0 && healthy*2 < all {
		st = c.Theme.Bad
	}
	x := c.Bar(p.x, 0, max(min(9, p.w-1-widget.Width(text)), 0), float64(healthy)/float64(max(all, 1)), st) + 1
	c.In(x, 0, p.x+p.w-x, c.Theme.Text, text)
}

func (r *ringRow) marginCell(c widget.Canvas, p placed) {
	if r.ring == nil || r.ring.Write == nil {
		c.Right(p.x, 0, p.w, c.Theme.Faint, "-")
		return
	}
	q := r.ring.Write
	st := ternary(q.Margin == 0, c.Theme.Warn, c.Theme.Good)
	if q.Margin < 0 || q.Error != "" {
		st = c.Theme.Bad
	}
	c.Right(p.x, 0, p.w, st, margin(q))
}

// counts returns the healthy instances, or the partitions with a healthy owner, and all.
func (r *ringRow) counts() (healthy, all int) {
	switch {
	case r.ring != nil:
		return r.ring.HealthyCount, len(r.ring.Instances)
	case r.component != nil:
		return r.component.HealthyCount, len(r.component.Processes)
	case r.partitions != nil:
		for i := range r.partitions.Partitions {
			if r.partitions.Partitions[i].HealthyOwners > 0 {
				healthy++
			}
		}
		return healthy, len(r.partitions.Partitions)
	}
	return 0, 0
}

func (r *ringRow) zoneCount() string {
	switch {
	case r.ring != nil:
		return fmt.Sprint(len(r.ring.Zones))
	case r.partitions != nil:
		return fmt.Sprint(len(r.partitions.Zones))
	}
	return "-"
}

func (r *ringRow) spread() model.Spread {
	switch {
	case r.ring != nil:
		return r.ring.Spread
	case r.partitions != nil:
		return r.partitions.Spread
	}
	return model.Spread{}
}

func spreadText(s model.Spread) string {
	if s.MaxOverMean == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2fx", s.MaxOverMean)
}

func spreadStyle(t *widget.Theme, s model.Spread) widget.Style {
	switch {
	case s.MaxOverMean == 0:
		return t.Faint
	case s.MaxOverMean > viewmodel.HotAbove:
		return t.Hot
	}
	return t.Text
}

// details explains the selected ring.
func (o *Overview) details(c widget.Canvas) {
	r := o.selectedRing()
	if r == nil {
		c.Box("", "")
		return
	}
	in := c.Box(r.name, r.product).Inset(1)
	y := 0
	for _, p := range slices.Concat(r.problems(), loadProblems(o.scene, r.name)) {
		for i, l := range widget.Wrap(p, in.W-2) {
			if i == 0 {
				in.Text(0, y, in.Theme.Warn, in.Theme.Glyph.Bullet)
			}
			in.Text(2, y, in.Theme.Text, l)
			y++
		}
	}
	if y == 0 {
		sym, st := verdict(in.Theme, r.verdict)
		text := ternary(o.scene.Headline.LimitedTenants > 0, "The ring is healthy; 9 lists tenants", "No action needed")
		if h := &o.scene.Headline; len(h.Stalls) > 0 || h.Refused != "" {
			text = "The ring is healthy; run ringctl doctor"
		}
		in.Spans(0, y, widget.Span{Style: st, Text: sym + " "}, widget.Span{Style: in.Theme.Text, Text: text})
		y++
	}
	for _, l := range r.facts(o.scene) {
		in.In(0, y+1, in.W, in.Theme.Dim, l)
		y++
	}
	if r.ring != nil && in.H > y+3 {
		drawZones(in.Below(y+2), r.ring, o.scene)
	}
}

func (r *ringRow) problems() []string {
	switch {
	case r.ring != nil:
		return r.ring.Problems
	case r.partitions != nil:
		return r.partitions.Problems
	case r.problem == "":
		return nil
	}
	return []string{r.problem}
}

// facts returns the settings behind a verdict.
func (r *ringRow) facts(scene *viewmodel.Scene) []string {
	switch {
	case r.ring != nil:
		return []string{
			fmt.Sprintf("replication factor %d, %s, heartbeat timeout %s", r.ring.ReplicationFactor, ternary(r.ring.ZoneAware, "zone-aware", "not zone-aware"), r.ring.HeartbeatTimeout),
			"states: " + states(r.ring.States) + tombstones(len(r.ring.Tombstones)),
		}
	case r.partitions != nil:
		return []string{
			fmt.Sprintf("%s, instances from %s", count(r.partitions.Owners, "owner"),
				zone(scene.RingName(r.partitions.InstanceRing))),
			"states: " + states(r.partitions.States) + tombstones(r.partitions.Tombstones),
		}
	case r.component != nil:
		lines := []string{"in no ring; requests need one of its processes"}
		for _, p := range r.component.Processes {
			lines = append(lines, p.ID+": "+cmp.Or(p.Evidence, "ready"))
		}
		return lines
	}
	return []string{fmt.Sprintf("codec %s, %s", r.opaque.Codec, size(r.opaque.Bytes))}
}

// drawZones draws a table of a ring's zones.
func drawZones(c widget.Canvas, ring *model.Ring, scene *viewmodel.Scene) {
	t := c.Theme
	c.In(0, 0, c.W, t.Dim, "ZONE        HEALTHY           TOKENS    LEAST    MOST")
	for i := range ring.Zones {
		z := &ring.Zones[i]
		y := i + 1
		c.In(0, y, 10, t.Zone(scene.Zone(z.Name)), zone(z.Name))
		x := c.Bar(12, y, 8, float64(z.Healthy)/float64(max(z.Instances, 1)), ternary(z.Healthy < z.Instances, t.Warn, t.Good))
		c.In(x+1, y, 8, t.Text, fmt.Sprintf("%d/%d", z.Healthy, z.Instances))
		c.Right(28, y, 8, t.Dim, grouped(z.Tokens))
		if z.Tokens > 0 {
			c.Right(37, y, 8, t.Dim, percent(z.Spread.Min))
			c.Right(46, y, 7, t.Dim, percent(z.Spread.Max))
		}
	}
}

// latest draws the newest events below a sparkline of flaps.
func (o *Overview) latest(c widget.Canvas, env Env) {
	in := c.Box("Latest events", "").Inset(1)
	if o.feed == nil || in.H < 2 {
		return
	}
	in.Spark(0, 0, in.W, o.feed.Flaps(env.Now, in.W), in.Theme.Accent)
	n := len(o.feed.Entries)
	if n == 0 {
		in.Text(0, 1, in.Theme.Dim, "no changes yet")
	}
	for y := 1; y < in.H && y <= n; y++ {
		en := &o.feed.Entries[n-y]
		x := in.In(0, y, 9, in.Theme.Dim, clock(en.First))
		text := en.Note
		if text == "" {
			text = transition(in.Theme, en) + en.Subject()
		}
		in.In(x, y, in.W-x, ternary(en.Bad, in.Theme.Warn, in.Theme.Text), text)
	}
}

// gossip summarizes the nodes of the gossip cluster.
func (o *Overview) gossip(c widget.Canvas) {
	s := o.scene.Snap
	in := c.Box("Gossip", count(len(s.Nodes), "node")).Inset(1)
	byState := map[string]int{}
	var listed []model.Node
	for _, m := range s.Nodes {
		byState[m.State]++
		if m.State != "alive" || m.Guest {
			listed = append(listed, m)
		}
	}
	in.In(0, 0, in.W, in.Theme.Text, states(byState))
	in.In(0, 1, in.W, in.Theme.Dim, "as seen by "+s.From)
	for i, m := range listed[:min(len(listed), max(in.H-2, 0))] {
		x := in.In(0, i+2, 14, state(in.Theme, m.State), m.State+ternary(m.Guest, " guest", ""))
		in.In(x, i+2, in.W-x, in.Theme.Text, m.Name+"  "+m.Addr)
	}
}
