package probe

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// round probes each process of a cluster once.
type round struct {
	prober  *Prober
	views   []*model.Snapshot
	nodes   []model.Node // running in any view, one for each address
	route   route
	timeout time.Duration
	// retries probe the process at an address again, and report whether it has responded.
	retries map[string]func(context.Context) bool

	mu sync.Mutex // guards the fields below during a step
	Findings
	direct bool // a process has responded at its own address, so failures are not due to a tunnel
}

// probeCluster probes the named URLs, the gossip nodes, and the instances that are neither.
func (r *round) probeCluster(ctx context.Context, failed map[string]model.Contact) {
	for _, n := range r.nodes {
		r.retries[n.Addr] = func(ctx context.Context) bool { return r.probeNode(ctx, n) }
		if contact := failed[n.Addr]; contact == model.Refused || contact == model.Unanswered {
			r.Failed[n.Addr] = contact
		}
	}
	probeEach(ctx, r, r.prober.URLs, r.probeURL)
	probeEach(ctx, r, slices.DeleteFunc(slices.Clone(r.nodes), func(n model.Node) bool {
		return failed[n.Addr] != 0 || !r.route.reaches(transport.Host(n.Addr)) ||
			slices.ContainsFunc(r.Processes, func(p *model.Process) bool { return p.Node == n.Addr })
	}), func(ctx context.Context, n model.Node) { r.probeNode(ctx, n) })
	if len(r.Processes) == 0 {
		probeEach(ctx, r, r.views[:1], r.probeTunnel)
	}
	r.readExternalRings(ctx)
	probeEach(ctx, r, r.entriesWithoutProcess(), r.probeEntry)
	r.probeExpected(ctx)
	r.confirmSilence(ctx)
}

// probeEach is one step of a round: it probes all targets in parallel and within a bounded time.
func probeEach[T any](ctx context.Context, r *round, targets []T, probe func(context.Context, T)) {
	ctx, cancel := context.WithCancel(ctx) // not a deadline, which would count against the processes
	defer cancel()
	defer time.AfterFunc(r.timeout*3/2, cancel).Stop()
	var g errgroup.Group
	g.SetLimit(parallelProbes)
	if r.prober.Pods != nil {
		g.SetLimit(parallelForwards)
	}
	for _, target := range targets {
		g.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, r.timeout)
			defer cancel()
			probe(ctx, target)
			return nil
		})
	}
	_ = g.Wait() // probes record their failures
}

// add records a response. p is nil if the process has only shown that it runs.
func (r *round) add(p *model.Process, direct bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.direct = r.direct || direct
	if p != nil {
		r.Processes = append(r.Processes, p)
	}
}

// fail records an error at the address of a node or instance if it shows that the process is gone or hangs.
func (r *round) fail(addr string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case transport.TimedOut(err):
		r.Failed[addr] = model.Unanswered
	case transport.Refused(err):
		r.Failed[addr] = model.Refused
	}
}

// probeURL probes a process that the user has named.
func (r *round) probeURL(ctx context.Context, base string) {
	p, err := r.prober.readTempod(ctx, base)
	if err != nil {
		if p, err = r.prober.readProcess(ctx, base, nil); err != nil {
			return
		}
	}
	if i := slices.IndexFunc(r.nodes, func(n model.Node) bool { return isNode(p, &n) }); i >= 0 {
		setNode(p, &r.nodes[i])
	}
	r.add(p, false)
}

// probeNode probes the process of a gossip node, and reports whether the node has responded.
func (r *round) probeNode(ctx context.Context, n model.Node) bool {
	pr, overHTTP := r.prober, len(r.prober.URLs) > 0
	if !overHTTP && n.Instance != "" {
		report, err := pr.Net.DescribeNode(ctx, n.Addr, n.HTTPPort)
		if err != nil {
			r.fail(n.Addr, err)
			return false
		}
		r.add(setNode(processOf(report, tempodURL(&n, report.HTTPS)), &n), true)
		return true
	}
	if !overHTTP {
		if err := r.ping(ctx, n.Addr); err != nil {
			r.fail(n.Addr, err)
			return false
		}
		r.add(nil, true)
	}
	p, err := r.findProcess(ctx, &n)
	switch {
	case err == nil:
		r.add(setNode(p, &n), true)
	case overHTTP && transport.TimedOut(err): // a refusal may mean another port
		r.fail(n.Addr, err)
	}
	return err == nil || !overHTTP
}

