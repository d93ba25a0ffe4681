package selfcheck

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// process has a check that passes, fails or hangs.
type process struct {
	*Checker
	fails, hangs atomic.Bool
	isShared     atomic.Bool
	checks       atomic.Int64
	other        atomic.Pointer[process]
}

func start(t *testing.T) *process {
	p := new(process)
	p.Checker = New(Config{Requests: ringapi.RequestsWrites, Log: slog.New(slog.DiscardHandler), Check: p.check,
		OtherPasses: func(context.Context) bool {
			other := p.other.Load()
			return other != nil && other.Last().State == ringapi.CheckPasses
		}})
	go p.Run(t.Context()) //nolint:errcheck // it has no error
	return p
}

func (p *process) check(ctx context.Context) Result {
	p.checks.Add(1)
	if p.hangs.Load() {
		<-ctx.Done()
		return Result{Err: ctx.Err()}
	}
	if p.fails.Load() {
		return Result{Err: errors.New("tenant a has no ring"), Public: "no ring", Shared: p.isShared.Load()}
	}
	return Result{}
}

func (p *process) want(t *testing.T, after time.Duration, state ringapi.CheckState, text string) {
	t.Helper()
	time.Sleep(after)
	synctest.Wait()
	isReady := p.Ready() == nil
	if got := p.Last(); got.State != state || got.Error != text || isReady == (state == ringapi.CheckFailsAlone) {
		t.Fatalf("got %+v and ready %t, want %s and %q", got, isReady, state, text)
	}
}

func TestFaultsAndRepairsShowWithinSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t)
		p.want(t, time.Minute, ringapi.CheckPasses, "")
		if p.Refresh(); p.checks.Load() != 13 {
			t.Errorf("got %d checks in a minute, want 13", p.checks.Load())
		}
		p.fails.Store(true)
		p.want(t, Period, ringapi.CheckPasses, "") // one failure proves little
		p.want(t, retry, ringapi.CheckFails, "no ring")
		p.want(t, time.Hour, ringapi.CheckFails, "no ring")
		p.fails.Store(false)
		p.Refresh()
		p.want(t, 0, ringapi.CheckPasses, "")
		p.hangs.Store(true)
		p.want(t, Period+Patience, ringapi.CheckFails, ErrTimeout.Error())
	})
}

func TestOnlyAProcessThatFailsAloneIsNotReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := start(t), start(t)
		a.other.Store(b)
		b.other.Store(a)
		a.want(t, time.Second, ringapi.CheckPasses, "")
		a.fails.Store(true)
		b.hangs.Store(true) // the same fault, which this process notices last
		a.want(t, Period, ringapi.CheckFails, "no ring")
		for range 60 {
			a.want(t, time.Second, ringapi.CheckFails, "no ring")
		}
		b.hangs.Store(false)
		a.want(t, 15*time.Second, ringapi.CheckFailsAlone, "no ring")
		b.fails.Store(true)
		a.want(t, 10*time.Second, ringapi.CheckFails, "no ring")
		b.want(t, time.Minute, ringapi.CheckFails, "no ring")
	})
}

func TestASharedFaultLeavesAProcessReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, unaware := start(t), start(t)
		p.other.Store(unaware)
		p.fails.Store(true)
		p.want(t, time.Minute, ringapi.CheckFailsAlone, "no ring")
		p.isShared.Store(true)
		p.want(t, time.Minute, ringapi.CheckFails, "no ring")
	})
}
