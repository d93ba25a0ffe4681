package client

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/client/internal/ringhistory"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/ringapi"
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

// findings are the result of a round of probes.
type findings struct {
	model.Probes
	external []gossip.Pair // the rings that are not gossiped
	// histories are the past of the rings in etcd, by key. The next round continues them.
	histories map[string]ringhistory.History
	at        time.Time
}

func (f *findings) apply(failed map[string]model.Contact, views ...*model.Snapshot) []*model.Snapshot {
	return model.WithProbes(views, &f.Probes, failed, f.external)
}

// probed judges one view with the responses of all processes. A repeated call uses recent ones again.
func (c *Client) probed(ctx context.Context, s *model.Snapshot, repeated bool) *model.Snapshot {
	f := c.findings.Load()
	if !repeated || time.Since(f.at) >= time.Duration(len(s.Nodes))*probePause {
		f = c.probe(ctx, []*model.Snapshot{s}, nil, quickProbe)
	}
	return f.apply(nil, s)[0]
}

// probeRound probes each process of a cluster once.
type probeRound struct {
	client  *Client
	views   []*model.Snapshot
	nodes   []model.Node // running in any view, one for each address
	route   route
	timeout time.Duration

	mu sync.Mutex // guards the fields below during a step
	findings
	direct bool // a process has responded at its own address, so failures are not due to a tunnel
}

// probe reads role, settings, readiness and leases of all processes. It skips the nodes that have just failed.
func (c *Client) probe(ctx context.Context, views []*model.Snapshot, failed map[string]model.Contact, timeout time.Duration) *findings {
	if c.cfg.Platform != nil {
		timeout = patientProbe // each connection passes through its API server
	}
	r := &probeRound{client: c, views: views, nodes: runningNodes(views), route: routeTo(views), timeout: min(timeout, c.cfg.Timeout)}
	r.Failed, r.Stores, r.at = map[string]model.Contact{}, map[string]string{}, time.Now()
	if c.store != nil {
		r.probeStore(ctx)
	} else {
		r.probeCluster(ctx, failed)
	}
	if !r.direct {
		clear(r.Failed)
	}
	slices.SortFunc(r.Processes, func(a, b *model.Process) int { return cmp.Compare(a.Name, b.Name) })
	r.readLeases(ctx)
	r.readDepartures(ctx)
	found := r.findings // a copy, which does not retain the views
	c.findings.Store(&found)
	return &found
}

// probeCluster probes the named URLs, the gossip nodes, and the instances that are neither.
func (r *probeRound) probeCluster(ctx context.Context, failed map[string]model.Contact) {
	probeEach(ctx, r, r.client.cfg.HTTP, r.probeURL)
	probeEach(ctx, r, slices.DeleteFunc(slices.Clone(r.nodes), func(n model.Node) bool {
		return failed[n.Addr] != 0 || !r.route.reaches(hostOf(n.Addr)) ||
			slices.ContainsFunc(r.Processes, func(p *model.Process) bool { return p.Node == n.Addr })
	}), r.probeNode)
	if len(r.Processes) == 0 {
		probeEach(ctx, r, r.views[:1], r.probeTunnel)
	}
	r.readExternalRings(ctx)
	probeEach(ctx, r, r.entriesWithoutProcess(), r.probeEntry)
}

