package server

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// MetricsHandler serves the metrics of the process, as far as the viewer of a request may see them. A viewer who sees
// no tenant is typically a Prometheus without a token. It gets totals, so that its alerts and dashboards work.
func MetricsHandler(reg prometheus.Gatherer) http.Handler {
	whole := promhttp.HandlerFor(reg, promhttp.HandlerOpts{})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v := ViewerOf(r.Context())
		if v.SeesAll() {
			whole.ServeHTTP(w, r)
			return
		}
		wantsTotals := len(v.tenants) == 0 && r.Header.Get("X-Scope-OrgID") == ""
		visible := func() ([]*dto.MetricFamily, error) {
			families, err := reg.Gather()
			for _, f := range families {
				var totals []*dto.Metric
				if wantsTotals {
					totals = totalsOf(f)
				}
				f.Metric = append(slices.DeleteFunc(f.Metric, v.mayNotSee), totals...)
			}
			return slices.DeleteFunc(families, func(f *dto.MetricFamily) bool { return len(f.Metric) == 0 }), err
		}
		promhttp.HandlerFor(prometheus.GathererFunc(visible), promhttp.HandlerOpts{}).ServeHTTP(w, r)
	})
}

// mayNotSee reports whether a series is about a hidden tenant. Tempo names it in the label user of the limits.
func (v Viewer) mayNotSee(m *dto.Metric) bool {
	return slices.ContainsFunc(m.Label, func(l *dto.LabelPair) bool {
		return (l.GetName() == "tenant" || l.GetName() == "user") && l.GetValue() != "" && !v.Sees(l.GetValue())
	})
}

// totalsOf joins the series of a counter or gauge that differ only in their tenant. It changes no series of f, because
// they share their labels with the collectors.
func totalsOf(f *dto.MetricFamily) (totals []*dto.Metric) {
	join := func(a, b float64) float64 { return a + b }
	if strings.HasSuffix(f.GetName(), "_age_seconds") || f.GetName() == "tempod_remote_write_queue_collections" {
		join = func(a, b float64) float64 { return max(a, b) } // these measure a delay
	}
	values := map[string]*float64{}
	for _, m := range f.Metric {
		i := slices.IndexFunc(m.Label, func(l *dto.LabelPair) bool { return l.GetName() == "tenant" })
		if i < 0 || m.Label[i].GetValue() == "" || (m.Counter == nil && m.Gauge == nil) {
			continue
		}
		labels := slices.Clone(m.Label)
		labels[i] = &dto.LabelPair{Name: new("tenant"), Value: new(ringapi.AllTenants)}
		key, value := "", m.GetCounter().GetValue()+m.GetGauge().GetValue()
		for _, l := range labels {
			key += fmt.Sprintf("%s=%q", l.GetName(), l.GetValue())
		}
		if total := values[key]; total != nil {
			*total = join(*total, value)
			continue
		}
		values[key] = &value
		total := &dto.Metric{Label: labels}
		if m.Counter != nil {
			total.Counter = &dto.Counter{Value: &value}
		} else {
			total.Gauge = &dto.Gauge{Value: &value}
		}
		totals = append(totals, total)
	}
	return totals
}
