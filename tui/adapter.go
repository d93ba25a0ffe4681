package tui

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// NewSource returns a source that reads a running cluster. Changes use the same plans
// and checks as the commands. examine applies the doctor's rules and can be nil.
func NewSource(c *client.Client, about About, examine func(views []*model.Snapshot) []viewmodel.Finding) Source {
	source := &liveSource{client: c, about: about, examine: examine}
	source.about.details, source.about.journal = source, source
	return source
}

// liveSource is a running cluster.
type liveSource struct {
	client  *client.Client
	about   About
	examine func(views []*model.Snapshot) []viewmodel.Finding
	// last is the latest snapshot, round the number of polls of some members.
	last  atomic.Pointer[model.Snapshot]
	round atomic.Uint64
	// drainInterval is the poll interval of drains; zero is the default.
	drainInterval time.Duration
}

func (c *liveSource) About() About { return c.about }

func (c *liveSource) Watch(ctx context.Context) iter.Seq2[*model.Snapshot, error] {
	return func(yield func(*model.Snapshot, error) bool) {
		for s, err := range c.client.Watch(ctx) {
			if err == nil {
				c.last.Store(s)
			}
			if !yield(s, err) {
				return
			}
		}
	}
}

func (c *liveSource) Views(ctx context.Context) ([]*model.Snapshot, error) {
	last := c.last.Load()
	if last == nil || len(last.Nodes) <= minSample || last.StateBytes*len(last.Nodes) <= maxViewsBytes {
		return c.client.ViewsReusing(ctx, last)
	}
	return c.sample(ctx, last)
}

const (
	// maxViewsBytes limits the size of all views of a poll. In larger clusters each poll
	// reads only some members, in turn.
	maxViewsBytes = 8 << 20
	minSample     = 3
)

// sampledError reports that a poll read only some members.
type sampledError struct{ read, of int }

func (s sampledError) Error() string {
	return fmt.Sprintf("%d of %d members are read at a time, because their state is large", s.read, s.of)
}

// sample reads some members, different ones each time.
func (c *liveSource) sample(ctx context.Context, last *model.Snapshot) ([]*model.Snapshot, error) {
	var alive []model.Node
	for _, m := range last.Nodes {
		if m.State == "alive" && !m.Guest {
			alive = append(alive, m)
		}
	}
	n := min(max(maxViewsBytes/max(last.StateBytes, 1), minSample), len(alive))
	round := int(c.round.Add(1))
	var views []*model.Snapshot
	var errs []error
	for i := range n {
		m := alive[(i*len(alive)/n+round)%len(alive)]
		v, err := c.client.SnapshotFromReusing(ctx, m.Addr, last)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", m.Name, err))
			continue
		}
		views = append(views, v)
	}
	if n < len(alive) {
		errs = append([]error{sampledError{n, len(alive)}}, errs...)
	}
	return views, errors.Join(errs...)
}

func (c *liveSource) Processes(ctx context.Context, s *model.Snapshot) []client.ProcessStatus {
	return c.client.Processes(ctx, s)
}

// logLines is the number of lines of a log that are read.
const logLines = 1000

var errNoLog = errors.New("logs are available for clusters that are opened with --kube")

func (c *liveSource) Log(ctx context.Context, pod string, previous bool) ([]string, error) {
	if c.client == nil || c.client.Config().Platform == nil {
		return nil, errNoLog
	}
	return c.client.Config().Platform.Log(ctx, pod, logLines, previous)
}

func (c *liveSource) Examine(views []*model.Snapshot) []viewmodel.Finding {
	if c.examine == nil {
		return nil
	}
	findings := c.examine(views)
	for i := range findings {
		findings[i].Fix = model.OnCluster(c.about.Flags, findings[i].Fix)
	}
	return findings
}

var errReadOnly = errors.New("changes are disabled")

