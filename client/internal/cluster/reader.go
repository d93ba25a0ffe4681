// Package cluster combines a source with the probes of the processes into judged snapshots.
package cluster

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/probe"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
)

// maxSample bounds how many nodes are read before and after a change in large clusters.
const maxSample = 32

// Reader reads the judged state of one cluster. It is safe for concurrent use.
type Reader struct {
	Net    *transport.Network
	Source source.Source
	Prober *probe.Prober
	// Stated are the settings of the cluster that the user has stated.
	Stated model.Options
	// Hosted is true within a process of the cluster, which can change rings without gossip.
	Hosted bool
}

// Options returns the options for a snapshot of this moment, with the last findings of the prober.
func (r *Reader) Options(mode model.Mode) model.Options {
	o := r.Stated
	o.Now, o.Mode, o.Probes = r.Net.Now(), mode, &r.Prober.Last().Probes
	if r.Prober.Pods != nil {
		o.Pods = r.Prober.Pods()
	}
	return o
}

// build judges a view at the time it arrived, because other nodes may take much longer to respond.
func (r *Reader) build(v *source.View, before *model.Snapshot) *model.Snapshot {
	return buildWith(r.Options(v.Mode), v, before)
}

func buildWith(o model.Options, v *source.View, before *model.Snapshot) *model.Snapshot {
	o.Now, o.Previous, o.Note, o.Product = v.At, before, v.Note, cmp.Or(o.Product, v.Product)
	s := model.Build(v.View, o)
	s.From = cmp.Or(v.Name, s.From)
	return s
}

// Judge returns the snapshot of a view for display. before is an earlier snapshot of the cluster, or nil.
func (r *Reader) Judge(ctx context.Context, v *source.View, before *model.Snapshot) *model.Snapshot {
	return r.Prober.ForDisplay(ctx, r.build(v, before), before != nil)
}

// Snapshot reads the first node that responds.
func (r *Reader) Snapshot(ctx context.Context) (*model.Snapshot, error) { return r.Refresh(ctx, nil) }

// Refresh is [Reader.Snapshot] with an earlier snapshot of the cluster.
func (r *Reader) Refresh(ctx context.Context, before *model.Snapshot) (*model.Snapshot, error) {
	view, err := r.Source.First(ctx)
	if err != nil {
		return nil, err
	}
	view, s := r.JudgeFreshest(ctx, view, before)
	view.Release()
	return s, nil
}

// secondOpinions is the number of further nodes that are read if a view may lag.
const secondOpinions = 2

// JudgeFreshest is [Reader.Judge], but replaces a view that lags by that of another node. It returns the view that it
// has judged, and releases the other.
func (r *Reader) JudgeFreshest(ctx context.Context, view *source.View, before *model.Snapshot) (*source.View,
	*model.Snapshot) {
	s := r.Judge(ctx, view, before)
	disputed := s.Disputed()
	if len(disputed) == 0 || r.Source.Mode() != model.Observe {
		return view, s
	}
	// A disputed process cannot speak for itself: its own view shows it as healthy also if it is cut off.
	others := slices.DeleteFunc(slices.Clone(s.Probes().Processes), func(p *model.Process) bool {
		return p.Node == "" || p.Name == s.From || slices.Contains(disputed, model.TrimNodeSuffix(p.DisplayName()))
	})
	first := s
	for _, p := range others[:min(len(others), secondOpinions)] {
		other, err := r.Source.Pull(ctx, p.Node, transport.ExchangeTimeout)
		if err != nil {
			continue // the first view stands
		}
		other.Mode = view.Mode
		if judged := r.Prober.Last().Apply(nil, r.build(other, s))[0]; len(judged.Disputed()) < len(s.Disputed()) {
			view, other, s = other, view, judged
			s.Note = "the view of " + first.From + " lags"
		}
		other.Release()
	}
	return view, s
}

// SnapshotFrom reads the node with a gossip name or address.
func (r *Reader) SnapshotFrom(ctx context.Context, name string, before *model.Snapshot) (*model.Snapshot, error) {
	addr := name
	if !strings.Contains(name, ":") || r.Source.Mode() == model.Store {
		s, err := r.Snapshot(ctx)
		if err != nil {
			return nil, err
		}
		m, ok := findNode(s, name)
		if !ok {
			return nil, model.Fail(model.CodeNotFound, "ask "+name, "ringctl views lists the nodes",
				"no gossip node has this name")
		}
		addr = m.Addr
	}
	view, err := r.Source.Pull(ctx, addr, r.Net.Timeout)
	if err != nil {
		return nil, source.NoGossipView(err)
	}
	defer view.Release()
	return r.Judge(ctx, view, before), nil
}

// findNode finds a gossip node by its name or address. The name without its random suffix is enough if only one running
// node has it.
func findNode(s *model.Snapshot, name string) (*model.Node, bool) {
	var same []*model.Node
	for i := range s.Nodes {
		m := &s.Nodes[i]
		if m.Name == name || m.Addr == name {
			return m, true
		}
		if model.TrimNodeSuffix(m.Name) == name && (m.State == "alive" || m.State == "suspect") {
			same = append(same, m)
		}
	}
	if len(same) != 1 {
		return nil, false
	}
	return same[0], true
}

// Views reads all nodes and probes all processes. before is an earlier snapshot of the cluster, or nil.
func (r *Reader) Views(ctx context.Context, before *model.Snapshot) (*Views, error) {
	build := func(v *source.View, first *model.Snapshot) *model.Snapshot {
		o := r.Options(v.Mode)
		o.Draft = true
		return buildWith(o, v, cmp.Or(before, first))
	}
	survey, err := r.Source.Survey(ctx, 0, build)
	if err != nil {
		return nil, err
	}
	return r.probed(ctx, survey, build), nil
}

// ForChange is [Reader.Views] for the nodes that a change is written to: a sample of them in a large cluster.
func (r *Reader) ForChange(ctx context.Context) (*Views, error) {
	survey, err := r.Sample(ctx, r.build)
	if err != nil {
		return nil, err
	}
	return r.probed(ctx, survey, r.build), nil
}

// Sample reads the nodes that a change is written to, without probes.
func (r *Reader) Sample(ctx context.Context, build source.Builder) (*source.Survey, error) {
	if r.Source.Mode() == model.HTTP && !r.Hosted {
		return nil, model.Fail(model.CodeRefused, "change a ring",
			"use --seeds with a gossip address, or --etcd or --consul",
			"changes require gossip, because every node is written to and read back")
	}
	return r.Source.Survey(ctx, maxSample, build)
}

// probed judges the views of a survey again, with its failures and the responses of all processes.
func (r *Reader) probed(ctx context.Context, survey *source.Survey, build source.Builder) *Views {
	found := r.Prober.ForDecision(ctx, survey)
	r.Source.Extend(ctx, survey, found.Processes, build)
	views := r.ViewsOf(found.Apply(survey.Contacts, survey.Views...))
	views.Failed = survey.Failed
	return views
}

// ViewsOf returns snapshots that were just read as views, without the nodes that failed.
func (r *Reader) ViewsOf(all []*model.Snapshot) *Views {
	views := &Views{All: all}
	now := r.Net.Now().Unix()
	for _, s := range views.All {
		now = max(now, s.NewestHeartbeat())
		views.Targets = append(views.Targets, source.Target{Name: s.From, Addr: s.Addr})
	}
	views.Now = time.Unix(now, 0).UTC()
	return views
}
