package block

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/traces/groupset"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/trace"
)

// A block may have hundreds of thousands of resources, of which a trace has a few. They are numbered as they arrived,
// so those of one trace lie close together in resources.parquet, and a lookup decodes only the runs of rows with them.
const (
	runResources = 256
	// Beyond so many runs, or bytes of them, a finder takes the whole table, for which it waits for room in memory.
	maxFoundRuns  = 32
	maxFoundBytes = 2 * tableGroupBytes
)

// FindResources implements columnar.ResourceFinder.
func (s *segment) FindResources(ctx context.Context) func(entry uint32) (trace.Group, error) {
	if !s.b.meta.hasManyResources() || !s.b.needsTable(resourceTable) {
		return nil
	}
	f := resourceFinder{s: s, runs: map[int]*groupset.List{}}
	return func(entry uint32) (trace.Group, error) { return f.find(ctx, int(entry)) }
}

// resourceFinder finds the resources of the spans that [segment.Spans] visits. It relies on checkReferences, which
// runs before each visit: that call rejects numbers beyond the table, and loads groupStarts.
type resourceFinder struct {
	s     *segment
	file  *tablesFile
	runs  map[int]*groupset.List // by their first resource
	bytes int                    // of runs
	whole *columnar.Table
}

func (f *resourceFinder) find(ctx context.Context, entry int) (_ trace.Group, err error) {
	b := f.s.b
	starts := b.tables.loaded.Load().groupStarts
	next, _ := slices.BinarySearch(starts, entry+1)
	g, place := next-1, (entry-starts[next-1])%runResources
	first := entry - place
	if f.runs[first] == nil && f.whole == nil && (len(f.runs) == maxFoundRuns || f.bytes > maxFoundBytes) {
		f.whole, err = f.s.Table(ctx, columnar.ScopeResource)
		if err != nil {
			return trace.Group{}, err
		}
	}
	if f.whole != nil {
		return f.whole.Entry(entry), nil
	}
	if f.runs[first] == nil {
		f.runs[first], err = f.decode(ctx, first, g, first-starts[g])
		if err == nil {
			f.bytes += f.runs[first].Memory()
		}
	}
	if err == nil && place >= f.runs[first].Len() {
		err = fmt.Errorf("%w: row %d is no resource", parquet.ErrDamaged, entry)
	}
	if err != nil {
		return trace.Group{}, b.loseBlock(ctx, b.wrapError(ResourcesName, err))
	}
	return f.runs[first].Group(place), nil
}

// decode returns the run from the resource first on, which is in a row of the row group g. It uses the cache.
func (f *resourceFinder) decode(ctx context.Context, first, g, row int) (*groupset.List, error) {
	b := f.s.b
	key := cacheKey{block: b.meta.ID, group: first, leaf: cacheResourceRun}
	if list, ok := b.cache.get(key).(*groupset.List); ok {
		return list, nil
	}
	release, err := budget.Hold(ctx, f, b.meta.ResourcesBytes+2*tableGroupBytes)
	if err != nil {
		return nil, err
	}
	defer release()
	if f.file == nil {
		f.file, err = b.fetchTables(ctx, resourceTable)
		if err != nil {
			return nil, err
		}
	}
	list, _, err := f.file.entries(tableRows{g, row, min(row+runResources, f.file.Groups[g].Rows)})
	if err != nil {
		return nil, err
	}
	b.cache.put(key, &list, int64(list.Memory()))
	return &list, nil
}
