// Package guard answers the requests of Kubernetes to evict or delete a pod with [model.CanStop].
//
// Start with [New]. [Guard.Decide] judges one request, and [Guard.Run] keeps the leases, replaces outdated pods,
// carries out scale-downs and forgets dead instances. Both only observe the namespace (scene.go) and do what package
// stop returns (pass.go). A guard remembers nothing that safety depends on: each lease and each handover names its pod,
// so any replica continues the work of one that was killed.
package guard

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// Namespace has what an observation reads. *kube.Cluster implements it.
type Namespace interface {
	ListPods(ctx context.Context, maxAge time.Duration) ([]kube.PodState, error)
	StatefulSets(ctx context.Context, maxAge time.Duration, names ...string) (map[string]kube.StatefulSet, error)
	HasRolloutOperator(ctx context.Context) (bool, error)
	GuardOff(ctx context.Context) (bool, error)
	UpdateGuard(ctx context.Context, update func(*model.Guard)) error
	UpdateHandovers(ctx context.Context, update func([]model.Handover) []model.Handover) error
}

// Kubernetes is the namespace of the guard. *kube.Inside implements it.
type Kubernetes interface {
	Namespace
	// Name returns the name of the namespace.
	Name() string
	Watch(ctx context.Context, changed func())
	Recreates(ctx context.Context, pod string) (bool, error)
	Delete(ctx context.Context, pod kube.PodState) error
	Evict(ctx context.Context, pod kube.PodState) error
	Record(ctx context.Context, e kube.PodEvent) error
	StoreRefusal(ctx context.Context, r model.Refusal) error
}

// Mode selects whether a guard ignores, reports or enforces in one of its optional tasks. The zero value ignores.
type Mode string

// Enforcing needs [Config.Enforce].
const (
	Ignoring  Mode = "ignore"
	Reporting Mode = "report"
	Enforcing Mode = "enforce"
)

func (m Mode) on() bool { return m == Reporting || m == Enforcing }

// Config describes a guard.
type Config struct {
	Kubernetes Kubernetes
	// Connect returns a client. It is called again after a failed read, because the guard may start before the cluster.
	Connect func(context.Context) (*client.Client, error)
	// RingsInStore is true if the rings are in etcd or Consul, so that a pod without a gossip port may be in one.
	RingsInStore bool
	// Name starts the holders of the guard's leases. All replicas have the same one.
	Name string
	// Enforce refuses evictions, takes leases and forgets instances. Without it, the guard only reports.
	Enforce bool
	// Deletions judges the deletion of a pod like its eviction. Rollouts replaces the outdated pods of StatefulSets with
	// the update strategy OnDelete.
	Deletions, Rollouts Mode
	// ScaleDowns drains the pods that a StatefulSet no longer wants. Flushes lets a pod that returns without its disk
	// upload its data first, and keeps its lease until queries find that.
	ScaleDowns, Flushes Mode
	// Strict is that of a [model.StopRequest].
	Strict bool
	// ForgetAfter is the heartbeat age from which an instance without a pod is forgotten; zero is never.
	ForgetAfter time.Duration
	// ForgetMax is the number of dead instances above which none is forgotten.
	ForgetMax int
	// Log receives one line for each decision.
	Log *slog.Logger
}

// Tasks returns the modes of the optional tasks by the names of their flags.
func (c *Config) Tasks() map[string]*Mode {
	return map[string]*Mode{"deletions": &c.Deletions, "rollouts": &c.Rollouts, "scale-downs": &c.ScaleDowns,
		"flushes": &c.Flushes}
}

// Guard decides about evictions. Its methods are safe for concurrent use, except that polls must not overlap.
type Guard struct {
	cfg   Config
	pods  sharedRead[podList]
	rings sharedRead[*rings]
	// client belongs to the read of the rings that is running.
	client *client.Client
	// granting admits one eviction at a time to the store of leases.
	granting chan struct{}
	// grants counts the leases that this replica has taken and kept. latest, which granting protects, are all leases
	// at the last of these grants.
	grants atomic.Int64
	latest []model.Lease
	// woken makes the poll continue.
	woken chan struct{}
	// polled are the IDs of the guard's leases at the previous poll.
	polled map[string]bool
	// busy is true if a step may be due before the next idle poll.
	busy atomic.Bool
	// By the UID of a pod, told has the time of its last preparation, and asked the refused deletions of a controller.
	told, asked sync.Map
	record      *recorder

	mu   sync.Mutex
	last *rings // of the latest poll; nil if that failed
}

// New returns a guard. It does not connect.
func New(cfg Config) *Guard {
	g := &Guard{cfg: cfg, granting: make(chan struct{}, 1), woken: make(chan struct{}, 1), record: newRecorder(cfg)}
	g.pods.read = g.readPods
	g.rings.read = g.readRings
	return g
}

// handsOver reports whether the guard may start handovers, and therefore delete pods.
func (g *Guard) handsOver() bool { return g.cfg.ScaleDowns == Enforcing || g.cfg.Flushes == Enforcing }

func (g *Guard) observe(ctx context.Context) (*scene, error) {
	return observe(ctx, &g.cfg, g.cfg.Kubernetes, g.rings.get)
}

func (g *Guard) readPods(ctx context.Context) (podList, error) {
	return podsOf(ctx, g.cfg.Kubernetes, 0)
}

func (g *Guard) readRings(ctx context.Context) (*rings, error) {
	if g.client == nil {
		connected, err := g.cfg.Connect(ctx)
		if err != nil {
			return nil, err
		}
		g.client = connected
	}
	grants := g.grants.Load()
	views, err := g.client.Views(ctx)
	if len(views) == 0 {
		g.client = nil
		return nil, err
	}
	r := newRings(g.client, views)
	r.unreachable = err
	r.grants = grants
	return r, nil
}

// Views returns the views of the latest poll as [client.Client.Views] does; none if that poll failed.
func (g *Guard) Views(context.Context) ([]*model.Snapshot, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.last == nil {
		return nil, errNoPoll
	}
	return g.last.views, g.last.unreachable
}
