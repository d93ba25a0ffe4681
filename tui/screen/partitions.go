package screen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Partitions shows one partition ring: a strip with one letter per partition, and a
// table with the owners in each zone.
type Partitions struct {
	table
	ordering
	key   string
	marks map[int32]bool
}

// partitionOrders are the ways to sort partitions, by column.
var partitionOrders = []func(a, b *model.Partition) int{
	func(a, b *model.Partition) int { return int(a.ID) - int(b.ID) },
	func(a, b *model.Partition) int { return strings.Compare(a.State, b.State) },
	func(a, b *model.Partition) int { return b.Since.Compare(a.Since) },
	func(a, b *model.Partition) int { return a.HealthyOwners - b.HealthyOwners },
	func(a, b *model.Partition) int { return sign(b.Traffic - a.Traffic) },
}

// Show sets the data to draw.
func (p *Partitions) Show(s *viewmodel.Scene, _ *viewmodel.Feed) {
	p.scene = s
	if p.ring() == nil && s != nil && len(s.Snap.PartitionRings) > 0 {
		p.key = s.Snap.PartitionRings[0].Key
	}
	p.collect()
}

// SetRing selects the partition ring by key.
func (p *Partitions) SetRing(key string) {
	if key != p.key {
		p.key, p.marks = key, nil
		p.list.To(0)
	}
	p.collect()
}

// Key returns the key of the selected partition ring.
func (p *Partitions) Key() string { return p.key }

// SetFilter filters the partitions.
func (p *Partitions) SetFilter(f viewmodel.Filter) { p.filter = f; p.collect() }

func (p *Partitions) ring() *model.PartitionRing { return findPartitionRing(p.scene, p.key) }

func findPartitionRing(s *viewmodel.Scene, key string) *model.PartitionRing {
	if s == nil {
		return nil
	}
	for i := range s.Snap.PartitionRings {
		if s.Snap.PartitionRings[i].Key == key {
			return &s.Snap.PartitionRings[i]
		}
	}
	return nil
}

func (p *Partitions) collect() {
	var all []model.Partition
	if ring := p.ring(); ring != nil {
		all = ring.Partitions
	}
	p.update(len(all), func(i int) string { return strconv.Itoa(int(all[i].ID)) }, func(i int) bool { return p.matches(&all[i]) },
		func(a, b int) int { return p.apply(partitionOrders[p.order](&all[a], &all[b])) })
}

func (p *Partitions) matches(part *model.Partition) bool {
	if p.filter.Empty() {
		return true
	}
	fields := []viewmodel.Field{{Name: "id", Value: strconv.Itoa(int(part.ID))}, {Name: "state", Value: part.State}, {Value: part.Problem}}
	if part.Locked {
		fields = append(fields, viewmodel.Field{Name: "state", Value: "locked"})
	}
	for i := range part.Owners {
		o := &part.Owners[i]
		fields = append(fields, viewmodel.Field{Name: "owner", Value: o.ID}, viewmodel.Field{Name: "zone", Value: o.Zone},
			viewmodel.Field{Name: "health", Value: string(o.Health)})
	}
	return p.filter.Match(fields...)
}

// markedOr returns the marked partitions, or the given one if there are none.
func (p *Partitions) markedOr(id int32) []string {
	var out []string
	for _, part := range p.ring().Partitions {
		if p.marks[part.ID] {
			out = append(out, strconv.Itoa(int(part.ID)))
		}
	}
	if out == nil {
		return []string{strconv.Itoa(int(id))}
	}
	return out
}

// HandleKey moves, sorts, marks and proposes changes.
func (p *Partitions) HandleKey(key string) (Action, bool) {
	switch {
	case p.list.HandleKey(key):
	case p.handleKey(key, len(partitionOrders)):
		p.collect()
	case key == "n" || key == "N":
		if p.scene != nil && len(p.scene.Snap.PartitionRings) > 0 {
			var keys []string
			for i := range p.scene.Snap.PartitionRings {
				keys = append(keys, p.scene.Snap.PartitionRings[i].Key)
			}
			p.SetRing(neighbor(keys, p.key, key == "n"))
		}
	default:
		i := p.selected()
		if i < 0 {
			return nil, false
		}
		return p.partitionKey(key, &p.ring().Partitions[i])
	}
	return nil, true
}

// changeKeys are the keys that propose a change of a partition.
var changeKeys = map[string]client.Action{
	"A": client.Activate,
	"I": client.Deactivate,
	"L": client.Lock,
	"U": client.Unlock,
	"X": client.RemovePartition,
	"D": client.Drain,
}

