package backendworker

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// slowWrites returns a worker for some tenants with blocks of one span. Each later write or deletion takes a second.
func slowWrites(t *testing.T, tenants, blocks int, rules compactor.Config) (*Worker, *catalogtest.Bucket) {
	t.Helper()
	b, now := new(catalogtest.Bucket), time.Now()
	for i := range tenants * blocks {
		catalogtest.UploadBlock(t, b, fmt.Sprint("t", i%tenants), now, now, []catalogtest.Span{{Trace: 1, Number: 1 + i}})
	}
	b.Before = func(op, _ string) error {
		if op == "put" || op == "delete" {
			<-time.After(time.Second)
		}
		return nil
	}
	w, err := New(Config{Dir: t.TempDir(), Compaction: rules}, b, ownsAll{}, quiet, nil)
	if err != nil {
		t.Fatal(err)
	}
	return w, b
}

func TestTenantsAreMaintainedConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, b := slowWrites(t, 20, 1, compactor.Config{Retention: time.Minute, Delay: time.Minute})
		// The first tenant takes a turn alone. A block is three deletions.
		for _, step := range []struct {
			what string
			want time.Duration
		}{{"writing the indexes", 2 * 2 * time.Second}, {"removing the blocks", 2 * (2 + 3) * time.Second}} {
			if err := clock.Sleep(t.Context(), time.Hour); err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			if err := w.Maintain(t.Context()); err != nil || time.Since(began) > step.want {
				t.Errorf("%s took %s with the error %v, want at most %s", step.what, time.Since(began), err, step.want)
			}
		}
		if left := slices.DeleteFunc(b.Names(), func(name string) bool { return name[0] == '~' }); len(left) > 0 {
			t.Errorf("got the objects %v, want no block", left)
		}
	})
}

// A merge is three writes. The jobs of one window take turns, and none waits for the next cycle.
func TestSmallMergesRunConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := slowWrites(t, smallMerges, 4, compactor.Config{MaxInputs: 2, MinMerged: 2})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if err := w.Run(ctx); err != nil {
			t.Fatal(err)
		}
		if got := testutil.ToFloat64(w.m.jobs.WithLabelValues("done")); got != 3*smallMerges {
			t.Errorf("got %v merges in 10 s, want three in a row for each of %d tenants", got, smallMerges)
		}
	})
}

// A worker gains all tenants of another one when that stops. Between its listings of all blocks, it lists each of them.
func TestGainedAndEmptyTenantsAreHandledConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tenants = 48
		w, b := slowWrites(t, tenants, 1, compactor.Config{})
		b.Before = func(string, string) error { <-time.After(time.Second); return nil }
		w.cfg.Announced = true
		maintain := func(what string, want time.Duration) {
			began := time.Now()
			if err := w.Maintain(t.Context()); err != nil || time.Since(began) > want {
				t.Errorf("%s took %s with the error %v, want at most %s", what, time.Since(began), err, want)
			}
		}
		maintain("the first cycle", time.Minute)
		clear(w.owned)
		maintain("gaining all tenants", tenants/2*time.Second)
		for _, name := range b.Names() {
			if name[0] != '~' && b.Delete(t.Context(), name) != nil {
				t.Fatalf("cannot delete %s", name)
			}
		}
		w.listed = time.Time{}
		maintain("removing all indexes", tenants/2*time.Second)
		if left := b.Names(); len(left) > 0 {
			t.Errorf("got the objects %v, want none", left)
		}
	})
}
