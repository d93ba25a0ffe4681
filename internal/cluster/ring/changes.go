package ring

import (
	"bytes"
	"encoding/binary"
	"maps"

	"google.golang.org/protobuf/encoding/protowire"
)

// DecodeValueLike is [DecodeValue] for repeated reads of a ring: the result
// shares equal tokens and strings with known, which may be nil.
func DecodeValueLike(b []byte, known *Desc) (*Desc, error) {
	plain, err := DecodeSnappy(b)
	if err != nil {
		return nil, err
	}
	d, dec := NewDesc(), decoder{zones: map[string]string{}}
	if known != nil {
		dec.known = known.Instances
	}
	if err := dec.ring(d, plain); err != nil {
		return nil, err
	}
	return d, nil
}

// ChangeDecoder decodes gossip messages and reuses its memory. The zero value
// is ready to use. It is not safe for concurrent use.
type ChangeDecoder struct {
	plain []byte
	zones map[string]string
	desc  Desc
}

// Limits of the memory that a ChangeDecoder keeps. Most messages concern a few
// instances; full states are large and rare.
const (
	keptBytes     = 64 << 10
	keptInstances = 64
)

// Decode is [DecodeValueLike] without the entries that [Merge] into known would
// ignore. Most messages repeat known changes, which the heartbeat alone
// reveals. known must not be nil. The next call invalidates the result, but not
// the instances copied from it.
func (n *ChangeDecoder) Decode(b []byte, known *Desc) (*Desc, error) {
	plain, err := decodeSnappy(n.plain, b)
	if err != nil {
		return nil, err
	}
	if cap(plain) <= keptBytes {
		n.plain = plain
	}
	if n.desc.Instances == nil || len(n.desc.Instances) > keptInstances {
		n.desc.Instances = map[string]Instance{}
	}
	if n.zones == nil || len(n.zones) > keptInstances {
		n.zones = map[string]string{}
	}
	clear(n.desc.Instances)
	n.desc.Unknown = nil
	dec := decoder{zones: n.zones, known: known.Instances, changesOnly: true}
	if err := dec.ring(&n.desc, plain); err != nil {
		return nil, err
	}
	return &n.desc, nil
}

// MergeHeartbeats is [Merge] for changes that consist of heartbeats: it applies
// them and returns true. If in contains any other change, it applies nothing
// and returns false. It is fast if both rings share their token lists, see
// [ChangeDecoder].
func MergeHeartbeats(cur, in *Desc) bool {
	for id, i := range in.Instances {
		known, ok := cur.Instances[id]
		if !ok || i.Timestamp <= known.Timestamp || !equalExceptHeartbeat(&known, &i) || !sameTokens(normalTokens(&i), i.Tokens) {
			return false
		}
	}
	maps.Copy(cur.Instances, in.Instances)
	return true
}

// isNewer reports whether a merge would replace the known instance by the
// encoded one. It is true for damaged input, so that decoding returns the error.
func isNewer(b []byte, known *Instance) bool {
	var in Instance
	r := NewReader(b)
	for r.Next() {
		switch r.Num() {
		case fieldTimestamp:
			in.Timestamp = int64(r.Varint())
		case fieldState:
			in.State = State(r.Varint())
		default:
			r.pass()
		}
	}
	newer, deletes := in.supersedes(known)
	return r.Err() != nil || newer || deletes
}

// text returns the bytes as a string, the known one if they are equal.
func text(b []byte, known string) string {
	if string(b) == known {
		return known
	}
	return string(b)
}

// TokensLike is [Reader.Tokens], but returns the known list if the field
// encodes the same tokens. Its capacity is clipped, so appending copies it.
func (r *Reader) TokensLike(dst, known []uint32) []uint32 {
	if len(dst) == 0 && len(known) > 0 && r.typ == protowire.BytesType {
		at := *r
		if b := r.Bytes(); r.err == nil && encodes(b, known) {
			return known[:len(known):len(known)]
		}
		*r = at
	}
	return r.Tokens(dst)
}

// encodes reports whether b contains tokens as packed varints in their shortest
// form.
func encodes(b []byte, tokens []uint32) bool {
	for _, t := range tokens {
		if t >= 1<<28 && len(b) >= 8 { // fifteen of sixteen random tokens
			w := uint64(t)
			w = w&0x7f | w&0x3f80<<1 | w&0x1fc000<<2 | w&0xfe00000<<3 | w&0xf0000000<<4 | 0x80808080
			if binary.LittleEndian.Uint64(b)&(1<<40-1) != w {
				return false
			}
			b = b[5:]
			continue
		}
		var buf [binary.MaxVarintLen32]byte
		short := binary.AppendUvarint(buf[:0], uint64(t))
		if !bytes.HasPrefix(b, short) {
			return false
		}
		b = b[len(short):]
	}
	return len(b) == 0
}

// EqualExceptHeartbeats reports whether two rings differ in heartbeats at most.
// It is fast if they share their token lists, see [DecodeValueLike].
func EqualExceptHeartbeats(a, b *Desc) bool {
	if len(a.Instances) != len(b.Instances) || !bytes.Equal(a.Unknown, b.Unknown) {
		return false
	}
	for id, x := range a.Instances {
		if y, ok := b.Instances[id]; !ok || !equalExceptHeartbeat(&x, &y) {
			return false
		}
	}
	return true
}

func equalExceptHeartbeat(x, y *Instance) bool {
	return x.ID == y.ID && x.Addr == y.Addr && x.State == y.State && x.Zone == y.Zone &&
		x.RegisteredTimestamp == y.RegisteredTimestamp && x.ReadOnly == y.ReadOnly &&
		x.ReadOnlyUpdatedTimestamp == y.ReadOnlyUpdatedTimestamp && sameTokens(x.Tokens, y.Tokens) &&
		bytes.Equal(x.Unknown, y.Unknown) && maps.Equal(x.Versions, y.Versions)
}
