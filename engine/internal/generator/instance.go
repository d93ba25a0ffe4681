package generator

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
	dto "github.com/prometheus/client_model/go"

	"github.com/ringctl/ringctl/engine/internal/generator/processor"
	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// instance generates the metrics of one tenant.
type instance struct {
	g      *Generator
	tenant string

	mu         sync.Mutex
	limits     tenant.MetricsGenerator
	registry   *registry.Registry
	processors []processor.Processor
	graphs     *processor.ServiceGraphs // one of processors, or nil
	seen       spanSet
	slack      time.Duration
	ticked     time.Time
	walk       walker
	stopped    bool
	counted    positions // offsets after the records of the span log that were counted
	unsaved    positions // offsets of the first records that were counted after the last collection
	saving     positions // those of the collection that is being saved

	collecting sync.Mutex // held by one collection at a time
	collected  time.Time
	inFile     positions // counted at that time; nil unless the file has that collection
	disabled   bool      // disable_collection at that time
	sent       time.Time // last collection that was given to the writer
}

func newInstance(g *Generator, tenantID string) *instance {
	i := &instance{g: g, tenant: tenantID, registry: registry.New(registry.Config{})}
	i.walk.i = i
	i.limits = g.cfg.Limits(tenantID).MetricsGenerator
	saved, err := readFamilies(g.savedPath(tenantID))
	if err != nil {
		g.log.Error("saved counters are unreadable, generated metrics start at 0", "tenant", tenantID, "err", err)
	}
	i.counted, saved = takePositions(saved)
	i.unsaved = positions{}
	i.registry.Restore(saved)
	i.configure(time.Now())
	i.registry.Restore(nil)
	if err := i.restoreWaiting(time.Now()); err != nil {
		g.log.Error("saved spans are unreadable, the service graph misses their requests", "tenant", tenantID, "err", err)
	}
	if err := i.restoreSeen(time.Now()); err != nil {
		g.log.Error("saved fingerprints are unreadable, a repeated export counts twice", "tenant", tenantID, "err", err)
	}
	if len(saved) > 0 {
		i.sent = time.Now() // restored series are not new
	}
	return i
}

// configure applies the tenant's limits.
func (i *instance) configure(now time.Time) {
	l, c := i.limits, i.g.cfg
	i.registry.SetTime(now)
	mode := l.GenerateNativeHistograms
	switch c.Limiter {
	case LimitSeries:
		l.MaxActiveEntities = 0
	case LimitEntities:
		l.MaxActiveSeries = 0
	}
	i.registry.Configure(registry.Config{
		MaxSeries: l.MaxActiveSeries, MaxEntities: l.MaxActiveEntities, MaxLabelValues: l.MaxCardinalityPerLabel, MaxValueLength: c.MaxLabelValue,
		MaxNameLength: c.MaxLabelName, Memory: i.g.memory,
		StaleAfter: c.StaleDuration, ExemplarLabel: cmp.Or(l.TraceIDLabelName, "traceID"),
		Histograms: registry.HistogramConfig{Native: mode == "native" || mode == "both", NoClassic: mode == "native",
			Factor: cmp.Or(l.NativeHistogramBucketFactor, 1.1), MaxBuckets: cmp.Or(l.NativeHistogramMaxBucketNumber, 100)},
	})
	i.slack = cmp.Or(l.IngestionTimeRangeSlack.Std(), c.Slack)
	p := l.Processor.Over(c.Processor)
	on := func(names ...string) bool {
		return slices.ContainsFunc(names, func(n string) bool { return slices.Contains(l.Processors, n) })
	}
	i.processors = nil
	var keep []string
	spans := processor.Subprocessors{Count: on("span-metrics", "span-metrics-count"), Latency: on("span-metrics", "span-metrics-latency"), Size: on("span-metrics", "span-metrics-size")}
	if spans != (processor.Subprocessors{}) {
		metrics := processor.NewSpanMetrics(i.registry, p.SpanMetrics, spans)
		if l.SpanNameSanitization == "enabled" {
			metrics.SanitizeNames()
		}
		i.processors = append(i.processors, metrics)
		keep = append(keep, processor.SpanMetricsGroup)
		if p.SpanMetrics.TargetInfo == tenant.On {
			keep = append(keep, processor.TargetInfoGroup)
		}
	}
	graphs := processor.Subprocessors{Count: on("service-graphs", "service-graphs-request"), Latency: on("service-graphs", "service-graphs-latency"), Info: on("service-graphs-connection-info")}
	if graphs != (processor.Subprocessors{}) {
		i.graphs = processor.NewServiceGraphs(i.registry, p.ServiceGraphs, graphs, i.graphs)
		i.processors = append(i.processors, i.graphs)
		keep = append(keep, processor.ServiceGraphsGroup, processor.UnpairedGroup, processor.DroppedGroup)
	} else {
		i.graphs = nil
	}
	if on("host-info") {
		i.processors = append(i.processors, processor.NewHostInfo(i.registry, p.HostInfo))
		keep = append(keep, processor.HostInfoGroup)
	}
	i.registry.Remove(keep...)
}

// push counts spans.
func (i *instance) push(otlp []byte) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.pushLocked(otlp)
}

// pushFrom counts the spans of a record of the span log, once.
func (i *instance) pushFrom(partition int32, offset int64, otlp []byte) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if offset < i.counted[partition] {
		return nil
	}
	err := i.pushLocked(otlp)
	if err != ErrStopped { //nolint:errorlint // never wrapped
		i.counted[partition] = offset + 1
		i.unsaved.lower(partition, offset)
	}
	return err
}

