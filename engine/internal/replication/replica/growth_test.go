package replica_test

import (
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

var growthReplicas = flag.Int("growth.replicas", 72, "size of the larger ring of TestMessagesGrowLinearly")

// fleet is a ring in three zones that counts the calls between its replicas. All of them see the same ring.
type fleet struct {
	t            *testing.T
	rng          *rand.Rand
	desc         *ring.Desc
	ring         atomic.Pointer[ring.Ring]
	members      map[string]*fleetMember
	calls, bytes atomic.Int64
	running      sync.WaitGroup

	// All calls pass one bottleneck in turn, also the calls whose callers have given up.
	mu        sync.Mutex
	callTakes time.Duration
	busyUntil time.Time
}

func (f *fleet) setBottleneck(callTakes time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.callTakes = callTakes
}

// queueUp returns how long a new call waits for the bottleneck.
func (f *fleet) queueUp() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	wait := max(time.Until(f.busyUntil), 0) + f.callTakes
	f.busyUntil = time.Now().Add(wait)
	return wait
}

type fleetMember struct {
	process     atomic.Pointer[replica.Reconciler]
	store       *simStore
	stop        context.CancelFunc
	dead        atomic.Bool
	delay, skew atomic.Int64 // of its responses, and of its clock
	consulted   atomic.Bool  // for the survey of a query
}

// withFleet runs a test in virtual time, on replicas that have all compared themselves with each other.
func withFleet(t *testing.T, size int, test func(f *fleet)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{t: t, rng: rand.New(rand.NewPCG(1, 2)), desc: ring.NewDesc(), members: map[string]*fleetMember{}}
		for n := range size {
			id, m := fmt.Sprint("n", n), &fleetMember{store: &simStore{bucket: &simBucket{}}}
			f.desc.Instances[id] = ring.Instance{
				ID: id, Addr: id, Zone: fmt.Sprint(n % 3), State: ring.Active, RegisteredTimestamp: time.Now().Unix(),
				Tokens: ring.RandomTokens(32, nil, f.rng),
			}
			m.store.clear()
			m.dead.Store(true)
			f.members[id] = m
		}
		f.publish()
		defer f.running.Wait()
		for n := range size {
			id := fmt.Sprint("n", n)
			f.start(id)
			defer f.kill(id)
			time.Sleep(time.Second / time.Duration(size)) // their rounds are spread over the second
		}
		time.Sleep(15 * time.Second)
		test(f)
	})
}

func (f *fleet) publish() {
	f.ring.Store(ring.New(f.desc, ring.Config{ReplicationFactor: 3, ZoneAwareness: true, Strategy: ring.ZoneMajority}))
}

func (f *fleet) start(id string) {
	m := f.members[id]
	r := replica.NewReconciler(replica.Config{
		ID: id, BlocksAfter: time.Hour, Placement: replica.NewPlacement(f.ring.Load),
		Now: func() time.Time { return time.Now().Add(time.Duration(m.skew.Load())) },
	}, m.store, f)
	ctx, stop := context.WithCancel(f.t.Context())
	m.stop = stop
	m.process.Store(r)
	m.dead.Store(false)
	f.running.Go(func() { r.Run(ctx) })
}

func (f *fleet) kill(id string) {
	f.members[id].dead.Store(true)
	f.members[id].stop()
}

func deliver[Request, Response proto.Message](
	ctx context.Context, f *fleet, to string,
	serve func(*replica.Reconciler, context.Context, Request) (Response, error), req Request,
) (response Response, err error) {
	f.calls.Add(1)
	m := f.members[to]
	if m.dead.Load() {
		return response, errors.New("connection refused")
	}
	if err := clock.Sleep(ctx, time.Duration(m.delay.Load())+f.queueUp()); err != nil {
		return response, err
	}
	response, err = serve(m.process.Load(), ctx, req)
	f.bytes.Add(int64(proto.Size(req) + proto.Size(response)))
	return response, err
}

func (f *fleet) Digest(ctx context.Context, to string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	return deliver(ctx, f, to, (*replica.Reconciler).Digest, r)
}

func (f *fleet) Keys(ctx context.Context, to string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	return deliver(ctx, f, to, (*replica.Reconciler).Keys, r)
}

func (f *fleet) Spans(ctx context.Context, to string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	return deliver(ctx, f, to, (*replica.Reconciler).Spans, r)
}

func (f *fleet) Survey(ctx context.Context, to string, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	if r.GetTenant() != "" {
		f.members[to].consulted.Store(true)
	}
	return deliver(ctx, f, to, (*replica.Reconciler).Survey, r)
}

func (f *fleet) Sums(ctx context.Context, to string, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	return deliver(ctx, f, to, (*replica.Reconciler).Sums, r)
}

func (f *fleet) owners(x span) (out []*ring.Instance) {
	r := f.ring.Load()
	for _, o := range r.OwnerIndexes(trace.Token(simTenant, x.id), ring.Write, nil) {
		out = append(out, &r.Instances()[o])
	}
	return out
}

// push stores new spans at their owners outside a zone, and returns a function that stores them in that zone.
func (f *fleet) push(spans int, lateZone string) (rest func()) {
	received, late := time.Now(), []func(){}
	for range spans {
		x := span{key: f.rng.Uint64()}
		binary.BigEndian.PutUint64(x.id[:], f.rng.Uint64())
		for _, i := range f.owners(x) {
			store := func() {
				arrivals, _ := f.members[i.ID].store.add(x)
				f.members[i.ID].process.Load().Received(simTenant, received, arrivals)
			}
			if i.Zone == lateZone {
				late = append(late, store)
			} else {
				store()
			}
		}
	}
	return func() {
		for _, store := range late {
			store()
		}
	}
}

