package gossip

import (
	"encoding/binary"
	"errors"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// A heartbeat repeats the whole entry of an instance, about 700 bytes with its tokens, and each node forwards it about
// ten times. So a node forwards the whole entry only once, and then a short heartbeat: the name of the entry, its
// new time, and a hash of the rest. A receiver whose entry has this hash rebuilds the whole heartbeat, and merges that
// as usual. Any other receiver has missed a change; it ignores the short heartbeat and soon gets a whole one.
//
// Short heartbeats are sent only while every member has announced that it reads them, which Tempo does not.

const (
	// shortCodec names the value of a short heartbeat: time and hash in 8 bytes each, big-endian, then the entry's name.
	shortCodec = "beat"
	// shortVersion is the highest delegate protocol version of a member that reads short heartbeats. The version in use
	// stays 0, so memberlist lets such members join all others.
	shortVersion = 1
)

// renewable is implemented by values whose heartbeats can be shortened.
type renewable interface {
	// Stamp returns the time of an entry and a hash of its other fields. ok is false if these have just changed.
	Stamp(name string) (at int64, hash uint64, ok bool)
	// Renewed returns a value with only the named entry, dated at. It returns nil unless the entry is older than that and
	// has the hash.
	Renewed(name string, at int64, hash uint64) Value
}

// shorten returns the short form of the heartbeat of one entry in a change; nil if there is none.
func shorten(change *Change, name string) []byte {
	v, ok := change.Value.(renewable)
	if !ok || !change.Heartbeats || change.Deleted || name == "" {
		return nil
	}
	at, hash, ok := v.Stamp(name)
	if !ok {
		return nil
	}
	value := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(at)), hash)
	b, err := wire.Pair{Key: change.Key, Codec: shortCodec, Value: append(value, name...)}.MarshalBinary()
	if err != nil {
		return nil
	}
	return b
}

// lengthen returns the update that a short heartbeat stands for, without the encoded value. ok is false if the
// heartbeat is no news or does not fit.
func (s *Store) lengthen(p wire.Pair) (_ Update, ok bool, _ error) {
	if len(p.Value) <= 16 {
		return Update{}, false, errors.New("a short heartbeat is incomplete")
	}
	e := s.entries[p.Key]
	if e == nil {
		return Update{}, false, nil
	}
	known, ok := e.value.(renewable)
	if !ok {
		return Update{}, false, nil
	}
	at, hash := binary.BigEndian.Uint64(p.Value), binary.BigEndian.Uint64(p.Value[8:])
	v := known.Renewed(string(p.Value[16:]), int64(at), hash)
	if v == nil {
		return Update{}, false, nil
	}
	return Update{Pair: wire.Pair{Key: p.Key, Codec: e.codec.ID()}, codec: e.codec, value: v}, true, nil
}