func (p *Partitions) partitionKey(key string, part *model.Partition) (Action, bool) {
	if action, ok := changeKeys[key]; ok {
		return Propose{NewChange(action, p.key, p.markedOr(part.ID)...)}, true
	}
	id := strconv.Itoa(int(part.ID))
	switch key {
	case "space", " ":
		toggle(&p.marks, part.ID)
		p.list.Move(1)
		return nil, true
	case "enter":
		return Open{Screen: "partition", Ring: p.key, ID: id}, true
	case "y":
		return Copy{What: "partition " + id, Text: jsonText(part)}, true
	}
	return nil, false
}

// Hints returns the keys of this screen.
func (p *Partitions) Hints() []Hint {
	return []Hint{{"enter", "details"}, {"space", "mark"}, {"A", "activate…"}, {"I", "deactivate…"}, {"L U", "lock, unlock…"}, {"D", "drain…"}, {"X", "remove…"}, {"s", "sort"}}
}

// View draws the strip and the table.
func (p *Partitions) View(c widget.Canvas, env Env) {
	ring := p.ring()
	switch {
	case ring != nil:
	case p.scene != nil && len(p.scene.Snap.PartitionRings) == 0:
		Notice(c, c.Theme.Strong, "no partition ring", "This cluster writes to instances directly. A partition ring appears here when a partitioned write path is in use.")
		return
	default:
		Notice(c, c.Theme.Strong, "partition ring "+p.key+" no longer exists", "Press n for the next one, 1 for the overview.")
		return
	}
	sym, st := verdict(c.Theme, ring.Verdict)
	head := c.Top(1).Inset(1)
	x := head.Text(0, 0, st.With(widget.Bold), sym+" "+string(ring.Verdict))
	x = head.Text(x+2, 0, c.Theme.Strong, ring.Name)
	text := ring.Problem
	if ring.Verdict == model.OK {
		text = fmt.Sprintf("%s, each with a healthy owner in %s", states(ring.States), count(len(ring.Zones), "zone"))
	}
	head.In(x+2, 0, head.W-x-2, c.Theme.Text, text)
	body := c.Below(1)
	h := p.strip(body, ring)
	p.owners(body.Below(h), ring, env)
}

// letter returns the state of a partition as one letter.
func letter(t *widget.Theme, part *model.Partition) (string, widget.Style) {
	switch {
	case part.HealthyOwners == 0 && part.State != "PENDING":
		return "x", t.Bad
	case part.Verdict == model.Critical || part.Verdict == model.Warning:
		return strings.ToUpper(part.State[:min(len(part.State), 1)]), t.Warn
	case part.State == "ACTIVE":
		return "A", t.Good
	case part.State == "INACTIVE":
		return "I", t.Dim
	case part.State == "PENDING":
		return "P", t.Info
	}
	return "?", t.Unknown
}

// strip draws one letter per partition on at most four lines, and returns its height.
// If there are too many partitions, each letter is the worst of several.
func (p *Partitions) strip(c widget.Canvas, ring *model.PartitionRing) int {
	n := len(ring.Partitions)
	if n == 0 || c.H < 12 {
		return 0
	}
	w := c.W - 4
	per := (n + 4*w - 1) / (4 * w)
	letters := (n + per - 1) / per
	lines := (letters + w - 1) / w
	remark := "A active  I inactive  P pending  x no owner"
	if per > 1 {
		remark = fmt.Sprintf("worst of %d each  ", per) + remark
	}
	in := c.Top(lines+2).Box(count(n, "partition"), remark).Inset(1)
	cursor := p.selected()
	for i := range letters {
		text, st := letter(c.Theme, worstPartition(ring.Partitions[i*per:min((i+1)*per, n)]))
		if cursor >= 0 && i == cursor/per {
			st = st.With(widget.Reverse)
		}
		in.Text(i%w, i/w, st, text)
	}
	return lines + 2
}

func worstPartition(parts []model.Partition) *model.Partition {
	worst := &parts[0]
	for i := range parts[1:] {
		p := &parts[i+1]
		if p.Verdict.Rank() > worst.Verdict.Rank() || p.Verdict == worst.Verdict && p.HealthyOwners < worst.HealthyOwners {
			worst = p
		}
	}
	return worst
}

// firstZone is the index of the first zone column.
const firstZone = 5

// Zones share the width that the columns shown always leave, at least leastZone each.
const (
	alwaysShown = 5 + 11 + 6 + 3*gap
	leastZone   = 10
)

func (p *Partitions) columns(ring *model.PartitionRing, room int) []column {
	most := 26
	if n := len(ring.Zones); n > 0 {
		most = min(most, max((room-alwaysShown+gap)/n-gap, leastZone))
	}
	cols := []column{
		{title: "PART", width: 5, right: true, keep: always},
		{title: "STATE", width: 11, keep: always},
		{title: "AGE", width: 7, right: true, keep: 50},
		{title: "OWNERS", width: 6, right: true, keep: 90},
		{title: "TRAFFIC", width: 7, right: true, keep: 55}, // before AGE, so that it stands beside the load
	}
	for n, z := range ring.Zones {
		w := max(widget.Width(zone(z)), leastZone)
		for i := range ring.Partitions[:min(len(ring.Partitions), 32)] {
			for _, o := range ring.Partitions[i].Owners {
				if o.Zone == z {
					w = max(w, widget.Width(o.Instance)+2)
				}
			}
		}
		cols = append(cols, column{title: zone(z), width: min(w, most), keep: 89 - min(n, 28)})
	}
	cols = append(cols, column{title: "PROBLEM", width: 20, grow: true, keep: 20})
	cols[p.order].sorted = p.direction()
	return cols
}

