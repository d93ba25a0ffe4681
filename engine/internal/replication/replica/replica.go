package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Follower holds spans that this process reads from the span log.
type Follower interface {
	// Confirm returns an error if acknowledged spans of a tenant are missing.
	Confirm(ctx context.Context, tenantID string) error
	Sources(tenantID string, excluded func(block.ID) bool) []columnar.Source
	Holds(ctx context.Context, tenantID string, ids []trace.ID) ([]trace.ID, error)
	// MaxListAge returns [query.Response.MaxListAge] for all earlier results of Sources.
	MaxListAge() time.Duration
}

// Replica stores and queries recent spans. Safe for concurrent use.
type Replica struct {
	*Reconciler
	cfg      Config
	store    *recent.Store
	blocks   executor.Blocks
	arrivals sync.Pool   // *[]recent.Arrival
	flush    atomic.Bool // requested for the end of Run
}

// New creates a replica over a store, which it closes at the end of Run.
func New(
	cfg Config, store *recent.Store, blocks executor.Blocks, peers Peers, log *slog.Logger, reg prometheus.Registerer,
) *Replica {
	r := &Replica{cfg: cfg, store: store, blocks: blocks}
	r.Reconciler = newReconciler(cfg, store, peers, log, reg)
	return r
}

// Push stores spans that a distributor received at a time, and returns when they are durable.
func (r *Replica) Push(
	ctx context.Context, tenantID string, otlp []byte, received time.Time, by *query.Placement,
) error {
	if r.cfg.Admit != nil {
		if err := r.cfg.Admit(tenantID); err != nil {
			return peer.PushError(err)
		}
	}
	if r.record != nil { // before the store refuses the empty push with which a distributor checks this replica
		if err := r.record.Refusal(); err != nil {
			return err
		}
	}
	buf, ok := r.arrivals.Get().(*[]recent.Arrival)
	if !ok {
		buf = &[]recent.Arrival{}
	}
	defer r.arrivals.Put(buf)
	if received.UnixNano() <= 0 {
		received = r.cfg.Now()
	}
	var err error
	*buf, err = r.store.PushArrivals(ctx, tenantID, otlp, (*buf)[:0])
	if len(*buf) > 0 {
		r.received(tenantID, received, *buf)
		if unfenced := r.admit(ctx, by); unfenced != nil {
			return unfenced
		}
	}
	return peer.PushError(err)
}

// Query evaluates a request over the recent spans, and over the recent blocks that it names.
func (r *Replica) Query(ctx context.Context, q *query.Request) (*query.Response, error) {
	heard, missing := r.missing(ctx, q)
	if givesNoResult(q, missing) {
		response := q.EmptyResponse()
		refuse(response, missing)
		return response, ctx.Err()
	}
	recentBlocks := q.RecentBlocks
	if q.Confirm && r.mayHold(q) { // before the snapshot, which must have what is covered
		recentBlocks = r.ownInstead(q, func(id block.ID) bool { return r.store.Block(q.Tenant, id) != nil })
	}
	held := r.Sources(q)
	holds := len(held) > 0
	var own []block.ID
	for _, id := range q.OwnBlocks {
		if b := r.OwnBlock(q.Tenant, id); b != nil {
			held = append(held, b)
			own = append(own, id)
		}
	}
	response, err := evaluate(ctx, q, held, recentBlocks, r.blocks, r.cfg.Threads)
	if err != nil {
		return response, err
	}
	response.Holds = holds
	response.OwnBlocks = own
	response.Heard = heard
	response.Late = executor.LateInRecentData(ctx, q, held)
	if r.cfg.Follower != nil {
		response.MaxListAge = r.cfg.Follower.MaxListAge()
	}
	if missing != nil {
		response.SetUnconfirmed(missing)
	}
	if loss := r.store.Loss(); loss != nil && loss.Touches(q.TimeRange()) {
		response.AddGaps(gap.New(gap.Unreadable, "recent spans of %s: %s; see: ringctl doctor", r.cfg.ID, loss))
	}
	return response, nil
}

// givesNoResult reports whether a request is not worth evaluating while spans may be missing. A querier that knows
// another ring will ask again, unless it has run out of time.
func givesNoResult(q *query.Request, missing error) bool {
	if missing == nil {
		return false
	}
	why, isGap := errors.AsType[gap.Gap](missing)
	willAskAgain := q.MayDecline && isGap && why.Code == gap.OtherView
	return q.Confirm || willAskAgain
}

// refuse records in a response why this replica does not confirm.
func refuse(response *query.Response, why error) {
	response.SetUnconfirmed(why)
	if declined, ok := errors.AsType[declinedError](why); ok {
		response.Declined = declined.tokens
	}
}

// missing returns an error if acknowledged spans may be missing here. Otherwise it returns [query.Response.Heard].
func (r *Replica) missing(ctx context.Context, q *query.Request) (heard []uint64, err error) {
	if heard, err = r.missingPushes(ctx, q); err == nil && r.cfg.Follower != nil {
		err = r.cfg.Follower.Confirm(ctx, q.Tenant)
	}
	return heard, err
}

// Sources returns the recent spans that a request covers.
func (r *Replica) Sources(q *query.Request) []columnar.Source {
	sources := r.store.Sources(q.Tenant, q.IsExcluded())
	for i, source := range sources {
		if b, ok := source.(*block.Block); ok {
			sources[i] = ownBlock{b}
		}
	}
	if r.cfg.Follower != nil {
		sources = append(sources, r.cfg.Follower.Sources(q.Tenant, q.IsExcluded())...)
	}
	return sources
}

// OwnBlock returns this replica's copy of a block that it has uploaded, or nil.
func (r *Replica) OwnBlock(tenantID string, id block.ID) columnar.Source {
	if b := r.store.Block(tenantID, id); b != nil {
		return ownBlock{b}
	}
	return nil
}

// ownBlock is a block on the replica's disk. It may have traces that were deleted before its upload, so it must not
// have the name of the block in the bucket, which is known to lack them.
type ownBlock struct{ *block.Block }

// Name implements columnar.Source.
func (b ownBlock) Name() string { return "recent spans, block " + b.Block.Name() }

// Store returns the store of the replica.
func (r *Replica) Store() *recent.Store { return r.store }

// RequestFlush makes Run upload everything at its end, as [Config].FlushOnShutdown does.
func (r *Replica) RequestFlush() { r.flush.Store(true) }

// FlushRequested reports whether RequestFlush was called.
func (r *Replica) FlushRequested() bool { return r.flush.Load() }

// Run cuts and uploads blocks and reconciles until ctx ends. It closes the store, after an upload of everything if the
// configuration says so.
func (r *Replica) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	wg.Go(func() { r.reconcile(ctx) })
	wg.Go(func() { r.coverPeriodically(ctx) })
	err := r.store.Run(ctx)
	wg.Wait()
	if r.cfg.FlushOnShutdown || r.FlushRequested() {
		err = errors.Join(err, r.flushAtEnd(context.WithoutCancel(ctx)))
	}
	r.saveProgress()
	return errors.Join(err, r.store.Close())
}

// flushAtEnd uploads all spans. Those that it does not reach stay on the disk, and the next process uploads them.
func (r *Replica) flushAtEnd(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.FlushTimeout)
	defer cancel()
	if err := r.store.Flush(ctx); err != nil {
		return fmt.Errorf("some spans are not in the bucket; keep storage.trace.wal.path, "+
			"and start tempod on it again to upload them: %w", err)
	}
	return nil
}
