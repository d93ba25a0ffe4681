package guard

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

var everything = Config{Enforce: true, Deletions: Enforcing, Rollouts: Enforcing, ScaleDowns: Enforcing,
	Flushes: Enforcing}

// TestSwitchesInARollout has an API server that never calls the webhook.
func TestSwitchesInARollout(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	w.sets = map[string]kube.StatefulSet{"ingester": newRevision(3)}
	check := func(when, want, needed string) {
		t.Helper()
		w.poll(w.guard(everything))
		w.equal(when+": prepared, evicted, leases", fmt.Sprint(len(w.prepared()), w.evicted, len(w.holders())), want)
		reason, err := CanRemove(t.Context(), w)
		w.must(err)
		reason, _, _ = strings.Cut(reason, ",")
		w.equal(when+": against its removal", reason, needed)
	}
	w.off = true
	check("off", "0 [] 0", "")
	w.off = false
	w.must(Pause(t.Context(), w, "user"))
	check("paused", "3 [] 0", "")
	w.equal("a controller", w.post(w.guard(everything), "5m",
		`"name": "ingester-0", "operation": "DELETE", "userInfo": {"username": "system:controller"}`),
		"429 the guard is paused; to continue, run ringctl guard resume")
	w.must(Pause(t.Context(), w, ""))
	check("resumed", "3 [ingester-2] 1", "ingester-2 is stopping")
	w.shows("the guard is enforcing: 0 of 3 pods, done at about ")
	w.shows("; to pause: ringctl --kube traces guard pause")

	w.editPod("ingester-2", func(p *kube.PodState) { p.UID, p.Revision, p.Terminating = "second", "new", false })
	w.poll(w.guard(everything))
	w.resume("ingester-2")
	w.elapse(time.Hour)
	w.poll(w.guard(everything))
	check("after the gap", "3 [ingester-2 ingester-1] 1", "ingester-1 is stopping")
	w.shows("1 of 3 pods")

	w.state.State = model.GuardGone
	w.shows("the guard is gone; it last ran ")
	w.equal("handovers in the status", w.snapshot().Handovers(), "[]")
}

func TestPreview(t *testing.T) {
	w := newForeignWorld(t, 5, shutsDownAtOnce)
	w.sets = map[string]kube.StatefulSet{"ingester": newRevision(5)}
	for name := range w.pods {
		w.editPod(name, func(p *kube.PodState) { p.Revision, p.Startup = "new", time.Minute })
	}
	for replicas, want := range map[int]string{
		Upgrade: "4 at 0, 3 at 15, 2 at 30, 1 at 45, 0 at 60, Helm 1h54m",
		3:       "4 at 15, 3 at 15, Helm 23m",
		2:       "4 at 15, 3 at 15, ingester-2: new data would have fewer copies",
	} {
		p, err := Preview(t.Context(), w, []*model.Snapshot{w.snapshot()}, map[string]int{"ingester": replicas})
		w.must(err)
		got := ""
		for _, turn := range p.Turns {
			if !turn.Stops.IsZero() {
				got += fmt.Sprintf("%s at %d, ", turn.Pod[len("ingester-"):], turn.Stops.Sub(p.At)/time.Minute)
			}
		}
		if got += cmp.Or(p.Waits, "Helm "+p.HelmTimeout.String()); !strings.HasPrefix(got, want) {
			t.Errorf("%d replicas: got %q, want %q", replicas, got, want)
		}
	}
	w.equal("requests and handovers", fmt.Sprint(w.requests, w.handovers), "[] []")
}

func TestTombstoneOfADrainedInstanceHoldsUpNoStop(t *testing.T) {
	w := newForeignWorld(t, 4, preparesShutdown)
	w.scale(3)
	w.poll(w.guard(everything))
	w.change(func() { delete(w.pods, "ingester-3") })
	w.setState("ingester-3", ring.Left)
	w.poll(w.guard(everything))
	w.elapse(time.Hour)
	w.poll(w.guard(everything))
	w.resume("ingester-3")
	noted := w.state.Departed["ingester-3"]
	w.change(func() { w.state.Departed = nil })
	w.evict(w.guard(everything), "ingester-0", "429", "ingester-3 (left")
	w.change(func() { w.state.Departed = map[string]time.Time{"ingester-3": noted.Add(time.Minute)} }) // after its gap
	w.evict(w.guard(everything), "ingester-0", "allowed")
}
