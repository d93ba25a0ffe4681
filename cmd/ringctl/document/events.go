package document

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// Events lists events: kind EventList.
func Events(found []model.Event) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "AT"}, {Title: "EVENT"}, {Title: "RING"}, {Title: "ID"}, {Title: "FROM"}, {Title: "TO"}}}
	hasOperations := slices.ContainsFunc(found, func(e model.Event) bool { return e.Kind == model.Operated })
	if hasOperations {
		t.Columns = append(t.Columns, render.Column{Title: "ACTOR", OnlyCSV: true},
			render.Column{Title: "REASON", OnlyCSV: true})
	}
	d := &render.Document{Kind: "EventList", Data: found, Table: t}
	for _, e := range found {
		tone := render.Plain
		if e.Bad {
			tone = render.Warn
		}
		d.Names = append(d.Names, string(e.Kind))
		kind := render.Cell{Text: cmp.Or(e.Action, string(e.Kind)), Tone: tone}
		row := []any{model.FormatTime(e.At), kind, cmp.Or(e.Ring, e.Key), e.ID, e.From, e.To}
		if e.Kind == model.Operated {
			row[5] = strings.TrimSuffix("by "+e.Actor+": "+e.Reason, ": ")
		}
		if hasOperations {
			row = append(row, e.Actor, e.Reason)
		}
		t.Add(row...)
	}
	return d
}

// Event shows one event: kind Event.
func Event(s *model.Snapshot, e model.Event) *render.Document {
	tone := render.Plain
	if e.Bad {
		tone = render.Warn
	}
	t := &render.Table{Columns: []render.Column{{Title: "AT"}, {Title: "EVENT"}}}
	t.Add(model.FormatTime(e.At), render.Cell{Text: e.String(), Tone: tone})
	return &render.Document{Kind: "Event", Data: e, View: ViewOf(s), Table: t, Names: []string{e.ID}}
}
