package remotewrite

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	dto "github.com/prometheus/client_model/go"
)

// Samples holds the series of one collection.
type Samples struct {
	Time     time.Time
	Since    time.Time           // time of the previous collection; later series and exemplars are new
	Families []*dto.MetricFamily // every series with its present value
	Gone     []*dto.MetricFamily // series that end
	Labels   map[string]string   // added to every series
}

// encoder turns metric families into remote-write requests.
type encoder struct {
	s        *Samples
	cfg      *EndpointConfig
	symbols  writev2.SymbolsTable
	request  *writev2.Request
	samples  int
	emit     func(*writev2.Request)
	labels   []label
	external []label
	gone     bool
}

type label struct{ name, value string }

// encode passes the requests for an endpoint to emit. They have disjoint series.
func encode(s *Samples, cfg *EndpointConfig, emit func(*writev2.Request)) {
	e := &encoder{s: s, emit: emit, cfg: cfg, symbols: writev2.NewSymbolTable(), request: &writev2.Request{}}
	for name, value := range s.Labels {
		e.external = append(e.external, label{name, value})
	}
	for _, f := range s.Families {
		e.family(f)
	}
	e.gone = true
	for _, f := range s.Gone {
		e.family(f)
	}
	e.flush()
}

func (e *encoder) flush() {
	if len(e.request.Timeseries) == 0 {
		return
	}
	e.request.Symbols = slices.Clone(e.symbols.Symbols())
	e.emit(e.request)
	e.request, e.samples = &writev2.Request{}, 0
	e.symbols.Reset()
}

func (e *encoder) family(f *dto.MetricFamily) {
	for _, m := range f.GetMetric() {
		if e.samples >= e.cfg.Queue.MaxSamplesPerSend {
			e.flush()
		}
		switch f.GetType() {
		case dto.MetricType_COUNTER:
			e.number(f, f.GetName(), m, "", m.GetCounter().GetValue(), m.GetCounter().GetCreatedTimestamp().AsTime(), writev2.Metadata_METRIC_TYPE_COUNTER)
		case dto.MetricType_GAUGE:
			e.number(f, f.GetName(), m, "", m.GetGauge().GetValue(), time.Time{}, writev2.Metadata_METRIC_TYPE_GAUGE)
		case dto.MetricType_HISTOGRAM:
			e.histogram(f, m)
		}
	}
}

func (e *encoder) histogram(f *dto.MetricFamily, m *dto.Metric) {
	h := m.GetHistogram()
	created := h.GetCreatedTimestamp().AsTime()
	if h.Schema != nil && e.cfg.NativeHistograms {
		e.native(f, m, created)
	}
	if len(h.GetBucket()) == 0 {
		return
	}
	const kind = writev2.Metadata_METRIC_TYPE_HISTOGRAM
	for _, b := range h.GetBucket() {
		le := "+Inf"
		if !math.IsInf(b.GetUpperBound(), 1) {
			le = strconv.FormatFloat(b.GetUpperBound(), 'f', -1, 64)
		}
		ts := e.number(f, f.GetName()+"_bucket", m, le, float64(b.GetCumulativeCount()), created, kind)
		e.exemplar(ts, b.GetExemplar())
	}
	e.number(f, f.GetName()+"_sum", m, "", h.GetSampleSum(), created, kind)
	e.number(f, f.GetName()+"_count", m, "", float64(h.GetSampleCount()), created, kind)
}

// staleNaN is the bit pattern of Prometheus' staleness marker.
var staleNaN = math.Float64frombits(0x7ff0000000000002)

// number adds a series. One that is new starts with 0, so that its first value counts as an increase.
func (e *encoder) number(f *dto.MetricFamily, name string, m *dto.Metric, le string, v float64, created time.Time, kind writev2.Metadata_MetricType) *writev2.TimeSeries {
	ts := e.series(f, name, m, le, kind)
	if ts == nil {
		return nil
	}
	now := e.s.Time.UnixMilli()
	if e.gone {
		v = staleNaN
	} else if created.After(e.s.Since) {
		ts.Samples = append(ts.Samples, &writev2.Sample{Timestamp: min(created.UnixMilli(), now-1)})
	}
	ts.Samples = append(ts.Samples, &writev2.Sample{Value: v, Timestamp: now})
	e.samples += len(ts.Samples)
	return ts
}

