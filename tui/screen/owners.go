package screen

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Owners shows the instances that a trace is written to, in each ring that stores spans.
type Owners struct {
	scene   *viewmodel.Scene
	subject ShowOwners
	// rows are found when they are needed, because that takes long in large rings. found is the scene that they are from.
	rows  []owner
	found *viewmodel.Scene
	list  widget.List
}

// owner is one replica of a trace. It has no ID if its ring has none for the trace.
type owner struct {
	model.Replica
	place *model.Placement
	// ring and instance name its entry in a ring of instances.
	ring, instance string
}

// Show sets the data to draw.
func (o *Owners) Show(s *viewmodel.Scene, _ *viewmodel.Feed) { o.scene = s }

// SetTrace selects the trace.
func (o *Owners) SetTrace(subject ShowOwners) { *o = Owners{scene: o.scene, subject: subject} }

// SetFilter does nothing: a trace has few owners.
func (o *Owners) SetFilter(viewmodel.Filter) {}

// Filter returns an empty filter.
func (o *Owners) Filter() viewmodel.Filter { return viewmodel.Filter{} }

// Click selects the owner at a position on the screen.
func (o *Owners) Click(x, y int) bool { return o.list.Click(x, y) }

func (o *Owners) tenant() string { return cmp.Or(o.subject.Tenant, model.DefaultTenant) }

func (o *Owners) key() uint32 { return trace.Token(o.tenant(), o.subject.ID) }

func (o *Owners) find() {
	if o.found == o.scene || strings.Contains(o.tenant(), "|") {
		return
	}
	snap := o.scene.Snap
	o.found, o.rows = o.scene, nil
	if r, ok := snap.Ring("ingester"); ok && !r.Unused {
		o.add(r.Key, r.Key, func(_ *model.Placement, id string) string { return id })
	}
	for i := range snap.PartitionRings {
		if r := &snap.PartitionRings[i]; !r.Unused {
			o.add(r.Key, r.InstanceRing, func(p *model.Placement, id string) string { return instanceOf(r, p, id) })
		}
	}
	o.list.SetLen(len(o.rows))
}

// instanceOf returns the instance of an owner of a partition, whose ID can differ from it.
func instanceOf(r *model.PartitionRing, p *model.Placement, id string) string {
	if p.Partition != nil {
		if partition, ok := r.Partition(*p.Partition); ok {
			for _, owner := range partition.Owners {
				if owner.ID == id {
					return cmp.Or(owner.Instance, id)
				}
			}
		}
	}
	return id
}

func (o *Owners) add(key, instanceRing string, instance func(*model.Placement, string) string) {
	places, _ := o.scene.Snap.Lookup(model.LookupRequest{Key: o.key(), Ring: key}) // a ring without tokens has no owners
	for i := range places {
		p := &places[i]
		for _, r := range p.Replicas {
			o.rows = append(o.rows, owner{r, p, instanceRing, instance(p, r.ID)})
		}
		if len(p.Replicas) == 0 {
			o.rows = append(o.rows, owner{place: p})
		}
	}
}

// HandleKey opens an owner.
func (o *Owners) HandleKey(key string) (Action, bool) {
	o.find()
	if key == "enter" && len(o.rows) > 0 && o.rows[o.list.Cursor].ID != "" {
		row := o.rows[o.list.Cursor]
		return Open{Screen: "instance", Ring: row.ring, ID: row.instance}, true
	}
	return nil, o.list.HandleKey(key)
}

// Hints returns the keys of this screen.
func (o *Owners) Hints() []Hint { return []Hint{{"enter", "instance"}, {"esc", "back"}} }

// View draws the owners and, if there is room, the place of the trace in their ring.
func (o *Owners) View(c widget.Canvas, _ Env) {
	t := c.Theme
	if o.find(); len(o.rows) == 0 {
		Notice(c, t.Strong, "no owners are known", ternary(strings.Contains(o.tenant(), "|"),
			"The place of a trace depends on its tenant. Select a single one with :tenant NAME.", "No ring in this view stores spans."))
		return
	}
	c.Inset(1).Spans(0, 0, widget.Span{Style: t.Strong, Text: "trace " + o.subject.ID.String()},
		widget.Span{Style: t.Dim, Text: fmt.Sprintf("  key %08x  tenant %s", o.key(), o.tenant())})
	c = c.Below(1)
	selected := o.rows[o.list.Cursor]
	if ring, m := findRing(o.scene, selected.ring); m != nil && selected.place.Partition == nil && mapWidth(c) > 0 {
		side := mapWidth(c)
		d := dial{m: m, ring: ring, scene: o.scene, theme: t, focus: -1, pointer: int(o.key() / (1 << 32 / viewmodel.Slots))}
		d.draw(c.Sub(c.W-side, 0, side, c.H).Box("Its key in "+ring.Name, ""))
		c = c.Sub(0, 0, c.W-side, c.H)
	}
	in := c.Box("Owners", "").Inset(1)
	notes := o.notes(t, selected.place, in.W)
	for y, l := range notes {
		in.Spans(0, min(len(o.rows)+2, in.H-len(notes))+y, l...)
	}
	o.table(in.Top(in.H - len(notes) - 1))
}

func (o *Owners) notes(t *widget.Theme, p *model.Placement, w int) []line {
	out := wrapped(t.Good, t.Glyph.Good+" ", t.Text, p.Ring+": the trace can be written and read", w)
	if !p.WriteOK || !p.ReadOK {
		out = wrapped(t.Bad, t.Glyph.Bad+" ", t.Text, p.Ring+": "+cmp.Or(p.WriteError, p.ReadError), w)
	}
	text := "These instances receive its spans now, unless the tenant has a shuffle shard. Only the ring of the tenant's write path counts, " +
		"and older spans are in blocks."
	if o.subject.Tenant == "" {
		text = "The tenant is assumed; :tenant NAME selects another. " + text
	}
	return append(out, wrapped(t.Dim, "  ", t.Dim, text, w)...)
}

var ownerColumns = []column{
	{title: "INSTANCE", width: 16, grow: true, keep: always},
	{title: "ZONE", width: 6, grow: true, keep: 50},
	{title: "STATE", width: 8, keep: 40},
	{title: "HEALTH", width: 11, keep: always},
	{title: "BY", width: 13, keep: 90},
}

func (o *Owners) table(c widget.Canvas) {
	t, at := c.Theme, place(ownerColumns, c.W-3, false)
	heads(c.Sub(2, 0, c.W-2, 1), ownerColumns, at)
	o.list.Draw(c.Below(1), len(o.rows), func(line widget.Canvas, i int) {
		row := &o.rows[i]
		sym, name, st := health(t, row.Health)
		by := row.place.Ring + " ring"
		if row.place.Partition != nil {
			by = fmt.Sprint("partition ", *row.place.Partition)
		}
		cells := []widget.Span{{Style: t.Strong, Text: cmp.Or(row.ID, "none")}, {Style: t.Zone(o.scene.Zone(row.Zone)), Text: zone(row.Zone)},
			{Style: state(t, row.State), Text: row.State}, {Style: st, Text: sym + " " + name}, {Style: t.Dim, Text: by}}
		for _, p := range at {
			line.In(2+p.x, 0, p.w, cells[p.index].Style, cells[p.index].Text)
		}
	})
}
