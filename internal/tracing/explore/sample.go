package explore

import (
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

const (
	sampledTraces        = 500
	sampledSpansPerTrace = 3
)

// sample is some spans of a search. It only guides the comparison: no count of a result comes from it.
type sample struct {
	numbers map[string][]traceql.Static // by [resultName]
	spans   int64
	// clustering is the number of matching spans in the trace of an average matching span; at least 1.
	clustering float64
}

// sample searches a range for spans that meet a condition, and reads some of their attributes.
func (c *comparer) sample(ctx context.Context, condition string, from, to time.Time, attrs []string) (*sample, error) {
	query := filter(c.service, c.within, condition)
	for chunk := range slices.Chunk(attrs, traceql.MaxListed) {
		query += " | select(" + strings.Join(chunk, ", ") + ")"
	}
	limit := strconv.Itoa(sampledTraces / min(len(c.parts), comparedParts))
	parts, err := inParts(ctx, c, Range{from, to}, func(ctx context.Context, part Range) (*SearchResponse, error) {
		found := &SearchResponse{}
		params := url.Values{"q": {query}, "limit": {limit}, "spss": {strconv.Itoa(sampledSpansPerTrace)}}
		params.Set("quick", "true")
		return found, c.get(ctx, "/api/search", part.addTo(params), found)
	})
	if err != nil {
		return nil, err
	}
	var found SearchResponse
	for _, part := range parts {
		found.Traces = append(found.Traces, part.Traces...)
	}
	s := &sample{numbers: map[string][]traceql.Static{}}
	var sizes []float64
	for _, t := range found.Traces {
		for _, set := range t.SpanSets {
			sizes = append(sizes, float64(set.Matched))
			for _, span := range set.Spans {
				s.add(span.Attributes)
			}
		}
	}
	var sum, squares float64
	for _, size := range sizes {
		sum, squares = sum+size, squares+size*size
	}
	s.clustering = max(squares/max(sum, 1), 1)
	return s, nil
}

func (s *sample) add(fields []KeyValue) {
	s.spans++
	for _, f := range fields {
		if v := f.Value.static(); v.Type.Numeric() {
			s.numbers[f.Key] = append(s.numbers[f.Key], v)
		}
	}
}

// sampledColumn returns the numbers of an attribute in two samples as a column.
func sampledColumn(attr *traceql.Attr, selected, others *sample) *column {
	col := &column{attr: attr, values: map[traceql.Static]Counts{}}
	for _, v := range selected.numbers[resultName(attr)] {
		col.values[v] = col.values[v].plus(Counts{Selected: 1})
	}
	for _, v := range others.numbers[resultName(attr)] {
		col.values[v] = col.values[v].plus(Counts{Others: 1})
	}
	return col
}
