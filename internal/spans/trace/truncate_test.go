package trace

import (
	"bytes"
	"testing"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Truncate equals a simple reference on the decoded message.
func TestTruncateAgreesWithGoogle(t *testing.T) {
	total := 0
	for seed := range uint64(60) {
		g := newGen(seed)
		d := g.data(20)
		raw := mustMarshal(t, d)
		limit := g.IntN(40)
		out, cuts, err := truncate([]byte("x"), raw, limit)
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		cutAll(d.ProtoReflect(), limit, &n)
		if got := mustParse(t, out[1:]); !proto.Equal(got, d) || cuts.Total() != n {
			t.Fatalf("seed %d limit %d: %d cuts, want %d", seed, limit, cuts.Total(), n)
		}
		var b Batch
		if err := b.Reset(raw); err != nil {
			t.Fatal(err)
		}
		same, none, err := truncate(nil, raw, b.LargestField())
		if err != nil || none.Total() != 0 || !bytes.Equal(same, raw) {
			t.Fatalf("seed %d: a string is longer than LargestField: %v, %v", seed, none, err)
		}
		total += n
	}
	if total < 100 {
		t.Fatalf("only %d cuts", total)
	}
}

func cutAll(m protoreflect.Message, limit int, n *int) {
	cut := func(s string) string {
		if len(s) <= limit {
			return s
		}
		*n++
		end := 0
		for i, r := range s {
			if i+len(string(r)) > limit {
				break
			}
			end = i + len(string(r))
		}
		return s[:end] + CutMark
	}
	switch v := m.Interface().(type) {
	case *commonpb.KeyValue:
		v.Key = cut(v.Key)
	case *commonpb.AnyValue:
		if s, ok := v.Value.(*commonpb.AnyValue_StringValue); ok {
			s.StringValue = cut(s.StringValue)
		}
	}
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case fd.IsList() && fd.Message() != nil:
			for i := range v.List().Len() {
				cutAll(v.List().Get(i).Message(), limit, n)
			}
		case fd.Message() != nil:
			cutAll(v.Message(), limit, n)
		}
		return true
	})
}

func TestTruncateFindsTextBehindScalars(t *testing.T) {
	export := func(limit int) []byte {
		list := Value{Kind: KindArray}
		for _, size := range []int{0, 100, 125, 126, 127, 128, 300, 5} {
			list.Bytes = AppendElement(list.Bytes, new(DoubleValue(0.5)))
			text := bytes.Repeat([]byte("x"), min(size, limit))
			if size > limit {
				text = append(text, CutMark...)
			}
			list.Bytes = AppendElement(list.Bytes, new(StringValue(text)))
		}
		var b Builder
		b.SetResource(&Group{})
		b.SetScope(&Group{})
		b.AddSpan(&Span{TraceID: ID{1}, SpanID: SpanID{1}, Attrs: []Attr{{Key: []byte("a"), Value: list}}})
		return b.Append(nil)
	}
	for limit := 99; limit < 131; limit++ {
		if got, _, err := truncate(nil, export(1000), limit); err != nil || !bytes.Equal(got, export(limit)) {
			t.Errorf("limit %d: got %d bytes and the error %v, want %d", limit, len(got), err, len(export(limit)))
		}
	}
}

func FuzzTruncate(f *testing.F) {
	f.Add(newGen(1).request(3), 5)
	f.Add([]byte{0x0a, 0x02, 0x12, 0x00}, 0)
	f.Fuzz(func(t *testing.T, raw []byte, limit int) {
		if limit < 0 || len(raw) > 1<<16 {
			return
		}
		out, _, err := truncate(nil, raw, limit)
		if err != nil {
			return
		}
		again, cuts, err := truncate(nil, out, limit)
		if err != nil || cuts.Total() != 0 || !bytes.Equal(again, out) {
			t.Fatalf("not stable: %v %v", cuts, err)
		}
	})
}

// truncate is [Truncate] without a report of the cuts.
func truncate(dst, otlp []byte, limit int) ([]byte, Cuts, error) {
	return Truncate(dst, otlp, limit, func([]byte, int) {})
}
