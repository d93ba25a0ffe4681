package source

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// hedgeDelay is the time after which the next seed is tried in parallel.
	hedgeDelay = time.Second
	// editTries bounds the attempts to change an entry between two of its heartbeats, and editPause separates them.
	editTries = 10
	editPause = 20 * time.Millisecond
)

// Gossip exchanges states with the gossip ports of the nodes, without joining them.
type Gossip struct {
	Net *transport.Network
	// Addrs are the seeds as configured: host:port, dns+host:port or dnssrv+name.
	Addrs []string
	// Discover replaces Addrs on a platform that knows its nodes.
	Discover func(context.Context) ([]string, error)

	buffers bufferPool
}

// NoGossipView describes the failure to read any gossip port.
func NoGossipView(err error) error {
	return noView("get a view", "check --seeds (gossip port, 7946 by default), --label and --tls-*", err)
}

// Mode implements [Source].
func (*Gossip) Mode() model.Mode { return model.Observe }

// Seeds resolves the configured seeds to distinct addresses, in order.
func (g *Gossip) Seeds(ctx context.Context) ([]string, error) {
	if g.Discover != nil {
		seeds, err := g.Discover(ctx)
		if err != nil {
			return nil, &model.Error{Code: model.CodeNoView, Op: "find the cluster", Err: err}
		}
		return seeds, nil
	}
	var out []string
	var errs []error
	for _, s := range g.Addrs {
		addrs, err := gossip.Resolve(ctx, s)
		if err != nil {
			errs = append(errs, err)
		}
		for _, a := range addrs {
			if !slices.Contains(out, a) {
				out = append(out, a)
			}
		}
	}
	if len(out) == 0 {
		return nil, NoGossipView(errors.Join(errs...))
	}
	return out, nil
}

// Pull implements [Source].
func (g *Gossip) Pull(ctx context.Context, addr string, limit time.Duration) (*View, error) {
	view, buffer, err := g.Net.Gossip(limit).PullInto(ctx, addr, g.buffers.get())
	if err != nil {
		g.buffers.put(buffer)
		return nil, transport.Printable(err)
	}
	view.At = g.Net.Now()
	return &View{View: view, Mode: model.Observe, buffer: buffer, pool: &g.buffers}, nil
}

// First implements [Source].
func (g *Gossip) First(ctx context.Context) (*View, error) {
	seeds, err := g.Seeds(ctx)
	if err != nil {
		return nil, err
	}
	return g.FirstOf(ctx, seeds)
}

// FirstOf returns the first response of the addresses. It tries the next one when one fails or is slow.
func (g *Gossip) FirstOf(ctx context.Context, addrs []string) (*View, error) {
	type answer struct {
		view *View
		err  error
	}
	answers := make(chan answer, len(addrs))
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	waiting := addrs
	startNext := func() {
		if len(waiting) == 0 {
			return
		}
		addr := waiting[0]
		waiting = waiting[1:]
		wg.Go(func() {
			view, err := g.Pull(ctx, addr, g.Net.Timeout)
			answers <- answer{view, err}
		})
	}
	hedge := time.NewTicker(hedgeDelay)
	defer hedge.Stop()
	var errs []error
	for len(errs) < len(addrs) {
		startNext()
		select {
		case a := <-answers:
			if a.err == nil {
				return a.view, nil
			}
			errs = append(errs, a.err)
		case <-hedge.C:
		}
	}
	return nil, NoGossipView(errors.Join(errs...))
}

// Send implements [Source].
func (g *Gossip) Send(ctx context.Context, addr string, change wire.Pair) error {
	return g.Net.Gossip(transport.ExchangeTimeout).Send(ctx, addr, change)
}

// Edit changes the entry on the node of the instance first, because a heartbeat of the same second would win there.
// Once that node has the change, Edit delivers its entry to the targets.
func (g *Gossip) Edit(ctx context.Context, e Edit, targets []Target) ([]string, error) {
	if e.Node == "" {
		return nil, errors.New("its node does not respond")
	}
	for range editTries {
		entry, err := g.pullEntry(ctx, e)
		if err != nil {
			return nil, err
		}
		changed, err := e.Apply(&entry)
		if err != nil {
			return nil, err
		}
		if changed {
			entry.Timestamp++
		}
		pair := wire.Pair{Key: model.Raw(e.Key), Codec: ring.Codec,
			Value: ring.EncodeValue(model.RawRing(&ring.Desc{Instances: map[string]ring.Instance{e.ID: entry}}))}
		if !changed {
			sent, _ := Deliver(ctx, g, targets, pair) // gossip informs the others
			return sent, nil
		}
		if err := errors.Join(g.Send(ctx, e.Node, pair), clock.Sleep(ctx, editPause)); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("its node has not accepted the change in %d attempts", editTries)
}

// pullEntry reads the entry of an instance from its own node.
func (g *Gossip) pullEntry(ctx context.Context, e Edit) (ring.Instance, error) {
	view, err := g.Pull(ctx, e.Node, transport.ExchangeTimeout)
	if err != nil {
		return ring.Instance{}, err
	}
	defer view.Release()
	if d := view.Decode().Desc(e.Key); d != nil {
		if entry, ok := d.Instances[e.ID]; ok && entry.State != ring.Left {
			entry.Unknown = slices.Clone(entry.Unknown) // it may lie in the buffer
			return entry, nil
		}
	}
	return ring.Instance{}, ErrEntryChanged
}
