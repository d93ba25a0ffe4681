package catalog_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

// BenchmarkJobOfManyBlocks runs jobs over ten times the blocks, without caches. Each block continues a trace of the
// block before it.
func BenchmarkJobOfManyBlocks(b *testing.B) {
	const most = 2000
	store, start := new(catalogtest.Bucket), time.Unix(1_800_000_000, 0)
	var metas []*block.Meta
	for i := range most {
		at, spans := start.Add(time.Duration(i)*time.Minute), make([]catalogtest.Span, 20)
		for k := range spans {
			spans[k] = catalogtest.Span{Trace: 1 + 19*i + k, Number: 1 + k}
		}
		metas = append(metas, catalogtest.UploadBlock(b, store, "t", at, at, spans))
	}
	count := func(text string) query.Request {
		end := start.Add(most * time.Minute).UnixNano()
		return query.Request{Metrics: &metrics.Request{Query: text, Start: start.UnixNano(), End: end, Step: 3600e9}}
	}
	for name, req := range map[string]query.Request{
		"spans": count("{ } | rate()"), "roots": count("{ nestedSetParent < 0 } | rate()"),
		"structure": count("{ } !> { } | rate()"), "search": {Search: &search.Request{Query: `{ name = "op 1" }`, Limit: 20}},
	} {
		for _, blocks := range []int{most / 10, most} {
			b.Run(fmt.Sprint(name, "/blocks=", blocks), func(b *testing.B) {
				for b.Loop() {
					sources, cache := make([]columnar.Source, blocks), block.NewCache(256<<20)
					for i, m := range metas[:blocks] {
						source, err := block.Open(b.Context(), store, "t", m.ID, block.OpenOptions{Cache: cache, Meta: m})
						if err != nil {
							b.Fatal(err)
						}
						sources[i] = source
					}
					if _, err := executor.NewQuery(&req, nil, sources).Run(b.Context(), 1); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
