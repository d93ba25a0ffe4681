package client_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

var worlds = flag.Uint64("worlds", testsize.Of[uint64](3000), "number of random clusters in TestOneJudgement")

// TestOneJudgement runs all commands on random clusters. The results must agree with each other, and
// with what happens to requests in the [world]: never a wrong yes, and no needless no while all facts can be read.
func TestOneJudgement(t *testing.T) {
	testsize.NotShort(t)
	t.Parallel()
	reached := map[string]bool{}
	for seed := range *worlds {
		rng := rand.New(rand.NewPCG(seed, 33))
		w := randomWorld(rng)
		s := w.snapshot()
		q := inquiry{t, w, s, &s.Rings[0], reached}
		ids := make([]string, 0, 3)
		for _, n := range rng.Perm(len(w.members))[:min(1+rng.IntN(3), len(w.members))] {
			ids = append(ids, w.members[n].id)
		}
		q.checkStatus()
		q.checkLookup(rng.Uint32())
		q.checkStop(ids)
		q.checkStop(ids[:1])
		q.checkForget(ids[0])
		q.checkDrain(ids[0])
		if t.Failed() {
			t.Fatalf("seed %d: %+v", seed, *w)
		}
	}
	for _, rule := range []any{
		model.ReasonNoInstance, model.ReasonElected, model.ReasonWriteQuorum, model.ReasonReadQuorum,
		model.ReasonMissingCopies,
		model.ReasonUnowned, model.ReasonPartitionWrites, model.ReasonPartitionReads, model.ReasonWritesFail,
		model.IfSettings, model.IfLeased, model.IfNotReady, model.IfTimedOut, model.IfJoined, model.IfLeaving, "yes",
	} {
		if !reached[fmt.Sprint(rule)] && testsize.Long() { // some rules are rare
			t.Errorf("no cluster reached the rule %s", rule)
		}
	}
}

// inquiry holds one world and what ringctl sees of it.
type inquiry struct {
	t       *testing.T
	world   *world
	view    *model.Snapshot
	ring    *model.Ring
	reached map[string]bool
}

func (q inquiry) checkStatus() {
	fails := q.world.failures(nil)
	if critical := q.view.Verdict == model.Critical; critical != (len(fails) > 0) && (critical || !q.world.hides()) {
		q.t.Errorf("status: got %s (%s), want it to show the failures %s", q.view.Verdict, q.view.Problem, fails)
	}
	worst := model.OK
	for _, f := range doctor.Diagnose([]*model.Snapshot{q.view}, doctor.Options{}) {
		worst = worst.Worse(f.Severity)
	}
	if worst != q.view.Verdict && (worst != model.Warning || q.view.Verdict != model.OK) {
		q.t.Errorf("doctor: got %s, want %s as from status (%s)", worst, q.view.Verdict, q.view.Problem)
	}
}

func (q inquiry) checkLookup(key uint32) {
	places, err := q.view.Lookup(model.LookupRequest{Key: key})
	for _, p := range places {
		if (!p.WriteOK || !p.ReadOK) && q.view.Verdict.Rank() <= model.Warning.Rank() {
			q.t.Errorf("lookup: got %+v, want success as from status (%s)", p, q.view.Verdict)
		}
	}
	if q.world.replicated() && !q.world.hides() {
		write, read := q.world.writeSucceeds(key), q.world.querySucceeds()
		if err != nil || places[0].WriteOK != write || places[0].ReadOK != read {
			q.t.Errorf("lookup of %d: got %+v, %v, want write %t and read %t", key, places, err, write, read)
		}
	}
}

