package livestore

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A block-builder with shorter sections commits offsets within a section of the follower.
func TestASectionIsKeptUntilItsLastRecordIsInABlock(t *testing.T) {
	f, err := NewFollower(FollowerConfig{Store: recent.Config{Dir: t.TempDir()}}, nil, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.store.Close()
	first, second := spanlog.Section{Start: 10, Began: time.Now()}, spanlog.Section{Start: 13, Began: time.Now()}
	for i, section := range []spanlog.Section{first, first, first, second} {
		var record spanlog.Encoder
		record.Add(trace.ID{1}, export(trace.ID{1}))
		entry := spanlog.Entry{Section: section, Offset: int64(10 + i), Tenant: "t", Value: record.Take()}
		if err := f.add(t.Context(), entry); err != nil {
			t.Fatal(err)
		}
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for built, want := range map[int64]bool{0: false, 10: false, 12: false, 13: true} {
		f.built = built
		if err := f.awaitBuilder(ended, "t", "", &block.Meta{ID: first.BlockID("t")}); err == nil != want {
			t.Errorf("built before offset %d: got the error %v, want the section in blocks: %v", built, err, want)
		}
	}
}
