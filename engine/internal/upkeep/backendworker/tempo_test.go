package backendworker

import (
	"bytes"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

const (
	originalID  = "11111111-1111-4111-8111-111111111111"
	compactedID = "22222222-2222-4222-8222-222222222222"
)

// tempoBucket returns a bucket with a block of Tempo and a compacted one. It moves the bubble's clock to their time.
func tempoBucket(t *testing.T) *catalogtest.Bucket {
	t.Helper()
	time.Sleep(time.Until(time.Date(2023, 11, 14, 22, 30, 0, 0, time.UTC)))
	b := new(catalogtest.Bucket)
	tempotest.Upload(t, b, "vParquet4", "t", originalID)
	for _, name := range []string{"data.parquet", "meta.compacted.json"} {
		if err := b.Put(t.Context(), "t/"+compactedID+"/"+name, strings.NewReader("{}"), 2); err != nil {
			t.Fatal(err)
		}
	}
	return b
}

// maintainFor runs a worker four times a day. It returns the blocks that are left, the number of merges and the log.
func maintainFor(t *testing.T, b *catalogtest.Bucket, rules compactor.Config, days int) (*catalog.TenantBlocks, int, string) {
	t.Helper()
	var log bytes.Buffer
	rules.ConvertTempo, rules.Retention = true, 14*24*time.Hour
	w, err := New(Config{Dir: t.TempDir(), Compaction: rules}, b, ownsAll{}, slog.New(slog.NewTextHandler(&log, nil)), nil)
	if err != nil {
		t.Fatal(err)
	}
	merges := 0
	for range 4 * days {
		time.Sleep(6 * time.Hour)
		if err := w.Maintain(t.Context()); err != nil {
			t.Fatal(err)
		}
		if w.MergeOne(t.Context()) {
			merges++
		}
	}
	found, err := catalog.NewScanner(b).Scan(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	if found["t"] == nil {
		found["t"] = new(catalog.TenantBlocks)
	}
	return found["t"], merges, log.String()
}

func TestWhatRemainsOfTempo(t *testing.T) {
	type state struct {
		original, compacted, warned bool
		visible                     int
	}
	for name, c := range map[string]struct {
		rules compactor.Config
		days  int
		want  state
	}{
		"during the migration": {compactor.Config{KeepConverted: true}, 13, state{original: true, compacted: true, visible: 1}},
		"finished":             {compactor.Config{}, 1, state{visible: 1}},
		"chosen retention":     {compactor.Config{KeepConverted: true}, 16, state{}},
		"default retention":    {compactor.Config{KeepConverted: true, KeepExpiredTempo: true}, 16, state{original: true, warned: true, visible: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := tempoBucket(t)
				left, merges, log := maintainFor(t, b, c.rules, c.days)
				has := func(id string) bool {
					return slices.ContainsFunc(b.Names(), func(name string) bool { return strings.Contains(name, id) })
				}
				got := state{has(originalID), has(compactedID), strings.Contains(log, "keeping blocks of Tempo"), len(left.Visible())}
				if got != c.want || merges != 1 {
					t.Errorf("got %+v after %d merges, want %+v after 1\n%s", got, merges, c.want, log)
				}
			})
		})
	}
}

func TestOriginalDoesNotStandForOtherInputs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := tempoBucket(t)
		catalogtest.UploadBlock(t, b, "t", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
		left, merges, log := maintainFor(t, b, compactor.Config{KeepConverted: true}, 5)
		visible := left.Visible()
		if merges != 2 || len(visible) != 1 || len(left.Blocks) != 2 {
			t.Fatalf("%d merges, %d of %d blocks visible; want 2, 1 of 2\n%s", merges, len(visible), len(left.Blocks), log)
		}
		if catalog.Replaceable(left.Metas(), visible[0].ID) {
			t.Errorf("the merged block seems replaceable by %v", visible[0].Replaces)
		}
	})
}

func TestOriginalIsListedOnceItsCopyExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, log := tempoBucket(t), slog.New(slog.DiscardHandler)
		rules := compactor.Config{ConvertTempo: true, KeepConverted: true, KeepExpiredTempo: true, Retention: 5 * time.Hour}
		w, err := New(Config{Dir: t.TempDir(), Compaction: rules}, b, ownsAll{}, log, nil)
		if err != nil {
			t.Fatal(err)
		}
		var formats []string
		for range 24 {
			time.Sleep(20 * time.Minute)
			w.MergeOne(t.Context())
			c, err := catalog.Open(b, catalog.Config{}, log, nil)
			if err = errors.Join(err, w.Maintain(t.Context()), c.Refresh(t.Context())); err != nil {
				t.Fatal(err)
			}
			if blocks := c.Blocks("t"); len(blocks) != 1 {
				t.Fatalf("after the formats %q: got %d blocks, want 1", formats, len(blocks))
			}
			formats = append(formats, c.Blocks("t")[0].Format)
		}
		if got, want := slices.Compact(formats), []string{"vParquet4", "", "vParquet4"}; !slices.Equal(got, want) {
			t.Errorf("got the formats %q, want %q", got, want)
		}
	})
}