// series adds a series without samples. It returns nil for one that write_relabel_configs drop.
func (e *encoder) series(f *dto.MetricFamily, name string, m *dto.Metric, le string, kind writev2.Metadata_MetricType) *writev2.TimeSeries {
	e.labels = append(e.labels[:0], label{"__name__", name})
	if le != "" {
		e.labels = append(e.labels, label{"le", le})
	}
	for _, l := range e.external {
		if l.name != "__name__" && (l.name != "le" || le == "") {
			e.labels = append(e.labels, l)
		}
	}
	for _, l := range m.GetLabel() {
		// As in Tempo, an external label wins, so no span can choose the label that names its tenant.
		if _, isExternal := e.s.Labels[l.GetName()]; !isExternal {
			e.labels = append(e.labels, label{l.GetName(), l.GetValue()})
		}
	}
	e.labels = applyRelabel(e.cfg.Relabel, e.labels)
	if len(e.labels) == 0 {
		return nil
	}
	slices.SortFunc(e.labels, func(a, b label) int { return cmp.Compare(a.name, b.name) })
	ts := &writev2.TimeSeries{LabelsRefs: make([]uint32, 0, 2*len(e.labels)), Metadata: &writev2.Metadata{Type: kind, HelpRef: e.symbols.Symbolize(f.GetHelp())}}
	for _, l := range e.labels {
		ts.LabelsRefs = append(ts.LabelsRefs, e.symbols.Symbolize(l.name), e.symbols.Symbolize(l.value))
	}
	e.request.Timeseries = append(e.request.Timeseries, ts)
	return ts
}

// exemplar adds an exemplar that was not sent before.
func (e *encoder) exemplar(ts *writev2.TimeSeries, x *dto.Exemplar) {
	if ts == nil || x == nil || e.gone || !e.cfg.Exemplars || !x.GetTimestamp().AsTime().After(e.s.Since) {
		return
	}
	out := &writev2.Exemplar{Value: x.GetValue(), Timestamp: x.GetTimestamp().AsTime().UnixMilli()}
	for _, l := range x.GetLabel() {
		out.LabelsRefs = append(out.LabelsRefs, e.symbols.Symbolize(l.GetName()), e.symbols.Symbolize(l.GetValue()))
	}
	ts.Exemplars = append(ts.Exemplars, out)
}

func (e *encoder) native(f *dto.MetricFamily, m *dto.Metric, created time.Time) {
	ts, h := e.series(f, f.GetName(), m, "", writev2.Metadata_METRIC_TYPE_HISTOGRAM), m.GetHistogram()
	if ts == nil {
		return
	}
	now := e.s.Time.UnixMilli()
	out := &writev2.Histogram{Schema: h.GetSchema(), ZeroThreshold: h.GetZeroThreshold(), Timestamp: now}
	if e.gone {
		out.Sum, out.Count, out.ZeroCount = staleNaN, &writev2.Histogram_CountInt{}, &writev2.Histogram_ZeroCountInt{}
		ts.Histograms = append(ts.Histograms, out)
		return
	}
	if created.After(e.s.Since) {
		ts.Histograms = append(ts.Histograms, &writev2.Histogram{Schema: out.Schema, ZeroThreshold: out.ZeroThreshold, Timestamp: min(created.UnixMilli(), now-1),
			Count: &writev2.Histogram_CountInt{}, ZeroCount: &writev2.Histogram_ZeroCountInt{}})
	}
	out.Sum, out.Count = h.GetSampleSum(), &writev2.Histogram_CountInt{CountInt: h.GetSampleCount()}
	out.ZeroCount, out.PositiveDeltas = &writev2.Histogram_ZeroCountInt{ZeroCountInt: h.GetZeroCount()}, h.GetPositiveDelta()
	for _, s := range h.GetPositiveSpan() {
		out.PositiveSpans = append(out.PositiveSpans, &writev2.BucketSpan{Offset: s.GetOffset(), Length: s.GetLength()})
	}
	ts.Histograms = append(ts.Histograms, out)
	for _, x := range h.GetExemplars() {
		e.exemplar(ts, x)
	}
	e.samples += len(ts.Histograms)
}
