package recent

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// headSource is one head as a columnar.Source.
type headSource struct {
	name string
	list []columnar.Segment
}

// Name implements columnar.Source.
func (s *headSource) Name() string { return s.name }

// Segments implements columnar.Source.
func (s *headSource) Segments() []columnar.Segment { return s.list }

// Sources returns all recent spans of a tenant as they are now: its head, cuts, and
// local blocks except those that excluded names. Sources never change and need no
// closing. For a moment two of them may have the same span, when a cut has held
// back its trace. A block that can no longer be read is a [*columnar.Unopened].
func (s *Store) Sources(tenantID string, excluded func(block.ID) bool) []columnar.Source {
	return s.openBlocks(s.headsAndBlocks(tenantID, excluded))
}

func (s *Store) headsAndBlocks(
	tenantID string, excluded func(block.ID) bool,
) (out []columnar.Source, blocks []*localBlock) {
	s.mu.Lock()
	t := s.tenants[tenantID]
	s.mu.Unlock()
	if t == nil {
		return nil, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.head.rows > 0 && (s.cfg.BlockID == nil || excluded == nil || !excluded(s.cfg.BlockID(tenantID))) {
		out = append(out, &headSource{"recent spans", []columnar.Segment{t.headSnapshot()}})
	}
	for _, c := range t.cuts {
		if excluded != nil && excluded(c.id) {
			continue
		}
		c.shared = true
		out = append(out, &headSource{"recent spans, block " + c.id, []columnar.Segment{c.seg}})
	}
	for _, b := range t.blocks {
		if b.hidden.IsZero() && (excluded == nil || !excluded(b.meta.ID)) {
			blocks = append(blocks, b)
		}
	}
	return out, blocks
}

// headSnapshot returns the head as it is now, and the same segment while nothing
// arrives.
func (t *tenantState) headSnapshot() *segment {
	if t.snapshotted == nil || t.snapshotRows != t.head.rows {
		cols := t.head.snapshot()
		t.snapshotted, t.snapshotRows, t.headShared = newSegment(cols, int64(t.head.bytes), t.head.summarize(cols)), t.head.rows, true
		t.head.lent = t.head.lent.with(t.snapshotted)
	}
	return t.snapshotted
}

// Tenants lists the tenants with spans or blocks here.
func (s *Store) Tenants() []string {
	var out []string
	for _, t := range s.allTenants() {
		t.mu.Lock()
		if t.head.rows > 0 || len(t.cuts) > 0 || len(t.blocks) > 0 {
			out = append(out, t.id)
		}
		t.mu.Unlock()
	}
	return out
}

// NotUploadedBytes returns the bytes that exist only in this folder: OTLP bytes of
// spans that are in no block, and stored bytes of blocks that are not in the
// bucket.
func (s *Store) NotUploadedBytes() int64 {
	n := s.bytes.Load()
	for _, t := range s.allTenants() {
		t.mu.Lock()
		for _, b := range t.blocks {
			if b.uploaded.IsZero() {
				n += b.meta.Bytes()
			}
		}
		t.mu.Unlock()
	}
	return n
}

// Ready returns an error after Close.
func (s *Store) Ready() error {
	if s.isClosed() {
		return ErrClosed
	}
	return nil
}
