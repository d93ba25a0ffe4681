package document

import (
	"cmp"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// TraceDeletion is the result of ringctl traces delete.
type TraceDeletion struct {
	// Deletion is the ID that ringctl traces deletions lists. It is empty if nothing was deleted.
	Deletion string   `json:"deletion,omitempty"`
	TraceIDs []string `json:"traceIds"`
	// Stored counts the traces that were found, Pinned those of them with a pin.
	Stored int `json:"stored"`
	Pinned int `json:"pinned"`
	// Missing names the data that could not be searched for these counts.
	Missing []string `json:"missing,omitempty"`
	// Unsearched describes what is stored outside the range of the query, and may have further matches.
	Unsearched []string `json:"unsearched,omitempty"`
}

// Deletion shows a deletion or its dry run.
func Deletion(d TraceDeletion) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "TRACES", Right: true}, {Title: "STORED", Right: true},
		{Title: "PINNED", Right: true}, {Title: "DELETION"}}}
	result := render.Cell{Text: d.Deletion}
	if d.Deletion == "" {
		result = render.Cell{Text: "none", Tone: render.Dim}
	}
	t.Add(len(d.TraceIDs), d.Stored, d.Pinned, result)
	return &render.Document{Kind: "TraceDeletion", Data: d, Table: t, Names: d.TraceIDs}
}

// Deletions lists the deletions of a tenant.
func Deletions(list *traceapi.DeletionList) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "DELETION"}, {Title: "TIME"}, {Title: "TRACES", Right: true},
		{Title: "STATE"}, {Title: "ACTOR", Wide: true}, {Title: "REASON"}}}
	d := &render.Document{Kind: "TraceDeletions", Data: list, Table: t}
	for _, x := range list.Deletions {
		state := render.Cell{Text: x.State, Tone: render.Warn}
		if x.State == traceapi.StateRemoved {
			state.Tone = render.Good
		}
		d.Names = append(d.Names, x.ID)
		t.Add(x.ID, x.Time.UTC().Format(timeLayout), x.Traces, state, x.Actor, x.Reason)
	}
	return d
}

// Pins lists pinned traces.
func Pins(pins []traceapi.Pin) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "TRACE"}, {Title: "TIME"}, {Title: "ACTOR", Wide: true}, {Title: "REASON"}}}
	d := &render.Document{Kind: "TracePinList", Data: append([]traceapi.Pin{}, pins...), Table: t}
	for _, p := range pins {
		d.Names = append(d.Names, p.TraceID)
		t.Add(p.TraceID, p.Time.UTC().Format(timeLayout), p.Actor, p.Reason)
	}
	return d
}

// Losses lists spans that damaged disks have lost.
func Losses(list *traceapi.LossList) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "INSTANCE"}, {Title: "RING"}, {Title: "FROM"}, {Title: "TO"},
		{Title: "DAMAGED BYTES", Right: true}, {Title: "STATE"}}}
	d := &render.Document{Kind: "TraceLosses", Data: list, Table: t}
	for _, l := range list.Losses {
		d.Names = append(d.Names, l.Instance)
		t.Add(l.Instance, l.Ring, l.From.UTC().Format(timeLayout), l.To.UTC().Format(timeLayout), l.Bytes,
			cmp.Or(l.State, "damaged"))
	}
	return d
}
