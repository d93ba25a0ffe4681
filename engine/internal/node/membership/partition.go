package membership

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Partition maintains one partition and its owner entry, and watches the ring like a [PartitionWatcher].
// Run does the work; the other methods are safe for concurrent use.
type Partition struct {
	*PartitionWatcher
	cfg     PartitionConfig
	log     *slog.Logger
	metrics *partitionMetrics

	prepared  atomic.Bool    // see PrepareDownscale
	retired   atomic.Bool    // see Retire
	preparing slowlock.Mutex // serializes PrepareDownscale and CancelDownscale
	state     partitionState // used by Run only
}

// NewPartition returns an owner. Run writes to the ring, NewPartition does not. It restores a prepared
// downscale from the marker file. reg may be nil.
func NewPartition(cfg PartitionConfig, store kv.Store, log *slog.Logger, reg prometheus.Registerer) (*Partition, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	w, err := NewPartitionWatcher(cfg.Key, cfg.name(), store, log, reg)
	if err != nil {
		return nil, err
	}
	p := &Partition{PartitionWatcher: w, cfg: cfg,
		log: log.With("ring", cfg.Key, "partition", cfg.Partition, "owner", cfg.OwnerID)}
	p.state.cfg, p.state.saved = &p.cfg, loadPartition(cfg.StateFile, cfg.Partition)
	marked, err := hasMarker(cfg.MarkerFile)
	if err != nil {
		return nil, fmt.Errorf("own partition %d: %w", cfg.Partition, err)
	}
	p.prepared.Store(marked)
	if p.metrics, err = newPartitionMetrics(reg, cfg); err != nil {
		return nil, err
	}
	return p, nil
}

// SetReplaced lets this owner remove the entry of an owner that is missing in the instance ring without the usual wait,
// if it has replaced that instance. Call it before Run.
func (p *Partition) SetReplaced(replaced func(instance string) bool) { p.cfg.replaced = replaced }

// ID returns the number of the partition.
func (p *Partition) ID() int32 { return p.cfg.Partition }

// Current returns the partition in the latest snapshot; ok is false if it is missing.
func (p *Partition) Current() (part partition.Partition, ok bool) {
	if part, ok := p.Ring().Partition(p.cfg.Partition); ok {
		return *part, true
	}
	return partition.Partition{}, false
}

// Ready returns nil if the partition exists and has this owner, otherwise a [NotReadyError]. The partition
// may be in any state, because it is readable in all of them.
func (p *Partition) Ready() error {
	if _, ok := p.Current(); !ok {
		return &NotReadyError{Ring: p.cfg.Key, Rule: "partition-exists",
			Detail: fmt.Sprintf("partition %d is not in the ring", p.cfg.Partition)}
	}
	for _, owner := range p.Ring().OwnersOf(p.cfg.Partition) {
		if owner == p.cfg.OwnerID {
			return nil
		}
	}
	return &NotReadyError{Ring: p.cfg.Key, Rule: "partition-owned",
		Detail: fmt.Sprintf("%s is not among the owners of partition %d", p.cfg.OwnerID, p.cfg.Partition)}
}

// ChangeState changes the state of the partition, if the rules and the lock permit it. The errors are those
// of package partition. The same state again is no error.
func (p *Partition) ChangeState(ctx context.Context, to partition.State) error {
	err := p.store.CAS(ctx, p.cfg.Key, func(d *partition.Desc) (*partition.Desc, bool, error) {
		if d == nil {
			d = &partition.Desc{}
		}
		changed, err := partition.ChangeState(d, p.cfg.Partition, to, time.Now())
		if err != nil || !changed {
			return nil, false, err
		}
		return d, true, nil
	})
	if err != nil {
		return fmt.Errorf("ring %q: change partition %d to %s: %w", p.cfg.Key, p.cfg.Partition, to, err)
	}
	return nil
}

// Retire makes the shutdown of this process remove its owner entry, and with the last owner the partition. The partition must
// be INACTIVE, and every querier must read its data from blocks.
func (p *Partition) Retire() { p.retired.Store(true) }

