package remotewrite

import (
	"slices"
	"strings"
	"testing"

	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	dto "github.com/prometheus/client_model/go"
	"go.yaml.in/yaml/v3"
)

func endpointWithRules(rules string) (EndpointConfig, error) {
	var e EndpointConfig
	text := "{url: 'http://localhost/write', write_relabel_configs: [" + rules + "]}"
	if err := yaml.Unmarshal([]byte(text), &e); err != nil {
		return e, err
	}
	return e, e.Validate()
}

func TestRelabel(t *testing.T) {
	s := collection(1)
	s.Labels = map[string]string{"source": "tempo"}
	s.Families[0].Metric[0].Label = []*dto.LabelPair{{Name: new("service"), Value: new("shop")}}
	both := &dto.Histogram{Schema: new(int32(3)), Bucket: []*dto.Bucket{{UpperBound: new(0.5)}}}
	s.Families = append(s.Families, &dto.MetricFamily{Name: new("h"), Type: dto.MetricType_HISTOGRAM.Enum(),
		Metric: []*dto.Metric{{Histogram: both}}})
	const onlyX = "{source_labels: [__name__], regex: x, action: keep}, "
	for rules, want := range map[string][]string{
		onlyX: {"__name__ x service shop source tempo"},
		onlyX + "{regex: source, action: labeldrop}":               {"__name__ x service shop"},
		onlyX + "{source_labels: [service], target_label: a.b}":    {"__name__ x a.b shop service shop source tempo"},
		onlyX + "{target_label: service, replacement: ''}":         {"__name__ x source tempo"},
		"{source_labels: [le], regex: '0.5', action: keep}":        {"__name__ h_bucket le 0.5 source tempo"},
		"{source_labels: [__name__], regex: x|h_.*, action: drop}": {"__name__ h source tempo"},
		"{source_labels: [source], regex: tempo, action: drop}":    nil,
		"{regex: '.*', action: labeldrop}":                         nil,
	} {
		e, err := endpointWithRules(rules)
		if err != nil {
			t.Fatalf("%s: %v", rules, err)
		}
		if got := seriesOf(s, &e); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", rules, got, want)
		}
	}
}

func TestRelabelRefusesBadRules(t *testing.T) {
	for rules, want := range map[string]string{
		"null":                               "is empty",
		"{action: hashmod, target_label: a}": "modulus",
		"{action: rename}":                   "unknown relabel action",
		"{action: drop, regex: '('}":         "missing closing )",
	} {
		if _, err := endpointWithRules(rules); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", rules, err, want)
		}
	}
}

func TestLabelsAreThoseOfTempo(t *testing.T) {
	s, e := collection(1), DefaultEndpoint()
	s.Labels = map[string]string{"team": "external"}
	s.Families = []*dto.MetricFamily{{Name: new("h"), Type: dto.MetricType_HISTOGRAM.Enum(), Metric: []*dto.Metric{{
		Label:     []*dto.LabelPair{{Name: new("team"), Value: new("own")}},
		Histogram: &dto.Histogram{Bucket: []*dto.Bucket{{UpperBound: new(0.00001)}, {UpperBound: new(1e6)}}},
	}}}}
	want := []string{"__name__ h_bucket le 0.00001 team external", "__name__ h_bucket le 1000000 team external",
		"__name__ h_sum team external", "__name__ h_count team external"}
	if got := seriesOf(s, &e); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// seriesOf returns the names and values of the labels that an endpoint gets.
func seriesOf(s *Samples, e *EndpointConfig) (all []string) {
	encode(s, e, func(r *writev2.Request) {
		for _, ts := range r.Timeseries {
			var words []string
			for _, ref := range ts.LabelsRefs {
				words = append(words, r.Symbols[ref])
			}
			all = append(all, strings.Join(words, " "))
		}
	})
	return all
}
