package registry

import (
	"bytes"
	"hash/maphash"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Kind is the type of a metric.
type Kind uint8

// The kinds of metrics.
const (
	Counter Kind = iota
	Gauge
	Histogram
)

// Metric describes one metric of a group.
type Metric struct {
	Name, Help string
	Kind       Kind
	Buckets    []float64 // upper bounds of a classic histogram, ascending
}

// Group is a set of metrics with the same labels.
type Group struct {
	r        *Registry
	name     string
	names    []string // label names; nil: each series has its own
	metrics  []Metric
	series   map[string]*Series // by label values, see appendValue
	all      []*Series          // in the order of creation
	overflow *Series
}

// Series holds the values of a group's metrics for one set of labels.
type Series struct {
	g          *Group
	key        string       // encodes the labels, which spares the garbage collector three objects for each
	overflow   bool         // it has only the OverflowLabel
	values     []float64    // of counters and gauges, by metric
	histograms []*histogram // by metric
	created    int64        // Unix nanoseconds
	updated    int64
}

// Add adds to a counter.
func (s *Series) Add(metric int, v float64) { s.Set(metric, s.values[metric]+v) }

// Set sets a gauge.
func (s *Series) Set(metric int, v float64) { s.values[metric], s.g.r.changed = v, true }

// Observe records a value in a histogram, weight times, with the trace that it comes from.
func (s *Series) Observe(metric int, v, weight float64, id *trace.ID) {
	s.g.r.changed = true
	s.histograms[metric].observe(s.g.metrics[metric].Buckets, v, weight, id, s.updated)
}

// separator ends each value in the key of a series. It occurs in no UTF-8 text.
const separator = 0xff

// Series returns the series with these values of the group's labels. The values may be reused afterwards.
func (g *Group) Series(values [][]byte) *Series {
	key := g.r.key[:0]
	for _, v := range values {
		key = append(append(key, v...), separator)
	}
	g.r.key = key
	if s := g.series[string(key)]; s != nil { // its values were checked when it was created
		s.updated = g.r.now.UnixNano()
		return s
	}
	key = key[:0]
	for _, v := range values {
		key = append(appendValue(key, v, g.r.cfg.MaxValueLength), separator)
	}
	g.r.key = key
	return g.get(key)
}

// Label is a label of a single series.
type Label struct{ Name, Value string }

// Labelled returns the series with these labels, in a group without label names of its own. The labels are sorted by
// name and have no empty values.
func (g *Group) Labelled(labels []Label) *Series {
	key := g.r.key[:0]
	for _, l := range labels {
		key = append(append(key, l.Name...), separator)
		key = append(appendValue(key, []byte(l.Value), g.r.cfg.MaxValueLength), separator)
	}
	g.r.key = key
	return g.get(key)
}

func (g *Group) get(key []byte) *Series {
	s := g.series[string(key)]
	if s == nil {
		s = g.add(string(key))
	}
	s.updated = g.r.now.UnixNano()
	return s
}

// appendValue appends v as valid UTF-8, cut to most bytes.
func appendValue(dst, v []byte, most int) []byte {
	if most > 0 && len(v) > most {
		end := most
		for end > max(most-utf8.UTFMax+1, 0) && !utf8.RuneStart(v[end]) {
			end--
		}
		v = v[:end]
	}
	if utf8.Valid(v) {
		return append(dst, v...)
	}
	return append(dst, bytes.ToValidUTF8(v, []byte("\uFFFD"))...)
}

// add creates the series of a key, or returns the overflow series that takes its place.
func (g *Group) add(key string) *Series {
	var few [16]Label // above a limit, each span comes here
	labels := g.parse(few[:0], key)
	g.r.demand.addHash(g.hash(key))
	if g.r.limitLabels(labels) {
		g.r.key = g.appendKey(g.r.key[:0], labels)
		if s := g.series[string(g.r.key)]; s != nil {
			return s
		}
		key = string(g.r.key)
	}
	if g.r.full(g.weight()) || g.r.cfg.Memory.isFull() {
		g.r.limited++
		return g.overflowSeries()
	}
	s := g.create(key)
	g.series[key] = s
	return s
}

func (g *Group) overflowSeries() *Series {
	if g.overflow == nil {
		g.overflow = g.create("")
		g.overflow.overflow = true
	}
	return g.overflow
}

// appendLabels appends the labels of the series that have a value.
func (s *Series) appendLabels(dst []Label) []Label {
	if s.overflow {
		return append(dst, Label{OverflowLabel, "true"})
	}
	all := s.g.parse(dst, s.key)
	own := slices.DeleteFunc(all[len(dst):], func(l Label) bool { return l.Value == "" })
	return all[:len(dst)+len(own)]
}

func (g *Group) create(key string) *Series {
	s := &Series{g: g, key: key, values: make([]float64, len(g.metrics)), histograms: make([]*histogram, len(g.metrics)), created: g.r.now.UnixNano()}
	for i, m := range g.metrics {
		if m.Kind == Histogram {
			s.histograms[i] = newHistogram(g.r.cfg.Histograms, len(m.Buckets))
		}
	}
	g.all = append(g.all, s)
	g.r.entities++
	g.r.added++
	g.r.changed = true
	g.r.series += g.weight()
	g.r.cfg.Memory.add(g.bytes())
	return s
}

// weight returns how many series Prometheus counts for one label set.
func (g *Group) weight() int {
	n := 0
	for _, m := range g.metrics {
		if m.Kind == Histogram {
			n += g.r.cfg.Histograms.series(len(m.Buckets))
		} else {
			n++
		}
	}
	return n
}

// parse appends the labels of a key to dst.
func (g *Group) parse(dst []Label, key string) []Label {
	for i := 0; key != "" && (g.names == nil || i < len(g.names)); i++ {
		var l Label
		if g.names == nil {
			l.Name, key, _ = strings.Cut(key, "\xff")
		} else {
			l.Name = g.names[i]
		}
		l.Value, key, _ = strings.Cut(key, "\xff")
		dst = append(dst, l)
	}
	return dst
}

// appendKey appends the key of labels.
func (g *Group) appendKey(key []byte, labels []Label) []byte {
	for _, l := range labels {
		if g.names == nil {
			key = append(append(key, l.Name...), separator)
		}
		key = append(append(key, l.Value...), separator)
	}
	return key
}

// hash identifies a key among those of all groups.
func (g *Group) hash(key string) uint64 { return maphash.Comparable(seed, [2]string{g.name, key}) }

// expire removes the series that were last updated before oldest, and returns them.
func (g *Group) expire(oldest int64) (gone []*Series) {
	kept := g.all[:0]
	for _, s := range g.all {
		if s.updated >= oldest {
			kept = append(kept, s)
			continue
		}
		gone = append(gone, s)
		delete(g.series, s.key)
		if s == g.overflow {
			g.overflow = nil
		}
	}
	clear(g.all[len(kept):])
	g.all = kept
	g.forget(len(gone))
	return gone
}

func (g *Group) clear() {
	g.forget(len(g.all))
	g.series, g.all, g.overflow = map[string]*Series{}, nil, nil
}

// forget subtracts n label sets from the active ones.
func (g *Group) forget(n int) {
	g.r.entities -= n
	g.r.removed += n
	g.r.changed = g.r.changed || n > 0
	g.r.series -= n * g.weight()
	g.r.cfg.Memory.add(-n * g.bytes())
}
