package querytest

import (
	"encoding/binary"
	"fmt"
	"sort"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Canonical formats the result of a search like [Reference.Search].
func Canonical(r *search.Result) string {
	var lines []string
	for _, t := range r.Traces {
		for _, set := range t.Sets {
			var attrs []string
			for _, a := range set.Attrs {
				attrs = append(attrs, a.Key+"="+ShowValue(a.Value))
			}
			var ids []uint64
			for _, s := range set.Spans {
				ids = append(ids, binary.BigEndian.Uint64(s.ID[:]))
			}
			lines = append(lines, Line(t.ID.String(), attrs, ids))
		}
	}
	sort.Strings(lines)
	return strings.Join(lines, "\n")
}

// ShowValue formats a value of a result like [Show].
func ShowValue(v trace.Value) string {
	switch v.Kind {
	case trace.KindString:
		return string(v.Bytes)
	case trace.KindInt:
		return fmt.Sprint(v.Int)
	case trace.KindDouble:
		return fmt.Sprint(v.Float())
	case trace.KindBool:
		return fmt.Sprint(v.Bool())
	case trace.KindArray:
		var parts []string
		for e, err := range v.Elements() {
			if err != nil {
				return err.Error()
			}
			parts = append(parts, ShowValue(e))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case trace.KindEmpty:
		return "nil"
	}
	return "?"
}
