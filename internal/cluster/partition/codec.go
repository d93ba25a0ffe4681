package partition

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/klauspost/compress/snappy"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ring/ringpb"
)

// Codec is the name of the partition ring codec in messages.
const Codec = "partitionRingDesc"

// fieldScheme is the field of a partition that names a token scheme. This version preserves it as an unknown field.
const fieldScheme = 7

// MarshalBinary returns the partition ring as protobuf with sorted entries, so
// equal values have equal bytes.
func (d *Desc) MarshalBinary() ([]byte, error) { return d.AppendBinary(nil) }

// AppendBinary appends the result of [Desc.MarshalBinary]. The error is always
// nil.
func (d *Desc) AppendBinary(b []byte) ([]byte, error) {
	m := &ringpb.PartitionRing{Partitions: map[int32]*ringpb.Partition{}, Owners: map[string]*ringpb.Owner{}}
	for id, p := range d.Partitions {
		m.Partitions[id] = ringpb.WithUnknown(&ringpb.Partition{
			Id:                         p.ID,
			Tokens:                     p.Tokens,
			State:                      int32(p.State),
			StateTimestamp:             p.StateTimestamp,
			StateChangeLocked:          p.StateChangeLocked,
			StateChangeLockedTimestamp: p.StateChangeLockedTimestamp,
		}, p.Unknown)
	}
	for id, o := range d.Owners {
		m.Owners[id] = ringpb.WithUnknown(&ringpb.Owner{
			OwnedPartition:   o.OwnedPartition,
			State:            int32(o.State),
			UpdatedTimestamp: o.UpdatedTimestamp,
		}, o.Unknown)
	}
	return ringpb.Append(b, ringpb.WithUnknown(m, d.Unknown))
}

// Unmarshal decodes protobuf. It accepts every valid encoding and preserves
// unknown fields. The result does not alias b.
func Unmarshal(b []byte) (*Desc, error) { return unmarshalLike(b, NewDesc()) }

func unmarshalLike(b []byte, known *Desc) (*Desc, error) {
	var m ringpb.PartitionRing
	err := ringpb.Unmarshal(b, &m)
	if err != nil {
		return nil, fmt.Errorf("decode partition ring: %w", err)
	}
	d := NewDesc()
	d.Unknown, err = ringpb.Unknown(&m)
	if err != nil {
		return nil, fmt.Errorf("decode partition ring: %w", err)
	}
	for id, entry := range m.GetPartitions() {
		d.Partitions[id], err = partitionOf(entry, known.Partitions[id].Tokens)
		if err != nil {
			return nil, fmt.Errorf("decode partition ring: partition %d: %w", id, err)
		}
	}
	for id, entry := range m.GetOwners() {
		d.Owners[id], err = ownerOf(entry)
		if err != nil {
			return nil, fmt.Errorf("decode partition ring: owner %q: %w", id, err)
		}
	}
	return d, nil
}

func partitionOf(m *ringpb.Partition, knownTokens []uint32) (Partition, error) {
	unknown, err := ringpb.Unknown(m)
	return Partition{
		ID:                         m.GetId(),
		Tokens:                     ringpb.TokensLike(m.GetTokens(), knownTokens),
		State:                      State(m.GetState()),
		StateTimestamp:             m.GetStateTimestamp(),
		StateChangeLocked:          m.GetStateChangeLocked(),
		StateChangeLockedTimestamp: m.GetStateChangeLockedTimestamp(),
		Unknown:                    unknown,
	}, err
}

func ownerOf(m *ringpb.Owner) (Owner, error) {
	unknown, err := ringpb.Unknown(m)
	return Owner{
		OwnedPartition:   m.GetOwnedPartition(),
		State:            OwnerState(m.GetState()),
		UpdatedTimestamp: m.GetUpdatedTimestamp(),
		Unknown:          unknown,
	}, err
}

// EncodeValue encodes the partition ring as snappy-compressed protobuf.
func EncodeValue(d *Desc) []byte {
	b, _ := d.AppendBinary(nil)
	return snappy.Encode(nil, b)
}

// DecodeValue decodes the result of [EncodeValue]. It checks the size before it
// allocates memory.
func DecodeValue(b []byte) (*Desc, error) {
	plain, err := ring.DecodeSnappy(b)
	if err != nil {
		return nil, fmt.Errorf("decode partition ring: %w", err)
	}
	return Unmarshal(plain)
}

// DecodeValueLike is [DecodeValue] for repeated reads of a ring: it returns
// known if nothing has changed, and otherwise shares tokens with it. known may
// be nil.
func DecodeValueLike(b []byte, known *Desc) (*Desc, error) {
	if known == nil {
		return DecodeValue(b)
	}
	plain, err := ring.DecodeSnappy(b)
	if err != nil {
		return nil, fmt.Errorf("decode partition ring: %w", err)
	}
	d, err := unmarshalLike(plain, known)
	if err == nil && equal(d, known) {
		return known, nil
	}
	return d, err
}

func equal(a, b *Desc) bool {
	return bytes.Equal(a.Unknown, b.Unknown) && maps.EqualFunc(a.Partitions, b.Partitions, func(x, y Partition) bool {
		return x.ID == y.ID && x.State == y.State && x.StateTimestamp == y.StateTimestamp && x.StateChangeLocked == y.StateChangeLocked &&
			x.StateChangeLockedTimestamp == y.StateChangeLockedTimestamp && slices.Equal(x.Tokens, y.Tokens) && bytes.Equal(x.Unknown, y.Unknown)
	}) && maps.EqualFunc(a.Owners, b.Owners, func(x, y Owner) bool {
		return x.OwnedPartition == y.OwnedPartition && x.State == y.State && x.UpdatedTimestamp == y.UpdatedTimestamp && bytes.Equal(x.Unknown, y.Unknown)
	})
}

// Hash returns the hash of the whole partition ring, including tombstones and
// unknown fields. Equal values have equal hashes on every node.
func (d *Desc) Hash() ring.Hash {
	b, _ := d.AppendBinary(nil)
	return sha256.Sum256(b)
}

// TopologyHash returns the hash of everything that decides which partition
// receives a key. It ignores the timestamps of owners, and tombstones, which
// nodes drop at different times.
func (d *Desc) TopologyHash() ring.Hash {
	live := d.Clone()
	live.RemoveTombstones(time.Time{})
	for id, o := range live.Owners {
		o.UpdatedTimestamp = 0
		live.Owners[id] = o
	}
	return live.Hash()
}
