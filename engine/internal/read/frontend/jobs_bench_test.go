package frontend

import (
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
)

// BenchmarkPlanManyBlocks divides requests over two weeks that name ten times the blocks.
func BenchmarkPlanManyBlocks(b *testing.B) {
	for _, req := range []query.Request{
		{Search: &search.Request{Query: "{ }"}},
		{Metrics: &metrics.Request{Query: "{ } | rate()"}}, {Metrics: &metrics.Request{Query: "{ } > { } | rate()"}},
	} {
		for _, blocks := range []int64{2000, 20000} {
			s, length := &scattered{queriers: 3}, int64(336*time.Hour)/blocks
			for i := range blocks {
				end := querytest.Epoch - i*length
				s.list = append(s.list, Block{ID: fmt.Sprintf("%036d", i), Start: end - length - 1e9, End: end, Bytes: 1})
			}
			session := &session{f: s.frontend(), ctx: b.Context()}
			b.Run(fmt.Sprint(textOf(&req), "/blocks=", blocks), func(b *testing.B) {
				for b.Loop() {
					session.plan(req, timeRange{}, s.Healthy(), lateness{})
				}
			})
		}
	}
}
