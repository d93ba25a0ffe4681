package client_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestDrainOfOtherProducts drains an instance, takes that back unless it has left, and compares the requests that its
// process has received.
func TestDrainOfOtherProducts(t *testing.T) {
	const (
		settings = "ingester: {lifecycler: {id: NAME, ring: {replication_factor: 3, zone_awareness_enabled: false, " +
			"heartbeat_timeout: 7m}}}\nstore_gateway: {sharding_ring: {instance_id: NAME, replication_factor: 3}}\n"
		mimir    = "activity_tracker: {}\n"
		readOnly = "/ingester/prepare-instance-ring-downscale"
	)
	for name, c := range map[string]struct{ target, section, drain, undo, next string }{
		"loki": {"ingester", "schema_config: {}", "POST /ingester/prepare_shutdown", "DELETE /ingester/prepare_shutdown",
			"for 6m after its stop"},
		"mimir": {"ingester", mimir, "POST " + readOnly + ", POST /ingester/prepare-shutdown",
			"DELETE /ingester/prepare-shutdown, DELETE " + readOnly, "ingester-0 can stop now"},
		"mimir, read-only": {"ingester", mimir, "POST " + readOnly, "DELETE /ingester/prepare-shutdown, DELETE " + readOnly,
			"--leave makes it upload the rest"},
		"cortex, read-only": {"ingester", "blocks_storage: {}", "POST /ingester/mode?mode=READONLY",
			"POST /ingester/mode?mode=ACTIVE", "does not record since when it is read-only: stop it 3h30m after"},
		"store-gateway": {"store-gateway", mimir, "POST /store-gateway/prepare-shutdown",
			"DELETE /store-gateway/prepare-shutdown", "for 15m after its stop"},
		"cortex": {"ingester", "blocks_storage: {}", "POST /ingester/mode?mode=READONLY, POST /ingester/shutdown", "",
			"ingester-0 can stop now"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			id, key := c.target+"-0", ingester
			if c.target != "ingester" {
				key = "collectors/" + c.target
			}
			cluster := startTempo(t, settings+c.section, id, c.target+"-1", c.target+"-2", c.target+"-3")
			cluster.register(t, key, c.target, 4)
			var mu sync.Mutex
			var requests []string
			var ahead time.Duration
			handle := func(r *http.Request) {
				mu.Lock()
				defer mu.Unlock()
				if request := r.Method + " " + r.URL.RequestURI(); !strings.Contains(fmt.Sprint(requests), request) {
					requests = append(requests, request)
				}
				err := cluster.Put(key, clienttest.Edit(cluster.Ring(id, key), id, func(i *ring.Instance) {
					switch i.Timestamp++; {
					case r.URL.Path == readOnly:
						i.ReadOnly, i.ReadOnlyUpdatedTimestamp = r.Method == http.MethodPost, time.Now().Add(-13*time.Hour).Unix()
					case r.URL.RawQuery == "mode=READONLY":
						i.State = 5
					case r.URL.RawQuery == "mode=ACTIVE":
						i.State = ring.Active
					case strings.HasSuffix(r.URL.Path, "/shutdown"):
						i.State, i.Tokens = ring.Left, nil
						cluster.pages.Store(id+"/ready", "Some services are not Running:\nRunning: 5\nTerminated: 1")
					}
				}))
				if err != nil {
					t.Error(err)
				}
			}
			for request := range strings.SplitSeq(strings.TrimSuffix(c.drain+", "+c.undo, ", "), ", ") {
				path, _, _ := strings.Cut(strings.Fields(request)[1], "?")
				cluster.pages.Store(id+path, handle)
			}
			cfg := cluster.config()
			cfg.Now = func() time.Time { mu.Lock(); defer mu.Unlock(); return time.Now().Add(ahead) }
			cfg.HeartbeatTimeout = 24 * time.Hour
			cl := dial(t, cfg)
			if name == "cortex" { // it does not record since when it is read-only, so the handover does
				h := viewsOf(t, cl)[0].PlanHandovers(id, true)[0]
				for _, step := range []struct {
					ahead time.Duration
					want  model.HandoverStage
				}{{0, "draining"}, {0, "draining"}, {3 * time.Hour, "draining"}, {4 * time.Hour, "drained"}} {
					mu.Lock()
					ahead = step.ahead
					mu.Unlock()
					if must(t, cl.DrainHandover(t.Context(), viewsOf(t, cl), &h, nil)); h.Stage != step.want {
						t.Fatalf("after %s: got %s (%s), want %s", step.ahead, h.Stage, h.Waits, step.want)
					}
				}
				for _, want := range []bool{false, true} {
					if ready, err := cl.ExitHandover(t.Context(), viewsOf(t, cl), &h); ready != want || err != nil {
						t.Errorf("got ready %t (error: %v), want %t", ready, err, want)
					}
				}
				if got := strings.Join(requests, ", "); got != c.drain {
					t.Errorf("got %s, want %s", got, c.drain)
				}
				return
			}
			for n, want := range []string{c.drain, c.undo} {
				requests = nil
				req := client.InstanceDrainRequest{ID: id, Undo: n == 1, Leave: name == "mimir"}
				p, err := cl.PlanInstanceDrain(t.Context(), req)
				if want == "" {
					if hint := model.HintOf(err); model.CodeOf(err) != model.CodeNotFound || !strings.Contains(hint, "restart its") {
						t.Errorf("undo after it has left: got %v (%s), want not found with the remedy of a restart", err, hint)
					}
					break
				}
				must(t, err)
				res, err := cl.Apply(t.Context(), p, client.ApplyOptions{Every: time.Millisecond})
				must(t, err)
				next := []string{c.next, "receives writes"}[n]
				if got := strings.Join(requests, ", "); got != want || !strings.Contains(res.Job.Next, next) {
					t.Errorf("got %s and %q, want %s and %q", got, res.Job.Next, want, next)
				}
				if n == 1 || !strings.HasSuffix(name, "read-only") {
					continue
				}
				if want := name != "cortex, read-only"; res.Job.CanStop != want {
					t.Errorf("got CanStop %t, want %t", res.Job.CanStop, want)
				}
				p, err = cl.PlanInstanceDrain(t.Context(), req)
				if must(t, err); p.Danger == client.Moderate {
					t.Errorf("a repetition changes nothing, but got the danger %v, which asks for a confirmation", p.Danger)
				}
			}
		})
	}
}

