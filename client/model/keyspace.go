package model

import (
	"maps"
	"math"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// This file computes where the keys of a ring are placed, and which instances share them.

// keysOfRing is the number of keys in a ring.
const keysOfRing = 1 << 32

// keysIn returns the number of keys in a range.
func keysIn(r ring.TokenRange) uint64 { return uint64(r.Last-r.First) + 1 }

// roundedPercent rounds to six decimal places. Otherwise the percentages of a ring add up to 100.00000002.
func roundedPercent(p float64) float64 { return math.Round(p*1e6) / 1e6 }

// withReadOnlyFlag returns an entry in the state READONLY as an ACTIVE one with the read-only flag, which means the
// same.
func withReadOnlyFlag(i ring.Instance) ring.Instance {
	if i.State == product.ReadOnlyState {
		i.State, i.ReadOnly = ring.Active, true
	}
	return i
}

// placedRing builds the ring that the product uses for d. It leaves d as it is stored.
func placedRing(d *ring.Desc, cfg ring.Config) *ring.Ring {
	flagged := d
	for id, i := range d.Instances {
		if i.State != product.ReadOnlyState {
			continue
		}
		if flagged == d {
			flagged = ring.NewDesc()
			maps.Copy(flagged.Instances, d.Instances)
		}
		flagged.Instances[id] = withReadOnlyFlag(i)
	}
	return ring.New(flagged, cfg)
}

// allHealthy returns the ring as it would be if all instances were healthy.
func allHealthy(r *ring.Ring) *ring.Ring {
	cfg := r.Config()
	cfg.HeartbeatTimeout, cfg.Strategy = 0, ring.IgnoreUnhealthy // no check, and a set of any size
	d := ring.NewDesc()
	for _, i := range r.Instances() {
		i.Timestamp = 0
		d.Instances[i.ID] = i
	}
	return ring.New(d, cfg)
}

// replicasOf returns the replicas of a key that are in a state for the operation.
func replicasOf(r *ring.Ring, key uint32, op ring.Operation) []string {
	set, err := r.Get(key, op, time.Time{}, nil)
	if err != nil {
		return nil
	}
	ids := make([]string, len(set.Instances))
	for n, i := range set.Instances {
		ids[n] = i.ID
	}
	return ids
}

// trafficOf returns the share of new keys of each ACTIVE partition: its own keys, and the keys of the preceding
// partitions that are not ACTIVE.
func trafficOf(d *partition.Desc) map[int32]float64 {
	active := &partition.Desc{Partitions: map[int32]partition.Partition{}}
	for id, p := range d.Partitions {
		if p.State == partition.Active {
			active.Partitions[id] = p
		}
	}
	out := map[int32]float64{}
	for _, o := range partition.New(active).Ownership() {
		out[o.ID] = roundedPercent(o.Percent)
	}
	return out
}
