package explorepage

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"net/url"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// overview is the data of the services, of one service, or of one operation.
type overview struct {
	*explore.Overview
	Charts  []*chart
	Heatmap *chart
	Lines   []overviewLine
}

// overviewLine is a service or an operation, with its small charts and its links.
type overviewLine struct {
	explore.Service
	RateChart, ErrorChart, P95Chart string
	Link, CauseLink                 string
}

func (v *view) loadOverview(ctx context.Context) error {
	scope := v.Scope()
	v.Title = cmp.Or(scope.Operation, scope.Service, "Services")
	found, err := explore.Survey(ctx, v.placed(), explore.SurveyRequest{Scope: scope, Range: v.Range, Now: v.now,
		Interim: func(counts *explore.Overview) {
			v.setOverview(counts)
			v.showInterim()
		}})
	if err == nil {
		v.setOverview(found)
	}
	return err
}

func (v *view) setOverview(found *explore.Overview) {
	o := &overview{Overview: found}
	v.Data, v.Queries, v.Missing, v.Mixed = o, found.Queries, found.Missing, found.Mixed
	if len(found.Rows) == 0 {
		v.Queries, v.Refreshes = nil, v.Get("to") == ""
		return
	}
	axis := newTimeAxis(found.Coverage, found.Step, v.address)
	o.Charts = v.overviewCharts(found, axis)
	o.Heatmap = axis.heatmap(found.Buckets)
	if o.Heatmap != nil {
		o.Heatmap.Selects, o.Heatmap.Link = "durations", v.To("compare")
	}
	axis = newTimeAxis(found.Coverage, found.RowStep, v.address)
	if axis.from < found.Start.Unix() && axis.steps > 1 { // a step that the range cuts would look like a dip
		axis.from, axis.steps = axis.from+axis.step, axis.steps-1
	}
	for _, row := range found.Rows {
		o.Lines = append(o.Lines, v.overviewLine(row, axis))
	}
}

func (v *view) overviewCharts(o *explore.Overview, axis timeAxis) []*chart {
	rate := axis.chart("Rate", perSecond, plot{Class: "rate", points: o.Rate, bars: true})
	rate.Figure, rate.Selects, rate.Link = humanize.Rate(o.Total.Rate), "moment", v.To("compare")
	failed := axis.chart("Errors", perSecond, plot{Class: "failed", points: o.ErrorRate, bars: true})
	failed.Figure = percent(share(o.Total.Errors, o.Total.Spans)) + " failed"
	failed.Selects, failed.Link = "range", v.To("compare", "failed", "1")
	slow := axis.chart("Duration", seconds, plot{Name: "p95", Class: "c1", points: o.P95},
		plot{Name: "p50", Class: "c0", points: o.P50})
	slow.Figure, slow.Selects, slow.Link = "p95 "+tracetree.FormatDuration(o.Total.P95), "moment", v.To("compare")
	if o.P95 == nil {
		slow.Figure, slow.YTicks = "…", nil
	}
	return []*chart{rate, failed, slow}
}

func (v *view) overviewLine(row explore.Service, axis timeAxis) overviewLine {
	key := "service"
	if v.Scope().Service != "" {
		key = "operation"
	}
	line := overviewLine{Service: row, Link: v.To("overview", key, row.Name),
		CauseLink: v.To("compare", key, row.Name), RateChart: axis.sparkline(row.SpansOverTime),
		ErrorChart: axis.sparkline(row.ErrorsOverTime), P95Chart: axis.sparkline(row.P95OverTime)}
	if row.Worse != nil && row.Worse.Failing {
		line.CauseLink = v.To("compare", key, row.Name, "failed", "1")
	}
	return line
}

// Endpoints returns the receivers as a sender names them. One that listens on all interfaces gets the host of the page.
func (v *view) Endpoints() []Receiver {
	all := v.Receivers()
	for i, r := range all {
		if at, err := netip.ParseAddrPort(r.Address); err == nil && at.Addr().IsUnspecified() {
			_, port, _ := net.SplitHostPort(r.Address)
			all[i].Address = net.JoinHostPort((&url.URL{Host: v.host}).Hostname(), port)
		}
	}
	return all
}
