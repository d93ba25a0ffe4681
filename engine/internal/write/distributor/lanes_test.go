package distributor

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

func TestSmallPushesShareCalls(t *testing.T) {
	const small = smallPush
	for _, c := range []struct {
		name  string
		takes time.Duration // of a call
		sizes []int
		want  string // the sizes of the calls by their start
	}{
		{"alone", time.Millisecond, []int{1}, "map[0s:1]"},
		{"behind a call", time.Millisecond, []int{1, 2, 4}, "map[0s:1 1ms:6]"},
		{"behind a slow call", time.Second, []int{1, 2, 4}, "map[0s:1 5ms:6]"},
		{"large", time.Millisecond, []int{1, 9000, 2}, "map[0s:9001 1ms:2]"},
		{"full", time.Second, []int{1, small, small, small, small, small, small, small, small, 2}, "map[0s:65537 5ms:2]"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var l lanes
			var mu sync.Mutex
			began, calls, done := time.Now(), map[time.Duration]int{}, make(chan error, len(c.sizes))
			call := func(otlp []byte) error {
				mu.Lock()
				calls[time.Since(began)] += len(otlp)
				mu.Unlock()
				return clock.Sleep(t.Context(), c.takes)
			}
			for _, size := range c.sizes {
				l.push(laneKey{}, make([]byte, size), call, func(err error) { done <- err })
			}
			l.running.Wait()
			if got := fmt.Sprint(calls); got != c.want || len(done) != len(c.sizes) || len(l.byKey) > 0 {
				t.Errorf("%s: got %s, %d results and %d lanes, want %s, %d and none",
					c.name, got, len(done), len(l.byKey), c.want, len(c.sizes))
			}
		})
	}
}

func TestSharedCallsSetThePaceOfTheirLane(t *testing.T) {
	const takes = 100 * time.Microsecond
	for senders, want := range map[int]time.Duration{1: takes, 8: 8 * holdPerPush, 60: maxPace} {
		synctest.Test(t, func(t *testing.T) {
			var l lanes
			var starts []time.Time
			call := func([]byte) error {
				starts = append(starts, time.Now())
				return clock.Sleep(t.Context(), takes)
			}
			var all sync.WaitGroup
			for range senders {
				all.Go(func() {
					done := make(chan error, 1)
					for range 10 {
						l.push(laneKey{}, []byte{1}, call, func(err error) { done <- err })
						<-done
					}
				})
			}
			all.Wait()
			l.running.Wait()
			if got := starts[5].Sub(starts[4]); got != want {
				t.Errorf("%d senders: got %s between calls, want %s", senders, got, want)
			}
		})
	}
}

// receipt describes a trace as a replica got it.
type receipt struct {
	id     trace.ID
	tenant string
	period time.Time
}

// pickyReplicas refuse the traces for which isRefused holds, and count the copies of the others.
type pickyReplicas struct {
	replicaStub
	inProcess bool
	calls     int
	copies    map[receipt]int
}

func isRefused(id trace.ID) bool { return id[0] < 32 }

func (k *pickyReplicas) Push(
	ctx context.Context, _ Path, _ *ring.Instance, tenantID string, otlp []byte, received time.Time,
	_ *query.Placement,
) error {
	var b trace.Batch
	if err := cmp.Or(clock.Sleep(ctx, 4*time.Millisecond), b.Reset(otlp)); err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.calls++
	refused := map[trace.ID]peer.Reason{}
	for t := range b.Traces() {
		if id := b.TraceID(t); isRefused(id) {
			refused[id] = peer.TraceTooLarge
		} else {
			k.copies[receipt{id, tenantID, received.Truncate(peer.DigestPeriod)}] += b.TraceSpans(t)
		}
	}
	if len(refused) > 0 {
		return &peer.RefusedError{Traces: refused}
	}
	return nil
}

func (k *pickyReplicas) Local(*ring.Instance) bool { return k.inProcess }

func TestBundledExportsKeepTheirTenantsPeriodsAndResults(t *testing.T) {
	t.Run("cluster", func(t *testing.T) { checkBundledExports(t, 4, 3) })
	t.Run("one process", func(t *testing.T) { checkBundledExports(t, 1, 1) })
}

func checkBundledExports(t *testing.T, ingesters, copies int) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		const exports = 3000
		k, want := &pickyReplicas{copies: map[receipt]int{}, inProcess: ingesters == 1}, map[receipt]int{}
		r := ring.New(instances(ingesters, 1), ring.Config{ReplicationFactor: copies, HeartbeatTimeout: time.Minute})
		began := time.Now()
		now := func() time.Time { return epoch.Add(time.Since(began)) }
		d := newDistributor(t, r, nil, func(_ *Config, deps *Deps) { deps.Pusher, deps.Now = k, now })
		random, tick := rand.New(rand.NewPCG(1, 1)), time.Tick(200*time.Microsecond)
		var senders sync.WaitGroup
		for range exports {
			<-tick
			otlp, ids := exportOf(random, 1, 1)
			sent, rejected := receipt{ids[0], fmt.Sprint("t", random.IntN(2)), now().Truncate(peer.DigestPeriod)}, 1
			if !isRefused(sent.id) {
				want[sent], rejected = copies, 0
			}
			senders.Go(func() {
				out, err := d.Push(t.Context(), sent.tenant, otlp)
				if out.Rejected != rejected || rejected == 0 && err != nil {
					t.Errorf("got %+v and the error %v, want %d rejected spans", out, err, rejected)
				}
			})
		}
		senders.Wait()
		d.Close()
		if !maps.Equal(k.copies, want) || k.calls > exports/2 {
			t.Errorf("got %d traces in %d calls, want %d copies of each of %d, as sent, in at most %d",
				len(k.copies), k.calls, copies, len(want), exports/2)
		}
	})
}

// The first sender leaves while its call is under way, and the second while it waits for the next one.
func TestLocalCallsOutliveTheirSendersAndTheRemoteTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := &pickyReplicas{copies: map[receipt]int{}, inProcess: true}
		r := ring.New(instances(1, 1), ring.Config{ReplicationFactor: 1, HeartbeatTimeout: time.Minute})
		d := newDistributor(t, r, nil, func(c *Config, deps *Deps) { c.PushTimeout, deps.Pusher = time.Nanosecond, k })
		random := rand.New(rand.NewPCG(1, 1))
		for _, patience := range []time.Duration{time.Millisecond, time.Millisecond, time.Second} {
			otlp, ids := exportOf(random, 1, 1)
			for isRefused(ids[0]) {
				otlp, ids = exportOf(random, 1, 1)
			}
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			_, err := d.Push(ctx, "t", otlp)
			cancel()
			clear(otlp) // the receiver reuses it
			if want := patience < time.Second; (err != nil) != want {
				t.Errorf("within %s: got the error %v, want one: %t", patience, err, want)
			}
		}
		d.Close()
		if len(k.copies) != 3 {
			t.Errorf("got %d stored traces, want 3", len(k.copies))
		}
	})
}
