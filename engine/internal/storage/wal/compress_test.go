package wal_test

import (
	"bytes"
	"math/rand"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/engine/internal/storage/wal/waltest"
)

// repeating returns a record that compression shrinks by a factor.
func repeating(size, factor int) []byte {
	noise := make([]byte, size/factor)
	rand.New(rand.NewSource(1)).Read(noise)
	var rec []byte
	for piece := range slices.Chunk(noise, 32) {
		rec = append(rec, bytes.Repeat(piece, factor)...)
	}
	return rec
}

// The size on the disk depends only on the record.
func TestRecordsAreCompressedWhateverCameBefore(t *testing.T) {
	const size = 80 << 10
	poor, good := repeating(size, 2), repeating(size, 10)
	disk := waltest.New()
	l := open(t, disk, wal.Options{})
	var want []string
	for i, rec := range append(slices.Repeat([][]byte{poor}, 40), good, poor, good) {
		before := l.Stats().Bytes
		must(t, l.AppendParts(t.Context(), rec[:i], rec[i:]))
		if got := l.Stats().Bytes - before; got >= size {
			t.Errorf("record %d: got %d bytes on the disk, want less than %d", i, got, size)
		}
		want = append(want, string(rec))
	}
	must(t, l.Close())
	if got, _, err := replay(open(t, disk, wal.Options{})); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %d records and the error %v, want the %d that were appended", len(got), err, len(want))
	}
}
