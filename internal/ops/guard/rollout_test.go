package guard

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/ops/rollout"
)

func TestDeletions(t *testing.T) {
	w := newWorld(t, 3)
	remove := w.remove
	g := w.guard(Config{Enforce: true, Deletions: Enforcing})
	remove(g, "ingester-0", "allowed")
	remove(g, "ingester-1", "429 ring ingester: ")
	w.evict(g, "ingester-1", "429")
	w.equal("events", w.eventsOf(g), "[ingester-0 DeletionAllowed ingester-1 DeletionRefused ingester-1 EvictionRefused]")
	remove(w.guard(Config{Enforce: true, Deletions: Reporting}), "ingester-1",
		"allowed; ringctl guard would refuse to delete ingester-1")
	remove(w.guard(enforce), "ingester-1", "allowed; not checked")

	w.editPod("ingester-1", func(p *kube.PodState) { p.Disrupted = true })
	remove(g, "ingester-1", "allowed")
	w.scale(3)
	remove(g, "ingester-2", "429")
	w.scale(2)
	remove(g, "ingester-2", "allowed")
	w.equal("leases", w.holders(), "[guard/first0/ingester-0]")
}

// newRevision returns a StatefulSet with OnDelete.
func newRevision(replicas int) kube.StatefulSet {
	return kube.StatefulSet{ManualSet: kube.ManualSet{Revision: "new", Ready: true, Grouped: true}, Manual: true,
		Wanted: kube.Ordinals{Count: replicas}, Updated: kube.Ordinals{Count: replicas}}
}

func TestRollout(t *testing.T) {
	w := newWorld(t, 6)
	cache := newRevision(2)
	cache.Grouped, cache.Annotations = false, map[string]string{"ringctl/guard": "on"}
	w.sets = map[string]kube.StatefulSet{"ingester": newRevision(6), "cache": cache, "postgres": newRevision(1)}
	set := func(name, revision string, unready bool) {
		w.editPod(name, func(p *kube.PodState) {
			p.UID = name + revision
			p.Set, _, _ = strings.Cut(name, "-")
			p.Revision, p.Running, p.Terminating, p.Unready = revision, true, false, unready
		})
	}
	for i := range 6 {
		set(fmt.Sprint("ingester-", i), "old", false)
	}
	set("postgres-0", "old", false)
	set("cache-0", "old", false)
	set("cache-1", "old", false)
	step := func(mode Mode, want string) *Guard {
		t.Helper()
		g := w.guard(Config{Enforce: true, Rollouts: mode})
		w.evicted = nil
		w.poll(g)
		w.poll(g) // after the end of the previous leases
		slices.Sort(w.evicted)
		g.record.sending.Wait()
		w.equal("evicted", w.evicted, want)
		for _, name := range w.evicted {
			set(name, "new", false)
		}
		return g
	}
	step(Ignoring, "[]")
	w.equal("events", w.eventsOf(step(Reporting, "[]")),
		"[cache-1 PodWouldBeReplaced ingester-2 PodWouldBeReplaced ingester-5 PodWouldBeReplaced]")
	step(Enforcing, "[cache-1 ingester-2 ingester-5]")

	set("ingester-5", "new", true)
	step(Enforcing, "[]")
	set("ingester-5", "faulty", true) // the user has corrected the template
	step(Enforcing, "[ingester-5]")

	step(Enforcing, "[cache-0 ingester-1 ingester-4]")
	w.operator = true
	step(Enforcing, "[]")
	w.operator = false
	for _, edit := range []func(*kube.StatefulSet){
		func(s *kube.StatefulSet) { s.Annotations = map[string]string{"grafana.com/rollout-paused": "true"} },
		func(s *kube.StatefulSet) { s.Annotations = map[string]string{"ringctl/guard": "off"} },
		func(s *kube.StatefulSet) { s.Operated = true },
	} {
		foreign := newRevision(6)
		edit(&foreign)
		w.sets["ingester"] = foreign
		step(Enforcing, "[]")
	}
	w.sets["ingester"] = newRevision(6)
	step(Enforcing, "[ingester-0 ingester-3]")
	step(Enforcing, "[]")
}

// TestInterruptedCommandKeepsItsGap has two runs of ringctl rollout, which each get Ctrl-C in the first gap.
func TestInterruptedCommandKeepsItsGap(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	var stored []byte
	var restarted []string
	for range 2 {
		ctx, interrupt := context.WithCancel(t.Context())
		r := rollout.Rollout{Client: w.client, Lease: client.LeaseRequest{Holder: "deploy"}, Max: time.Minute, Say: t.Logf,
			Judged: func(*model.StopResult) {}, Accepted: []string{"a"},
			Store: func(_ context.Context, update func([]byte) ([]byte, error)) (err error) {
				stored, err = update(stored)
				return err
			},
			AwaitTurn:    func(context.Context, model.StopRequest) error { return nil },
			Restart:      func(_ context.Context, b rollout.Batch) error { restarted = append(restarted, b.Name); return nil },
			AwaitHealthy: func(context.Context, rollout.Batch) error { interrupt(); return nil }}
		w.equal("result", r.Run(ctx, []rollout.Batch{{Name: "a", Members: []string{"ingester-0"}},
			{Name: "b", Members: []string{"ingester-1"}}}), "context canceled")
		w.equal("prepared, restarted, leases", fmt.Sprint(w.prepared(), restarted, w.holders()), "[ingester-0] [a] [deploy]")
	}
	w.evict(w.guard(everything), "ingester-1", "429", "deploy has a lease on ingester-0")
}
