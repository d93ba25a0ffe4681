package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
)

// UnreachableError is returned by [Client.Views] together with the other views when some nodes could not be read.
type UnreachableError struct {
	// Nodes maps the name (or address) of a node to the reason.
	Nodes map[string]error
}

// Error returns the number of nodes and the first reason.
func (u *UnreachableError) Error() string {
	names := u.Names()
	return fmt.Sprintf("cannot read %s: %s: %v", model.Plural(len(names), "node"), names[0], u.Nodes[names[0]])
}

// Names returns the unreachable nodes, sorted.
func (u *UnreachableError) Names() []string {
	return slices.Sorted(maps.Keys(u.Nodes))
}

// Views reads every running node that the first seed lists, and the other seeds, and sorts the snapshots by node. If some
// nodes cannot be read, it returns the other views together with an *[UnreachableError]; if none can, the error has
// [model.CodeNoView].
func (c *Client) Views(ctx context.Context) ([]*model.Snapshot, error) {
	return c.ViewsReusing(ctx, nil)
}

// ViewsReusing is [Client.Views] with an earlier snapshot of the cluster, see [model.Options.Previous].
func (c *Client) ViewsReusing(ctx context.Context, before *model.Snapshot) ([]*model.Snapshot, error) {
	if len(c.cfg.HTTP) > 0 {
		return c.httpViews(ctx)
	}
	all := func(addrs []string) []string { return addrs }
	found, err := c.survey(ctx, all, func(v *gossip.View, first *model.Snapshot) *model.Snapshot {
		if before != nil {
			first = before
		}
		return c.build(v, model.Observe, first)
	})
	if err != nil {
		return nil, err
	}
	c.addProbes(ctx, found)
	if len(found.failed) == 0 {
		return found.views, nil
	}
	return found.views, &UnreachableError{Nodes: found.failed}
}

// addProbes judges the views of a survey again, with its failures and the responses of all processes.
func (c *Client) addProbes(ctx context.Context, found *surveyResult) {
	contacts := found.contacts()
	found.views = c.probe(ctx, found.views, contacts, patientProbe).apply(contacts, found.views...)
}

// surveyResult holds the views of the nodes, sorted by node, and why others could not be read, by name and by address.
type surveyResult struct {
	views    []*model.Snapshot
	failed   map[string]error
	failedAt map[string]error
}

// contacts classifies why nodes could not be read, by address. If no node responded at its advertised address, as through a
// tunnel, the errors say nothing about the nodes.
func (r *surveyResult) contacts() map[string]model.Contact {
	direct := slices.ContainsFunc(r.views, func(v *model.Snapshot) bool {
		return slices.ContainsFunc(v.Nodes, func(n model.Node) bool { return n.Addr == v.Addr })
	})
	out := make(map[string]model.Contact, len(r.failedAt))
	for addr, err := range r.failedAt {
		switch {
		case !direct:
			out[addr] = model.NoRoute
		case refused(err):
			out[addr] = model.Refused
		default:
			out[addr] = model.Unanswered
		}
	}
	return out
}

// refused reports whether no process listens at an address.
func refused(err error) bool {
	const windowsRefused = syscall.Errno(10061) // WSAECONNREFUSED
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, windowsRefused)
}

// survey reads the chosen nodes of all that the seeds list. build turns each view into a snapshot on arrival, so that few
// views are in memory at a time; it receives the first snapshot, or nil for the first. The snapshots are sorted by node.
func (c *Client) survey(ctx context.Context, choose func([]string) []string, build func(v *gossip.View, first *model.Snapshot) *model.Snapshot) (*surveyResult, error) {
	seeds, err := c.seeds(ctx)
	if err != nil {
		return nil, err
	}
	p, err := c.firstView(ctx, seeds)
	if err != nil {
		return nil, err
	}
	r := &surveyRun{client: c, build: build, failed: map[string]error{}}
	first := r.finish(p)
	r.first = first.snapshot
	asked := &nodeSet{names: map[string]string{}}
	r.pullAll(ctx, choose(asked.addAlive(first.view)), first)
	// A seed that the first view does not list is behind a tunnel or in another island. With several seeds, or if nodes
	// cannot be reached at their own address, it is read as well, and so are the nodes it lists.
	for _, s := range seeds {
		if asked.contains(s) || len(r.failed) == 0 && len(seeds) == 1 && len(r.views) > 0 {
			continue
		}
		a := first
		if s != first.view.From {
			p := c.pull(ctx, s, c.cfg.Timeout)
			if p.err != nil {
				r.failed[s] = p.err
				continue
			}
			a = r.finish(p)
		}
		asked.names[s] = s
		r.views = append(r.views, a)
		r.pullAll(ctx, choose(asked.addAlive(a.view)), a)
	}
	out := &surveyResult{failed: map[string]error{}, failedAt: map[string]error{}}
	for addr, err := range r.failed {
		switch {
		case !asked.restarted(addr, refused(err), r.views):
			out.failed[cmp.Or(asked.names[addr], addr)], out.failedAt[addr] = err, err
		case refused(err):
			out.failedAt[addr] = err
		}
	}
	if len(r.views) == 0 {
		return nil, c.noViewError(&UnreachableError{Nodes: out.failed})
	}
	for _, a := range r.views {
		out.views = append(out.views, a.snapshot)
	}
	slices.SortFunc(out.views, func(a, b *model.Snapshot) int { return strings.Compare(a.From, b.From) })
	return out, nil
}

