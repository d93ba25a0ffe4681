package document

import (
	"fmt"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// SpanLog lists the consumers of each partition of the Kafka topic, like kafka-consumer-groups.sh --describe.
func SpanLog(l *ringapi.SpanLog) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "PARTITION", Right: true}, {Title: "RECORDS/S", Right: true}, {Title: "END", Right: true}, {Title: "CONSUMER"},
		{Title: "GROUP"}, {Title: "OFFSET", Right: true}, {Title: "LAG", Right: true}, {Title: "BEHIND"}, {Title: "COMMITTED", Wide: true}}}
	d := &render.Document{Kind: "SpanLog", Data: l, Table: t}
	for _, p := range l.Partitions {
		d.Names = append(d.Names, strconv.Itoa(int(p.ID)))
		for _, c := range p.Consumers {
			instance := render.Cell{Text: c.Instance}
			if c.Instance == "" {
				instance = render.Cell{Text: "none", Tone: render.Bad}
			}
			behind := ""
			if c.Behind > 0 {
				behind = "> " + model.FormatAge(time.Duration(c.Behind*float64(time.Second)))
			}
			if l.FromMetrics {
				lag := strconv.FormatInt(c.Lag, 10)
				if c.LagUnknown {
					lag = "unknown"
				}
				t.Add(p.ID, "", "", instance, c.Group, "", lag, behind, "")
				continue
			}
			if c.LagUnknown {
				t.Add(p.ID, fmt.Sprintf("%.1f", p.Rate), p.End, instance, c.Group, "", "unknown", "", "")
				continue
			}
			t.Add(p.ID, fmt.Sprintf("%.1f", p.Rate), p.End, instance, c.Group, c.Offset, c.Lag, behind, model.FormatTime(c.Committed))
		}
	}
	for _, id := range l.Unavailable {
		t.Add(id, "", "", render.Cell{Text: "no leader", Tone: render.Bad}, "", "", "", "", "")
	}
	return d
}
