package guard

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/ops/kube"
	"github.com/ringctl/ringctl/internal/ops/rollout"
)

// counter returns the page of one counter, from pairs of labels and values.
func counter(name string, series ...any) string {
	page := "# TYPE " + name + " counter\n"
	for pair := range slices.Chunk(series, 2) {
		page += fmt.Sprintf("%s{%s} %d\n", name, pair[0], pair[1])
	}
	return page
}

// indexCounters returns the metrics of a Loki ingester with two stores. The second store has made lag fewer uploads.
func indexCounters(rotations, builds, uploads, lag int) string {
	const first, second = `component="a",status="success"`, `component="b",status="success"`
	return counter("loki_tsdb_head_rotation_attempts_total", first, rotations, second, rotations) +
		counter("loki_tsdb_build_index_attempts_total", first+`,source="head"`, builds, second+`,source="head"`, builds,
			first+`,source="wal"`, 9) +
		counter("loki_tsdb_shipper_tables_upload_operation_total", first, uploads, second, uploads-lag,
			`component="a",status="failure"`, 50)
}

// shutDown lets an ingester finish the shutdown that it was told to make.
func (w *foreignWorld) shutDown(pod string) {
	w.setState(pod, ring.Left)
	w.change(func() { w.uploaded[pod] = true })
}

func TestPodKeepsItsDiskUntilItsIndexIsUploaded(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	w.metrics = indexCounters(4, 3, 60, 0)
	w.evict(w.guard(everything), "ingester-2", "429 it is uploading its data")
	w.equal("requests", w.requests, "[ingester-2 POST /ingester/prepare_shutdown ingester-2 POST /ingester/shutdown]")
	w.shutDown("ingester-2")
	for _, step := range []struct{ when, metrics, waits string }{
		{"at the end of the shutdown", indexCounters(4, 3, 60, 0), "builds their index"},
		{"after the build of an earlier head", indexCounters(4, 4, 70, 0), "builds their index"},
		{"after the build", indexCounters(5, 5, 75, 0), "it is uploading its index"},
		{"after a round that may have begun earlier", indexCounters(5, 5, 76, 0), "it is uploading its index"},
		{"while one store fails", indexCounters(5, 5, 80, 5), "it is uploading its index"},
	} {
		w.change(func() { w.metrics = step.metrics })
		w.poll(w.guard(everything))
		w.shows(step.waits)
		w.equal("deleted "+step.when, w.deleted, "[]")
	}
	w.evict(w.guard(everything), "ingester-1", "429 ring ingester")
	w.sets = map[string]kube.StatefulSet{"ingester": newRevision(3)}
	w.elapse(time.Hour)
	w.poll(w.guard(everything))
	w.shows("end unknown: ingester-2: it is uploading its index, but that is overdue")

	w.change(func() { w.metrics = indexCounters(5, 5, 82, 5) })
	w.poll(w.guard(everything))
	w.equal("deleted", w.deleted, "[ingester-2]")
	w.editPod("ingester-2", func(p *kube.PodState) { p.UID, p.Terminating = "second", false })
	w.poll(w.guard(everything))
	w.equal("the halt is for", w.state.Unflushed, "")
}

func TestPreviewAwaitsTheIndex(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	w.sets = map[string]kube.StatefulSet{"ingester": newRevision(3)}
	p, err := Preview(t.Context(), w, []*model.Snapshot{w.snapshot()}, nil)
	w.must(err)
	for _, turn := range p.Turns {
		w.equal("minutes past the quarter at which "+turn.Pod+" stops", turn.Stops.Minute()%15, "3")
	}
	w.equal("turns", len(p.Turns), "3")
}

func TestPreviewNamesMissingEvidence(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	w.sets, w.liveness = map[string]kube.StatefulSet{"ingester": newRevision(3)}, time.Minute
	p, err := Preview(t.Context(), w, []*model.Snapshot{w.snapshot()}, nil)
	w.must(err)
	if got, want := fmt.Sprint(p.Warnings), "halts after each batch"; !strings.Contains(got, want) {
		t.Errorf("got the warnings %s, want %q", got, want)
	}
}

