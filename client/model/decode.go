package model

import (
	"bytes"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/internal/escape"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// Value is a decoded pair: either Ring or Partitions is set. Bytes is its encoded size.
type Value struct {
	Ring       *ring.Desc
	Partitions *partition.Desc
	Bytes      int
}

// contents holds the decoded values of a snapshot.
type contents struct {
	pairs      []wire.Pair // without the values that are decoded
	nodes      []wire.Node
	rings      map[string]*ring.Desc
	partitions map[string]*partition.Desc
	prints     map[string]Fingerprint // of the encoded values
	configs    map[string]ring.Config
	down       map[string][]string // instances that cannot serve, by key of the ring
	reported   map[string]reported // by key of the ring
	options    Options
	stops      stopMemo
}

func newContents(v *gossip.View, o Options) *contents {
	o.Previous = nil
	o.Values = nil
	return &contents{nodes: v.Nodes, options: o, rings: map[string]*ring.Desc{}, reported: map[string]reported{},
		partitions: map[string]*partition.Desc{}, prints: map[string]Fingerprint{},
		configs: map[string]ring.Config{}, down: map[string][]string{}}
}

// decode sorts the pairs into rings, partition rings and opaque keys, and returns all keys.
func (s *Snapshot) decode(pairs []wire.Pair, values map[string]Value, reuse reuse) []string {
	var keys []string
	for _, p := range pairs {
		v, known := values[p.Key]
		p.Key = Printable(p.Key)
		p.Codec = Printable(p.Codec)
		keys = append(keys, p.Key)
		if !known {
			v.Bytes = len(p.Value)
		}
		s.StateBytes += v.Bytes + len(p.Key)
		var err error
		if !known {
			s.contents.prints[p.Key] = FingerprintOf(p.Value)
			err = reuse.decode(p, s.contents.prints[p.Key], &v)
		}
		switch {
		case v.Ring != nil:
			s.contents.rings[p.Key] = escape.MapRing(v.Ring, Printable)
			s.Rings = append(s.Rings, Ring{Key: p.Key, Deleted: p.Deleted, Bytes: v.Bytes})
			p.Value = nil
		case v.Partitions != nil:
			s.contents.partitions[p.Key] = escape.MapPartitions(v.Partitions, Printable)
			s.PartitionRings = append(s.PartitionRings, PartitionRing{Key: p.Key, Deleted: p.Deleted, Bytes: v.Bytes})
			p.Value = nil
		default:
			o := Opaque{Key: p.Key, Codec: p.Codec, Bytes: len(p.Value), Deleted: p.Deleted}
			if err != nil {
				o.Error = naming.Printable(err.Error())
			}
			s.Opaque = append(s.Opaque, o)
			p.Value = bytes.Clone(p.Value) // the buffer of the view is reused
		}
		s.contents.pairs = append(s.contents.pairs, p)
	}
	slices.SortFunc(s.Rings, func(a, b Ring) int { return strings.Compare(a.Key, b.Key) })
	slices.SortFunc(s.PartitionRings, func(a, b PartitionRing) int { return strings.Compare(a.Key, b.Key) })
	slices.SortFunc(s.Opaque, func(a, b Opaque) int { return strings.Compare(a.Key, b.Key) })
	return keys
}

// Desc returns the decoded instance ring of a key, or nil. The caller must not change it.
func (s *Snapshot) Desc(key string) *ring.Desc { return s.contents.rings[key] }

// PartitionDesc returns the decoded partition ring of a key, or nil. The caller must not change it.
func (s *Snapshot) PartitionDesc(key string) *partition.Desc { return s.contents.partitions[key] }

// Decode creates a snapshot without judging it, which is enough to find entries.
func Decode(v *gossip.View, o Options) *Snapshot {
	s := &Snapshot{Addr: v.From, From: v.From, At: o.Now, contents: newContents(v, o)}
	s.decode(v.Pairs, nil, reuse{})
	return s
}