// TestExitAsksOnce repeats the step as ringctl drain and rollout do, while the ring does not show its effect.
func TestExitAsksOnce(t *testing.T) {
	const id = "ingester-0"
	cluster := startTempo(t, "ingester: {lifecycler: {id: NAME}}\n", id)
	cluster.register(t, ingester, "ingester", 1)
	var requests atomic.Int32
	cluster.pages.Store(id+"/shutdown", func(*http.Request) { requests.Add(1) })
	cl := dial(t, cluster.config())
	h := viewsOf(t, cl)[0].PlanHandovers(id, true)[0]
	for range 3 {
		if ready, err := cl.ExitHandover(t.Context(), viewsOf(t, cl), &h); ready || err != nil {
			t.Fatalf("got ready %t (error: %v), want neither", ready, err)
		}
	}
	if got := requests.Load(); got != 1 {
		t.Errorf("got %d requests for a shutdown, want 1", got)
	}
}

// TestHandoverOfAPartition uses a new client for each step, so the handover alone has the progress.
func TestHandoverOfAPartition(t *testing.T) {
	c := startKafkaTempo(t, "")
	c.commit(t, 0)
	h := viewsOf(t, c.connect(t))[0].PlanHandovers("live-store-1", true)[0]
	check := func(when, want string) {
		t.Helper()
		got := fmt.Sprint(h.Stage, " ", c.Partitions("live-store-0", parts).Partitions[1].State.ShortName())
		if got != want {
			t.Fatalf("%s: got %s (%s), want %s", when, got, h.Waits, want)
		}
	}
	drain := func(after time.Duration, want string) {
		t.Helper()
		c.now = c.now.Add(after)
		cl := c.connect(t)
		must(t, cl.DrainHandover(t.Context(), viewsOf(t, cl), &h, []model.Handover{h}))
		check("after "+after.String(), want)
	}
	undo := func(want string) {
		t.Helper()
		c.now = c.now.Add(time.Second)
		cl := c.connect(t)
		_, err := cl.UndoHandover(t.Context(), viewsOf(t, cl), &h)
		must(t, err)
		check("undone", want)
	}
	drain(0, "draining INACTIVE")
	undo("draining ACTIVE")
	drain(time.Second, "draining INACTIVE")
	drain(lookback-time.Second, "draining INACTIVE")
	drain(2*time.Second, "drained DELETED")
	drained := h
	undo("exiting DELETED") // only a restart of its owner creates it again

	must(t, c.Kill("live-store-1"))
	c.servers["live-store-1"].Close()
	must(t, c.Put(stores, clienttest.Edit(c.Ring("live-store-0", stores), "live-store-1",
		func(i *ring.Instance) { i.State, i.Tokens, i.Timestamp = ring.Left, nil, i.Timestamp+1 })))
	for _, want := range []bool{false, true} { // its owner entry, and then nothing
		cl := c.connect(t)
		if done, err := cl.CleanHandover(t.Context(), viewsOf(t, cl), &drained); done != want || err != nil {
			t.Errorf("got done %t (error: %v), want %t", done, err, want)
		}
	}
}
