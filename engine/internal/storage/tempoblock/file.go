package tempoblock

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/parquet-go/parquet-go"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// File is the data.parquet of a Tempo block.
type File struct {
	f       *parquet.File
	columns []column
	traceID int // column index
}

// Open reads the schema of a data.parquet. dedicated lists the dedicated columns in
// meta.json.
func Open(r io.ReaderAt, size int64, dedicated []DedicatedColumn) (_ *File, err error) {
	defer recoverDamage(&err)
	f, err := parquet.OpenFile(r, size, parquet.SkipBloomFilters(true), parquet.SkipPageIndex(true))
	if err != nil {
		return nil, fmt.Errorf("open Tempo block: %w", err)
	}
	cols, err := columnsOf(f, dedicated)
	if err != nil {
		return nil, err
	}
	return &File{f: f, columns: cols, traceID: f.Root().Column("TraceID").Index()}, nil
}

// recoverDamage turns a panic into an error: parquet-go panics on some damaged pages.
func recoverDamage(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("damaged Tempo block: %v", p)
	}
}

// Each calls f with each trace as OTLP, in the order of their ids.
func (f *File) Each(ctx context.Context, visit func(id trace.ID, b *trace.Builder) error) (err error) {
	defer recoverDamage(&err)
	for _, g := range f.f.RowGroups() {
		rows := g.Rows()
		err := f.each(ctx, rows, visit)
		if err = errors.Join(err, rows.Close()); err != nil {
			return err
		}
	}
	return nil
}

func (f *File) each(ctx context.Context, rows parquet.Rows, visit func(trace.ID, *trace.Builder) error) error {
	buf := make([]parquet.Row, 16)
	for {
		n, err := rows.ReadRows(buf)
		for _, row := range buf[:n] {
			t := decode(row, f.columns)
			var b trace.Builder
			if err := t.otlp(&b); err != nil {
				return fmt.Errorf("trace %s: %w", t.id, err)
			}
			if err := visit(t.id, &b); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err = errors.Join(err, ctx.Err()); err != nil {
			return fmt.Errorf("read Tempo block: %w", err)
		}
	}
}

// errFound ends a search.
var errFound = errors.New("found")

// Find returns a trace as TracesData bytes, or nil if the block does not contain it. It
// reads the trace ids of one page and then one row.
func (f *File) Find(ctx context.Context, id trace.ID) (otlp []byte, err error) {
	defer recoverDamage(&err)
	for _, g := range f.f.RowGroups() {
		row, err := f.findRow(g, id)
		if err != nil {
			return nil, fmt.Errorf("find trace %s: %w", id, err)
		}
		if row < 0 {
			continue
		}
		rows := g.Rows()
		err = rows.SeekToRow(row)
		if err == nil {
			err = f.each(ctx, rows, func(_ trace.ID, b *trace.Builder) error {
				otlp = b.Append(nil)
				return errFound
			})
		}
		if errors.Is(err, errFound) {
			err = nil
		}
		return otlp, errors.Join(err, rows.Close())
	}
	return nil, nil
}

// findRow returns the row of a trace in a row group, or -1.
func (f *File) findRow(g parquet.RowGroup, id trace.ID) (int64, error) {
	chunk := g.ColumnChunks()[f.traceID]
	index, err := chunk.ColumnIndex()
	offsets, offsetsErr := chunk.OffsetIndex()
	if err = errors.Join(err, offsetsErr); errors.Is(err, parquet.ErrMissingColumnIndex) || errors.Is(err, parquet.ErrMissingOffsetIndex) {
		return findInPages(chunk, 0, math.MaxInt, id) // another program has written the file anew
	} else if err != nil {
		return 0, err
	}
	for p := range index.NumPages() {
		// Bounds may be truncated prefixes, so only the first bytes decide.
		low, high := index.MinValue(p).ByteArray(), index.MaxValue(p).ByteArray()
		if bytes.Compare(low, id[:]) > 0 || bytes.Compare(high, id[:min(len(high), len(id))]) < 0 {
			continue
		}
		if row, err := findInPages(chunk, offsets.FirstRowIndex(p), 1, id); row >= 0 || err != nil {
			return row, err
		}
	}
	return -1, nil
}

// findInPages returns the row of a trace in at most n pages, or -1. The first page begins with row first.
func findInPages(chunk parquet.ColumnChunk, first int64, n int, id trace.ID) (row int64, err error) {
	pages := chunk.Pages()
	defer func() { err = errors.Join(err, pages.Close()) }()
	if first > 0 {
		if err := pages.SeekToRow(first); err != nil {
			return 0, err
		}
	}
	for ; n > 0; n-- {
		page, err := pages.ReadPage()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return 0, err
		}
		at, err := findInPage(page, id)
		rows := page.NumRows()
		parquet.Release(page)
		if at >= 0 || err != nil {
			return first + at, err
		}
		first += rows
	}
	return -1, nil
}

func findInPage(page parquet.Page, id trace.ID) (int64, error) {
	values := make([]parquet.Value, page.NumValues())
	n, err := page.Values().ReadValues(values)
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	for i := range values[:n] {
		if bytes.Equal(values[i].ByteArray(), id[:]) {
			return int64(i), nil
		}
	}
	return -1, nil
}
