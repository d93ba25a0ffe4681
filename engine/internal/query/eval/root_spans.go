package eval

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// computesRoots reports whether the comparison is nestedSetParent < 0, or means the same, on a segment that would have
// to number its traces for it. Most queries of Traces Drilldown have that test, and recent data stores no numbers.
func (l *comparison) computesRoots(s *Scan) bool {
	return l.selectsRoots() && s.nested == nil &&
		len(s.Columns(columnar.ScopeIntrinsic, columnar.KeyNestedLeft).Columns) == 0
}

func (l *comparison) selectsRoots() bool {
	m := l.matcher
	return l.strategy() == byNested && l.attr.Intrinsic == traceql.NestedSetParent && !m.invert && m.lo <= -1 && m.hi == -1
}

// RootsLack reports whether the metadata of the segment shows that no root span has an attribute.
func (s *Scan) RootsLack(key string) bool {
	mayHaveRoots := func(c columnar.Column) bool { return !c.Stats().OnlyChildren }
	return !slices.ContainsFunc(s.Columns(columnar.ScopeSpan, key).Columns, mayHaveRoots)
}

// rootKeys returns the span attributes that the operands of && require, if they match only root spans.
func rootKeys(operands []Condition) (keys []string) {
	onlyRoots := false
	for _, x := range operands {
		if r, ok := x.(*recalled); ok {
			x = r.Condition
		}
		if l, ok := x.(*comparison); ok {
			onlyRoots = onlyRoots || l.selectsRoots()
			if l.strategy() == bySpan && !l.absent {
				keys = append(keys, l.attr.Name)
			}
		}
	}
	if !onlyRoots {
		return nil
	}
	return keys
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
