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
func (g *Group) gather(series []*Series) []*dto.MetricFamily {
	out := make([]*dto.MetricFamily, len(g.metrics))
	for i := range g.metrics {
		m := &g.metrics[i]
		f := &dto.MetricFamily{Name: proto.String(m.Name), Help: proto.String(m.Help), Type: m.Kind.dto().Enum(), Metric: make([]*dto.Metric, len(series))}
		metrics := make([]dto.Metric, len(series))
		for k, s := range series {
			metrics[k].Label = s.labels
			f.Metric[k] = &metrics[k]
		}
		switch m.Kind {
		case Counter:
			for k, s := range series {
				metrics[k].Counter = &dto.Counter{Value: proto.Float64(s.values[i]), CreatedTimestamp: timestamp(s.created)}
			}
		case Gauge:
			for k, s := range series {
				metrics[k].Gauge = &dto.Gauge{Value: proto.Float64(s.values[i])}
			}
		case Histogram:
			g.gatherHistograms(i, series, metrics)
		}
		out[i] = f
	}
	return out
}

func (k Kind) dto() dto.MetricType {
	return [...]dto.MetricType{dto.MetricType_COUNTER, dto.MetricType_GAUGE, dto.MetricType_HISTOGRAM}[k]
}

func timestamp(nanos int64) *timestamppb.Timestamp { return timestamppb.New(time.Unix(0, nanos)) }

// gatherHistograms copies metric i. Buckets and their counts are allocated together: there are many.
func (g *Group) gatherHistograms(i int, series []*Series, metrics []dto.Metric) {
	bounds := append(slices.Clone(g.metrics[i].Buckets), math.Inf(1))
	buckets := make([]dto.Bucket, len(series)*len(bounds))
	counts := make([]uint64, len(buckets))
	refs := make([]*dto.Bucket, len(buckets))
	for k, s := range series {
		h := s.histograms[i]
		out := &dto.Histogram{SampleSum: proto.Float64(h.sum), CreatedTimestamp: timestamp(s.created)}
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
	for n := range h.exemplars {
		e := &h.exemplars[n]
		e.old = true
		x := &dto.Exemplar{Value: proto.Float64(e.value), Timestamp: timestamp(e.time),
			Label: []*dto.LabelPair{{Name: proto.String(g.r.cfg.ExemplarLabel), Value: proto.String(e.trace.String())}}}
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
			if g.overflow == nil {
				g.overflow = g.create("", []Label{{OverflowLabel, "true"}})
			}
			return g.overflow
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
		s = g.create(key, labels)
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
