package assembly

import (
	"log/slog"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/generator/processor"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// logReceived logs each span of an export, with the keys that Tempo uses.
func logReceived(log *slog.Logger, c config.LogSpansConfig, tenantID string, otlp []byte) {
	if err := trace.Walk(otlp, &spanLogger{log: log.With("tenant", tenantID), cfg: c}); err != nil {
		log.Warn("failed to log received spans", "tenant", tenantID, "err", err)
	}
}

type spanLogger struct {
	log      *slog.Logger
	cfg      config.LogSpansConfig
	resource []any // keys and values
}

func attrField(a *trace.Attr) slog.Attr {
	return slog.String(processor.LabelName("span_"+string(a.Key)), processor.LabelValue(&a.Value))
}

// Resource implements trace.Visitor.
func (l *spanLogger) Resource(g *trace.Group) error {
	l.resource = nil
	if l.cfg.AllAttributes {
		trace.EachResourceAttr(g.Raw, func(a *trace.Attr) { l.resource = append(l.resource, attrField(a)) })
	}
	return nil
}

// Scope implements trace.Visitor.
func (l *spanLogger) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (l *spanLogger) Span(raw []byte) error {
	var s processor.Span
	if err := trace.ReadSummary(raw, &s.Summary); err != nil {
		return err
	}
	if l.cfg.OnlyErrors && s.StatusCode != trace.StatusError {
		return nil
	}
	fields := append([]any{"spanid", s.SpanID.String(), "traceid", s.TraceID.String()}, l.resource...)
	if l.cfg.AllAttributes {
		var whole trace.Span
		if err := trace.DecodeSpan(raw, &whole); err != nil {
			return err
		}
		for i := range whole.Attrs {
			fields = append(fields, attrField(&whole.Attrs[i]))
		}
		fields = append(fields, "span_name", string(s.Name), "span_duration_seconds", s.Seconds(),
			"span_kind", s.KindName(), "span_status", s.StatusName())
	}
	l.log.Info("received span", fields...)
	return nil
}
