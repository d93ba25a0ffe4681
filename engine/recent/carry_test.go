package recent

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/query/querytest"
)

// In each period the tenant "small" gets a few random traces and waits, while "busy" fills the log and gets a block.
func TestWaitingSpansDoNotKeepTheLog(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	keysOf := func(s *Store) []uint64 {
		keys, err := s.Keys(true).SpanKeys(t.Context(), "small", time.Unix(0, 0), nil, 0, 1)
		must(err)
		return slices.Compact(slices.Sorted(slices.Values(keys)))
	}
	for seed := range int64(4) {
		now := time.Now()
		cfg := Config{Dir: t.TempDir(), MaxSmallAge: time.Hour, NodeBytes: 2 << 20, Now: func() time.Time { return now }}
		cfg.WAL.Raw = true
		s := small(t, cfg)
		for traces := range slices.Chunk(querytest.Random(seed, 12), 4) {
			must(s.Push(t.Context(), "small", bytes.Join(traces, nil)))
			must(s.Push(t.Context(), "busy", appendField(spansWithKeys(0, 1, 1), 9, make([]byte, 600<<10))))
			must(s.cut(t.Context(), s.tenants["busy"], false))
			must(s.sealAll(s.tenants["busy"]))
			now = now.Add(s.cfg.MaxAge)
			s.isDue(s.tenants["small"], true)
			s.carryAll(t.Context(), s.allTenants())
			if got := s.wal.Stats().Bytes; got > smallHead {
				t.Errorf("seed %d: got a log of %d bytes, want only the small tenant in it", seed, got)
			}
			if got, want := s.times.stored, s.tenants["small"].head.timesFrom(0); got.union(want) != got {
				t.Errorf("seed %d: got the times %v for the log, want them to cover %v", seed, got, want)
			}
		}
		if seed%2 == 1 { // the crash comes before the earlier records are dropped
			must(s.carry(t.Context(), s.tenants["small"]))
		}
		want := keysOf(s)
		must(s.Close())
		s = small(t, cfg)
		must(s.Flush(t.Context()))
		got, spans := keysOf(s), s.tenants["small"].blocks[0].meta.Spans
		if !slices.Equal(got, want) || int(spans) != len(want) {
			t.Errorf("seed %d: got a block of %d spans with the keys %x, want %x", seed, spans, got, want)
		}
	}
}