// ping checks that a node responds, unless it has just sent its view.
func (r *round) ping(ctx context.Context, addr string) error {
	if slices.ContainsFunc(r.views, func(v *model.Snapshot) bool { return v.Addr == addr }) {
		return nil
	}
	return r.prober.Net.Gossip(r.timeout).Ping(ctx, addr)
}

// probeTunnel probes the one tempod that a tunnel to its gossip port reaches.
func (r *round) probeTunnel(ctx context.Context, v *model.Snapshot) {
	foreign := func(n model.Node) bool { return n.Instance == "" }
	if v.Mode == model.HTTP || len(r.nodes) == 0 || slices.ContainsFunc(r.nodes, foreign) {
		return
	}
	if report, err := r.prober.Net.CallNode(ctx, v.Addr, ringapi.NodeRequest{}); err == nil {
		p := processOf(report, "")
		p.Name = v.From
		r.add(p, false)
	}
}

// ringEntry is an instance whose process has not responded as a node.
type ringEntry struct {
	key, id, addr string
	gossiped      bool
	heartbeat     time.Time
}

// entriesWithoutProcess returns the instances that only their own address can tell more about: those of rings that are
// not gossiped, and over HTTP those at the host of a node.
func (r *round) entriesWithoutProcess() []ringEntry {
	s := r.views[0]
	if s.Mode != model.HTTP && len(r.Stores) == 0 {
		return nil
	}
	s = r.Apply(nil, s)[0]
	var out []ringEntry
	seen := map[[2]string]bool{}
	for i := range s.Rings {
		of := &s.Rings[i]
		gossiped := of.Store == "" && len(r.nodes) > 0
		for _, in := range of.Instances {
			host, entry := transport.Host(in.Addr), [2]string{in.ID, in.Addr}
			if in.Process() != nil || seen[entry] || !r.route.reaches(host) {
				continue
			}
			atHost := func(n model.Node) bool { return transport.Host(n.Addr) == host }
			if !gossiped || s.Mode == model.HTTP && slices.ContainsFunc(r.nodes, atHost) {
				seen[entry], out = true, append(out, ringEntry{of.Key, model.Raw(in.ID), in.Addr, gossiped, in.Heartbeat})
			}
		}
	}
	// The time of a step is limited, and thousands of dead entries must not use it up before the live ones.
	slices.SortStableFunc(out, func(a, b ringEntry) int { return b.heartbeat.Compare(a.heartbeat) })
	return out
}

// probeEntry checks that an instance accepts connections, and searches for its process unless that is a node.
func (r *round) probeEntry(ctx context.Context, e ringEntry) {
	conn, err := r.prober.Net.Dial(ctx, e.addr)
	if err == nil {
		_ = conn.Close() // nothing was sent
	}
	if !e.gossiped && !transport.TimedOut(err) {
		p, searchErr := r.findInstance(ctx, e)
		if searchErr == nil {
			r.add(p, true)
			return
		}
		if err == nil && transport.TimedOut(searchErr) {
			err = searchErr
		}
	}
	if transport.Port(e.addr) != 0 {
		r.fail(e.addr, err)
	}
}

func (r *round) readLeases(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	r.prober.Leases.Collect(ctx, r.nodes, &r.Probes)
}

// readGuard reads the state, the handovers and the last refusal of the platform's guard.
func (r *round) readGuard(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	if r.prober.Refusal != nil {
		r.Refusal = r.prober.Refusal(ctx)
	}
	if r.prober.Handovers != nil {
		r.Handovers = r.prober.Handovers(ctx)
	}
	if r.prober.Guard != nil {
		r.Guard, _ = r.prober.Guard(ctx) // it is only shown
	}
}
