package membership

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Rings returns a view of a store with decoded instance rings. It leaves out invalid entries of a shared store, so
// that the next update removes them; gossip refuses them on receipt.
func Rings(s kv.Store) *kv.Typed[*ring.Desc] {
	return kv.For(s, kv.Codec[*ring.Desc]{ID: ring.Codec, Encode: ring.EncodeValue, Decode: valid(ring.DecodeValue)})
}

// PartitionRings returns a view of a store with decoded partition rings, without invalid entries like [Rings].
func PartitionRings(s kv.Store) *kv.Typed[*partition.Desc] {
	return kv.For(s, kv.Codec[*partition.Desc]{
		ID: partition.Codec, Encode: partition.EncodeValue, Decode: valid(partition.DecodeValue),
	})
}

// valid returns decode without invalid entries in its results. It accepts any time ahead: a process with a slow clock
// would otherwise remove the entries of all others.
func valid[T interface {
	RemoveInvalid(latest time.Time) []error
}](decode func([]byte) (T, error)) func([]byte) (T, error) {
	return func(b []byte) (T, error) {
		v, err := decode(b)
		if err == nil {
			v.RemoveInvalid(ring.MaxTime)
		}
		return v, err
	}
}
