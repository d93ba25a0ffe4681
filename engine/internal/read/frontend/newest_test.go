package frontend

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// blockPerMinute lists 100 blocks that end at a time.
type blockPerMinute struct{ end time.Time }

func (b blockPerMinute) Overlapping(_ string, start, _ int64) (out []Block, _ []string) {
	for i := range 100 {
		if end := b.end.Add(-time.Duration(i) * time.Minute).UnixNano(); end >= start {
			out = append(out, Block{ID: fmt.Sprint(i), Start: end - int64(time.Minute), End: end})
		}
	}
	return out, nil
}

func inTwoBlocks(_ context.Context, _ string, _ trace.ID, wanted map[string]bool) map[string]bool {
	without := maps.Clone(wanted)
	delete(without, "0")
	delete(without, "70")
	return without
}

func TestSearchReadsNewestBlocks(t *testing.T) {
	for _, c := range []struct {
		name, query string
		limit       int
		err         error // of jobs without the oldest block
		blocks      []int // in each attempt
	}{
		{name: "enough traces, completed where the index has them", query: "{}", limit: 1, blocks: []int{1, 2}},
		{name: "too few traces", query: "{}", limit: 2, blocks: []int{1, 100}},
		{name: "an unreadable block", query: "{}", limit: 1, err: errors.New("damaged"), blocks: []int{1, 100}},
		{name: "a query on whole traces", query: "{} | count() < 3", limit: 1, blocks: []int{100}},
		{name: "a large limit", query: "{}", limit: 5000, blocks: []int{100}},
	} {
		t.Run(c.name, func(t *testing.T) {
			queriers := &stub{addrs: []string{"q1"}}
			f := frontendOf(queriers, Config{WithoutTrace: inTwoBlocks})
			f.blocks = blockPerMinute{f.now()}
			var blocks []int
			queriers.run = func(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
				if blocks = append(blocks, len(job.Blocks)); c.err != nil && len(job.Blocks) < 100 {
					return nil, c.err
				}
				found := search.Trace{Start: f.now().UnixNano()}
				return &query.Response{Search: &search.Result{Traces: []search.Trace{found}}}, nil
			}
			s := &session{f: f, ctx: t.Context(), tenants: []string{"t"}}
			found, err := s.run(query.Request{Search: &search.Request{Query: c.query, Limit: c.limit}}, timeRange{})
			if err != nil || len(found.Search.Traces) != 1 || !slices.Equal(blocks, c.blocks) {
				t.Errorf("attempts with %v blocks, want %v; error %v", blocks, c.blocks, err)
			}
		})
	}
}
