package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/tui"
)

// failingDrain is a source whose drain makes two changes and then fails.
type failingDrain struct{ tui.Source }

func (failingDrain) Apply(_ context.Context, p *client.Plan, _ string,
	report func(client.Progress)) (*client.Result, error) {
	if p.Action != client.Drain {
		return &client.Result{Plan: p}, nil
	}
	report(client.Progress{Phase: "made", Made: &client.Result{Plan: &client.Plan{Action: client.Deactivate}}})
	report(client.Progress{Phase: "waiting"})
	report(client.Progress{Phase: "made", Made: &client.Result{Plan: &client.Plan{Action: client.RemovePartition}}, Err: errors.New("one member did not answer")})
	return nil, errors.New("stopped")
}

// TestAudit checks that every change of a drain has its own entry in the audit log.
func TestAudit(t *testing.T) {
	var got []string
	a := audited{Source: failingDrain{}, log: func(r *client.Result, reason string, err error) error {
		got = append(got, fmt.Sprint(r.Plan.Action, " ", err))
		if reason != "ticket 7" {
			t.Errorf("got the reason %q for %s", reason, r.Plan.Action)
		}
		return nil
	}}
	for _, action := range []client.Action{client.Lock, client.Drain} {
		_, _ = a.Apply(t.Context(), &client.Plan{Action: action}, "ticket 7", func(client.Progress) {})
	}
	if want := []string{"lock <nil>", "deactivate <nil>", "remove-partition one member did not answer"}; !slices.Equal(got, want) {
		t.Errorf("audited %q, want %q", got, want)
	}
}
