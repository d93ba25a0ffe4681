package source

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// pullBytes bounds the size of the states that are read at once, unless a single one is larger.
const pullBytes = 8 << 20

// Survey reads the running nodes that the first seed lists, and the other seeds.
func (g *Gossip) Survey(ctx context.Context, limit int, build Builder) (*Survey, error) {
	seeds, err := g.Seeds(ctx)
	if err != nil {
		return nil, err
	}
	view, err := g.FirstOf(ctx, seeds)
	if err != nil {
		return nil, err
	}
	r := &surveyRun{gossip: g, limit: limit, build: build, names: map[string]string{}, failed: map[string]error{}}
	first := r.finish(view)
	r.first = first.snapshot
	r.pullListed(ctx, first)
	isWhole := len(r.failed) == 0 && hasAllNodes(first.snapshot)
	// A seed that the first view does not list is behind a tunnel or in another island. With several seeds, or if nodes
	// cannot be reached at their own address, it is read as well, and so are the nodes it lists.
	for _, seed := range seeds {
		if r.names[seed] != "" || (len(r.failed) == 0 && len(seeds) == 1 && len(r.views) > 0) {
			continue
		}
		a := first
		if seed != first.view.From {
			view, err := g.Pull(ctx, seed, g.Net.Timeout)
			if err != nil {
				// Charts declare the gossip port also for components that never listen on it. Such a pod has no view.
				isDeclaredOnly := g.Discover != nil && transport.Refused(err)
				// Lists of seeds outlive machines. If no node is missing, a silent address is no part of the cluster.
				isRetired := isWhole && isSilence(err)
				if !isDeclaredOnly && !isRetired {
					r.failed[seed] = err
				}
				continue
			}
			a = r.finish(view)
		}
		r.names[seed] = seed
		r.views = append(r.views, a)
		r.pullListed(ctx, a)
	}
	return r.result()
}

// hasAllNodes reports whether a view has rings, and neither a failed node nor a failed instance.
func hasAllNodes(s *model.Snapshot) bool {
	hasFailed := func(n model.Node) bool { return !n.Guest && (n.State == "suspect" || n.State == "dead") }
	isDegraded := func(r model.Ring) bool { return r.HealthyCount < len(r.Instances) }
	return len(s.Rings) > 0 && !slices.ContainsFunc(s.Nodes, hasFailed) && !slices.ContainsFunc(s.Rings, isDegraded)
}

// isSilence reports whether nothing has responded at an address, not even with an error of TLS or gossip.
func isSilence(err error) bool {
	failure, isOfNetwork := errors.AsType[*net.OpError](err)
	return transport.Refused(err) || (isOfNetwork && failure.Op == "dial")
}

// Extend adds nothing, because gossip lists all nodes.
func (*Gossip) Extend(context.Context, *Survey, []*model.Process, Builder) {}

// nodeView is the view of a node, without its pairs, and its snapshot.
type nodeView struct {
	view     *gossip.View
	snapshot *model.Snapshot
}

// surveyRun holds the results of one survey.
type surveyRun struct {
	gossip *Gossip
	limit  int
	build  Builder
	first  *model.Snapshot
	names  map[string]string // of the nodes that are known so far, by address

	mu     sync.Mutex // guards the fields below during pullListed
	views  []nodeView
	failed map[string]error // by address
}

// finish builds the snapshot of a view and releases its buffer.
func (r *surveyRun) finish(v *View) nodeView {
	defer v.Release()
	return nodeView{v.View, r.build(v, r.first)}
}

// pullListed reads the new nodes that a view lists, few at a time if states are large.
func (r *surveyRun) pullListed(ctx context.Context, known nodeView) {
	var wg sync.WaitGroup
	slots := make(chan struct{}, min(max(pullBytes/max(known.view.Bytes, 1), 1), transport.Parallel))
	for _, addr := range sample(r.addAlive(known.view), r.limit) {
		if addr == known.view.From {
			r.record(addr, known, nil)
			continue
		}
		slots <- struct{}{}
		if r.unreachable() || ctx.Err() != nil {
			r.record(addr, nodeView{}, errors.New("not tried, "+
				"because no other node could be reached at its own address"))
			<-slots
			continue
		}
		wg.Go(func() {
			defer func() { <-slots }()
			view, err := r.gossip.Pull(ctx, addr, transport.ExchangeTimeout)
			if err != nil {
				r.record(addr, nodeView{}, err)
				return
			}
			r.record(addr, r.finish(view), nil)
		})
	}
	wg.Wait()
}

// addAlive adds the running nodes of a view and returns the addresses of the new ones.
func (r *surveyRun) addAlive(v *gossip.View) []string {
	var out []string
	for _, n := range v.Nodes {
		running := n.State == wire.NodeAlive || n.State == wire.NodeSuspect
		if running && !model.IsGuest(n.Name) && r.names[n.Addr] == "" {
			r.names[n.Addr] = model.Printable(n.Name)
			out = append(out, n.Addr)
		}
	}
	return out
}

// sample returns at most limit addresses, evenly chosen; all of them if limit is 0.
func sample(addrs []string, limit int) []string {
	if limit == 0 || len(addrs) <= limit {
		return addrs
	}
	slices.Sort(addrs)
	out := make([]string, limit)
	for i := range out {
		out[i] = addrs[i*len(addrs)/limit]
	}
	return out
}

// unreachable reports whether the first nodes all failed. Their addresses then cannot be reached from here, and each
// further attempt would cost a timeout.
func (r *surveyRun) unreachable() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.views) == 0 && len(r.failed) >= 2*transport.Parallel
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

// result classifies the failures. If no node responded at its advertised address, as through a tunnel, the errors say
// nothing about the nodes.
func (r *surveyRun) result() (*Survey, error) {
	out := &Survey{Failed: transport.Failures{}, Contacts: map[string]model.Contact{}}
	var views []*model.Snapshot
	direct := false
	for _, a := range r.views {
		v := a.snapshot
		views = append(views, v)
		direct = direct || slices.ContainsFunc(v.Nodes, func(n model.Node) bool { return n.Addr == v.Addr })
	}
	out.add(views...)
	for addr, err := range r.failed {
		ended := transport.Refused(err)
		restarted := r.restarted(addr, ended)
		if !restarted {
			out.Failed[cmp.Or(r.names[addr], addr)] = err
		}
		switch {
		case restarted && !ended:
		case !direct:
			out.Contacts[addr] = model.NoRoute
		case ended:
			out.Contacts[addr] = model.Refused
		default:
			out.Contacts[addr] = model.Unanswered
		}
	}
	if len(views) == 0 {
		return nil, NoGossipView(out.Failed)
	}
	return out, nil
}

// restarted reports whether an unreachable node has responded under the new name it has since a restart. Other nodes
// list the old name until they detect the failure. The name may also be that of a machine with several processes.
func (r *surveyRun) restarted(addr string, ended bool) bool {
	name := r.names[addr]
	if model.TrimNodeSuffix(name) == name {
		return false
	}
	return slices.ContainsFunc(r.views, func(a nodeView) bool {
		other := r.names[a.view.From]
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
