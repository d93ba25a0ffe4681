// Package distributor sends spans to the replicas that store them.
//
// Start with New and Push. A push checks an export against its tenant's limits,
// finds the replicas of each trace in a ring (placement.go), sends every replica
// its part of the export and returns when a quorum of the replicas of each trace
// has stored it (quorum.go).
//
// A tenant uses one of three write paths: the replicated path stores each trace on
// RF ingesters of the ingester ring, the partitions path on all owners of a
// partition, and the Kafka path (kafka.go) in the partition's topic partition.
//
// A distributor stores no spans. Senders repeat what is not acknowledged.
package distributor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/oncelog"
	"github.com/ringctl/ringctl/engine/internal/support/outcomes"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Path names a write path.
type Path string

// The write paths.
const (
	Replicated Path = "replicated"
	Partitions Path = "partitions"
	Kafka      Path = "kafka"
)

// InstanceRing publishes the current snapshot of an instance ring.
type InstanceRing interface{ Ring() *ring.Ring }

// PartitionRing publishes the current snapshot of a partition ring.
type PartitionRing interface{ Ring() *partition.Ring }

// Pusher stores spans on a replica.
type Pusher interface {
	// Push returns when the replica has stored the spans durably. It does not use
	// otlp afterwards. It may get several exports at once. The time of their receipt lies in the same
	// [peer.DigestPeriod] for all replicas. Errors carry gRPC codes.
	Push(ctx context.Context, path Path, to *ring.Instance, tenantID string, otlp []byte, received time.Time,
		by *query.Placement) error
	// Local reports whether the replica runs in this process, so that a push needs
	// no copy of the spans.
	Local(to *ring.Instance) bool
}

// Stored is notified of every export that was acknowledged, except the traces that omit names. It copies what it keeps and
// does not block.
type Stored func(tenantID string, b *trace.Batch, omit func(t int) bool)

// Received is notified of the valid spans of every export within the rate limit, before their attributes are shortened
// and before they are stored. It copies what it keeps and does not block.
type Received func(tenantID string, limits tenant.Limits, otlp []byte)

// Deps holds the collaborators of a distributor. The replicated path needs
// Ingesters, the partitions path LiveStores and Partitions, the Kafka path Partitions
// and SpanLog.
type Deps struct {
	Ingesters  InstanceRing
	LiveStores InstanceRing
	Partitions PartitionRing
	Pusher     Pusher
	SpanLog    SpanLog
	Limits     func(tenantID string) tenant.Limits
	Peers      func() int // healthy distributors, for the global rate strategy; at least 1
	Stored     Stored     // may be nil
	Received   Received   // may be nil
	Now        func() time.Time
	Log        *slog.Logger
	Registerer prometheus.Registerer
	// Admit returns the gRPC status that refuses all spans of a tenant, if any. It may be nil.
	Admit func(tenantID string) error
	// Refused records the traces that lack spans because of a limit, for their lookups. It may be nil.
	Refused func(ctx context.Context, tenantID string, ids []trace.ID)
}

// Config configures a distributor.
type Config struct {
	Path        Path          // for tenants without a path of their own
	PushTimeout time.Duration // of one push to one replica
	RetryHint   time.Duration // how long a refused sender should wait
	MaxTenants  int           // tenants that send spans; 0 is unlimited
	MaxInflight int64         // bytes of exports processed at once; 0 is unlimited
}

// Outcome reports how many spans of an export were stored.
type Outcome struct {
	Accepted int
	Rejected int    // spans that can never be stored
	Message  string // the reason for rejections
}

// Distributor sends spans to their replicas. Safe for concurrent use.
type Distributor struct {
	cfg        Config
	deps       Deps
	tenants    tenant.Admission
	rate       rateLimiter
	inflight   inflightLimit
	batches    sync.Pool      // *trace.Batch
	pushes     sync.WaitGroup // may outlive their exports
	skipDelays chan struct{}  // closed by SkipDelays
	skipOnce   sync.Once
	metrics    metrics
	outcomes   outcomes.Recorder[callee]
	admissions admissions

	contacts    contacts
	failedPaths atomic.Pointer[[]ringapi.Outcomes] // in the last check

	truncations oncelog.Filter // by tenant and attribute
}

