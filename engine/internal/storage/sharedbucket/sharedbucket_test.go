package sharedbucket

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

const ofTempo = "11111111-1111-4111-8111-111111111111"

// mixedBucket has a block of Tempo, and two exposed and two hidden blocks of tempod.
func mixedBucket(t *testing.T) *catalogtest.Bucket {
	t.Helper()
	b := new(catalogtest.Bucket)
	tempotest.Upload(t, b, "vParquet4", "t", ofTempo)
	for i := range 4 {
		catalogtest.UploadBlock(t, Wrap(b, i < 2), "t", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
	}
	return b
}

func readable(t *testing.T, b bucket.Bucket) []*block.Meta {
	t.Helper()
	found, err := catalog.NewScanner(b).Scan(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	return found["t"].Metas()
}

func seenByTempo(b *catalogtest.Bucket) []string {
	return slices.DeleteFunc(b.Names(), func(name string) bool { return !strings.HasSuffix(name, "meta.json") })
}

// intercepted calls before ahead of each change.
type intercepted struct {
	bucket.Bucket
	before func(name string) error
}

func (i intercepted) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if err := i.before(name); err != nil {
		return err
	}
	return i.Bucket.Put(ctx, name, r, size)
}

func (i intercepted) Delete(ctx context.Context, name string) error {
	if err := i.before(name); err != nil {
		return err
	}
	return i.Bucket.Delete(ctx, name)
}

func TestInterruptedRenameLosesNoBlock(t *testing.T) {
	broken := errors.New("broken")
	for want, rename := range map[int]func(context.Context, bucket.Bucket) (int, error){1: Hide, 5: Unhide} {
		for allowed := range int32(4) {
			b := mixedBucket(t)
			var changes atomic.Int32
			_, err := rename(t.Context(), intercepted{b, func(string) error {
				if changes.Add(1) > allowed {
					return broken
				}
				return nil
			}})
			if !errors.Is(err, broken) {
				t.Fatalf("got error %v, want %v", err, broken)
			}
			for _, hide := range []bool{false, true} {
				if got := len(readable(t, Wrap(b, hide))); got != 5 {
					t.Errorf("after %d changes: %d blocks, want 5 in %v", allowed, got, b.Names())
				}
			}
			if _, err := rename(t.Context(), b); err != nil || len(seenByTempo(b)) != want {
				t.Errorf("repeated: Tempo sees %v, error %v; want %d blocks", seenByTempo(b), err, want)
			}
		}
	}
}

func TestDeleteRemovesBothNames(t *testing.T) {
	for _, hide := range []bool{false, true} {
		b := mixedBucket(t)
		for _, m := range readable(t, Wrap(b, hide)) {
			if err := block.Delete(t.Context(), Wrap(b, hide), "t", m.ID); err != nil {
				t.Fatal(err)
			}
		}
		if got := b.Names(); len(got) > 0 {
			t.Errorf("got %v, want an empty bucket", got)
		}
	}
}

func TestRenameDoesNotReviveADeletedBlock(t *testing.T) {
	b := new(catalogtest.Bucket)
	catalogtest.UploadBlock(t, b, "t", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
	id, deleted := readable(t, b)[0].ID, false
	_, err := Hide(t.Context(), intercepted{b, func(string) error {
		if deleted {
			return nil
		}
		deleted = true
		return block.Delete(t.Context(), Wrap(b, true), "t", id)
	}})
	if got := b.Names(); err != nil || len(got) > 0 {
		t.Errorf("got %v and error %v, want an empty bucket", got, err)
	}
}
