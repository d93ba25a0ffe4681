package parquet

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
)

// randomBytes returns n bytes with some distinct values, which repeat after a period.
func randomBytes(r *rand.Rand, n, distinct, period int) []byte {
	b := make([]byte, n)
	for i := range b {
		if b[i] = byte(r.IntN(distinct)); i >= period {
			b[i] = b[i-period]
		}
	}
	return b
}

// Any method for levels combines with any method for values to a valid frame, whatever the bytes.
func TestFrames(t *testing.T) {
	c, err := newCompressor(3)
	if err != nil {
		t.Fatal(err)
	}
	z, err := zstd.NewReader(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	r := rand.New(rand.NewPCG(1, 2))
	oneOf := func(list ...int) int { return list[r.IntN(len(list))] }
	part := func(most int) []byte {
		return randomBytes(r, oneOf(0, 1, minHuffman, 300, 5000, maxBlock, most), oneOf(1, 2, 40, 256), oneOf(8, 1000, 1<<30))
	}
	for range 300 {
		levels, values := part(maxBlock+1), part(window+1)
		c.choices[section{encoding: format.RLE}] = choice{method(r.IntN(4)), oneOf(0, 1<<30)}
		c.choices[section{}] = choice{method(r.IntN(4)), oneOf(0, 1<<30)}
		page := slices.Concat(levels, values)
		frame, err := c.compress(section{}, page, len(levels))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := z.DecodeAll(frame, nil); err != nil || !bytes.Equal(got, page) {
			t.Fatalf("%d bytes of levels and %d of values with %v: %v", len(levels), len(values), c.choices, err)
		}
	}
}

func TestBestMethod(t *testing.T) {
	c, err := newCompressor(3)
	if err != nil {
		t.Fatal(err)
	}
	r := rand.New(rand.NewPCG(1, 2))
	for want, sample := range map[method][]byte{
		stored:  randomBytes(r, 9000, 256, 9000),
		huffman: randomBytes(r, 9000, 8, 9000),
		fastest: randomBytes(r, 9000, 256, 16),
	} {
		if got := min(c.bestMethod(sample, c.gain), fastest); got != want {
			t.Errorf("method %d, want %d", got, want)
		}
	}
}

// A search for repetitions that saves a tenth is worth its time, except in long text.
func TestLongTextNeedsALargeGain(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var page []byte
	ending := randomBytes(r, 600, 256, 1<<30)
	for range 50 {
		page = appendPlain(page, String, append(randomBytes(r, 5400, 256, 1<<30), ending...))
	}
	for s, want := range map[section]method{{}: fastest, {longText: true}: stored} {
		c, err := newCompressor(3)
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.compress(s, page, 0)
		if got := min(c.choices[s].method, fastest); err != nil || got != want {
			t.Errorf("%+v: got method %d and the error %v, want %d", s, got, err, want)
		}
	}
}

// Deltas of every width, on both sides of the widths that are aligned to bytes.
func TestDeltaWidths(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for width := range 65 {
		for _, aligned := range []bool{false, true} {
			want := make([]int64, r.IntN(1000))
			for i := 1; i < len(want); i++ {
				want[i] = want[i-1] + int64(r.Uint64())>>(64-width)
			}
			got := make([]int64, len(want))
			if err := decodeDelta(got, appendDelta(nil, want, aligned)); err != nil || !slices.Equal(got, want) {
				t.Errorf("%d bits, aligned %v: %v", width, aligned, err)
			}
		}
	}
}

func TestStrongMustBeatFastestToo(t *testing.T) {
	for sizes, want := range map[[4]int]method{
		{200, 100, 90, 85}: huffman,
		{200, 100, 78, 72}: fastest,
		{200, 100, 82, 76}: fastest,
		{200, 100, 82, 60}: strong,
		{200, 100, 70, 50}: strong,
	} {
		if got := cheapestMethod(sizes[:], textGain); got != want {
			t.Errorf("sizes %v: got method %d, want %d", sizes, got, want)
		}
	}
}
