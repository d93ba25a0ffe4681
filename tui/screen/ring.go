package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/load"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Ring shows the instances of one ring as a table, and the ring as a drawing.
type Ring struct {
	table
	ordering
	key    string
	marks  map[string]bool
	widest int
	// onMap is true if the drawing has the focus. In token order, keys then move its pointer, whose position is slot.
	onMap, byToken bool
	slot           int
}

// ringOrders are the ways to sort instances, each with its column.
var ringOrders = []struct {
	column  int
	compare func(a, b *model.Instance) int
}{
	{0, func(a, b *model.Instance) int { return natural(a.ID, b.ID) }},
	{1, func(a, b *model.Instance) int { return strings.Compare(a.Zone, b.Zone) }},
	{2, func(a, b *model.Instance) int { return strings.Compare(a.State, b.State) }},
	{3, func(a, b *model.Instance) int { return healthRank(b.Health) - healthRank(a.Health) }},
	{4, func(a, b *model.Instance) int { return a.Heartbeat.Compare(b.Heartbeat) }},
	{5, func(a, b *model.Instance) int { return sign(b.Ownership - a.Ownership) }},
}

func healthRank(h model.Health) int {
	switch h {
	case model.Healthy:
		return 0
	case model.Future, model.HealthUnknown:
		return 1
	default:
		return 2
	}
}

// Show sets the data to draw.
func (r *Ring) Show(s *viewmodel.Scene, _ *viewmodel.Feed) {
	r.scene = s
	if r.ring() == nil && s != nil && len(s.Snap.Rings) > 0 {
		r.key = mainRing(s.Snap.Rings)
	}
	r.collect()
}

// mainRing returns the key of the ring that stores the most data.
func mainRing(rings []model.Ring) string {
	return slices.MaxFunc(rings, func(a, b model.Ring) int { return cmp.Or(weight(&a)-weight(&b), strings.Compare(b.Key, a.Key)) }).Key
}

// partitionsWeight is the weight of partition rings.
const partitionsWeight = 2 << 20

// weight orders rings by importance: first those that store data, then those that
// distribute work, then those that only list instances.
func weight(r *model.Ring) int {
	switch {
	case r.Tokens == 0:
		return len(r.Instances)
	case r.Write == nil || r.ReplicationFactor <= 1:
		return partitionsWeight/2 + len(r.Instances)
	default:
		return partitionsWeight + 1 + len(r.Instances)
	}
}

// SetRing selects the ring by key.
func (r *Ring) SetRing(key string) {
	if key != r.key {
		r.key, r.marks, r.slot = key, nil, 0
		r.list.To(0)
	}
	r.collect()
}

// Key returns the key of the selected ring.
func (r *Ring) Key() string { return r.key }

// SetFilter filters the instances.
func (r *Ring) SetFilter(f viewmodel.Filter) { r.filter = f; r.collect() }

func (r *Ring) ring() *model.Ring {
	ring, _ := findRing(r.scene, r.key)
	return ring
}

// findRing returns the ring with this key and its drawing; both can be nil.
func findRing(s *viewmodel.Scene, key string) (*model.Ring, *viewmodel.Map) {
	if s == nil {
		return nil, nil
	}
	for i := range s.Snap.Rings {
		if s.Snap.Rings[i].Key == key {
			return &s.Snap.Rings[i], s.Maps[i]
		}
	}
	return nil, nil
}

func ringKeys(s *viewmodel.Scene) []string {
	var out []string
	for i := range s.Snap.Rings {
		out = append(out, s.Snap.Rings[i].Key)
	}
	return out
}

func (r *Ring) collect() {
	var instances []model.Instance
	if ring := r.ring(); ring != nil {
		instances = ring.Instances
	}
	r.order %= r.orders()
	r.updateInstances(instances, func(a, b int) int {
		if r.order == len(ringOrders) {
			rate := func(i int) *float64 { return r.scene.Load.Member(r.key, instances[i].ID).Rate }
			return r.apply(load.Descending(rate(a), rate(b)))
		}
		return r.apply(ringOrders[r.order].compare(&instances[a], &instances[b]))
	})
	r.widest = 0
	for _, id := range r.ids {
		r.widest = max(r.widest, widget.Width(id))
	}
}

// orders returns the number of ways to sort: the ringOrders, and then by load if that is measured.
func (r *Ring) orders() int { return len(ringOrders) + min(len(loadColumns(r.scene, r.key)), 1) }

