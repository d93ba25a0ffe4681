package guard

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

const ringKey = "collectors/ring"

// world is a gossip cluster of ingesters in zones a, b and c, in turn, and the namespace with their pods.
type world struct {
	t       testing.TB
	cluster *clienttest.Cluster
	client  *client.Client

	mu            sync.Mutex
	pods          podList
	wanted        map[string]bool // by a StatefulSet
	notReady      map[string]bool
	sets          map[string]kube.StatefulSet
	state         model.Guard
	off, operator bool
	evicted       []string
	events        []string
	refusal       model.Refusal
	replicas      *kube.Ordinals // of the ingesters; nil if their StatefulSet is deleted
	handovers     []model.Handover
	deleted       []string
	leases        []byte // if the platform stores them
	liveness      time.Duration
	exit          *model.PodExit // of each pod that has gone
	exitError     error
}

func newWorld(t *testing.T, ingesters int) *world {
	t.Parallel()
	return startWorld(t, ingesters, 8)
}

func startWorld(t testing.TB, ingesters, tokens int) *world {
	w := &world{t: t, pods: podList{"grafana": {Name: "grafana", Running: true}},
		wanted: map[string]bool{}, notReady: map[string]bool{}}
	var names []string
	for i := range ingesters {
		name := fmt.Sprint("ingester-", i)
		names, w.wanted[name] = append(names, name), true
		w.pods[name] = kube.PodState{Name: name, UID: fmt.Sprint("first", i), Gossips: true, Running: true}
	}
	w.replicas = &kube.Ordinals{Count: ingesters}
	var err error
	w.cluster, err = clienttest.Start(t.Context(), clienttest.Config{Names: names, Star: ingesters > 9})
	w.must(err)
	t.Cleanup(func() { w.must(w.cluster.Close()) })
	w.cluster.Describe(func(name string, n *ringapi.Node) {
		w.mu.Lock()
		defer w.mu.Unlock()
		n.Product = "tempod"
		if w.notReady[name] {
			n.NotReady = "starting"
		}
	})
	w.must(w.cluster.Put(ringKey, clienttest.Ring("ingester", ingesters, tokens, time.Now(), "a", "b", "c")))
	w.client, err = client.New(client.Config{Seeds: w.cluster.Seeds(), HeartbeatTimeout: time.Hour})
	w.must(err)
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) equal(what string, got any, want string) {
	w.t.Helper()
	if fmt.Sprint(got) != want {
		w.t.Errorf("%s: got %v, want %s", what, got, want)
	}
}

// guard starts a replica. Config needs only what a user sets.
func (w *world) guard(cfg Config) *Guard {
	cfg.Kubernetes, cfg.Name, cfg.Log = w, "guard", slog.New(slog.NewTextHandler(w.t.Output(), nil))
	if cfg.Connect == nil {
		cfg.Connect = func(context.Context) (*client.Client, error) { return w.client, nil }
	}
	g := New(cfg)
	w.t.Cleanup(g.record.sending.Wait)
	return g
}

func (w *world) change(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *world) editPod(name string, edit func(*kube.PodState)) {
	w.change(func() {
		pod := w.pods[name]
		pod.Name = name
		edit(&pod)
		w.pods[name] = pod
	})
}

// addDead adds an entry to zone a whose process ended some time ago.
func (w *world) addDead(id string, age time.Duration) {
	d := ring.NewDesc()
	d.Instances[id] = ring.Instance{ID: id, Addr: "127.0.0.1:0", Zone: "a", State: ring.Active,
		Tokens: []uint32{uint32(id[len(id)-1])}, Timestamp: time.Now().Add(-age).Unix()}
	w.must(w.cluster.Put(ringKey, d))
}

func (w *world) Name() string { return "traces" }

func (w *world) ListPods(context.Context, time.Duration) (pods []kube.PodState, _ error) {
	w.change(func() { pods = slices.Collect(maps.Values(w.pods)) })
	return pods, nil
}

func (w *world) Recreates(_ context.Context, pod string) (wanted bool, _ error) {
	w.change(func() { wanted = w.wanted[pod] })
	return wanted, nil
}

func (w *world) StatefulSets(context.Context, time.Duration, ...string) (map[string]kube.StatefulSet, error) {
	sets := map[string]kube.StatefulSet{}
	w.change(func() {
		if maps.Copy(sets, w.sets); w.replicas != nil {
			set := sets["ingester"]
			set.Wanted, set.Updated = *w.replicas, *w.replicas
			sets["ingester"] = set
		}
	})
	return sets, nil
}

// scale makes all ingesters pods of a StatefulSet that wants some of them.
func (w *world) scale(replicas int) {
	w.change(func() {
		w.replicas = &kube.Ordinals{Count: replicas}
		for name := range w.wanted {
			w.wanted[name] = w.replicas.Has(name)
			if pod, exists := w.pods[name]; exists {
				pod.Set = "ingester"
				w.pods[name] = pod
			}
		}
	})
}

