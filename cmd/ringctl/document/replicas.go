package document

import (
	"cmp"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// Replicas lists how complete the recent spans of each replica are.
func Replicas(replicas []client.ReplicaStatus) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "COMPONENT"}, {Title: "INSTANCE"}, {Title: "STATE"},
		{Title: "BEHIND", Right: true},
		{Title: "MISSING", Right: true}, {Title: "REPAIRED", Right: true}, {Title: "UNCONFIRMED", Right: true}}}
	t.Columns = append(t.Columns, render.Column{Title: "TIME LEFT"}, render.Column{Title: "SERVER", Wide: true})
	d := &render.Document{Kind: "ReplicaStatusList", Data: replicas, Table: t}
	for _, r := range replicas {
		name := cmp.Or(r.Instance, r.Server)
		if r.Silent {
			t.Add(r.Component, name, render.Cell{Text: "no response", Tone: render.Bad}, "", "", "", "", "", r.Server)
			continue
		}
		d.Names = append(d.Names, r.Server)
		state := render.Cell{Text: "complete"}
		switch {
		case r.SpansLeft() > 0:
			state = render.Cell{Text: "copying", Tone: render.Bad}
		case r.Behind > 0:
			state = render.Cell{Text: "behind", Tone: render.Bad}
		case r.Awaited > 0:
			state = render.Cell{Text: "waiting"}
		}
		t.Add(r.Component, name, state, countCell(r.Behind), countCell(r.SpansLeft()), r.Repaired, r.Unconfirmed,
			r.TimeLeft(), r.Server)
	}
	return d
}
