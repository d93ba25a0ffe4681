package robustness

import (
	"context"
	"slices"
	"strings"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
)

// The test reads each block that reaches the bucket. It needs the spans of a block to know what the loss of the block
// destroys, and which spans a lost disk cannot have destroyed.

type storedBlock struct {
	tenant string
	id     block.ID
	spans  []*span
}

// newBucket returns an empty bucket for the traces.
func (w *world) newBucket() *store {
	s := newStore()
	w.blocks = nil
	s.written = func(name string) {
		path := strings.Split(name, "/")
		if len(path) == 3 && slices.Contains(w.layout.tenantIDs(), path[0]) && path[2] == "meta.tempod.json" {
			w.inTurn(func() { w.noteBlock(s, path[0], path[1]) })
		}
	}
	return s
}

func (w *world) noteBlock(s *store, tenant string, id block.ID) {
	if s != w.stores["traces"] || slices.ContainsFunc(w.blocks, func(b storedBlock) bool { return b.id == id }) {
		return
	}
	meta, ids, err := readSpanIDs(context.WithoutCancel(w.ctx), s, tenant, id)
	if err != nil {
		w.note("  block %s cannot be read: %v", id, err)
		return
	}
	b := storedBlock{tenant: tenant, id: id}
	for _, s := range w.model.spans {
		if ids[s.id] {
			b.spans = append(b.spans, s)
		}
		if ids[s.id] && s.uploadedAt.IsZero() {
			s.uploadedAt = time.Now()
		}
	}
	w.blocks = append(w.blocks, b)
	switch {
	case meta.Settled:
		w.counts["settled blocks"]++
	case len(meta.Replaces) > 0:
		w.counts["merged blocks"]++
	}
}

func readSpanIDs(ctx context.Context, s *store, tenant string, id block.ID) (*block.Meta, map[[8]byte]bool, error) {
	b, err := block.Open(ctx, sharedbucket.Wrap(s, true), tenant, id, block.OpenOptions{})
	if err != nil {
		return nil, nil, err
	}
	ids := map[[8]byte]bool{}
	for _, segment := range b.Segments() {
		rows := make([]uint32, segment.Info().Rows)
		for i := range rows {
			rows[i] = uint32(i)
		}
		err := segment.Spans(ctx, rows, func(raw columnar.RawSpan) error {
			var s tracepb.Span
			if err := proto.Unmarshal(raw.Span, &s); err != nil {
				return err
			}
			ids[[8]byte(s.GetSpanId())] = true
			return nil
		})
		if err != nil {
			return nil, nil, err
		}
	}
	return b.Meta(), ids, nil
}

func (w *world) loseBlock(s step) {
	traces := sharedbucket.Wrap(w.stores["traces"], true)
	for _, b := range slices.Backward(w.blocks) {
		path := block.Path(b.tenant, b.id)
		_, err := traces.Stat(w.ctx, path+block.MetaName)
		if err != nil || !slices.ContainsFunc(b.spans, func(sent *span) bool { return sent.name == s[1] }) {
			continue
		}
		_, err = bucket.DeletePrefix(w.ctx, traces, path)
		w.must(err)
		w.note("  block %s with %d spans is gone", b.id, len(b.spans))
		w.counts["lost blocks"]++
		w.lostBlocks = append(w.lostBlocks, b.id)
		lost(b.spans)
		for _, s := range b.spans {
			s.uploadedAt = time.Time{}
		}
		w.promises.excuse(recoveryTime+w.layout.waits().listed(), queries)
		return
	}
}
