package tempoblock

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// Attributes use random entries of a dictionary, the first one most of them. Each must get its own strings back.
func TestStoredTextsKeepTheirValues(t *testing.T) {
	takenOver := 0
	for seed := range uint64(200) {
		r, private := rand.New(rand.NewPCG(seed, 1)), seed%2 == 0
		dict := parquet.Dict{Gap: 4, Offsets: []uint32{0}}
		for i := range 1 + r.IntN(30) {
			dict.Arena = fmt.Append(dict.Arena, strings.Repeat(fmt.Sprint(i, " "), r.IntN(50)), "gap!")
			dict.Offsets = append(dict.Offsets, uint32(len(dict.Arena)))
		}
		original, builders := bytes.Clone(dict.Arena), []*attrBuilder{{}, {}, {}}
		var stored storedTexts
		want := map[*attrBuilder][]string{}
		for range r.IntN(100) {
			b, entry := builders[max(0, r.IntN(8)-5)], r.IntN(dict.Len())
			if text := dict.Entry(entry); r.IntN(100) == 0 { // from a page without codes
				b.add(0, false, int64(b.texts.Code(text)))
			} else {
				b.add(0, false, stored.use(b, &dict, uint32(entry)))
			}
			want[b] = append(want[b], string(dict.Entry(entry)))
		}
		stored.handOut(private)
		for b, texts := range want {
			for i, code := range b.scalars.values {
				if got := string(b.texts.Entry(int(code) - 1)); got != texts[i] {
					t.Fatalf("seed %d, value %d: got %q, want %q", seed, i, got, texts[i])
				}
			}
		}
		if changed := !bytes.Equal(dict.Arena, original); changed && !private {
			t.Fatalf("seed %d: got a changed dictionary, want a shared one to stay as it is", seed)
		} else if changed {
			takenOver++
		}
	}
	if takenOver < 20 {
		t.Errorf("got %d of 100 private dictionaries whose memory was used again, want at least 20", takenOver)
	}
}
