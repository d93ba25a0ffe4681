package dedup

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
)

// joinedTable holds the resources or scopes that the rows of a joined segment refer to.
type joinedTable struct {
	*columnar.Table
	entries []uint32 // by row
}

// The kinds of tables.
const (
	resourceTable = iota
	scopeTable
	serviceTable
)

var (
	tableScopes = [...]columnar.Scope{columnar.ScopeResource, columnar.ScopeInstrumentation, columnar.ScopeService}
	tableKeys   = [...]string{columnar.KeyResource, columnar.KeyScope, columnar.KeyService}
)

func hasServices(p joinedPart) bool {
	return len(p.seg.Columns(nil, columnar.ScopeIntrinsic, columnar.KeyService)) > 0
}

// joinTables makes a table of the entries that the rows use, on its first call. Those of the parts may have far more.
func (j *joinedSegment) joinTables(ctx context.Context, kind int) error {
	if j.tables[kind].Table != nil {
		return nil
	}
	needs := readplan.Needs{Tables: kind != serviceTable}
	if needs.Tables {
		needs.Add(columnar.ScopeIntrinsic, tableKeys[kind])
	} else {
		needs.AddServices()
	}
	ctx, end := readplan.Begin(ctx, readplan.All, needs, j.steps)
	defer end()
	var picked groupset.Set
	var last *columnar.Table
	var numbers []uint32 // in picked plus 1, by entry of the last table
	entries := make([]uint32, j.info.Rows)
	var v columnar.Vector
	for _, p := range j.parts { // those of a source are adjacent, so each table is decoded once
		kind := kind
		if kind == serviceTable && !hasServices(p) {
			kind = resourceTable
		}
		t, err := p.seg.Table(ctx, tableScopes[kind])
		if err != nil {
			return err
		}
		if t != last {
			last, numbers = t, make([]uint32, t.Len())
		}
		column := p.seg.Columns(nil, columnar.ScopeIntrinsic, tableKeys[kind])
		if len(column) == 0 {
			return fmt.Errorf("segment has no column %s", tableKeys[kind])
		}
		v.Reset()
		if err := column[0].Read(ctx, p.rowsIn(nil), &v); err != nil {
			return err
		}
		for i, row := range p.rows {
			entry := v.Int(row)
			if entry < 0 || entry >= int64(t.Len()) {
				return fmt.Errorf("%s %d of a table of %d", tableKeys[kind], entry, t.Len())
			}
			if numbers[entry] == 0 {
				numbers[entry] = picked.AddFrom(t.List(), int(entry)) + 1
			}
			entries[int(p.base)+i] = numbers[entry] - 1
		}
	}
	scope := columnar.ScopeResource
	if kind == scopeTable {
		scope = columnar.ScopeInstrumentation
	}
	j.tables[kind] = joinedTable{columnar.TableOf(scope, picked.List()), entries}
	return nil
}

// Table implements [columnar.Segment].
func (j *joinedSegment) Table(ctx context.Context, scope columnar.Scope) (*columnar.Table, error) {
	kind := max(resourceTable, slices.Index(tableScopes[:], scope))
	err := j.joinTables(ctx, kind)
	return j.tables[kind].Table, err
}