func (q inquiry) checkStop(ids []string) {
	result, err := model.CanStop([]*model.Snapshot{q.view}, model.StopRequest{IDs: ids})
	must(q.t, err)
	fails := q.world.duringStop(ids)
	switch {
	case result.OK && len(fails) > 0:
		q.t.Errorf("can-stop %s: got a yes, want a no for %s", ids, fails)
	case result.OK:
		q.reached["yes"] = true
	case !q.world.hides() && !fails[result.Reasons[0].Code]:
		q.t.Errorf("can-stop %s: got %+v, want one of %s", ids, result.Reasons, fails)
	default:
		q.reached[string(result.Reasons[0].Code)], q.reached[string(result.Reasons[0].If)] = true, true
	}
	if len(result.Batch) > 0 && len(q.world.duringStop(result.Batch)) > 0 {
		q.t.Errorf("can-stop %s: got the batch %s, want one that is safe", ids, result.Batch)
	}

	sim, err := q.view.Simulate(model.WhatIf{Ring: q.ring.Key, Lose: ids})
	must(q.t, err)
	if sim.OK != result.OK || (!sim.OK && sim.Reasons[0].Code != result.Reasons[0].Code) {
		q.t.Errorf("simulate %s: got %+v, want %+v as from can-stop", ids, sim.Reasons, result.Reasons)
	}
	stopped := map[string]bool{}
	for _, id := range ids {
		stopped[id] = true
	}
	scene := &viewmodel.Scene{Snap: q.view, Maps: make([]*viewmodel.Map, len(q.view.Rings))} // drawings decide nothing
	if impact := viewmodel.Simulate(scene, q.ring.Key, stopped); (impact.Objection == "") != result.OK {
		q.t.Errorf("dashboard %s: got %q, want %+v as from can-stop", ids, impact.Objection, result.Reasons)
	}
	if i, _ := q.ring.Instance(ids[0]); len(ids) == 1 {
		text := strings.Join(document.ExplainMember(q.view, q.ring, i).Lines, "\n")
		if strings.Contains(text, "cannot stop now") == result.OK {
			q.t.Errorf("explain %s: got\n%s\nwant %+v as from can-stop", ids, text, result.Reasons)
		}
	}
}

func (q inquiry) checkForget(id string) {
	checks := client.ForgetChecks(q.view, q.ring, id)
	refused := slices.ContainsFunc(checks, func(c client.Check) bool { return c.Level == client.Refuse })
	sim, err := q.view.Simulate(model.WhatIf{Ring: q.ring.Key, Remove: []string{id}})
	must(q.t, err)
	if refused == sim.OK {
		q.t.Errorf("forget %s: got %+v, want %+v as from simulate", id, checks, sim.Reasons)
	}
	lacks := func(r model.Reason) bool { return r.Code == model.ReasonMissingCopies }
	dead := count(q.world.members, func(m member) bool { return m.dead || m.id == id })
	if w := q.world; w.product == "cortex" && w.replicated() && !w.zones && !w.hides() && dead > w.factor/2 &&
		!slices.ContainsFunc(sim.Limits, lacks) {
		q.t.Errorf("forget %s with %d ingesters gone: got limits %+v, want the missing copies", id, dead, sim.Limits)
	}
	after := q.world.changed(func(*member) {})
	after.members = slices.DeleteFunc(after.members, func(m member) bool { return m.id == id })
	if fails := after.failures(nil); !refused && !q.world.hides() && len(q.world.failures(nil)) == 0 && len(fails) > 0 {
		q.t.Errorf("forget %s: got %+v, want a refusal for %s", id, checks, fails)
	}
}

func (q inquiry) checkDrain(id string) {
	if !q.world.replicated() {
		return
	}
	check := client.DrainCheck(q.view, q.ring, id)
	fails := q.world.changed(func(m *member) {
		m.readOnly, m.dead = m.id == id, m.dead || slices.Contains(q.world.leased, m.id)
	}).failures(nil)
	if (len(fails) > 0 && check.Level == client.Pass) ||
		(len(fails) == 0 && check.Level == client.Block && !q.world.hides()) {
		q.t.Errorf("drain %s: got %+v, want it to follow the failures %s", id, check, fails)
	}
}

// TestLeaseOutlastsTheEntry leases an ingester that has left the ring without a tombstone. It must count as one with.
func TestLeaseOutlastsTheEntry(t *testing.T) {
	for _, l := range layouts[:2] {
		t.Run(l.product, func(t *testing.T) { checkLeaseOutlastsTheEntry(t, &world{layout: l, factor: 3}) })
	}
}

func checkLeaseOutlastsTheEntry(t *testing.T, w *world) {
	for n, id := range []string{"a", "b", "c", "d"} {
		w.members = append(w.members, member{id: id, tokens: []uint32{uint32(n+1) << 28}, state: ring.Active})
	}
	view := w.snapshot()
	ingesters, _ := view.Ring(w.key)
	for _, leased := range [][]string{nil, {"gone"}} {
		got := view.Judge(ingesters, model.Hypothesis{Stop: []string{"a"}, Leases: []model.Lease{{Instances: leased}}})
		if got.OK() != (leased == nil) || !got.OK() && got.Reasons[0].Code != model.ReasonMissingCopies {
			t.Errorf("with a lease on %v: got %+v, want missing copies only for the absent ingester", leased, got.Reasons)
		}
	}
}
