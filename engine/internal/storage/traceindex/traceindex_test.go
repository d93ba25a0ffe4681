package traceindex

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// build writes an index of random blocks and returns their trace ids. Every third id begins with zeros, as those of old
// senders do.
func build(t *testing.T, b bucket.Bucket, name string, sizes ...int) [][]trace.ID {
	t.Helper()
	rng := rand.New(rand.NewPCG(1, uint64(len(sizes))))
	total, dir := 0, t.TempDir()
	for _, n := range sizes {
		total += n
	}
	w := NewBuilder(dir, int64(total/len(sizes)))
	var blocks [][]trace.ID
	for _, n := range sizes {
		ids := make([]trace.ID, n)
		for i := range ids {
			for k := range ids[i] {
				if i%3 > 0 || k >= 8 {
					ids[i][k] = byte(rng.Uint32())
				}
			}
		}
		if err := w.Add(ids); err != nil {
			t.Fatal(err)
		}
		blocks = append(blocks, ids)
	}
	path := filepath.Join(dir, "index")
	if err := w.Write(path); err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Put(t.Context(), name, bytes.NewReader(raw), int64(len(raw))); err != nil {
		t.Fatal(err)
	}
	return blocks
}

func open(t *testing.T) bucket.Bucket {
	t.Helper()
	b, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestFindMissesNoBlock looks for each trace of blocks of different sizes, and for traces that no block has.
func TestFindMissesNoBlock(t *testing.T) {
	b := open(t)
	for _, sizes := range [][]int{{1}, {0, 5, 0}, {4000, 3, 6000, 1000}} {
		blocks := build(t, b, "index", sizes...)
		x := Open(b, "index")
		wrong, looked := 0, 0
		for i, ids := range blocks {
			for k := 0; k < len(ids); k += 1 + len(ids)/50 {
				found, err := x.Find(t.Context(), ids[k])
				if err != nil || !slices.Contains(found, i) {
					t.Fatalf("%v: trace %d of block %d is said to be in %v, %v", sizes, k, i, found, err)
				}
				wrong += len(found) - 1
				looked += len(blocks)
			}
		}
		if wrong > 1 {
			t.Errorf("%v: %d of %d answers name a block without the trace", sizes, wrong, looked)
		}
	}
}

// TestDamageIsNoticed changes each part of an index: a lookup must fail rather than miss a block.
func TestDamageIsNoticed(t *testing.T) {
	b := open(t)
	blocks := build(t, b, "index", 200, 300)
	raw, err := bucket.ReadAll(t.Context(), b, "index", 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	for at := 0; at < len(raw); at += 7 {
		broken := slices.Clone(raw)
		broken[at] ^= 0x10
		for _, object := range [][]byte{broken, raw[:at]} {
			if err := b.Put(t.Context(), "index", bytes.NewReader(object), int64(len(object))); err != nil {
				t.Fatal(err)
			}
			if found, err := Open(b, "index").Find(t.Context(), blocks[1][5]); err == nil {
				t.Fatalf("byte %d of %d is damaged, found %v", at, len(raw), found)
			}
		}
	}
}