func TestProductThatTriesOnce(t *testing.T) {
	page := func(syncs, failures int) string {
		return counter("cortex_ingester_tsdb_compactions_failed_total", "", 0) +
			counter("cortex_ingester_memory_users", "", 2) + counter("cortex_ingester_shipper_dir_syncs_total", "", syncs) +
			counter("cortex_ingester_shipper_upload_failures_total", "", failures)
	}
	for name, c := range map[string]struct{ after, deleted string }{
		"success after old failures": {page(12, 7), "[ingester-2]"},
		"a failure":                  {page(12, 8), "[]"},
		"a tenant was skipped":       {page(11, 7), "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newForeignWorld(t, 3, "blocks_storage: {tsdb: {flush_blocks_on_shutdown: false}}")
			w.metrics = page(10, 7)
			w.evict(w.guard(everything), "ingester-2", "429 it is uploading its data")
			w.change(func() { w.metrics = c.after })
			w.shutDown("ingester-2")
			w.poll(w.guard(everything))
			if w.equal("deleted", w.deleted, c.deleted); c.deleted == "[]" {
				w.shows("does not try again; keep its disk")
			}
		})
	}
}

// TestExitCodeDecides has a guard that may not tell ingesters to upload, and that makes no poll during the shutdown.
func TestExitCodeDecides(t *testing.T) {
	for name, c := range map[string]struct {
		exit *model.PodExit
		halt string
	}{
		"success": {&model.PodExit{}, ""},
		"killed":  {&model.PodExit{Code: 137, Reason: "OOMKilled"}, "it has ended with exit code 137, OOMKilled"},
		"missed":  {nil, "it was missed"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newForeignWorld(t, 3, shutsDownAtOnce)
			w.flushes, w.exit, w.exitError = true, c.exit, errors.New("the API server is down")
			w.evict(w.guard(enforce), "ingester-0", "allowed")
			w.editPod("ingester-0", func(p *kube.PodState) { p.UID = "second" })
			w.change(func() { w.leases = nil }) // they have expired
			w.poll(w.guard(enforce))
			w.evict(w.guard(enforce), "ingester-1", "429 ring ingester")

			w.change(func() { w.exitError = nil })
			w.poll(w.guard(enforce))
			if w.equal("reason of the halt", w.state.UnflushedReason, c.halt); c.halt != "" {
				w.evict(w.guard(enforce), "ingester-1", "429 the upload of pod ingester-0 is not confirmed", "guard resume",
					"ringctl/guard=off; the recent data that the pod has not")
				w.resume("ingester-0")
			}
			w.evict(w.guard(enforce), "ingester-1", "allowed")
		})
	}
}

func TestHaltStillPrepares(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	w.sets, w.state.Unflushed = map[string]kube.StatefulSet{"ingester": newRevision(3)}, "ingester-9"
	w.poll(w.guard(everything))
	w.equal("prepared and evicted", fmt.Sprint(w.prepared(), w.evicted), "[ingester-0 ingester-1 ingester-2] []")
	w.shows("has halted: the upload of pod ingester-9 is not confirmed (it has used up its grace period)")
}

// lateHalt stores a halt as soon as the guard has taken a lease, as another replica may.
type lateHalt struct{ *world }

func (l lateHalt) UpdateGuard(ctx context.Context, update func(*model.Guard)) error {
	l.change(func() {
		if len(l.leases) > 0 {
			l.state.Unflushed = "ingester-0"
		}
	})
	return l.world.UpdateGuard(ctx, update)
}

func TestHaltAfterTheObservation(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	g := w.guard(everything)
	g.cfg.Kubernetes = lateHalt{w.world}
	w.evict(g, "ingester-1", "429 the upload of pod ingester-0 is not confirmed")
}

