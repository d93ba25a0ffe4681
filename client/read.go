package client

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Snapshot reads the state of the first seed that responds. The next seed is tried when one fails or takes longer than
// a second. It judges the state with what all processes respond within about a second.
func (c *Client) Snapshot(ctx context.Context) (*model.Snapshot, error) {
	return c.cluster.Snapshot(ctx)
}

// SnapshotFrom reads the state of the node with this gossip name, with or without its random suffix, or address.
func (c *Client) SnapshotFrom(ctx context.Context, name string) (*model.Snapshot, error) {
	return c.SnapshotFromReusing(ctx, name, nil)
}

// SnapshotFromReusing is [Client.SnapshotFrom] with an earlier snapshot of the cluster, see [model.Options.Previous].
func (c *Client) SnapshotFromReusing(ctx context.Context, name string, before *model.Snapshot) (*model.Snapshot,
	error) {
	return c.cluster.SnapshotFrom(ctx, name, before)
}

// UnreachableError is returned by [Client.Views] together with the other views when some nodes could not be read.
type UnreachableError struct {
	// Nodes maps the name (or address) of a node to the reason.
	Nodes map[string]error
}

// Error returns the number of nodes and the first reason.
func (u *UnreachableError) Error() string { return transport.Failures(u.Nodes).Error() }

// Names returns the unreachable nodes, sorted.
func (u *UnreachableError) Names() []string { return transport.Failures(u.Nodes).Names() }

// Brief describes an error in one short line. For an [UnreachableError] that is the names of the nodes, without the
// errors of their connections.
func Brief(err error) string {
	if u, ok := errors.AsType[*UnreachableError](err); ok {
		return model.JoinSome(u.Names()) + " cannot be read"
	}
	return err.Error()
}

// unreachable returns failures as an [UnreachableError]; nil if there are none.
func unreachable(failed transport.Failures) error {
	if len(failed) == 0 {
		return nil
	}
	return &UnreachableError{Nodes: failed}
}

// Views reads every running node that the first seed lists, and the other seeds, and sorts the snapshots by node. If
// some nodes cannot be read, it returns the other views together with an *[UnreachableError]; if none can, the error
// has [model.CodeNoView].
func (c *Client) Views(ctx context.Context) ([]*model.Snapshot, error) {
	return c.ViewsReusing(ctx, nil)
}

// ViewsReusing is [Client.Views] with an earlier snapshot of the cluster, see [model.Options.Previous].
func (c *Client) ViewsReusing(ctx context.Context, before *model.Snapshot) ([]*model.Snapshot, error) {
	views, err := c.cluster.Views(ctx, before)
	if e, ok := errors.AsType[*model.Error](err); ok {
		if failed, ok := errors.AsType[transport.Failures](e.Err); ok {
			e.Err = unreachable(failed)
		}
	}
	if err != nil {
		return nil, err
	}
	return views.All, unreachable(views.Failed)
}

// Watch yields snapshots until ctx ends or the loop breaks. With [Config.Join] it joins as a guest and receives changes
// as they spread; if that is not possible, it polls, and [model.Snapshot.Note] says so. It polls every [Config.Poll],
// less often if the state is larger than 5 MB, and whenever a heartbeat times out.
//
// An error means that the cluster cannot be read at the moment; the sequence continues. It ends with ctx, without an
// error.
func (c *Client) Watch(ctx context.Context) iter.Seq2[*model.Snapshot, error] {
	return func(yield func(*model.Snapshot, error) bool) { c.watcher.Run(ctx, yield) }
}

// ConfiguredLabel returns the cluster label from the configuration that a seed serves over HTTP. It is "" for a cluster
// without label, and if no seed serves its configuration.
func (c *Client) ConfiguredLabel(ctx context.Context) (string, error) {
	seeds, err := c.source.Seeds(ctx)
	if err != nil {
		return "", err
	}
	return c.prober.Label(ctx, seeds)
}

// ServerURLs returns the base URLs of the processes with instances in some rings or with such roles, healthy ones
// first. It leaves out processes with an unknown HTTP port and returns an error beside the others.
func (c *Client) ServerURLs(s *model.Snapshot, rings ...string) (urls []string, err error) {
	return c.prober.ServerURLs(s, rings...)
}

// SpanLog reads the state of the Kafka topic and its consumers from a tempod process. For Tempo it reads the
// brokers, or else the metrics of the consumers. It returns nil if the cluster does not use Kafka.
func (c *Client) SpanLog(ctx context.Context, s *model.Snapshot) (*ringapi.SpanLog, error) {
	return c.topic.Describe(ctx, s)
}

// ReleaseOf reads from the metrics of a process which release it runs; "" if they do not say.
func (c *Client) ReleaseOf(ctx context.Context, p *model.Process) string {
	if p.URL == "" {
		return ""
	}
	all, _ := c.net.Metrics(ctx, []string{p.URL})
	if len(all) == 0 {
		return ""
	}
	return all[0].Release()
}

// StartOf reads from the metrics of a process when it has started; the zero time if they do not say.
func (c *Client) StartOf(ctx context.Context, p *model.Process) time.Time {
	if p.URL == "" {
		return time.Time{}
	}
	all, _ := c.net.Metrics(ctx, []string{p.URL})
	if len(all) == 0 || all[0].Sum("process_start_time_seconds") == 0 {
		return time.Time{}
	}
	return time.UnixMilli(int64(all[0].Sum("process_start_time_seconds") * 1000)).UTC()
}
