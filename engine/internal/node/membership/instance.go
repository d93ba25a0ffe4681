package membership

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Instance maintains one entry in an instance ring, and watches the ring like a [Watcher]. Run does the work; the
// other methods are safe for concurrent use.
type Instance struct {
	*Watcher
	cfg        Config
	store      *kv.Typed[*ring.Desc]
	log        *slog.Logger
	metrics    *instanceMetrics
	rng        *rand.Rand
	requests   chan request
	stopped    chan struct{} // closed by Run
	unregister atomic.Bool
	state      atomic.Pointer[instanceState]
	marks      atomic.Pointer[map[uint64]uint64]
	newMarks   chan struct{}
}

// request is an action for the loop.
type request struct {
	action any
	done   chan error
}

// stopTimeout limits the writes at shutdown.
const stopTimeout = 10 * time.Second

// New returns an instance. Run writes to the ring, New does not. reg may be nil.
func New(cfg Config, store kv.Store, log *slog.Logger, reg prometheus.Registerer) (*Instance, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	w, err := NewWatcher(cfg.Key, cfg.name(), cfg.Lookup, store, log, reg)
	if err != nil {
		return nil, err
	}
	i := &Instance{
		Watcher: w, cfg: cfg, store: w.store, log: log.With("ring", cfg.Key, "instance", cfg.ID),
		rng:      rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())),
		requests: make(chan request), stopped: make(chan struct{}), newMarks: make(chan struct{}, 1),
	}
	i.unregister.Store(cfg.UnregisterOnShutdown)
	i.state.Store(&instanceState{cfg: &i.cfg})
	if i.metrics, err = newInstanceMetrics(reg, cfg); err != nil {
		return nil, err
	}
	return i, nil
}

// ID returns the instance's id.
func (i *Instance) ID() string { return i.cfg.ID }

// State returns the state of the instance, which its snapshot of the ring may show later.
func (i *Instance) State() ring.State { return i.state.Load().phase.state() }

// Drained reports whether the latest snapshot has the instance as drained, see [ring.Instance.Drained].
func (i *Instance) Drained() bool {
	self, ok := i.Ring().InstanceByID(i.cfg.ID)
	return ok && self.Drained()
}

// SetReadOnly sets or clears read-only and returns after the ring has stored it. A read-only instance keeps its data
// but receives no writes.
func (i *Instance) SetReadOnly(ctx context.Context, on bool) error {
	return i.send(ctx, setReadOnly{on})
}

// Leave changes the state to LEAVING and returns after the ring has stored it. Heartbeats continue until the context
// of Run is done, so that the component can hand over its data.
func (i *Instance) Leave(ctx context.Context) error { return i.send(ctx, leave{}) }

// SetUnregister overrides the configured UnregisterOnShutdown.
func (i *Instance) SetUnregister(on bool) { i.unregister.Store(on) }

// SetDispensable names the evidence that no span depends on an entry. The instance then removes such entries when their
// heartbeats have timed out. Call it before Run.
func (i *Instance) SetDispensable(test func(ring.Instance) bool) { i.cfg.dispensable = test }

// SetMarks publishes further keys in [ring.Instance].Versions, and removes the keys of the last call.
// It does not block.
func (i *Instance) SetMarks(marks map[uint64]uint64) {
	i.marks.Store(&marks)
	select {
	case i.newMarks <- struct{}{}:
	default:
	}
}

