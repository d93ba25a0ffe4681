package tui

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/tui/screen"
)

// TestOnlyAnEarlyForgetCanBeForced checks which refusals still ask for a confirmation.
func TestOnlyAnEarlyForgetCanBeForced(t *testing.T) {
	early := client.Check{Name: "heartbeat", Level: client.Refuse, Until: time.Now().Add(time.Minute)}
	loses := client.Check{Name: "spans", Level: client.Refuse}
	for want, checks := range map[string][]client.Check{"force ingester-1": {early}, "": {early, loses}} {
		d := screen.NewDialog(screen.NewChange(client.Forget, "collectors/ring", "ingester-1"))
		d.SetPlan(&client.Plan{Action: client.Forget, Danger: client.Severe, Confirm: "ingester-1",
			Steps: []client.Step{{ID: "ingester-1"}}, Checks: checks}, nil)
		if asks := d.Phase() == screen.Asking; d.Phrase() != want || asks != (want != "") {
			t.Errorf("%+v: got the phrase %q in phase %d, want %q", checks, d.Phrase(), d.Phase(), want)
		}
	}
}

// TestAnEarlyForgetIsCheckedAgain checks that the dialog asks for no force once the wait is over.
func TestAnEarlyForgetIsCheckedAgain(t *testing.T) {
	until := time.Now()
	d := screen.NewDialog(screen.NewChange(client.Forget, "collectors/ring", "ingester-1"))
	d.SetPlan(&client.Plan{Action: client.Forget, Confirm: "ingester-1", Steps: []client.Step{{ID: "ingester-1"}},
		Checks: []client.Check{{Name: "heartbeat", Level: client.Refuse, Until: until}}}, nil)
	if d.RestartIfDue(until.Add(-time.Second)) {
		t.Error("the checks are repeated before the end of the wait")
	}
	if !d.RestartIfDue(until) || d.Phase() != screen.Checking || d.Phrase() != "" {
		t.Errorf("got phase %d and the phrase %q after the wait, want new checks", d.Phase(), d.Phrase())
	}
}
