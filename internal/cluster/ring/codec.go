package ring

import (
	"fmt"

	"github.com/klauspost/compress/snappy"

	"github.com/ringctl/ringctl/internal/cluster/ring/ringpb"
)

// Codec is the name of the ring codec in messages.
const Codec = "ringDesc"

// MaxEncodedSize is the largest plain protobuf value, in bytes.
const MaxEncodedSize = ringpb.MaxEncodedSize

// MarshalBinary returns the ring as protobuf with sorted entries, so equal
// rings have equal bytes.
func (d *Desc) MarshalBinary() ([]byte, error) { return d.AppendBinary(nil) }

// AppendBinary appends the result of [Desc.MarshalBinary]. The error is always
// nil.
func (d *Desc) AppendBinary(b []byte) ([]byte, error) {
	instances := make(map[string]*ringpb.Instance, len(d.Instances))
	for id, i := range d.Instances {
		instances[id] = i.message()
	}
	return ringpb.Append(b, ringpb.WithUnknown(&ringpb.Ring{Instances: instances}, d.Unknown))
}

func (i *Instance) message() *ringpb.Instance {
	return ringpb.WithUnknown(&ringpb.Instance{
		Id:                       i.ID,
		Addr:                     i.Addr,
		Zone:                     i.Zone,
		State:                    int32(i.State),
		Tokens:                   i.Tokens,
		Timestamp:                i.Timestamp,
		RegisteredTimestamp:      i.RegisteredTimestamp,
		ReadOnly:                 i.ReadOnly,
		ReadOnlyUpdatedTimestamp: i.ReadOnlyUpdatedTimestamp,
		Versions:                 i.Versions,
	}, i.Unknown)
}

// Unmarshal decodes protobuf. It accepts every valid encoding, preserves
// unknown fields, and neither sorts nor cleans tokens. The result does not
// alias b.
func Unmarshal(b []byte) (*Desc, error) { return unmarshalLike(b, &Desc{}) }

func unmarshalLike(b []byte, known *Desc) (*Desc, error) {
	var m ringpb.Ring
	if err := ringpb.Unmarshal(b, &m); err != nil {
		return nil, fmt.Errorf("decode ring: %w", err)
	}
	unknown, err := ringpb.Unknown(&m)
	if err != nil {
		return nil, fmt.Errorf("decode ring: %w", err)
	}
	d := &Desc{Instances: make(map[string]Instance, len(m.GetInstances())), Unknown: unknown}
	for id, entry := range m.GetInstances() {
		d.Instances[id], err = instanceOf(entry, known.Instances[id].Tokens)
		if err != nil {
			return nil, fmt.Errorf("decode ring: instance %q: %w", id, err)
		}
	}
	return d, nil
}

func instanceOf(m *ringpb.Instance, knownTokens []uint32) (Instance, error) {
	unknown, err := ringpb.Unknown(m)
	return Instance{
		ID:                       m.GetId(),
		Addr:                     m.GetAddr(),
		Zone:                     m.GetZone(),
		State:                    State(m.GetState()),
		Tokens:                   ringpb.TokensLike(m.GetTokens(), knownTokens),
		Timestamp:                m.GetTimestamp(),
		RegisteredTimestamp:      m.GetRegisteredTimestamp(),
		ReadOnly:                 m.GetReadOnly(),
		ReadOnlyUpdatedTimestamp: m.GetReadOnlyUpdatedTimestamp(),
		Versions:                 m.GetVersions(),
		Unknown:                  unknown,
	}, err
}

// EncodeValue encodes the ring as snappy-compressed protobuf.
func EncodeValue(d *Desc) []byte {
	b, _ := d.AppendBinary(nil)
	return snappy.Encode(nil, b)
}

// DecodeValue decodes the result of [EncodeValue]. It checks the size before it
// allocates memory.
func DecodeValue(b []byte) (*Desc, error) { return DecodeValueLike(b, nil) }

// DecodeValueLike is [DecodeValue] for repeated reads of a ring: the result shares equal tokens with known, which may
// be nil.
func DecodeValueLike(b []byte, known *Desc) (*Desc, error) {
	plain, err := DecodeSnappy(b)
	if err != nil {
		return nil, fmt.Errorf("decode ring: %w", err)
	}
	if known == nil {
		return Unmarshal(plain)
	}
	return unmarshalLike(plain, known)
}

// DecodeSnappy decompresses a snappy block to at most [MaxEncodedSize] bytes.
func DecodeSnappy(b []byte) ([]byte, error) {
	n, err := snappy.DecodedLen(b)
	if err != nil {
		return nil, fmt.Errorf("snappy block: %w", err)
	}
	if n > MaxEncodedSize {
		return nil, fmt.Errorf("snappy block: %d bytes, limit is %d", n, MaxEncodedSize)
	}
	plain, err := snappy.Decode(nil, b)
	if err != nil {
		return nil, fmt.Errorf("snappy block: %w", err)
	}
	return plain, nil
}
