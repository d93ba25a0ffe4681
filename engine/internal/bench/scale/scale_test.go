package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/reference"
)

func TestDocumentHasTheTables(t *testing.T) {
	var text []byte
	for _, page := range []string{"explanations/scaling.md", "development/large-buckets.md"} {
		part, err := os.ReadFile(reference.Path(t, "docs/"+page))
		if err != nil {
			t.Fatal(err)
		}
		text = append(text, part...)
	}
	for table := range strings.SplitSeq(tables(), "\n\n") {
		if !strings.Contains(string(text), strings.TrimSpace(table)) {
			t.Errorf("scaling.md and large-buckets.md lack this table of go run ./engine/internal/bench/scale:\n%s", table)
		}
	}
}

func TestConstantsAreTheMeasuredOnes(t *testing.T) {
	text, err := os.ReadFile(reference.Path(t, "bench/RESULTS.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		fmt.Sprintf("| replicated | %v | %v | | %v | %v |", receiveYards, storeYards, generatorYards, mergeYards),
		fmt.Sprintf("| Kafka | %v | %v | %v | 0.50 | %v |", kafkaReceiveYards, storeYards, builderYards, kafkaMergeYards),
		fmt.Sprintf("| 6 | usual | zstd | 269 | 173 | 173 | %v |", copyBytes),
		fmt.Sprintf("%v µs for each copy", copyMicros),
		fmt.Sprintf("%v µs of CPU time for each span", sustainedMicros),
		fmt.Sprintf("| CPU, yardsticks | %v |", nodeYards),
		fmt.Sprintf("%v bytes on disk", bytesPerSpan),
		fmt.Sprintf("spans of %v bytes", wireBytes),
		fmt.Sprintf("of durations | 7.8 (%v) |", queryMillis),
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("bench/RESULTS.md lacks %q: update model.go and docs/explanations/scaling.md", want)
		}
	}
}

// TestCheck measures a small bucket. The requests for a trace must not grow with the number of blocks.
func TestCheck(t *testing.T) {
	r, err := check(t.Context(), t.TempDir(), 40, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if r.Blocks != 40 || r.List.Gets != 40 || r.Index.Gets != 1 || r.Poll.Gets != 0 || r.TraceIndexes != 1 || r.Again.Gets != 1 || r.Candidates != 1 {
		t.Errorf("%+v", r)
	}
}
