package parquet

import (
	"io"
	"testing"
)

// A merge replaces its inputs, so an output that readers refuse would lose their spans.
func TestWriterRefusesWhatReadersWould(t *testing.T) {
	for name, c := range map[string]struct {
		group   Group
		refused bool
	}{
		"most rows":       {Group{Rows: maxGroupRows}, false},
		"too many rows":   {Group{Rows: maxGroupRows + 1}, true},
		"most values":     {Group{Rows: 1, chunks: []encoded{{values: maxChunkValues}}}, false},
		"too many values": {Group{Rows: 1, chunks: []encoded{{values: maxChunkValues + 1}}}, true},
	} {
		enc, err := NewEncoder(1)
		if err != nil {
			t.Fatal(err)
		}
		if err := NewWriter(io.Discard, enc).AddGroup(&c.group); (err != nil) != c.refused {
			t.Errorf("%s: got the error %v, want one: %t", name, err, c.refused)
		}
	}
}
