package gossip

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// The reasons why the store refuses a pair or an update.
var (
	ErrUnknownCodec = errors.New("unknown codec")
	ErrUnknownKey   = errors.New("unknown key")
	ErrFull         = errors.New("the store is full")
	ErrEmptyKey     = errors.New("empty key")
	ErrCodecChanged = errors.New("the key holds a value of another codec")
	ErrVersion      = errors.New("the value has changed meanwhile")
	ErrNoChange     = errors.New("no change detected")
)

// StoreOptions configures a [Store].
type StoreOptions struct {
	LeftTimeout     time.Duration // drops tombstones older than this; 0: keeps them
	ObsoleteTimeout time.Duration // Expire drops keys deleted longer ago
	Keys            []string      // refuses received pairs with other keys; nil: accepts all
	MaxBytes        int           // refuses new entries when all values together are larger; 0: no limit
	MaxAhead        time.Duration // refuses received entries dated further ahead; 0: no limit
}

// Store holds the merged value of every key. It is pure: no goroutines, no I/O, and time is a parameter. It is not
// safe for concurrent use, except for Decode.
type Store struct {
	codecs  map[string]Codec
	entries map[string]*entry
	dropped map[string]uint64 // last versions of dropped keys, so that versions never repeat
	bytes   int               // estimated size of all values
	checked time.Time         // last exact calculation of bytes
	opt     StoreOptions
}

type entry struct {
	codec      Codec
	value      Value
	version    uint64
	deleted    bool
	updated    int64  // Unix milliseconds of the deletion
	encoded    []byte // value bytes, until the value changes
	bytes      int    // estimated size of the value
	tombstones int    // tombstones in the value
}

// Change describes what an update changed in a key. Other nodes need exactly this part.
type Change struct {
	Key              string
	Codec            string
	Value            Value // the changed entries; the whole value if only the deletion flag changed
	Deleted          bool
	UpdateTimeMillis int64
	Version          uint64   // of the key after the change, counted locally
	Entries          []string // names in Value
	Created          bool     // the key was not known before
	Removed          int      // old tombstones dropped
	Heartbeats       bool     // Value contains nothing but heartbeats
}

// Pair returns the change as one message.
func (c *Change) Pair() wire.Pair { return c.pair(c.Value) }

func (c *Change) pair(v Value) wire.Pair {
	return wire.Pair{Key: c.Key, Value: v.Encode(), Codec: c.Codec, Deleted: c.Deleted,
		UpdateTimeMillis: c.UpdateTimeMillis}
}

// Update is a decoded pair, ready to merge.
type Update struct {
	wire.Pair
	codec Codec
	value Value
}

// NewStore returns an empty store for values of the given codecs.
func NewStore(codecs []Codec, opt StoreOptions) *Store {
	s := &Store{codecs: map[string]Codec{}, entries: map[string]*entry{}, dropped: map[string]uint64{}, opt: opt}
	for _, c := range codecs {
		s.codecs[c.ID()] = c
	}
	return s
}

// Decode reads the value of a pair. It is safe to call concurrently with the other methods.
func (s *Store) Decode(p wire.Pair) (Update, error) {
	if p.Key == "" {
		return Update{}, ErrEmptyKey
	}
	if err := naming.Check(p.Key); err != nil {
		return Update{}, fmt.Errorf("key %q: %w", naming.Printable(p.Key), err)
	}
	if s.opt.Keys != nil && !slices.Contains(s.opt.Keys, p.Key) {
		return Update{}, fmt.Errorf("%w %q", ErrUnknownKey, p.Key)
	}
	codec := s.codecs[p.Codec]
	if codec == nil {
		return Update{}, fmt.Errorf("key %s: %w %q", p.Key, ErrUnknownCodec, p.Codec)
	}
	v, err := codec.Decode(p.Value)
	if err != nil {
		return Update{}, fmt.Errorf("key %s: %w", p.Key, err)
	}
	return Update{Pair: p, codec: codec, value: v}, nil
}

// Apply merges a received update without its invalid entries and returns an error for each of those. A nil change
// means that the update contained nothing new.
func (s *Store) Apply(u Update, now time.Time) (change *Change, refused []error, err error) {
	ahead := s.opt.MaxAhead
	if ahead == 0 {
		ahead = math.MaxInt64
	}
	refused = u.value.RemoveInvalid(now.Add(ahead))
	if s.full(len(u.Pair.Value), now) && !s.keepKnown(&u) {
		return nil, refused, fmt.Errorf("key %s: %w", u.Key, ErrFull)
	}
	change, err = s.merge(u, false, now)
	return change, refused, err
}

