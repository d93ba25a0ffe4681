package check

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// This file has the conditions of ringctl wait that read the metrics of processes: restarted= and release=.

// argumentsOf returns the arguments of all conditions with one of some names.
func (o *waitOptions) argumentsOf(names ...string) (arguments []string) {
	for _, condition := range o.conditions {
		if name, argument, _ := strings.Cut(condition, "="); slices.Contains(names, name) {
			arguments = append(arguments, argument)
		}
	}
	return arguments
}

// processCheck returns what a process lacks; "" if it meets a condition.
type processCheck func(*client.Client, *model.Process) (missing string)

// restarted returns the condition that some instances have joined with a process that started after --since.
func (o *waitOptions) restarted(ctx context.Context, list string) (Condition, error) {
	since := time.Now()
	if o.since != "" {
		var err error
		since, err = cli.ParseTime("since", o.since, since)
		if err != nil {
			return nil, err
		}
	}
	joined := o.forInstances(list, Joined, false)
	isNew := o.forProcesses(ctx, list, func(cl *client.Client, p *model.Process) string {
		switch started := cl.StartOf(ctx, p); {
		case started.IsZero():
			return "does not show when it has started"
		case started.Before(since):
			return "has run since " + model.FormatTime(started)
		}
		return ""
	})
	return func(views []*model.Snapshot) (bool, string) {
		if ok, missing := joined(views); !ok {
			return false, missing
		}
		return isNew(views)
	}, nil
}

// runsRelease returns the condition that the instances of the other conditions, or else all, run a release.
func (o *waitOptions) runsRelease(ctx context.Context, release string) Condition {
	list := strings.Join(o.argumentsOf("joined", "restarted"), ",")
	return o.forProcesses(ctx, list, func(cl *client.Client, p *model.Process) string {
		running := cl.ReleaseOf(ctx, p)
		if running != "" && strings.TrimPrefix(running, "v") == strings.TrimPrefix(release, "v") {
			return ""
		}
		return "runs " + cmp.Or(running, "an unknown release")
	})
}

// forProcesses returns the condition that the processes of the instances in a list pass a check. An empty list stands
// for all instances of --ring, or of all rings.
func (o *waitOptions) forProcesses(ctx context.Context, list string, check processCheck) Condition {
	return func(views []*model.Snapshot) (bool, string) {
		v := model.Representative(views)
		ring := o.NamesIn(v).Ring(o.ring)
		var ids []string
		if list == "" {
			ids = resolve.IDs(v, ring)
		} else {
			for _, name := range resolve.Split(v, list) {
				ids = append(ids, resolve.Find(v, ring, name)...)
			}
		}
		if len(ids) == 0 {
			return false, "no instance is in the ring yet"
		}
		cl, err := o.Cluster.Client(ctx)
		if err != nil {
			return false, err.Error()
		}
		for _, id := range ids {
			missing := "does not respond"
			if p := processOf(v, ring, id); p != nil {
				missing = check(cl, p)
			}
			if missing != "" {
				return false, fmt.Sprintf("%s %s", id, missing)
			}
		}
		return true, ""
	}
}

// processOf returns the process of an instance; nil if it has not responded.
func processOf(v *model.Snapshot, ring, id string) *model.Process {
	for _, r := range resolve.Rings(v, ring) {
		if i, ok := r.Instance(id); ok && i.Process() != nil {
			return i.Process()
		}
	}
	return nil
}
