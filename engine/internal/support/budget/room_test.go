package budget_test

import (
	"context"
	"errors"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// process has room for values of 100 bytes together, and notes the values that are decoded in it.
type process struct {
	*testing.T
	all *budget.Budget

	mu      sync.Mutex
	decoded []string
}

func inProcess(t *testing.T, f func(p *process)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { f(&process{T: t, all: budget.New(0, "key").WithRoom(200, nil)}) })
}

// step is a step of a query of its own.
type step struct {
	p      *process
	decode func(key string, peak int64, decode budget.Decoder) (any, error)
	end    func()
	cancel func()
}

func (p *process) step() *step {
	ctx, cancel := context.WithCancel(p.Context())
	ctx, _ = budget.Bounds{All: p.all, Query: 1}.Begin(ctx)
	ctx, end := budget.Step(ctx)
	decode := func(key string, peak int64, decode budget.Decoder) (any, error) {
		value, release, err := budget.Decode(ctx, key, peak, decode)
		if err == nil {
			budget.AfterStep(ctx, release)
		}
		return value, err
	}
	return &step{p, decode, end, cancel}
}

// need asks for a value that takes peak bytes to decode and then has a size. It returns once that is done or waits.
func (s *step) need(key string, peak, size int64) *step {
	go func() {
		value, err := s.decode(key, peak, func(context.Context) (any, int64, error) {
			s.p.mu.Lock()
			defer s.p.mu.Unlock()
			s.p.decoded = append(s.p.decoded, key)
			return key, size, nil
		})
		if value != key && !errors.Is(err, context.Canceled) {
			s.p.Errorf("got %v and error %v, want the value %s", value, err, key)
		}
	}()
	synctest.Wait()
	return s
}

func (p *process) wantDecoded(want string) {
	p.Helper()
	synctest.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	if got := strings.Join(slices.Sorted(slices.Values(p.decoded)), " "); got != want {
		p.Fatalf("got the values %q decoded, want %q", got, want)
	}
}

func TestValuesWaitForRoomInOrder(t *testing.T) {
	inProcess(t, func(p *process) {
		a, b := p.step().need("a", 40, 40), p.step().need("b", 40, 40)
		c := p.step().need("c", 300, 300)
		p.step().need("d", 1, 1) // it would fit, but many like it would starve c
		p.wantDecoded("a b")
		a.end()
		p.wantDecoded("a b")
		b.end()
		p.wantDecoded("a b c")
		c.end()
		p.wantDecoded("a b c d")
	})
}

func TestADecodedValueTakesOnlyItsSize(t *testing.T) {
	inProcess(t, func(p *process) {
		p.step().need("a", 300, 10)
		p.step().need("b", 90, 90)
		p.wantDecoded("a b")
	})
}

func TestWaitingStepsShareAValue(t *testing.T) {
	inProcess(t, func(p *process) {
		a := p.step().need("a", 100, 100)
		first, second := p.step().need("b", 100, 100), p.step().need("b", 100, 100)
		p.step().need("c", 100, 100)
		a.end()
		p.wantDecoded("a b")
		first.end()
		p.wantDecoded("a b")
		second.end()
		p.wantDecoded("a b c")
	})
}

func TestStepsThatAllNeedMoreGoOneAtATime(t *testing.T) {
	inProcess(t, func(p *process) {
		a, b := p.step().need("a", 50, 50), p.step().need("b", 50, 50)
		p.step().need("late", 60, 60)
		a.need("a2", 60, 60)
		p.wantDecoded("a b")
		b.need("b2", 60, 60)
		p.wantDecoded("a b b2")
		b.end()
		p.wantDecoded("a a2 b b2")
		a.end()
		p.wantDecoded("a a2 b b2 late")
	})
}

func TestACanceledStepLeavesTheQueue(t *testing.T) {
	inProcess(t, func(p *process) {
		p.step().need("a", 50, 50)
		b := p.step().need("b", 300, 300)
		p.step().need("c", 50, 50)
		if got := p.all.WaitingValues(); got != 2 {
			p.Errorf("got %d values that wait, want b and c", got)
		}
		b.cancel()
		p.wantDecoded("a c")
	})
}

func TestTheFailureOfOneStepDoesNotReachAnother(t *testing.T) {
	for name, fail := range map[string]func() error{
		"error": func() error { return context.Canceled },
		"panic": func() error { panic("damage") },
	} {
		t.Run(name, func(t *testing.T) {
			inProcess(t, func(p *process) {
				joined := make(chan struct{})
				go func() {
					defer func() { _ = recover() }()
					_, _ = p.step().decode("a", 100, func(context.Context) (any, int64, error) {
						<-joined
						return nil, 0, fail()
					})
				}()
				synctest.Wait()
				other := p.step().need("a", 100, 100)
				close(joined)
				p.wantDecoded("a")
				other.end()
				p.step().need("b", 100, 100)
				p.wantDecoded("a b")
			})
		})
	}
}

func TestAHeldValueCountsOnceAndStarvesNoOther(t *testing.T) {
	inProcess(t, func(p *process) {
		hold := func() chan func() {
			held := make(chan func(), 1)
			go func() {
				release, _ := budget.Hold(budget.NewContext(p.Context(), p.all.Background()), "held", 100)
				held <- release
			}()
			synctest.Wait()
			return held
		}
		first, second := hold(), hold()
		a := p.step().need("a", 1, 1)
		third := hold()
		if len(first) != 1 || len(second) != 1 || len(third) != 0 {
			p.Fatalf("got %d, %d and %d holders with room, want the two before a", len(first), len(second), len(third))
		}
		(<-first)()
		p.wantDecoded("")
		(<-second)()
		p.wantDecoded("a")
		a.end()
		<-third
	})
}

func TestFewStepsRunWhileMemoryIsScarce(t *testing.T) {
	for scarce, want := range map[bool]int{false: 10, true: 2} {
		synctest.Test(t, func(t *testing.T) {
			ctx := budget.NewContext(t.Context(), budget.New(0, "key").WithRoom(200<<20, func() bool { return scarce }))
			running := make(chan func(), 10)
			for range cap(running) {
				go func() {
					step, end := budget.Step(ctx)
					budget.Step(step) // one within another does not wait for that
					running <- end
				}()
			}
			if synctest.Wait(); len(running) != want {
				t.Errorf("scarce is %t: got %d steps at once, want %d", scarce, len(running), want)
			}
			for range cap(running) {
				(<-running)()
			}
		})
	}
}

func TestALargeValueIsFreedBeforeTheNextIsBuilt(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	inProcess(t, func(p *process) {
		var last weak.Pointer[[150]byte]
		for _, key := range []string{"a", "b"} {
			s := p.step()
			_, err := s.decode(key, 150, func(context.Context) (any, int64, error) {
				if last.Value() != nil {
					return nil, 0, errors.New("the last value is still in memory")
				}
				value := new([150]byte)
				last = weak.Make(value)
				return value, 150, nil
			})
			if s.end(); err != nil {
				p.Errorf("%s: %v", key, err)
			}
		}
	})
}
