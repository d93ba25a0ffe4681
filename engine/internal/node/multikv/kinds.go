package multikv

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Instances is the [Kind] of instance rings. Heartbeats bring each running instance into the secondary store.
type Instances struct{ HeartbeatTimeout time.Duration }

// decodeRings decodes values without their tombstones.
func decodeRings(values ...[]byte) ([]*ring.Desc, error) {
	out := make([]*ring.Desc, len(values))
	for n, value := range values {
		if out[n] = ring.NewDesc(); value != nil {
			d, err := ring.DecodeValue(value)
			if err != nil {
				return nil, err
			}
			out[n] = d.Clone()
			out[n].RemoveTombstones(time.Time{})
		}
	}
	return out, nil
}

// Mirror implements [Kind].
func (Instances) Mirror(before, after, secondary []byte) ([]byte, error) {
	d, err := decodeRings(before, after, secondary)
	if err != nil {
		return nil, err
	}
	old, now, into, changed := d[0].Instances, d[1].Instances, d[2].Instances, false
	for id, i := range now {
		if have, ok := into[id]; !reflect.DeepEqual(i, old[id]) && (!ok || i.Timestamp > have.Timestamp) {
			into[id], changed = i, true
		}
	}
	for id := range old {
		if _, kept := now[id]; !kept {
			_, had := into[id]
			delete(into, id)
			changed = changed || had
		}
	}
	if !changed {
		return nil, nil
	}
	return ring.EncodeValue(d[2]), nil
}

// Differences implements [Kind].
func (Instances) Differences(primary, secondary []byte) ([]string, error) {
	d, err := decodeRings(primary, secondary)
	if err != nil {
		return nil, err
	}
	names := differing("%s", d[0].Instances, d[1].Instances, func(a, b ring.Instance) bool {
		a.Timestamp = b.Timestamp
		return reflect.DeepEqual(a, b)
	})
	slices.Sort(names)
	return names, nil
}

// Repair implements [Kind]. It removes dead instances that only the secondary has.
func (k Instances) Repair(primary, secondary []byte, names []string, now time.Time) ([]byte, error) {
	d, err := decodeRings(primary, secondary)
	if err != nil {
		return nil, err
	}
	had := len(d[1].Instances)
	maps.DeleteFunc(d[1].Instances, func(id string, i ring.Instance) bool {
		_, exists := d[0].Instances[id]
		return !exists && slices.Contains(names, id) && i.HeartbeatState(now, k.HeartbeatTimeout) == ring.Stale
	})
	if len(d[1].Instances) == had {
		return nil, nil
	}
	return ring.EncodeValue(d[1]), nil
}

// differing formats the keys that only one map has, or whose values are not equal.
func differing[K comparable, V any](format string, a, b map[K]V, equal func(a, b V) bool) (names []string) {
	for key, v := range a {
		if other, ok := b[key]; !ok || !equal(v, other) {
			names = append(names, fmt.Sprintf(format, key))
		}
	}
	for key := range b {
		if _, ok := a[key]; !ok {
			names = append(names, fmt.Sprintf(format, key))
		}
	}
	return names
}

// Partitions is the [Kind] of partition rings. Their entries have no heartbeats, so comparisons copy them.
type Partitions struct{}

// The names of the entries of a partition ring.
const (
	partitionName = "partition %d"
	ownerName     = "owner %s"
)

// decodePartitions decodes values without their tombstones.
func decodePartitions(values ...[]byte) ([]*partition.Desc, error) {
	out := make([]*partition.Desc, len(values))
	for n, value := range values {
		if out[n] = partition.NewDesc(); value != nil {
			d, err := partition.DecodeValue(value)
			if err != nil {
				return nil, err
			}
			out[n] = d.Clone()
			out[n].RemoveTombstones(time.Time{})
		}
	}
	return out, nil
}

// Mirror implements [Kind].
func (Partitions) Mirror(before, after, secondary []byte) ([]byte, error) {
	d, err := decodePartitions(before, after, secondary)
	if err != nil {
		return nil, err
	}
	old, now, into := d[0], d[1], d[2]
	removed := removeGone(into.Partitions, old.Partitions, now.Partitions) + removeGone(into.Owners, old.Owners, now.Owners)
	maps.DeleteFunc(now.Partitions, func(id int32, p partition.Partition) bool { return reflect.DeepEqual(p, old.Partitions[id]) })
	maps.DeleteFunc(now.Owners, func(id string, o partition.Owner) bool { return reflect.DeepEqual(o, old.Owners[id]) })
	if partition.Merge(into, now, false, time.Time{}) == nil && removed == 0 {
		return nil, nil
	}
	return partition.EncodeValue(into), nil
}

// removeGone deletes the keys that only before has, and counts them.
func removeGone[K comparable, V any](into, before, after map[K]V) int {
	had := len(into)
	maps.DeleteFunc(into, func(key K, _ V) bool {
		_, was := before[key]
		_, is := after[key]
		return was && !is
	})
	return had - len(into)
}

// Differences implements [Kind].
func (Partitions) Differences(primary, secondary []byte) ([]string, error) {
	d, err := decodePartitions(primary, secondary)
	if err != nil {
		return nil, err
	}
	names := slices.Concat(
		differing(partitionName, d[0].Partitions, d[1].Partitions, func(a, b partition.Partition) bool {
			return a.State == b.State && a.StateChangeLocked == b.StateChangeLocked
		}),
		differing(ownerName, d[0].Owners, d[1].Owners, func(a, b partition.Owner) bool { return a.OwnedPartition == b.OwnedPartition }))
	slices.Sort(names)
	return names, nil
}

// Repair implements [Kind]. It copies the entries that are missing or older in the secondary.
func (Partitions) Repair(primary, secondary []byte, names []string, _ time.Time) ([]byte, error) {
	d, err := decodePartitions(primary, secondary)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(d[0].Partitions, func(id int32, _ partition.Partition) bool {
		return !slices.Contains(names, fmt.Sprintf(partitionName, id))
	})
	maps.DeleteFunc(d[0].Owners, func(id string, _ partition.Owner) bool { return !slices.Contains(names, fmt.Sprintf(ownerName, id)) })
	if partition.Merge(d[1], d[0], false, time.Time{}) == nil {
		return nil, nil
	}
	return partition.EncodeValue(d[1]), nil
}
