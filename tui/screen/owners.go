package screen

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/internal/spans/trace"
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
	// spot is the place of the trace in the picture of the ring or partition ring with the key pictured.
	pictured string
	spot     tracks.Spot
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
		var spot tracks.Spot
		if pic := o.scene.Picture(key); pic != nil && p.Partition != nil {
			spot = pic.SpotOfPartition(*p.Partition)
		} else if pic != nil {
			spot = pic.SpotOfKey(o.key())
		}
		for _, r := range p.Replicas {
			o.rows = append(o.rows, owner{r, p, instanceRing, instance(p, r.ID), key, spot})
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
	if pic := newPicture(t, o.scene, selected.pictured); pic != nil {
		pic.spot, pic.spotName = selected.spot, "this trace"
		title := "Its key in " + selected.place.Ring
		if side := pic.sideWidth(c); side > 0 {
			pic.draw(c.Sub(c.W-side, 0, side, c.H).Box(title, "").Inset(1), pic.Missing()...)
			c = c.Sub(0, 0, c.W-side, c.H)
		} else if bands := pic.bandsPanel(title, "", c.W, 0); c.H-bands.want >= 11 {
			bands.draw(c.Top(bands.want))
			c = c.Below(bands.want)
		}
	}
	in := c.Box("Owners", "").Inset(1)
	notes := o.notes(t, selected.place, in.W)
	if len(o.rows)+2+len(notes) > in.H { // the owners matter more than the explanation
		notes = notes[:min(len(notes), 1)]
	}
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

func (o *Owners) table(c widget.Canvas) {
	type row = *owner
	fields[row]{{
		column: column{title: "INSTANCE", width: 16, grow: true, keep: always},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Strong, cmp.Or(r.ID, "none") },
	}, {
		column: column{title: "ZONE", width: 6, grow: true, keep: 50},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Zone(o.scene.Zone(r.Zone)), zone(r.Zone) },
	}, {
		column: column{title: "STATE", width: 8, keep: 40},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return state(t, r.State), r.State },
	}, {
		column: column{title: "HEALTH", width: 11, keep: always},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			sym, name, st := health(t, r.Health)
			return st, sym + " " + name
		},
	}, {
		column: column{title: "BY", width: 13, keep: 90},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			if r.place.Partition != nil {
				return t.Dim, fmt.Sprint("partition ", *r.place.Partition)
			}
			return t.Dim, r.place.Ring + " ring"
		},
	}}.layPlain(c.W, false).drawList(c, &o.list, len(o.rows), func(i int) row { return &o.rows[i] })
}