// owners draws the table.
func (p *Partitions) owners(c widget.Canvas, ring *model.PartitionRing, env Env) {
	remark := count(len(p.rows), "partition") + " in " + count(len(ring.Zones), "zone") + ", timeout " + age(time.Duration(ring.HeartbeatTimeout))
	if len(p.marks) > 0 {
		remark = fmt.Sprintf("%d marked of %s", len(p.marks), remark)
	}
	in := c.Box("Owners", remark).Inset(1)
	switch {
	case len(p.rows) > 0:
	case len(ring.Partitions) == 0:
		Notice(in, c.Theme.Strong, "no partitions", "The ring exists, but it has no partition yet.")
		return
	default:
		p.noMatch(in, "partition")
		return
	}
	cols := p.columns(ring, in.W-4)
	loads := loadColumns(p.scene, p.key)
	cols = slices.Insert(cols, firstZone, loads...)
	at := place(cols, in.W-4, env.Wide || in.W > 120)
	stretch(at, in.W-4, len(cols)-1)
	heads(in.Sub(3, 0, in.W-3, 1), cols, at)
	for _, pl := range at { // zone titles have the colors of the zones
		if z := pl.index - firstZone - len(loads); z >= 0 && z < len(ring.Zones) {
			in.In(3+pl.x, 0, pl.w, in.Theme.Zone(p.scene.Zone(ring.Zones[z])), zone(ring.Zones[z]))
		}
	}
	p.list.Draw(in.Below(1), len(p.rows), func(line widget.Canvas, i int) {
		part := &ring.Partitions[p.rows[i]]
		for _, pl := range at {
			cells, n := line.Sub(3, 0, line.W-3, 1), pl.index-firstZone
			if n >= 0 && n < len(loads) {
				loadCell(cells, pl, n, p.scene, p.key, strconv.Itoa(int(part.ID)))
				continue
			}
			pl.index -= ternary(n < 0, 0, len(loads))
			partitionCell(cells, pl, part, ring.Zones, env)
		}
		if p.marks[part.ID] {
			line.Text(1, 0, c.Theme.Marked, c.Theme.Glyph.Mark)
		}
	})
}

func partitionCell(c widget.Canvas, pl placed, part *model.Partition, zones []string, env Env) {
	t := c.Theme
	switch pl.index {
	case 0:
		c.Right(pl.x, 0, pl.w, t.Strong, strconv.Itoa(int(part.ID)))
	case 1:
		x := c.In(pl.x, 0, widget.Width(part.State)+1, state(t, part.State), part.State)
		if part.Locked {
			c.In(x, 0, pl.w-(x-pl.x), t.Unknown, t.Glyph.Lock)
		}
	case 2:
		c.Right(pl.x, 0, pl.w, t.Dim, since(env.Now, part.Since))
	case 3:
		st := ternary(part.HealthyOwners < len(part.Owners), t.Warn, t.Text)
		if part.HealthyOwners == 0 {
			st = t.Bad
		}
		c.Right(pl.x, 0, pl.w, st, fmt.Sprintf("%d/%d", part.HealthyOwners, len(part.Owners)))
	case 4:
		c.Right(pl.x, 0, pl.w, t.Dim, percent(part.Traffic))
	default:
		if z := pl.index - firstZone; z < len(zones) {
			ownersCell(c, pl, part, zones[z])
		} else {
			c.In(pl.x, 0, pl.w, t.Text, part.Problem)
		}
	}
}

// ownersCell draws the owners in one zone; there is usually one.
func ownersCell(c widget.Canvas, pl placed, part *model.Partition, zoneName string) {
	var owners []*model.Owner
	for i := range part.Owners {
		if part.Owners[i].Zone == zoneName {
			owners = append(owners, &part.Owners[i])
		}
	}
	if len(owners) == 0 {
		c.In(pl.x, 0, pl.w, c.Theme.Faint, "- none")
		return
	}
	sym, _, st := health(c.Theme, owners[0].Health)
	more := ""
	if len(owners) > 1 {
		more = fmt.Sprintf(" +%d", len(owners)-1)
	}
	c.Text(pl.x, 0, st, sym)
	x := c.Text(pl.x+2, 0, c.Theme.Text, c.FitEnd(owners[0].Instance, pl.w-2-len(more))) // the end of a name is more distinctive
	c.In(x, 0, len(more), c.Theme.Warn, more)
}
