package watch

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/internal/probe"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

const (
	beatKey     = "collectors/ring"
	beatEvery   = 5 * time.Second
	beatTimeout = 10 * time.Second
)

// beater is a member whose ring has instances that send heartbeats, each in its own rhythm, until it stops. Time is
// that of the bubble.
type beater struct {
	began   time.Time
	phase   []time.Duration
	stopped map[int]time.Time
	// refuses makes requests fail at once, and hangs makes them time out.
	refuses, hangs func() bool
	asked          int
}

func newBeater(rng *rand.Rand, n int) *beater {
	b := &beater{began: time.Now(), stopped: map[int]time.Time{}, refuses: func() bool { return false },
		hangs: func() bool { return false }}
	for range n {
		b.phase = append(b.phase, time.Duration(rng.Int64N(int64(beatEvery))))
	}
	return b
}

// last is the heartbeat of an instance at a moment, in whole seconds as on the wire.
func (b *beater) last(i int, at time.Time) time.Time {
	if s, ok := b.stopped[i]; ok && s.Before(at) {
		at = s
	}
	start := b.began.Add(b.phase[i] - beatEvery)
	return start.Add(at.Sub(start).Truncate(beatEvery)).Truncate(time.Second)
}

func (b *beater) instance(i int) (string, ring.Instance) {
	id := fmt.Sprintf("m-%02d", i)
	return id, ring.Instance{ID: id, Addr: id + ":1", Zone: "a", State: ring.Active,
		Timestamp: b.last(i, time.Now()).Unix(), Tokens: []uint32{uint32(i + 1)}}
}

func (b *beater) desc() *ring.Desc {
	d := ring.NewDesc()
	for i := range b.phase {
		id, in := b.instance(i)
		d.Instances[id] = in
	}
	return d
}

func pairOf(d *ring.Desc) wire.Pair {
	return wire.Pair{Key: beatKey, Codec: ring.Codec, Value: ring.EncodeValue(d)}
}

// dial simulates one exchange with the node.
func (b *beater) dial(context.Context, string) (net.Conn, error) {
	b.asked++
	if b.refuses() {
		return nil, errors.New("refused")
	}
	ours, theirs := net.Pipe()
	go func() {
		defer theirs.Close()
		if _, err := theirs.Read(make([]byte, 1<<10)); err != nil {
			return
		}
		if b.hangs() {
			_, _ = io.Copy(io.Discard, theirs)
			return
		}
		pair, _ := pairOf(b.desc()).MarshalBinary()
		state := append(binary.BigEndian.AppendUint32(nil, uint32(len(pair))), pair...)
		out := append([]byte{6, 0x83, 0xa5}, "Nodes\x00\xacUserStateLen\xce"...)
		out = append(binary.BigEndian.AppendUint32(out, uint32(len(state))), "\xa4Join\xc2"...)
		_, _ = theirs.Write(append(out, state...))
	}()
	return ours, nil
}

// watcher returns a watcher that can join the nodes behind dial.
func watcher(dial func(context.Context, string) (net.Conn, error), seeds ...string) *Watcher {
	n := &transport.Network{Timeout: transport.DefaultTimeout, Tunnel: dial, Now: time.Now}
	n.HTTP = transport.NewHTTPClient(nil, n.Timeout, dial)
	nodes := &source.Gossip{Net: n, Addrs: seeds}
	return &Watcher{Poll: 5 * time.Second, Join: nodes, Cluster: &cluster.Reader{Net: n, Source: nodes,
		Prober: &probe.Prober{Net: n, Leases: &leases.Finder{Net: n}},
		Stated: model.Options{HeartbeatTimeout: beatTimeout}}}
}

// watchOf polls a node.
func watchOf(t *testing.T, b *beater) iter.Seq2[*model.Snapshot, error] {
	w := watcher(b.dial, "10.0.0.1:7946")
	w.Join = nil
	return func(yield func(*model.Snapshot, error) bool) { w.Run(t.Context(), yield) }
}

// unhealthy reports whether a snapshot contains an instance that is not healthy.
func unhealthy(s *model.Snapshot, i int) bool {
	r, ok := s.Ring(beatKey)
	return ok && r.Instances[i].Health != model.Healthy
}

