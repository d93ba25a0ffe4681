package catalog

import (
	"context"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/traceindex"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// TraceIndexPrefix is the prefix of the objects of package traceindex. The name continues with the tenant, a slash and an id.
const TraceIndexPrefix = "~traces/"

// TraceIndex names a trace index and its blocks.
type TraceIndex struct {
	ID string `json:"id"`
	// Positions are those of the blocks in Index.Blocks, in the order of the trace index; -1 for a block that is not there.
	Positions []int `json:"blocks"`
}

// NewTraceIndex describes a trace index of some blocks by their positions in the list of all.
func NewTraceIndex(id string, indexed []block.ID, all []*block.Meta) TraceIndex {
	at := make(map[block.ID]int, len(all))
	for i, m := range all {
		at[m.ID] = i
	}
	x := TraceIndex{ID: id, Positions: make([]int, len(indexed))}
	for i, b := range indexed {
		x.Positions[i] = -1
		if pos, ok := at[b]; ok {
			x.Positions[i] = pos
		}
	}
	return x
}

// Indexed returns the blocks of a trace index, "" for those that are gone.
func (x *Index) Indexed(t *TraceIndex) []block.ID {
	out := make([]block.ID, len(t.Positions))
	for i, pos := range t.Positions {
		if pos >= 0 && pos < len(x.Blocks) {
			out[i] = x.Blocks[pos].ID
		}
	}
	return out
}

// tracesOf is a trace index that readers use.
type tracesOf struct {
	id     string
	blocks []block.ID
	index  *traceindex.Index
}

// traceIndexes returns the trace indexes of a tenant. Those that were open stay open.
func traceIndexes(b bucket.Bucket, x *Index, before []tracesOf) []tracesOf {
	open := map[string]*traceindex.Index{}
	for _, t := range before {
		open[t.id] = t.index
	}
	out := make([]tracesOf, len(x.Traces))
	for i := range x.Traces {
		t := &x.Traces[i]
		out[i] = tracesOf{t.ID, x.Indexed(t), open[t.ID]}
		if out[i].index == nil {
			out[i].index = traceindex.Open(b, TraceIndexPrefix+x.Tenant+"/"+t.ID)
		}
	}
	return out
}

// traceReaders is the number of trace indexes that are read at once.
const traceReaders = 32

// WithoutTrace returns blocks that do not contain a trace. It reads only the trace indexes of wanted blocks. Any block
// that they do not cover may contain the trace.
func (c *Catalog) WithoutTrace(ctx context.Context, tenantID string, id trace.ID, wanted map[block.ID]bool) map[block.ID]bool {
	out := map[block.ID]bool{}
	var mu sync.Mutex
	var running sync.WaitGroup
	slots := make(chan struct{}, traceReaders)
	for _, t := range c.snapshot.Load().traces[tenantID] {
		if !containsAny(t.blocks, wanted) {
			continue
		}
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			found, err := t.index.Find(ctx, id)
			if err != nil {
				if ctx.Err() == nil {
					c.log.Warn("cannot use a trace index, opening its blocks instead", "tenant", tenantID, "err", err)
				}
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for i, b := range t.blocks {
				if len(found) > 0 && found[0] == i {
					found = found[1:]
				} else if b != "" {
					out[b] = true
				}
			}
		})
	}
	running.Wait()
	return out
}

func containsAny(blocks []block.ID, wanted map[block.ID]bool) bool {
	for _, b := range blocks {
		if wanted[b] {
			return true
		}
	}
	return false
}
