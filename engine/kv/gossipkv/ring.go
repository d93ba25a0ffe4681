package gossipkv

import (
	"time"

	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/ring"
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
	if change := ring.Merge(r.Desc, o.Desc, localCAS, now); change != nil {
		return Ring{change, heartbeats}
	}
	return nil
}

// OnlyHeartbeats implements gossip.HeartbeatValue.
func (r Ring) OnlyHeartbeats() bool { return r.heartbeats }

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