// New returns a distributor. Call Close after the last Push.
func New(cfg Config, deps Deps) *Distributor {
	d := &Distributor{cfg: cfg, deps: deps, skipDelays: make(chan struct{}), metrics: newMetrics(deps.Registerer)}
	d.inflight.max = cfg.MaxInflight
	d.tenants.Max, d.tenants.Forget = cfg.MaxTenants, d.metrics.forget
	d.batches.New = func() any { return new(trace.Batch) }
	return d
}

// SkipDelays disables artificial delays, so that shutdown acknowledges stored
// spans at once.
func (d *Distributor) SkipDelays() { d.skipOnce.Do(func() { close(d.skipDelays) }) }

// Close waits for pushes that are still in progress after their export returned.
func (d *Distributor) Close() { d.pushes.Wait() }

// Push stores the spans of an OTLP export and returns when a quorum of the
// replicas of each trace has them. The caller may reuse otlp afterwards.
//
// Invalid spans and traces over a limit of the tenant are rejected; the others are
// stored. Errors are gRPC statuses: InvalidArgument when the export is not OTLP,
// ResourceExhausted over a limit that a later attempt can pass, Unavailable
// without a quorum.
func (d *Distributor) Push(ctx context.Context, tenantID string, otlp []byte) (Outcome, error) {
	if len(otlp) == 0 {
		return Outcome{}, nil
	}
	received := d.deps.Now()
	limits := d.deps.Limits(tenantID)
	if !d.tenants.Admit(tenantID, received) {
		d.metrics.tenantsRefused.Inc()
		err := d.busy(limits, fmt.Sprintf(
			"too many tenants: this distributor accepts spans of at most %d tenants (tenants.max_tenants)", d.cfg.MaxTenants))
		if d.admissions.recordSurplus(tenantID, received) {
			err = outcomes.Reported(err)
		}
		return Outcome{}, err
	}
	if d.deps.Admit != nil {
		if err := d.deps.Admit(tenantID); err != nil {
			return Outcome{}, err
		}
	}
	d.metrics.bytes.WithLabelValues(tenantID).Add(float64(len(otlp)))
	if err := d.admit(tenantID, limits, otlp); err != nil {
		return Outcome{}, err
	}
	defer d.inflight.release(int64(len(otlp)))
	b := d.batches.Get().(*trace.Batch)
	defer d.batches.Put(b)
	out, err := d.index(ctx, tenantID, limits, b, otlp)
	if err != nil {
		return Outcome{}, status.Errorf(codes.InvalidArgument, "not an OTLP trace export: %v", err)
	}
	if out.Accepted == 0 {
		if out.Rejected > 0 {
			d.admissions.record(tenantID, 1, received)
		}
		return out, nil
	}
	d.metrics.spans.WithLabelValues(tenantID).Add(float64(out.Accepted))
	began := d.deps.Now()
	overLimit, err := d.store(ctx, tenantID, limits, b, &out)
	d.recordExport(d.path(limits), err)
	d.metrics.push.Observe(d.deps.Now().Sub(began).Seconds())
	if err != nil {
		d.metrics.refused.WithLabelValues(tenantID, "store_failed").Inc()
		d.metrics.discarded.WithLabelValues(tenantID, "internal_error").Add(float64(out.Accepted))
		out = Outcome{Rejected: out.Accepted + out.Rejected, Message: out.Message}
		return out, outcomes.Reported(d.statusOf(limits, err))
	}
	sent := out.Accepted + out.Rejected
	err = d.rejectOverLimit(tenantID, limits, b, overLimit, &out)
	d.admissions.record(tenantID, float64(sent-out.Accepted)/float64(max(sent, 1)), received)
	if d.deps.Stored != nil && out.Accepted > 0 {
		d.deps.Stored(tenantID, b, func(t int) bool { return overLimit[int32(t)] != "" })
	}
	if err != nil {
		d.metrics.refused.WithLabelValues(tenantID, string(peer.LiveTracesExceeded)).Inc()
		return out, outcomes.Reported(d.statusOf(limits, err))
	}
	d.noteRefused(ctx, tenantID, overLimit.traceIDs(b)) // after an error, the sender repeats the spans instead
	d.delay(ctx, limits.Ingestion.ArtificialDelay.Std(), received)
	return out, nil
}

