package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// diskRules returns the rules that check the disks of tempod.
func diskRules() []Rule {
	return []Rule{
		{ID: "disk-filling", Severity: model.Warning, Title: "A disk is full, or will be soon", views: diskFilling},
	}
}

// diskFilling reports the disk of each process that fills first.
func diskFilling(p *diagnosis, r Rule) {
	for _, process := range p.processes() {
		if process.Report == nil || len(process.Report.FillingDisks) == 0 {
			continue
		}
		disks := slices.SortedFunc(slices.Values(process.Report.FillingDisks), func(a, b ringapi.Disk) int {
			return cmp.Compare(a.SecondsLeft, b.SecondsLeft)
		})
		f := Finding{Subject: process.DisplayName(), Cause: diskOutlook(disks[0])}
		for _, d := range disks {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s: %d of %d MiB are free",
				model.Printable(d.Holds), d.FreeBytes>>20, d.SizeBytes>>20))
		}
		p.add(r, nil, f)
	}
}

func diskOutlook(d ringapi.Disk) string {
	text := "the disk for " + model.Printable(d.Holds) + " is full"
	if d.SecondsLeft > 0 {
		text += " in about " + model.FormatAge(time.Duration(d.SecondsLeft*float64(time.Second)))
	}
	if d.Setting != "" {
		text += "; " + model.Printable(d.Setting) + " would delete the oldest blocks to free space"
	}
	return text
}