// nodeSet holds the names of the nodes read so far, by address.
type nodeSet struct{ names map[string]string }

func (c *nodeSet) contains(addr string) bool { return c.names[addr] != "" }

// restarted reports whether an unreachable node has responded under the new name it has since a restart. Other nodes list
// the old name until they detect the failure. The name may also be that of a machine with several processes.
func (c *nodeSet) restarted(addr string, ended bool, got []nodeView) bool {
	name := c.names[addr]
	if model.TrimNodeSuffix(name) == name {
		return false
	}
	return slices.ContainsFunc(got, func(a nodeView) bool {
		other := c.names[a.view.From]
		id := model.TrimNodeSuffix(name)
		return other != name && model.TrimNodeSuffix(other) == id && movedAway(a.snapshot, id, addr, ended)
	})
}

// movedAway reports whether no other instance may belong to the node at an old address, and that node has ended or
// is named after an instance.
func movedAway(s *model.Snapshot, id, old string, ended bool) bool {
	named := map[string]bool{}
	for _, n := range s.Nodes {
		named[model.TrimNodeSuffix(n.Name)] = true
	}
	host, _, _ := net.SplitHostPort(old)
	registered := false
	for i := range s.Rings {
		for _, in := range s.Rings[i].Instances {
			if at, _, _ := net.SplitHostPort(in.Addr); at == host && !named[in.ID] {
				return false
			}
			registered = registered || in.ID == id
		}
	}
	return registered || ended
}

// addAlive adds the running nodes of a view and returns the addresses of the new ones.
func (c *nodeSet) addAlive(v *gossip.View) []string {
	var out []string
	for _, n := range v.Nodes {
		if (n.State == gossip.NodeAlive || n.State == gossip.NodeSuspect) && !model.IsGuest(n.Name) && !c.contains(n.Addr) {
			c.names[n.Addr] = model.Printable(n.Name)
			out = append(out, n.Addr)
		}
	}
	return out
}

// nodeView is the view of a node, without its pairs, and its snapshot.
type nodeView struct {
	view     *gossip.View
	snapshot *model.Snapshot
}

// surveyRun holds the results of one survey.
type surveyRun struct {
	client *Client
	build  func(v *gossip.View, first *model.Snapshot) *model.Snapshot
	first  *model.Snapshot

	mu     sync.Mutex
	views  []nodeView
	failed map[string]error
}

// finish builds the snapshot of a view and releases its buffer.
func (r *surveyRun) finish(p pullResult) nodeView {
	a := nodeView{p.view, r.build(p.view, r.first)}
	p.view.Pairs = nil
	r.client.buffers.put(p.buffer)
	return a
}

// unreachable reports whether the first nodes all failed. Their addresses then cannot be reached from here, and each further
// attempt would cost a timeout.
func (r *surveyRun) unreachable() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.views) == 0 && len(r.failed) >= 2*parallelPulls
}

func (r *surveyRun) record(addr string, a nodeView, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.failed[addr] = err
		return
	}
	r.views = append(r.views, a)
}

// pullAll reads all addresses, few at a time if states are large. known is a view that was already read.
func (r *surveyRun) pullAll(ctx context.Context, addrs []string, known nodeView) {
	var wg sync.WaitGroup
	limit := make(chan struct{}, min(max(pullBytes/max(known.view.Bytes, 1), 1), parallelPulls))
	for _, addr := range addrs {
		if addr == known.view.From {
			r.record(addr, known, nil)
			continue
		}
		limit <- struct{}{}
		if r.unreachable() || ctx.Err() != nil {
			r.record(addr, nodeView{}, errors.New("not tried, because no other node could be reached at its own address"))
			<-limit
			continue
		}
		wg.Go(func() {
			defer func() { <-limit }()
			p := r.client.pull(ctx, addr, min(r.client.cfg.Timeout, 5*time.Second))
			if p.err != nil {
				r.record(addr, nodeView{}, p.err)
				return
			}
			r.record(addr, r.finish(p), nil)
		})
	}
	wg.Wait()
}
