package ring

import (
	"reflect"
	"slices"
	"time"
)

// Merge applies the newer entries of in to cur, in place, and returns a ring
// with only the changed entries, which must be forwarded; nil if nothing
// changed. It does not modify in.
//
// An incoming entry replaces the known one if its timestamp is newer, or if it
// is equal and only the incoming one is LEFT. Entries missing in the incoming
// ring mean nothing, except with localCAS, for the result of a local
// compare-and-swap: then they were removed and become LEFT at now. If an
// accepted entry changed its tokens and a token has two owners, it goes to the
// one that is not LEAVING, then to the smaller id. The change does not contain
// owners that lost tokens without being part of in, because every node computes
// the same result.
//
// Merge is idempotent, and commutative and associative except for entries with
// equal timestamps and different content, where the first one received stays.
func Merge(cur, in *Desc, localCAS bool, now time.Time) (change *Desc) {
	if in == nil {
		return nil
	}
	if cur.Instances == nil {
		cur.Instances = map[string]Instance{}
	}
	updated, tokensChanged := cur.accept(in)
	if localCAS {
		updated = append(updated, cur.addTombstones(in, now)...)
	}
	if len(updated) == 0 {
		return nil
	}
	if tokensChanged {
		resolveConflicts(cur.Instances)
	}
	change = &Desc{Instances: make(map[string]Instance, len(updated))}
	for _, id := range updated {
		change.Instances[id] = cur.Instances[id]
	}
	return change
}

// OnlyHeartbeats reports whether [Merge] with the same arguments changes nothing but timestamps.
func OnlyHeartbeats(cur, in *Desc, localCAS bool) bool {
	for id, o := range in.Instances {
		t, known := cur.Instances[id]
		if !known || !sameTokens(o.Tokens, t.Tokens) {
			return false
		}
		o.Timestamp, o.Tokens, t.Tokens = t.Timestamp, nil, nil
		if !reflect.DeepEqual(o, t) {
			return false
		}
	}
	if localCAS {
		for id, t := range cur.Instances {
			if _, kept := in.Instances[id]; !kept && t.State != Left {
				return false
			}
		}
	}
	return true
}

// accept stores the newer entries of in, normalised.
func (d *Desc) accept(in *Desc) (updated []string, tokensChanged bool) {
	for id, o := range in.Instances {
		t := d.Instances[id] // the zero value if unknown
		newer, deletes := o.supersedes(&t)
		if !newer && !deletes {
			continue
		}
		switch tokens := normalTokens(&o); {
		case sameTokens(tokens, t.Tokens):
			o.Tokens = t.Tokens // share the slice, which also speeds up later comparisons
		default:
			o.Tokens = tokens
			tokensChanged = tokensChanged || newer
		}
		d.Instances[id] = o
		updated = append(updated, id)
	}
	return updated, tokensChanged
}

// supersedes reports whether the instance replaces the known one because it is
// newer, or because it is a tombstone of the same time.
func (i *Instance) supersedes(known *Instance) (newer, deletes bool) {
	return i.Timestamp > known.Timestamp, i.Timestamp == known.Timestamp && i.State == Left && known.State != Left
}

// addTombstones converts the entries missing in in to tombstones dated now.
func (d *Desc) addTombstones(in *Desc, now time.Time) (deleted []string) {
	for id, t := range d.Instances {
		if _, kept := in.Instances[id]; kept || t.State == Left {
			continue
		}
		t.State, t.Tokens, t.Timestamp = Left, nil, now.Unix()
		d.Instances[id] = t
		deleted = append(deleted, id)
	}
	return deleted
}

// normalTokens returns the sorted distinct tokens of i, none for a tombstone.
// It returns the slice of i itself if that is already normalised.
func normalTokens(i *Instance) []uint32 {
	if i.State == Left || len(i.Tokens) == 0 {
		return nil
	}
	if strictlySorted(i.Tokens) {
		return i.Tokens
	}
	t := slices.Clone(i.Tokens)
	slices.Sort(t)
	return slices.Compact(t)
}

// sameTokens compares two lists. It is fast if they share their array.
func sameTokens(a, b []uint32) bool {
	if len(a) != len(b) {
		return false
	}
	return len(a) == 0 || &a[0] == &b[0] || slices.Equal(a, b)
}

func strictlySorted(t []uint32) bool {
	for i := 1; i < len(t); i++ {
		if t[i-1] >= t[i] {
			return false
		}
	}
	return true
}