// TestExpiryIsPolledOnTime polls while one instance stops, and expects a snapshot as soon as its heartbeat expires.
func TestExpiryIsPolledOnTime(t *testing.T) {
	for seed := range uint64(40) {
		for _, outage := range []time.Duration{0, time.Second, 3 * time.Second, 20 * time.Second} {
			synctest.Test(t, func(t *testing.T) {
				rng := rand.New(rand.NewPCG(seed, 1))
				b := newBeater(rng, 20)
				stops := b.began.Add(20*time.Second + time.Duration(rng.Int64N(int64(beatEvery))))
				b.stopped[7] = stops
				due := b.last(7, stops).Add(beatTimeout)
				back := due.Add(time.Second / 2).Add(outage)
				if outage > 0 {
					b.refuses = func() bool {
						return time.Now().After(due.Add(-time.Second/2)) &&
							time.Now().Before(back)
					}
				}
				var shown time.Time
				for s, err := range watchOf(t, b) {
					if err == nil && unhealthy(s, 7) {
						shown = time.Now()
						break
					}
				}
				// The retry delay is the time since the failure began plus a second, at most the poll interval.
				allowed := min(back.Sub(due)+time.Second, 5*time.Second)
				if outage == 0 {
					back, allowed = due, 2*time.Millisecond
				}
				if late := shown.Sub(back); late > allowed || shown.Before(due) {
					t.Errorf("seed %d, outage %s: shown %s after the timeout, %s after answers came again", seed,
						outage, shown.Sub(due), late)
				}
			})
		}
	}
}

// TestSlowSeedIsHedged checks that the second seed is used when the first does not respond.
func TestSlowSeedIsHedged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBeater(rand.New(rand.NewPCG(1, 1)), 3)
		slow := newBeater(rand.New(rand.NewPCG(1, 1)), 3)
		slow.hangs = func() bool { return true }
		w := watcher(func(ctx context.Context, addr string) (net.Conn, error) {
			if addr == "10.0.0.1:1" {
				return slow.dial(ctx, addr)
			}
			return b.dial(ctx, addr)
		}, "10.0.0.1:1", "10.0.0.2:1")
		s, err := w.Cluster.Snapshot(t.Context())
		if err != nil || s.Addr != "10.0.0.2:1" {
			t.Fatalf("%+v, %v", s, err)
		}
		if took := time.Since(b.began); took != time.Second {
			t.Errorf("the view came after %s", took)
		}
	})
}

// TestExpiriesArePolledTogether checks that one poll covers many heartbeats that expire shortly after each other.
func TestExpiriesArePolledTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBeater(rand.New(rand.NewPCG(1, 1)), 200)
		for i := range b.phase {
			b.stopped[i] = b.began.Add(20 * time.Second)
		}
		ended := b.began.Add(time.Minute)
		for _, err := range watchOf(t, b) {
			if err != nil {
				t.Fatal(err)
			}
			if time.Now().After(ended) {
				break
			}
		}
		if b.asked > 30 {
			t.Errorf("asked %d times in a minute", b.asked)
		}
	})
}

// ear is a guest that hears what the test says.
type ear struct{ events chan gossip.Event }

func (e ear) Events() <-chan gossip.Event { return e.events }

func (e ear) Missed() int { return 0 }

func (e ear) Name() string { return "ringctl-test" }

// follow runs a follower that hears all heartbeats of a member, and calls f for each snapshot until it returns false.
func follow(t *testing.T, b *beater, f func(*model.Snapshot, error) bool) (hear func(...int)) {
	e := ear{make(chan gossip.Event, 1000)}
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	go func() {
		fo := follower{Watcher: watcher(b.dial, "10.0.0.1:7946"), guest: e, yield: f, seeds: []string{"10.0.0.1:7946"}}
		fo.run(ctx)
		cancel()
	}()
	hear = func(ids ...int) {
		d := ring.NewDesc()
		for _, i := range ids {
			id, in := b.instance(i)
			d.Instances[id] = in
		}
		p := pairOf(d)
		e.events <- gossip.Event{At: time.Now(), Pair: &p}
	}
	go func() {
		tick := time.NewTicker(beatEvery / 10)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
			case <-ctx.Done():
				return
			}
			for i := range b.phase {
				if _, ok := b.stopped[i]; !ok || time.Now().Before(b.stopped[i]) {
					hear(i)
				}
			}
		}
	}()
	return hear
}