func TestPauseHoldsAnUpdateThatTheStatusLacks(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	w.sets, w.state.PausedBy = map[string]kube.StatefulSet{"ingester": {Lagging: true}}, "user"
	w.equal("response", w.post(w.guard(everything), "5m",
		`"name": "ingester-0", "operation": "DELETE", "userInfo": {"username": "system:controller"}`),
		"429 the guard is paused; to continue, run ringctl guard resume")
}

func TestRolloutWaitsForMinReadySeconds(t *testing.T) {
	w := newWorld(t, 3)
	set := newRevision(3)
	set.MinReady = time.Hour
	w.sets = map[string]kube.StatefulSet{"ingester": set}
	w.scale(3)
	for _, c := range []struct {
		ready time.Duration
		want  string
	}{{time.Minute, "[]"}, {2 * time.Hour, "[ingester-1]"}} {
		w.editPod("ingester-2", func(p *kube.PodState) { p.Revision, p.ReadySince = "new", time.Now().Add(-c.ready) })
		w.poll(w.guard(everything))
		w.equal(fmt.Sprint("evicted when the new pod is ready for ", c.ready), w.evicted, c.want)
	}
}

// command is ringctl rollout with a store in memory.
type command struct {
	w         *foreignWorld
	stored    []byte
	restarted []string
}

// run restarts two batches, and calls restart in place of the user's command.
func (c *command) run(ctx context.Context, restart func(), accepted ...string) error {
	r := rollout.Rollout{Client: c.w.client, Lease: client.LeaseRequest{Holder: "deploy"}, Max: time.Minute,
		Say: c.w.t.Logf, Judged: func(*model.StopResult) {}, Accepted: accepted,
		Store: func(_ context.Context, update func([]byte) ([]byte, error)) error {
			value, err := update(c.stored)
			if value != nil {
				c.stored = value
			}
			return err
		},
		AwaitTurn:    func(context.Context, model.StopRequest) error { return nil },
		AwaitHealthy: func(ctx context.Context, _ rollout.Batch) error { return ctx.Err() },
		Restart: func(_ context.Context, b rollout.Batch) error {
			c.restarted = append(c.restarted, b.Name)
			restart()
			return nil
		}}
	return r.Run(ctx, []rollout.Batch{{Name: "a", Members: []string{"ingester-0"}},
		{Name: "b", Members: []string{"ingester-1"}}})
}

func TestCommandHaltsWithoutConfirmation(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	c := &command{w: w}
	for range 2 { // repeating the command accepts nothing
		err := c.run(t.Context(), func() {})
		w.equal("exit code, restarted, leases", fmt.Sprint(model.CodeOf(err).Exit(), c.restarted, w.holders()),
			"5 [a] [deploy]")
		w.equal("hint", model.HintOf(err),
			"check that the bucket accepts uploads, then repeat the command with --accept-unconfirmed a")
	}
}

// TestSupersededCommandLeavesTheLease suspends one run in its command, until another run has taken over.
func TestSupersededCommandLeavesTheLease(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	c := &command{w: w}
	leaseOfSecond := "none"
	err := c.run(t.Context(), func() {
		first := w.snapshot().Probes().Leases[0].ID
		stamp := strings.Split(strings.SplitAfter(string(c.stored), `"at":"`)[1], `"`)[0]
		expired := time.Now().Add(-2 * time.Minute).UTC().Format(time.RFC3339)
		c.stored = []byte(strings.Replace(string(c.stored), stamp, expired, 1))
		ctx, interrupt := context.WithCancel(t.Context())
		w.equal("second run", c.run(ctx, interrupt, "a"), "a did not become healthy: context canceled")
		if leaseOfSecond = w.snapshot().Probes().Leases[0].ID; leaseOfSecond == first {
			t.Errorf("got the lease %s for both runs, want a new one", first)
		}
	})
	w.equal("first run", err, "rollout: another run has taken over")
	w.equal("leases", w.holders(), "[deploy]")
	w.equal("lease", w.snapshot().Probes().Leases[0].ID, leaseOfSecond)
}
