// Package history records the state of a cluster over time in an append-only file: one JSON line per snapshot, which
// contains only the changes since the previous line.
//
// Start with [NewWriter] and [Read]. Heartbeats take a few bytes each; tokens are written once. A truncated file is readable
// up to the last complete line. docs/formats/history.md describes the format.
package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Format is the name and version in the first line of a file.
const Format = "ringctl-history/1"

// MaxLine bounds one line; a longer one is an error.
const MaxLine = 128 << 20

// ErrFormat means that a file is not a history, or has an unknown version.
var ErrFormat = errors.New("not a ringctl history")

// header is the first line of each recording. A file may contain several recordings.
type header struct {
	Format string    `json:"format"`
	At     time.Time `json:"at"`
}

// line is one snapshot as the difference from the previous one.
type line struct {
	At    time.Time  `json:"at"`
	From  string     `json:"from"`
	Mode  model.Mode `json:"mode"`
	Label string     `json:"label,omitempty"`
	// Nodes are all gossip nodes, if any of them changed.
	Nodes []node     `json:"nodes,omitempty"`
	Keys  []keyDelta `json:"keys,omitempty"`
	// Dropped are removed keys.
	Dropped []string `json:"dropped,omitempty"`
	journalFields
}

type node struct {
	Name  string `json:"name"`
	Addr  string `json:"addr"`
	State uint8  `json:"state"`
	Zone  string `json:"zone,omitempty"`
	Role  uint8  `json:"role,omitempty"`
}

// keyDelta is the change of one key.
type keyDelta struct {
	Key     string `json:"key"`
	Codec   string `json:"codec"`
	Deleted bool   `json:"deleted,omitempty"`
	// Value is the whole value. With Part it contains only entries that are new or have changed in more than their
	// heartbeat.
	Value []byte `json:"value,omitempty"`
	Part  bool   `json:"part,omitempty"`
	// Gone are removed entries. Owners of partitions have the prefix "owner/".
	Gone []string `json:"gone,omitempty"`
	// Beats are new heartbeats in Unix seconds, for entries without other changes.
	Beats map[string]int64 `json:"beats,omitempty"`
}

// Writer appends snapshots. It is not safe for concurrent use.
type Writer struct {
	w     io.Writer
	state state
	begun bool
}

// NewWriter returns a writer. Its first snapshot starts a new recording, and each line is one call of w.Write.
func NewWriter(w io.Writer) *Writer { return &Writer{w: w, state: newState()} }

// Add writes a snapshot. An unchanged one becomes a short line, which records that the cluster was read.
func (w *Writer) Add(s *model.Snapshot) error { return w.add(s, s.View(), journalFields{}) }

func (w *Writer) add(s *model.Snapshot, v *gossip.View, fields journalFields) error {
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	if !w.begun {
		if err := enc.Encode(header{Format: Format, At: s.At.UTC()}); err != nil {
			return fmt.Errorf("record: %w", err)
		}
		w.begun = true
	}
	l, err := w.state.difference(v)
	if err != nil {
		return fmt.Errorf("record: %w", err)
	}
	l.At, l.From, l.Mode, l.Label = s.At.UTC(), s.From, s.Mode, s.Label
	l.journalFields = fields
	if err := enc.Encode(l); err != nil {
		return fmt.Errorf("record: %w", err)
	}
	if _, err := w.w.Write(out.Bytes()); err != nil {
		return fmt.Errorf("record: %w", err)
	}
	return nil
}

// state holds the previous snapshot, decoded.
type state struct {
	nodes      []node
	rings      map[string]*ring.Desc
	partitions map[string]*partition.Desc
	opaque     map[string]wire.Pair
	meta       map[string]wire.Pair // pairs without their values, by key
}

func newState() state {
	return state{rings: map[string]*ring.Desc{}, partitions: map[string]*partition.Desc{}, opaque: map[string]wire.Pair{},
		meta: map[string]wire.Pair{}}
}

// difference updates the state with a view and returns the changes.
func (s *state) difference(v *gossip.View) (*line, error) {
	l := &line{}
	nodes := nodesOf(v.Nodes)
	if !sameNodes(nodes, s.nodes) {
		l.Nodes, s.nodes = nodes, nodes
	}
	seen := map[string]bool{}
	for _, p := range v.Pairs {
		seen[p.Key] = true
		k, err := s.changed(p)
		if err != nil {
			return nil, fmt.Errorf("key %s: %w", p.Key, err)
		}
		if k != nil {
			l.Keys = append(l.Keys, *k)
		}
	}
	for name := range s.meta {
		if !seen[name] {
			l.Dropped = append(l.Dropped, name)
			s.drop(name)
		}
	}
	return l, nil
}

func (s *state) drop(name string) {
	delete(s.rings, name)
	delete(s.partitions, name)
	delete(s.opaque, name)
	delete(s.meta, name)
}

// changed updates the state with a pair and returns its changes, or nil. A value that cannot be decoded is stored as it is.
func (s *state) changed(p wire.Pair) (*keyDelta, error) {
	before, known := s.meta[p.Key]
	s.meta[p.Key] = wire.Pair{Key: p.Key, Codec: p.Codec, Deleted: p.Deleted}
	k := &keyDelta{Key: p.Key, Codec: p.Codec, Deleted: p.Deleted}
	known = known && before.Codec == p.Codec
	moved := !known || before.Deleted != p.Deleted
	switch p.Codec {
	case ring.Codec:
		d, err := ring.DecodeValue(p.Value)
		if err != nil {
			break
		}
		old := s.rings[p.Key]
		s.rings[p.Key] = d
		if !known || old == nil {
			k.Value = p.Value
			return k, nil
		}
		ringPart(k, old, d)
		return k.orNil(moved), nil
	case partition.Codec:
		d, err := partition.DecodeValue(p.Value)
		if err != nil {
			break
		}
		old := s.partitions[p.Key]
		s.partitions[p.Key] = d
		if !known || old == nil {
			k.Value = p.Value
			return k, nil
		}
		partitionPart(k, old, d)
		return k.orNil(moved), nil
	}
	delete(s.rings, p.Key)
	delete(s.partitions, p.Key)
	if old, ok := s.opaque[p.Key]; ok && !moved && bytes.Equal(old.Value, p.Value) {
		return nil, nil
	}
	s.opaque[p.Key], k.Value = p, p.Value
	return k, nil
}

func (k *keyDelta) orNil(moved bool) *keyDelta {
	if !moved && k.Value == nil && k.Gone == nil && k.Beats == nil {
		return nil
	}
	k.Part = true
	return k
}
