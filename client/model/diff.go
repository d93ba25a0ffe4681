package model

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// Difference is one field that differs between two views.
type Difference struct {
	// Key is the ring's key, or "" for gossip nodes.
	Key string `json:"key,omitempty"`
	// Ring is the name of that ring.
	Ring string `json:"ring,omitempty"`
	// Kind is "member", "ring", "instance", "partition" or "owner".
	Kind string `json:"kind"`
	// ID is the name of the node, the id of the instance or owner, or the number of the partition.
	ID string `json:"id,omitempty"`
	// Field is the name of the field, or "presence".
	Field string `json:"field"`
	// A and B are the two values as text; "-" if absent.
	A string `json:"a"`
	B string `json:"b"`
	// Behind is "a" or "b", the view with the older entry; "" if unknown.
	Behind string `json:"behind,omitempty"`
}

const absent = "-"

// Compare lists the differences between two snapshots, sorted by key, kind and id. Heartbeats always differ a little: they
// are compared only if heartbeats is true, and only if they differ by more than slack.
func Compare(a, b *Snapshot, heartbeats bool, slack time.Duration) []Difference {
	c := comparer{heartbeats: heartbeats, slack: slack}
	c.members(a.Nodes, b.Nodes)
	forBoth(a.Rings, b.Rings, func(r *Ring) string { return r.Key }, c.ring)
	forBoth(a.PartitionRings, b.PartitionRings, func(r *PartitionRing) string { return r.Key }, c.partitionRing)
	for i := range c.out {
		c.out[i].Ring = ringName(c.out[i].Key, a, b)
	}
	return c.out
}

// ringName returns the name of the ring under a key, from the first snapshot that has it; "" if none has.
func ringName(key string, snapshots ...*Snapshot) string {
	for _, s := range snapshots {
		if i := slices.IndexFunc(s.Rings, func(r Ring) bool { return r.Key == key }); i >= 0 {
			return s.Rings[i].Name
		}
		if i := slices.IndexFunc(s.PartitionRings, func(r PartitionRing) bool { return r.Key == key }); i >= 0 {
			return s.PartitionRings[i].Name
		}
	}
	return ""
}

type comparer struct {
	heartbeats bool
	slack      time.Duration
	out        []Difference
}

// forBoth walks two slices sorted by name in parallel and calls f for each name, with nil for a missing side.
func forBoth[T any, K interface{ ~string | ~int32 }](a, b []T, name func(*T) K, f func(a, b *T)) {
	for len(a) > 0 || len(b) > 0 {
		switch {
		case len(b) == 0 || len(a) > 0 && name(&a[0]) < name(&b[0]):
			f(&a[0], nil)
			a = a[1:]
		case len(a) == 0 || name(&b[0]) < name(&a[0]):
			f(nil, &b[0])
			b = b[1:]
		default:
			f(&a[0], &b[0])
			a = a[1:]
			b = b[1:]
		}
	}
}

func (c *comparer) field(key, kind, id, field, a, b, behind string) {
	if a != b {
		c.out = append(c.out, Difference{Key: key, Kind: kind, ID: id, Field: field, A: a, B: b, Behind: behind})
	}
}

func (c *comparer) members(a, b []Node) {
	forBoth(a, b, func(m *Node) string { return m.Name }, func(a, b *Node) {
		switch {
		case b == nil:
			c.field("", "member", a.Name, "presence", a.State, absent, "")
		case a == nil:
			c.field("", "member", b.Name, "presence", absent, b.State, "")
		default:
			c.field("", "member", a.Name, "state", a.State, b.State, "")
			c.field("", "member", a.Name, "addr", a.Addr, b.Addr, "")
		}
	})
}

func (c *comparer) ring(a, b *Ring) {
	switch {
	case b == nil:
		c.field(a.Key, "ring", "", "presence", Plural(len(a.Instances), "instance"), absent, "b")
		return
	case a == nil:
		c.field(b.Key, "ring", "", "presence", absent, Plural(len(b.Instances), "instance"), "a")
		return
	}
	c.field(a.Key, "ring", "", "deleted", strconv.FormatBool(a.Deleted), strconv.FormatBool(b.Deleted), "")
	gone := func(r *Ring, id string) string {
		for _, t := range r.Tombstones {
			if t.ID == id {
				return "LEFT"
			}
		}
		return absent
	}
	forBoth(a.Instances, b.Instances, func(i *Instance) string { return i.ID }, func(x, y *Instance) {
		switch {
		case y == nil:
			c.field(a.Key, "instance", x.ID, "presence", x.State, gone(b, x.ID), behindIfGone(gone(b, x.ID), "a", "b"))
		case x == nil:
			c.field(a.Key, "instance", y.ID, "presence", gone(a, y.ID), y.State, behindIfGone(gone(a, y.ID), "b", "a"))
		default:
			c.instance(a.Key, x, y)
		}
	})
}

