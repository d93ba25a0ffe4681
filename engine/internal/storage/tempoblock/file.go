package tempoblock

import (
	"context"
	"errors"
	"fmt"
	"io"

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
