package bucketio

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/querycost"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// The tests run on the virtual clock of synctest, so their times are exact.

const roundTrip = 30 * time.Millisecond

// reply is the behaviour of the store for one request.
type reply struct {
	after  time.Duration
	status int
	body   io.Reader // nil: the name of the object
}

var healthy = reply{after: roundTrip, status: http.StatusOK}

// store is a backend without a network. Each object contains its name.
type store struct {
	bucket.Bucket
	reply func(n int, name string) reply // n counts the requests from 1

	mu       sync.Mutex
	requests int
}

func (s *store) RoundTrip(r *http.Request) (*http.Response, error) {
	s.mu.Lock()
	s.requests++
	x := s.reply(s.requests, r.URL.Path)
	s.mu.Unlock()
	if err := clock.Sleep(r.Context(), x.after); err != nil {
		return nil, err
	}
	if x.body == nil {
		x.body = strings.NewReader(r.URL.Path)
	}
	return &http.Response{StatusCode: x.status, Body: io.NopCloser(x.body)}, nil
}

func (s *store) ReadAt(ctx context.Context, name string, p []byte, _ int64) (int, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, name, nil)
	if err != nil {
		return 0, err
	}
	response, err := Transport(s).RoundTrip(r)
	if err != nil {
		return 0, err
	}
	if response.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("status %d", response.StatusCode)
	}
	return io.ReadFull(response.Body, p)
}

func schedule(t *testing.T, cfg Config, reply func(n int, name string) reply) *Scheduler {
	s := New(&store{reply: reply}, cfg, slog.New(slog.DiscardHandler), nil)
	t.Cleanup(func() { s.Close() })
	return s
}

// query reads an object n times at once.
func query(t *testing.T, s *Scheduler, name string, n int) (took time.Duration, cost *querycost.Counter, err error) {
	ctx, cost := querycost.Begin(t.Context())
	began, errs := time.Now(), make([]error, n)
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() {
			var data []byte
			if data, errs[i] = s.ReadRange(ctx, name, 0, int64(len(name))); errs[i] == nil && string(data) != name {
				t.Errorf("read %q, want %q", data, name)
			}
		})
	}
	wg.Wait()
	return time.Since(began), cost, errors.Join(errs...)
}

func TestFirstRequestGoesWrong(t *testing.T) {
	slow := reply{after: 900 * time.Millisecond, status: http.StatusOK}
	for name, c := range map[string]struct {
		cfg      Config
		first    reply
		within   time.Duration
		requests int64
		fails    bool
	}{
		"slow":                 {first: slow, within: 220 * time.Millisecond, requests: 2},
		"slow, fixed delay":    {cfg: Config{HedgeAt: 50 * time.Millisecond}, first: slow, within: 80 * time.Millisecond, requests: 2},
		"slow, no hedging":     {cfg: Config{HedgeUpTo: 1}, first: slow, within: slow.after, requests: 1},
		"lost, no hedging":     {cfg: Config{HedgeUpTo: 1}, first: reply{after: time.Hour}, within: maxSilence + time.Second, requests: 2},
		"status 500":           {first: reply{status: 500}, within: roundTrip + firstPause, requests: 2},
		"status 500, no retry": {cfg: Config{Attempts: 1}, first: reply{status: 500}, requests: 1, fails: true},
		"status 400":           {first: reply{status: 400}, requests: 1, fails: true},
		"broken off":           {first: reply{status: 200, body: iotest.ErrReader(io.ErrUnexpectedEOF)}, within: roundTrip + firstPause, requests: 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := schedule(t, c.cfg, func(n int, _ string) reply {
					if n == 1 {
						return c.first
					}
					return healthy
				})
				took, cost, err := query(t, s, "a", 1)
				synctest.Wait()
				if got := cost.Total().Requests; took > c.within || got != c.requests || (err != nil) != c.fails {
					t.Errorf("%d requests in %s, error %v; want %d within %s, failure %t", got, took, err, c.requests, c.within, c.fails)
				}
			})
		})
	}
}

func TestRareFaultsFailNoQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(1, 2))
		s := schedule(t, Config{}, func(int, string) reply {
			switch random.IntN(100) {
			case 0:
				return reply{after: 2 * time.Second, status: http.StatusOK}
			case 1:
				return reply{after: roundTrip, status: http.StatusServiceUnavailable}
			}
			return healthy
		})
		for i := range 1000 {
			if took, _, err := query(t, s, "a", 10); err != nil || took > time.Second {
				t.Fatalf("query %d took %s, error %v; want neither a failure nor a wait for a slow request", i, took, err)
			}
		}
	})
}

func TestThrottlingSlowsRequestsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		end := time.Now().Add(3 * time.Second)
		s := schedule(t, Config{}, func(int, string) reply {
			if time.Now().Before(end) {
				return reply{after: roundTrip, status: http.StatusServiceUnavailable}
			}
			return healthy
		})
		const reads, most = 500, 500 + 5*DefaultConcurrency
		if _, cost, err := query(t, s, "a", reads); err != nil || cost.Total().Requests > most {
			t.Errorf("%d requests, error %v; want at most %d and no error", cost.Total().Requests, err, most)
		}
		if took, _, _ := query(t, s, "a", DefaultConcurrency); took != roundTrip {
			t.Errorf("afterwards a query took %s, want %s", took, roundTrip)
		}
	})
}

func TestQueriesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := schedule(t, Config{Concurrency: 4}, func(int, string) reply { return healthy })
		var wg sync.WaitGroup
		wg.Go(func() {
			if took, _, _ := query(t, s, "scan", 399); took != 100*roundTrip {
				t.Errorf("400 reads in 4 slots took %s, want %s", took, 100*roundTrip)
			}
		})
		synctest.Wait()
		if took, _, _ := query(t, s, "lookup", 1); took != 2*roundTrip {
			t.Errorf("a lookup behind a scan took %s, want %s", took, 2*roundTrip)
		}
		wg.Wait()
	})
}

func TestOutage(t *testing.T) {
	for name, fault := range map[string]reply{"hangs": {after: time.Hour}, "fails": {status: http.StatusBadGateway}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				end := time.Now().Add(time.Minute)
				s := schedule(t, Config{}, func(int, string) reply {
					if time.Now().Before(end) {
						return fault
					}
					return healthy
				})
				for _, want := range []time.Duration{downAfter, 0} {
					if took, _, err := query(t, s, "a", 1); took != want || !errors.Is(err, ErrNotResponding) {
						t.Errorf("error %v after %s, want %v after %s", err, took, ErrNotResponding, want)
					}
				}
				<-time.After(time.Until(end) + time.Second)
				if _, _, err := query(t, s, "a", 1); err != nil {
					t.Errorf("after the outage: %v, want no error", err)
				}
			})
		})
	}
}

func TestOneBadObjectIsNoOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := schedule(t, Config{}, func(_ int, name string) reply {
			switch name {
			case "slow":
				return reply{after: 3 * downAfter, status: http.StatusOK}
			case "broken":
				return reply{status: http.StatusInternalServerError}
			}
			return healthy
		})
		if _, _, err := query(t, s, "slow", 20); err != nil {
			t.Errorf("slow object: %v, want no error", err)
		}
		for _, want := range []int64{defaultAttempts, 2} {
			_, cost, err := query(t, s, "broken", 1)
			if got := cost.Total().Requests; got != want || err == nil || !strings.Contains(err.Error(), "status 500") {
				t.Errorf("broken object: %v after %d requests, want status 500 after %d", err, got, want)
			}
		}
	})
}

// The store answers one request of a burst every 2 ms, and loses one.
func TestRequestsInAQueueAreNotHedged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const before, burst = 128, 40
		s := schedule(t, Config{}, func(n int, _ string) reply {
			switch n -= before; {
			case n == burst:
				return reply{after: time.Hour}
			case n > 0 && n < burst:
				return reply{after: roundTrip + time.Duration(n)*2*time.Millisecond, status: http.StatusOK}
			}
			return healthy
		})
		_, _, _ = query(t, s, "a", before)
		took, cost, err := query(t, s, "a", burst)
		synctest.Wait()
		if got := cost.Total().Requests; err != nil || got != burst+1 || took > 10*roundTrip {
			t.Errorf("got %d requests in %v and the error %v, want %d within %v", got, took, err, burst+1, 10*roundTrip)
		}
	})
}
