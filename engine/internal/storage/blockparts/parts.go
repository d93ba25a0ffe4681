// Package blockparts writes any number of spans as one block in bounded memory: it seals small blocks and merges them.
package blockparts

import (
	"context"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The most spans that a Writer holds in memory.
const (
	spansPerPart = 1 << 17
	bytesPerPart = 64 << 20
)

// Writer collects the spans of a block.
type Writer struct {
	w       *block.Writer
	tenant  string
	scratch string // bucket of the parts
	parts   int
	otlp    []byte // not sealed yet
	spans   int    // in otlp
}

// New returns a writer that keeps its parts in the folder scratch, which the caller removes.
func New(w *block.Writer, tenantID, scratch string) *Writer {
	return &Writer{w: w, tenant: tenantID, scratch: scratch}
}

// Add adds a number of spans as OTLP TracesData.
func (p *Writer) Add(otlp []byte, spans int) error {
	p.otlp, p.spans = append(p.otlp, otlp...), p.spans+spans
	if p.spans < spansPerPart && len(p.otlp) < bytesPerPart {
		return nil
	}
	return p.seal()
}

// AddRows adds some rows of a segment, which must ascend.
func (p *Writer) AddRows(ctx context.Context, segment columnar.Segment, all []uint32) error {
	const batchBytes = 4 << 20 // as stored
	info := segment.Info()
	for rows := range slices.Chunk(all, int(int64(info.Rows)*batchBytes/max(info.Bytes, 1))+1) {
		var spans trace.Copier
		if err := columnar.VisitSpans(ctx, segment, rows, &spans); err != nil {
			return err
		}
		if err := p.Add(spans.Out.Append(nil), spans.Out.Spans()); err != nil {
			return err
		}
	}
	return nil
}

func (p *Writer) seal() error {
	cols, err := recent.NewColumns(p.otlp)
	if err != nil {
		return err
	}
	id := strconv.Itoa(p.parts)
	if _, err := p.w.Seal(filepath.Join(p.scratch, p.tenant, id), cols, block.SealOptions{Tenant: p.tenant, ID: id}); err != nil {
		return err
	}
	p.otlp, p.spans, p.parts = p.otlp[:0], 0, p.parts+1
	return nil
}

// Finish writes the block, which may have no spans, to the new folder dir.
func (p *Writer) Finish(ctx context.Context, dir string, id block.ID) (*block.Meta, error) {
	if p.spans > 0 || p.parts == 0 {
		if err := p.seal(); err != nil {
			return nil, err
		}
	}
	b, err := local.Open(p.scratch)
	if err != nil {
		return nil, err
	}
	inputs, cache := make([]*block.Block, p.parts), block.NewCache(8<<20)
	for i := range inputs {
		if inputs[i], err = block.Open(ctx, b, p.tenant, strconv.Itoa(i), block.OpenOptions{Cache: cache}); err != nil {
			return nil, err
		}
	}
	return p.w.Merge(ctx, dir, inputs, block.MergeOptions{Tenant: p.tenant, ID: id})
}