// Retired reports whether Retire was called.
func (p *Partition) Retired() bool { return p.retired.Load() }

// Run creates the partition or waits for it, registers the owner and reconciles the ring until ctx is done.
// Then it removes the owner, if so configured.
func (p *Partition) Run(ctx context.Context) error {
	watchCtx, stopWatch := context.WithCancel(context.WithoutCancel(ctx))
	watched := make(chan struct{})
	go func() { // the one goroutine: Run waits for it below
		defer close(watched)
		_ = p.PartitionWatcher.Run(watchCtx)
	}()
	p.loop(ctx)
	err := p.stop(context.WithoutCancel(ctx))
	stopWatch()
	<-watched
	return err
}

// loop reconciles this partition and then the others, at every poll interval.
func (p *Partition) loop(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		p.reconcile(ctx, reconcileMain, partitionState.reconcile)
		p.reconcile(ctx, reconcileOther, partitionState.cleanUp)
		p.save(false)
		timer.Reset(p.awaitReadable(ctx, p.cfg.PollInterval))
	}
}

// readablePoll is the time between two checks of a partition whose activation waits for it to be readable.
const readablePoll = 100 * time.Millisecond

// awaitReadable spends a pause on waiting for a partition that is held back, and returns the rest of the pause. Without
// it, a new cluster would refuse writes for a whole poll interval.
func (p *Partition) awaitReadable(ctx context.Context, pause time.Duration) time.Duration {
	for ; p.state.heldBack && pause > 0 && clock.Sleep(ctx, readablePoll) == nil; pause -= readablePoll {
		if p.cfg.Readable() == nil {
			p.state.heldBack = false
			return 0
		}
	}
	return pause
}

// reconcile executes one step and counts it.
func (p *Partition) reconcile(ctx context.Context, kind string, step partitionStep) {
	p.metrics.done.WithLabelValues(kind).Inc()
	if err := p.apply(ctx, step); err != nil && ctx.Err() == nil {
		p.metrics.failed.WithLabelValues(kind).Inc()
		p.log.WarnContext(ctx, "failed to reconcile the partition, retrying", "type", kind, "in", p.cfg.PollInterval, "err", err)
	}
}

func (p *Partition) stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	if current, ok := p.Current(); ok {
		p.state.last = current
	}
	p.save(p.retired.Load() || p.prepared.Load())
	if err := retryConflicts(ctx, func() error { return p.apply(ctx, partitionState.removeSelf) }); err != nil {
		return fmt.Errorf("ring %q: remove owner %s of partition %d: %w (to remove it manually: ringctl partition owner remove)",
			p.cfg.Key, p.cfg.OwnerID, p.cfg.Partition, err)
	}
	if p.prepared.Load() && p.cfg.MarkerFile != "" {
		return removeMarker(p.cfg.MarkerFile) // so that a reused volume starts normally
	}
	return nil
}

// partitionStep is a method of partitionState that edits the ring.
type partitionStep func(s partitionState, d *partition.Desc, now time.Time) (partitionState, effect, error)

// apply executes a step in a compare-and-swap and logs its events. Only Run calls it.
func (p *Partition) apply(ctx context.Context, step partitionStep) error {
	before := p.state
	before.create, before.removeOwner, before.retire = p.createsPartition(), p.removesOwner(), p.retired.Load()
	before.unused = p.cfg.Unused != nil && p.cfg.Unused()
	before.unreadable = p.cfg.Readable != nil && p.cfg.Readable() != nil
	if p.cfg.Instances != nil {
		before.instances = p.cfg.Instances()
	}
	next, e := before, effect{}
	err := p.store.CAS(ctx, p.cfg.Key, func(d *partition.Desc) (*partition.Desc, bool, error) {
		if d == nil {
			d = &partition.Desc{}
		}
		var err error
		next, e, err = step(before, d, time.Now())
		if err != nil || !e.changed {
			return nil, false, err
		}
		return d, true, nil
	})
	if err != nil {
		return err
	}
	p.state = next
	for _, n := range e.events {
		n.log(ctx, p.log)
	}
	return nil
}
