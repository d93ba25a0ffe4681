package tempoblock

import (
	"strings"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// StoredBytes implements columnar.Measured.
func (s *segment) StoredBytes(sizes map[columnar.StoredColumn]int64) {
	for i := range s.b.leaves {
		l := &s.b.leaves[i]
		sizes[l.storedColumn()] += s.chunk(l).End - s.chunk(l).Start
	}
}

func (l *leaf) storedColumn() columnar.StoredColumn {
	column := columnar.StoredColumn{Scope: columnar.ScopeIntrinsic, Key: l.key}
	switch {
	case strings.HasPrefix(l.path, nodeResource):
		column.Scope = columnar.ScopeResource
	case strings.HasPrefix(l.path, nodeEvent):
		column.Scope = columnar.ScopeEvent
	case strings.HasPrefix(l.path, nodeLink):
		column.Scope = columnar.ScopeLink
	case l.named, strings.HasPrefix(l.path, nodeSpan+"Attrs."):
		column.Scope = columnar.ScopeSpan
	case l.path == nodeSpan+"Name", l.path == "RootSpanName":
		column.Key = columnar.KeyName
	case l.path == nodeSpan+"StatusMessage":
		column.Key = columnar.KeyStatusMessage
	}
	return column
}
