package doctor_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/load/loadtest"
)

// endCases have what one process of a healthy cluster reports, and then the headline and the findings.
var endCases = []struct {
	refused int // of 100 writes
	stalled ringapi.Work
	want    string
}{
	{9, "", "OK  writes and queries work, and can lose any one process"},
	{10, "", "WARNING  distributors refuse some writes; other writes and queries work, and can lose any one process" +
		" | WARNING writes-refused"},
	{90, "", "CRITICAL  distributors refuse nearly all writes; writes fail, queries work | CRITICAL writes-refused"},
	{0, ringapi.WorkUploads,
		"CRITICAL  new data does not reach the bucket; writes and queries work | CRITICAL uploads-stalled"},
	{0, ringapi.WorkListing,
		"WARNING  the block list cannot be read from the bucket; writes and queries work | WARNING listing-stalled"},
	{0, ringapi.WorkMerges, "WARNING  blocks are not merged; writes and queries work | WARNING merges-stalled"},
	{0, ringapi.WorkRetention,
		"WARNING  expired blocks are not deleted; writes and queries work | WARNING retention-stalled"},
}

func TestBothEnds(t *testing.T) {
	for _, c := range endCases {
		cluster := loadtest.New(1)
		cluster.Add(3, 128, "")
		view := cluster.Snapshot()
		p := view.Probes().Processes[0]
		p.Arrivals = &ringapi.Arrivals{Total: 100, Refused: c.refused}
		p.Progress = []ringapi.Progress{{Work: c.stalled, Stalled: "since noon"}}
		got := model.HeadlineOf(view).String()
		for _, f := range doctor.Diagnose([]*model.Snapshot{view}, doctor.Options{}) {
			if strings.HasSuffix(f.Rule, "-stalled") || f.Rule == "writes-refused" {
				got += fmt.Sprint(" | ", f.Severity, " ", f.Rule)
			}
		}
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
		if objection := view.Objection("ingester", p.Name); objection != "" {
			t.Errorf("%s: got %q, want no objection to a restart, which may be the cure", c.want, objection)
		}
	}
}

func TestStalledUploadsKeepPodsWithoutAVolume(t *testing.T) {
	for _, volume := range []bool{false, true} {
		cluster := loadtest.New(1)
		cluster.Add(3, 128, "")
		view := cluster.Snapshot()
		r, _ := view.Ring("ingester")
		r.Instances[0].Process().Progress = []ringapi.Progress{{Work: ringapi.WorkUploads, Stalled: "since noon"}}
		r.Instances[1].Process().Progress = []ringapi.Progress{{Work: ringapi.WorkUploads}}
		for n, atRisk := range []bool{true, false, true} { // nothing is known about the last one
			i := &r.Instances[n]
			i.Pod = &model.Pod{Mounts: &model.Mounts{Lasting: map[string]bool{"/data": volume}}}
			j := view.Judge(r, model.Hypothesis{Stop: []string{i.ID}, Uploads: true})
			warns := strings.Contains(fmt.Sprint(j.Limits), "does not reach the bucket")
			if j.OK() != (volume || !atRisk) || warns != (volume && atRisk) {
				t.Errorf("%s, volume %t: got the reasons %v and the limits %v, want a refusal only without a volume, "+
					"and only for data at risk (%t)", i.ID, volume, j.Reasons, j.Limits, atRisk)
			}
		}
	}
}

func TestFailedWritesCountWithoutAVisibleRing(t *testing.T) {
	p := &model.Process{Name: "a", Product: "tempo", Roles: []string{"all"},
		Traffic: &ringapi.Traffic{Writes: ringapi.Outcomes{Total: 8, Failed: 8}}}
	view := model.Build(&gossip.View{}, model.Options{Probes: &model.Probes{Processes: []*model.Process{p}}})
	h, found := model.HeadlineOf(view), fmt.Sprint(doctor.Diagnose([]*model.Snapshot{view}, doctor.Options{}))
	if h.Verdict != model.Critical || h.Writes != model.Failing || !strings.Contains(found, "writes-failing") {
		t.Errorf("got %s and %s, want failing writes in both", h, found)
	}
}