// updateInstances is update for a list of instances.
func (t *table) updateInstances(all []model.Instance, compare func(a, b int) int) {
	t.update(len(all), func(i int) string { return all[i].ID }, func(i int) bool {
		in := &all[i]
		return t.filter.Match(viewmodel.Field{Name: "id", Value: in.ID}, viewmodel.Field{Name: "zone", Value: in.Zone},
			viewmodel.Field{Name: "state", Value: in.State}, viewmodel.Field{Name: "health", Value: string(in.Health)},
			viewmodel.Field{Name: "addr", Value: in.Addr})
	}, compare)
}

// markedOr returns the marked instances, or the given one if there are none.
func (r *Ring) markedOr(id string) []string {
	var ids []string
	for _, in := range r.ring().Instances {
		if r.marks[in.ID] {
			ids = append(ids, in.ID)
		}
	}
	if ids == nil {
		return []string{id}
	}
	return ids
}

// HandleKey moves, sorts, marks and proposes changes.
func (r *Ring) HandleKey(key string) (Action, bool) {
	if r.onMap && r.byToken {
		if a, done := r.mapKey(key); done {
			return a, true
		}
	}
	switch {
	case r.list.HandleKey(key):
	case r.handleKey(key, r.orders()):
		r.collect()
	case key == "m", key == "esc" && r.onMap:
		r.onMap = !r.onMap
	case key == "o":
		r.byToken = !r.byToken
		r.onMap = r.byToken
	case key == "n" || key == "N":
		if r.scene != nil && len(r.scene.Snap.Rings) > 0 {
			r.SetRing(neighbor(ringKeys(r.scene), r.key, key == "n"))
		}
	default:
		i := r.selected()
		if i < 0 {
			return nil, false
		}
		a, done := r.instanceKey(key, &r.ring().Instances[i])
		if done && a == nil { // marked: continue with the next one
			r.list.Move(1)
		}
		return a, done
	}
	return nil, true
}

// instanceKey handles the keys that apply to an instance.
func (r *Ring) instanceKey(key string, in *model.Instance) (Action, bool) {
	switch key {
	case "space", " ":
		toggle(&r.marks, in.ID)
		return nil, true
	case "a":
		r.toggleZone(in.Zone)
		return Notify{Text: count(len(r.marks), "instance") + " marked"}, true
	case "enter":
		return Open{Screen: "instance", Ring: r.key, ID: in.ID}, true
	case "y":
		return Copy{What: in.ID, Text: jsonText(in)}, true
	case "i":
		return Simulate{Ring: r.key, IDs: r.markedOr(in.ID)}, true
	case "u":
		return tenantsOf(r.scene, r.key, in), true
	case "l":
		return logOf(in), true
	case "D":
		return Propose{NewChange(client.Forget, r.key, r.markedOr(in.ID)...)}, true
	}
	a := jobOf(key, r.key, in.ID)
	return a, a != nil
}

// toggleZone marks the instances of a zone, or removes their marks if all have one.
func (r *Ring) toggleZone(zone string) {
	all := r.ring().Instances
	mark := slices.ContainsFunc(all, func(in model.Instance) bool { return in.Zone == zone && !r.marks[in.ID] })
	for _, in := range all {
		if in.Zone == zone && r.marks[in.ID] != mark {
			toggle(&r.marks, in.ID)
		}
	}
}

// Chosen returns the instances that a key applies to: the marked ones, or else the one at the pointer or the selected one.
func (r *Ring) Chosen() []string {
	switch ring, m := findRing(r.scene, r.key); {
	case m != nil && r.onMap && r.byToken:
		return r.markedOr(ring.Instances[m.Explain(r.slot).Owner].ID)
	case r.selected() >= 0:
		return r.markedOr(ring.Instances[r.selected()].ID)
	}
	return nil
}

// mapKey handles keys while the pointer is on the drawing. They apply to the owner of
// the arc, because the selected row can be out of sight.
func (r *Ring) mapKey(key string) (Action, bool) {
	ring, m := findRing(r.scene, r.key)
	if m == nil {
		return nil, false
	}
	switch key {
	case "l", "right":
		r.slot = (r.slot + 1) % viewmodel.Slots
	case "h", "left":
		r.slot = (r.slot + viewmodel.Slots - 1) % viewmodel.Slots
	case "L", "shift+right":
		r.slot = m.Next(r.slot, 1)
	case "H", "shift+left":
		r.slot = m.Next(r.slot, -1)
	case "n", "N":
		r.slot = m.NextWeak(r.slot, key == "n")
	default:
		return r.instanceKey(key, &ring.Instances[m.Explain(r.slot).Owner])
	}
	return nil, true
}

