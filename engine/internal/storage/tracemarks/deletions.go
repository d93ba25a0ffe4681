package tracemarks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// MaxDeleted bounds the trace ids in the deletions of a tenant, which each reader holds in memory.
const MaxDeleted = 1_000_000

// ErrTooMany refuses a deletion beyond MaxDeleted.
var ErrTooMany = fmt.Errorf("the deletions of a tenant can name at most %d traces until they expire; lower its retention instead", MaxDeleted)

// Delete stores a deletion. Queries of this process honour it at once, others after their next poll.
func (s *Store) Delete(ctx context.Context, tenantID string, ids []trace.ID, origin Origin) (*Deletion, error) {
	m, err := s.Current(ctx, tenantID)
	if err != nil {
		return nil, err
	}
	ids = sortIDs(slices.Clone(ids))
	if len(m.deleted)+len(ids) > MaxDeleted {
		return nil, ErrTooMany
	}
	d := &Deletion{Origin: origin}
	if d.ID, err = block.NewID(); err != nil {
		return nil, err
	}
	for _, id := range ids {
		d.Traces = append(d.Traces, block.HexID(id))
	}
	if err := writeJSON(ctx, s.b, objectName(tenantID, kindDeletion, d.ID), d); err != nil {
		return nil, fmt.Errorf("store the deletion: %w", err)
	}
	s.refreshAfterChange(ctx, tenantID)
	return d, nil
}

// refreshAfterChange only logs an error: the change is stored, and the next poll finds it.
func (s *Store) refreshAfterChange(ctx context.Context, tenantID string) {
	if err := s.Refresh(ctx, tenantID); err != nil {
		s.log.Warn("cannot read deletions and pins after a change", "tenant", tenantID, "err", err)
	}
}

// SaveProgress stores the progress of a tenant if it differs from that of m.
func (s *Store) SaveProgress(ctx context.Context, tenantID string, m *Marks, p Progress) error {
	if p.equal(&m.Progress) {
		return nil
	}
	if err := writeJSON(ctx, s.b, objectName(tenantID, kindProgress, progressID), p); err != nil {
		return fmt.Errorf("store the progress of deletions: %w", err)
	}
	return s.Refresh(ctx, tenantID)
}

// orphanAge is the time after which a copy of spans without a pin is not part of a pin in progress.
const orphanAge = time.Hour

// Tidy removes the pins of deleted traces, copies without a pin, and then the deletions that were made before a time.
//
// The marks may be a poll old, and a trace may have been pinned again since. So an object goes only if a new listing
// condemns it too.
func (s *Store) Tidy(ctx context.Context, tenantID string, m *Marks, now, expired time.Time) error {
	names := m.obsolete(tenantID, now, expired)
	if len(names) == 0 {
		return nil
	}
	current, err := s.Current(ctx, tenantID)
	if err != nil {
		return err
	}
	still := current.obsolete(tenantID, now, expired)
	names = slices.DeleteFunc(names, func(name string) bool { return !slices.Contains(still, name) })
	s.log.Info("removing pins of deleted traces, copies without a pin and expired deletions", "objects", names)
	return errors.Join(s.remove(ctx, names...), s.Refresh(ctx, tenantID))
}

func (m *Marks) obsolete(tenantID string, now, expired time.Time) (names []string) {
	for id := range m.Pins {
		if m.IsDeleted(id) {
			names = append(names, objectName(tenantID, kindPin, id.String()))
		}
	}
	for _, o := range m.copies {
		_, _, text, _ := parseName(o.Name)
		if id, err := trace.ParseID(text); err == nil && (m.IsDeleted(id) || !m.IsPinned(id) && now.Sub(o.Modified) > orphanAge) {
			names = append(names, o.Name)
		}
	}
	for _, d := range m.Deletions {
		if d.Time.Before(expired) {
			names = append(names, objectName(tenantID, kindDeletion, d.ID))
		}
	}
	if len(m.Deletions) == 0 && len(m.Pins) == 0 && !m.Progress.equal(&Progress{}) {
		names = append(names, objectName(tenantID, kindProgress, progressID))
	}
	return names
}

// remove deletes objects in order, up to the first error.
func (s *Store) remove(ctx context.Context, names ...string) error {
	for _, name := range names {
		if err := s.b.Delete(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
