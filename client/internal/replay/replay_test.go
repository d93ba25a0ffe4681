package replay

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
)

func TestReplay(t *testing.T) {
	files, err := filepath.Glob("testdata/*.yaml")
	if len(files) == 0 {
		t.Fatalf("got no recording (%v), want some", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			steps, err := parseRecording(text)
			if err != nil {
				t.Fatal(err)
			}
			for i := range steps {
				outageFollows := i+1 < len(steps) && steps[i+1].Now != nil && steps[i+1].Now.outage()
				t.Run(steps[i].Name, func(t *testing.T) { replay(t, &steps[i], outageFollows) })
			}
		})
	}
}

func replay(t *testing.T, s *step, outageFollows bool) {
	if (s.Now == nil && s.After == nil) || (s.After == nil) != (len(s.Stop) == 0) {
		t.Fatal("got an incomplete step, want now, or stop with after")
	}
	view := snapshotOf(t, s)
	findings := doctor.Diagnose([]*model.Snapshot{view}, doctor.Options{})
	if s.Now != nil {
		checkAlarm(t, view, findings, s.Now)
	}
	if s.Healthy {
		checkQuiet(t, view, findings)
	}
	if s.After != nil {
		checkStop(t, view, s, outageFollows)
	}
}

func snapshotOf(t *testing.T, s *step) *model.Snapshot {
	t.Helper()
	var recorded state
	if err := convert(s.whole, &recorded); err != nil {
		t.Fatal(err)
	}
	view, err := recorded.snapshot()
	if err != nil {
		t.Fatal(err)
	}
	return view
}

// checkAlarm checks that the cluster is CRITICAL in an outage, and not without a failure. If only some queries failed,
// either is right.
func checkAlarm(t *testing.T, view *model.Snapshot, findings []doctor.Finding, now *requests) {
	critical := slices.IndexFunc(findings, func(f doctor.Finding) bool { return f.Severity == model.Critical })
	h := model.HeadlineOf(view)
	if failing := h.Writes == model.Failing; failing != (now.FailedWrites > 0) {
		t.Errorf("got the headline %q, want one that agrees about writes: %s", h, now)
	}
	allFailed := now.Queries > 0 && now.FailedQueries == now.Queries
	if failing := h.Queries == model.Failing; (allFailed && !failing) || (failing && now.FailedQueries+now.Missing == 0) {
		t.Errorf("got the headline %q, want one that agrees about queries: %s", h, now)
	}
	switch {
	case now.outage():
		if view.Verdict != model.Critical {
			t.Errorf("got %s (%s), want CRITICAL: %s", view.Verdict, view.Problem, now)
		}
		if critical < 0 {
			t.Errorf("got no CRITICAL finding, want one: %s", now)
		}
	case now.FailedQueries == 0 && now.Missing == 0:
		if view.Verdict == model.Critical {
			t.Errorf("got CRITICAL (%s), want less: %s", view.Problem, now)
		}
		if critical >= 0 {
			t.Errorf("got the CRITICAL finding %q, want none: %s", findings[critical].Cause, now)
		}
	}
}

// checkQuiet allows only findings about settings that the operator may have chosen.
func checkQuiet(t *testing.T, view *model.Snapshot, findings []doctor.Finding) {
	if view.Verdict != model.OK {
		t.Errorf("got %s (%s) for a healthy cluster, want OK", view.Verdict, view.Problem)
	}
	for _, f := range findings {
		if !slices.Contains(adviceRules, f.Rule) {
			t.Errorf("got the finding %s (%s) for a healthy cluster, want none", f.Rule, f.Cause)
		}
	}
}

var adviceRules = []string{"unlabelled", "stops-miss-data"}

func checkStop(t *testing.T, view *model.Snapshot, s *step, outageFollows bool) {
	answer, err := model.CanStop([]*model.Snapshot{view}, model.StopRequest{IDs: s.Stop, NoBatch: true})
	if err != nil {
		t.Fatal(err)
	}
	costs := func(codes ...model.ReasonCode) bool {
		return slices.ContainsFunc(answer.Costs, func(c model.Reason) bool { return slices.Contains(codes, c.Code) })
	}
	// Settings explain only missing data, and that background work pauses says nothing about requests.
	unannounced := (s.After.FailedQueries > 0 && !costs(model.LimitProduct)) ||
		(s.After.Missing > 0 && !costs(model.LimitProduct, model.LimitSetting, model.LimitSingleCopies))
	switch {
	case !answer.OK && s.Routine:
		t.Errorf("got no for %v (%s), want yes: %s", s.Stop, answer.Reasons[0].Text, s.After)
	case answer.OK && (s.After.FailedWrites > 0 || outageFollows): // no cost excuses these
		t.Errorf("got yes for %v, want no: after the %s, %s", s.Stop, s.By, s.After)
	case answer.OK && unannounced:
		t.Errorf("got yes for %v without a cost, want no or a cost: after the %s, %s", s.Stop, s.By, s.After)
	}
}