// index makes b the batch of the valid spans of an export, with attributes within the tenant's limit.
func (d *Distributor) index(
	ctx context.Context, tenantID string, l tenant.Limits, b *trace.Batch, otlp []byte,
) (Outcome, error) {
	err := b.ResetChecked(otlp)
	if current := b.Upgraded(); current != nil {
		err = b.ResetChecked(current)
	}
	if err != nil {
		return Outcome{}, err
	}
	out := d.rejectInvalid(tenantID, b)
	if out.Rejected > 0 {
		d.noteRefused(ctx, tenantID, overLimitOfFormat(b))
		if err := b.Reset(b.AppendSubset(nil, func(int) bool { return true })); err != nil {
			return out, err
		}
	} else if out.Accepted == 0 {
		out.Message = "the export contains no spans"
	}
	if d.deps.Received != nil && out.Accepted > 0 {
		d.deps.Received(tenantID, l, b.Raw())
	}
	warning, err := d.truncateAttributes(tenantID, l.Ingestion.MaxAttributeBytes, b)
	if warning != "" {
		out.Message = strings.TrimPrefix(out.Message+"; "+warning, "; ")
	}
	return out, err
}

// admit applies the limits that depend only on the size of an export.
func (d *Distributor) admit(tenantID string, l tenant.Limits, otlp []byte) error {
	size := len(otlp)
	if !d.inflight.acquire(int64(size)) {
		d.metrics.refused.WithLabelValues(tenantID, "inflight").Inc()
		return d.busy(l, fmt.Sprintf("distributor is busy: it processes at most %d bytes of exports at once", d.cfg.MaxInflight))
	}
	peers := 1
	if l.Ingestion.RateStrategy == tenant.RateGlobal { // counting visits every instance
		peers = max(1, d.deps.Peers())
	}
	if err := d.rate.allow(d.deps.Now(), tenantID, l, size, peers); err != nil {
		d.inflight.release(int64(size))
		d.admissions.record(tenantID, 1, d.deps.Now())
		d.metrics.refused.WithLabelValues(tenantID, "rate_limited").Inc()
		d.metrics.discarded.WithLabelValues(tenantID, "rate_limited").Add(float64(countSpans(otlp)))
		if errors.Is(err, errOverBurst) {
			return outcomes.Reported(status.Error(codes.InvalidArgument, err.Error()))
		}
		return outcomes.Reported(d.retryLater(l, codes.ResourceExhausted, err.Error()))
	}
	return nil
}

// store pushes the traces of a batch to their replicas. It returns the traces that
// are over a limit of the tenant.
func (d *Distributor) store(ctx context.Context, tenantID string, l tenant.Limits, b *trace.Batch, out *Outcome) (refusals, error) {
	if d.path(l) == Kafka {
		return nil, d.storeInLog(ctx, tenantID, l, b, out)
	}
	otlp := b.Raw()
	p, err := d.place(tenantID, l, b)
	if err != nil {
		return nil, err
	}
	to := p.singleReplica()
	if to == nil || !d.deps.Pusher.Local(to) {
		return d.pushAll(ctx, tenantID, p, b, otlp)
	}
	err = d.push(ctx, p, to, tenantID, otlp) // in this process, so the export need not be copied
	if refused := peer.RefusedTraces(err); refused != nil {
		return p.refusals(refused), nil
	}
	if err != nil {
		return nil, p.quorumError(0, tenantID, []replicaError{{to, err}})
	}
	return nil, nil
}
