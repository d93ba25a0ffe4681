// Package occupancy lets only one installation work on a bucket at a time. Start with [New].
//
// Two installations share no ring, so each would count only its own recent spans, and take the other's disks for
// absent. The bucket is the only place where they can meet. A few replicas of the running installation keep a [Sign]
// there. A process that finds the sign of a stranger knocks, and the stranger, if it runs, rewrites its sign. So an
// installation that is alone writes nothing, and one that has died delays its successor by a few seconds.
//
// Invariant: a process refuses spans only after it has seen a stranger's sign of life change. A bucket that is down, or
// the age of an object, is no evidence.
package occupancy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Config describes a process.
type Config struct {
	Bucket  bucket.Bucket
	WasDown bool // the bucket was down at the start, so nothing waits for it
	// Poll is the time between two looks for a knock. All processes on a bucket must have the same.
	Poll time.Duration
	// Self has the instance, its ring and its address. The ring is empty if the process has no replica, and so no sign.
	Self Sign
	// File keeps the name of the sign. It must be lost together with the WAL.
	File    string
	Cluster Cluster
	// Yielded is called when a process that has served gives way to another installation.
	Yielded func(context.Context)
	Log     *slog.Logger
}

// Cluster knows the other processes of this installation.
type Cluster interface {
	// Has reports whether the writer of a sign belongs to this installation.
	Has(ctx context.Context, s Sign) bool
	// LacksWorker reports whether a backend worker certainly does not belong to it.
	LacksWorker(instance string) bool
	// Speaks reports whether this process is one of the few that keep a sign.
	Speaks() bool
}

// Occupancy knows whether this process may work on its bucket. A nil Occupancy always may. Safe for concurrent use.
type Occupancy struct {
	cfg  Config
	name string // of its own sign

	since    atomic.Int64 // see Sign.Since; 0 while the process has no right to the bucket
	sawSigns atomic.Bool
	verdict  atomic.Pointer[verdict]
	deciding sync.Mutex

	writing slowlock.Mutex
	written Sign // what the bucket has, as far as this process knows; zero for no sign

	// Only the goroutine of Run uses these.
	signs   map[string]knownSign
	workers map[string]renewal // see livingWorker; nil before the first look
}

// verdict is the state of an Occupancy until outdated is closed.
type verdict struct {
	err      error
	outdated chan struct{}
}

var errUndecided = errors.New("checking that no other installation uses the bucket")

const (
	// firstCheckTimeout limits how long a slow bucket can delay the start. The process then serves without the check.
	firstCheckTimeout = 10 * time.Second
	// A process that serves checks again after pauses that grow from minPause to maxPause. They stay below
	// doubtPause while the bucket fails, or while a stranger may still give a sign of life.
	minPause   = time.Second
	doubtPause = 5 * time.Second
	maxPause   = time.Minute
)

// New returns the Occupancy of a process. It is undecided until [Occupancy.Run] has looked at the bucket.
func New(cfg Config) *Occupancy {
	o := &Occupancy{cfg: cfg}
	if cfg.Self.Ring != "" {
		o.name = signName(cfg.File, cfg.Self)
	}
	first := &verdict{errUndecided, make(chan struct{})}
	if cfg.WasDown {
		first.err = nil
	}
	o.verdict.Store(first)
	return o
}

// Err returns why the process must not work on the bucket now, or nil.
func (o *Occupancy) Err() error {
	if o == nil {
		return nil
	}
	return o.verdict.Load().err
}

// Await is Err, but waits for the first check, so that requests do not fail in the first moments of a process.
func (o *Occupancy) Await(ctx context.Context) error {
	if o == nil {
		return nil
	}
	if v := o.verdict.Load(); errors.Is(v.err, errUndecided) {
		ctx, cancel := context.WithTimeout(ctx, firstCheckTimeout)
		defer cancel()
		select {
		case <-v.outdated:
		case <-ctx.Done():
		}
	}
	return o.Err()
}

// SawSigns reports whether the bucket has had the sign of any other process. Release 0.7.0 writes none.
func (o *Occupancy) SawSigns() bool { return o != nil && o.sawSigns.Load() }

