package explore

import (
	"fmt"
	"testing"
	"time"
)

func TestWorsening(t *testing.T) {
	for _, c := range []struct {
		name                string
		spans, errors, p95s []float64
		want                string
	}{
		{"slower", []float64{500, 500, 500, 500}, nil, []float64{1, 1, 8, 8}, "8x slower since 2"},
		{"failing", []float64{500, 500, 500, 500}, []float64{5, 50, 50, 50}, nil, "fails 10x as often since 1"},
		{"no errors before", []float64{500, 500, 500, 500}, []float64{0, 0, 50, 50}, nil, "has new errors since 2"},
		{"more traffic", []float64{500, 500, 5000, 5000}, []float64{10, 10, 100, 100}, nil, ""},
		{"too few spans", []float64{500, 500, 500, 9}, []float64{0, 0, 0, 5}, []float64{1, 1, 1, 9}, ""},
		{"errors by chance", []float64{100, 100, 100, 100}, []float64{0, 0, 1, 3}, nil, ""},
		{"faster", []float64{500, 500, 500, 500}, nil, []float64{8, 8, 1, 1}, ""},
	} {
		points := func(values []float64) (all []Point) {
			for i, v := range values {
				all = append(all, Point{time.Unix(int64(i+1), 0), v})
			}
			return all
		}
		s, got := Service{SpansOverTime: points(c.spans), ErrorsOverTime: points(c.errors), P95OverTime: points(c.p95s)}, ""
		if w := s.worsening(time.Second); w != nil {
			got = fmt.Sprint(w, " since ", w.Since.Unix())
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
