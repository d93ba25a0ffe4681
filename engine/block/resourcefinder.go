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

// A merged block may have hundreds of thousands of resources, of which a trace has a few. They are numbered as they
// arrived, so those of one trace mostly lie in one row group of resources.parquet, and a lookup decodes only that.

// maxFoundGroups is the most row groups that a finder decodes. Beyond that it takes the whole table, for which it waits
// for room in memory.
const maxFoundGroups = 3

// hasGroupedResources reports whether resources.parquet has enough row groups to decode them one by one.
func (m *Meta) hasGroupedResources() bool { return m.ResourcesRaw > 2*tableGroupBytes }

// FindResources implements columnar.ResourceFinder.
func (s *segment) FindResources(ctx context.Context) func(entry uint32) (trace.Group, error) {
	if !s.b.meta.hasGroupedResources() || !s.b.needsTable(resourceTable) {
		return nil
	}
	f := resourceFinder{s: s, groups: map[int]*groupset.List{}}
	return func(entry uint32) (trace.Group, error) { return f.find(ctx, int(entry)) }
}

// resourceFinder finds the resources of the spans that [segment.Spans] visits. It relies on checkReferences, which
// runs before each visit: that call rejects numbers beyond the table, and loads groupStarts.
type resourceFinder struct {
	s      *segment
	file   *tablesFile
	groups map[int]*groupset.List
	whole  *columnar.Table
}

func (f *resourceFinder) find(ctx context.Context, entry int) (_ trace.Group, err error) {
	b := f.s.b
	starts := b.tables.loaded.Load().groupStarts
	next, _ := slices.BinarySearch(starts, entry+1)
	g := next - 1
	if f.groups[g] == nil && len(f.groups) == maxFoundGroups && f.whole == nil {
		f.whole, err = f.s.Table(ctx, columnar.ScopeResource)
		if err != nil {
			return trace.Group{}, err
		}
	}
	if f.whole != nil {
		return f.whole.Entry(entry), nil
	}
	if f.groups[g] == nil {
		f.groups[g], err = f.decode(ctx, g)
	}
	if err == nil && entry-starts[g] >= f.groups[g].Len() {
		err = fmt.Errorf("%w: row %d is no resource", parquet.ErrDamaged, entry)
	}
	if err != nil {
		return trace.Group{}, b.loseBlock(ctx, b.wrapError(ResourcesName, err))
	}
	return f.groups[g].Group(entry - starts[g]), nil
}

// decode returns the resources of a row group, from the cache if possible.
func (f *resourceFinder) decode(ctx context.Context, g int) (*groupset.List, error) {
	b := f.s.b
	key := cacheKey{block: b.meta.ID, group: g, leaf: cacheResourceGroup}
	if list, ok := b.cache.get(key).(*groupset.List); ok {
		return list, nil
	}
	release, err := budget.Hold(ctx, f, b.meta.ResourcesBytes+2*tableGroupBytes)
	if err != nil {
		return nil, err
	}
	defer release()
	if f.file == nil {
		f.file, err = b.fetchTables(ctx)
		if err != nil {
			return nil, err
		}
	}
	list, _, err := f.file.entries(g)
	if err != nil {
		return nil, err
	}
	b.cache.put(key, &list, int64(list.Memory()))
	return &list, nil
}
