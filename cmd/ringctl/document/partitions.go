package document

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// Partition is a partition and its ring: a document of kind PartitionList.
type Partition struct {
	Ring string `json:"ring"`
	Key  string `json:"key"`
	model.Partition
	// Load is set with --load, in the rings that take writes.
	Load *load.Member `json:"load,omitempty"`
	// Next is its next step, or what it waits for.
	Next *NextStep `json:"next,omitempty"`
}

// Partitions lists partitions, with one column of owners per zone: kind PartitionList.
func Partitions(s *model.Snapshot, rings []*model.PartitionRing) *render.Document {
	var zones []string
	seen := map[string]bool{}
	for _, r := range rings {
		for _, z := range r.Zones {
			if !seen[z] {
				seen[z], zones = true, append(zones, z)
			}
		}
	}
	t := &render.Table{Columns: []render.Column{{Title: "RING", Wide: len(rings) == 1}, {Title: "PARTITION", Right: true}, {Title: "STATE"}, {Title: "AGE", Right: true},
		{Title: "LOCK"}, {Title: "TRAFFIC", Right: true}, {Title: "OWNERS"}}}
	var ofZones []string
	for _, z := range zones {
		title := strings.ToUpper(z)
		if z == "" {
			title = "NO ZONE"
		}
		t.Columns = append(t.Columns, render.Column{Title: title})
		ofZones = append(ofZones, title)
	}
	t.DropTogether(ofZones...) // some zones without the others would look like all owners
	t.DropInOrder("TRAFFIC", "AGE")
	t.Columns = append(t.Columns, render.Column{Title: "SINCE", Wide: true},
		render.Column{Title: "TOKENS", Wide: true, Right: true},
		render.Column{Title: "PROBLEM", Wide: true})
	d := &render.Document{Kind: "PartitionList", View: ViewOf(s), Table: t}
	items := []Partition{}
	for _, r := range rings {
		for _, p := range r.Partitions {
			p.CanLose = s.OwnersToSpare(r, &p)
			items = append(items, Partition{Ring: r.Name, Key: r.Key, Partition: p})
			d.Names = append(d.Names, strconv.Itoa(int(p.ID)))
			lock := ""
			if p.Locked {
				lock = "locked"
			}
			row := []any{r.Name, p.ID, stateCell(p.State), ago(s.At, p.Since), lock, trafficCell(p), ownersCell(&p)}
			for _, z := range zones {
				row = append(row, zoneOwners(&p, z))
			}
			t.Add(append(row, model.FormatTime(p.Since), p.Tokens, render.Cell{Text: p.Problem, Tone: VerdictTone(p.Verdict)})...)
		}
	}
	d.Data = items
	return d
}

func trafficCell(p model.Partition) render.Cell {
	if p.State != "ACTIVE" {
		return render.Cell{}
	}
	return percentCell(p.Traffic)
}

func ownersCell(p *model.Partition) render.Cell {
	c := render.Cell{Text: fmt.Sprintf("%d/%d", p.HealthyOwners, len(p.Owners)), Tone: render.Good}
	if p.HealthyOwners == 0 {
		c.Tone = render.Bad
	} else if p.HealthyOwners < len(p.Owners) {
		c.Tone = render.Warn
	}
	return c
}

func zoneOwners(p *model.Partition, zone string) string {
	var names []string
	for _, o := range p.Owners {
		if o.Zone == zone && o.Health != model.NoInstance {
			names = append(names, ownerText(&o))
		}
	}
	return strings.Join(names, " ")
}

func ownerText(o *model.Owner) string {
	if o.Health == model.Healthy {
		return o.ID
	}
	return o.ID + "(" + string(o.Health) + ")"
}

// Owner is an owner and its ring: a document of kind PartitionOwnerList.
type Owner struct {
	Ring string `json:"ring"`
	model.Owner
	// Orphan is true when the partition does not exist or the instance is in no ring.
	Orphan bool `json:"orphan,omitempty"`
}

// Owners lists the owners of partitions, including orphans: kind PartitionOwnerList.
func Owners(s *model.Snapshot, rings []*model.PartitionRing) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "RING", Wide: len(rings) == 1}, {Title: "OWNER"}, {Title: "PARTITION", Right: true}, {Title: "ZONE"}, {Title: "STATE"},
		{Title: "HEALTH"}, {Title: "SINCE"}, {Title: "ADDRESS", Wide: true}, {Title: "NOTE"}}}
	t.DropInOrder("SINCE", "STATE", "ZONE")
	d := &render.Document{Kind: "PartitionOwnerList", View: ViewOf(s), Table: t}
	items := []Owner{}
	add := func(r *model.PartitionRing, o model.Owner, note string) {
		if note == "" && o.Health == model.NoInstance {
			note = "its instance is in no ring"
		}
		items = append(items, Owner{Ring: r.Name, Owner: o, Orphan: note != ""})
		d.Names = append(d.Names, o.ID)
		t.Add(r.Name, o.ID, o.Partition, o.Zone, o.State, healthCell(o.Health), ago(s.At, o.Since), o.Addr, render.Cell{Text: note, Tone: render.Warn})
	}
	for _, r := range rings {
		for _, p := range r.Partitions {
			for _, o := range p.Owners {
				add(r, o, "")
			}
		}
		for _, o := range r.Orphans {
			add(r, o, "the partition does not exist")
		}
	}
	d.Data = items
	return d
}
