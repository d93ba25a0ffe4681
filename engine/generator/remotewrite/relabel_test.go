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
	s.Families = append(s.Families, &dto.MetricFamily{Name: new("h"), Type: dto.MetricType_HISTOGRAM.Enum(),
		Metric: []*dto.Metric{{Histogram: &dto.Histogram{Schema: new(int32(3)), Bucket: []*dto.Bucket{{UpperBound: new(0.5)}}}}}})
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
		var got []string
		encode(s, &e, func(r *writev2.Request) {
			for _, ts := range r.Timeseries {
				var words []string
				for _, ref := range ts.LabelsRefs {
					words = append(words, r.Symbols[ref])
				}
				got = append(got, strings.Join(words, " "))
			}
		})
		if !slices.Equal(got, want) {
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
