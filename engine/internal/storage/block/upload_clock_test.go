package block_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
)

func TestReplicaWithAClockBehindDoesNotAgeSpans(t *testing.T) {
	spans := time.Unix(0, querytest.Epoch)
	for name, c := range map[string]struct {
		received time.Time
		early    bool // the block expires before its spans end
	}{
		"the replica's clock is right":  {spans.Add(time.Minute), false},
		"the replica's clock is behind": {spans.Add(-400 * time.Hour), false},
		"the spans are in the future":   {spans.Add(-400 * time.Hour), true},
	} {
		dir, root := filepath.Join(t.TempDir(), "block"), t.TempDir()
		b := orPanic(local.Open(root))
		written := orPanic(orPanic(block.NewWriter(block.WriterOptions{})).Seal(dir,
			orPanic(recent.NewColumns(querytest.Random(1, 1)[0])),
			block.SealOptions{Tenant: "t", ID: orPanic(block.NewID()), Created: c.received, Received: c.received}))
		uploaded := spans.Add(time.Hour)
		if c.early {
			uploaded = c.received
		}
		if err := block.Upload(t.Context(), datedBucket{b, uploaded}, dir, written); err != nil {
			t.Fatal(err)
		}
		got := orPanic(block.ParseMeta(orPanic(os.ReadFile(filepath.Join(root, "t", written.ID, block.MetaName)))))
		if early := spans.Sub(got.KeptSince()) > time.Hour; early != c.early {
			t.Errorf("%s: got the age of %v for spans of %v, want it earlier: %v", name, got.KeptSince(), spans, c.early)
		}
	}
}

// datedBucket gives all objects one time.
type datedBucket struct {
	bucket.Bucket
	now time.Time
}

func (b datedBucket) Stat(ctx context.Context, name string) (bucket.Object, error) {
	o, err := b.Bucket.Stat(ctx, name)
	o.Modified = b.now
	return o, err
}

func orPanic[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
