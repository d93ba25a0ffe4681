package trace

import (
	"bytes"
	"testing"
)

func TestCutCharacterCostsNoSpan(t *testing.T) {
	for name, want := range map[string]string{"caf\xc3": "caf\uFFFD", "\\tcaf\xc3": "\tcaf\uFFFD"} {
		src := []byte(`{"resourceSpans":[{"scopeSpans":[{"spans":[{"name":"` + name + `"}]}]}]}`)
		out, skipped, err := FromJSONSkipping(nil, src)
		if err != nil || skipped.Spans != 0 || !bytes.HasSuffix(out, []byte(want)) {
			t.Errorf("name %q: got %q, %+v, %v; want the name %q", name, out, skipped, err, want)
		}
		if _, err := FromJSON(nil, src); err == nil {
			t.Errorf("FromJSON accepts the name %q", name)
		}
	}
}