// behindIfGone returns the side that is behind when only one has an entry: the holder if the other has a tombstone, else the
// side without the entry.
func behindIfGone(other, holder, missing string) string {
	if other == "LEFT" {
		return holder
	}
	return missing
}

func (c *comparer) instance(key string, x, y *Instance) {
	behind := older(x.Heartbeat, y.Heartbeat)
	f := func(field, a, b string) { c.field(key, "instance", x.ID, field, a, b, behind) }
	f("state", x.State, y.State)
	f("addr", x.Addr, y.Addr)
	f("zone", x.Zone, y.Zone)
	f("readOnly", strconv.FormatBool(x.ReadOnly), strconv.FormatBool(y.ReadOnly))
	f("registered", FormatTime(x.Registered), FormatTime(y.Registered))
	if !slices.Equal(x.TokenValues, y.TokenValues) {
		f("tokens", tokenText(x.TokenValues, y.TokenValues), tokenText(y.TokenValues, x.TokenValues))
	}
	if d := x.Heartbeat.Sub(y.Heartbeat).Abs(); c.heartbeats && d > c.slack {
		f("heartbeat", FormatTime(x.Heartbeat), FormatTime(y.Heartbeat))
	}
}

// tokenText describes how many tokens one side has, and how many of them the other side lacks.
func tokenText(mine, other []uint32) string {
	extra := 0
	for _, t := range mine {
		if _, found := slices.BinarySearch(other, t); !found {
			extra++
		}
	}
	return fmt.Sprintf("%d (%d others lack)", len(mine), extra)
}

func (c *comparer) partitionRing(a, b *PartitionRing) {
	switch {
	case b == nil:
		c.field(a.Key, "ring", "", "presence", Plural(len(a.Partitions), "partition"), absent, "b")
		return
	case a == nil:
		c.field(b.Key, "ring", "", "presence", absent, Plural(len(b.Partitions), "partition"), "a")
		return
	}
	forBoth(a.Partitions, b.Partitions, func(p *Partition) int32 { return p.ID }, func(x, y *Partition) {
		switch {
		case y == nil:
			c.field(a.Key, "partition", strconv.Itoa(int(x.ID)), "presence", x.State, absent, "")
		case x == nil:
			c.field(a.Key, "partition", strconv.Itoa(int(y.ID)), "presence", absent, y.State, "")
		default:
			c.partition(a.Key, x, y)
		}
	})
	forBoth(a.AllOwners(), b.AllOwners(), func(o *Owner) string { return o.ID }, func(x, y *Owner) {
		switch {
		case y == nil:
			c.field(a.Key, "owner", x.ID, "presence", strconv.Itoa(int(x.Partition)), absent, "")
		case x == nil:
			c.field(a.Key, "owner", y.ID, "presence", absent, strconv.Itoa(int(y.Partition)), "")
		default:
			c.field(a.Key, "owner", x.ID, "partition", strconv.Itoa(int(x.Partition)), strconv.Itoa(int(y.Partition)), older(x.Since, y.Since))
		}
	})
}

func (c *comparer) partition(key string, x, y *Partition) {
	id := strconv.Itoa(int(x.ID))
	c.field(key, "partition", id, "state", x.State, y.State, older(x.Since, y.Since))
	c.field(key, "partition", id, "since", FormatTime(x.Since), FormatTime(y.Since), older(x.Since, y.Since))
	c.field(key, "partition", id, "locked", strconv.FormatBool(x.Locked), strconv.FormatBool(y.Locked), older(x.LockedSince, y.LockedSince))
	c.field(key, "partition", id, "tokens", strconv.Itoa(x.Tokens), strconv.Itoa(y.Tokens), "")
}

// older returns the side with the earlier time.
func older(a, b time.Time) string {
	switch {
	case a.Before(b):
		return "a"
	case b.Before(a):
		return "b"
	default:
		return ""
	}
}
