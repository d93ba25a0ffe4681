package guard

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var enforce = Config{Enforce: true}

// TestLeaseLastsUntilTheInstanceServes uses a new replica for each step, as if the previous one had been killed.
func TestLeaseLastsUntilTheInstanceServes(t *testing.T) {
	w := newWorld(t, 3)
	held := func(when string, atLeast, atMost time.Duration) {
		t.Helper()
		w.poll(w.guard(enforce))
		leases := w.snapshot().Probes().Leases
		if len(leases) != 1 || time.Until(leases[0].Expires) < atLeast || time.Until(leases[0].Expires) > atMost {
			t.Fatalf("%s: got %v, want one lease for %s to %s", when, leases, atLeast, atMost)
		}
		w.evict(w.guard(enforce), "ingester-1", "429 ring ingester: ", "ingester-0")
	}
	w.evict(w.guard(enforce), "ingester-0", "allowed")
	w.evict(w.guard(enforce), "ingester-0", "allowed") // again, as after the refusal of a disruption budget
	held("before the deletion", 0, firstLease)

	w.editPod("ingester-0", func(p *kube.PodState) { p.Terminating = true })
	held("terminating", firstLease, evictedLease)
	w.change(func() { delete(w.pods, "ingester-0") })
	held("deleted", firstLease, evictedLease)
	w.change(func() { w.notReady["ingester-0"] = true })
	w.editPod("ingester-0", func(p *kube.PodState) { p.UID, p.Running = "second", true })
	held("starting", firstLease, evictedLease)

	w.change(func() { w.notReady["ingester-0"] = false })
	w.poll(w.guard(enforce))
	w.equal("leases", w.holders(), "[]")
	w.evict(w.guard(enforce), "ingester-1", "allowed")
}

func TestPodCountsOnlyWhenKubernetesHasSeenItReady(t *testing.T) {
	w := newWorld(t, 3)
	g := w.guard(enforce)
	w.editPod("ingester-0", func(p *kube.PodState) { p.Unready = true })
	w.editPod("grafana", func(p *kube.PodState) { p.Unready = true })
	w.evict(g, "ingester-1", "429", "pod ingester-0 is not ready in Kubernetes")
	w.equal("the pod itself", w.post(g, "5m", `"name": "ingester-0", "dryRun": true`),
		"allowed; ringctl guard would let ingester-0 go: ingester-0 can stop (rings: ingester)")
	w.editPod("ingester-0", func(p *kube.PodState) { p.Unready = false })
	w.evict(g, "ingester-1", "allowed")
}

// TestNextZoneWaitsForAnIngesterThatHasLeft has a ring that looks healthy, because the rest of the zone has taken over.
func TestNextZoneWaitsForAnIngesterThatHasLeft(t *testing.T) {
	w := newWorld(t, 6)
	g := w.guard(enforce)
	w.evict(g, "ingester-0", "allowed")
	w.change(func() { delete(w.pods, "ingester-0") })
	w.must(w.cluster.Put(ringKey, clienttest.Edit(w.cluster.Ring("ingester-1", ringKey), "ingester-0",
		func(i *ring.Instance) { i.State, i.Tokens, i.Timestamp = ring.Left, nil, i.Timestamp+1 })))
	w.poll(g)
	w.evict(g, "ingester-1", "429", "ingester-0 (leased by guard): wait until every replica is back")
	w.evict(g, "ingester-3", "allowed") // in the same zone
}

// TestZoneOf400Ingesters has a ring in which most instances have no node, because so many would take long to start.
func TestZoneOf400Ingesters(t *testing.T) {
	testsize.OnlyLong(t)
	w := newWorld(t, 3)
	big := clienttest.Ring("big", 1200, 1, time.Now(), "a", "b", "c")
	for n := range 3 { // the three ingesters have their addresses
		delete(big.Instances, fmt.Sprint("big-", n))
	}
	w.must(w.cluster.Put(ringKey, big))
	views, err := w.client.Views(t.Context())
	w.must(err)
	for n := 3; n < 1200; n += 3 {
		pod := kube.PodState{Name: fmt.Sprint("big-", n), UID: fmt.Sprint("uid", n)}
		_, _, err := w.client.TakeLease(t.Context(), views, []string{pod.Name},
			client.LeaseRequest{Holder: "guard/" + pod.UID + "/" + pod.Name, Reason: "eviction", Duration: time.Hour})
		w.must(err)
	}
	w.cluster.Describe(func(name string, n *ringapi.Node) {
		for i := 0; i < 1200 && name == "ingester-2"; i++ {
			n.Instances = append(n.Instances, fmt.Sprint("big-", i))
		}
	})
	g := w.guard(enforce)
	w.evict(g, "ingester-0", "allowed")
	w.evict(g, "ingester-1", "429", "would fail")
	w.equal("number of leases", len(w.holders()), "400")
	shown := strings.Join(document.Caveats(w.snapshot()), "\n")
	if strings.Count(shown, "lease on") != 1 || !strings.Contains(shown, " more: held by guard until ") {
		t.Errorf("status shows\n%s\nwant one line for all leases of the guard", shown)
	}
}

