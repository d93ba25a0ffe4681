package document

import (
	"strconv"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// NextStep is the outlook of a partition with its description.
type NextStep struct {
	Text string `json:"text"`
	client.Outlook
}

// AddOutlooks adds the margin and the next step to a PartitionList, after all other columns.
func AddOutlooks(d *render.Document, s *model.Snapshot, outlooks *client.Outlooks) {
	d.Table.Columns = append(d.Table.Columns, render.Column{Title: "CAN-LOSE", Right: true}, render.Column{Title: "NEXT"})
	items, _ := d.Data.([]Partition)
	for i := range items {
		p := &items[i]
		r, _ := s.PartitionRing(p.Key)
		outlook := outlooks.Of(s, r, &p.Partition)
		text, _ := outlook.Describe(s.At.UTC())
		p.Next = &NextStep{Text: text, Outlook: *outlook}
		next := render.Cell{Text: text}
		if p.Verdict != model.OK {
			next.Tone = VerdictTone(p.Verdict)
		}
		d.Table.Extend(i, canLoseCell(&p.Partition), next)
	}
}

func canLoseCell(p *model.Partition) render.Cell {
	switch {
	case p.Verdict == model.Unknown:
		return render.Cell{Text: "unknown", Tone: render.Warn}
	case p.CanLose == nil:
		return render.Cell{}
	case *p.CanLose < 0:
		return render.Cell{Text: "LOST", Tone: render.Bad}
	}
	return warnIf(*p.CanLose == 0, strconv.Itoa(*p.CanLose))
}

// RemovedPartitions describes the next step for each partition that is removed and still has owners.
func RemovedPartitions(s *model.Snapshot, rings []*model.PartitionRing, outlooks *client.Outlooks) (lines []string) {
	for _, r := range rings {
		for _, p := range client.WithRemoved(r)[len(r.Partitions):] {
			text, _ := outlooks.Of(s, r, &p).Describe(s.At.UTC())
			lines = append(lines, "partition "+strconv.Itoa(int(p.ID))+" is not in "+r.Name+", but has "+
				model.Plural(len(p.Owners), "owner")+": "+text)
		}
	}
	return lines
}
