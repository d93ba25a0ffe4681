package query_test

import (
	"context"
	"fmt"
	"math/rand"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// minutes returns a segment for each of ten minutes. One span in 200 is slow. A third of the spans continue any earlier
// trace, half of these as the server of a client span with the same ID, which makes them roots only in their part.
// With zeros, a few spans have no start.
func minutes(t *testing.T, r *rand.Rand, zeros bool) (sources []columnar.Source) {
	t.Helper()
	var earlier []trace.Span
	for minute := range int64(10) {
		var spans trace.Builder
		spans.SetResource(querytest.Service("shop"))
		spans.SetScope(&trace.Group{})
		for i := range 200 {
			s := trace.Span{Name: []byte("a"), Kind: trace.SpanKindClient, StatusCode: trace.StatusCode(r.Intn(3))}
			r.Read(s.SpanID[:])
			r.Read(s.TraceID[:])
			if earlier = append(earlier, s); r.Intn(3) == 0 {
				other := earlier[r.Intn(len(earlier))]
				s.TraceID = other.TraceID
				if i%2 == 1 {
					s.SpanID, s.Kind = other.SpanID, trace.SpanKindServer
				}
			}
			s.Start = uint64(querytest.Epoch + minute*int64(time.Minute) + r.Int63n(int64(time.Minute)))
			switch s.End = s.Start + 5; {
			case i == 0:
				s.End += uint64(2 * time.Second)
			case zeros && minute%3 == 0 && r.Intn(3) == 0:
				s.Start, s.End = 0, 0
			}
			spans.AddSpan(&s)
		}
		var b querytest.MemoryBuilder
		if err := trace.Walk(spans.Append(nil), &b); err != nil {
			t.Fatal(err)
		}
		m, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, m)
	}
	return sources
}

// chosenRows runs a search, and counts the rows that its results are built from.
func chosenRows(t *testing.T, sources []columnar.Source, req search.Request) (rows int) {
	t.Helper()
	p, err := search.Prepare(req)
	if err == nil {
		_, err = p.Search(t.Context(), sources, nil, func(units []*dedup.Unit) (*search.Result, error) {
			sum := p.Collect()
			for _, u := range units {
				part, err := p.Run(t.Context(), u)
				if err != nil {
					return nil, err
				}
				sum.Add(part)
			}
			for _, step := range dedup.Steps(units) {
				if rows += step.Rows.Count(); step.Rows == nil {
					rows += step.Segment.Info().Rows
				}
			}
			return sum.Result(), nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func TestSearchesReadTheRowsOfFewTraces(t *testing.T) {
	sources := minutes(t, rand.New(rand.NewSource(1)), false)
	for text, limit := range map[string]int{
		"{ duration > 1s }":                                           20,
		"{ status = error } with (most_recent = true)":                20,
		"{ status = error } | select(name) with (most_recent = true)": 20,
		"{ nestedSetParent < 0 } with (most_recent = true)":           20,
		"{ trace:duration > 1s && trace:duration < 10s }":             2,
	} {
		if got := chosenRows(t, sources, search.Request{Query: text, Limit: limit}); got == 0 || got > 60 {
			t.Errorf("%s: got %d of 2,000 rows, want those of at most 20 short traces", text, got)
		}
	}
}

func TestTheNewestTracesAreTheFirstOfAll(t *testing.T) {
	for seed := range int64(28) {
		r := rand.New(rand.NewSource(seed))
		sources := minutes(t, r, seed%2 == 1)
		req := search.Request{Limit: 10_000}
		req.Query = []string{
			"{ }", "{ status = error } | select(name)", "{ duration > 1s }", "{ nestedSetParent < 0 && kind = server }",
			"{ nestedSetParent < 0 && status = error }", "({ } | select(name)) | count() > 1",
			"{ } !>> ({ kind = server } | select(name))",
		}[seed%7]
		run := func(req search.Request) (lines []string) {
			found, err := querytest.RunSearch(t.Context(), sources, req)
			if err != nil {
				t.Fatal(err)
			}
			for _, x := range found.Traces {
				lines = append(lines, fmt.Sprint(x.ID, x.Start, x.Sets[0].Matched))
			}
			return lines
		}
		all := run(req)
		for _, hint := range []string{"most_recent = true", `order = "newest"`} {
			limited := search.Request{Query: req.Query + " with (" + hint + ")", Limit: 1 + r.Intn(160)}
			if got, want := run(limited), all[:min(len(all), limited.Limit)]; !slices.Equal(got, want) {
				t.Errorf("seed %d, %s:\ngot  %v\nwant %v", seed, limited.Query, got, want)
			}
		}
	}
}

// notedSource notes whether the status of its spans is read.
type notedSource struct {
	*querytest.Memory
	read bool
}

func (w *notedSource) Segments() []columnar.Segment { return []columnar.Segment{w} }

func (w *notedSource) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	list := w.Memory.Columns(dst, scope, key)
	if key == columnar.KeyStatus {
		list[len(dst)] = notedColumn{list[len(dst)], &w.read}
	}
	return list
}

type notedColumn struct {
	columnar.Column
	read *bool
}

func (w notedColumn) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	*w.read = true
	return w.Column.Read(ctx, within, dst)
}

func TestASearchForTheNewestTracesSkipsOldSegments(t *testing.T) {
	for hint, want := range map[string]bool{"most_recent=true": false, `order="newest"`: false, `order="oldest"`: true} {
		sources := minutes(t, rand.New(rand.NewSource(1)), false)
		oldest := &notedSource{Memory: sources[0].(*querytest.Memory)}
		sources[0] = oldest
		_, err := querytest.RunSearch(t.Context(), sources, search.Request{Query: "{ status = error } with (" + hint + ")"})
		if err != nil || oldest.read != want {
			t.Errorf("%s: got a read of the oldest segment: %t, and the error %v; want %t", hint, oldest.read, err, want)
		}
	}
}
