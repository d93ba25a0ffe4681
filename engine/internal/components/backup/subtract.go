package backup

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/compactor"
	"github.com/ringctl/ringctl/engine/internal/storage/blockparts"
	"github.com/ringctl/ringctl/engine/tempoblock"
	"github.com/ringctl/ringctl/engine/trace"
)

// remainder has the spans of a block that others lack.
type remainder struct {
	spans    int64
	isPart   bool // the block has further spans
	segments []columnar.Segment
	rows     []columnar.Bitmap // of each segment
}

// subtract returns the spans of block e in b that are neither deleted nor in the sound ones of some other blocks. Time
// ranges only rule blocks out. A span counts as present if its IDs, kind and content are equal, as in a merge.
func subtract(
	ctx context.Context, b bucket.Bucket, e *entry, theirs bucket.Bucket, others []*entry, deleted []trace.ID,
) (rest remainder, err error) {
	var near []columnar.Segment
	cache := block.NewCache(64 << 20)
	for _, o := range others {
		if !o.Damaged && o.overlaps(e) {
			more, err := segments(ctx, theirs, o.blockKey, cache)
			if err != nil {
				return rest, err
			}
			near = append(near, more...)
		}
	}
	if len(near) == 0 && len(deleted) == 0 {
		return remainder{spans: e.Spans}, nil
	}
	rest.segments, err = segments(ctx, b, e.blockKey, cache)
	for _, s := range rest.segments {
		rows, err := lackingRows(ctx, s, near, deleted)
		if err != nil {
			return rest, err
		}
		rest.rows, rest.spans = append(rest.rows, rows), rest.spans+int64(rows.Count())
		rest.isPart = rest.isPart || rows.Count() < s.Info().Rows
	}
	return rest, err
}

func lackingRows(
	ctx context.Context, s columnar.Segment, others []columnar.Segment, deleted []trace.ID,
) (columnar.Bitmap, error) {
	traces, err := s.Traces(ctx)
	if err != nil {
		return nil, err
	}
	ids, present := slices.SortedFunc(slices.Values(traces.IDs), compareIDs), map[spanKey]bool{}
	for _, o := range others {
		rows, err := columnar.RowsOfTraces(ctx, o, ids)
		if err == nil && rows != nil {
			err = eachSpan(ctx, o, rows.Append(nil), func(_ uint32, k spanKey) { present[k] = true })
		}
		if err != nil {
			return nil, err
		}
	}
	rows := allRows(s)
	gone, err := columnar.RowsOfTraces(ctx, s, deleted)
	if gone == nil {
		gone = columnar.NewBitmap(s.Info().Rows)
	}
	if err == nil && len(present) > 0 {
		err = eachSpan(ctx, s, rows.Append(nil), func(row uint32, k spanKey) {
			if present[k] {
				gone.Set(row)
			}
		})
	}
	rows.AndNot(gone)
	return rows, err
}

// spanKey is equal for the copies of a span.
type spanKey struct {
	trace   trace.ID
	id      trace.SpanID
	kind    int32
	content trace.Content
}

func eachSpan(ctx context.Context, s columnar.Segment, rows []uint32, visit func(uint32, spanKey)) error {
	contents, err := columnar.Contents(ctx, s, rows)
	if err != nil {
		return err
	}
	var span trace.Span
	return s.Spans(ctx, rows, func(raw columnar.RawSpan) error {
		at, _ := slices.BinarySearch(rows, raw.Row)
		err := trace.DecodeSpan(raw.Span, &span)
		visit(raw.Row, spanKey{span.TraceID, span.SpanID, int32(span.Kind), contents[at]})
		return err
	})
}

func allRows(s columnar.Segment) columnar.Bitmap {
	rows := columnar.NewBitmap(s.Info().Rows)
	rows.Fill(s.Info().Rows)
	return rows
}

func segments(ctx context.Context, b bucket.Bucket, k blockKey, cache *block.Cache) ([]columnar.Segment, error) {
	var open columnar.Source
	m, err := block.ReadMeta(ctx, b, k.Tenant, k.ID)
	if err == nil && m.Format != "" {
		open, err = tempoblock.OpenBlock(ctx, b, m, cache)
	} else if err == nil {
		open, err = block.Open(ctx, b, k.Tenant, k.ID, block.OpenOptions{Meta: m, Cache: cache})
	}
	if err != nil {
		return nil, err
	}
	return open.Segments(), nil
}

// write uploads the spans as a new block, which replaces none and expires no later than the block that they are from.
func (rest remainder) write(
	ctx context.Context, to bucket.Bucket, id block.ID, of *entry, scratch string,
) (*entry, error) {
	dir, err := os.MkdirTemp(scratch, "tempod-backup-*.tmp")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary folder
	w, err := block.NewWriter(block.WriterOptions{Level: 3, Blooms: true, Clustered: true, Scratch: true})
	if err != nil {
		return nil, err
	}
	defer w.Close() //nolint:errcheck // it only releases memory
	out := blockparts.New(w, of.Tenant, filepath.Join(dir, "parts"))
	for i := 0; i < len(rest.segments) && err == nil; i++ {
		err = out.AddRows(ctx, rest.segments[i], rest.rows[i].Append(nil))
	}
	if err != nil {
		return nil, err
	}
	m, err := out.Finish(ctx, filepath.Join(dir, id), id)
	if err != nil {
		return nil, err
	}
	m.Replaces, m.Received = nil, of.Latest
	if err := compactor.Publish(ctx, undeletable{to}, filepath.Join(dir, id), m, time.Now()); err != nil {
		return nil, err
	}
	e := newEntry(m)
	written, err := list(ctx, to, e.folder())
	e.Objects = written.sizesOf(e.blockKey)
	return e, err
}

// undeletable leaves the rest of a failed upload to pruning, or to the backend worker.
type undeletable struct{ bucket.Bucket }

// Delete implements bucket.Bucket.
func (undeletable) Delete(context.Context, string) error { return nil }
