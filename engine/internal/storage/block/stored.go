package block

import "github.com/ringctl/ringctl/engine/internal/columnar"

// storedColumns describes the fixed columns that hold more than IDs, times and numbers.
var storedColumns = map[int]columnar.StoredColumn{
	ColName:          {Scope: columnar.ScopeIntrinsic, Key: columnar.KeyName},
	ColRootName:      {Scope: columnar.ScopeIntrinsic, Key: columnar.KeyName},
	ColStatusMessage: {Scope: columnar.ScopeIntrinsic, Key: columnar.KeyStatusMessage},
	ColEvents:        {Scope: columnar.ScopeEvent},
	ColLinks:         {Scope: columnar.ScopeLink},
	ColOverflowKey:   {Scope: columnar.ScopeSpan},
	ColOverflowValue: {Scope: columnar.ScopeSpan},
}

// StoredBytes implements columnar.Measured. The segments of a block share its file of resources by their rows.
func (s *segment) StoredBytes(sizes map[columnar.StoredColumn]int64) {
	for n := range s.b.leaves {
		column := columnar.StoredColumn{Scope: columnar.ScopeIntrinsic}
		if attr, ok := attrOf(s.leaf(n)); ok {
			column = columnar.StoredColumn{Scope: columnar.ScopeSpan, Key: attr.Key}
		} else if fixed, ok := storedColumns[n]; ok {
			column = fixed
		}
		chunk := s.chunk(n)
		sizes[column] += chunk.End - chunk.Start
	}
	share := float64(s.info.Rows) / float64(max(s.b.meta.Spans, 1))
	sizes[columnar.StoredColumn{Scope: columnar.ScopeResource}] += int64(share * float64(s.b.meta.ResourcesBytes))
}
