package ring

import (
	"maps"
	"slices"
	"time"
)

// Desc is the ring in the form that nodes exchange: a map from instance id to
// instance. Copies share the slices inside its instances, so replace these and
// never modify them.
type Desc struct {
	Instances map[string]Instance
	// Unknown holds the encoded protobuf fields that this version does not
	// know.
	Unknown []byte
}

// NewDesc returns an empty ring.
func NewDesc() *Desc { return &Desc{Instances: map[string]Instance{}} }

// Clone returns a copy with a map of its own.
func (d *Desc) Clone() *Desc {
	out := &Desc{Instances: maps.Clone(d.Instances), Unknown: slices.Clip(d.Unknown)}
	if out.Instances == nil {
		out.Instances = map[string]Instance{}
	}
	return out
}

// EntryNames returns the sorted instance ids.
func (d *Desc) EntryNames() []string {
	return slices.Sorted(maps.Keys(d.Instances))
}

// RemoveTombstones deletes the LEFT entries with a heartbeat before limit, or
// all of them for the zero time. It returns the number of remaining and of
// removed tombstones.
func (d *Desc) RemoveTombstones(limit time.Time) (total, removed int) {
	for id, i := range d.Instances {
		if i.State != Left {
			continue
		}
		if limit.IsZero() || time.Unix(i.Timestamp, 0).Before(limit) {
			delete(d.Instances, id)
			removed++
		} else {
			total++
		}
	}
	return total, removed
}