// After delays a service until the process may work on the bucket. A stop waits for the first check, because the
// service may have last work to do, such as the record of an upload.
func (o *Occupancy) After(run func(context.Context) error) func(context.Context) error {
	if o == nil {
		return run
	}
	return func(ctx context.Context) error {
		if o.awaitTurn(ctx) == nil && o.Await(context.WithoutCancel(ctx)) != nil {
			return nil
		}
		return run(ctx)
	}
}

// While runs a service whenever the process may work on the bucket, and ends it whenever it may not.
func (o *Occupancy) While(run func(context.Context) error) func(context.Context) error {
	if o == nil {
		return run
	}
	return func(ctx context.Context) error {
		for v := o.awaitTurn(ctx); v != nil; v = o.awaitTurn(ctx) {
			turn, cancel := context.WithCancel(ctx)
			go func() {
				select {
				case <-v.outdated:
					cancel()
				case <-turn.Done():
				}
			}()
			err := run(turn)
			wasEnded := turn.Err() != nil
			cancel()
			if err != nil || !wasEnded {
				return err
			}
		}
		return nil
	}
}

// awaitTurn returns the next verdict that lets the process work, or nil when ctx ends.
func (o *Occupancy) awaitTurn(ctx context.Context) *verdict {
	for ctx.Err() == nil {
		v := o.verdict.Load()
		if v.err == nil {
			return v
		}
		select {
		case <-v.outdated:
		case <-ctx.Done():
		}
	}
	return nil
}

// Run looks for other installations on the bucket, and responds to knocks, until ctx ends. It then removes the sign of
// the process, so it must end after the last upload.
func (o *Occupancy) Run(ctx context.Context) error {
	var background sync.WaitGroup
	if o.name != "" {
		background.Go(func() { o.respond(ctx) })
	}
	defer time.AfterFunc(firstCheckTimeout, o.serveWithoutEvidence).Stop()
	for pause := minPause; ctx.Err() == nil; pause = min(2*pause, maxPause) {
		stranger, err := o.check(ctx)
		switch {
		case err != nil:
			o.cfg.Log.Debug("cannot check who uses the bucket, retrying", "err", err)
			o.serveWithoutEvidence()
		case stranger != "":
			o.yield(ctx, stranger)
			pause = minPause
		default:
			if before := o.decide(nil); isRefusal(before) {
				o.cfg.Log.Info("no other installation uses the bucket any more; this process serves now")
			}
		}
		if err != nil || len(o.workers) > 0 {
			pause = min(pause, doubtPause)
		}
		_ = clock.Sleep(ctx, pause) // the loop checks ctx
	}
	background.Wait()
	return nil
}

func isRefusal(err error) bool { return err != nil && !errors.Is(err, errUndecided) }

// yield leaves the bucket to another installation.
func (o *Occupancy) yield(ctx context.Context, stranger string) {
	o.since.Store(0)
	refusal := fmt.Errorf("another installation uses this bucket: it belongs to a running cluster with the process %q; "+
		"stop that installation, or give this one a bucket of its own in storage.trace. If both are meant to be one "+
		"cluster, correct memberlist.join_members", stranger)
	before := o.decide(ringapi.StrayError{Err: refusal})
	if !isRefusal(before) {
		o.cfg.Log.Error("this process takes no spans for now", "err", refusal)
	}
	if before == nil {
		o.cfg.Yielded(ctx)
	}
}

// decide sets the result of Err, and returns the one before.
func (o *Occupancy) decide(err error) (before error) {
	o.deciding.Lock()
	defer o.deciding.Unlock()
	last := o.verdict.Load()
	if err != nil || last.err != nil {
		o.replace(last, err)
	}
	return last.err
}

// serveWithoutEvidence ends the wait for the first check. It does not end a refusal.
func (o *Occupancy) serveWithoutEvidence() {
	o.deciding.Lock()
	defer o.deciding.Unlock()
	if last := o.verdict.Load(); errors.Is(last.err, errUndecided) {
		o.replace(last, nil)
	}
}

func (o *Occupancy) replace(last *verdict, err error) {
	o.verdict.Store(&verdict{err, make(chan struct{})})
	close(last.outdated)
}
