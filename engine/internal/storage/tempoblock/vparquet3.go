package tempoblock

import (
	"fmt"

	"github.com/parquet-go/parquet-go"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// eventTimeV3 is a column that only vParquet3 has.
const eventTimeV3 = "rs.ss.Spans.Events.TimeUnixNano"

// addVParquet3 adds the columns in which vParquet3 differs: events have absolute times, and the values
// of their attributes and the links of a span are protobuf.
func addVParquet3(m map[string]func(*traceRow, []int, parquet.Value)) {
	spanAt := func(t *traceRow, at []int) *span {
		return element(&element(&element(&t.resources, at[0]).scopes, at[1]).spans, at[2])
	}
	m[eventTimeV3] = func(t *traceRow, at []int, v parquet.Value) {
		e := element(&spanAt(t, at).events, at[3])
		e.time, e.absolute = v.Uint64(), true
	}
	m["rs.ss.Spans.Events.Attrs.Value"] = func(t *traceRow, at []int, v parquet.Value) {
		element(&element(&spanAt(t, at).events, at[3]).attrs, at[4]).proto = clone(v)
	}
	m["rs.ss.Spans.Links"] = func(t *traceRow, at []int, v parquet.Value) { spanAt(t, at).linkList = clone(v) }
}

func appendField(dst []byte, num protowire.Number, message []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(dst, num, protowire.BytesType), message)
}

// parseProto decodes an AnyValue.
func parseProto(raw []byte) (v trace.Value, err error) {
	err = trace.DecodeValue(raw, &v)
	return v, err
}

// appendLinks appends the fields of a message that only lists links, as those of a span.
func appendLinks(dst, list []byte) ([]byte, error) {
	const listTag, spanLinks = 1<<3 | byte(protowire.BytesType), 13
	for len(list) > 0 {
		link, n := protowire.ConsumeBytes(list[1:])
		if list[0] != listTag || n < 0 {
			return nil, fmt.Errorf("%d bytes are not a list of links", len(list))
		}
		dst, list = appendField(dst, spanLinks, link), list[1+n:]
	}
	return dst, nil
}
