// Package probe asks the processes of a cluster what the rings do not say: their roles, settings and readiness, their
// HTTP ports, the leases, and the rings that are not gossiped.
package probe

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

const (
	// parallelProbes bounds the connections of a round, parallelForwards those through a platform.
	parallelProbes   = 128
	parallelForwards = 32
	// quickProbe bounds the probe of one process for display, patientProbe for a decision. A step of a round ends after
	// one and a half times as long, however many processes there are; the remaining ones are then unknown.
	quickProbe   = time.Second
	patientProbe = 5 * time.Second
	// probePause is the pause of a watch for each node that it probes.
	probePause = 30 * time.Millisecond
)

// Prober probes the processes of one cluster, and remembers the last round. It is safe for concurrent use.
type Prober struct {
	Net    *transport.Network
	Leases *leases.Finder
	// URLs are the base URLs from which the rings are read. With any, no gossip port is probed.
	URLs []string
	// Server is the etcd or Consul from which the rings are read, if any.
	Server *transport.KVServer
	// Pods describes the processes on a platform; nil without one.
	Pods func() []model.Pod
	// Refusal returns the last refusal of the guard on that platform; it is nil if the platform has no guards.
	Refusal func(context.Context) *model.Refusal
	// Handovers returns those of the guard; it may be nil.
	Handovers func(context.Context) []model.Handover
	// Guard returns the state of the guard; it may be nil.
	Guard func(context.Context) (*model.Guard, error)
	// Product, HTTPPort and HTTPPorts are what the user has stated, if anything.
	Product   string
	HTTPPort  int
	HTTPPorts []int
	// Flushed are the addresses of departed ingesters whose data, as the user has stated, queries find in the bucket.
	Flushed []string
	// AwaitRefusals takes a second reading of counters if a limit has ever refused writes.
	AwaitRefusals bool
	// Patient gives probes for display the time of those for a decision.
	Patient bool

	last atomic.Pointer[Findings]
	none Findings
}

// Findings are the result of a round of probes.
type Findings struct {
	model.Probes
	// External are the rings that are not gossiped.
	External []wire.Pair
	// histories are the past of the rings in etcd, by key. The next round continues them.
	histories map[string]ringHistory
	// samples are the last counters of distributors, by their URL. The next round compares its own with them.
	samples map[string]sample
	// work is the same for the processes that upload or merge blocks.
	work map[string]workSample
	// addresses are those to which distributors have written, by the key of the ring. The next round continues them.
	addresses map[string]addressBook
	// overridesAt is when Overrides was read.
	at, overridesAt time.Time
}

// Apply judges views again, with the findings and the nodes that could not be read.
func (f *Findings) Apply(failed map[string]model.Contact, views ...*model.Snapshot) []*model.Snapshot {
	return model.WithProbes(views, &f.Probes, failed, f.External)
}

// Last returns the findings of the last round; empty ones before the first.
func (pr *Prober) Last() *Findings { return cmp.Or(pr.last.Load(), &pr.none) }

// ForDisplay judges one view with the responses that come quickly. A repeated call uses recent ones again.
func (pr *Prober) ForDisplay(ctx context.Context, s *model.Snapshot, repeated bool) *model.Snapshot {
	f := pr.Last()
	if !repeated || time.Since(f.at) >= time.Duration(len(s.Nodes))*probePause {
		f = pr.probe(ctx, []*model.Snapshot{s}, nil, quickProbe)
	}
	return f.Apply(nil, s)[0]
}

// ForDecision probes all processes anew and waits longer for them. It skips the nodes that have just failed.
func (pr *Prober) ForDecision(ctx context.Context, s *source.Survey) *Findings {
	return pr.probe(ctx, s.Views, s.Contacts, patientProbe)
}

// probe reads role, settings, readiness and leases of all processes.
func (pr *Prober) probe(ctx context.Context, views []*model.Snapshot, failed map[string]model.Contact,
	timeout time.Duration) *Findings {
	if pr.Pods != nil || pr.Patient { // on a platform, each connection passes through its API server
		timeout = patientProbe
	}
	ctx, closeConnections := pr.Net.Reusing(ctx)
	defer closeConnections()
	r := &round{prober: pr, views: views, nodes: source.RunningNodes(views), route: routeTo(views),
		timeout: min(timeout, pr.Net.Timeout), retries: map[string]func(context.Context) bool{}}
	r.Failed, r.Stores, r.at = map[string]model.Contact{}, map[string]string{}, time.Now()
	if pr.Server != nil {
		r.route.network = r.route.network || pr.Pods != nil // the platform reaches its pods
		r.probeStore(ctx)
		r.probeExpected(ctx)
	} else {
		r.probeCluster(ctx, failed)
	}
	if !r.direct {
		clear(r.Failed)
	}
	slices.SortFunc(r.Processes, func(a, b *model.Process) int { return cmp.Compare(a.Name, b.Name) })
	var reading sync.WaitGroup // each of these steps writes other fields
	reading.Go(func() { r.readProgress(ctx) })
	reading.Go(func() { r.readTraffic(ctx) })
	reading.Go(func() { r.readOverrides(ctx) })
	reading.Go(func() { r.readLeases(ctx) })
	reading.Go(func() { r.readGuard(ctx) })
	reading.Wait()
	r.readDepartures(ctx)
	r.findVanished(ctx)
	found := r.Findings // a copy, which does not retain the views
	pr.keep(&found)
	return &found
}

// keep makes findings the last ones, unless a round that began later has ended in the meantime.
func (pr *Prober) keep(found *Findings) {
	for last := pr.last.Load(); last == nil || !last.at.After(found.at); last = pr.last.Load() {
		if pr.last.CompareAndSwap(last, found) {
			return
		}
	}
}
