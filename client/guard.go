package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
)

// Resurrection describes a removed entry that came back while [Client.Guard] was running.
type Resurrection struct {
	ID string `json:"id"`
	// Member is the node that restored the entry: one that had missed the removal, if any, else the first seen with it.
	Member string `json:"member"`
	// Missed is true when Member was never seen without the entry: it was unreachable during the removal, or is new.
	Missed bool `json:"missed"`
	// Holders are all nodes with the entry in this poll, including Member.
	Holders []string `json:"holders"`
	// Has describes the entry.
	Has string `json:"has"`
	// Alive is true when the entry has a heartbeat from after its removal: the instance is running.
	Alive bool `json:"alive"`
}

// Guard polls for removed entries that a node restores because it missed the removal, and sends the removal again to all
// nodes that have them. It calls report for each. After d, the error has [model.CodeNotConverged] if the last poll still
// found an entry.
func (c *Client) Guard(ctx context.Context, p *Plan, d time.Duration, report func(Resurrection)) error {
	limit, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	ticker := time.NewTicker(max(min(c.cfg.Poll, d/4), time.Second))
	defer ticker.Stop()
	g := guard{cluster: c.cluster, plan: p, without: map[string]bool{}, report: report}
	for {
		g.poll(ctx) // a poll that has started completes: it may be the only one
		select {
		case <-ticker.C:
		case <-limit.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return ctx.Err()
			}
			if len(g.holders) > 0 { // the entries were just removed again: check once more
				again, done := context.WithTimeout(ctx, transport.ExchangeTimeout)
				defer done()
				g.poll(again)
			}
			return g.result(d)
		}
	}
}

// guard holds the state of one [Client.Guard].
type guard struct {
	cluster *cluster.Reader
	plan    *Plan
	// without are the nodes that were seen without the entries.
	without map[string]bool
	// holders are the nodes with an entry in the last successful poll, by entry.
	holders map[string][]string
	report  func(Resurrection)
}

// poll reads the nodes once, including those that could not be read for the plan, and sends the removal where it is missing.
// A failed poll changes nothing.
func (g *guard) poll(ctx context.Context) {
	found, err := g.cluster.Sample(ctx, func(v *source.View, _ *model.Snapshot) *model.Snapshot {
		s := v.Decode()
		s.From = nodeName(v.View)
		return s
	})
	if err != nil {
		return
	}
	views := found.Views
	g.holders = map[string][]string{}
	clean := map[string]bool{}
	for _, v := range views {
		clean[v.From] = true
	}
	for i := range g.plan.Steps {
		if s := &g.plan.Steps[i]; !s.Skip {
			g.check(ctx, s, views, clean)
		}
	}
	maps.DeleteFunc(clean, func(_ string, ok bool) bool { return !ok })
	maps.Copy(g.without, clean)
}

func (g *guard) check(ctx context.Context, step *Step, views []*model.Snapshot, clean map[string]bool) {
	var r *Resurrection
	for _, v := range views {
		has, gone := step.done(v)
		if gone {
			continue
		}
		clean[v.From] = false
		g.holders[step.ID] = append(g.holders[step.ID], v.From)
		missed := !g.without[v.From]
		alive := newerThan(v, g.plan.Key, step)
		if r == nil || missed && !r.Missed {
			r = &Resurrection{ID: step.ID, Member: v.From, Missed: missed, Has: has, Alive: alive || r != nil && r.Alive}
		}
		r.Alive = r.Alive || alive
	}
	if r == nil {
		return
	}
	r.Holders = g.holders[step.ID]
	g.report(*r)
	if !r.Alive {
		for _, v := range views {
			if slices.Contains(r.Holders, v.From) {
				// A node that cannot be written to keeps the entry, and the next poll finds it again.
				_ = g.cluster.Source.Send(ctx, v.Addr, step.pair)
			}
		}
	}
}

// result returns the error for the last poll.
func (g *guard) result(d time.Duration) error {
	ids := slices.Sorted(maps.Keys(g.holders))
	if len(ids) == 0 {
		return nil
	}
	var where []string
	for _, id := range ids {
		where = append(where, fmt.Sprintf("%s on %s", id, model.JoinSome(g.holders[id])))
	}
	return model.Fail(model.CodeNotConverged, string(g.plan.Action)+" "+g.plan.Ring, "check ringctl views, then repeat the command",
		"restored after %s: %s", d, strings.Join(where, ", "))
}

// nodeName returns the gossip name of the node that sent a view, or its address if the view does not contain it.
func nodeName(v *gossip.View) string {
	for _, n := range v.Nodes {
		if n.Addr == v.From {
			return n.Name
		}
	}
	return v.From
}

// newerThan reports whether a view's entry was written after the step.
func newerThan(s *model.Snapshot, key string, step *Step) bool {
	if d := s.Desc(key); d != nil {
		return d.Instances[step.ID].Timestamp > step.Written.Unix()
	}
	return false
}