func TestLeaseEndsIfThePodDoesNotReturn(t *testing.T) {
	w := newWorld(t, 3)
	g := w.guard(enforce)
	w.evict(g, "ingester-2", "allowed")
	w.change(func() {
		delete(w.pods, "ingester-2")
	})
	w.scale(2)
	w.must(g.Poll(t.Context()))
	w.equal("leases after the first poll", w.holders(), "[guard/first2/ingester-2]")
	w.must(g.Poll(t.Context()))
	w.equal("leases", w.holders(), "[]")
}

// TestConcurrentEvictions evicts all pods at once. One replica lets a whole zone go; two let no more than that go.
func TestConcurrentEvictions(t *testing.T) {
	for replicas := 1; replicas <= 2; replicas++ {
		t.Run(fmt.Sprint(replicas, " replicas"), func(t *testing.T) {
			w := newWorld(t, 9)
			guards := []*Guard{w.guard(enforce), w.guard(enforce)}
			zones, allowed := map[int]int{}, 0
			var wg sync.WaitGroup
			for i := range 9 {
				wg.Go(func() {
					if guards[i%replicas].Decide(t.Context(), Eviction{Pod: fmt.Sprint("ingester-", i)}).Cause == Safe {
						w.change(func() { zones[i%3], allowed = zones[i%3]+1, allowed+1 })
					}
				})
			}
			wg.Wait()
			if len(zones) > 1 || (replicas == 1 && allowed != 3) {
				t.Errorf("got evictions by zone %v, want one zone", zones)
			}
			w.equal("number of leases", len(w.holders()), fmt.Sprint(allowed))
		})
	}
}

func TestGuardAndPipelinesCountEachOther(t *testing.T) {
	w := newWorld(t, 3)
	g := w.guard(enforce)
	hold := func(id string) *client.Hold {
		_, h, err := w.client.HoldStop(t.Context(), model.StopRequest{IDs: []string{id}},
			client.LeaseRequest{Holder: "deploy-42", Duration: time.Hour})
		w.must(err)
		return h
	}
	pipeline := hold("ingester-0")
	w.evict(g, "ingester-1", "429", "deploy-42 has a lease on ingester-0")
	w.evict(g, "ingester-0", "allowed") // the pipeline drains its node
	w.poll(g)
	w.equal("leases", w.holders(), "[deploy-42 guard/first0/ingester-0]")
	w.must(pipeline.Release(t.Context()))
	if hold("ingester-1") != nil {
		t.Error("the pipeline got a yes during an eviction in another zone")
	}
}

