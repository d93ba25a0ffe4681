package tui

import (
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// busyFigures returns figures that grow with the time. The distributors run a new release, and one ingester is near
// its memory limit.
func busyFigures(start time.Time) func(*client.ProcessStatus) {
	return func(p *client.ProcessStatus) {
		seconds := time.Since(start).Seconds()
		p.HasMetrics = p.State == model.ProcessUp
		if !p.HasMetrics {
			return
		}
		p.Release = "0.8.0"
		p.Started = start.Add(-72 * time.Hour)
		p.CPUSeconds = 0.4 * seconds
		p.MemoryBytes = 600e6
		p.MemoryLimitBytes = 2e9
		p.DiskUsedBytes = 12
		p.DiskSizeBytes = 100
		p.Requests.Unit = "spans"
		if p.ID == "ingester-zone-c-1" {
			p.MemoryBytes = 1.9e9
		}
		if p.Ring == "distributor" {
			p.Release = "0.9.0"
			p.Started = start.Add(-4 * time.Minute)
			p.Requests.Accepted = 4000 * seconds
			p.Requests.Refused = 10 * seconds
			p.Requests.Queries = seconds
			p.Requests.QueriesWithin = map[float64]float64{0.1: 0, 0.2: seconds, math.Inf(1): seconds}
		}
	}
}

// TestProcessScreens shows an upgrade in which one distributor has gone, and then goes to the busiest process.
func TestProcessScreens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		before := calm().at(time.Now())
		before.partitions = 1
		before.members = 7
		after := before
		after.members = 6
		src := &fake{shots: []*model.Snapshot{before.snapshot(), after.snapshot()}, hold: true,
			figures: busyFigures(time.Now())}
		d := drive(src, Options{Theme: "mono"})
		defer d.end()
		d.wait(15 * time.Second)
		for _, step := range [][2]string{{"1", "overview"}, {"v", "list"}} {
			d.press(step[0])
			for _, size := range []tea.WindowSizeMsg{{Width: 160, Height: 45}, {Width: 80, Height: 24}} {
				d.Update(size)
				compare(t, filepath.Join("testdata", "golden", fmt.Sprintf("processes-%s-%d.txt", step[1], size.Width)), d.plain())
			}
		}
		for _, want := range []string{"spans 12k/s", "refused 30/s", "queries 3/s", "p99 199 ms", "▲1.9 GB of 2.0 GB",
			"upgrading: 3 of 13 run 0.9.0", "ingester-zone-a-2 left at"} {
			if !strings.Contains(d.plain(), want) {
				t.Errorf("got\n%s\nwant %q", d.plain(), want)
			}
		}
		d.press("enter")
		if got := d.page(); got != "instance ingester-zone-c-1" {
			t.Errorf("got the page %q, want the process near its limit", got)
		}
	})
}

func TestHeadlineIsNoBetterThanTheFindings(t *testing.T) {
	for severity, want := range map[model.Verdict]string{
		model.Critical: "✗ CRITICAL  nothing reads the topic; otherwise writes",
		model.Warning:  "▲ WARNING  writes and queries should work\n   5 Doctor: nothing reads the topic",
	} {
		synctest.Test(t, func(t *testing.T) {
			s := calm().at(time.Now())
			findings := []viewmodel.Finding{{Severity: severity, Cause: "nothing reads the topic"}}
			d := drive(&fake{shots: []*model.Snapshot{s.snapshot()}, all: s.views(), findings: findings, hold: true}, Options{})
			defer d.end()
			d.wait(time.Second)
			if !strings.Contains(d.plain(), want) {
				t.Errorf("got\n%s\nwant %q", d.plain(), want)
			}
		})
	}
}
