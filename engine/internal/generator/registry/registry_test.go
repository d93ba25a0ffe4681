package registry

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func newRegistry(cfg Config) (*Registry, *Group) {
	r := New(cfg)
	r.SetTime(start)
	return r, requests(r)
}

func requests(r *Registry) *Group {
	return r.Group("requests", []string{"path", "code"}, Metric{Name: "requests_total"}, Metric{Name: "seconds", Kind: Histogram, Buckets: []float64{0.1, 1, 10}})
}

// total returns the sum of a counter, and the observations of a histogram, over all series.
func total(families []*dto.MetricFamily) (calls float64, observed uint64) {
	for _, f := range families {
		for _, m := range f.GetMetric() {
			calls += m.GetCounter().GetValue()
			observed += m.GetHistogram().GetSampleCount()
		}
	}
	return calls, observed
}

// TestLimitsLoseNothing updates random series under random limits: sums stay exact and limits hold.
func TestLimitsLoseNothing(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 1))
		cfg := Config{MaxSeries: rng.IntN(200), MaxLabelValues: rng.IntN(10), MaxEntities: rng.IntN(30), StaleAfter: time.Minute}
		r, g := newRegistry(cfg)
		const updates = 2000
		for range updates {
			path, code := fmt.Sprintf("/%d", rng.IntN(40)), fmt.Sprint(200+rng.IntN(5))
			s := g.Series([][]byte{[]byte(path), []byte(code)})
			s.Add(0, 1)
			s.Observe(1, rng.Float64()*20, 1, &trace.ID{1})
		}
		if calls, observed := total(r.Gather()); calls != updates || observed != updates {
			t.Fatalf("seed %d, %+v: %v calls and %d observations, want %d", seed, cfg, calls, observed, updates)
		}
		weight := g.weight()
		if s := r.Stats(); cfg.MaxSeries > 0 && s.Series > cfg.MaxSeries+weight || cfg.MaxEntities > 0 && s.Entities > cfg.MaxEntities+1 {
			t.Fatalf("seed %d, %+v: %d series, %d label sets", seed, cfg, s.Series, s.Entities)
		}
	}
}

// TestRestoreContinues gathers, restores into a new registry and gathers again: the copies are equal, and updates go on.
func TestRestoreContinues(t *testing.T) {
	for name, h := range map[string]HistogramConfig{"classic": {}, "native": {Native: true, NoClassic: true, Factor: 1.1, MaxBuckets: 100}, "both": {Native: true, Factor: 1.1, MaxBuckets: 100}} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{MaxEntities: 3, Histograms: h}
			r, g := newRegistry(cfg)
			update := func(g *Group) {
				for i := range 20 {
					s := g.Series([][]byte{fmt.Appendf(nil, "/%d", i%5), nil})
					s.Add(0, 1)
					s.Observe(1, float64(i*i), 1, &trace.ID{1})
				}
			}
			update(g)
			saved := r.Gather()
			again := New(cfg)
			again.SetTime(start)
			again.Restore(saved)
			g = requests(again)
			restored := again.Gather()
			for i := range saved {
				dropExemplars(saved[i])
				if !proto.Equal(saved[i], restored[i]) {
					t.Fatalf("restored\n%v\nwant\n%v", restored[i], saved[i])
				}
			}
			update(g)
			if calls, observed := total(again.Gather()); calls != 40 || observed != 40 {
				t.Fatalf("%v calls and %d observations, want 40", calls, observed)
			}
		})
	}
}

func dropExemplars(f *dto.MetricFamily) {
	for _, m := range f.GetMetric() {
		if h := m.GetHistogram(); h != nil {
			h.Exemplars = nil
			for _, b := range h.GetBucket() {
				b.Exemplar = nil
			}
		}
	}
}

func TestExpire(t *testing.T) {
	r, g := newRegistry(Config{StaleAfter: time.Minute, MaxLabelValues: 1})
	g.Series([][]byte{[]byte("old"), nil}).Add(0, 5)
	r.SetTime(start.Add(50 * time.Second))
	g.Series([][]byte{[]byte("new"), nil}).Add(0, 1) // "old" has the only place
	r.SetTime(start.Add(70 * time.Second))
	gone := r.Expire()
	if calls, _ := total(gone); calls != 5 {
		t.Fatalf("expired %v", gone)
	}
	g.Series([][]byte{[]byte("new"), nil}).Add(0, 1)
	left := r.Gather()
	if calls, _ := total(left); calls != 2 || len(left[0].GetMetric()) != 2 {
		t.Fatalf("left %v", left)
	}
	if s := r.Stats(); s.Entities != 2 || s.Removed != 1 {
		t.Fatalf("%+v", s)
	}
}

