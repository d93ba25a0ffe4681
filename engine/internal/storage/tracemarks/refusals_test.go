package tracemarks

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// outageBucket refuses writes while it is down.
type outageBucket struct {
	bucket.Bucket
	isDown bool
}

func (b *outageBucket) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if b.isDown {
		return errors.New("the bucket is down")
	}
	return b.Bucket.Put(ctx, name, r, size)
}

func TestRefusalsOutlastAnOutageAndExpireUnlessPinned(t *testing.T) {
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	folder, err := local.Open(t.TempDir())
	check(err)
	b := &outageBucket{Bucket: folder}
	writer, reader := NewStore(b, slog.New(slog.DiscardHandler)), NewStore(b, slog.New(slog.DiscardHandler))
	expect := func(step string, want ...trace.ID) *Marks {
		t.Helper()
		marks, err := reader.Current(ctx, "t")
		check(err)
		got, err := reader.Refused(ctx, "t", []trace.ID{{1}, {2}, {3}})
		check(err)
		if !slices.Equal(got, want) || marks.HasRefusals() != (len(want) > 0) {
			t.Errorf("%s: got %v and the flag %t, want %v", step, got, marks.HasRefusals(), want)
		}
		return marks
	}
	log := NewRefusalLog(writer)
	log.Note(ctx, "t", []trace.ID{{1}})
	b.isDown = true
	log.Note(ctx, "t", []trace.ID{{2}})
	expect("during the outage", trace.ID{1})
	b.isDown = false
	log.storePending(ctx)
	check(writer.Pin(ctx, "t", trace.ID{2}, []byte("spans"), Origin{}))
	marks := expect("after the outage", trace.ID{1}, trace.ID{2})
	check(reader.ExpireRefusals(ctx, "t", marks, time.Now().Add(-time.Hour)))
	expect("within the retention", trace.ID{1}, trace.ID{2})
	check(reader.ExpireRefusals(ctx, "t", marks, time.Now().Add(time.Hour)))
	check(writer.Unpin(ctx, "t", trace.ID{2}))
	marks = expect("after the retention", trace.ID{2})
	check(reader.ExpireRefusals(ctx, "t", marks, time.Now().Add(time.Hour)))
	expect("without the pin")
}