// Hints returns the keys of this screen.
func (r *Ring) Hints() []Hint {
	if r.onMap && r.byToken {
		return []Hint{{"h l", "turn"}, {"H L", "next owner"}, {"n", "next weak arc"}, {"enter", "owner"}, {"o", "by owners"},
			{"m", "table"}, {"D", "forget owner…"}}
	}
	hints := []Hint{{"enter", "details"}, {"m", ternary(r.onMap, "table", "drawing")}, {"o", ternary(r.byToken, "by owners", "tokens")},
		{"i", "what if"}, {"D", "forget…"}, {"n", "next ring"}, {"space", "mark"}, {"a", "mark zone"}, {"s", "sort"}}
	if ring := r.ring(); ring != nil && ring.Name == "ingester" {
		hints = slices.Insert(hints, 5, jobHints...)
	}
	if r.scene != nil && r.scene.Load.Ring(r.key) != nil {
		hints = slices.Insert(hints, 1, Hint{"u", "tenants"})
	}
	if r.hasPods() {
		hints = slices.Insert(hints, 1, Hint{"l", "log"})
	}
	return hints
}

// hasPods reports whether the pods of the instances are known.
func (r *Ring) hasPods() bool {
	ring := r.ring()
	return ring != nil && slices.ContainsFunc(ring.Instances, func(in model.Instance) bool { return in.Pod != nil })
}

// View draws the table and, if there is room, the drawing beside it.
func (r *Ring) View(c widget.Canvas, env Env) {
	ring, m := findRing(r.scene, r.key)
	if ring == nil {
		r.missing(c)
		return
	}
	sym, st := verdict(c.Theme, ring.Verdict)
	head := c.Top(1).Inset(1)
	x := head.Text(0, 0, st.With(widget.Bold), sym+" "+string(ring.Verdict))
	x = head.Text(x+2, 0, c.Theme.Strong, ring.Name)
	head.In(x+2, 0, head.W-x-2, c.Theme.Text, ternary(ring.Verdict == model.OK, quorumText(ring), ring.Problem))

	body := c.Below(1)
	side := min(mapWidth(body), max(body.W-r.tableWidth(ring), minMapWidth))
	switch {
	case m != nil && side > 0 && (r.byToken || !r.onMap):
		left := body.Sub(0, 0, body.W-side, body.H)
		if h := len(ring.Zones) + 3; left.H-h > len(r.rows)+3 && h < 12 {
			drawZones(left.Below(left.H-h).Box("Zones", count(len(ring.Zones), "zone")).Inset(1), ring, r.scene)
			left = left.Top(left.H - h)
		}
		if env.hasTraffic() && left.H-trafficHeight > len(r.rows)+3 {
			drawTraffic(left.Below(left.H-trafficHeight), env.Traffic)
			left = left.Top(left.H - trafficHeight)
		}
		r.instances(left, ring, env)
		r.drawing(body.Sub(body.W-side, 0, side, body.H), ring, m)
	case m != nil && r.onMap:
		r.drawing(body, ring, m)
	default:
		if rows := stripRows(ring); m != nil && len(rows) > 0 && body.H-len(rows)-2 >= len(ring.Instances)+3 {
			box := body.Below(body.H-len(rows)-2).Box("Owners", "! at risk, X no quorum")
			r.dial(c.Theme, ring, m).drawStrips(box.Inset(1), rows)
			body = body.Top(body.H - len(rows) - 2)
		}
		r.instances(body, ring, env)
	}
}

// minMapWidth is the width that the drawing keeps beside a table with long names.
const minMapWidth = 38

// tableWidth returns the width that the table needs up to the ownership and the load.
func (r *Ring) tableWidth(ring *model.Ring) int {
	const frame = 8
	width := frame - gap
	for _, c := range append(r.columns(ring)[:firstLoad], loadColumns(r.scene, r.key)...) {
		width += c.width + gap
	}
	return width
}