// full reports whether n further bytes exceed the limit. It calculates the exact size at most once a second.
func (s *Store) full(n int, now time.Time) bool {
	if s.opt.MaxBytes == 0 || s.bytes+n <= s.opt.MaxBytes {
		return false
	}
	if now.Sub(s.checked) >= time.Second || now.Before(s.checked) {
		s.checked = now
		s.Pairs()
	}
	return s.bytes+n > s.opt.MaxBytes
}

// keepKnown removes new entries from an update, so that a full store still accepts heartbeats. It returns false if
// nothing remains.
func (s *Store) keepKnown(u *Update) bool {
	e := s.entries[u.Key]
	if e == nil || len(u.Pair.Value) > maxGossip {
		return false
	}
	have, ok := e.value.(Picker)
	in, ok2 := u.value.(Picker)
	if !ok || !ok2 {
		return false
	}
	known := have.Pick(u.value.EntryNames())
	if known == nil {
		return false
	}
	u.value = in.Pick(known.EntryNames())
	return u.value != nil
}

// CAS merges a value that the caller derived from the result of Get, given the version Get returned (0 for a missing
// key). Entries missing in the value become tombstones. ErrVersion asks for a retry with the current value.
// ErrNoChange means that the update cannot be told from the stored value, as for a second update within the same
// second.
func (s *Store) CAS(key, codec string, version uint64, value Value, now time.Time) (*Change, error) {
	c := s.codecs[codec]
	if c == nil {
		return nil, fmt.Errorf("key %s: %w %q", key, ErrUnknownCodec, codec)
	}
	if version > 0 {
		if e := s.entries[key]; e == nil || e.version != version {
			return nil, fmt.Errorf("key %s: %w", key, ErrVersion)
		}
	}
	change, err := s.merge(Update{Pair: wire.Pair{Key: key, Codec: codec}, codec: c, value: value}, version > 0, now)
	if err == nil && change == nil {
		err = fmt.Errorf("key %s: %w", key, ErrNoChange)
	}
	return change, err
}

// Delete marks a whole key as deleted. Reads return the value until Expire drops it; updates received in the meantime
// do not revive it. Never delete a ring in use: all its instances disappear and return one by one.
func (s *Store) Delete(key string, now time.Time) (*Change, error) {
	e := s.entries[key]
	if e == nil {
		return nil, nil
	}
	p := wire.Pair{Key: key, Codec: e.codec.ID(), Deleted: true, UpdateTimeMillis: now.UnixMilli()}
	return s.merge(Update{Pair: p, codec: e.codec, value: e.value.Clone()}, false, now)
}

// misdated is a value that can recover from a wrong clock. Entries that this node stored while its clock was ahead
// would win over every update until that time comes.
type misdated interface {
	// GiveWay removes the entries dated after latest for which in has one that is not. The others stay, because it may
	// be now that the clock is wrong: a node whose clock is hours behind must not lose the ring.
	GiveWay(in Value, latest time.Time)
}

// merge applies an update. All changes of values happen here. The order of the steps is dskit's; with another order,
// nodes would disagree.
func (s *Store) merge(u Update, localCAS bool, now time.Time) (*Change, error) {
	e := s.entries[u.Key]
	created := e == nil
	if created {
		if u.Deleted {
			return nil, nil
		}
		e = &entry{codec: u.codec, version: s.dropped[u.Key]}
	} else if e.codec.ID() != u.codec.ID() {
		return nil, fmt.Errorf("key %s: %w: %s, not %s", u.Key, ErrCodecChanged, e.codec.ID(), u.codec.ID())
	}
	var change Value
	if created {
		e.value, change = u.value, u.value.Clone()
	} else {
		if v, ok := e.value.(misdated); ok && s.opt.MaxAhead > 0 {
			v.GiveWay(u.value, now.Add(s.opt.MaxAhead))
		}
		change = e.value.Merge(u.value, localCAS, now)
	}
	flag := u.Deleted && u.UpdateTimeMillis != 0 && u.UpdateTimeMillis > e.updated
	news := !empty(change)
	if !news && !flag {
		return nil, nil
	}
	e.encoded = nil
	removed := 0
	if s.opt.LeftTimeout > 0 {
		if !news {
			change = nil
		}
		removed = e.dropTombstones(change, now.Add(-s.opt.LeftTimeout))
		if news && empty(change) {
			// The tombstone has already expired, so there is nothing to forward. The merged value keeps its state;
			// the next full exchange restores an entry that other nodes still have.
			return nil, nil
		}
	}
	if flag {
		e.deleted, e.updated = true, u.UpdateTimeMillis
	}
	if !news {
		change = e.value.Clone()
	}
	value, ok := change.(HeartbeatValue)
	e.version++
	s.entries[u.Key] = e
	s.resize(e, e.bytes+len(u.Pair.Value))
	return &Change{
		Key: u.Key, Codec: e.codec.ID(), Value: change, Deleted: e.deleted, UpdateTimeMillis: e.updated,
		Version: e.version, Entries: change.EntryNames(), Created: created, Removed: removed,
		Heartbeats: ok && value.OnlyHeartbeats(),
	}, nil
}

