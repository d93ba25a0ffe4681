package wal_test

import (
	"bytes"
	"math/rand"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/wal"
	"github.com/ringctl/ringctl/engine/wal/waltest"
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

// A record arrives every 100 ms of virtual time.
func TestPoorCompressionIsSkippedWhileTheDiskHasRoom(t *testing.T) {
	const records, size, ms = 100, 80 << 10, time.Millisecond
	poor, good := repeating(size, 2), repeating(size, 10)
	changing := append(slices.Repeat([][]byte{poor}, 10), slices.Repeat([][]byte{good}, 90)...)
	for name, c := range map[string]struct {
		load        [][]byte
		spare       int64
		sync        time.Duration
		least, most int // records that are stored as they are
	}{
		"poor":            {[][]byte{poor}, 1 << 30, 40 * ms, 90, 97},
		"good":            {[][]byte{good}, 1 << 30, ms, 0, 0},
		"both in turn":    {[][]byte{poor, good}, 1 << 30, ms, 0, 0},
		"good after poor": {changing, 1 << 30, ms, 6, 20},
		"small":           {[][]byte{poor[:size/8]}, 1 << 30, ms, 0, 0},
		"busy disk":       {[][]byte{poor}, 1 << 30, 90 * ms, 0, 3},
		"large log":       {[][]byte{poor}, 20 * size, ms, 15, 20},
		"disabled":        {[][]byte{poor}, 0, ms, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			disk := waltest.New()
			disk.Fault(func(op waltest.Op, _ string) error {
				if op == waltest.OpSync {
					<-time.After(c.sync)
				}
				return nil
			})
			l, skipped := open(t, disk, wal.Options{}), 0
			l.SetSpareBytes(c.spare)
			var want []string
			for i := range records {
				rec, before := c.load[i%len(c.load)], l.Stats().Bytes
				must(t, l.AppendParts(t.Context(), rec[:i], rec[i:]))
				if l.Stats().Bytes-before >= int64(len(rec)) {
					skipped++
				}
				want = append(want, string(rec))
				<-time.After(100*ms - c.sync)
			}
			if skipped < c.least || skipped > c.most {
				t.Errorf("%s: got %d uncompressed records, want %d to %d", name, skipped, c.least, c.most)
			}
			must(t, l.Close())
			if got, _, err := replay(open(t, disk, wal.Options{})); err != nil || !slices.Equal(got, want) {
				t.Errorf("%s: got %d records and the error %v, want the %d that were appended", name, len(got), err, records)
			}
		})
	}
}