// TestExpiryIsShownOnTime expects the same of a joined watch, also while the node it compares itself with does not
// respond.
func TestExpiryIsShownOnTime(t *testing.T) {
	for seed := range uint64(20) {
		for _, hangs := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				rng := rand.New(rand.NewPCG(seed, 2))
				b := newBeater(rng, 20)
				stops := b.began.Add(20*time.Second + time.Duration(rng.Int64N(int64(beatEvery))))
				b.stopped[7] = stops
				b.hangs = func() bool { return hangs && time.Since(b.began) > time.Second }
				due := b.last(7, stops).Add(beatTimeout)
				shown := make(chan time.Time, 1)
				snapshots := 0
				follow(t, b, func(s *model.Snapshot, err error) bool {
					snapshots++
					if s != nil && unhealthy(s, 7) {
						shown <- time.Now()
						return false
					}
					return true
				})
				at := <-shown
				if late := at.Sub(due); late < 0 || late > 5*time.Millisecond {
					t.Errorf("seed %d, hangs %v: shown %s after the timeout", seed, hangs, late)
				}
				if snapshots > 10 {
					t.Errorf("seed %d: %d snapshots in %s in which nothing but heartbeats came", seed, snapshots,
						time.Since(b.began))
				}
			})
		}
	}
}

// A cluster that has restarted responds, but neither lists the guest nor sends it anything.
func TestAForgottenGuestStopsFollowing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, seeds := newBeater(rand.New(rand.NewPCG(1, 1)), 3), []string{"10.0.0.1:7946"}
		f := follower{Watcher: watcher(b.dial, seeds...), guest: ear{make(chan gossip.Event)}, seeds: seeds,
			yield: func(*model.Snapshot, error) bool { return true }}
		ctx, cancel := context.WithTimeout(t.Context(), 2*silenceLimit)
		defer cancel()
		f.run(ctx)
		if !f.isForgotten {
			t.Error("the guest still follows a cluster that does not know it")
		}
	})
}

// TestLostClusterIsReported checks that a joined watch reports an error and no snapshots while the whole cluster is
// down.
func TestLostClusterIsReported(t *testing.T) {
	for _, gone := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			b := newBeater(rand.New(rand.NewPCG(1, 1)), 20)
			ends := b.began.Add(20 * time.Second)
			back := ends.Add(time.Minute)
			away := func() bool { return time.Now().After(ends) && time.Now().Before(back) }
			b.refuses = away
			if gone {
				for i := range b.phase {
					b.stopped[i] = ends
				}
			}
			lost, calm := time.Time{}, make(chan struct{})
			follow(t, b, func(s *model.Snapshot, err error) bool {
				now := time.Now()
				switch {
				case now.After(back.Add(10 * time.Second)):
					if gone && lost.IsZero() {
						t.Error("nothing was said of the loss")
					}
					close(calm)
					return false
				case err != nil && lost.IsZero():
					lost = now
					if late := now.Sub(ends); !gone || late < 0 || late > silenceLimit+2*refreshRetry {
						t.Errorf("gone %v: an error %s after the end: %v", gone, late, err)
					}
				case err == nil && !lost.IsZero() && now.Before(back):
					t.Errorf("a snapshot %s after the loss was told", now.Sub(lost))
				}
				return true
			})
			<-calm
		})
	}
}

// TestChangesAreShownAtOnce checks that a joined watch shows the first change at once and combines those that follow.
func TestChangesAreShownAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBeater(rand.New(rand.NewPCG(1, 1)), 20)
		shown := make(chan time.Time, 100)
		hear := follow(t, b, func(s *model.Snapshot, err error) bool {
			if r, ok := s.Ring(beatKey); ok && len(r.Instances) > 20 {
				shown <- time.Now()
			}
			return true
		})
		calmed := time.NewTimer(12 * time.Second)
		<-calmed.C
		synctest.Wait()
		b.phase = append(b.phase, 0)
		began := time.Now()
		hear(20)
		if took := (<-shown).Sub(began); took > 2*gatherDelay {
			t.Errorf("the change was shown after %s", took)
		}
	})
}
