package backendworker

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// putHours stores a settled block without real data for each of the last hours.
func putHours(b *testing.B, to bucket.Bucket, tenantID string, hours int) {
	var later []block.ID
	for i := range hours {
		id, err := block.NewID()
		end := launch.Add(-time.Duration(i+2) * time.Hour)
		m := block.Meta{
			Version: block.Version, Tenant: tenantID, ID: id, Start: end.Add(-61 * time.Minute), End: end, Created: end,
			Spans: 1, Groups: []block.Group{{Rows: 1, Traces: 1}}, DataBytes: 4, DataIndex: 4,
			Level: 2, Settled: true, DisjointFrom: later,
		}
		meta, failure := m.Encode()
		objects := map[string]string{block.DataName: "data", block.ResourcesName: "", block.MetaName: string(meta)}
		for name, text := range objects {
			err = errors.Join(err, to.Put(b.Context(), block.Path(tenantID, id)+name, strings.NewReader(text), -1))
		}
		if err != nil || failure != nil {
			b.Fatal(err, failure)
		}
		later = []block.ID{id}
	}
}

// BenchmarkGrowth measures the upkeep for ten times the tenants, and for ten times the blocks of one. A cycle and a
// poll should grow with all blocks, and the work around a merge only with the blocks of its tenant.
func BenchmarkGrowth(b *testing.B) {
	for _, size := range []struct{ tenants, blocks int }{{200, 10}, {2000, 10}, {1, 1000}, {1, 10000}} {
		store, ctx := &firstApart{}, b.Context()
		now := func() time.Time { return launch }
		for i := range size.tenants {
			putHours(b, &store.Bucket, fmt.Sprint("t", i), size.blocks)
			if i == 0 {
				store.first = store.Clone()
			}
		}
		cfg := Config{Dir: b.TempDir(), Now: now, Compaction: compactor.Config{SettleWindow: time.Hour}}
		w, err := New(cfg, store, ownsAll{}, quiet, nil)
		reader, failure := catalog.Open(store, catalog.Config{Now: now}, quiet, nil)
		if err = errors.Join(err, failure, w.Maintain(ctx), reader.Refresh(ctx)); err != nil {
			b.Fatal(err)
		}
		measure := func(name string, f func() error) {
			b.Run(fmt.Sprintf("%s/tenants=%d/blocks=%d", name, size.tenants, size.blocks), func(b *testing.B) {
				for b.Loop() {
					if err := f(); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
		measure("cycle", func() error {
			_, err := w.summarize(ctx)
			return errors.Join(err, w.Maintain(ctx))
		})
		measure("poll", func() error { return reader.Refresh(ctx) })
		w.next()
		measure("after a merge", func() error {
			err := w.scanTenants(ctx, "t0")["t0"]
			w.next()
			return err
		})
	}
}

// firstApart lists the first tenant without going through the names of the others, as a real store does.
type firstApart struct {
	catalogtest.Bucket
	first bucket.Bucket
}

func (b *firstApart) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	if prefix == "t0/" {
		return b.first.List(ctx, prefix, f)
	}
	return b.Bucket.List(ctx, prefix, f)
}

// BenchmarkRequestsPerHour counts the bucket requests of ingesters, a worker and a reader in virtual time, for a small
// tenant of which each replica uploads a block every five minutes. Without replicas, the tenant is idle.
func BenchmarkRequestsPerHour(b *testing.B) {
	const warmUp, hours, cycle = 3 * time.Hour, 3, 10 * time.Second
	for _, replicas := range []int{0, 1, 3} {
		b.Run(fmt.Sprint("replicas=", replicas), func(b *testing.B) {
			var mu sync.Mutex
			now, role, counts, ctx := launch, "", map[string]float64{}, b.Context()
			store := &catalogtest.Bucket{Now: func() time.Time { return now }, Before: func(op, _ string) error {
				mu.Lock()
				defer mu.Unlock()
				if now.Sub(launch) >= warmUp {
					counts[role+"-"+strings.Replace(op, "readat", "get", 1)]++
				}
				return nil
			}}
			to := catalog.Announcing(store)
			rules := compactor.Config{Settle: time.Minute, SettleSmall: 15 * time.Minute, SettleWindow: 51 * time.Minute}
			w, err := New(Config{Dir: b.TempDir(), Every: cycle, Announced: true, Now: store.Now, Compaction: rules},
				to, ownsAll{}, quiet, nil)
			reader, failure := catalog.Open(store, catalog.Config{Announced: true, Now: store.Now}, quiet, nil)
			catalogtest.UploadBlock(b, to, "t", launch, launch, []catalogtest.Span{{Trace: 1, Number: 1}})
			for ; err == nil && failure == nil && now.Sub(launch) < warmUp+hours*time.Hour; now = now.Add(cycle) {
				if minute := int(now.Sub(launch).Minutes()); now.Second() == 0 && minute > 5 && minute%5 < replicas {
					var spans []catalogtest.Span
					for m := minute - 5; m < minute; m++ {
						spans = append(spans, catalogtest.Span{Trace: m, Number: m * 60_000})
					}
					role = "ingesters"
					catalogtest.UploadBlock(b, to, "t", launch, now, spans)
				}
				role = "worker"
				err = w.Maintain(ctx)
				for w.MergeOne(ctx) {
				}
				if now.Second()%30 == 0 {
					role = "reader"
					failure = reader.Refresh(ctx)
				}
			}
			if err != nil || failure != nil {
				b.Fatal(err, failure)
			}
			for name, n := range counts {
				b.ReportMetric(n/hours, name+"/h")
			}
		})
	}
}
