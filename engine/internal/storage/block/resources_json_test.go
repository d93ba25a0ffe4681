package block

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The column of attributes holds the object that package json writes.
func TestAttrsJSON(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	texts := []string{"", "a", "b c", `"`, `\`, "\n", "\x7f", "ä", "<~>"}
	text := func() []byte { return []byte(texts[r.IntN(len(texts))] + texts[r.IntN(3)]) }
	for range 500 {
		attrs := make([]trace.Attr, r.IntN(1<<r.IntN(9)))
		for i := range attrs {
			values := []trace.Value{
				trace.StringValue(text()), trace.IntValue(r.Int64N(9) - 4), trace.BoolValue(true),
				trace.DoubleValue(math.Inf(1)), {Kind: trace.KindBytes, Bytes: text()}, {},
			}
			attrs[i] = trace.Attr{Key: text(), Value: values[r.IntN(len(values))]}
		}
		reversed := slices.Clone(attrs) // the column has the first value of a repeated key
		slices.Reverse(reversed)
		reference, err := json.Marshal(trace.PlainAttrs(reversed))
		if err != nil {
			t.Fatal(err)
		}
		var got, want map[string]any
		resource := trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs, DroppedAttributes: 1})}
		var w jsonWriter
		w.begin(columnar.TableOf(columnar.ScopeResource, groupset.Of([]trace.Group{resource, resource})))
		written := w.appendEntry(nil, 0)
		if again := w.appendEntry(nil, 1); !bytes.Equal(again, written) {
			t.Fatalf("the same attributes again: got %s, want %s", again, written)
		}
		if json.Unmarshal(written, &got) != nil || json.Unmarshal(reference, &want) != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %s, want %s", written, reference)
		}
	}
}
