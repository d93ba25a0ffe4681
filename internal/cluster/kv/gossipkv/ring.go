package gossipkv

import (
	"maps"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// RingCodec decodes instance rings ("ringDesc").
type RingCodec struct{}

// ID implements gossip.Codec.
func (RingCodec) ID() string { return ring.Codec }

// Decode implements gossip.Codec.
func (RingCodec) Decode(b []byte) (gossip.Value, error) {
	if len(b) == 0 {
		return Ring{Desc: ring.NewDesc()}, nil
	}
	d, err := ring.DecodeValue(b)
	if err != nil {
		return nil, err
	}
	return Ring{Desc: d}, nil
}

// Ring is an instance ring as a gossip value.
type Ring struct {
	*ring.Desc
	heartbeats bool // a change that contains nothing else
	minor      bool // a change that contains more, but nothing urgent
}

var (
	_ gossip.Picker         = Ring{}
	_ gossip.HeartbeatValue = Ring{}
)

// Unwrap returns the *ring.Desc.
func (r Ring) Unwrap() any { return r.Desc }

// Merge implements gossip.Value.
func (r Ring) Merge(in gossip.Value, localCAS bool, now time.Time) gossip.Value {
	o, ok := in.(Ring)
	if !ok {
		return nil
	}
	heartbeats := ring.OnlyHeartbeats(r.Desc, o.Desc, localCAS)
	minor := !heartbeats && r.onlyEndsChoice(o.Desc, localCAS)
	if change := ring.Merge(r.Desc, o.Desc, localCAS, now); change != nil {
		return Ring{change, heartbeats, minor}
	}
	return nil
}

// onlyEndsChoice reports whether a merge changes nothing but timestamps, apart from removing [ring.MarkNew]. Each new
// instance does that after a minute. As urgent changes, these would keep all nodes gossiping at their full rate for as
// long as the scale-up took.
func (r Ring) onlyEndsChoice(in *ring.Desc, localCAS bool) bool {
	without := &ring.Desc{Instances: maps.Clone(r.Instances)}
	for id := range in.Instances {
		if i := without.Instances[id]; i.Versions[ring.MarkNew] != 0 && in.Instances[id].Versions[ring.MarkNew] == 0 {
			i.Versions = maps.Clone(i.Versions)
			delete(i.Versions, ring.MarkNew)
			without.Instances[id] = i
		}
	}
	return ring.OnlyHeartbeats(without, in, localCAS)
}

// OnlyHeartbeats implements gossip.HeartbeatValue.
func (r Ring) OnlyHeartbeats() bool { return r.heartbeats || r.minor }

// Stamp returns the time of an entry and a hash of its other fields, for a short heartbeat.
func (r Ring) Stamp(id string) (at int64, hash uint64, ok bool) {
	i := r.Instances[id]
	at, i.Timestamp = i.Timestamp, 0
	b, _ := (&ring.Desc{Instances: map[string]ring.Instance{id: i}}).MarshalBinary() // it returns no error
	return at, xxhash.Sum64(b), !r.minor
}

// Renewed returns the heartbeat that a short one stands for; nil unless the entry is older and has the same hash.
func (r Ring) Renewed(id string, at int64, hash uint64) gossip.Value {
	i, ok := r.Instances[id]
	if !ok || i.Timestamp >= at {
		return nil
	}
	if _, own, _ := r.Stamp(id); own != hash {
		return nil
	}
	i.Timestamp = at
	return Ring{Desc: &ring.Desc{Instances: map[string]ring.Instance{id: i}}}
}

// Clone implements gossip.Value.
func (r Ring) Clone() gossip.Value { return Ring{Desc: r.Desc.Clone()} }

// Encode implements gossip.Value.
func (r Ring) Encode() []byte { return ring.EncodeValue(r.Desc) }

// Pick implements gossip.Picker.
func (r Ring) Pick(names []string) gossip.Value {
	out := ring.NewDesc()
	for _, id := range names {
		if i, ok := r.Instances[id]; ok {
			out.Instances[id] = i
		}
	}
	if len(out.Instances) == 0 {
		return nil
	}
	return Ring{Desc: out}
}

// GiveWay removes the entries dated after latest for which in has one that is not.
func (r Ring) GiveWay(in gossip.Value, latest time.Time) {
	if o, ok := in.(Ring); ok {
		for id := range o.Instances {
			if r.Instances[id].Timestamp > latest.Unix() && o.Instances[id].Timestamp <= latest.Unix() {
				delete(r.Instances, id)
			}
		}
	}
}
