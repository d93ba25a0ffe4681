package eval

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// ServiceScope returns the scope of the cheapest table that has the service.name of resources.
func (s *Scan) ServiceScope() columnar.Scope {
	if len(s.Columns(columnar.ScopeIntrinsic, columnar.KeyService).Columns) > 0 {
		return columnar.ScopeService
	}
	return columnar.ScopeResource
}

// TableScope returns the scope of the table that has an attribute.
func (s *Scan) TableScope(a *traceql.Attr) columnar.Scope {
	switch {
	case a.Scope == traceql.ScopeInstrumentation || a.Intrinsic != traceql.NotIntrinsic:
		return columnar.ScopeInstrumentation
	case a.Name == columnar.ServiceAttr:
		return s.ServiceScope()
	}
	return columnar.ScopeResource
}

// lacksResourceKey reports whether the metadata shows that the table of an attribute does not have it.
func (s *Scan) lacksResourceKey(a *traceql.Attr) bool {
	return s.TableScope(a) == columnar.ScopeResource && s.Info.LacksKey(columnar.ScopeResource, a.Name)
}

// Table returns the table of a scope, see [columnar.Segment].
func (s *Scan) Table(scope columnar.Scope) (*columnar.Table, error) {
	i, _ := tableOf(scope)
	if s.tables[i] == nil {
		s.lastTables[i] = nil // the segment finds it if it is the same, and may wait for room otherwise
		t, err := s.seg.Table(s.Context, scope)
		if err != nil {
			return nil, err
		}
		s.tables[i] = t
	}
	return s.tables[i], nil
}

// Entries reads the entry of each row in the table of a scope.
func (s *Scan) Entries(scope columnar.Scope, within columnar.Bitmap) (*columnar.Vector, error) {
	_, key := tableOf(scope)
	return s.Intrinsic(key, within)
}

// tableOf returns the index of a scope in Scan.tables, and the column of its entries.
func tableOf(scope columnar.Scope) (index int, key string) {
	switch scope {
	case columnar.ScopeInstrumentation:
		return 1, columnar.KeyScope
	case columnar.ScopeService:
		return 2, columnar.KeyService
	}
	return 0, columnar.KeyResource
}
