package resolve

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
)

// Rings returns the instance rings with exactly this name or key, or all for "".
func Rings(s *model.Snapshot, name string) []*model.Ring {
	var out []*model.Ring
	for i := range s.Rings {
		if r := &s.Rings[i]; name == "" || r.Name == name || r.Key == name {
			out = append(out, r)
		}
	}
	return out
}

// RingNames returns the names of the instance rings, and then those of the partition rings.
func RingNames(s *model.Snapshot) []string {
	var names []string
	for i := range s.Rings {
		names = append(names, s.Rings[i].Name)
	}
	for i := range s.PartitionRings {
		names = append(names, s.PartitionRings[i].Name)
	}
	return names
}

// Ring returns the name of an instance ring or a partition ring, and whether it exists. Letter case, dashes and a
// plural do not matter, as long as only one ring fits.
func Ring(s *model.Snapshot, name string) (string, bool) {
	_, instances := s.Ring(name)
	_, partitions := s.PartitionRing(name)
	if instances || partitions {
		return name, true
	}
	plain := func(text string) string {
		return strings.TrimSuffix(strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(text)), "s")
	}
	return only(name, RingNames(s), func(known string) bool { return plain(known) == plain(name) })
}

// only returns the one known name that fits, or else the typed one.
func only(typed string, known []string, fits func(string) bool) (string, bool) {
	known = slices.DeleteFunc(known, func(name string) bool { return !fits(name) })
	if len(known) != 1 {
		return typed, false
	}
	return known[0], true
}

// ZoneNames returns the zones of a ring, or of all rings for "", sorted.
func ZoneNames(s *model.Snapshot, ring string) []string {
	var names []string
	for _, r := range Rings(s, ring) {
		for _, z := range r.Zones {
			names = append(names, z.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Zone returns the name of a zone in any letter case, and whether the ring has it.
func Zone(s *model.Snapshot, ring, name string) (string, bool) {
	known := ZoneNames(s, ring)
	if slices.Contains(known, name) {
		return name, true
	}
	return only(name, known, func(zone string) bool { return strings.EqualFold(zone, name) })
}

// HasEntry reports whether a ring has an instance or a tombstone with this ID.
func HasEntry(r *model.Ring, id string) bool {
	_, found := r.Instance(id)
	return found || slices.ContainsFunc(r.Tombstones, func(t model.Tombstone) bool { return t.ID == id })
}

// RingsWith returns the rings that have all of these instances. If there is none, tombstones count too, so that a
// removal can be repeated.
func RingsWith(s *model.Snapshot, ids ...string) []*model.Ring {
	with := func(tombstones bool) []*model.Ring {
		return slices.DeleteFunc(Rings(s, ""), func(r *model.Ring) bool {
			return slices.ContainsFunc(ids, func(id string) bool {
				_, found := r.Instance(id)
				return !found && (!tombstones || !HasEntry(r, id))
			})
		})
	}
	if rings := with(false); len(rings) > 0 {
		return rings
	}
	return with(true)
}

// Main returns the ring that a person means without naming one: the only one, or else the only one that stores
// replicas. It is nil if that is not clear. A change must not rely on it.
func Main(rings []*model.Ring) *model.Ring {
	if len(rings) > 1 {
		rings = slices.DeleteFunc(slices.Clone(rings), func(r *model.Ring) bool {
			return r.Kind != model.KindQuorum || r.Unused
		})
	}
	if len(rings) != 1 {
		return nil
	}
	return rings[0]
}
