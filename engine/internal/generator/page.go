package generator

import (
	"fmt"
	"io"
	"net/http"
	"text/tabwriter"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"
)

// scrapeAge is the age up to which a collection serves another scrape.
const scrapeAge = time.Second

// ServeHTTP shows the generated series to Prometheus, those of one tenant when the query names it (?tenant=…).
func (g *Generator) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	only := r.URL.Query().Get("tenant")
	gather := func() ([]*dto.MetricFamily, error) {
		return g.scrapers.scrape(r, only, func() ([]*dto.MetricFamily, error) { return g.gather(only) })
	}
	promhttp.HandlerFor(prometheus.GathererFunc(gather), promhttp.HandlerOpts{EnableOpenMetrics: true}).ServeHTTP(w, r)
}

// gather merges the series of tenants. With several tenants, each series has a label that names its own.
func (g *Generator) gather(only string) ([]*dto.MetricFamily, error) {
	var out []*dto.MetricFamily
	byName := map[string]*dto.MetricFamily{}
	for _, i := range g.instances() {
		if only != "" && only != i.tenant {
			continue
		}
		families, err := i.recent()
		if err != nil {
			return nil, err
		}
		for _, f := range families {
			if g.cfg.MultiTenant {
				f = labelled(f, i.tenant)
			}
			if have := byName[f.GetName()]; have != nil {
				have.Metric = append(have.Metric, f.Metric...)
				continue
			}
			copied := &dto.MetricFamily{Name: f.Name, Help: f.Help, Type: f.Type, Metric: f.Metric[:len(f.Metric):len(f.Metric)]}
			byName[f.GetName()] = copied
			out = append(out, copied)
		}
	}
	return out, nil
}

// recent returns the last collection, or a new one when that is too old. It reads the saved counters, because a copy in
// memory would be several times as large as the series themselves.
func (i *instance) recent() ([]*dto.MetricFamily, error) {
	i.collecting.Lock()
	age := time.Since(i.collected)
	i.collecting.Unlock()
	if age >= scrapeAge {
		if err := i.collect(time.Now(), false); err != nil {
			return nil, err
		}
	}
	i.collecting.Lock()
	defer i.collecting.Unlock()
	if i.disabled {
		return nil, nil
	}
	saved, err := readFamilies(i.g.savedPath(i.tenant))
	_, families := takePositions(saved)
	return families, err
}

// labelled returns a copy of f whose series name their tenant.
func labelled(f *dto.MetricFamily, tenantID string) *dto.MetricFamily {
	label := &dto.LabelPair{Name: proto.String("tenant"), Value: proto.String(tenantID)}
	out := &dto.MetricFamily{Name: f.Name, Help: f.Help, Type: f.Type}
	for _, m := range f.Metric {
		labels := []*dto.LabelPair{label}
		for _, l := range m.Label {
			if l.GetName() != "tenant" {
				labels = append(labels, l)
			}
		}
		out.Metric = append(out.Metric, &dto.Metric{Label: labels, Counter: m.Counter, Gauge: m.Gauge, Histogram: m.Histogram})
	}
	return out
}

// WriteStatus lists the tenants that shows accepts, with their series, and the labels with the most values.
func (g *Generator) WriteStatus(w io.Writer, shows func(tenantID string) bool) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "TENANT\tSERIES\tLIMIT\tLABEL SETS\tOVERFLOW\tLABELS WITH MOST VALUES")
	for _, i := range g.instances() {
		if !shows(i.tenant) {
			continue
		}
		i.mu.Lock()
		s, limit := i.registry.Stats(), i.limits.MaxActiveSeries
		i.mu.Unlock()
		labels := ""
		for k, l := range s.Labels {
			if k == 3 {
				break
			}
			if k > 0 {
				labels += ", "
			}
			labels += fmt.Sprintf("%s (%d)", l.Name, l.Values)
		}
		most := "none"
		if limit > 0 {
			most = fmt.Sprint(limit)
		}
		fmt.Fprintf(t, "%s\t%d\t%s\t%d\t%d\t%s\n", i.tenant, s.Series, most, s.Entities, s.Limited, labels)
	}
	t.Flush() //nolint:errcheck // the client is gone
}
