package tempoblock

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/ringctl/ringctl/engine/bucket"
)

type countedObject struct {
	bucket.Bucket
	content *bytes.Reader
	reads   int
}

func (c *countedObject) ReadAt(_ context.Context, _ string, p []byte, off int64) (int, error) {
	c.reads++
	return c.content.ReadAt(p, off)
}

func TestSmallReadsShareWindows(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	data := make([]byte, 3*windowBytes+100)
	for i := range data {
		data[i] = byte(r.Uint32())
	}
	b := &countedObject{content: bytes.NewReader(data)}
	o := &object{ctx: t.Context(), b: b, size: int64(len(data))}
	for range 1000 {
		off, size := r.Int64N(o.size+5000), 1+r.IntN(10000)
		got, want := make([]byte, size), make([]byte, size)
		n, err := o.ReadAt(got, off)
		wantN, wantErr := b.content.ReadAt(want, off)
		if !bytes.Equal(got[:n], want[:wantN]) || !errors.Is(err, wantErr) {
			t.Fatalf("%d bytes at %d: got %d bytes %.8x, %v; want %d bytes %.8x, %v", size, off, n, got, err, wantN, want, wantErr)
		}
	}
	if b.reads != 4 {
		t.Errorf("%d requests, want 4", b.reads)
	}
}
