package cluster

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Views are the judged views of many nodes, on which a decision or a change is based.
type Views struct {
	// All has at least one view, and is sorted by node. Targets are their nodes, in the same order.
	All     []*model.Snapshot
	Targets []source.Target
	// Failed are the running nodes that could not be read.
	Failed transport.Failures
	// Now is the time of the cluster in whole seconds.
	Now time.Time
}

// Probes returns the responses of the processes, which all views share.
func (r *Views) Probes() *model.Probes { return r.All[0].Probes() }

// Names returns the nodes that were read.
func (r *Views) Names() []string {
	out := make([]string, len(r.All))
	for i, v := range r.All {
		out[i] = v.From
	}
	return out
}

// InstanceRing finds a ring by key or name in any view.
func (r *Views) InstanceRing(name string) (*model.Ring, error) {
	var known []string
	for _, v := range r.All {
		if found, ok := v.Ring(name); ok {
			return found, nil
		}
		for i := range v.Rings {
			known = append(known, v.Rings[i].Name)
		}
	}
	return nil, r.All[0].NotFound("ring", name, known)
}

// PartitionRing finds a partition ring by key or name in any view; "" selects the only one.
func (r *Views) PartitionRing(name string) (*model.PartitionRing, error) {
	var found []*model.PartitionRing
	var names []string
	for _, v := range r.All {
		if named, ok := v.PartitionRing(name); ok && name != "" {
			return named, nil
		}
		for i := range v.PartitionRings {
			if of := &v.PartitionRings[i]; !slices.Contains(names, of.Name) {
				found, names = append(found, of), append(names, of.Name)
			}
		}
	}
	switch {
	case name != "":
		return nil, r.All[0].NotFound("partition ring", name, names)
	case len(found) == 0:
		return nil, model.Fail(model.CodeNotFound, "partition ring", "", "no node has a partition ring")
	case len(found) > 1:
		return nil, model.Fail(model.CodeUsage, "partition ring", "name one of "+model.JoinSome(names)+" with --ring",
			"there are %d partition rings", len(found))
	}
	return found[0], nil
}

// ViewWith returns a view that has a ring, and that ring.
func (r *Views) ViewWith(key string) (*model.Snapshot, *model.Ring, error) {
	for _, v := range r.All {
		if of, ok := v.Ring(key); ok {
			return v, of, nil
		}
	}
	return nil, nil, model.Fail(model.CodeNoView, "read "+key, "", "no view has the ring")
}

// Ingester finds an instance in a ring of ingesters that store replicas.
func (r *Views) Ingester(id string) (*model.Ring, *model.Instance, error) {
	var known []string
	for _, v := range r.All {
		for k := range v.Rings {
			of := &v.Rings[k]
			if product.Named(of.Product).Ring(of.Key).Ingesters == nil || of.Kind != model.KindQuorum {
				continue
			}
			if i, ok := of.Instance(id); ok {
				return of, i, nil
			}
			for n := range of.Instances {
				known = append(known, of.Instances[n].ID)
			}
		}
	}
	for n := range r.All[0].PartitionRings {
		for _, o := range r.All[0].PartitionRings[n].AllOwners() {
			if o.Instance == id {
				return nil, nil, model.Fail(model.CodeNotFound, "drain "+id,
					fmt.Sprintf("ringctl partition drain %d", o.Partition),
					"it is not an ingester, but an owner of partition %d", o.Partition)
			}
		}
	}
	return nil, nil, r.All[0].NotFound("ingester", id, known)
}

// NewestInstance returns the entry with the latest heartbeat of all views, preferring tombstones, and the number of
// views in which it is not removed.
func (r *Views) NewestInstance(key, id string) (entry ring.Instance, alive int, found bool) {
	for _, v := range r.All {
		d := v.Desc(key)
		if d == nil {
			continue
		}
		e, ok := d.Instances[id]
		if !ok {
			continue
		}
		if e.State != ring.Left {
			alive++
		}
		if !found || e.Timestamp > entry.Timestamp || e.Timestamp == entry.Timestamp && e.State == ring.Left {
			entry, found = e, true
		}
	}
	return entry, alive, found
}

// NewestInstances returns the instances of a ring, each from the view with its latest heartbeat. It leaves out an
// instance whose latest entry is a tombstone.
func (r *Views) NewestInstances(key string) []model.Instance {
	newest := map[string]model.Instance{}
	for _, v := range r.All {
		of, ok := v.Ring(key)
		if !ok {
			continue
		}
		for n := range of.Instances {
			i := &of.Instances[n]
			if known, ok := newest[i.ID]; !ok || i.Heartbeat.After(known.Heartbeat) {
				newest[i.ID] = *i
			}
		}
	}
	var out []model.Instance
	for _, id := range slices.Sorted(maps.Keys(newest)) {
		if entry, _, _ := r.NewestInstance(key, id); entry.State != ring.Left {
			out = append(out, newest[id])
		}
	}
	return out
}

// NewestPartition returns a partition with the latest state and the latest lock of all views.
func (r *Views) NewestPartition(key string, id int32) (entry partition.Partition, found bool) {
	for _, v := range r.All {
		d := v.PartitionDesc(key)
		if d == nil {
			continue
		}
		p, ok := d.Partitions[id]
		if !ok {
			continue
		}
		if !found {
			entry, found = p, true
			continue
		}
		if p.StateTimestamp > entry.StateTimestamp {
			entry.State, entry.StateTimestamp = p.State, p.StateTimestamp
		}
		if p.StateChangeLockedTimestamp > entry.StateChangeLockedTimestamp {
			entry.StateChangeLocked, entry.StateChangeLockedTimestamp = p.StateChangeLocked,
				p.StateChangeLockedTimestamp
		}
	}
	return entry, found
}

// NewestOwner returns the latest entry of an owner in all views.
func (r *Views) NewestOwner(key, id string) (entry partition.Owner, found bool) {
	for _, v := range r.All {
		d := v.PartitionDesc(key)
		if d == nil {
			continue
		}
		if o, ok := d.Owners[id]; ok && (!found || o.UpdatedTimestamp > entry.UpdatedTimestamp) {
			entry, found = o, true
		}
	}
	return entry, found
}

// OwnersOf lists the owners of a partition in all views and counts the healthy ones.
func (r *Views) OwnersOf(key string, id int32) (owners []string, healthy int) {
	good := map[string]bool{}
	for _, v := range r.All {
		pr, ok := v.PartitionRing(key)
		if !ok {
			continue
		}
		for _, o := range pr.AllOwners() {
			if o.Partition == id {
				good[o.ID] = good[o.ID] || o.Readable()
			}
		}
	}
	for o, ok := range good {
		owners = append(owners, o)
		if ok {
			healthy++
		}
	}
	slices.Sort(owners)
	return owners, healthy
}

// InAnyView reports whether an instance fulfils a condition in any view.
func (r *Views) InAnyView(key, id string, matches func(*model.Instance) bool) bool {
	return slices.ContainsFunc(r.All, func(v *model.Snapshot) bool {
		of, ok := v.Ring(key)
		if !ok {
			return false
		}
		i, ok := of.Instance(id)
		return ok && matches(i)
	})
}

// ProcessOf returns the process of an instance; nil if it has not responded.
func (r *Views) ProcessOf(key, id string) (p *model.Process) {
	r.InAnyView(key, id, func(i *model.Instance) bool { p = i.Process(); return p != nil })
	return p
}

// Silent describes the processes that may run and have not responded; "" if there is none.
func (r *Views) Silent() string {
	if names := model.Silent(r.All); len(names) > 0 {
		return "no response from " + model.JoinSome(names)
	}
	return ""
}
