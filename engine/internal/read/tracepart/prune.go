package tracepart

import (
	"context"
	"errors"

	"github.com/open-telemetry/opentelemetry-collector-contrib/processor/spanpruningprocessor"
	"go.opentelemetry.io/collector/component"
	"go.opentelemetry.io/collector/consumer"
	"go.opentelemetry.io/collector/pdata/ptrace"
	"go.opentelemetry.io/collector/processor"
	metricnoop "go.opentelemetry.io/otel/metric/noop"
	tracenoop "go.opentelemetry.io/otel/trace/noop"
	"go.uber.org/zap"
)

// Pruner runs the span pruning processor of the OpenTelemetry Collector.
type Pruner struct{ cfg *spanpruningprocessor.Config }

// NewPruner returns a pruner for groups of at least minSpans leaves that agree in the attributes whose keys match the
// patterns. It also summarizes parentDepth levels of their ancestors.
func NewPruner(patterns []string, minSpans, parentDepth int) (*Pruner, error) {
	cfg := spanpruningprocessor.NewFactory().CreateDefaultConfig().(*spanpruningprocessor.Config)
	cfg.GroupByAttributes, cfg.MinSpansToAggregate, cfg.MaxParentDepth = patterns, minSpans, parentDepth
	return &Pruner{cfg}, cfg.Validate()
}

// Apply returns the pruned trace, and by how many spans it is smaller. A trace that a collector has pruned stays as it is,
// because summaries of summaries would have wrong counts.
func (p *Pruner) Apply(ctx context.Context, otlp []byte) (_ []byte, dropped int, err error) {
	traces, err := new(ptrace.ProtoUnmarshaler).UnmarshalTraces(otlp)
	if err != nil || hasAttribute(traces, p.cfg.AggregationAttributePrefix+"is_summary") {
		return otlp, 0, err
	}
	before := traces.SpanCount()
	receiver, err := consumer.NewTraces(func(_ context.Context, pruned ptrace.Traces) error {
		traces = pruned
		return nil
	})
	if err != nil {
		return nil, 0, err
	}
	factory := spanpruningprocessor.NewFactory()
	silent := component.TelemetrySettings{
		Logger: zap.NewNop(), MeterProvider: metricnoop.NewMeterProvider(), TracerProvider: tracenoop.NewTracerProvider(),
	}
	stage, err := factory.CreateTraces(ctx, processor.Settings{ID: component.NewID(factory.Type()), TelemetrySettings: silent}, p.cfg, receiver)
	if err != nil {
		return nil, 0, err
	}
	if err := errors.Join(stage.ConsumeTraces(ctx, traces), stage.Shutdown(ctx)); err != nil || traces.SpanCount() == before {
		return otlp, 0, err
	}
	otlp, err = new(ptrace.ProtoMarshaler).MarshalTraces(traces)
	return otlp, before - traces.SpanCount(), err
}

func hasAttribute(traces ptrace.Traces, key string) bool {
	for _, resource := range traces.ResourceSpans().All() {
		for _, scope := range resource.ScopeSpans().All() {
			for _, span := range scope.Spans().All() {
				if _, ok := span.Attributes().Get(key); ok {
					return true
				}
			}
		}
	}
	return false
}
