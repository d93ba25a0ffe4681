package trace

import (
	"testing"
)

// summaries compares ReadSummary and FindSpanAttrs with DecodeSpan for every span it visits.
type summaries struct {
	t     *testing.T
	span  Span
	spans int
}

func (v *summaries) Resource(*Group) error { return nil }
func (v *summaries) Scope(*Group) error    { return nil }

func (v *summaries) Span(raw []byte) error {
	v.spans++
	var s Summary
	if err := DecodeSpan(raw, &v.span); err != nil {
		return err
	}
	if err := ReadSummary(raw, &s); err != nil {
		v.t.Fatalf("ReadSummary: %v", err)
	}
	d := &v.span
	if s.TraceID != d.TraceID || s.SpanID != d.SpanID || s.ParentID != d.ParentID || s.Start != d.Start || s.End != d.End ||
		s.Kind != d.Kind || s.StatusCode != d.StatusCode || string(s.Name) != string(d.Name) ||
		string(s.TraceState) != string(d.TraceState) || string(s.StatusMessage) != string(d.StatusMessage) {
		v.t.Fatalf("ReadSummary gives %+v, DecodeSpan %+v", s, d)
	}
	first := map[string]Value{}
	var keys []string
	for _, a := range d.Attrs {
		if _, ok := first[string(a.Key)]; !ok && a.Value.Kind != KindEmpty {
			first[string(a.Key)] = a.Value
			keys = append(keys, string(a.Key))
		}
	}
	keys = append(keys, "no such key")
	found := make([]Value, len(keys))
	if n := FindSpanAttrs(raw, keys, found); n != len(keys)-1 {
		v.t.Fatalf("FindSpanAttrs found %d of %d keys", n, len(keys)-1)
	}
	for i, k := range keys {
		if want := first[k]; found[i].Kind != want.Kind || found[i].Int != want.Int || string(found[i].Bytes) != string(want.Bytes) {
			v.t.Fatalf("attribute %q is %+v, want %+v", k, found[i], want)
		}
	}
	return nil
}

func TestSummaryAgreesWithDecodeSpan(t *testing.T) {
	g := newGen(7)
	v := &summaries{t: t}
	for range 50 {
		if err := Walk(g.request(20), v); err != nil {
			t.Fatal(err)
		}
	}
	if v.spans < 500 {
		t.Fatalf("only %d spans were compared", v.spans)
	}
}

func TestSummaryRefusesMalformedSpans(t *testing.T) {
	for name, raw := range map[string][]byte{
		"cut off":        {0x0a, 0x10, 1, 2},
		"short trace id": {0x0a, 0x02, 1, 2},
		"short span id":  {0x12, 0x02, 1, 2},
		"field 0":        {0x02, 0x00},
	} {
		var s Summary
		if err := ReadSummary(raw, &s); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}