// columns returns the columns with the widths of the names in a ring.
func (r *Ring) columns(ring *model.Ring) []column {
	cols := slices.Clone(instanceColumns)
	cols[0].width = min(max(cols[0].width, r.widest), 34)
	for _, z := range ring.Zones {
		cols[1].width = min(max(cols[1].width, widget.Width(z.Name)), 14)
	}
	return cols
}

// mapWidth returns the width of the drawing beside the table, or 0 without room.
func mapWidth(c widget.Canvas) int {
	if c.W < 118 || c.H < 16 {
		return 0
	}
	return min(2*(c.H-8)+6, c.W-76, 84)
}

func (r *Ring) missing(c widget.Canvas) {
	if r.scene != nil && len(r.scene.Snap.Rings) == 0 {
		Notice(c, c.Theme.Strong, "no rings yet", "A ring appears here when its first instance registers.")
		return
	}
	Notice(c, c.Theme.Strong, "ring "+r.key+" no longer exists", "Press n for the next ring, 1 for the overview.")
}

// quorumText describes how many failures the ring tolerates.
func quorumText(ring *model.Ring) string {
	q := ring.Write
	switch {
	case q == nil && ring.Tokens > 0 && len(ring.Instances) == 1:
		return "one instance does all the work"
	case q == nil && ring.Tokens > 0:
		return count(len(ring.Instances), "instance") + " share the work; keys are not replicated"
	case q == nil:
		return count(len(ring.Instances), "instance") + "; this ring stores no keys"
	case q.Error != "":
		return "quorum unknown: " + q.Error
	case q.Margin < 0:
		return percent(q.Without) + " of the keys have no write quorum"
	case q.Margin == 0:
		return "all keys have a write quorum, but one more failure can break it"
	case q.ZoneMargin > 0:
		return "all keys have a write quorum; " + count(q.ZoneMargin, "more zone") + " can fail"
	default:
		return "all keys have a write quorum; " + count(q.Margin, "more instance") + " can fail"
	}
}

// firstLoad is the index at which the columns of the load are inserted.
const firstLoad = 6

var instanceColumns = []column{
	{title: "INSTANCE", width: 12, keep: always}, // widened to the longest id
	{title: "ZONE", width: 4, keep: 70},          // widened to the longest name
	{title: "STATE", width: 8, keep: 90},
	{title: "HEALTH", width: 11, keep: always},
	{title: "HEARTBEAT", width: 9, right: true, keep: 80},
	{title: "OWNS", width: 12, keep: 60},
	{title: "TOKENS", width: 6, right: true, keep: 20},
	{title: "ADDRESS", width: 21, grow: true, keep: 10, wide: true},
	{title: "REGISTERED", width: 10, right: true, keep: 5, wide: true},
	{title: "POD", width: 18, grow: true, keep: 65}, // the last one, because it is omitted outside Kubernetes
}

// instances draws the table.
func (r *Ring) instances(c widget.Canvas, ring *model.Ring, env Env) {
	remark := count(len(ring.Instances), "instance")
	if len(r.rows) < len(ring.Instances) {
		remark = fmt.Sprintf("%d of %s", len(r.rows), remark)
	}
	remark += ", timeout " + age(time.Duration(ring.HeartbeatTimeout))
	if len(r.marks) > 0 {
		remark = fmt.Sprintf("%d marked of %s", len(r.marks), remark)
	}
	in := c.Box("Instances of "+ring.Name, remark).Inset(1)
	switch {
	case len(r.rows) > 0:
	case len(ring.Instances) == 0:
		Notice(in, c.Theme.Strong, "the ring is empty", "All instances have left"+tombstones(len(ring.Tombstones))+".")
		return
	default:
		r.noMatch(in, "instance")
		return
	}
	cols := r.columns(ring)
	if last := len(cols) - 1; !r.hasPods() {
		cols = cols[:last]
	} else if slices.ContainsFunc(ring.Instances, func(in model.Instance) bool { return in.Pod != nil && podTrouble(in.Pod, env.Now) }) {
		cols[last].keep = always - 1
	}
	if slices.ContainsFunc(ring.Instances, func(in model.Instance) bool { return in.ReadOnly }) {
		cols[5].keep = 85 // only its ownership shows that an instance is read-only
	}
	loads, by := loadColumns(r.scene, r.key), firstLoad
	if len(loads) > 0 && in.W < 96 { // the heartbeat and the bar make room, so that the load stands beside the ownership
		cols[4].keep, cols[5].keep, cols[5].width = 50, max(cols[5].keep, 75), len("read-only")
	}
	cols = slices.Insert(cols, firstLoad, loads...)
	if r.order < len(ringOrders) {
		by = ringOrders[r.order].column
	}
	sorted := &cols[by]
	sorted.sorted, sorted.width = r.direction(), max(sorted.width, len(sorted.title)+1)
	at := place(cols, in.W-4, env.Wide || in.W > 104)
	heads(in.Sub(3, 0, in.W-3, 1), cols, at)
	r.list.Draw(in.Below(1), len(r.rows), func(line widget.Canvas, i int) {
		inst := &ring.Instances[r.rows[i]]
		for _, p := range at {
			cells, n := line.Sub(3, 0, line.W-3, 1), p.index-firstLoad
			if n >= 0 && n < len(loads) {
				loadCell(cells, p, n, r.scene, r.key, inst.ID)
				continue
			}
			p.index -= ternary(n < 0, 0, len(loads))
			r.cell(cells, p, inst, ring, env)
		}
		if r.marks[inst.ID] {
			line.Text(1, 0, c.Theme.Marked, c.Theme.Glyph.Mark)
		}
	})
}

