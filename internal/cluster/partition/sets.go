package partition

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// oneOf returns the healthy owners of a partition, of which one zone must respond.
func (r *Ring) oneOf(id int32, instances *ring.Ring, op ring.Operation, now time.Time) ring.ReplicationSet {
	healthy, _ := r.healthyOwners(id, instances, op, now)
	var zones []string
	for _, i := range healthy {
		if !slices.Contains(zones, i.Zone) {
			zones = append(zones, i.Zone)
		}
	}
	return ring.ReplicationSet{Instances: healthy, MaxUnavailableZones: max(0, len(zones)-1), ZoneAware: true}
}

func (r *Ring) healthyOwners(id int32, instances *ring.Ring, op ring.Operation, now time.Time) (healthy []*ring.Instance, unhealthy []string) {
	timeout := instances.Config().HeartbeatTimeout
	for _, owner := range r.owners[id] {
		name := InstanceOf(owner, id)
		i, ok := instances.InstanceByID(name)
		if ok && i.IsHealthy(op, timeout, now) {
			healthy = append(healthy, i)
		} else {
			unhealthy = append(unhealthy, name)
		}
	}
	return healthy, unhealthy
}

// UnhealthyOwners returns the instance ids of the owners of a partition that are missing or not healthy for op.
func (r *Ring) UnhealthyOwners(id int32, instances *ring.Ring, op ring.Operation, now time.Time) []string {
	_, unhealthy := r.healthyOwners(id, instances, op, now)
	return unhealthy
}

// InstanceOf returns the instance id of an owner of a partition.
func InstanceOf(owner string, partition int32) string {
	if name, id, ok := OwnerInstance(owner); ok && id == partition {
		return name
	}
	return owner
}

// NoOwnersError reports partitions with too few healthy owners to read or
// write. It matches [ring.ErrTooManyUnhealthy].
type NoOwnersError struct {
	// Partitions are the numbers, sorted.
	Partitions []int32
	// Unhealthy are the sorted ids of owners that are unhealthy or missing.
	Unhealthy []string
	// Need and Healthy count owners of one partition.
	Need, Healthy int
}

func (e *NoOwnersError) Error() string {
	unhealthy := "no owners registered"
	if len(e.Unhealthy) > 0 {
		unhealthy = "unhealthy or missing: " + strings.Join(e.Unhealthy, ", ")
	}
	return fmt.Sprintf("partitions %v: %d healthy owners of %d needed; %s",
		e.Partitions, e.Healthy, e.Need, unhealthy)
}

// Unwrap makes errors.Is find [ring.ErrTooManyUnhealthy].
func (e *NoOwnersError) Unwrap() error { return ring.ErrTooManyUnhealthy }

// Writers returns the instances that receive the writes of a partition: its
// healthy owners. A majority of all its owners must succeed. The error is a
// [NoOwnersError] or [ErrDoesNotExist].
func (r *Ring) Writers(id int32, instances *ring.Ring, now time.Time) (ring.ReplicationSet, error) {
	if _, ok := r.Partition(id); !ok {
		return ring.ReplicationSet{}, fmt.Errorf("partition %d: %w", id, ErrDoesNotExist)
	}
	healthy, unhealthy := r.healthyOwners(id, instances, ring.WriteNoExtend, now)
	need := (len(healthy)+len(unhealthy))/2 + 1
	if len(healthy) < need {
		return ring.ReplicationSet{}, &NoOwnersError{
			Partitions: []int32{id}, Unhealthy: unhealthy, Need: need, Healthy: len(healthy),
		}
	}
	return ring.ReplicationSet{Instances: healthy, MaxErrors: len(healthy) - need}, nil
}

// PartitionSet is the replication set of one partition.
type PartitionSet struct {
	Partition int32
	ring.ReplicationSet
}

// ReadPlan lists the instances to query for a result over all partitions.
type ReadPlan struct {
	// Sets has an entry for every readable partition, sorted by number.
	Sets []PartitionSet
	// Skipped are partitions without data for this read: Pending without
	// owners, or Inactive for longer than the lookback.
	Skipped []int32
	// Missing are partitions that may have data for this read but no healthy
	// owner. Without them, the result is partial.
	Missing []int32
}

// Readers plans a read of the data written within lookback before now. It skips
// partitions without a healthy owner that became Inactive earlier, so that the
// remains of a scale-down never fail a read. With a lookback of zero or less,
// Inactive partitions always count. If partitions are Missing, Readers returns
// the plan together with a [NoOwnersError]; the caller decides whether to
// accept a partial result.
func (r *Ring) Readers(instances *ring.Ring, op ring.Operation, lookback time.Duration, now time.Time) (ReadPlan, error) {
	var plan ReadPlan
	lost := &NoOwnersError{Need: 1}
	for _, p := range r.partitions {
		set := r.oneOf(p.ID, instances, op, now)
		switch {
		case len(set.Instances) > 0:
			plan.Sets = append(plan.Sets, PartitionSet{Partition: p.ID, ReplicationSet: set})
		case p.State == Pending, p.State == Inactive && lookback > 0 && p.StateTimestamp < now.Add(-lookback).Unix():
			plan.Skipped = append(plan.Skipped, p.ID)
		default:
			_, unhealthy := r.healthyOwners(p.ID, instances, op, now)
			plan.Missing = append(plan.Missing, p.ID)
			lost.Unhealthy = append(lost.Unhealthy, unhealthy...)
		}
	}
	if len(plan.Missing) == 0 {
		return plan, nil
	}
	lost.Partitions = plan.Missing
	slices.Sort(lost.Unhealthy)
	lost.Unhealthy = slices.Compact(lost.Unhealthy)
	return plan, lost
}
