package wal_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/wal"
)

func TestOnlyGroupsOfSmallRecordsDelayTheNext(t *testing.T) {
	for _, c := range []struct {
		name           string
		records, size  int
		maxPause, want time.Duration
	}{
		{"one writer", 1, 100, 4 * time.Millisecond, 0},
		{"a few", 4, 100, 4 * time.Millisecond, time.Millisecond},
		{"many", 100, 100, 4 * time.Millisecond, 4 * time.Millisecond},
		{"large records", 4, 64 << 10, 4 * time.Millisecond, 0},
		{"disabled", 100, 100, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			l, err := wal.Open(t.TempDir(), wal.Options{MaxPause: c.maxPause, Raw: true})
			must(t, err)
			began := time.Now()
			must(t, l.AppendGroup(slices.Repeat([][]byte{make([]byte, c.size)}, c.records)))
			must(t, l.Append(t.Context(), []byte("next")))
			must(t, l.Append(t.Context(), []byte("alone")))
			if got := time.Since(began); got != c.want {
				t.Errorf("%s: got a wait of %v, want %v", c.name, got, c.want)
			}
			must(t, l.Close())
		})
	}
}