func (c *liveSource) Plan(ctx context.Context, ch screen.Change) (*client.Plan, error) {
	if c.about.ReadOnly != "" {
		return nil, fmt.Errorf("%s: %w: %s", ch.Action, errReadOnly, c.about.ReadOnly)
	}
	if ch.Action == client.Forget && ch.Everywhere {
		return c.client.PlanForget(ctx, client.ForgetRequest{Everywhere: true, IDs: ch.IDs})
	}
	if ch.Action == client.Forget {
		return c.client.PlanForget(ctx, client.ForgetRequest{Ring: ch.Ring, IDs: ch.IDs})
	}
	if screen.IsJob(ch.Action) {
		return c.planJob(ctx, ch)
	}
	if len(ch.IDs) != 1 {
		return nil, fmt.Errorf("%s: select one partition; %d are selected", ch.Action, len(ch.IDs))
	}
	req := client.PartitionRequest{Ring: ch.Ring, Action: ch.Action}
	if ch.Action == client.RemoveOwner {
		req.Owner = ch.IDs[0]
		return c.client.PlanPartition(ctx, req)
	}
	n, err := strconv.ParseInt(ch.IDs[0], 10, 32)
	if err != nil {
		return nil, fmt.Errorf("%s: %q is not a partition number", ch.Action, ch.IDs[0])
	}
	if ch.Action == client.Drain {
		return c.client.PlanDrain(ctx, client.DrainRequest{Ring: ch.Ring, Partition: int32(n), Window: ch.Window, OwnerURLs: ch.Ask, Remove: true})
	}
	req.Partition = int32(n)
	return c.client.PlanPartition(ctx, req)
}

func (c *liveSource) planJob(ctx context.Context, ch screen.Change) (*client.Plan, error) {
	lease := client.LeaseRequest{Reason: "ringctl top"}
	if ch.Action == client.Rebalance {
		return c.client.PlanRebalance(ctx, client.RebalanceRequest{Ring: ch.Ring, Lease: lease})
	}
	if len(ch.IDs) != 1 {
		return nil, fmt.Errorf("drain one instance at a time; %d are selected", len(ch.IDs))
	}
	p, err := c.client.PlanInstanceDrain(ctx, client.InstanceDrainRequest{ID: ch.IDs[0], Undo: ch.Action == client.UndoDrain, Lease: lease})
	if err == nil && p.Key != ch.Ring { // one process can have the same ID in all rings
		return nil, errors.New("only ingesters can be drained; select the instance in their ring")
	}
	return p, err
}

func (c *liveSource) Apply(ctx context.Context, p *client.Plan, reason string,
	report func(client.Progress)) (*client.Result, error) {
	if c.about.ReadOnly != "" {
		return nil, errReadOnly
	}
	isForced := !screen.RefusedUntil(p).IsZero() // its dialog has asked for the word force
	return c.client.Apply(ctx, p,
		client.ApplyOptions{Progress: report, Every: c.drainInterval, Reason: reason, Force: isForced})
}

// NewReplay returns a source of recorded snapshots, oldest first. The sequence is read
// once.
func NewReplay(name string, snapshots iter.Seq2[*model.Snapshot, error], examine func([]*model.Snapshot) []viewmodel.Finding) Source {
	about := About{Name: name, ReadOnly: "this is a recording", Recorded: true}
	return &recordedSource{liveSource: liveSource{about: about, examine: examine}, snapshots: snapshots}
}

// recordedSource is a recording. Its only difference to liveSource is where snapshots
// come from: changes are refused because it is read-only.
type recordedSource struct {
	liveSource
	snapshots iter.Seq2[*model.Snapshot, error]
}

// Watch yields the recorded snapshots.
func (r *recordedSource) Watch(context.Context) iter.Seq2[*model.Snapshot, error] { return r.snapshots }

// Processes returns none: recordings contain no metrics.
func (r *recordedSource) Processes(context.Context, *model.Snapshot) []client.ProcessStatus {
	return nil
}

// Views returns none: a recording contains one view at a time.
func (r *recordedSource) Views(context.Context) ([]*model.Snapshot, error) { return nil, nil }