// hasUnsaved reports whether records of the span log were counted after the last collection.
func (i *instance) hasUnsaved() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return len(i.unsaved) > 0
}

func (i *instance) pushLocked(otlp []byte) error {
	if i.stopped {
		return ErrStopped
	}
	if len(i.processors) == 0 {
		return nil
	}
	now := time.Now()
	i.tick(now)
	i.walk.now, i.walk.counts = now, counts{bytes: len(otlp)}
	err := trace.Walk(otlp, &i.walk)
	i.g.metrics.count(i.tenant, &i.walk.counts)
	return err
}

// tick advances the clock of the registry and the processors, about once a second.
func (i *instance) tick(now time.Time) {
	i.registry.SetTime(now)
	if now.Sub(i.ticked) < time.Second {
		return
	}
	i.ticked = now
	i.seen.renew(now, int(i.g.mostSeen.Load()))
	for _, p := range i.processors {
		p.Tick(now)
	}
	if i.graphs != nil {
		i.graphs.LimitWaiting(int(i.g.mostWaiting.Load()))
	}
}

// walker hands the spans of an export to the processors.
type walker struct {
	i        *instance
	now      time.Time
	resource processor.Resource
	origin   uint64 // hash of the resource
	span     processor.Span
	counts   counts
}

// counts sums up an export.
type counts struct{ bytes, spans, repeated, late int }

// Resource implements [trace.Visitor].
func (w *walker) Resource(g *trace.Group) error {
	w.resource.Read(g.Raw)
	w.origin = xxhash.Sum64(g.Raw)
	for _, p := range w.i.processors {
		p.Resource(&w.resource)
	}
	return nil
}

// Scope implements [trace.Visitor].
func (w *walker) Scope(*trace.Group) error { return nil }

// Span implements [trace.Visitor].
func (w *walker) Span(raw []byte) error {
	s := &w.span
	if err := trace.ReadSummary(raw, &s.Summary); err != nil {
		return err
	}
	s.Raw = raw
	w.counts.spans++
	if !w.i.seen.add(w.origin, s.End, raw) {
		w.counts.repeated++
		return nil
	}
	if slack := w.i.slack; slack > 0 && w.now.Sub(time.Unix(0, int64(s.End))).Abs() > slack {
		w.counts.late++
		return nil
	}
	for _, p := range w.i.processors {
		p.Span(s)
	}
	return nil
}

func (i *instance) due(now time.Time) bool {
	i.mu.Lock()
	every := cmp.Or(i.limits.CollectionInterval.Std(), i.g.cfg.CollectionInterval)
	i.mu.Unlock()
	i.collecting.Lock()
	defer i.collecting.Unlock()
	return now.Sub(i.sent) >= every
}

// collect copies the series, saves them, and passes them to the writer if send is set. It saves before it publishes, so
// after a crash no counter goes back.
func (i *instance) collect(now time.Time, send bool) error {
	i.collecting.Lock()
	defer i.collecting.Unlock()
	i.g.metrics.collections.WithLabelValues(i.tenant).Inc()
	failed := i.g.metrics.failed.WithLabelValues(i.tenant) // exists before the first failure, so that increase() counts it
	err := i.collectLocked(now, send)
	if err != nil {
		failed.Inc()
	}
	return err
}

func (i *instance) collectLocked(now time.Time, send bool) error {
	limits := i.g.cfg.Limits(i.tenant).MetricsGenerator
	i.mu.Lock()
	if !reflect.DeepEqual(limits, i.limits) {
		i.limits = limits
		i.configure(now)
	}
	i.tick(now)
	var gone []*dto.MetricFamily
	if send {
		gone = i.registry.Expire()
	}
	// A tenant without new spans costs no write, and no copy of its series unless they are sent.
	save := i.inFile == nil || i.registry.Changed() || !maps.Equal(i.inFile, i.counted)
	i.inFile = maps.Clone(i.counted)
	disabled := limits.DisableCollection
	var file savedFamilies
	if save && len(i.counted) > 0 {
		file.add(i.counted.family())
	}
	var families []*dto.MetricFamily
	if send && i.g.writer != nil {
		families = i.registry.Gather()
	} else if save {
		i.registry.GatherInParts(file.add)
	}
	if send {
		i.registry.ResetCoarse(limits.NativeHistogramMinReset.Std())
	}
	i.saving, i.unsaved = i.unsaved, positions{}
	i.mu.Unlock()
	var err error
	if save {
		file.add(families...)
		err = file.write(i.g.savedPath(i.tenant))
	}
	i.mu.Lock()
	if err != nil {
		maps.Copy(i.unsaved, i.saving)
		i.inFile = nil
	}
	i.saving = nil
	i.mu.Unlock()
	if err != nil {
		return fmt.Errorf("save counters: %w", err)
	}
	if disabled {
		families, gone = nil, nil
	}
	i.collected, i.disabled = now, disabled
	if !send {
		return nil
	}
	since := i.sent
	i.sent = now
	if i.g.writer == nil {
		return nil
	}
	labels := maps.Clone(i.g.cfg.ExternalLabels)
	if labels == nil {
		labels = map[string]string{}
	}
	if name := i.g.cfg.TenantLabel; name != "" {
		labels[name] = i.tenant
	}
	labels["__metrics_gen_instance"] = i.g.cfg.Instance
	samples := &remotewrite.Samples{Time: now, Since: since, Families: families, Gone: gone, Labels: labels}
	return i.g.writer.Append(i.tenant, samples)
}
