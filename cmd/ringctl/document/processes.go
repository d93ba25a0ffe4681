package document

import (
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Processes lists the processes of a cluster: kind ProcessList.
func Processes(s *model.Snapshot, processes []client.ProcessStatus) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "PROCESS"}, {Title: "ZONE"}, {Title: "ROLES"}, {Title: "STATE"},
		{Title: "RELEASE"}, {Title: "AGE", Right: true}, {Title: "CPU", Right: true}, {Title: "MEMORY", Right: true},
		{Title: "DISK", Right: true}, {Title: "OWNS", Right: true}, {Title: "CORES", Right: true, Wide: true},
		{Title: "NODE", Wide: true}}}
	t.DropInOrder("CPU", "ZONE", "ROLES")
	d := &render.Document{Kind: "ProcessList", Data: processes, View: ViewOf(s), Table: t}
	releases := map[string]int{}
	var unread []string
	for i := range processes {
		p := &processes[i]
		d.Names = append(d.Names, p.ID)
		if p.Release != "" {
			releases[p.Release]++
		}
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
	if len(releases) > 1 {
		d.Notes = append(d.Notes, "Several releases run: "+countReleases(releases))
	}
	if len(unread) > 0 {
		d.Notes = append(d.Notes, "The metrics of "+model.JoinSome(unread)+" cannot be read; see --http-port.")
	}
	return d
}

// countReleases returns a text such as "2 on 0.8.0, 3 on 0.9.0".
func countReleases(releases map[string]int) string {
	counts := map[string]int{}
	for release, n := range releases {
		counts["on "+release] = n
	}
	return humanize.Counts(counts)
}

// rolesCell names the targets of a process. For one that has not responded, its main ring stands for all its rings.
func rolesCell(p *model.ProcessSummary) render.Cell {
	cell := render.Cell{Text: strings.Join(p.Roles, ",")}
	if p.Process == nil && p.Ring != "" && len(p.Roles) > 2 {
		cell.CSV = cell.Text
		cell.Text = p.Ring + " +" + strconv.Itoa(len(p.Roles)-1)
	}
	return cell
}

func processStateCell(p *model.ProcessSummary, now time.Time) render.Cell {
	cell := render.Cell{Text: strings.ReplaceAll(string(p.State), "-", " "), CSV: string(p.State), Tone: render.Warn}
	switch p.State {
	case model.ProcessUp, model.ProcessLeft:
		cell.Tone = render.Plain
	case model.ProcessState(model.Down):
		cell.Tone = render.Bad
	default:
	}
	if !p.Since.IsZero() {
		cell.Text += ", " + humanize.Age(max(now.Sub(p.Since), 0))
	}
	return cell
}

// nearLimit is the share of a limit from which its cell is a warning.
const nearLimit = 0.9

func toneOfUse(used, limit int64) render.Tone {
	if float64(used) >= nearLimit*float64(limit) {
		return render.Warn
	}
	return render.Plain
}

func memoryCell(p *client.ProcessStatus) render.Cell {
	if p.MemoryBytes == 0 {
		return render.Cell{}
	}
	cell := render.Cell{Text: humanize.Bytes(p.MemoryBytes), CSV: strconv.FormatInt(p.MemoryBytes, 10)}
	if p.MemoryLimitBytes > 0 {
		cell.Text += " of " + humanize.Bytes(p.MemoryLimitBytes)
		cell.Tone = toneOfUse(p.MemoryBytes, p.MemoryLimitBytes)
	}
	return cell
}

func diskCell(p *client.ProcessStatus) render.Cell {
	if p.DiskSizeBytes == 0 {
		return render.Cell{}
	}
	percent := 100 * float64(p.DiskUsedBytes) / float64(p.DiskSizeBytes)
	return render.Cell{Text: humanize.WholePercent(percent), Tone: toneOfUse(p.DiskUsedBytes, p.DiskSizeBytes)}
}
