package model

import (
	"hash/crc32"
	"reflect"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// reuse shares unchanged parts of the previous snapshot, if any. While only heartbeats change, that is nearly everything:
// tokens, ownership, quorums and partitions.
type reuse struct{ previous *Snapshot }

// Fingerprint identifies a value of a key.
type Fingerprint struct {
	size             int
	castagnoli, ieee uint32
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// FingerprintOf is ten times as fast as decoding. It need not resist forgery: a sender that can forge a value can also send
// it. Two values share a fingerprint with a probability of 2⁻⁶⁴.
func FingerprintOf(value []byte) Fingerprint {
	return Fingerprint{len(value), crc32.Checksum(value, castagnoli), crc32.ChecksumIEEE(value)}
}

// decode decodes a pair into v, sharing the previous value if it is unchanged.
func (u reuse) decode(p wire.Pair, print Fingerprint, v *Value) (err error) {
	var rings *ring.Desc
	var partitions *partition.Desc
	if u.previous != nil && u.previous.contents != nil {
		c := u.previous.contents
		rings = c.rings[p.Key]
		partitions = c.partitions[p.Key]
		if before, ok := c.prints[p.Key]; ok && before == print {
			switch {
			case p.Codec == ring.Codec && rings != nil:
				v.Ring = rings
				return nil
			case p.Codec == partition.Codec && partitions != nil:
				v.Partitions = partitions
				return nil
			}
		}
	}
	switch p.Codec {
	case ring.Codec:
		v.Ring, err = ring.DecodeValueLike(p.Value, rings)
	case partition.Codec:
		v.Partitions, err = partition.DecodeValueLike(p.Value, partitions)
	}
	return err
}

// ring returns the previous ring if only heartbeats have changed since.
func (u reuse) ring(s *Snapshot, r *Ring, p ringSettings) *Ring {
	if u.previous == nil || u.previous.contents == nil {
		return nil
	}
	d := u.previous.contents.rings[r.Key]
	if d == nil || !ring.EqualExceptHeartbeats(d, s.contents.rings[r.Key]) {
		return nil
	}
	old, ok := u.previous.Ring(r.Key)
	if !ok {
		return nil
	}
	if old.Deleted != r.Deleted || old.HeartbeatTimeout != r.HeartbeatTimeout || old.Kind != p.Kind {
		return nil
	}
	return old
}

// reported returns the settings that the processes report for a ring. Reading those of all processes for the view of
// each node would take quadratic time.
func (u reuse) reported(c *contents, key, known string) reported {
	if u.previous == nil || u.previous.contents == nil {
		return c.reportedSettings(key, known)
	}
	old := u.previous.contents
	o := &c.options
	sameInputs := old.options.Probes == o.Probes && old.options.Product == o.Product &&
		old.options.ExtendWrites == o.ExtendWrites
	sameEntries := old.rings[key] != nil && c.rings[key] != nil && ring.EqualExceptHeartbeats(old.rings[key], c.rings[key])
	if r, ok := old.reported[key]; ok && sameInputs && sameEntries {
		return r
	}
	return c.reportedSettings(key, known)
}

// idsOf returns the ids of all entries, sorted.
func idsOf(d *ring.Desc, old *Ring) []string {
	if old == nil {
		return d.EntryNames()
	}
	ids := make([]string, 0, len(d.Instances))
	for i := range old.Instances {
		ids = append(ids, old.Instances[i].ID)
	}
	for i := range old.Tombstones {
		ids = append(ids, old.Tombstones[i].ID)
	}
	return ids
}

// sameHealth reports whether two states of a ring that differ in heartbeats only have the same health and settings.
func (r *Ring) sameHealth(old *Ring) bool {
	sameIdentity := r.Name == old.Name && r.Product == old.Product && r.knownProduct == old.knownProduct
	samePlacement := r.ReplicationFactor == old.ReplicationFactor && r.ZoneAware == old.ZoneAware
	sameUse := r.Unused == old.Unused && r.Assumed == old.Assumed
	if !sameIdentity || !samePlacement || !sameUse {
		return false
	}
	sameFacts := reflect.DeepEqual(r.possible, old.possible) && reflect.DeepEqual(r.reported, old.reported)
	return sameFacts && slices.EqualFunc(r.Instances, old.Instances, func(a, b Instance) bool {
		sameState := a.Health == b.Health && a.Evidence == b.Evidence
		sameQuorums := a.CountsForWrite == b.CountsForWrite && a.CountsForRead == b.CountsForRead
		return a.ID == b.ID && sameState && sameQuorums
	})
}

// copyPlacement copies everything that does not depend on heartbeats.
func (r *Ring) copyPlacement(old *Ring) {
	for i := range r.Instances {
		r.Instances[i].Ownership = old.Instances[i].Ownership
		r.Instances[i].EffectiveOwnership = old.Instances[i].EffectiveOwnership
	}
	r.Hash = old.Hash
	r.Zones = old.Zones
	r.Spread = old.Spread
	r.EffectiveSpread = old.EffectiveSpread
	r.Write = old.Write
	r.Read = old.Read
	r.DuplicateTokens = old.DuplicateTokens
	r.Elected = old.Elected
	r.failures = old.failures
	r.Copies = old.Copies
}

// sameRings reports whether every instance ring, and its health, is unchanged.
func (u reuse) sameRings(s *Snapshot) bool {
	if u.previous == nil || u.previous.contents == nil {
		return false
	}
	isCopy := func(a, b Ring) bool {
		if a.Key != b.Key || len(a.Zones) != len(b.Zones) {
			return false
		}
		// A ring that was copied shares the zones of the previous one.
		return len(a.Zones) == 0 || &a.Zones[0] == &b.Zones[0]
	}
	return u.previous.contents.options.sameSettings(&s.contents.options) &&
		slices.EqualFunc(s.Rings, u.previous.Rings, isCopy)
}

// sameSettings reports whether two options give the same judgement at the same time.
func (o *Options) sameSettings(p *Options) bool {
	samePlacement := o.ReplicationFactor == p.ReplicationFactor && reflect.DeepEqual(o.ZoneAware, p.ZoneAware)
	if o.Product != p.Product || o.HeartbeatTimeout != p.HeartbeatTimeout || !samePlacement {
		return false
	}
	return reflect.DeepEqual(o.Profiles, p.Profiles) && reflect.DeepEqual(o.Config, p.Config)
}

// partitions copies an unchanged partition ring from the previous snapshot, to be judged again. All instance rings must
// be unchanged too.
func (u reuse) partitions(s *Snapshot, r *PartitionRing) bool {
	if u.previous.contents.partitions[r.Key] != s.contents.partitions[r.Key] {
		return false
	}
	old, ok := u.previous.PartitionRing(r.Key)
	if !ok {
		return false
	}
	if old.Deleted != r.Deleted || old.Product != r.Product || old.Unused != r.Unused {
		return false
	}
	name := r.Name
	size := r.Bytes
	*r = *old
	r.Name = name
	r.Bytes = size
	r.Partitions = slices.Clone(old.Partitions)
	for i := range r.Partitions {
		if p := &r.Partitions[i]; !p.Since.IsZero() {
			p.Age = Duration(s.At.Sub(p.Since))
		}
	}
	return true
}

// pair returns the pair with its encoded value.
func (c *contents) pair(p wire.Pair) wire.Pair {
	if d := c.rings[p.Key]; d != nil {
		p.Value = ring.EncodeValue(d)
	} else if d := c.partitions[p.Key]; d != nil {
		p.Value = partition.EncodeValue(d)
	}
	return p
}
