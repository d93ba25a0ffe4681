package querier

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func granted(slot chan struct{}) bool {
	select {
	case <-slot:
		return true
	default:
		return false
	}
}

// TestTenantsTakeTurns checks that a tenant with a hundred jobs leaves a slot free, and that one that comes last is served soon.
func TestTenantsTakeTurns(t *testing.T) {
	s := newSlots(4, 3)
	var busy []chan struct{}
	for range 100 {
		busy = append(busy, s.request("busy"))
	}
	running := func() (n int) {
		for _, slot := range busy {
			if granted(slot) {
				n++
			}
		}
		return n
	}
	if running() != 3 || !granted(busy[0]) || granted(busy[3]) {
		t.Errorf("%d jobs of the first tenant run", running())
	}
	calm, other := s.request("calm"), s.request("other")
	if !granted(calm) || granted(other) {
		t.Error("the fourth slot is for the next tenant alone")
	}
	s.release("busy")
	if running() != 4 || granted(other) {
		t.Errorf("the first tenant waited first, but %d of its jobs run", running())
	}
	s.release("busy")
	if !granted(other) || running() != 4 {
		t.Errorf("the other tenant is next, but %d jobs of the first run", running())
	}
	s.release("calm")
	s.release("other")
	if running() != 5 || s.free != 1 {
		t.Errorf("%d jobs run, %d slots are free", running(), s.free)
	}
}

func TestCancelledRequestReturnsItsSlot(t *testing.T) {
	s := newSlots(1, 0)
	if err := s.acquire(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.acquire(ctx, "b"); !errors.Is(err, context.Canceled) || len(s.waiting) != 0 || len(s.order) != 0 {
		t.Errorf("%v, %v, %v", err, s.waiting, s.order)
	}
	s.release("a")
	if s.free != 1 || len(s.used) != 0 {
		t.Errorf("%d free, used %v", s.free, s.used)
	}
}

func TestSlotsAreNeverExceeded(t *testing.T) {
	s := newSlots(3, 2)
	var mu sync.Mutex
	running := map[string]int{}
	var wg sync.WaitGroup
	for i := range 12 {
		wg.Go(func() {
			rng := rand.New(rand.NewPCG(uint64(i), 1))
			id := []string{"a", "b", "c"}[i%3]
			for range 300 {
				ctx, cancel := context.WithCancel(t.Context())
				if rng.IntN(3) == 0 {
					go cancel()
				}
				if s.acquire(ctx, id) == nil {
					mu.Lock()
					if running[id]++; running[id] > 2 || running["a"]+running["b"]+running["c"] > 3 {
						t.Errorf("too many at once: %v", running)
					}
					mu.Unlock()
					mu.Lock()
					running[id]--
					mu.Unlock()
					s.release(id)
				}
				cancel()
			}
		})
	}
	wg.Wait()
	if s.free != 3 || len(s.used)+len(s.waiting)+len(s.order) != 0 {
		t.Errorf("at the end: %d free, %v, %v, %v", s.free, s.used, s.waiting, s.order)
	}
}

func TestBusyLastsUntilTheNextQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Config{}, nil, nil, nil)
		check := func(when string, want bool) {
			if got := q.Busy(); got != want {
				t.Errorf("%s: got busy %v, want %v", when, got, want)
			}
		}
		check("before any job", false)
		q.slots.request("t")
		time.Sleep(time.Minute) // of the bubble
		check("during a job", true)
		q.slots.release("t")
		check("right after it", true)
		time.Sleep(time.Second)
		check("a second later", false)
	})
}

// A burst may wait. Once the queue has not moved for a while, further jobs of its tenant are refused at once.
func TestALastingQueueRefusesNewJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlots(2, 1)
		for range 50 {
			s.request("busy")
		}
		try := func(tenantID string) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			defer cancel()
			return s.acquire(ctx, tenantID)
		}
		if err := try("busy"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("during a burst: got %v, want the job to wait", err)
		}
		time.Sleep(maxQueueTime)
		if busy, calm := try("busy"), try("calm"); status.Code(busy) != codes.Aborted || calm != nil {
			t.Errorf("later: got %v, and %v for another tenant; want a refusal for the first only", busy, calm)
		}
		for range 48 {
			s.release("busy")
		}
		if err := try("busy"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("when the queue is short again: got %v, want the job to wait", err)
		}
	})
}
