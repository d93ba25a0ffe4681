package tracemarks

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Pin stores a copy of a trace, as OTLP TracesData. A pin that exists is replaced.
func (s *Store) Pin(ctx context.Context, tenantID string, id trace.ID, otlp []byte, origin Origin) error {
	if len(otlp) > maxObject {
		return fmt.Errorf("pin trace %s: it has %d bytes; the maximum is %d", id, len(otlp), maxObject)
	}
	err := writeSpans(ctx, s.b, objectName(tenantID, kindSpans, id.String()), otlp)
	if err == nil {
		err = writeJSON(ctx, s.b, objectName(tenantID, kindPin, id.String()), Pin{block.HexID(id), origin})
	}
	if err != nil {
		return fmt.Errorf("pin trace %s: %w", id, err)
	}
	_ = s.b.Delete(ctx, UnpinnedName(tenantID, id)) // it has no effect while the pin exists
	s.refreshAfterChange(ctx, tenantID)
	return nil
}

// UnpinnedPrefix starts the names of the empty objects by which a backup tells a pin that was ended from a lost one.
const UnpinnedPrefix = "~unpinned/"

// UnpinnedName returns the name of that object for a trace.
func UnpinnedName(tenantID string, id trace.ID) string {
	return UnpinnedPrefix + tenantID + "/" + id.String()
}

// Unpin removes a pin and its copy of the trace.
func (s *Store) Unpin(ctx context.Context, tenantID string, id trace.ID) error {
	name := func(kind string) string { return objectName(tenantID, kind, id.String()) }
	if err := write(ctx, s.b, UnpinnedName(tenantID, id), nil); err != nil { // a full disk must not prevent the rest
		s.log.Warn(
			"cannot record that a trace was unpinned, so backups keep the pin", "tenant", tenantID, "trace", id, "err", err)
	}
	if err := s.remove(ctx, name(kindPin), name(kindSpans), name(kindLate)); err != nil {
		return fmt.Errorf("unpin trace %s: %w", id, err)
	}
	s.refreshAfterChange(ctx, tenantID)
	return nil
}

// Pins reads the pins of a tenant, oldest first.
func (s *Store) Pins(ctx context.Context, tenantID string) ([]*Pin, error) {
	m, err := s.Current(ctx, tenantID)
	if err != nil {
		return nil, err
	}
	ids := slices.DeleteFunc(slices.SortedFunc(maps.Keys(m.Pins), compareIDs), m.IsDeleted)
	pins := make([]*Pin, len(ids))
	var group errgroup.Group
	group.SetLimit(concurrentReads)
	for i, id := range ids {
		group.Go(func() (err error) {
			pins[i], err = readJSON[Pin](ctx, s.b, objectName(tenantID, kindPin, id.String()))
			return unlessRemoved(err)
		})
	}
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("read pins: %w", err)
	}
	pins = slices.DeleteFunc(pins, func(p *Pin) bool { return p == nil })
	slices.SortStableFunc(pins, func(a, b *Pin) int { return a.Time.Compare(b.Time) })
	return pins, nil
}

func unlessRemoved(err error) error {
	if errors.Is(err, bucket.ErrNotFound) {
		return nil
	}
	return err
}

// PinnedSpans returns the copy of a trace, which is empty unless the last poll found a pin.
func (s *Store) PinnedSpans(ctx context.Context, tenantID string, id trace.ID) ([]byte, error) {
	m, err := s.Polled(ctx, tenantID)
	if err != nil || !m.IsPinned(id) {
		return nil, err
	}
	spans, late, err := s.readCopies(ctx, tenantID, id)
	if err != nil || len(spans) == 0 || len(late) == 0 {
		return spans, err
	}
	return trace.Merge(spans, late)
}

func (s *Store) readCopies(ctx context.Context, tenantID string, id trace.ID) (spans, late []byte, err error) {
	var group errgroup.Group
	for kind, dst := range map[string]*[]byte{kindSpans: &spans, kindLate: &late} {
		group.Go(func() (err error) {
			*dst, err = readSpans(ctx, s.b, objectName(tenantID, kind, id.String()))
			return unlessRemoved(err)
		})
	}
	if err := group.Wait(); err != nil {
		return nil, nil, fmt.Errorf("read the pinned copy of trace %s: %w", id, err)
	}
	return spans, late, nil
}

// AddToPin adds spans to the copy of a trace if it lacks one of them. Only the worker that owns the tenant may call it,
// and not concurrently.
func (s *Store) AddToPin(ctx context.Context, tenantID string, id trace.ID, otlp []byte) error {
	spans, late, err := s.readCopies(ctx, tenantID, id)
	if err != nil || len(spans) == 0 { // the pin was removed
		return err
	}
	before, err := countSpans(spans, late)
	if err != nil {
		return err
	}
	if after, err := countSpans(spans, late, otlp); err != nil || after == before {
		return err
	}
	if late, err = trace.Merge(late, otlp); err != nil {
		return err
	}
	if len(late) > maxObject {
		return fmt.Errorf("add spans to the pin of trace %s: they have %d bytes; the maximum is %d", id, len(late), maxObject)
	}
	return writeSpans(ctx, s.b, objectName(tenantID, kindLate, id.String()), late)
}

// countSpans counts the different spans in the parts of a trace.
func countSpans(parts ...[]byte) (int, error) {
	otlp, err := trace.Merge(parts...)
	if err != nil {
		return 0, err
	}
	var batch trace.Batch
	err = batch.Reset(otlp)
	return batch.Spans(), err
}
