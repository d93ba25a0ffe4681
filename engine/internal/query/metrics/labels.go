package metrics

import (
	"bytes"
	"cmp"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// labelsKey appends a key that is equal only for equal labels.
func labelsKey(dst []byte, labels []eval.Attribute) []byte {
	for i := range labels {
		dst = append(dst, labels[i].Key...)
		dst = append(dst, 0)
		dst = eval.AppendValueKey(dst, &labels[i].Value)
	}
	return dst
}

// compareLabels orders series by their labels.
func compareLabels(a, b []eval.Attribute) int {
	for i := range min(len(a), len(b)) {
		x, y := &a[i], &b[i]
		c := cmp.Or(cmp.Compare(x.Key, y.Key), cmp.Compare(x.Value.Kind, y.Value.Kind))
		switch {
		case c != 0:
			return c
		case x.Value.Kind == trace.KindDouble:
			c = cmp.Compare(x.Value.Float(), y.Value.Float())
		default:
			c = cmp.Or(cmp.Compare(x.Value.Int, y.Value.Int), bytes.Compare(x.Value.Bytes, y.Value.Bytes))
		}
		if c != 0 {
			return c
		}
	}
	return cmp.Compare(len(a), len(b))
}

// isNilLabel reports whether it is the label of spans without the attribute.
func isNilLabel(v trace.Value) bool { return v.Kind == trace.KindEmpty }
