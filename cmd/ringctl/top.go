package main

import (
	"context"
	"errors"
	"os"
	"runtime/debug"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/tui"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// topGCPercent keeps the memory of a dashboard small, because it can run for days.
const topGCPercent = 75

// top opens the dashboard on a cluster or a recording.
func top(ctx context.Context, t command.Top) error { return topWith(ctx, t, nil) }

// topWith is top with the keys of the demo, unless nodes is nil.
func topWith(ctx context.Context, t command.Top, nodes tui.Nodes) error {
	debug.SetGCPercent(topGCPercent)
	o := tui.Options{In: t.In, Out: t.Out, Env: os.Environ(), ASCII: t.ASCII, NoColor: !t.Color, NoMouse: !t.Mouse, Copy: tmuxCopy(os.Getenv)}
	if t.Recording != nil {
		o.Source = tui.NewReplay(t.Name, t.Recording, examine)
		return tui.Run(ctx, o)
	}
	o.Source = liveSource(t.Cluster, nodes)
	if t.Connect != nil {
		o.Contexts = t.Contexts
		o.Connect = func(ctx context.Context, name string) (tui.Source, error) {
			c, err := t.Connect(ctx, name)
			if err != nil {
				return nil, err
			}
			return liveSource(c, nil), nil
		}
	}
	return tui.Run(ctx, o)
}

func liveSource(c cli.Cluster, nodes tui.Nodes) tui.Source {
	about := tui.About{Name: c.Name, Flags: c.Flags, Tenant: c.Tenant, Nodes: nodes}
	about.Load, about.Marks = c.Client.LoadMeter(), c.Marks
	if c.OpenTraces != nil {
		about.Traces = &traceclient.Lazy{Open: c.OpenTraces}
	}
	if c.ReadOnly {
		about.ReadOnly = "the context is read-only"
	}
	return audited{Source: tui.NewSource(c.Client, about, func(views []*model.Snapshot) []viewmodel.Finding {
		return findings(views, doctor.Options{SpanLog: spanLog(c.Client, views), Load: about.Load.Last()})
	}), log: c.Audit}
}

// spanLog returns the state of Kafka for current views, nil if it cannot be read soon.
func spanLog(c *client.Client, views []*model.Snapshot) *ringapi.SpanLog {
	if len(views) == 0 || time.Since(views[0].At) > time.Minute {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	l, err := c.SpanLog(ctx, views[0])
	if err != nil {
		return nil // ringctl doctor reports it
	}
	return l
}

// examine applies the doctor's rules to recorded views.
func examine(views []*model.Snapshot) []viewmodel.Finding { return findings(views, doctor.Options{}) }

func findings(views []*model.Snapshot, o doctor.Options) []viewmodel.Finding {
	var out []viewmodel.Finding
	for _, f := range doctor.Fold(doctor.Diagnose(views, o)) {
		out = append(out, viewmodel.Finding{Rule: f.Rule, Severity: f.Severity, Ring: f.Ring, Subject: f.Subject,
			Cause: f.Cause, Evidence: f.Evidence, Action: f.Action, Fix: f.Fix})
	}
	return out
}

// audited writes every change to the audit log when it is made. A drain makes two
// changes, hours apart.
type audited struct {
	tui.Source
	log func(r *client.Result, reason string, failure error) error
}

func (a audited) Apply(ctx context.Context, p *client.Plan, reason string,
	report func(client.Progress)) (*client.Result, error) {
	var failed error
	res, err := a.Source.Apply(ctx, p, reason, func(pr client.Progress) {
		if pr.Made != nil {
			failed = errors.Join(failed, a.log(pr.Made, reason, pr.Err))
		}
		report(pr)
	})
	if res != nil && !screen.RunsLong(p.Action) {
		failed = a.log(res, reason, err)
	}
	return res, errors.Join(err, failed)
}
