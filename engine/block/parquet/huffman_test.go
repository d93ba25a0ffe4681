package parquet

import (
	"bytes"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klauspost/compress/huff0"
	"github.com/klauspost/compress/zstd"

	"github.com/ringctl/ringctl/internal/testsize"
)

// skewedBytes returns n bytes of a random alphabet. The higher skew is, the longer are the codes of the rare ones.
func skewedBytes(r *rand.Rand, n, letters int, skew float64) []byte {
	alphabet, out := r.Perm(256)[:letters], make([]byte, n)
	for i := range out {
		out[i] = byte(alphabet[int(math.Pow(r.Float64(), skew)*float64(letters))])
	}
	return out
}

func codeLiterals(h *textCoder, dst, text []byte, sectionSize int) []byte {
	h.begin(sectionSize)
	h.count(text)
	h.chooseCodes()
	return h.appendLiterals(dst, text)
}

// A small section is counted whole, so its codes are those of package huff0.
func TestLiteralsEqualThoseOfTheLibrary(t *testing.T) {
	var h textCoder
	for seed := range testsize.Of(uint64(1000)) {
		r := rand.New(rand.NewPCG(seed, 0))
		text := skewedBytes(r, min(500+r.IntN(1<<r.IntN(19)), maxBlock), 2+r.IntN(255>>r.IntN(8)), 4+20*r.Float64())
		want, _, err := huff0.Compress4X(text, nil)
		h.forgetAlphabet()
		if got := codeLiterals(&h, nil, text, 0)[literalsHeader:]; err != nil || !bytes.Equal(got, want) {
			t.Fatalf("seed %d, %d bytes: got %.60x, want %.60x (%v)", seed, len(text), got, want, err)
		}
	}
}

// A byte without a code is noticed at every position of a group, and among the bytes that fill no group.
func TestEncodeNoticesAByteWithoutACode(t *testing.T) {
	var h textCoder
	known := skewedBytes(rand.New(rand.NewPCG(1, 0)), 20_000, 255, 20)
	codeLiterals(&h, nil, known, 0)
	for size := 1; size < 16; size++ {
		for at := range size {
			text := slices.Clone(known[100*at:][:size])
			text[at] = byte(slices.Index(h.counts[:], 0))
			if got := h.encode(text); got != nil {
				t.Errorf("byte %d of %d has no code: got %x, want nil", at, size, got)
			}
		}
	}
}

// Characters that are too rare for the sample come back, and their values are still compressed.
func TestRareBytesOfLongText(t *testing.T) {
	c, err := newCompressor(1)
	if err != nil {
		t.Fatal(err)
	}
	z, err := zstd.NewReader(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	const values, own = 100, 6000
	for seed := range testsize.Of(uint64(20)) {
		r := rand.New(rand.NewPCG(seed, 0))
		prompt, page := randomBytes(r, 1000, 16, 1<<30), []byte(nil)
		for range values {
			text := randomBytes(r, own, 16, 1<<30)
			text[r.IntN(own)] = byte(r.IntN(256))
			page = appendPlain(page, String, slices.Concat(prompt[:r.IntN(2)*len(prompt)], text))
		}
		s := section{longText: true}
		c.choices[s] = choice{huffman, 1 << 30}
		frame, err := c.compress(s, page, 0)
		if most := values * own * 45 / 80; err != nil || len(frame) > most { // a byte has 4 bits of information
			t.Fatalf("seed %d: got %d bytes and the error %v, want at most %d", seed, len(frame), err, most)
		}
		if got, err := z.DecodeAll(frame, nil); err != nil || !bytes.Equal(got, page) {
			t.Fatalf("seed %d: got %d other bytes and the error %v, want the page", seed, len(got), err)
		}
	}
}

func BenchmarkLiterals(b *testing.B) {
	text := skewedBytes(rand.New(rand.NewPCG(1, 0)), maxBlock, 80, 4)
	dst, own, library := make([]byte, 0, len(text)), textCoder{}, huff0.Scratch{Reuse: huff0.ReusePolicyPrefer}
	for name, code := range map[string]func(){
		"library": func() { _, _, _ = huff0.Compress4X(text, &library) },
		"own":     func() { codeLiterals(&own, dst, text, longPageBytes) },
	} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				code()
			}
		})
	}
}
