package change

import (
	"cmp"
	"fmt"
	"slices"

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

// showPlan prints the steps and checks of a plan as messages.
func (o *changeOptions) showPlan(p *client.Plan) {
	if !o.Out.Format.ForPeople() {
		return
	}
	if len(p.Steps) == 0 {
		o.Out.Message("%s: nothing to do", p.Action)
	}
	for _, s := range p.Steps {
		action, ring := cmp.Or(s.Action, p.Action), cmp.Or(s.Ring, p.Ring)
		switch {
		case s.Skip:
			o.Out.Message("%s %s in %s: nothing to do (%s)", action, s.ID, ring, s.Before)
		case s.Ring != "":
			o.Out.Message("%s %s in %s (%s)", action, s.ID, ring, s.Before)
		default:
			o.Out.Message("%s %s in %s (%s)\n  now:  %s\n  then: %s", action, s.ID, ring, p.Key, s.Before, s.After)
		}
	}
	for _, ch := range p.Checks {
		tone := map[client.CheckLevel]render.Tone{client.Pass: render.Good, client.Warn: render.Warn, client.Refuse: render.Bad, client.Block: render.Bad}[ch.Level]
		where := ""
		if ch.ID != "" && slices.ContainsFunc(p.Steps, func(s client.Step) bool { return s.ID != p.Steps[0].ID }) {
			where = ch.ID + ": "
		}
		level := render.Paint(o.Out.ColorStderr(), tone, string(ch.Level))
		o.Out.Message("  [%s] %s: %s%s", level, ch.Name, where, o.Out.AsTyped(ch.Text))
	}
}
