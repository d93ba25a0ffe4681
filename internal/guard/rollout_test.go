package guard

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/kube"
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

func TestRollout(t *testing.T) {
	w := newWorld(t, 6)
	w.sets = map[string]kube.ManualSet{
		"ingester": {Revision: "new", Ready: true, Grouped: true}, "cache": {Revision: "new", Ready: true}}
	set := func(name, revision string, unready bool) {
		w.editPod(name, func(p *kube.PodState) {
			p.Set, _, _ = strings.Cut(name, "-")
			p.Revision, p.Running, p.Terminating, p.Unready = revision, true, false, unready
		})
	}
	for i := range 6 {
		set(fmt.Sprint("ingester-", i), "old", false)
	}
	set("cache-0", "old", false)
	set("cache-1", "old", false)
	step := func(mode Mode, want string) *Guard {
		t.Helper()
		g := w.guard(Config{Enforce: true, Rollouts: mode})
		w.evicted = nil
		w.poll(g)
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
	step(Enforcing, "[ingester-5 ingester-2 cache-1]")

	set("ingester-5", "new", true)
	step(Enforcing, "[]")
	set("ingester-5", "faulty", true) // the user has corrected the template
	step(Enforcing, "[ingester-5]")

	step(Enforcing, "[ingester-4 ingester-1 cache-0]")
	w.editPod("loki-rollout-operator-5d9c7b-x2x7k", func(*kube.PodState) {})
	step(Enforcing, "[]")
	w.change(func() { delete(w.pods, "loki-rollout-operator-5d9c7b-x2x7k") })
	step(Enforcing, "[ingester-3 ingester-0]")
	step(Enforcing, "[]")
}
