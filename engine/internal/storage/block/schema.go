package block

import (
	"strings"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// spanPrefix starts the names of attribute columns.
const spanPrefix = "span."

// schema lists the columns of a block being written.
type schema struct {
	w     *parquet.Writer
	attrs map[Attr]int
	names map[string]bool
	bloom bool
}

func newSchema(w *parquet.Writer, bloom bool) *schema {
	s := &schema{w: w, attrs: map[Attr]int{}, names: map[string]bool{}, bloom: bloom}
	for _, l := range fixedLeaves() {
		w.AddLeaf(l)
		s.names[strings.ToLower(l.Name)] = true
	}
	return s
}

// column returns the column number of an attribute, adding the column on first use.
func (s *schema) column(a Attr) int {
	if n, ok := s.attrs[a]; ok {
		return n
	}
	name, list := spanPrefix+a.Key, ""
	if a.Type&columnar.Array != 0 {
		list = parquet.Element
	}
	suffix := "#" + typeName(a.Type)
	if s.names[strings.ToLower(name)] || strings.HasSuffix(a.Key, suffix) {
		name += suffix
	}
	s.names[strings.ToLower(name)] = true
	n := s.w.AddLeaf(parquet.Leaf{Name: name, List: list, Kind: kindOfType(a.Type), Optional: true, Bloom: s.bloom && a.Type.Elem() == columnar.String})
	s.attrs[a] = n
	return n
}

// attrOf parses the attribute from a column name; it is the inverse of
// schema.column. A type suffix only counts when it matches the column's own type.
func attrOf(l *parquet.Leaf) (Attr, bool) {
	t, ok := typeOfKind(l.Kind)
	key, prefixed := strings.CutPrefix(l.Name, spanPrefix)
	switch {
	case !ok || !prefixed || !l.Optional || l.List != "" && l.List != parquet.Element:
		return Attr{}, false
	case l.List != "":
		t |= columnar.Array
	}
	return Attr{Key: strings.TrimSuffix(key, "#"+typeName(t)), Type: t}, true
}