func (w *world) Delete(_ context.Context, pod kube.PodState) error {
	w.editPod(pod.Name, func(p *kube.PodState) { p.Terminating = true })
	w.change(func() { w.deleted = append(w.deleted, pod.Name) })
	return nil
}

func (w *world) UpdateHandovers(_ context.Context, update func([]model.Handover) []model.Handover) error {
	w.change(func() { w.handovers = slices.Clone(update(slices.Clone(w.handovers))) })
	return nil
}

func (w *world) HasRolloutOperator(context.Context) (bool, error) { return w.operator, nil }
func (w *world) GuardOff(context.Context) (bool, error)           { return w.off, nil }
func (*world) Watch(context.Context, func())                      {}

func (w *world) UpdateGuard(_ context.Context, update func(*model.Guard)) error {
	w.change(func() { update(&w.state) })
	return nil
}

func (w *world) Evict(_ context.Context, pod kube.PodState) error {
	w.editPod(pod.Name, func(p *kube.PodState) { p.Terminating = true })
	w.change(func() { w.evicted = append(w.evicted, pod.Name) })
	return nil
}

func (w *world) Record(_ context.Context, e kube.PodEvent) error {
	w.change(func() { w.events = append(w.events, e.Pod+" "+e.Reason) })
	return nil
}

func (w *world) StoreRefusal(_ context.Context, r model.Refusal) error {
	w.change(func() { w.refusal = r })
	return nil
}

// platform shows the last refusal to a client.
type platform struct{ *world }

func (p platform) Seeds(context.Context) ([]string, error) { return p.cluster.Seeds(), nil }
func (platform) Pods() []model.Pod                         { return nil }

func (platform) Log(context.Context, string, int, bool) ([]string, error) { return nil, nil }

func (platform) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}

func (p platform) LastRefusal(context.Context) (r *model.Refusal) {
	p.change(func() { r = new(p.refusal) })
	return r
}

func (w *world) eventsOf(g *Guard) []string {
	g.record.sending.Wait()
	return slices.Sorted(slices.Values(w.events))
}

func (w *world) snapshot() *model.Snapshot {
	views, err := w.client.Views(w.t.Context())
	w.must(err)
	return views[0]
}

// holders returns the holders of all leases, sorted.
func (w *world) holders() (out []string) {
	for _, l := range w.snapshot().Probes().Leases {
		out = append(out, l.Holder)
	}
	slices.Sort(out)
	return out
}

// Poll is one round of Run.
func (g *Guard) Poll(ctx context.Context) error {
	s, err := g.poll(ctx)
	if err != nil {
		return err
	}
	return g.advance(ctx, s)
}

// elapse moves the times of all handovers into the past.
func (w *world) elapse(d time.Duration) {
	w.change(func() {
		for i := range w.handovers {
			for _, at := range []*time.Time{&w.handovers[i].Asked, &w.handovers[i].Until} {
				if !at.IsZero() {
					*at = at.Add(-d)
				}
			}
		}
	})
}

// poll polls twice, because a poll leaves new leases alone.
func (w *world) poll(g *Guard) {
	w.t.Helper()
	w.must(g.Poll(w.t.Context()))
	w.must(g.Poll(w.t.Context()))
}

// post sends a review, and returns "allowed" or the status, followed by the warnings.
func (w *world) post(g *Guard, timeout, fields string) string {
	body := `{"request": {"uid": "7", "namespace": "traces", "subResource": "eviction", ` + fields + `}}`
	recorder := httptest.NewRecorder()
	g.ServeHTTP(recorder, httptest.NewRequest(http.MethodPost, "/?timeout="+timeout, strings.NewReader(body)))
	var out review
	if err := json.Unmarshal(recorder.Body.Bytes(), &out); err != nil || out.Response.UID != "7" {
		return fmt.Sprint("HTTP ", recorder.Code, " ", recorder.Body)
	}
	result := "allowed"
	if !out.Response.Allowed {
		result = fmt.Sprint(out.Response.Status.Code, " ", out.Response.Status.Message)
	}
	return strings.Join(append([]string{result}, out.Response.Warnings...), "; ")
}

// remove is evict for a deletion.
func (w *world) remove(g *Guard, pod, want string) {
	w.t.Helper()
	got := w.post(g, "5m", `"operation": "DELETE", "subResource": "", "name": "`+pod+`"`)
	if !strings.HasPrefix(got, want) || (want == "allowed" && got != want) {
		w.t.Errorf("delete %s: got %q, want %q", pod, got, want)
	}
}

// evict wants a response that starts with the first text and contains the others.
func (w *world) evict(g *Guard, pod string, want ...string) {
	w.t.Helper()
	got := w.post(g, "5m", `"name": "`+pod+`"`)
	lacks := func(text string) bool { return !strings.Contains(got, text) }
	if !strings.HasPrefix(got, want[0]) || slices.ContainsFunc(want, lacks) {
		w.t.Errorf("evict %s: got %q, want %q", pod, got, want)
	}
}