// TestNativeHistogram compares buckets with those of Prometheus' client library.
func TestNativeHistogram(t *testing.T) {
	for _, factor := range []float64{1.01, 1.1, 1.5, 2, 4} {
		n := native{schema: schemaOf(factor), counts: map[int32]float64{}}
		want := prometheus.NewHistogram(prometheus.HistogramOpts{Name: "x", NativeHistogramBucketFactor: factor, NativeHistogramZeroThreshold: zeroThreshold})
		rng := rand.New(rand.NewPCG(1, 2))
		for range 5000 {
			v := rng.ExpFloat64() * 0.01
			n.observe(v, 1)
			want.Observe(v)
		}
		var got dto.Histogram
		var m dto.Metric
		n.write(&got)
		if err := want.Write(&m); err != nil {
			t.Fatal(err)
		}
		mine, theirs := native{counts: map[int32]float64{}}, native{counts: map[int32]float64{}}
		mine.read(&got)
		theirs.read(m.GetHistogram())
		maps.DeleteFunc(theirs.counts, func(_ int32, n float64) bool { return n == 0 }) // it fills small gaps
		if mine.schema != theirs.schema || got.GetSampleCount() != 5000 || !maps.Equal(mine.counts, theirs.counts) {
			t.Fatalf("factor %v: schema %d with %d buckets, want %d with %d", factor, mine.schema, len(mine.counts), theirs.schema, len(theirs.counts))
		}
	}
}

func TestNativeHistogramHalvesItsResolution(t *testing.T) {
	n := native{schema: 8, most: 10, counts: map[int32]float64{}}
	for i := range 1000 {
		n.observe(float64(i+1)/100, 1)
	}
	var h dto.Histogram
	n.write(&h)
	if len(n.counts) > 10 || h.GetSampleCount() != 1000 {
		t.Fatalf("%d buckets with %d observations", len(n.counts), h.GetSampleCount())
	}
}

func TestDemandEstimate(t *testing.T) {
	for _, n := range []int{0, 1, 200, 5000, 100_000} {
		var d demand
		for i := range n {
			d.add(fmt.Sprint("value ", i))
			d.add(fmt.Sprint("value ", i/2))
		}
		if got := d.estimate(); float64(got) < 0.7*float64(n) || float64(got) > 1.3*float64(n) {
			t.Errorf("%d values are estimated as %d", n, got)
		}
	}
}

func TestLabelValuesAreValidText(t *testing.T) {
	for in, want := range map[string]string{"plain": "plain", "x\xffy": "x\uFFFDy", "äöü": "äö", "日本語": "日", "12345678": "12345"} {
		if got := string(appendValue(nil, []byte(in), 5)); got != want {
			t.Errorf("%q becomes %q, want %q", in, got, want)
		}
	}
}

func TestCoarseHistogramsRestartAfterAPeriod(t *testing.T) {
	r := New(Config{Histograms: HistogramConfig{Native: true, Factor: 1.1, MaxBuckets: 2}})
	r.SetTime(start)
	g := requests(r)
	for path, values := range map[string][]float64{"wide": {1, 10, 100}, "narrow": {1}} {
		for _, v := range values {
			g.Series([][]byte{[]byte(path), nil}).Observe(1, v, 1, &trace.ID{})
		}
	}
	for _, step := range []struct {
		after, period time.Duration
		want          uint64
	}{{time.Hour, 0, 4}, {time.Hour, 2 * time.Hour, 4}, {2 * time.Hour, 2 * time.Hour, 1}} {
		r.SetTime(start.Add(step.after))
		r.ResetCoarse(step.period)
		if _, got := total(r.Gather()); got != step.want {
			t.Errorf("%+v: got %d observations", step, got)
		}
	}
}

func TestTenantsShareMemory(t *testing.T) {
	memory := &Memory{Limit: 20_000}
	fill := func() *Registry {
		r := New(Config{Memory: memory, StaleAfter: time.Minute})
		r.SetTime(start)
		g := requests(r)
		for n := range 100 {
			g.Series([][]byte{{'a' + byte(n%26), 'a' + byte(n/26)}, nil}).Add(0, 1)
		}
		if calls, _ := total(r.Gather()); calls != 100 {
			t.Errorf("got %v calls, want 100", calls)
		}
		return r
	}
	first, second := fill(), fill()
	room := first.Stats().Entities
	if room < 10 || room > 30 || second.Stats().Entities != 1 {
		t.Fatalf("got %d and %d label sets, want about 20 and only the overflow", room, second.Stats().Entities)
	}
	for _, r := range []*Registry{first, second} {
		r.SetTime(start.Add(time.Hour))
		r.Expire()
	}
	if got := fill().Stats().Entities; got != room {
		t.Errorf("after the others have expired: got %d label sets, want %d", got, room)
	}
}

func TestLongValuesAreCutBetweenCharacters(t *testing.T) {
	for value, want := range map[string]string{
		"/abcdefg":       "/abcdefg",
		"/abcdefgh":      "/abcdefg",
		"/äöüß":          "/äöü",
		"注文履歴":           "注文",
		"/a注文履歴":         "/a注文",
		"/🙂🙂":            "/🙂",
		"/\xffabcdefghi": "/\uFFFDabcdef",
	} {
		_, g := newRegistry(Config{MaxValueLength: 8})
		if got := g.Series([][]byte{[]byte(value), nil}).appendLabels(nil)[0].Value; got != want {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
	}
}

// Two series with the same labels would make Prometheus refuse the samples.
func TestRestoredSeriesKeepTheirLabelsUnderALowerLimit(t *testing.T) {
	r, g := newRegistry(Config{})
	for _, path := range []string{"/a", "/b", "/c"} {
		g.Series([][]byte{[]byte(path), nil}).Add(0, 1)
	}
	limited, want := New(Config{MaxLabelValues: 1}), r.Gather()
	limited.Restore(want)
	requests(limited)
	if got := limited.Gather()[0]; !proto.Equal(got, want[0]) {
		t.Errorf("got %v, want %v", got, want[0])
	}
}
