package model

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// WithFailed returns the snapshot judged again, with the knowledge that the nodes at these addresses could not be
// read.
func (s *Snapshot) WithFailed(failed map[string]Contact) *Snapshot {
	return s.rebuild(s, s.contents.options.Probes, failed, nil)
}

// WithProbes returns the views judged again with the responses of the processes, the nodes that could not be read,
// and the rings of other stores. These replace gossiped rings with the same key.
func WithProbes(views []*Snapshot, probes *Probes, failed map[string]Contact, external []wire.Pair) []*Snapshot {
	out := make([]*Snapshot, len(views))
	alike := map[string]*Snapshot{} // the latest result with the same entries, from which the most can be reused
	for i, v := range views {
		var entries strings.Builder
		for r := range v.Rings {
			entries.WriteString(v.Rings[r].Hash)
		}
		out[i] = v.rebuild(cmp.Or(alike[entries.String()], v), probes, failed, external)
		alike[entries.String()] = out[i]
	}
	return out
}

func (s *Snapshot) rebuild(
	previous *Snapshot, probes *Probes, failed map[string]Contact, external []wire.Pair,
) *Snapshot {
	c := s.contents
	o := c.options
	o.Draft = false
	o.Previous = previous
	o.Probes = probes
	o.Failed = failed
	o.Values = map[string]Value{}
	for i := range s.Rings {
		r := &s.Rings[i]
		o.Values[r.Key] = Value{Ring: c.rings[r.Key], Bytes: r.Bytes}
	}
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		o.Values[r.Key] = Value{Partitions: c.partitions[r.Key], Bytes: r.Bytes}
	}
	pairs := slices.Clone(c.pairs)
	prints := maps.Clone(c.prints)
	for _, e := range external {
		pairs = append(slices.DeleteFunc(pairs, func(p wire.Pair) bool { return p.Key == e.Key }), e)
		delete(o.Values, e.Key)
		delete(prints, e.Key)
	}
	out := Build(&gossip.View{From: s.Addr, At: s.At, Nodes: c.nodes, Pairs: pairs}, o)
	out.From = s.From
	out.Note = s.Note
	out.Verified = s.Verified
	out.contents.prints = prints
	return out
}

// Failed returns the nodes that could not be read when the snapshot was judged, by address.
func (s *Snapshot) Failed() map[string]Contact {
	if s.contents == nil {
		return nil
	}
	return s.contents.options.Failed
}
