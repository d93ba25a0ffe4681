package partition

import "time"

// Merge applies the newer entries of in to cur, in place, and returns the
// changes, which must be forwarded; nil if nothing changed. It does not modify
// in.
//
// An unknown partition is added as it is. The number and tokens of a known one
// never change; its state changes if the timestamp is newer, or if it is equal
// and only the incoming state is Deleted; the lock changes independently if its
// timestamp is newer. An owner changes as a whole, by the rule for states. With
// localCAS, for the result of a local compare-and-swap, entries missing in in
// become Deleted at now.
//
// If two different states are set in the same second, and neither is Deleted,
// nodes keep the one received first: no rule orders them.
func Merge(cur, in *Desc, localCAS bool, now time.Time) (change *Desc) {
	if in == nil {
		return nil
	}
	if cur.Partitions == nil {
		cur.Partitions = map[int32]Partition{}
	}
	if cur.Owners == nil {
		cur.Owners = map[string]Owner{}
	}
	change = NewDesc()
	cur.mergePartitions(in, change)
	cur.mergeOwners(in, change)
	if localCAS {
		cur.addTombstones(in, change, now)
	}
	if len(change.Partitions) == 0 && len(change.Owners) == 0 {
		return nil
	}
	return change
}

func (d *Desc) mergePartitions(in, change *Desc) {
	for id, o := range in.Partitions {
		t, known := d.Partitions[id]
		if known {
			if !t.update(&o) {
				continue
			}
		} else {
			t = o
		}
		d.Partitions[id] = t
		change.Partitions[id] = t
	}
}

// update applies the newer parts of o. It also adopts unknown fields if p has
// none, because nodes of an older version may have removed them.
func (p *Partition) update(o *Partition) (changed bool) {
	if wins(o.StateTimestamp, p.StateTimestamp, o.State == Deleted, p.State == Deleted) {
		p.State, p.StateTimestamp = o.State, o.StateTimestamp
		changed = true
	}
	if o.StateChangeLockedTimestamp > p.StateChangeLockedTimestamp {
		p.StateChangeLocked, p.StateChangeLockedTimestamp = o.StateChangeLocked, o.StateChangeLockedTimestamp
		changed = true
	}
	if changed && len(p.Unknown) == 0 {
		p.Unknown = o.Unknown
	}
	return changed
}

func wins(in, cur int64, inDeleted, curDeleted bool) bool {
	return in > cur || in == cur && inDeleted && !curDeleted
}

func (d *Desc) mergeOwners(in, change *Desc) {
	for id, o := range in.Owners {
		t := d.Owners[id] // zero if unknown
		if wins(o.UpdatedTimestamp, t.UpdatedTimestamp, o.State == OwnerDeleted, t.State == OwnerDeleted) {
			d.Owners[id] = o
			change.Owners[id] = o
		}
	}
}

func (d *Desc) addTombstones(in, change *Desc, now time.Time) {
	for id, p := range d.Partitions {
		if _, kept := in.Partitions[id]; !kept && p.State != Deleted {
			p.State, p.StateTimestamp = Deleted, now.Unix()
			d.Partitions[id] = p
			change.Partitions[id] = p
		}
	}
	for id, o := range d.Owners {
		if _, kept := in.Owners[id]; !kept && o.State != OwnerDeleted {
			o.State, o.UpdatedTimestamp = OwnerDeleted, now.Unix()
			d.Owners[id] = o
			change.Owners[id] = o
		}
	}
}
