package block_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// letterKey returns a key of a length that consists of a filler and has no ID.
func letterKey(n, length int, filler string) string {
	name := strings.Map(func(digit rune) rune { return 'q' + digit - '0' }, fmt.Sprint(n))
	return name + strings.Repeat(filler, length-len(name))
}

// spansWithKeys returns spans that each have a key of their own, in the span or in an event, and the key route in both.
func spansWithKeys(spans int, scope columnar.Scope, key func(n int) string) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for n := range spans {
		attrs := map[columnar.Scope][]trace.Attr{scope: {{Key: []byte(key(n)), Value: trace.IntValue(1)}}}
		if n == spans-1 {
			for _, in := range []columnar.Scope{columnar.ScopeSpan, columnar.ScopeEvent} {
				attrs[in] = append(attrs[in], trace.Attr{Key: []byte("route"), Value: trace.IntValue(1)})
			}
		}
		s := trace.Span{TraceID: trace.ID{1, byte(n >> 8), byte(n)}, SpanID: trace.SpanID{1}, Start: 1, End: 1}
		s.Attrs = attrs[columnar.ScopeSpan]
		s.Events = trace.AppendEvent(nil, &trace.Event{Attrs: attrs[columnar.ScopeEvent]})
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

func intValues(t *testing.T, b *block.Block, key string) (n int) {
	t.Helper()
	for _, s := range b.Segments() {
		for _, c := range s.Columns(nil, columnar.ScopeSpan, key) {
			var v columnar.Vector
			if err := c.Read(t.Context(), nil, &v); err != nil {
				t.Fatal(err)
			}
			for row := range uint32(s.Info().Rows) {
				if _, ok := v.Entry(row); ok && c.Type() == columnar.Int {
					n++
				}
			}
		}
	}
	return n
}

// JSON can take six bytes for each of a key. Each case would exceed the size that earlier releases read.
func TestMetaFitsWhateverTheKeys(t *testing.T) {
	testsize.OnlyLong(t)
	for _, c := range []struct {
		name           string
		scope          columnar.Scope
		spans, length  int
		filler         string
		rulesOutAbsent bool
	}{
		{"markup in spans", columnar.ScopeSpan, 3000, 2000, "<", true},
		{"markup in events", columnar.ScopeEvent, 3000, 2000, "<", true},
		{"very long keys of spans", columnar.ScopeSpan, 1500, 12_000, "-", true},
		{"control characters in long keys of spans", columnar.ScopeSpan, 2000, 2000, "\x01", true},
		{"control characters in long keys of events", columnar.ScopeEvent, 2000, 2000, "\x01", true},
		{"control characters in short keys of spans", columnar.ScopeSpan, 15_000, 250, "\x01", false},
		{"control characters in short keys of events", columnar.ScopeEvent, 15_000, 250, "\x01", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			key := func(n int) string { return letterKey(n, c.length, c.filler) }
			merged, dir := mergeExports(t, spansWithKeys(c.spans, c.scope, key))
			files, _ := filepath.Glob(filepath.Join(dir, "..", "*", block.MetaName))
			for _, file := range files {
				if info, err := os.Stat(file); err != nil || info.Size() > block.MaxMeta || len(files) != 2 {
					t.Errorf("%s of %d: got %v and %v, want at most %d bytes", file, len(files), info, err, block.MaxMeta)
				}
			}
			first := merged.Segments()[0]
			for _, present := range []string{"route", key(0), key(c.spans - 1)} {
				if first.Info().LacksKey(c.scope, present) {
					t.Errorf("got %.20q as absent, want it to be searched", present)
				}
				if got := intValues(t, merged, present); c.scope == columnar.ScopeSpan && got != 1 {
					t.Errorf("got %d values of %.20q, want 1", got, present)
				}
			}
			if got := len(first.Columns(nil, columnar.ScopeSpan, "absent")) == 0; got != c.rulesOutAbsent {
				t.Errorf("an absent key needs no read: got %t, want %t", got, c.rulesOutAbsent)
			}
		})
	}
}

func TestLongKeysGetNoColumn(t *testing.T) {
	const spans = 100
	for length, wantColumn := range map[int]bool{columnar.LongKey: true, columnar.LongKey + 1: false} {
		key := strings.Repeat("x", length)
		merged, dir := mergeExports(t, spansWithKeys(spans, columnar.ScopeSpan, func(int) string { return key }))
		data, err := os.ReadFile(filepath.Join(dir, block.DataName))
		if err != nil {
			t.Fatal(err)
		}
		file, err := parquet.OpenFile(strings.NewReader(string(data)), int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		_, hasColumn := file.Schema().Lookup("span." + key)
		if got := intValues(t, merged, key); hasColumn != wantColumn || got != spans {
			t.Errorf("key of %d bytes: got a column %t and %d values, want %t and %d", length, hasColumn, got, wantColumn, spans)
		}
	}
}

func TestSizeOfABlockCountsItsKeys(t *testing.T) {
	const spans, length = 500, 2000
	merged, _ := mergeExports(t, spansWithKeys(spans, columnar.ScopeEvent, func(n int) string {
		return letterKey(n, length, "-")
	}))
	if got := merged.MetadataSize(); got < spans*length {
		t.Errorf("got %d bytes, want at least the %d of the keys", got, spans*length)
	}
}
