package assembly

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/memory"
	"github.com/ringctl/ringctl/engine/internal/generator/forwarder"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/write/distributor"
	"github.com/ringctl/ringctl/engine/internal/write/forwarders"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/engine/internal/write/usage"
	"github.com/ringctl/ringctl/internal/cluster/partition"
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

// forward returns what a distributor does with stored spans: it passes them to the generators, except those that generators
// read from Kafka.
func (e *Engine) forward(to *forwarder.Forwarder) func(tenantID string, b *trace.Batch, omit func(t int) bool) {
	if e.cfg.Generator.RingMode == "" {
		return to.Forward
	}
	return func(tenantID string, b *trace.Batch, omit func(t int) bool) {
		if e.writePath(tenantID) != config.PathKafka {
			to.Forward(tenantID, b, omit)
		}
	}
}

// usagePath is the page of cost attribution, with attribute values of all tenants.
const usagePath = "/usage_metrics"

// openObservers opens cost attribution, the forwarders and the log of spans. The result is nil if none is configured.
func (e *Engine) openObservers() (distributor.Received, error) {
	c := &e.cfg.Distributor
	e.limits.setDistributor(c)
	if !c.Usage.CostAttribution.Enabled && len(c.Forwarders) == 0 && !c.LogReceived.Enabled {
		return nil, nil
	}
	copies, err := forwarders.New(c.Forwarders, e.log, e.reg)
	if err != nil {
		return nil, fmt.Errorf("distributor.forwarders: %w", err)
	}
	e.services = append(e.services, service{"forwarders", copies.Run})
	var tracker *usage.Tracker
	if c.Usage.CostAttribution.Enabled {
		tracker = usage.New(c.Usage.CostAttribution, time.Now, e.log, e.reg)
		e.mux.Handle("GET "+usagePath, tracker.Handler())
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
	self, err := e.rings.join(config.RingDistributor)
	if err != nil {
		return err
	}
	watched, err := e.rings.watchReplicas()
	if err != nil {
		return err
	}
	generators, err := e.openForwarder()
	if err != nil {
		return err
	}
	e.takeRingServices()
	e.readFirstView(watched)
	received, err := e.openObservers()
	if err != nil {
		return err
	}
	var spans distributor.SpanLog
	if e.spans != nil {
		spans = e.spans
	}
	d := distributor.New(distributor.Config{
		Path: distributor.Path(e.cfg.Distributor.WritePath), PushTimeout: e.cfg.Distributor.Timeout,
		RetryHint: e.cfg.Distributor.RetryHint, MaxTenants: e.cfg.Tenants.Max,
		MaxInflight: max(e.shares.Exports, 2*int64(e.cfg.Distributor.Receivers.MaxMessageBytes)),
	}, distributor.Deps{
		Ingesters: watched.ingesters, LiveStores: watched.liveStores, Partitions: watched.partitions, Pusher: pusher{e.peers}, Stored: e.forward(generators), SpanLog: spans,
		Limits: e.limits.limits, Peers: func() int { return healthy(self) }, Now: time.Now, Log: e.log, Registerer: e.reg,
		Received: received, Admit: e.admitTenant,
	})
	e.distributor = d
	e.accountant.Count(memory.Ingest, d.InflightBytes)
	e.services = append(e.services, service{"distributor", func(ctx context.Context) error {
		<-ctx.Done()
		d.Close()
		generators.Close()
		return nil
	}})
	e.awaitReplicas(watched)
	if e.cfg.Clustered() {
		e.services = append(e.services, e.watchFactor(watched.ingesters))
	}
	rc := e.cfg.Distributor.Receivers
	endpoints, err := e.receiverEndpoints()
	if err != nil {
		return err
	}
	e.receiver, err = receiver.Open(receiver.Config{
		Endpoints: endpoints, Kafka: rc.Kafka, MaxMessage: rc.MaxMessageBytes, MultiTenant: e.cfg.MultiTenant,
		Tokens: e.tokens, Listen: e.bind,
	}, func(ctx context.Context, tenantID string, otlp []byte) (receiver.Outcome, error) {
		e.awaitFirstView(ctx)
		out, err := d.Push(ctx, tenantID, otlp)
		return receiver.Outcome(out), err
	}, e.log, e.reg)
	e.receive = func(ctx context.Context) error {
		defer context.AfterFunc(ctx, d.SkipDelays)()
		return e.receiver.Run(ctx)
	}
	return err
}

// awaitReplicas makes readiness depend on the replicas that spans need. A process that serves queries and has no ingester does
// not wait for them.
func (e *Engine) awaitReplicas(r *replicaRings) {
	c := &e.cfg
	check, factor := firstWrite(c.Distributor.WritePath, r), c.Ingester.Lifecycler.Ring.ReplicationFactor
	switch {
	case c.Target == config.TargetDistributor:
		e.ready.add("replicas", check)
	case !c.Has(config.TargetIngester) || c.Distributor.WritePath != config.PathReplicated || factor < 2:
	case !c.Clustered():
		e.log.Warn("replication_factor has no effect: a process outside a cluster stores one copy; set memberlist.join_members", "replication_factor", factor)
	case c.Distributor.ReadyWithoutReplicas:
		e.ready.addWarning("spans are refused until more ingesters have joined", check)
	default:
		e.ready.add("spans are refused until more ingesters have joined (see distributor.ready_without_replicas)", check)
	}
}

// firstWrite returns a readiness check that succeeds once spans can be stored, and from then on.
func firstWrite(path string, r *replicaRings) func() error {
	var seen atomic.Bool
	return func() error {
		var err error
		switch {
		case seen.Load():
		case path == config.PathReplicated:
			_, err = r.ingesters.Ring().Get(0, ring.WriteNoExtend, time.Now(), nil)
		case path == config.PathPartitions && len(r.partitions.Ring().IDs(partition.Active)) == 0:
			err = errors.New("no partition is active")
		}
		if err == nil {
			seen.Store(true)
		}
		return err
	}
}