// dropTombstones removes the tombstones older than limit from the value and from its latest change, which may be nil,
// and returns how many the value lost. It scans the value only if that contains tombstones, because heartbeats arrive
// by the hundred per second and a ring has thousands of entries.
func (e *entry) dropTombstones(change Value, limit time.Time) (removed int) {
	if change != nil {
		stay, gone := change.RemoveTombstones(limit)
		e.tombstones += stay + gone
	}
	if e.tombstones > 0 {
		e.tombstones, removed = e.value.RemoveTombstones(limit)
	}
	return removed
}

func empty(v Value) bool { return v == nil || len(v.EntryNames()) == 0 }

// Get returns a copy of the value without tombstones, and its version; nil and 0 for a missing key.
func (s *Store) Get(key string) (Value, uint64) {
	e := s.entries[key]
	if e == nil {
		return nil, 0
	}
	v := e.value.Clone()
	v.RemoveTombstones(time.Time{})
	return v, e.version
}

// Pair returns one key with its tombstones, as sent to other nodes.
func (s *Store) Pair(key string) (wire.Pair, bool) {
	e := s.entries[key]
	if e == nil {
		return wire.Pair{}, false
	}
	if e.encoded == nil {
		e.encoded = e.value.Encode()
		s.resize(e, len(e.encoded))
	}
	return wire.Pair{Key: key, Value: e.encoded, Codec: e.codec.ID(), Deleted: e.deleted,
		UpdateTimeMillis: e.updated}, true
}

func (s *Store) resize(e *entry, bytes int) {
	s.bytes += bytes - e.bytes
	e.bytes = bytes
}

// Pairs returns all keys with their tombstones, sorted. The value bytes belong to the store and must not be changed.
func (s *Store) Pairs() []wire.Pair {
	pairs := make([]wire.Pair, 0, len(s.entries))
	for key := range s.entries {
		p, _ := s.Pair(key)
		pairs = append(pairs, p)
	}
	slices.SortFunc(pairs, func(a, b wire.Pair) int { return strings.Compare(a.Key, b.Key) })
	return pairs
}

// Keys returns the keys with the prefix, sorted.
func (s *Store) Keys(prefix string) []string {
	var keys []string
	for k := range s.entries {
		if strings.HasPrefix(k, prefix) {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	return keys
}

// Expire drops and returns the keys that were deleted longer ago than the obsolete timeout.
func (s *Store) Expire(now time.Time) []string {
	var gone []string
	for k, e := range s.entries {
		if e.deleted && now.UnixMilli()-e.updated > s.opt.ObsoleteTimeout.Milliseconds() {
			delete(s.entries, k)
			s.resize(e, 0)
			s.dropped[k] = e.version
			gone = append(gone, k)
		}
	}
	slices.Sort(gone)
	return gone
}

// KeyInfo describes one key of a store.
type KeyInfo struct {
	Key        string
	Codec      string
	Version    uint64 // counted locally, not comparable between nodes
	Deleted    bool
	UpdateTime time.Time // of the deletion; zero otherwise
	Size       int       // bytes of the encoded value
	Entries    int       // tombstones included
	Tombstones int
}

// Info describes all keys, sorted.
func (s *Store) Info() []KeyInfo {
	var infos []KeyInfo
	for _, p := range s.Pairs() {
		e := s.entries[p.Key]
		live := e.value.Clone()
		live.RemoveTombstones(time.Time{})
		info := KeyInfo{
			Key: p.Key, Codec: p.Codec, Version: e.version, Deleted: e.deleted, Size: len(p.Value),
			Entries: len(e.value.EntryNames()),
		}
		info.Tombstones = info.Entries - len(live.EntryNames())
		if e.updated != 0 {
			info.UpdateTime = time.UnixMilli(e.updated)
		}
		infos = append(infos, info)
	}
	return infos
}
