// Package frontends finds and calls the other query-frontends of a cluster.
//
// Query-frontends are in no ring. So a process asks each gossip node for its roles once, and remembers the response for
// as long as the node is a member.
package frontends

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Gossip is a member of a gossip cluster. *gossip.Cluster is one.
type Gossip interface {
	Addr() string
	Members() []wire.Node
	Call(ctx context.Context, addr string, request, result any) error
}

// Directory knows which gossip nodes are query-frontends. It is safe for concurrent use.
type Directory struct {
	Gossip Gossip

	mu    sync.Mutex
	known map[identity]role
	// members has the query-frontends that were members at the last call of Others, by the names of their nodes.
	members map[string]string
	// departed has the time at which each former query-frontend was first missed, by its instance.
	departed map[string]time.Time
}

// identity tells a process from an earlier one with the same name or address.
type identity struct {
	name, addr  string
	incarnation uint32
}

func identityOf(n *wire.Node) identity { return identity{n.Name, n.Addr, n.Incarnation} }

type role struct{ isFrontend, keepsJournal bool }

// Frontend is another query-frontend.
type Frontend struct {
	Instance, Addr string
	KeepsJournal   bool
}

const (
	callTimeout     = time.Second
	concurrentCalls = 32
)

// Others returns the other query-frontends. unknown describes the nodes that have never responded, and may be one too.
func (d *Directory) Others(ctx context.Context) (others []Frontend, unknown []string) {
	nodes := d.otherNodes()
	d.mu.Lock()
	known := d.known
	d.mu.Unlock()
	roles, errs := make([]role, len(nodes)), make([]error, len(nodes))
	var calls errgroup.Group
	calls.SetLimit(concurrentCalls)
	ctx, cancel := context.WithTimeout(ctx, 2*callTimeout)
	defer cancel()
	for i := range nodes {
		var isKnown bool
		if roles[i], isKnown = known[identityOf(&nodes[i])]; !isKnown {
			calls.Go(func() error {
				roles[i], errs[i] = d.ask(ctx, nodes[i].Addr)
				return nil
			})
		}
	}
	_ = calls.Wait() // the errors are in errs
	current := map[identity]role{}
	for i, n := range nodes {
		if errs[i] != nil {
			unknown = append(unknown, fmt.Sprintf("%s may be a query-frontend, and cannot be asked: %v", n.Meta.Instance,
				errs[i]))
			continue
		}
		current[identityOf(&n)] = roles[i]
		if roles[i].isFrontend {
			others = append(others, Frontend{n.Meta.Instance, n.Addr, roles[i].keepsJournal})
		}
	}
	if !maps.Equal(known, current) {
		d.mu.Lock()
		d.known = current
		d.mu.Unlock()
	}
	d.noteDepartures(nodes, roles)
	return others, unknown
}

// otherNodes returns the other members that are processes of tempod, which alone publishes an instance.
func (d *Directory) otherNodes() []wire.Node {
	return slices.DeleteFunc(d.Gossip.Members(), func(n wire.Node) bool {
		return n.Meta.Instance == "" || n.Addr == d.Gossip.Addr()
	})
}

// keepDeparted is how long a departure is remembered, which is longer than the lists of finished queries reach back.
const keepDeparted = 20 * time.Minute

// noteDepartures remembers the query-frontends that are no longer among the members.
func (d *Directory) noteDepartures(nodes []wire.Node, roles []role) {
	d.mu.Lock()
	defer d.mu.Unlock()
	members := map[string]string{}
	for i, n := range nodes {
		if _, wasFrontend := d.members[n.Name]; wasFrontend || roles[i].isFrontend {
			members[n.Name] = n.Meta.Instance
		}
	}
	if d.departed == nil {
		d.departed = map[string]time.Time{}
	}
	for name, instance := range d.members {
		if _, isMember := members[name]; !isMember {
			d.departed[instance] = time.Now()
		}
	}
	maps.DeleteFunc(d.departed, func(_ string, at time.Time) bool { return time.Since(at) > keepDeparted })
	d.members = members
}

// Departed returns the instances of the query-frontends that have been missed since a time, sorted.
func (d *Directory) Departed(since time.Time) (instances []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for instance, at := range d.departed {
		if at.After(since) {
			instances = append(instances, instance)
		}
	}
	slices.Sort(instances)
	return instances
}

// CallAllNodes sends a request to all other processes, whatever their roles. It describes those that fail, or whose
// response is no confirmation because their release does not know the request.
func CallAllNodes[R any](ctx context.Context, d *Directory, request any, confirms func(*R) bool) (missing []string) {
	nodes := d.otherNodes()
	failures := make([]string, len(nodes))
	ctx, cancel := context.WithTimeout(ctx, 3*callTimeout)
	defer cancel()
	var calls errgroup.Group
	calls.SetLimit(4 * concurrentCalls)
	for i, n := range nodes {
		calls.Go(func() error {
			var response R
			if err := d.Gossip.Call(ctx, n.Addr, request, &response); err != nil {
				failures[i] = fmt.Sprintf("%s: %v", n.Meta.Instance, err)
			} else if !confirms(&response) {
				failures[i] = n.Meta.Instance + ": it runs an earlier release, which cannot do this"
			}
			return nil
		})
	}
	_ = calls.Wait() // the errors are in failures
	return slices.DeleteFunc(failures, func(text string) bool { return text == "" })
}

func (d *Directory) ask(ctx context.Context, addr string) (role, error) {
	var n ringapi.Node
	err := d.Gossip.Call(ctx, addr, ringapi.NodeRequest{}, &n)
	target := config.Config{Target: strings.Join(n.Roles, ",")}
	return role{target.Has(config.TargetFrontend), n.KeepsJournal}, err
}

// CallOthers sends a request to all other query-frontends at once, and returns their responses by name. missing
// describes the query-frontends without a response.
func CallOthers[R any](ctx context.Context, d *Directory, request ringapi.NodeRequest) (map[string]*R, []string) {
	others, missing := d.Others(ctx)
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	responses, errs := make([]R, len(others)), make([]error, len(others))
	var calls sync.WaitGroup
	for i, f := range others {
		calls.Go(func() { errs[i] = d.Gossip.Call(ctx, f.Addr, request, &responses[i]) })
	}
	calls.Wait()
	byName := map[string]*R{}
	for i, f := range others {
		if errs[i] != nil {
			missing = append(missing, fmt.Sprintf("query-frontend %s cannot be asked: %v", f.Instance, errs[i]))
		} else {
			byName[f.Instance+" at "+f.Addr] = &responses[i]
		}
	}
	return byName, missing
}
