package block_test

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// fingerprint sums up everything on which a query may rely in block x: its meta, the values and bounds of its columns,
// its resources, and that no bloom filter rules out a value of the block.
func fingerprint(ctx context.Context, m *memory) (uint64, error) {
	b, err := block.Open(ctx, m, "t", "x", block.OpenOptions{})
	if err != nil {
		return 0, err
	}
	sum := fnv.New64()
	fmt.Fprint(sum, *b.Meta())
	for _, s := range b.Segments() {
		trace, err := b.Find(ctx, s.Info().MaxID)
		if err != nil {
			return 0, err
		}
		sum.Write(trace)
		for _, c := range columnsOf(s) {
			var v columnar.Vector
			if err := c.Read(ctx, nil, &v); err != nil {
				return 0, err
			}
			fmt.Fprint(sum, c.Type(), c.Stats())
			filter, _ := c.(columnar.Excluder)
			for row := range uint32(s.Info().Rows) {
				switch e, ok := v.Entry(row); {
				case !ok || v.Lists != nil:
				case c.Type() == columnar.Int:
					sum.Write([]byte{byte(row), byte(v.IntAt(e)), byte(v.IntAt(e) >> 8)})
				case c.Type() == columnar.String && (filter == nil || !filter.Excludes(ctx, v.TextAt(e))):
					sum.Write(v.TextAt(e))
				}
			}
		}
	}
	return sum.Sum64(), nil
}

// placesOf divides the objects of block x into kinds of bytes, each a list of offsets in one object.
func placesOf(t *testing.T, m *memory) []place {
	t.Helper()
	data := m.objects["t/x/"+block.DataName]
	meta, err := block.ParseMeta(m.objects["t/x/"+block.MetaName])
	if err != nil {
		t.Fatal(err)
	}
	f, _, err := parquet.ParseTail(data, meta.DataBytes)
	if err != nil {
		t.Fatal(err)
	}
	var headers, blooms [][2]int64
	for i, c := range f.Groups[0].Chunks {
		const headerSize = 28
		headers = append(headers, [2]int64{c.Start, c.Start + headerSize}, [2]int64{c.Data, c.Data + headerSize})
		if c.BloomLen > 0 && i != block.ColTraceID {
			blooms = append(blooms, [2]int64{c.Bloom, c.Bloom + int64(c.BloomLen)})
		}
	}
	if len(blooms) == 0 {
		t.Fatal("the block has no bloom filter of strings")
	}
	return []place{
		{"meta", block.MetaName, [][2]int64{{0, int64(len(m.objects["t/x/"+block.MetaName]))}}},
		{"resources", block.ResourcesName, [][2]int64{{0, meta.ResourcesBytes}}},
		{"footer and indexes", block.DataName, [][2]int64{{meta.DataIndex, meta.DataBytes}}},
		{"page headers", block.DataName, headers},
		{"bloom filters", block.DataName, blooms},
		{"pages", block.DataName, [][2]int64{{0, meta.DataIndex}}},
	}
}

// place is a kind of bytes: some ranges of an object.
type place struct {
	kind, object string
	ranges       [][2]int64
}

func TestFlippedBitIsNoticedOrHarmless(t *testing.T) {
	c, _ := exampleColumns(3000)
	dir := t.TempDir()
	seal(t, dir, "x", c, block.WriterOptions{Blooms: true})
	m := load(t, dir, "x")
	want, err := fingerprint(t.Context(), m)
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(5, 7))
	for _, p := range placesOf(t, m) {
		object := m.objects["t/x/"+p.object]
		for range testsize.Pick(60, 300) {
			r := p.ranges[rng.IntN(len(p.ranges))]
			at, bit := r[0]+rng.Int64N(r[1]-r[0]), byte(1)<<rng.IntN(8)
			object[at] ^= bit
			got, err := fingerprint(t.Context(), m)
			object[at] ^= bit
			var corrupt *block.CorruptError
			if err == nil && got != want || err != nil && !errors.As(err, &corrupt) {
				t.Errorf("%s, byte %d of %s, mask %#x: got %x, %v; want %x or a CorruptError",
					p.kind, at, p.object, bit, got, err, want)
			}
		}
	}
}