func (i *Instance) send(ctx context.Context, action any) error {
	r := request{action: action, done: make(chan error, 1)}
	select {
	case i.requests <- r:
		return <-r.done
	case <-i.stopped:
		return fmt.Errorf("ring %q: %w", i.cfg.Key, errNotRegistered)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Run registers the instance, maintains its entry until ctx is done, and then removes it from the ring. Call it once.
// It returns an error if the tokens file cannot be read or the entry cannot be removed.
func (i *Instance) Run(ctx context.Context) error {
	defer close(i.stopped)
	if err := i.loadTokens(); err != nil {
		return fmt.Errorf("join ring %q: %w", i.cfg.Key, err)
	}
	watchCtx, stopWatch := context.WithCancel(context.WithoutCancel(ctx))
	watched := make(chan struct{})
	go func() { // Run waits for it below
		defer close(watched)
		_ = i.Watcher.Run(watchCtx)
	}()
	i.loop(ctx)
	err := i.stop(context.WithoutCancel(ctx))
	stopWatch()
	<-watched
	return err
}

func (i *Instance) loadTokens() error {
	if i.cfg.TokensFile == "" || i.cfg.NumTokens == 0 {
		return nil
	}
	tokens, err := loadTokens(i.cfg.TokensFile)
	if err != nil {
		return err
	}
	m := *i.state.Load()
	m.tokens = tokens
	i.state.Store(&m)
	return nil
}

// loop executes actions and sends heartbeats. It repeats a failed write with the next heartbeat.
//
// Gossip may bring the tombstone of the last process only after the registration, and a tombstone wins against an entry
// of the same second. So until the first heartbeat is due, the loop checks every second that the ring has the entry.
func (i *Instance) loop(ctx context.Context) {
	began, timer, check := time.Now(), time.NewTimer(0), time.NewTicker(time.Second)
	defer timer.Stop()
	defer check.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case r := <-i.requests:
			r.done <- i.apply(ctx, r.action)
		case <-i.newMarks:
			timer.Reset(0)
		case <-check.C:
			if time.Since(began) >= i.cfg.HeartbeatPeriod {
				check.Stop()
			} else if _, ok := i.Ring().InstanceByID(i.cfg.ID); !ok && i.state.Load().heartbeat != 0 {
				timer.Reset(0)
			}
		case <-timer.C:
			err := i.apply(ctx, tick{})
			if err != nil && ctx.Err() == nil {
				i.metrics.failed.Inc()
				i.log.WarnContext(ctx, "heartbeat failed, retrying", "in", i.cfg.HeartbeatPeriod, "err", explainNoChange(err))
			}
			timer.Reset(i.untilNext())
		}
	}
}

// explainNoChange adds the cause to the error of a heartbeat that has lost against a tombstone.
func explainNoChange(err error) error {
	if !errors.Is(err, kv.ErrNoChange) {
		return err
	}
	return fmt.Errorf("the ring has a removal of this instance that is dated in the future, so a clock was or is "+
		"wrong; the instance joins at that date, or at once with another instance ID: %w", err)
}

// untilNext returns the time until the next heartbeat or the next step of joining.
func (i *Instance) untilNext() time.Duration {
	wait := i.cfg.HeartbeatPeriod
	m := i.state.Load()
	if m.phase == phasePending || m.phase == phaseObserving {
		wait = min(wait, max(time.Until(m.due), time.Millisecond))
	}
	if m.choice.order != 0 && time.Until(m.choice.until) > choiceWindow-eagerReviews {
		wait = min(wait, time.Second) // an entry can change once a second
	}
	return wait
}

// stop removes the entry, or keeps it as LEAVING. A component that hands over data calls Leave before it cancels the
// context of Run.
func (i *Instance) stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	start := time.Now()
	var err error
	if i.unregister.Load() {
		err = retryConflicts(ctx, func() error { return i.apply(ctx, depart{}) })
	} else if err = retryConflicts(ctx, func() error { return i.apply(ctx, leave{}) }); err == nil {
		err = i.apply(ctx, depart{keep: true})
	}
	i.metrics.observeShutdown(time.Since(start), err)
	if err != nil {
		return fmt.Errorf("leave ring %q: %w (to remove the entry: ringctl forget %s %s)",
			i.cfg.Key, err, i.cfg.name(), i.cfg.ID)
	}
	return nil
}

// retryConflicts repeats a write while other processes precede it: when a whole cluster stops, all of them write at
// once.
func retryConflicts(ctx context.Context, write func() error) error {
	err := write()
	for errors.Is(err, kv.ErrConflict) && ctx.Err() == nil {
		err = write()
	}
	return err
}

// apply executes an action in a compare-and-swap, and then logs its events and saves the tokens.
func (i *Instance) apply(ctx context.Context, action any) error {
	before := *i.state.Load()
	if marks := i.marks.Load(); marks != nil {
		before.marks = *marks
	}
	next, e := before, effect{}
	err := i.store.CAS(ctx, i.cfg.Key, func(in *ring.Desc) (*ring.Desc, bool, error) {
		if in == nil {
			in = &ring.Desc{}
		}
		var err error
		next, e, err = before.step(action, in, time.Now(), i.rng)
		if err != nil || !e.changed {
			return nil, false, err
		}
		return in, true, nil
	})
	if err != nil {
		return err
	}
	i.state.Store(&next)
	i.metrics.observe(next, e)
	for _, n := range e.events {
		n.log(ctx, i.log)
	}
	if e.save && i.cfg.TokensFile != "" && i.cfg.NumTokens > 0 {
		if err := saveTokens(i.cfg.TokensFile, next.tokens); err != nil {
			i.log.ErrorContext(ctx, "failed to save the tokens; the instance may select others after a restart", "err", err)
		}
	}
	return nil
}
