package query_test

import (
	"fmt"
	"math/rand"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// recallingSource has segments that recall results, as those of blocks do.
type recallingSource struct {
	columnar.Source
	segments []columnar.Segment
}

func (s *recallingSource) Segments() []columnar.Segment { return s.segments }

type recallingSegment struct {
	columnar.Segment
	known map[string]any
	hits  *int
}

func (s *recallingSegment) Remember(key string, value any, _ int64) { s.known[key] = value }

func (s *recallingSegment) Recall(key string) any {
	if s.known[key] != nil {
		*s.hits++
	}
	return s.known[key]
}

func withRecall(plain []columnar.Source, hits *int) (out []columnar.Source) {
	for _, src := range plain {
		x := &recallingSource{Source: src}
		for _, seg := range src.Segments() {
			x.segments = append(x.segments, &recallingSegment{seg, map[string]any{}, hits})
		}
		out = append(out, x)
	}
	return out
}

// Repeated searches and lists of tag values equal those of segments that recall nothing.
func TestRecalledSearchesAndValues(t *testing.T) {
	hits := 0
	for seed := range int64(6) {
		r := rand.New(rand.NewSource(seed))
		plain := spread(t, r, querytest.Random(seed, 30))
		recalling := withRecall(plain, &hits)
		queries := []string{`{ kind = server && status = error }`, `{ kind = server || status = error }`}
		for range testsize.Of(30) {
			queries = append(queries, querytest.RandomQuery(r))
		}
		for _, text := range slices.Repeat(queries, 2) {
			if got, want := searchAndList(t, recalling, text), searchAndList(t, plain, text); got != want {
				t.Fatalf("seed %d: %s:\ngot  %s\nwant %s", seed, text, got, want)
			}
		}
	}
	if hits < testsize.Of(200) {
		t.Errorf("only %d results were recalled", hits)
	}
}

func searchAndList(t *testing.T, sources []columnar.Source, text string) (out string) {
	found, err := querytest.RunSearch(t.Context(), sources, search.Request{Query: text, Limit: 10_000})
	if err != nil {
		return err.Error()
	}
	for _, tag := range []string{"name", "span.a", ".b"} {
		values, err := tags.Values(t.Context(), sources, tags.ValuesRequest{Tag: tag, Query: text})
		if err != nil {
			t.Fatal(err)
		}
		out += fmt.Sprintln(values.Values)
	}
	return out + fmt.Sprint(found.Traces)
}

// TestRecalledMetrics compares recalled results with those of segments that recall nothing, while the range moves.
func TestRecalledMetrics(t *testing.T) {
	hits := 0
	for seed := range testsize.Of(int64(8)) {
		r := rand.New(rand.NewSource(seed))
		plain := spread(t, r, querytest.Random(seed, 30))
		recalling := withRecall(plain, &hits)
		for range 30 {
			text, step := querytest.RandomMetrics(r), int64(1+r.Intn(20))*int64(time.Minute)
			for range 3 {
				req := metrics.Request{Query: text, Step: step, Exemplars: 5,
					Start: querytest.Epoch - int64(r.Intn(60)-10)*int64(time.Minute), End: querytest.Epoch + int64(50+r.Intn(60))*int64(time.Minute)}
				want, err := answer(t, plain, req)
				if err != nil {
					continue
				}
				got, err := answer(t, recalling, req)
				if err != nil {
					t.Fatalf("seed %d: %s: %v", seed, text, err)
				}
				if got.Stats.Skipped != want.Stats.Skipped || got.Stats.Segments < want.Stats.Segments { // segments that recall no match are skipped
					got.Stats = want.Stats
				}
				if a, b := fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want); a != b {
					t.Fatalf("seed %d: %s from %d:\ngot  %s\nwant %s", seed, text, req.Start, a, b)
				}
			}
		}
	}
	if hits < testsize.Of(200) {
		t.Errorf("only %d results were recalled", hits)
	}
}
