package guard

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/stop"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// foreignWorld has ingesters of another product without zones, whose pods have no volume.
type foreignWorld struct {
	*world
	requests []string        // that change an ingester
	ingester string          // further settings
	uploaded map[string]bool // after the request for a shutdown
	metrics  string          // of each ingester; without them, it has no such page
	flushes  bool            // by its own setting
}

// newForeignWorld takes the settings that tell the product.
func newForeignWorld(t *testing.T, ingesters int, settings string) *foreignWorld {
	t.Parallel()
	w := &foreignWorld{world: &world{t: t, pods: podList{}, wanted: map[string]bool{}}, uploaded: map[string]bool{}}
	d := clienttest.Ring("ingester", ingesters, 8, time.Now())
	var names []string
	for i := range ingesters {
		names = append(names, fmt.Sprint("ingester-", i))
	}
	var err error
	w.cluster, err = clienttest.Start(t.Context(), clienttest.Config{Names: names, Foreign: true})
	w.must(err)
	t.Cleanup(func() { w.must(w.cluster.Close()) })
	cfg := client.Config{Platform: foreignPlatform{platform{w.world}}, HeartbeatTimeout: time.Hour}
	for _, name := range names {
		server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
			w.serve(out, r, name, settings)
		}))
		t.Cleanup(server.Close)
		addr := server.Listener.Addr().(*net.TCPAddr)
		cfg.HTTPPorts = append(cfg.HTTPPorts, addr.Port)
		clienttest.Edit(d, name, func(i *ring.Instance) { i.Addr = addr.String() })
		w.pods[name], w.wanted[name] = kube.PodState{Name: name, UID: "first-" + name, Gossips: true, Running: true}, true
	}
	w.must(w.cluster.Put(ringKey, d))
	w.client, err = client.New(cfg)
	w.must(err)
	w.scale(ingesters)
	return w
}

func (w *foreignWorld) serve(out http.ResponseWriter, r *http.Request, name, settings string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case r.Method != http.MethodGet:
		w.requests = append(w.requests, name+" "+r.Method+" "+r.URL.Path)
	case r.URL.Path == "/ready" && w.uploaded[name]:
		http.Error(out, "Some services are not Running:\nTerminated: 1", http.StatusServiceUnavailable)
	case r.URL.Path == "/metrics" && w.metrics != "":
		fmt.Fprint(out, w.metrics)
	case r.URL.Path == "/status/config":
		_, gossip, _ := net.SplitHostPort(w.cluster.Addr(name))
		_, port, _ := net.SplitHostPort(r.Host)
		fmt.Fprintf(out, "target: ingester\nserver: {grpc_listen_port: %s}\nmemberlist: {bind_port: %s}\n%s\ningester:\n%s"+
			"  flush_all_on_shutdown: %t\n  wal: {flush_on_shutdown: false}\n  lifecycler: {id: %s, "+
			"unregister_on_shutdown: false, ring: {replication_factor: 3, zone_awareness_enabled: false}}\n",
			port, gossip, settings, w.ingester, w.flushes, name)
	case r.URL.Path != "/ready":
		http.NotFound(out, r)
	}
}

type foreignPlatform struct{ platform }

func (p foreignPlatform) Pods() (pods []model.Pod) {
	p.change(func() {
		for name, pod := range p.pods {
			pods = append(pods, model.Pod{Name: name, Status: "Running", Mounts: &model.Mounts{},
				Lifecycle: &model.PodLifecycle{Grace: time.Minute, Liveness: p.liveness},
				Bookmark:  model.PodBookmark{Pod: name, UID: pod.UID, Version: "1"}})
		}
	})
	return pods
}

func (p foreignPlatform) PodEnd(context.Context, model.PodBookmark) (exit *model.PodExit, _ string, err error) {
	p.change(func() { exit, err = p.exit, p.exitError })
	return exit, "it was missed", err
}

func (p foreignPlatform) Handovers(context.Context) (all []model.Handover) {
	p.change(func() { all = slices.Clone(p.handovers) })
	return all
}

func (p foreignPlatform) Guard(context.Context) (g *model.Guard, _ error) {
	p.change(func() { g = new(p.state) })
	g.Namespace = p.Name()
	return g, nil
}

func (p foreignPlatform) UpdateLeases(_ context.Context, update func([]byte) ([]byte, error)) (err error) {
	p.change(func() {
		var next []byte
		if next, err = update(p.leases); next != nil {
			p.leases = next
		}
	})
	return err
}

