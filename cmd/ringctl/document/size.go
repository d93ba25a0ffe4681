package document

import (
	"fmt"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// TraceSize lists what takes the space in blocks: kind TraceSize.
func TraceSize(size *traceapi.Size, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "BY"}, {Title: "SIZE", Right: true}, {Title: "SHARE", Right: true},
		{Title: "ESTIMATED", OnlyCSV: true}, {Title: "NAME"}}}
	d := &render.Document{Kind: "TraceSize", Data: size, Table: t}
	add := func(by string, ranking []traceapi.SizeShare) {
		for _, s := range ranking {
			name, bytes := s.Name, bytesCell(s.Bytes)
			if s.Service != "" {
				name = s.Service + ": " + name
			}
			if s.Estimated {
				bytes.Text = "~" + bytes.Text
			}
			d.Names = append(d.Names, name)
			if s.Spans > 0 {
				name += " (" + humanize.Count(int(s.Spans), "span") + ")"
			}
			t.Add(by, bytes, shareCell(float64(s.Bytes)/float64(max(size.Bytes, 1))), s.Estimated, l.fit(name, maxQueryWidth))
		}
	}
	add("attribute", size.Attributes)
	add("other", size.Others)
	add("service", size.Services)
	add("span-name", size.SpanNames)
	add("trace", size.Traces)
	return d
}

// SizeNotes explains a [TraceSize] below its table.
func SizeNotes(size *traceapi.Size) (notes []string) {
	if size.Blocks == 0 {
		notes = []string{"no block has spans in this range; recent spans count when they are in the bucket"}
	} else {
		notes = []string{
			fmt.Sprintf("%s in %s, with spans from %s to %s", humanize.Bytes(size.Bytes), humanize.Count(size.Blocks, "block"),
				model.FormatTime(size.Start), model.FormatTime(size.End)),
			fmt.Sprintf("~ marks an estimate, from the columns of %s and a sample of %s spans",
				humanize.Count(size.MeasuredBlocks, "block"), humanize.Integer(size.SampledSpans)),
		}
	}
	if size.UnlistedBytes > 0 {
		notes = append(notes, "the bucket has a further "+humanize.Bytes(size.UnlistedBytes)+
			" of this tenant that no query reads, such as merged blocks that wait for their deletion")
	}
	return notes
}
