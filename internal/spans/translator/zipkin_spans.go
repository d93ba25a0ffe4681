package translator

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/open-telemetry/opentelemetry-collector-contrib/pkg/translator/zipkin/zipkinv2"
	"github.com/openzipkin/zipkin-go/model"
	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/ptrace"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// convert translates spans of API v2 one by one. Given several, the Collector's translator keeps tags such as
// host.name only of the first span of each service.
func (z Zipkin) convert(models []*model.SpanModel) (ptrace.Traces, error) {
	out := ptrace.NewTraces()
	groups := out.ResourceSpans()
	for _, m := range models {
		one, err := z.convertSpan(m)
		if err != nil {
			return out, err
		}
		if n := groups.Len(); n > 0 && sameOrigin(groups.At(n-1), one) {
			spansOf(one).MoveAndAppendTo(spansOf(groups.At(n - 1)))
		} else {
			one.MoveTo(groups.AppendEmpty())
		}
	}
	return out, nil
}

func spansOf(r ptrace.ResourceSpans) ptrace.SpanSlice { return r.ScopeSpans().At(0).Spans() }

func sameOrigin(a, b ptrace.ResourceSpans) bool {
	x, y := a.ScopeSpans().At(0).Scope(), b.ScopeSpans().At(0).Scope()
	return x.Name() == y.Name() && x.Version() == y.Version() && a.Resource().Attributes().Equal(b.Resource().Attributes())
}

// convertSpan returns a resource with one span. The same input always gives the same bytes, by which generators
// recognize a repeated export.
func (z Zipkin) convertSpan(m *model.SpanModel) (ptrace.ResourceSpans, error) {
	if linkElements(m) > maxElements {
		return ptrace.ResourceSpans{}, fmt.Errorf("span %w: its links have more than %d attributes", ErrTooLarge, maxElements)
	}
	names := takePlainAnnotations(m)
	traces, err := zipkinv2.ToTranslator{ParseStringTags: z.ParseStringTags}.ToTraces([]*model.SpanModel{m})
	if err != nil {
		return ptrace.ResourceSpans{}, err
	}
	out := traces.ResourceSpans().At(0)
	span := spansOf(out).At(0)
	if m.Shared && m.Kind == model.Server {
		span.SetFlags(span.Flags() | trace.FlagSharedID)
	}
	sortAttrs(out.Resource().Attributes())
	sortAttrs(span.Attributes())
	for i, event := range span.Events().All() {
		event.SetName(cmp.Or(names[i], event.Name()))
		sortAttrs(event.Attributes())
	}
	for _, link := range span.Links().All() {
		sortAttrs(link.Attributes())
	}
	return out, nil
}

// separators bounds the elements of an event or link that the Collector's exporter has encoded as text.
func separators(s string) int { return strings.Count(s, ",") + strings.Count(s, "|") }

func linkElements(m *model.SpanModel) (n int) {
	for key, value := range m.Tags {
		if strings.HasPrefix(key, "otlp.link.") {
			n += separators(value)
		}
	}
	return n
}

// encodedEvent is an annotation of the Collector's exporter: name, attributes and the number of dropped ones.
var encodedEvent = regexp.MustCompile(`(?s)^[^|]*\|(\{.*\}|null)\|\d{1,9}$`)

// takePlainAnnotations empties the annotations that are not encoded events and returns their texts, by index. The
// translator would cut or refuse those with a "|".
func takePlainAnnotations(m *model.SpanModel) []string {
	names, elements := make([]string, len(m.Annotations)), 0
	for i := range m.Annotations {
		a := &m.Annotations[i]
		if elements += separators(a.Value); elements <= maxElements {
			if parts := encodedEvent.FindStringSubmatch(a.Value); parts != nil && json.Valid([]byte(parts[1])) {
				continue
			}
		}
		names[i], a.Value = a.Value, ""
	}
	return names
}

// sortAttrs orders attributes that came from a map by key.
func sortAttrs(attrs pcommon.Map) {
	if attrs.Len() < 2 {
		return
	}
	values, sorted := maps.Collect(attrs.All()), pcommon.NewMap()
	sorted.EnsureCapacity(len(values))
	for _, key := range slices.Sorted(maps.Keys(values)) {
		values[key].MoveTo(sorted.PutEmpty(key))
	}
	sorted.MoveTo(attrs)
}

// plainSpan is a span without the decoder of its package, which refuses negative durations and annotations without a time.
type plainSpan model.SpanModel

// decodeZipkinJSON decodes a list of spans of API v2.
func decodeZipkinJSON(list []byte) ([]*model.SpanModel, error) {
	var decoded []struct {
		plainSpan
		Start  Micros `json:"timestamp"`
		Micros Micros `json:"duration"`
		Events []struct {
			Timestamp Micros
			Value     string
		} `json:"annotations"`
	}
	if err := json.Unmarshal(list, &decoded); err != nil {
		var ids []struct{ ID string } // the decoder may have stopped before the ID
		if json.Unmarshal(list, &ids) == nil && len(ids) == 1 {
			return nil, fmt.Errorf("span %.32q: %w", ids[0].ID, ExplainJSON(err))
		}
		return nil, ExplainJSON(err)
	}
	models := make([]*model.SpanModel, len(decoded))
	for i := range decoded {
		d := &decoded[i]
		if d.ID == 0 {
			return nil, model.ErrValidIDRequired
		}
		if d.Duration = time.Duration(d.Micros) * time.Microsecond; d.Start > 0 {
			d.Timestamp = time.UnixMicro(int64(d.Start))
		}
		for _, e := range d.Events {
			at := time.UnixMicro(int64(max(e.Timestamp, 0)))
			d.Annotations = append(d.Annotations, model.Annotation{Timestamp: at, Value: e.Value})
		}
		models[i] = (*model.SpanModel)(&d.plainSpan)
	}
	return models, nil
}