func TestWhatIsNotHeldUp(t *testing.T) {
	w := newWorld(t, 6)
	g := w.guard(enforce)
	w.editPod("ingester-0", func(p *kube.PodState) { p.Terminating = true })
	w.editPod("ingester-2", func(p *kube.PodState) { p.Running = false })
	w.editPod("ingester-4", func(p *kube.PodState) { p.Annotations = map[string]string{"ringctl/guard": "off"} })
	for range 2 {
		w.evict(g, "ingester-1", "429", "pod ingester-0 is terminating")
	}
	w.addDead("ingester-9", 2*time.Hour)
	w.editPod("ingester-9", func(p *kube.PodState) { p.Running = true }) // on a node that is gone
	for _, pod := range []string{"grafana", "missing", "ingester-0", "ingester-2", "ingester-4", "ingester-9"} {
		w.equal(pod, w.post(g, "5m", `"name": "`+pod+`"`), "allowed")
	}
	for _, dryRun := range []string{`"dryRun": true`, `"object": {"deleteOptions": {"dryRun": ["All"]}}`} {
		w.equal(dryRun, w.post(g, "5m", `"name": "ingester-3", `+dryRun),
			"allowed; ringctl guard would let ingester-3 go: ingester-3 can stop (rings: ingester)")
		got, _, _ := strings.Cut(w.post(g, "5m", `"name": "ingester-1", `+dryRun), ":")
		w.equal(dryRun, got, "allowed; ringctl guard would refuse to evict ingester-1")
	}
	w.equal("another namespace", w.post(g, "5m", `"name": "ingester-1", "namespace": "logs"`),
		"allowed; not checked: ringctl guard covers only evictions in namespace traces")
	w.equal("invalid review", w.post(g, "5m", `"name": 1`)[:8], "HTTP 400")

	w.equal("leases", w.holders(), "[]")
	w.equal("events", w.eventsOf(g), "[ingester-0 EvictionAllowed ingester-1 EvictionRefused "+
		"ingester-2 EvictionAllowed ingester-4 EvictionAllowed ingester-9 EvictionAllowed]")
	var metrics strings.Builder
	g.WriteMetrics(&metrics)
	for _, want := range []string{`{cause="unsafe",outcome="refused"} 2`, `{cause="dead",outcome="allowed"} 3`,
		`{cause="no-ring",outcome="allowed"} 2`, `{cause="unsafe",outcome="would-refuse"} 0`} {
		if !strings.Contains(metrics.String(), "\nringctl_guard_evictions_total"+want+"\n") {
			t.Errorf("got\n%swant %s", &metrics, want)
		}
	}
}

func TestReportOnly(t *testing.T) {
	w := newWorld(t, 3)
	g := w.guard(Config{})
	w.change(func() { w.notReady["ingester-0"] = true })
	w.evict(g, "ingester-0", "allowed")
	w.evict(g, "ingester-1", "allowed; ringctl guard would refuse to evict ingester-1: ring ingester")
	w.equal("leases", w.holders(), "[]")
	w.equal("events", w.eventsOf(g), "[ingester-0 EvictionAllowed ingester-1 EvictionWouldBeRefused]")
	w.equal("last refusal", []any{w.refusal.Pod, w.refusal.Ring, w.refusal.Enforced}, "[ingester-1 ingester false]")
}

func TestPodIsFoundByItsAddress(t *testing.T) {
	w := newWorld(t, 3)
	g := w.guard(enforce)
	w.change(func() { delete(w.pods, "ingester-0") })
	w.editPod("other-name", func(p *kube.PodState) { p.UID, p.IP, p.Running = "u", "10.0.0.1", true })
	w.editPod("grafana", func(p *kube.PodState) { p.IP = "10.0.0.2" }) // shared with ingester-1
	w.evict(g, "other-name", "allowed")
	w.evict(g, "grafana", "allowed")
	w.evict(g, "ingester-1", "429", "guard has a lease on ingester-0")
}

func TestLeaseOfAPodWithALongName(t *testing.T) {
	w := newWorld(t, 3)
	g, name := w.guard(enforce), strings.Repeat("x", 253)
	w.change(func() { delete(w.pods, "ingester-0") })
	w.editPod(name, func(p *kube.PodState) { p.UID, p.IP, p.Running = "u", "10.0.0.1", true })
	w.evict(g, name, "allowed")
	w.poll(g)
	w.equal("number of leases", len(w.holders()), "1")
}

func TestUnreadableRings(t *testing.T) {
	w := newWorld(t, 3)
	cfg := enforce
	cfg.Connect = func(context.Context) (*client.Client, error) { return nil, errors.New("no route\nto b") }
	g := w.guard(cfg)
	w.equal("eviction", w.post(g, "5m", `"name": "ingester-0"`), "429 the rings could not be checked: no route")
	w.evict(g, "grafana", "allowed")
	w.editPod("ingester-0", func(p *kube.PodState) { p.Annotations = map[string]string{"ringctl/guard": "off"} })
	w.evict(g, "ingester-0", "allowed")

	cfg.RingsInStore = true
	w.evict(w.guard(cfg), "grafana", "429")

	cfg.Connect = func(context.Context) (*client.Client, error) {
		<-t.Context().Done()
		return nil, t.Context().Err()
	}
	w.equal("a read that hangs", w.post(w.guard(cfg), "50ms", `"name": "ingester-1"`),
		"429 the rings could not be checked: no result within the timeout of the webhook")
}

