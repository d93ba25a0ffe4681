package explorepage

import (
	"context"

	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// origins is the data of the origins and of the map. The overview loads the former after it is shown.
type origins struct {
	*explore.Origins
	// First is nil if nothing is to be shown, and Others are the further origins.
	First  *finding
	Others []finding
	Note   string
	// Near and Drawing are only set for the map.
	Near    *explore.Neighbourhood
	Drawing *drawing
}

// finding is an origin with its links. A link is "" if there is nothing to show.
type finding struct {
	explore.Finding
	Proof                                                      string
	ServiceLink, InsideLink, BeforeLink, AfterLink, ChangeLink string
	IsIncident                                                 bool
}

func (v *view) findOrigins(ctx context.Context) (_ *origins, err error) {
	r := explore.WhyRequest{Range: v.Range, Service: v.Get("service"), Now: v.now}
	if v.Get("at") != "" {
		r.At, err = v.moment("at", "")
		if err != nil {
			return nil, err
		}
	}
	found, err := explore.Why(ctx, v.placed(), r)
	if err != nil {
		return nil, err
	}
	o := &origins{Origins: found, Note: found.Remark(v.Clock)}
	for _, f := range found.Shown() {
		o.Others = append(o.Others, v.finding(f, len(found.Items) > 0))
	}
	if len(o.Others) > 0 {
		o.First, o.Others = &o.Others[0], o.Others[1:]
	}
	v.Data, v.Missing, v.Mixed = o, found.Missing, found.Mixed
	return o, nil
}

func (v *view) loadOrigin(ctx context.Context) error {
	v.Title = "Origin"
	_, err := v.findOrigins(ctx)
	return err
}

func (v *view) loadMap(ctx context.Context) error {
	v.Title = "Map"
	o, err := v.findOrigins(ctx)
	if err == nil {
		o.Near = o.Neighbourhood(v.Get("service"), mappedServices)
		o.Drawing = draw(o.Near.Map)
	}
	return err
}

func (v *view) finding(f explore.Finding, isIncident bool) finding {
	out := finding{Finding: f, Proof: f.Evidence(v.Clock), IsIncident: isIncident,
		ServiceLink: v.To("overview", "service", f.Service, "operation", "")}
	if f.Outside { // it has no spans of its own
		out.ServiceLink = v.To("map", "service", "", "operation", "")
	}
	if f.Before.TraceID != "" {
		out.BeforeLink = v.To("trace", "id", f.Before.TraceID, "span", f.Before.SpanID)
	}
	if f.After.TraceID == "" {
		return out
	}
	out.AfterLink = v.To("trace", "id", f.After.TraceID, "span", f.After.SpanID)
	out.ChangeLink = v.To("diff", "id", f.After.TraceID, "other", f.Before.TraceID)
	c := explore.Inside(&f, v.Range)
	selection := [2]string{"slower", f.Spans.SlowerThan.String()}
	if f.Spans.Failed {
		selection = [2]string{"failed", "1"}
	} else if !c.At.IsZero() {
		selection = [2]string{"at", unix(c.At)}
	}
	out.InsideLink = v.To("compare", "service", c.Service, "operation", c.Operation, selection[0], selection[1])
	return out
}
