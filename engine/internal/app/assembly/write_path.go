package assembly

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/memory"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/generator/forwarder"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/write/distributor"
	"github.com/ringctl/ringctl/engine/internal/write/forwarders"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/engine/internal/write/usage"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// pusher adapts the peer client to the distributor.
type pusher struct{ peers *peer.Client }

// Push implements distributor.Pusher.
func (p pusher) Push(
	ctx context.Context, path distributor.Path, to *ring.Instance, tenantID string, otlp []byte, received time.Time,
	by *query.Placement,
) error {
	role := peer.RoleIngester
	if path == distributor.Partitions {
		role = peer.RoleLiveStore
	}
	return p.peers.Push(peer.To(ctx, to.ID), to.Addr, role, tenantID, otlp, received, by)
}

// Local implements distributor.Pusher.
func (p pusher) Local(to *ring.Instance) bool { return p.peers.Local(to.Addr) }

// forward returns what a distributor does with stored spans: it passes them to the generators, except those that
// generators read from Kafka.
func (e *Engine) forward(to *forwarder.Forwarder) func(tenantID string, b *trace.Batch, omit func(t int) bool) {
	if e.cfg.Generator.RingMode == "" {
		return to.Forward
	}
	return func(tenantID string, b *trace.Batch, omit func(t int) bool) {
		if e.limits.WritePath(tenantID) != config.PathKafka {
			to.Forward(tenantID, b, omit)
		}
	}
}

// openObservers opens cost attribution, the forwarders and the log of spans. The result is nil if none is configured.
func (e *Engine) openObservers() (distributor.Received, error) {
	c := &e.cfg.Distributor
	e.limits.SetDistributor(c)
	if !c.Usage.CostAttribution.Enabled && len(c.Forwarders) == 0 && !c.LogReceived.Enabled {
		return nil, nil
	}
	copies, err := forwarders.New(c.Forwarders, e.log, e.life.Metrics)
	if err != nil {
		return nil, fmt.Errorf("distributor.forwarders: %w", err)
	}
	e.life.Add("forwarders", copies.Run)
	var tracker *usage.Tracker
	if c.Usage.CostAttribution.Enabled {
		tracker = usage.New(c.Usage.CostAttribution, time.Now, e.log, e.life.Metrics)
		e.routes.Handle("GET "+server.UsagePath, tracker.Handler())
	}
	return func(tenantID string, l tenant.Limits, otlp []byte) {
		if c.LogReceived.Enabled {
			logReceived(e.log, c.LogReceived, tenantID, otlp)
		}
		if tracker != nil {
			tracker.Observe(tenantID, l.CostAttribution, otlp)
		}
		copies.Forward(tenantID, l.Forwarders, otlp)
	}, nil
}

// openDistributor opens the receivers and the distributor behind them, if this process runs one.
func (e *Engine) openDistributor() error {
	if !e.cfg.Has(config.TargetDistributor) {
		return nil
	}
	self, err := e.rings.Join(config.RingDistributor)
	if err != nil {
		return err
	}
	watched, err := e.rings.WatchReplicas()
	if err != nil {
		return err
	}
	generators, err := e.openForwarder()
	if err != nil {
		return err
	}
	e.rings.AddServices()
	e.rings.ReadFirstView(watched)
	received, err := e.openObservers()
	if err != nil {
		return err
	}
	var spans distributor.SpanLog
	if e.spans != nil {
		spans = e.spans
	}
	refusals := tracemarks.NewRefusalLog(e.storage.Marks)
	e.life.Add("refusals", refusals.Run)
	inflight := max(e.memory.shares.Exports, 2*int64(e.cfg.Distributor.Receivers.MaxMessageBytes))
	d := distributor.New(distributor.Config{
		Path: distributor.Path(e.cfg.Distributor.WritePath), PushTimeout: e.cfg.Distributor.Timeout,
		RetryHint: e.cfg.Distributor.RetryHint, MaxTenants: e.cfg.Tenants.Max,
		MaxInflight: inflight,
	}, distributor.Deps{
		Ingesters: watched.Ingesters, LiveStores: watched.LiveStores, Partitions: watched.Partitions,
		Pusher: pusher{e.peers}, Stored: e.forward(generators), SpanLog: spans,
		Limits: e.limits.For, Peers: func() int { return rings.CountHealthy(self) }, Now: time.Now,
		Log: e.log, Registerer: e.life.Metrics, Received: received, Admit: e.tenants.admit, Refused: refusals.Note,
	})
	e.distributor = d
	e.memory.accountant.Count(memory.Ingest, d.InflightBytes)
	e.life.Add("distributor", func(ctx context.Context) error {
		generators.Watch(ctx)
		d.Close()
		generators.Close()
		return nil
	})
	e.rings.RequireReplicas(watched)
	if e.cfg.Clustered() {
		e.rings.WatchFactor(watched.Ingesters)
	}
	rc := e.cfg.Distributor.Receivers
	endpoints, err := e.ports.ReceiverEndpoints()
	if err != nil {
		return err
	}
	e.receiver, err = receiver.Open(receiver.Config{
		Endpoints: endpoints, Kafka: rc.Kafka, MaxMessage: rc.MaxMessageBytes, MultiTenant: e.cfg.MultiTenant,
		Tokens: e.ports.Tokens, Listen: e.ports.Bind, Stopping: e.life.Ready.Stopping,
		Memory: int(inflight - inflight/8), // the rest is for small exports, which never wait
	}, func(ctx context.Context, tenantID string, otlp []byte) (receiver.Outcome, error) {
		e.rings.AwaitFirstView(ctx)
		out, err := d.Push(ctx, tenantID, otlp)
		return receiver.Outcome(out), err
	}, e.log, e.life.Metrics)
	return err
}

// receive runs the receiver. During the shutdown, pushes skip the delays of their tenants.
func (e *Engine) receive(ctx context.Context) error {
	defer context.AfterFunc(ctx, e.distributor.SkipDelays)()
	return e.receiver.Run(ctx)
}
