package eval

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/traceql"
)

// computesRoots reports whether the comparison is nestedSetParent < 0, or means the same, on a segment that would have
// to number its traces for it. Most queries of Traces Drilldown have that test, and recent data stores no numbers.
func (l *comparison) computesRoots(s *Scan) bool {
	m := l.matcher
	return l.attr.Intrinsic == traceql.NestedSetParent && !m.invert && m.lo <= -1 && m.hi == -1 &&
		s.nested == nil && len(s.Columns(columnar.ScopeIntrinsic, columnar.KeyNestedLeft).Columns) == 0
}

// addPlainRoots adds the rows of within that are roots for certain, and returns those that may be. A span without a
// parent id is a root unless it shares its own id, see [columnar.Nester].
func (s *Scan) addPlainRoots(within, out columnar.Bitmap) (doubtful columnar.Bitmap, err error) {
	parent, err := s.Intrinsic(columnar.KeyParentID, within)
	if err != nil {
		return nil, err
	}
	doubtful = s.Bitmap()
	for row := range within.All {
		if parent.Int(row) == 0 {
			doubtful.Set(row)
		}
	}
	traces, err := s.TracesOf(doubtful)
	if err != nil {
		return nil, err
	}
	all, ofRows := s.RowsOf(traces)
	id, ofIDs := s.Intrinsic(columnar.KeySpanID, all)
	if err := cmp.Or(ofRows, ofIDs); err != nil {
		return nil, err
	}
	var rows []uint32
	for t := range traces.All {
		rows = s.TraceRows(t, all, rows[:0])
		first := slices.IndexFunc(rows, doubtful.Has) // testing all would take quadratic time
		if first < 0 {
			continue
		}
		root, rootID := rows[first], id.Int(rows[first])
		if !slices.ContainsFunc(rows, func(row uint32) bool { return row != root && id.Int(row) == rootID }) {
			out.Set(root)
			doubtful.Unset(root)
		}
	}
	return doubtful, s.Context.Err()
}