// setState changes the entry of an ingester.
func (w *foreignWorld) setState(id string, state ring.State) {
	w.must(w.cluster.Put(ringKey, clienttest.Edit(w.cluster.Ring("ingester-0", ringKey), id, func(i *ring.Instance) {
		i.State, i.Tokens, i.Timestamp = state, []uint32{uint32(id[len(id)-1])}, i.Timestamp+1
	})))
}

// prepared returns the ingesters that would upload their data at their shutdown.
func (w *foreignWorld) prepared() []string {
	names := map[string]bool{}
	for _, request := range w.requests {
		name, rest, _ := strings.Cut(request, " ")
		if delete(names, name); rest == "POST /ingester/prepare_shutdown" {
			names[name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// resume wants a halt after the stop of a pod, and ends it. Ingesters without metrics cannot confirm their upload.
func (w *foreignWorld) resume(pod string) {
	w.t.Helper()
	w.equal("the halt is for", w.state.Unflushed, pod)
	w.must(Pause(w.t.Context(), w, ""))
}

// shows wants a text in ringctl status.
func (w *foreignWorld) shows(want string) {
	w.t.Helper()
	if got := strings.Join(document.Caveats(w.snapshot()), "\n"); !strings.Contains(got, want) {
		w.t.Errorf("status: got %q, want %q", got, want)
	}
}

// announces wants the gap of a pod that has not gone yet in an event and in ringctl status.
func (w *foreignWorld) announces(g *Guard, pod string) {
	w.t.Helper()
	if got, want := w.eventsOf(g), pod+" "+queriesIncomplete; !slices.Contains(got, want) {
		w.t.Errorf("got the events %q, want %q", got, want)
	}
	w.shows(", and queries may miss some of its data")
}

const (
	scaledDown       = "its StatefulSet was scaled down; "
	preparesShutdown = "schema_config: {}"
	shutsDownAtOnce  = "metrics_generator: {}"
)

func TestFlushBeforeAnEviction(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	flushing := Config{Enforce: true, Flushes: Enforcing}
	w.evict(w.guard(enforce), "ingester-0", "429", "would be lost", "--flushes=enforce")
	w.evict(w.guard(Config{Enforce: true, Flushes: Reporting}), "ingester-0", "429", "would upload the pod's data")
	got := w.post(w.guard(flushing), "5m", `"name": "ingester-0", "dryRun": true`)
	if !strings.Contains(got, "would let") {
		t.Errorf("dry run: got %q, want a yes", got)
	}
	w.equal("requests", w.requests, "[]")

	g := w.guard(flushing)
	w.evict(g, "ingester-0", "allowed", "queries may miss data of ingester-0 during its shutdown and for 6m")
	w.announces(g, "ingester-0")
	w.equal("requests", w.requests, "[ingester-0 POST /ingester/prepare_shutdown]")
	w.editPod("ingester-0", func(p *kube.PodState) { p.UID = "second" })
	w.poll(w.guard(flushing))
	w.shows("ingester-0 has stopped: queries may miss some of its data until 20")
	w.evict(w.guard(flushing), "ingester-1", "429", "ingester-0")

	w.elapse(time.Hour)
	w.poll(w.guard(flushing))
	w.equal("handovers", w.handovers, "[]")
	w.resume("ingester-0")
	w.evict(w.guard(flushing), "ingester-1", "allowed")
}

func TestGuardFinishesAShutdown(t *testing.T) {
	w := newForeignWorld(t, 3, shutsDownAtOnce)
	flushing := Config{Enforce: true, Deletions: Enforcing, Flushes: Enforcing}
	g := w.guard(flushing)
	w.remove(g, "ingester-2", "429 it is uploading its data, and stops afterwards; queries may miss")
	w.announces(g, "ingester-2") // it leaves the ring before it uploads
	w.setState("ingester-2", ring.Left)
	w.poll(w.guard(flushing))
	w.evict(w.guard(flushing), "ingester-2", "429 it is uploading its data") // although it is in no ring
	w.evict(w.guard(flushing), "ingester-1", "429 ring ingester")
	w.equal("deleted during the upload", w.deleted, "[]")

	w.change(func() { w.uploaded["ingester-2"] = true })
	w.poll(w.guard(flushing))
	w.equal("deleted", w.deleted, "[ingester-2]")
	w.equal("requests", w.requests, "[ingester-2 POST /shutdown]")
}

func TestShutdownIsRequestedOnce(t *testing.T) {
	w := newForeignWorld(t, 3, shutsDownAtOnce)
	flushing := Config{Enforce: true, Flushes: Enforcing}
	for range 2 { // the ring does not show the first request yet
		w.evict(w.guard(flushing), "ingester-2", "429 it is uploading its data")
		w.poll(w.guard(flushing))
	}
	w.equal("requests", w.requests, "[ingester-2 POST /shutdown]")

	w.elapse(model.ShutdownRetry) // the request was lost
	w.poll(w.guard(flushing))
	w.equal("leases after a minute", w.holders(), "[]")
	w.evict(w.guard(flushing), "ingester-2", "429 it still serves although it was told to shut down")
	w.elapse(firstLease)
	w.evict(w.guard(flushing), "ingester-2", "429 it is uploading its data")
	w.equal("requests after the turn of others", w.requests, "[ingester-2 POST /shutdown ingester-2 POST /shutdown]")
}

func TestScaleDownInTurn(t *testing.T) {
	w := newForeignWorld(t, 5, preparesShutdown)
	draining := Config{Enforce: true, ScaleDowns: Enforcing}
	w.scale(3)
	w.remove(w.guard(Config{Enforce: true, ScaleDowns: Reporting}), "ingester-4", "allowed; ringctl guard would refuse")
	w.poll(w.guard(Config{Enforce: true, ScaleDowns: Reporting}))
	w.equal("handovers of a guard that reports", w.handovers, "[]")
	w.remove(w.guard(draining), "ingester-0", "allowed") // that is for --deletions
	w.remove(w.guard(draining), "ingester-4", "429 its StatefulSet was scaled down")

	w.poll(w.guard(draining))
	w.equal("deleted", w.deleted, "[ingester-4]")
	w.equal("prepared", w.prepared(), "[ingester-3 ingester-4]")
	w.remove(w.guard(draining), "ingester-3",
		"429 "+scaledDown+"the guard drains it, and then deletes it: it follows ingester-4")
	w.change(func() { delete(w.pods, "ingester-4") })
	w.poll(w.guard(draining))
	w.resume("ingester-4")
	w.poll(w.guard(draining))
	w.shows("ingester-3 is scaled down: it follows ingester-4")

	w.elapse(time.Hour)
	w.poll(w.guard(draining))
	w.shows("ingester-4 has stopped: forget ingester-4: heartbeat: it is alive") // its entry is still there
	w.setState("ingester-4", ring.Left)
	w.scale(4)
	g := w.guard(draining)
	w.poll(g)
	w.elapse(time.Minute)
	w.poll(g)
	w.equal("prepared", w.prepared(), "[ingester-4]")
	w.equal("handovers", w.handovers, "[]")
	w.equal("deleted", w.deleted, "[ingester-4]")
	if got := fmt.Sprint(w.eventsOf(g)); !strings.Contains(got, "ingester-3 ScaleDownUndone") {
		t.Errorf("got the events %s, want that of the undone scale-down", got)
	}
}

func TestGapOfADeletionPastTheGuard(t *testing.T) {
	w := newForeignWorld(t, 4, preparesShutdown)
	g := w.guard(Config{Enforce: true, ScaleDowns: Enforcing})
	w.scale(3)
	w.state.PausedBy = "user"
	w.must(g.Poll(t.Context()))
	w.editPod("ingester-3", func(p *kube.PodState) { p.Terminating = true })
	w.poll(g)
	w.announces(g, "ingester-3")
}

// stuckHandovers ignores the end of a request, as a call does that waits for the lock of a slower one.
type stuckHandovers struct{ *world }

func (s stuckHandovers) UpdateHandovers(context.Context, func([]model.Handover) []model.Handover) error {
	<-s.t.Context().Done()
	return s.t.Context().Err()
}

func TestResponseDoesNotWaitForAStuckCall(t *testing.T) {
	w := newWorld(t, 3)
	g := w.guard(Config{Enforce: true, Flushes: Enforcing})
	g.cfg.Kubernetes = stuckHandovers{w}
	w.equal("response", w.post(g, "50ms", `"name": "ingester-1"`),
		"429 the rings could not be checked: no result within the timeout of the webhook")
}

func TestScaleDownKeepsTheReplicationFactor(t *testing.T) {
	w := newForeignWorld(t, 3, preparesShutdown)
	g := w.guard(Config{Enforce: true, ScaleDowns: Enforcing})
	w.scale(2)
	w.poll(g)
	w.remove(g, "ingester-2", "429 "+scaledDown+"the guard drains it, and then deletes it: new data would have fewer")
	w.setState("ingester-2", ring.Left) // its process restarts
	w.remove(g, "ingester-2", "429 its process does not serve")
	w.change(func() { w.replicas = nil }) // helm uninstall
	w.remove(g, "ingester-2", "allowed")
	w.equal("prepared", w.prepared(), "[ingester-2]")
}

func TestScaleDownIsUndone(t *testing.T) {
	for name, undo := range map[string]func(*world) Config{
		"more replicas": func(w *world) Config { w.scale(4); return Config{Enforce: true, ScaleDowns: Enforcing} },
		"turned off":    func(w *world) Config { w.scale(4); return enforce },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 4)
			w.cluster.Describe(func(_ string, n *ringapi.Node) { n.Ingesters = &ringapi.IngesterView{} })
			var err error
			w.client, err = client.New(client.Config{Platform: foreignPlatform{platform{w}}, HeartbeatTimeout: time.Hour})
			w.must(err)
			readOnly := func() bool { return w.cluster.Ring("ingester-0", ringKey).Instances["ingester-3"].ReadOnly }
			w.scale(3)
			w.poll(w.guard(Config{Enforce: true, ScaleDowns: Enforcing}))
			w.equal("read-only in the drain", readOnly(), "true")
			w.poll(w.guard(undo(w)))
			w.elapse(time.Minute)
			w.poll(w.guard(undo(w)))
			w.equal("read-only, handovers and deleted pods", fmt.Sprint(readOnly(), w.handovers, w.deleted), "false [] []")
		})
	}
}

func TestOlderStateDoesNotHideAnExit(t *testing.T) {
	w := newWorld(t, 3)
	g, older := w.guard(enforce), []model.Handover{{ID: "ingester-0", Stage: model.HandoverDrained}}
	w.must(g.store(t.Context(), nil, []model.Handover{{ID: "ingester-0", Stage: model.HandoverExiting}}))
	w.equal("store", g.store(t.Context(), nil, older), stop.ErrConflict.Error())
	w.equal("drop", g.store(t.Context(), older, nil), stop.ErrConflict.Error())
	w.equal("stage", w.handovers[0].Stage, "exiting")
}

// TestHandoversOfAnEarlierRelease has the annotation as 92a4d54e writes it.
func TestHandoversOfAnEarlierRelease(t *testing.T) {
	for _, stage := range []string{"draining", "drained", "prepared", "exiting"} {
		t.Run(stage, func(t *testing.T) {
			w := newForeignWorld(t, 4, preparesShutdown)
			w.scale(3)
			w.must(json.Unmarshal(fmt.Appendf(nil, `[{"ring":"collectors/ring","id":"ingester-3","addr":%q,"product":"loki",
				"pod":"ingester-3","uid":"first-ingester-3","final":true,"flush":true,"gapSeconds":360,"stage":%q,
				"at":"2026-12-01T10:00:00Z"}]`, w.cluster.Ring("ingester-0", ringKey).Instances["ingester-3"].Addr, stage),
				&w.handovers))
			w.poll(w.guard(everything))
			w.equal("prepared, deleted, handovers", fmt.Sprint(w.prepared(), w.deleted, len(w.handovers)),
				"[ingester-3] [ingester-3] 1")
		})
	}
}

func TestDataOnTheDiskOfAPod(t *testing.T) {
	w := newForeignWorld(t, 4, preparesShutdown)
	g := w.guard(everything)
	for _, short := range []string{`"object": {"deleteOptions": {"gracePeriodSeconds": 5}}`,
		`"operation": "DELETE", "options": {"gracePeriodSeconds": 5}`} {
		got, _, _ := strings.Cut(w.post(g, "5m", `"name": "ingester-0", `+short), ";")
		w.equal(short, got, "429 a grace period of 5s may cut off the upload of the recent data of ingester-0")
	}
	w.editPod("ingester-3", func(p *kube.PodState) { p.Running, p.Restarting = false, true })
	w.evict(g, "ingester-3", "429 its process does not serve", "ringctl/guard=off")
	w.scale(3)
	w.remove(g, "ingester-3", "429 its process does not serve")
	w.poll(g)
	w.equal("deleted", w.deleted, "[]")
}

func TestExitThatCannotBePrepared(t *testing.T) {
	w := newForeignWorld(t, 4, preparesShutdown)
	w.ingester = "  shutdown_marker_path: ''\n"
	w.scale(3)
	w.poll(w.guard(everything))
	w.shows("0 of 1 pod, end unknown: ingester-3: ingester-3 cannot be told to upload its data, because ingester.shut")
	w.equal("requests, leases and deletions", fmt.Sprint(w.requests, w.holders(), w.deleted), "[] [] []")
}
