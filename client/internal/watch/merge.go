package watch

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// replace sets a pair. A value that cannot be decoded is kept as bytes. Later heartbeats of the previous value are
// kept, because the node may lag behind the events.
func (f *follower) replace(p wire.Pair, before model.Value) {
	v, err := model.Value{Bytes: len(p.Value)}, error(nil)
	switch p.Codec {
	case ring.Codec:
		v.Ring, err = ring.DecodeValueLike(p.Value, before.Ring)
	case partition.Codec:
		v.Partitions, err = partition.DecodeValueLike(p.Value, before.Partitions)
	}
	delete(f.values, p.Key)
	delete(f.unshared, p.Key)
	delete(f.resized, p.Key)
	delete(f.scratch, p.Key)
	delete(f.merged, p.Key)
	if err == nil && (v.Ring != nil || v.Partitions != nil) {
		if v.Ring != nil && before.Ring != nil {
			ring.Merge(v.Ring, laterHeartbeats(before.Ring, v.Ring), false, f.Cluster.Net.Now())
			f.unshared[p.Key] = true
		}
		f.values[p.Key], p.Value = v, nil
	}
	p.Value = bytes.Clone(p.Value)
	f.pairs[p.Key] = p
}

// laterHeartbeats returns the entries of a that are in b with an older heartbeat.
func laterHeartbeats(a, b *ring.Desc) *ring.Desc {
	out := ring.NewDesc()
	for id, i := range a.Instances {
		if j, ok := b.Instances[id]; ok && i.Timestamp > j.Timestamp {
			out.Instances[id] = i
		}
	}
	return out
}

// merge merges a pair as a node would, and reports whether more than heartbeats changed. A value that cannot be decoded
// changes nothing.
func (f *follower) merge(in wire.Pair) (news bool) {
	cur, known := f.pairs[in.Key]
	v := f.values[in.Key]
	switch {
	case !known || in.Codec != cur.Codec:
		if news = !in.Deleted; news {
			f.replace(in, model.Value{})
			f.markChanged()
		}
		return news
	case v.Ring != nil:
		news = f.mergeRing(in, v)
	case v.Partitions != nil:
		news = f.mergePartitions(in, v)
	case !bytes.Equal(in.Value, cur.Value):
		news = true
		f.replace(in, model.Value{})
		f.markChanged()
	}
	if in.Deleted && in.UpdateTimeMillis > cur.UpdateTimeMillis {
		cur, news = f.pairs[in.Key], true
		cur.Deleted, cur.UpdateTimeMillis = true, in.UpdateTimeMillis
		f.pairs[in.Key] = cur
		f.markChanged()
	}
	return news
}

func (f *follower) mergeRing(in wire.Pair, v model.Value) (news bool) {
	entries, err := ring.DecodeChanges(in.Value, v.Ring)
	if err != nil || len(entries.Instances) == 0 {
		return false
	}
	if !f.unshared[in.Key] {
		v.Ring, f.unshared[in.Key] = v.Ring.Clone(), true
		f.values[in.Key] = v
	}
	if ring.MergeHeartbeats(v.Ring, entries) {
		if f.recovers(in.Key, entries) {
			f.markChanged()
		}
		return false
	}
	if f.previous == nil {
		f.previous = ring.NewDesc()
	}
	was := f.previous
	clear(was.Instances)
	for id := range entries.Instances {
		if i, ok := v.Ring.Instances[id]; ok {
			was.Instances[id] = i
		}
	}
	change := ring.Merge(v.Ring, entries, false, f.Cluster.Net.Now())
	switch {
	case change == nil:
	case !ring.EqualExceptHeartbeats(was, change):
		f.resized[in.Key], news = true, true
		f.markChanged()
	case f.recovers(in.Key, change):
		f.markChanged()
	}
	return news
}

// recovers reports whether a heartbeat belongs to an instance that was not healthy.
func (f *follower) recovers(key string, beats *ring.Desc) bool {
	if f.last == nil {
		return false
	}
	r, ok := f.last.Ring(key)
	if !ok || r.HealthyCount == len(r.Instances) {
		return false
	}
	for id := range beats.Instances {
		i, ok := slices.BinarySearchFunc(r.Instances, id, func(in model.Instance, id string) int {
			return cmp.Compare(in.ID, id)
		})
		if ok && r.Instances[i].Health != model.Healthy {
			return true
		}
	}
	return false
}

func (f *follower) mergePartitions(in wire.Pair, v model.Value) (news bool) {
	print := model.FingerprintOf(in.Value)
	if f.merged[in.Key] == print {
		return false
	}
	f.merged[in.Key] = print
	change, err := partition.DecodeValueLike(in.Value, v.Partitions)
	if err != nil || change == v.Partitions {
		return false
	}
	d := f.scratch[in.Key]
	if d == nil {
		d = v.Partitions.Clone()
		f.scratch[in.Key] = d
	}
	if partition.Merge(d, change, false, f.Cluster.Net.Now()) != nil {
		delete(f.scratch, in.Key)
		f.values[in.Key], f.resized[in.Key] = model.Value{Partitions: d}, true
		f.markChanged()
		return true
	}
	return false
}
