package registry

import (
	"math"
	"slices"
	"time"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// gather copies the given series of the group, one family per metric.
//
// A message has a pointer for each field, and every active tenant is copied at each collection. So messages of one kind
// are allocated together, along with the values that they point to.
func (g *Group) gather(series []*Series) []*dto.MetricFamily {
	out, labels := make([]*dto.MetricFamily, len(g.metrics)), g.gatherLabels(series)
	created := make([]timestamppb.Timestamp, len(series))
	for k, s := range series {
		setTime(&created[k], s.created)
	}
	for i := range g.metrics {
		m := &g.metrics[i]
		f := &dto.MetricFamily{Name: proto.String(m.Name), Help: proto.String(m.Help), Type: m.Kind.dto().Enum(), Metric: make([]*dto.Metric, len(series))}
		metrics := make([]dto.Metric, len(series))
		for k := range series {
			metrics[k].Label = labels[k]
			f.Metric[k] = &metrics[k]
		}
		switch m.Kind {
		case Counter:
			counters, values := make([]dto.Counter, len(series)), make([]float64, len(series))
			for k, s := range series {
				values[k], metrics[k].Counter = s.values[i], &counters[k]
				counters[k].Value, counters[k].CreatedTimestamp = &values[k], &created[k]
			}
		case Gauge:
			for k, s := range series {
				metrics[k].Gauge = &dto.Gauge{Value: proto.Float64(s.values[i])}
			}
		case Histogram:
			g.gatherHistograms(i, series, created, metrics)
		}
		out[i] = f
	}
	return out
}

func (k Kind) dto() dto.MetricType {
	return [...]dto.MetricType{dto.MetricType_COUNTER, dto.MetricType_GAUGE, dto.MetricType_HISTOGRAM}[k]
}

func setTime(t *timestamppb.Timestamp, nanos int64) {
	at := time.Unix(0, nanos)
	t.Seconds, t.Nanos = at.Unix(), int32(at.Nanosecond())
}

// gatherLabels returns the labels of each series.
func (g *Group) gatherLabels(series []*Series) [][]*dto.LabelPair {
	labels, starts := make([]Label, 0, len(series)*len(g.names)), make([]int, len(series)+1)
	for k, s := range series {
		labels = s.appendLabels(labels)
		starts[k+1] = len(labels)
	}
	pairs, refs := make([]dto.LabelPair, len(labels)), make([]*dto.LabelPair, len(labels))
	for i := range labels {
		pairs[i].Name, pairs[i].Value, refs[i] = &labels[i].Name, &labels[i].Value, &pairs[i]
	}
	out := make([][]*dto.LabelPair, len(series))
	for k := range out {
		out[k] = slices.Clip(refs[starts[k]:starts[k+1]])
	}
	return out
}

// gatherHistograms copies metric i.
func (g *Group) gatherHistograms(i int, series []*Series, created []timestamppb.Timestamp, metrics []dto.Metric) {
	bounds := append(slices.Clone(g.metrics[i].Buckets), math.Inf(1))
	buckets := make([]dto.Bucket, len(series)*len(bounds))
	counts := make([]uint64, len(buckets))
	refs := make([]*dto.Bucket, len(buckets))
	for k, s := range series {
		h := s.histograms[i]
		out := &dto.Histogram{SampleSum: proto.Float64(h.sum), CreatedTimestamp: &created[k]}
		metrics[k].Histogram = out
		from, total := k*len(bounds), 0.0
		if h.counts != nil {
			for b := range bounds {
				total += h.counts[b]
				counts[from+b] = uint64(math.Round(total))
				buckets[from+b].CumulativeCount, buckets[from+b].UpperBound = &counts[from+b], &bounds[b]
				refs[from+b] = &buckets[from+b]
			}
			out.Bucket = refs[from : from+len(bounds) : from+len(bounds)]
			out.SampleCount = &counts[from+len(bounds)-1]
		}
		g.gatherExemplars(h, out)
		if h.native != nil {
			h.native.write(out)
		}
	}
}

// gatherExemplars puts exemplars into the classic buckets, and into the list that native histograms have.
func (g *Group) gatherExemplars(h *histogram, out *dto.Histogram) {
	h.fresh = 0
	copies := make([]struct {
		message dto.Exemplar
		pair    dto.LabelPair
		pairs   [1]*dto.LabelPair
		time    timestamppb.Timestamp
		label   Label
		value   float64
	}, len(h.exemplars))
	for n := range h.exemplars {
		e := &h.exemplars[n]
		e.old = true
		c, x := &copies[n], &copies[n].message
		c.label, c.value = Label{g.r.cfg.ExemplarLabel, e.trace.String()}, e.value
		setTime(&c.time, e.time)
		c.pair.Name, c.pair.Value, c.pairs[0] = &c.label.Name, &c.label.Value, &c.pair
		x.Value, x.Timestamp, x.Label = &c.value, &c.time, c.pairs[:]
		if h.counts != nil {
			out.Bucket[e.bucket].Exemplar = x
		}
		if h.native != nil {
			out.Exemplars = append(out.Exemplars, x)
		}
	}
}

// restore takes over what an earlier registry gathered of the group's metrics.
func (g *Group) restore() {
	for i, m := range g.metrics {
		f := g.r.saved[m.Name]
		delete(g.r.saved, m.Name)
		if f.GetType() != m.Kind.dto() {
			continue
		}
		for _, saved := range f.GetMetric() {
			if s := g.restored(saved.GetLabel()); s != nil {
				s.restore(i, saved)
			}
		}
	}
}

// restored returns the series with these labels, nil when the group's labels have changed.
func (g *Group) restored(pairs []*dto.LabelPair) *Series {
	labels := make([]Label, len(g.names), max(len(pairs), len(g.names)))
	for i, name := range g.names {
		labels[i].Name = name
	}
	for _, p := range pairs {
		if p.GetName() == OverflowLabel && len(pairs) == 1 {
			return g.overflowSeries()
		}
		if g.names == nil {
			labels = append(labels, Label{p.GetName(), p.GetValue()})
			continue
		}
		i := slices.Index(g.names, p.GetName())
		if i < 0 {
			return nil
		}
		labels[i].Value = p.GetValue()
	}
	key := string(g.appendKey(nil, labels))
	s := g.series[key]
	if s == nil {
		g.r.limitLabels(labels)
		s = g.create(key)
		g.series[key] = s
	}
	s.updated = g.r.now.UnixNano()
	return s
}

// restore continues metric i from a saved value. A histogram whose buckets have changed starts again.
func (s *Series) restore(i int, saved *dto.Metric) {
	switch m := &s.g.metrics[i]; m.Kind {
	case Counter:
		s.values[i] = saved.GetCounter().GetValue()
		s.created = saved.GetCounter().GetCreatedTimestamp().AsTime().UnixNano()
	case Gauge:
		s.values[i] = saved.GetGauge().GetValue()
	case Histogram:
		from, h := saved.GetHistogram(), s.histograms[i]
		s.created = min(s.created, from.GetCreatedTimestamp().AsTime().UnixNano()) // so that no scrape takes it for new
		if (h.counts == nil) != (len(from.GetBucket()) == 0) || (h.native == nil) != (from.Schema == nil) || h.counts != nil && !sameBounds(from.GetBucket(), m.Buckets) {
			return
		}
		h.sum = from.GetSampleSum()
		before := uint64(0)
		for b, bucket := range from.GetBucket() {
			h.counts[b] = float64(bucket.GetCumulativeCount() - before)
			before = bucket.GetCumulativeCount()
		}
		if h.native != nil {
			h.native.read(from)
		}
	}
}

func sameBounds(buckets []*dto.Bucket, bounds []float64) bool {
	if len(buckets) != len(bounds)+1 {
		return false
	}
	for i, b := range bounds {
		if buckets[i].GetUpperBound() != b {
			return false
		}
	}
	return true
}