func TestForget(t *testing.T) {
	w := newWorld(t, 9)
	for id, age := range map[string]time.Duration{"gone-1": 4, "recent-2": 2, "wanted-3": 4, "pending-4": 4} {
		w.addDead(id, age*time.Hour)
	}
	w.change(func() { w.wanted["wanted-3"] = true })
	w.editPod("pending-4", func(*kube.PodState) {})
	const all, after = "[gone-1 pending-4 recent-2 wanted-3]", 3 * time.Hour
	for _, c := range []struct {
		cfg          Config
		dead, events string
	}{
		{Config{Enforce: true, ForgetMax: 4}, all, "[]"},
		{Config{Enforce: true, ForgetAfter: after, ForgetMax: 3}, all, "[gone-1 InstanceNotForgotten]"},
		{Config{ForgetAfter: after, ForgetMax: 4}, all, "[gone-1 InstanceWouldBeForgotten]"},
		{Config{Enforce: true, ForgetAfter: after, ForgetMax: 4},
			"[pending-4 recent-2 wanted-3]", "[gone-1 InstanceForgotten]"},
	} {
		g := w.guard(c.cfg)
		w.events = nil
		w.poll(g)
		r := rings{views: []*model.Snapshot{w.snapshot()}}
		w.equal(fmt.Sprintf("dead with %+v", c.cfg), slices.Sorted(maps.Keys(r.deadInstances())), c.dead)
		w.equal(fmt.Sprintf("events with %+v", c.cfg), w.eventsOf(g), c.events)
	}
}

func TestSharedReadStartsAfterTheCall(t *testing.T) {
	started, finish, reads := make(chan struct{}, 2), make(chan struct{}), 0
	s := sharedRead[int]{read: func(context.Context) (int, error) {
		started <- struct{}{}
		<-finish
		reads++
		return reads, nil
	}}
	first := s.enqueue(t.Context())
	<-started
	second, third := s.enqueue(t.Context()), s.enqueue(t.Context())
	close(finish)
	<-third.done
	if first.value != 1 || second.value != 2 || third.value != 2 {
		t.Errorf("got the reads %d, %d and %d, want 1, 2 and 2", first.value, second.value, third.value)
	}
}

func TestRefusalThatNoWaitEnds(t *testing.T) {
	w := newWorld(t, 3)
	w.must(w.cluster.Put("collectors/distributor", &ring.Desc{Instances: map[string]ring.Instance{
		"ingester-0": w.cluster.Ring("ingester-0", ringKey).Instances["ingester-0"]}}))
	g := w.guard(enforce)
	w.evict(g, "ingester-0", "429 ring distributor: ", "waiting will not help", "add replicas", "ringctl/guard=off")

	passing := func(when string) {
		t.Helper()
		got := w.post(g, "5m", `"name": "ingester-2"`)
		if !strings.HasPrefix(got, "429") || strings.Contains(got, "not help") {
			t.Errorf("%s: got %q, want a refusal that ends", when, got)
		}
	}
	w.editPod("ingester-1", func(p *kube.PodState) { p.Terminating = true })
	passing("behind a deletion")
	w.editPod("ingester-1", func(p *kube.PodState) { p.Terminating = false })
	w.evict(g, "ingester-1", "allowed")
	passing("behind another eviction")
}

// TestUnusedYesIsNotRenewedWhileOthersWait has a second webhook that refuses ingester-0 and would allow ingester-1.
func TestUnusedYesIsNotRenewedWhileOthersWait(t *testing.T) {
	w := newWorld(t, 3)
	var err error
	w.client, err = client.New(client.Config{Platform: platform{w}, HeartbeatTimeout: time.Hour})
	w.must(err)
	views, err := w.client.Views(t.Context())
	w.must(err)
	_, _, err = w.client.TakeLease(t.Context(), views, []string{"ingester-0"},
		client.LeaseRequest{Holder: "guard/first0/ingester-0", Reason: "eviction", Duration: renewBelow - time.Second})
	w.must(err)
	g := w.guard(enforce)
	w.evict(g, "ingester-1", "429", "has a lease on ingester-0")
	g.record.sending.Wait()
	w.evict(g, "ingester-0", "429", "other pods may go first")
	w.evict(w.guard(enforce), "ingester-0", "429", "other pods may go first")
	for _, l := range w.snapshot().Probes().Leases {
		if len(l.Instances) > 0 && time.Until(l.Expires) >= renewBelow {
			t.Errorf("got the lease %v, want no renewal", l)
		}
	}
}