// load sends spans to all their owners for some seconds.
func (f *fleet) load(seconds int) {
	for range 4 * seconds {
		f.push(len(f.members), "")
		time.Sleep(time.Second / 4)
	}
}

// count lets the replicas of zone 0 confirm their tokens, as a metrics query does, and returns how long that took.
func (f *fleet) count() time.Duration {
	f.t.Helper()
	began := time.Now()
	if err := f.confirm("0"); err != nil {
		f.t.Error(err)
	}
	return time.Since(began)
}

func (f *fleet) confirm(zone string) error {
	shares := map[string][]ring.TokenRange{}
	for keys, owners := range f.ring.Load().Ranges(ring.Write) {
		for _, i := range owners {
			if i.Zone == zone {
				shares[i.ID] = append(shares[i.ID], keys)
			}
		}
	}
	ctx := peer.WithTicket(f.t.Context(), f.rng.Uint64())
	var group errgroup.Group
	for id, tokens := range shares {
		group.Go(func() error {
			if err := f.members[id].process.Load().Confirm(ctx, simTenant, tokens); err != nil {
				return fmt.Errorf("%s does not confirm: %w", id, err)
			}
			return nil
		})
	}
	return group.Wait()
}

// wantNoneMissing checks that each span is at all its owners.
func (f *fleet) wantNoneMissing(when string) {
	f.t.Helper()
	missing := 0
	for _, m := range f.members {
		for _, x := range m.store.since(time.Time{}) {
			for _, i := range f.owners(x.span) {
				if !f.members[i.ID].store.has(x.key) {
					missing++
				}
			}
		}
	}
	if missing > 0 {
		f.t.Errorf("%s: owners lack %d of the copies that others have, want none", when, missing)
	}
}

// The limits are calls for each replica and do not depend on the size. Comparing all pairs once would take 71 calls for
// each replica of the larger ring.
func TestMessagesGrowLinearly(t *testing.T) {
	for _, size := range []int{24, *growthReplicas} {
		withFleet(t, size, func(f *fleet) {
			measure := func(what string, times int, most float64, run func()) {
				synctest.Wait()
				calls, bytes, each := f.calls.Load(), f.bytes.Load(), float64(size*times)
				run()
				got := float64(f.calls.Load()-calls) / each
				f.t.Logf("%d replicas, %s: %.2f calls and %.0f bytes each", size, what, got, float64(f.bytes.Load()-bytes)/each)
				if got > most || got == 0 {
					f.t.Errorf("%d replicas, %s: got %.2f calls for each replica, want up to %g", size, what, got, most)
				}
			}
			measure("an idle second", 12, 1, func() { time.Sleep(12 * time.Second) })
			f.load(4)
			measure("a second with spans", 4, 3, func() { f.load(4) })
			measure("a count", 1, 2, func() { f.count() })
			// Up to eight pairs for each replica compare at once, with two calls each. More pairs wait for the spans.
			measure("a count while a zone waits for its spans", 1, 19, func() {
				time.AfterFunc(20*time.Millisecond, f.push(100*size, "0"))
				f.count()
			})
			measure("a second after a replica has left", 5, 12, func() {
				f.kill("n1")
				delete(f.desc.Instances, "n1")
				f.publish()
				f.load(5)
			})
			f.wantNoneMissing("after a replica has left")
			for n := 2; n < size; n += 3 {
				f.kill(fmt.Sprint("n", n))
			}
			f.load(8)
			measure("a second without a zone", 4, 5, func() { f.load(4) })
			measure("a count without a zone", 1, 3, func() { f.count() })
		})
	}
}

func TestAnIdleReplicaRepairsWithinSeconds(t *testing.T) {
	for _, size := range []int{3, 12} {
		for _, skew := range []time.Duration{0, 5 * time.Second, -5 * time.Second, time.Hour, -time.Hour} {
			withFleet(t, size, func(f *fleet) {
				for n := range size { // one of them is the coordinator
					f.members[fmt.Sprint("n", n)].skew.Store(int64(skew))
					f.push(20, "0")
					time.Sleep(8 * time.Second)
					f.wantNoneMissing(fmt.Sprintf("%d replicas, %d clocks off by %s", size, n+1, skew))
					time.Sleep(15 * time.Second)
				}
			})
		}
	}
}

func TestACountCopiesWhatIsMissing(t *testing.T) {
	withFleet(t, 12, func(f *fleet) {
		for _, spans := range []int{1, 1, 5, 2000} {
			f.push(spans, "0")
			f.count()
			f.wantNoneMissing(fmt.Sprintf("after %d failed pushes and a count", spans))
		}
	})
}

func TestACountDoesNotWaitForAKnownSlowReplica(t *testing.T) {
	for _, size := range []int{3, 12} {
		for _, delay := range []time.Duration{600 * time.Millisecond, time.Hour} {
			withFleet(t, size, func(f *fleet) {
				for n := range size { // one of them is the coordinator
					m := f.members[fmt.Sprint("n", n)]
					m.delay.Store(int64(delay))
					f.load(10)
					if took := f.count(); took > 0 {
						f.t.Errorf("%d replicas, n%d takes %s: a count waited for %s, want no wait", size, n, delay, took)
					}
					m.delay.Store(0)
				}
			})
		}
	}
}
