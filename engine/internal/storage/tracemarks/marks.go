package tracemarks

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Marks holds the deletions and pins of a tenant at one time. It is immutable.
type Marks struct {
	Deletions []*Deletion // oldest first
	Progress  Progress
	// Pins holds the time at which each pin was written, by the clock of the store.
	Pins map[trace.ID]time.Time

	lastRefusal time.Time // zero without refusals

	err      error             // a deletion cannot be read, so queries must fail
	progress bucket.Object     // from which Progress was read; zero: read it again
	copies   []bucket.Object   // of spans, also those without a pin
	copied   map[trace.ID]bool // the traces of copies
	version  string
	deleted  []trace.ID // of all deletions, ascending
	pending  []trace.ID // of the deletions that Progress does not cover, ascending
	clean    map[block.ID]bool
}

// index computes the fields that follow from Deletions and Progress.
func (m *Marks) index() {
	m.clean = make(map[block.ID]bool, len(m.Progress.Clean))
	for _, id := range m.Progress.Clean {
		m.clean[id] = true
	}
	hash := sha256.New()
	for _, d := range m.Deletions {
		hash.Write([]byte(d.ID))
		covered := m.Examined(d)
		for _, id := range d.Traces {
			if m.deleted = append(m.deleted, trace.ID(id)); !covered {
				m.pending = append(m.pending, trace.ID(id))
			}
		}
	}
	m.deleted, m.pending = sortIDs(m.deleted), sortIDs(m.pending)
	if len(m.Deletions) > 0 {
		m.version = hex.EncodeToString(hash.Sum(nil)[:12])
	}
}

func compareIDs(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) }

func sortIDs(ids []trace.ID) []trace.ID {
	slices.SortFunc(ids, compareIDs)
	return slices.Compact(ids)
}

// Version identifies the set of deletions. It is empty if there are none.
func (m *Marks) Version() string { return m.version }

// Examined reports whether Progress covers a deletion.
func (m *Marks) Examined(d *Deletion) bool { return slices.Contains(m.Progress.Deletions, d.ID) }

// IsClean reports whether Progress lists a block.
func (m *Marks) IsClean(id block.ID) bool { return m.clean[id] }

// IsDeleted reports whether a deletion names a trace.
func (m *Marks) IsDeleted(id trace.ID) bool {
	_, ok := slices.BinarySearchFunc(m.deleted, id, compareIDs)
	return ok
}

// IsPinned reports whether a trace has a pin and is not deleted.
func (m *Marks) IsPinned(id trace.ID) bool {
	_, ok := m.Pins[id]
	return ok && !m.IsDeleted(id)
}

// DeletedIn returns the deleted traces that a source may have, ascending. The name of a block is its id.
func (m *Marks) DeletedIn(source string) []trace.ID {
	if m.clean[source] {
		return m.pending
	}
	return m.deleted
}

// PinnedBefore returns the traces whose pins were written before a time, ascending.
func (m *Marks) PinnedBefore(t time.Time) (ids []trace.ID) {
	for id, written := range m.Pins {
		if written.Before(t) && !m.IsDeleted(id) {
			ids = append(ids, id)
		}
	}
	return sortIDs(ids)
}

// Deleted returns the traces of all deletions, ascending. The caller must not change them.
func (m *Marks) Deleted() []trace.ID { return m.deleted }

// HasCopy reports whether the bucket has a pinned copy of a trace, also one whose pin is gone.
func (m *Marks) HasCopy(id trace.ID) bool { return m.copied[id] }

// NamesAny reports whether a test is true for one of the traces of the deletion.
func (d *Deletion) NamesAny(test func(trace.ID) bool) bool {
	return slices.ContainsFunc(d.Traces, func(id block.HexID) bool { return test(trace.ID(id)) })
}
