package document

import (
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/ops/processes"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Processes lists the processes of a cluster: kind ProcessList.
func Processes(s *model.Snapshot, all []client.ProcessStatus) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "PROCESS"}, {Title: "ZONE"}, {Title: "ROLES"}, {Title: "STATE"},
		{Title: "RELEASE"}, {Title: "AGE", Right: true}, {Title: "CPU", Right: true}, {Title: "MEMORY", Right: true},
		{Title: "DISK", Right: true}, {Title: "OWNS", Right: true}, {Title: "CORES", Right: true, Wide: true},
		{Title: "NODE", Wide: true}}}
	t.DropInOrder("CPU", "ZONE", "ROLES")
	d := &render.Document{Kind: "ProcessList", Data: all, View: ViewOf(s), Table: t}
	var unread []string
	for i := range all {
		p := &all[i]
		d.Names = append(d.Names, p.ID)
		if p.State == model.ProcessUp && !p.HasMetrics {
			unread = append(unread, p.ID)
		}
		var age, cpu, owns, cores string
		if !p.Started.IsZero() {
			age = humanize.Age(max(s.At.Sub(p.Started), 0))
			cpu = humanize.Age(time.Duration(p.CPUSeconds * float64(time.Second)))
		}
		if p.Ownership > 0 {
			owns = humanize.WholePercent(p.Ownership)
		}
		if p.Cores > 0 {
			cores = strconv.Itoa(p.Cores)
		}
		t.Add(p.ID, p.Zone, rolesCell(&p.ProcessSummary), processStateCell(&p.ProcessSummary, s.At), p.Release, age, cpu,
			memoryCell(p), diskCell(p), owns, cores, p.Node)
	}
	if upgrade := processes.Upgrade(all); upgrade != "" {
		d.Notes = append(d.Notes, upgrade)
	}
	if len(unread) > 0 {
		d.Notes = append(d.Notes, "The metrics of "+model.JoinSome(unread)+" cannot be read; see --http-port.")
	}
	return d
}

func rolesCell(p *model.ProcessSummary) render.Cell {
	return render.Cell{Text: processes.Roles(p), CSV: strings.Join(p.Roles, ",")}
}

func processStateCell(p *model.ProcessSummary, now time.Time) render.Cell {
	cell := render.Cell{Text: processes.StateName(p.State), CSV: string(p.State)}
	if verdict := processes.Verdict(p.State); verdict != model.OK {
		cell.Tone = VerdictTone(verdict)
	}
	if !p.Since.IsZero() {
		cell.Text += ", " + humanize.Age(max(now.Sub(p.Since), 0))
	}
	return cell
}

func memoryCell(p *client.ProcessStatus) render.Cell {
	cell := render.Cell{Text: processes.Memory(p)}
	if p.MemoryBytes > 0 {
		cell.CSV = strconv.FormatInt(p.MemoryBytes, 10)
	}
	if processes.IsMemoryTight(p) {
		cell.Tone = render.Warn
	}
	return cell
}

func diskCell(p *client.ProcessStatus) render.Cell {
	cell := render.Cell{Text: processes.Disk(p)}
	if processes.IsDiskTight(p) {
		cell.Tone = render.Warn
	}
	return cell
}