func (r *Ring) cell(c widget.Canvas, p placed, in *model.Instance, ring *model.Ring, env Env) {
	t := c.Theme
	switch p.index {
	case 0:
		c.In(p.x, 0, p.w, t.Strong, in.ID)
	case 1:
		c.In(p.x, 0, p.w, t.Zone(r.scene.Zone(in.Zone)), zone(in.Zone))
	case 2:
		c.In(p.x, 0, p.w, state(t, in.State), in.State)
	case 3:
		sym, name, st := health(t, in.Health)
		c.In(p.x, 0, p.w, st, sym+" "+name)
	case 4:
		c.Right(p.x, 0, p.w, t.Dim, since(env.Now, in.Heartbeat))
	case 5:
		ownsCell(c, p, in, ring)
	case 6:
		c.Right(p.x, 0, p.w, t.Dim, grouped(in.Tokens))
	case 7:
		c.In(p.x, 0, p.w, t.Dim, in.Addr)
	case 8:
		c.Right(p.x, 0, p.w, t.Dim, since(env.Now, in.Registered))
	case 9:
		if in.Pod != nil {
			st, text := podText(t, in.Pod, env.Now)
			c.In(p.x, 0, p.w, st, text)
		}
	}
}

// recentExit bounds the age of process exits that the table shows.
const recentExit = 24 * time.Hour

func podTrouble(p *model.Pod, now time.Time) bool {
	return p.Status != "Running" || p.LastExit != nil && now.Sub(p.LastExit.At) < recentExit
}

// podText describes a pod by what is wrong with it.
func podText(t *widget.Theme, p *model.Pod, now time.Time) (widget.Style, string) {
	switch {
	case p.Status != "Running":
		return t.Bad, p.Status
	case podTrouble(p, now):
		return t.Warn, p.LastExitText(now)
	}
	return t.Dim, "running, " + count(p.Restarts, "restart")
}

// zoneMean returns the mean ownership in the zone of an instance.
func zoneMean(ring *model.Ring, in *model.Instance) float64 {
	for i := range ring.Zones {
		if ring.Zones[i].Name == in.Zone {
			return ring.Zones[i].Spread.Mean
		}
	}
	return ring.Spread.Mean
}

// ownsCell draws ownership as a bar. A full bar is twice the mean.
func ownsCell(c widget.Canvas, p placed, in *model.Instance, ring *model.Ring) {
	if in.ReadOnly {
		c.In(p.x, 0, p.w, c.Theme.Info, ternary(in.Drained(), "drained", "read-only"))
		return
	}
	if in.Tokens == 0 {
		c.Text(p.x, 0, c.Theme.Faint, "-")
		return
	}
	mean := zoneMean(ring, in)
	st, text := c.Theme.Accent, percent(in.Ownership)
	if mean > 0 && in.Ownership > viewmodel.HotAbove*mean {
		st = c.Theme.Warn
		text += c.Theme.Glyph.Up
	}
	if p.w < instanceColumns[5].width {
		c.In(p.x, 0, p.w, c.Theme.Text, text)
		return
	}
	c.Bar(p.x, 0, 5, in.Ownership/(2*max(mean, 0.001)), st)
	c.In(p.x+6, 0, p.w-6, c.Theme.Text, text)
}