// probeEach is one step of a round: it probes all targets in parallel and within a bounded time.
func probeEach[T any](ctx context.Context, r *probeRound, targets []T, probe func(context.Context, T)) {
	ctx, cancel := context.WithCancel(ctx) // not a deadline, which would count against the processes
	defer cancel()
	defer time.AfterFunc(r.timeout*3/2, cancel).Stop()
	var g errgroup.Group
	g.SetLimit(parallelProbes)
	if r.client.cfg.Platform != nil {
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

// runningNodes returns the nodes that run according to any view. Of several at one address it keeps the first.
func runningNodes(views []*model.Snapshot) []model.Node {
	var out []model.Node
	seen := map[string]bool{}
	for _, v := range views {
		for _, n := range v.Nodes {
			if n.Running() && !seen[n.Addr] {
				seen[n.Addr], out = true, append(out, n)
			}
		}
	}
	return out
}

// add records a response. p is nil if the process has only shown that it runs.
func (r *probeRound) add(p *model.Process, direct bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.direct = r.direct || direct
	if p != nil {
		r.Processes = append(r.Processes, p)
	}
}

// fail records an error at the address of a node or instance if it shows that the process is gone or hangs.
func (r *probeRound) fail(addr string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case timedOut(err):
		r.Failed[addr] = model.Unanswered
	case refused(err):
		r.Failed[addr] = model.Refused
	}
}

func timedOut(err error) bool {
	var network net.Error
	return errors.Is(err, gossip.ErrTimeout) || errors.Is(err, context.DeadlineExceeded) ||
		errors.As(err, &network) && network.Timeout()
}

// probeURL probes a process that the user has named.
func (r *probeRound) probeURL(ctx context.Context, base string) {
	p, err := r.client.readTempod(ctx, base)
	if err != nil {
		if p, err = r.client.readProcess(ctx, base, nil); err != nil {
			return
		}
	}
	if i := slices.IndexFunc(r.nodes, func(n model.Node) bool { return isNode(p, &n) }); i >= 0 {
		setNode(p, &r.nodes[i])
	}
	r.add(p, false)
}

// probeNode probes the process of a gossip node.
func (r *probeRound) probeNode(ctx context.Context, n model.Node) {
	c, overHTTP := r.client, len(r.client.cfg.HTTP) > 0
	if !overHTTP && n.Instance != "" {
		report, err := c.callNode(ctx, n.Addr, ringapi.NodeRequest{})
		if err != nil {
			r.fail(n.Addr, err)
			return
		}
		r.add(setNode(processOf(report, tempodURL(&n, report.HTTPS)), &n), true)
		return
	}
	if !overHTTP {
		if err := r.ping(ctx, n.Addr); err != nil {
			r.fail(n.Addr, err)
			return
		}
		r.add(nil, true)
	}
	p, err := r.findProcess(ctx, &n)
	switch {
	case err == nil:
		r.add(setNode(p, &n), true)
	case overHTTP && timedOut(err): // a refusal may mean another port
		r.fail(n.Addr, err)
	}
}

// ping checks that a node responds, unless it has just sent its view.
func (r *probeRound) ping(ctx context.Context, addr string) error {
	if slices.ContainsFunc(r.views, func(v *model.Snapshot) bool { return v.Addr == addr }) {
		return nil
	}
	return r.client.dialer(r.timeout).Ping(ctx, addr)
}

// probeTunnel probes the one tempod that a tunnel to its gossip port reaches.
func (r *probeRound) probeTunnel(ctx context.Context, v *model.Snapshot) {
	foreign := func(n model.Node) bool { return n.Instance == "" }
	if v.Mode == model.HTTP || len(r.nodes) == 0 || slices.ContainsFunc(r.nodes, foreign) {
		return
	}
	if report, err := r.client.callNode(ctx, v.Addr, ringapi.NodeRequest{}); err == nil {
		p := processOf(report, "")
		p.Name = v.From
		r.add(p, false)
	}
}

// ringEntry is an instance whose process has not responded as a node.
type ringEntry struct {
	key, id, addr string
	gossiped      bool
}

// entriesWithoutProcess returns the instances that only their own address can tell more about: those of rings that are
// not gossiped, and over HTTP those at the host of a node.
func (r *probeRound) entriesWithoutProcess() []ringEntry {
	s := r.views[0]
	if s.Mode != model.HTTP && len(r.Stores) == 0 {
		return nil
	}
	s = r.apply(nil, s)[0]
	var out []ringEntry
	seen := map[[2]string]bool{}
	for i := range s.Rings {
		ring := &s.Rings[i]
		gossiped := ring.Store == "" && len(r.nodes) > 0
		for _, in := range ring.Instances {
			host, entry := hostOf(in.Addr), [2]string{in.ID, in.Addr}
			if in.Process() != nil || seen[entry] || !r.route.reaches(host) {
				continue
			}
			atHost := func(n model.Node) bool { return hostOf(n.Addr) == host }
			if !gossiped || s.Mode == model.HTTP && slices.ContainsFunc(r.nodes, atHost) {
				seen[entry], out = true, append(out, ringEntry{ring.Key, model.Raw(in.ID), in.Addr, gossiped})
			}
		}
	}
	return out
}

// probeEntry checks that an instance accepts connections, and searches for its process unless that is a node.
func (r *probeRound) probeEntry(ctx context.Context, e ringEntry) {
	conn, err := r.client.dial(ctx, e.addr)
	if err == nil {
		_ = conn.Close() // nothing was sent
	}
	if !e.gossiped && !timedOut(err) {
		p, searchErr := r.findInstance(ctx, e)
		if searchErr == nil {
			r.add(p, true)
			return
		}
		if err == nil && timedOut(searchErr) {
			err = searchErr
		}
	}
	if portOf(e.addr) != 0 {
		r.fail(e.addr, err)
	}
}
