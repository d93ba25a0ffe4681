package block_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// memory is a read-only bucket in memory that counts requests.
type memory struct {
	bucket.Bucket
	objects map[string][]byte
	reads   int
	bytes   int
}

func (m *memory) Get(_ context.Context, name string) (io.ReadCloser, error) {
	b, ok := m.objects[name]
	if !ok {
		return nil, fmt.Errorf("get %s: %w", name, bucket.ErrNotFound)
	}
	m.reads, m.bytes = m.reads+1, m.bytes+len(b)
	return io.NopCloser(bytes.NewReader(b)), nil
}

func (m *memory) ReadAt(_ context.Context, name string, p []byte, off int64) (int, error) {
	b, ok := m.objects[name]
	if !ok {
		return 0, fmt.Errorf("read %s: %w", name, bucket.ErrNotFound)
	}
	if off > int64(len(b)) {
		return 0, io.EOF
	}
	n := copy(p, b[off:])
	m.reads, m.bytes = m.reads+1, m.bytes+n
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// load reads a block folder into memory.
func load(t testing.TB, dir, id string) *memory {
	t.Helper()
	m := &memory{objects: map[string][]byte{}}
	for _, name := range []string{block.DataName, block.ResourcesName, block.MetaName} {
		b, err := os.ReadFile(filepath.Join(dir, "t", id, name))
		if err != nil {
			t.Fatal(err)
		}
		m.objects[block.Path("t", id)+name] = b
	}
	return m
}

// readAll reads everything in a block in every way and returns the first error.
func readAll(ctx context.Context, b *block.Block) error {
	var first error
	note := func(err error) {
		if first == nil {
			first = err
		}
	}
	for _, s := range b.Segments() {
		var cols []columnar.Column
		for _, key := range []string{columnar.KeySpanID, columnar.KeyParentID, columnar.KeyStart, columnar.KeyDuration, columnar.KeyName, columnar.KeyKind, columnar.KeyStatus,
			columnar.KeyStatusMessage, columnar.KeyTraceState, columnar.KeyResource, columnar.KeyScope, columnar.KeyEvents, columnar.KeyLinks, columnar.KeyNestedLeft} {
			cols = s.Columns(cols, columnar.ScopeIntrinsic, key)
		}
		for _, key := range []string{columnar.KeyTraceRootName, columnar.KeyTraceRootService, columnar.KeyTraceStart, columnar.KeyTraceEnd} {
			cols = s.Columns(cols, columnar.ScopeTrace, key)
		}
		for _, f := range s.Info().Fields {
			cols = s.Columns(cols, f.Scope, f.Key)
		}
		some := columnar.NewBitmap(s.Info().Rows)
		some.Set(uint32(s.Info().Rows - 1))
		for _, c := range cols {
			var v columnar.Vector
			note(c.Read(ctx, nil, &v))
			note(c.Read(ctx, some, &v))
			_, err := c.Dict(ctx)
			note(err)
			c.Stats()
		}
		_, err := s.Table(ctx, columnar.ScopeResource)
		note(err)
		rows := []uint32{0, uint32(s.Info().Rows / 2), uint32(s.Info().Rows - 1)}
		note(s.Spans(ctx, rows, func(columnar.RawSpan) error { return nil }))
	}
	_, err := b.Find(ctx, trace.ID{37, 0, 1, 1})
	note(err)
	return first
}

// TestDamagedBytes changes bytes in all files. Reads must return the old content or
// an error that names the block, and must not panic.
func TestDamagedBytes(t *testing.T) {
	testsize.NotShort(t)
	c, _ := exampleColumns(600)
	dir := t.TempDir()
	seal(t, dir, "x", c, block.WriterOptions{GroupRows: 250, Blooms: true})
	whole := load(t, dir, "x")
	rng := rand.New(rand.NewPCG(9, 9))
	found := 0
	for round := range 400 {
		m := &memory{objects: map[string][]byte{}}
		for k, v := range whole.objects {
			m.objects[k] = bytes.Clone(v)
		}
		name := block.Path("t", "x") + []string{block.DataName, block.DataName, block.ResourcesName, block.MetaName}[round%4]
		b := m.objects[name]
		switch rng.IntN(3) {
		case 0: // torn
			m.objects[name] = b[:rng.IntN(len(b))]
		case 1: // a burst
			for i := range b[:min(len(b), 16)] {
				b[(rng.IntN(len(b))+i)%len(b)] = byte(rng.Uint32())
			}
		default:
			b[rng.IntN(len(b))] ^= 1 << rng.IntN(8)
		}
		bl, err := block.Open(t.Context(), m, "t", "x", block.OpenOptions{})
		if err == nil {
			err = readAll(t.Context(), bl)
		}
		var corrupt *block.CorruptError
		if err != nil && !errors.As(err, &corrupt) {
			t.Fatalf("round %d, %s: %T %v", round, name, err, err)
		}
		if err != nil {
			found++
		}
	}
	if found < 200 {
		t.Errorf("only %d of 400 damages were noticed", found)
	}
}

// columnsOf returns all columns of a segment.
func columnsOf(s columnar.Segment) (cols []columnar.Column) {
	for _, key := range []string{columnar.KeySpanID, columnar.KeyParentID, columnar.KeyStart, columnar.KeyDuration, columnar.KeyName, columnar.KeyKind, columnar.KeyStatus,
		columnar.KeyStatusMessage, columnar.KeyTraceState, columnar.KeyResource, columnar.KeyScope, columnar.KeyEvents, columnar.KeyLinks, columnar.KeyNestedLeft} {
		cols = s.Columns(cols, columnar.ScopeIntrinsic, key)
	}
	for _, f := range s.Info().Fields {
		if f.Scope == columnar.ScopeSpan {
			cols = s.Columns(cols, f.Scope, f.Key)
		}
	}
	return cols
}

// cells reads a column as text, one entry per row.
func cells(ctx context.Context, s columnar.Segment, c columnar.Column) ([]string, error) {
	var v columnar.Vector
	if err := c.Read(ctx, nil, &v); err != nil {
		return nil, err
	}
	out := make([]string, s.Info().Rows)
	for row := range out {
		e, ok := v.Entry(uint32(row))
		if !ok {
			continue
		}
		from, to := e, e+1
		if v.Lists != nil {
			from, to = v.Lists[e], v.Lists[e+1]
		}
		for ; from < to; from++ {
			switch c.Type().Elem() {
			case columnar.Int, columnar.Bool:
				out[row] += fmt.Sprint(" ", v.IntAt(from))
			case columnar.Float:
				out[row] += fmt.Sprint(" ", v.FloatAt(from))
			default:
				out[row] += fmt.Sprintf(" %q", v.TextAt(from))
			}
		}
	}
	return out, nil
}

// TestDamageCostsOnlyItsRows damages the pages of a block. A request that is evaluated
// again as long as it finds more damage must see all other rows unchanged.
func TestDamageCostsOnlyItsRows(t *testing.T) {
	c, _ := exampleColumns(20000)
	dir := t.TempDir()
	seal(t, dir, "x", c, block.WriterOptions{GroupRows: 20000})
	whole := load(t, dir, "x")
	sound, err := block.Open(t.Context(), whole, "t", "x", block.OpenOptions{})
	if err != nil {
		t.Fatal(err)
	}
	want := map[[2]int][]string{}
	for i, s := range sound.Segments() {
		for j, col := range columnsOf(s) {
			if want[[2]int{i, j}], err = cells(t.Context(), s, col); err != nil {
				t.Fatal(err)
			}
		}
	}
	rng := rand.New(rand.NewPCG(3, 3))
	kept := 0
	rounds := testsize.Of(20)
	for range rounds {
		m := &memory{objects: maps.Clone(whole.objects)}
		name := block.Path("t", "x") + block.DataName
		m.objects[name] = bytes.Clone(m.objects[name])
		m.objects[name][4+rng.Int64N(sound.Meta().DataIndex-4)] ^= 0x10
		b, err := block.Open(t.Context(), m, "t", "x", block.OpenOptions{})
		if err != nil {
			t.Fatal(err)
		}
		for i, s := range b.Segments() {
			for j, col := range columnsOf(s) {
				d := new(columnar.Damage)
				ctx := columnar.WithDamage(t.Context(), d)
				got, err := cells(ctx, s, col)
				if err != nil {
					if !d.Grown() || len(d.Missing()) == 0 {
						t.Fatalf("no damage recorded: %v", err)
					}
					if got, err = cells(ctx, s, col); err != nil && d.Lost(s).Count() < s.Info().Rows {
						t.Fatal(err)
					}
				}
				lost := d.Lost(s)
				for row := range got {
					if lost == nil || !lost.Has(uint32(row)) {
						kept++
						if got[row] != want[[2]int{i, j}][row] {
							t.Fatalf("column %d, row %d: %s, want %s", j, row, got[row], want[[2]int{i, j}][row])
						}
					}
				}
			}
			checkSpans(t, s, sound.Segments()[i])
		}
	}
	if all := rounds * 20000 * len(want) / 2; kept < all*9/10 {
		t.Errorf("%d of %d values are left", kept, all)
	}
}

// checkSpans compares the spans of a damaged segment with the original ones. All but a page
// of them must be there.
func checkSpans(t *testing.T, damaged, sound columnar.Segment) {
	t.Helper()
	d := new(columnar.Damage)
	var rows []uint32
	for row := 0; row < sound.Info().Rows; row += 100 {
		rows = append(rows, uint32(row))
	}
	want := map[uint32]string{}
	if err := sound.Spans(t.Context(), rows, func(s columnar.RawSpan) error { want[s.Row] = string(s.Span); return nil }); err != nil {
		t.Fatal(err)
	}
	same, seen := 0, 0
	err := damaged.Spans(columnar.WithDamage(t.Context(), d), rows, func(s columnar.RawSpan) error {
		seen++
		if want[s.Row] == string(s.Span) {
			same++
		}
		return nil
	})
	if err != nil && d.Lost(damaged).Count() == damaged.Info().Rows {
		return // without trace ids nothing can be read
	}
	if err != nil || seen < len(rows)*2/5 || same < len(rows)*2/5 && len(d.Missing()) == 0 {
		t.Fatalf("%d of %d spans, %d of them complete, missing: %q, error: %v", seen, len(rows), same, d.Missing(), err)
	}
}

func TestMissing(t *testing.T) {
	_, err := block.Open(t.Context(), &memory{}, "t", "x", block.OpenOptions{})
	if !errors.Is(err, bucket.ErrNotFound) {
		t.Errorf("a missing block is %v", err)
	}
}

// TestFindRequests checks that finding a trace in an open block takes three
// requests, and none if the trace is absent.
func TestFindRequests(t *testing.T) {
	c, _ := exampleColumns(20000)
	dir := t.TempDir()
	seal(t, dir, "x", c, block.WriterOptions{Blooms: true})
	m := load(t, dir, "x")
	b, err := block.Open(t.Context(), m, "t", "x", block.OpenOptions{FewReads: true})
	if err != nil {
		t.Fatal(err)
	}
	if m.reads != 2 {
		t.Errorf("%d requests to open a block, want meta.json and one more", m.reads)
	}
	if _, err := b.Segments()[0].Table(t.Context(), columnar.ScopeResource); err != nil {
		t.Fatal(err)
	}
	for _, id := range c.IDs[:3] {
		m.reads, m.bytes = 0, 0
		otlp, err := b.Find(t.Context(), id)
		if err != nil || len(otlp) == 0 {
			t.Fatal("trace is not found", err)
		}
		if m.reads > 3 || m.bytes > 4<<20 {
			t.Errorf("%d requests, %d bytes", m.reads, m.bytes)
		}
	}
	m.reads = 0
	for i := range 100 {
		if otlp, err := b.Find(t.Context(), trace.ID{9, 9, byte(i)}); otlp != nil || err != nil {
			t.Fatal("found what is not there", err)
		}
	}
	if m.reads > 0 {
		t.Errorf("%d requests for traces that are not there", m.reads)
	}
}

func FuzzMeta(f *testing.F) {
	m := block.Meta{Version: block.Version, Tenant: "t", ID: "x", Spans: 3, DataIndex: 4, DataBytes: 9, Groups: []block.Group{{Rows: 3, Traces: 2}}, Fields: []block.Field{{Scope: "span", Key: "k", Type: "int[]"}}}
	b, err := m.Encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := block.ParseMeta(b)
		if err != nil {
			return
		}
		again, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := block.ParseMeta(again); err != nil {
			t.Fatal(err)
		}
	})
}

func FuzzBlock(f *testing.F) {
	c, _ := exampleColumns(60)
	dir := f.TempDir()
	seal(f, dir, "x", c, block.WriterOptions{GroupRows: 25})
	whole := load(f, dir, "x")
	data := whole.objects[block.Path("t", "x")+block.DataName]
	f.Add(uint16(100), []byte{1, 2, 3})
	f.Add(uint16(len(data)-40), []byte{0xff})
	f.Fuzz(func(t *testing.T, at uint16, patch []byte) {
		m := &memory{objects: map[string][]byte{}}
		for k, v := range whole.objects {
			m.objects[k] = bytes.Clone(v)
		}
		d := m.objects[block.Path("t", "x")+block.DataName]
		copy(d[int(at)%len(d):], patch)
		b, err := block.Open(t.Context(), m, "t", "x", block.OpenOptions{})
		if err == nil {
			_ = readAll(t.Context(), b)
		}
	})
}
