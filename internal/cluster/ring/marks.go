package ring

import (
	"maps"
	"strconv"
)

// The keys of [Instance.Versions] under which tempod publishes facts about an instance. Other products ignore them.
const (
	// MarkStopping is the time of the request to stop, in Unix seconds.
	MarkStopping = 0x73746f70
	// MarkDrained is the ReadOnlyUpdatedTimestamp of a completed drain. A later change of ReadOnly invalidates it.
	MarkDrained = 0x6472616e
	// MarkExcluded is 1 while the configuration of the instance excludes its zone, which makes it read-only.
	MarkExcluded = 0x6578636c
	// MarkNew orders the instances that have just chosen their tokens: it is about that time, in Unix milliseconds.
	MarkNew = 0x6e657720
	// MarkZones is [ZonesIgnored] or [ZonesUsed].
	MarkZones = 0x7a6f6e65
	// MarkFactor is the replication factor in the configuration of the instance, see [Config].FollowsFactor.
	MarkFactor = 0x66616374
	// MarkDisk, MarkRecord, MarkHeld and MarkCopies are the record of a replica's disk: its ID, the version of the record,
	// the times of the spans that are not in the bucket, and how these are replicated.
	MarkDisk   = 0x6469736b
	MarkRecord = 0x72656364
	MarkHeld   = 0x68656c64
	MarkCopies = 0x63707973
	// MarkCopied identifies the absent disks since whose departure the replica has copied from all other replicas.
	// Only release 0.7.0 sets it.
	MarkCopied = 0x63706964
)

// The values of [MarkZones]: the zone awareness in the configuration of an instance.
const (
	ZonesIgnored = 1
	ZonesUsed    = 2
)

// MarkName returns the name of a key of [Instance.Versions], or else its number.
func MarkName(key uint64) string {
	names := map[uint64]string{MarkStopping: "stopping", MarkDrained: "drained", MarkExcluded: "excluded", MarkNew: "new", MarkZones: "zones"}
	names[MarkFactor], names[MarkDisk], names[MarkRecord] = "factor", "disk", "record"
	names[MarkHeld], names[MarkCopies], names[MarkCopied] = "held", "copies", "copied"
	if name, ok := names[key]; ok {
		return name
	}
	return strconv.FormatUint(key, 10)
}

// Drained reports whether the instance is read-only and queries find all its spans in blocks.
func (i *Instance) Drained() bool {
	at := i.Versions[MarkDrained]
	return i.ReadOnly && at != 0 && at == uint64(i.ReadOnlyUpdatedTimestamp)
}

// SetDrained marks a read-only instance as drained.
func (i *Instance) SetDrained() {
	versions := map[uint64]uint64{}
	maps.Copy(versions, i.Versions) // which other copies of the instance share
	versions[MarkDrained] = uint64(i.ReadOnlyUpdatedTimestamp)
	i.Versions = versions
}

// Excluded reports whether the instance is read-only because its configuration excludes its zone.
func (i *Instance) Excluded() bool { return i.ReadOnly && i.Versions[MarkExcluded] != 0 }

// zoneMarks reports which values of [MarkZones] the instances publish.
func zoneMarks(instances []Instance) (ignored, used bool) {
	for n := range instances {
		mark := instances[n].Versions[MarkZones]
		ignored, used = ignored || mark == ZonesIgnored, used || mark == ZonesUsed
	}
	return ignored, used
}

// zoneAwareness returns whether a ring uses zones. Instances that publish their setting override that of the reader: zones
// are used once none ignores them. All readers therefore change their placement with the same change of the ring.
func zoneAwareness(instances []Instance, configured bool) bool {
	ignored, used := zoneMarks(instances)
	return !ignored && (used || configured)
}

// maxPublishedFactor keeps a damaged entry from raising the replication factor beyond what tempod accepts.
const maxPublishedFactor = 9

// publishedFactor returns the highest valid [MarkFactor], or 0. The highest one counts, so that a rolling restart has
// the larger number of copies from its first step or until its last one.
func publishedFactor(instances []Instance) (factor int) {
	for n := range instances {
		if mark := instances[n].Versions[MarkFactor]; mark <= maxPublishedFactor {
			factor = max(factor, int(mark))
		}
	}
	return factor
}

// PublishedFactor returns the replication factor that the instances have set for all readers, see
// [Config].FollowsFactor. It is 0 if they have set none, and for a part of a ring.
func (r *Ring) PublishedFactor() int { return r.published }
