package command

import (
	"cmp"
	"fmt"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// planDocument lists the steps of a plan: kind Plan.
func planDocument(p *client.Plan) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "ACTION"}, {Title: "RING"}, {Title: "ID"}, {Title: "NOW"}, {Title: "THEN"}}}
	d := &render.Document{Kind: "Plan", Data: p, Table: t}
	for _, s := range p.Steps {
		d.Names = append(d.Names, s.ID)
		t.Add(string(cmp.Or(s.Action, p.Action)), cmp.Or(s.Ring, p.Ring), s.ID, s.Before, s.After)
	}
	return d
}

// resultDocument lists the outcome of each step: kind ChangeResult.
func resultDocument(r *client.Result) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "ACTION"}, {Title: "RING"}, {Title: "ID"}, {Title: "RESULT"}, {Title: "AGREE"}}}
	d := &render.Document{Kind: "ChangeResult", Data: r, Table: t}
	for _, s := range r.Plan.Steps {
		d.Names = append(d.Names, s.ID)
		outcome := render.Cell{Text: "done", Tone: render.Good}
		switch {
		case s.Skip:
			outcome = render.Cell{Text: "unchanged"}
		case r.Converged < r.Total:
			outcome = render.Cell{Text: "sent", Tone: render.Warn}
		}
		t.Add(string(cmp.Or(s.Action, r.Plan.Action)), cmp.Or(s.Ring, r.Plan.Ring), s.ID, outcome,
			fmt.Sprintf("%d/%d", r.Converged, r.Total))
	}
	return d
}
