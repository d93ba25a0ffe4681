package render

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func written(t *testing.T, output string, data any) []byte {
	t.Helper()
	f, err := ParseFormat(output)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := f.Write(&out, &Document{Kind: "Test", Data: data}, Layout{}, false); err != nil {
		t.Fatalf("-o %.40s of %.200q: %v", output, data, err)
	}
	return out.Bytes()
}

// Any text of a span comes back as that text, as a key and as a value.
func TestYAMLKeepsEveryText(t *testing.T) {
	testsize.NotShort(t)
	pieces := []string{
		"", "a", "0", "1e3", "0x1f", "1_0", "true", "null", "~", ".inf", "2026-01-02", "<<", ".", "/", "-", ": ", " #", " ",
		"'", `"`, `\`, "\n", "\t", "[", "{", "&", "*", "!", "ä", "\u0085", "\x7f", "\ufffe", strings.Repeat("long ", 300),
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		text := ""
		for range 1 + r.IntN(3) {
			text += pieces[r.IntN(len(pieces))]
		}
		want := map[string]any{text: []any{text, 1, 0.5, true, nil, map[string]any{}, []any{}}}
		var got struct{ Data map[string]any }
		out := written(t, "yaml", want)
		if err := yaml.Unmarshal(out, &got); err != nil || !reflect.DeepEqual(got.Data, want) {
			t.Fatalf("%.100q: got the error %v and other data from\n%.500s", text, err, out)
		}
		if got := written(t, "go-template={{range $k, $v := .data}}{{$k}}{{end}}", want); string(got) != text {
			t.Fatalf("got the key %.100q in a template, want %.100q", got, text)
		}
	}
}

func BenchmarkYAML(b *testing.B) {
	var spans []map[string]string
	for i := range 20_000 {
		id := fmt.Sprintf("%016x", i*7919)
		spans = append(spans, map[string]string{"spanId": id, "name": "GET /cart", "kind": "server"})
	}
	for b.Loop() {
		if err := writeYAML(io.Discard, &Document{Kind: "Test", Data: spans}, false); err != nil {
			b.Fatal(err)
		}
	}
}
