package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// The parts of a [Coverage].
type (
	// Place limits results to an environment, a namespace, or both.
	Place = topology.Place
	// Mix lists the environments or namespaces that a result has added up.
	Mix = topology.Mix
)

// placedAPI tells a session to limit all its queries.
type placedAPI struct {
	API
	place Place
}

// In returns an API with which the functions of this package only count the spans of a place. Traces stay whole.
func In(api API, place Place) API {
	if place == (Place{}) {
		return api
	}
	return placedAPI{api, place}
}

// placeOf returns the place that was given to [In].
func placeOf(api API) Place {
	placed, _ := api.(placedAPI)
	return placed.place
}

// WithPlace is [WithService] for a place.
func WithPlace(query string, place Place) (string, error) {
	if place == (Place{}) {
		return query, nil
	}
	q, err := parse(query)
	if err != nil {
		return "", err
	}
	for _, is := range []traceql.Field{anyResourceIs(topology.NamespaceKeys, place.Namespace),
		anyResourceIs(topology.EnvironmentKeys, place.Environment)} {
		if is != nil {
			limitQuery(q, is)
		}
	}
	return q.String(), nil
}

// anyResourceIs returns the condition that one of some resource attributes has a value; nil without a value.
func anyResourceIs(keys []string, value string) (condition traceql.Field) {
	if value == "" {
		return nil
	}
	for _, key := range keys {
		is := &traceql.Binary{Op: traceql.OpEq, Left: &traceql.Attr{Scope: traceql.ScopeResource, Name: key},
			Right: &traceql.Lit{Value: traceql.Static{Type: traceql.TypeString, Str: value}}}
		if condition == nil {
			condition = is
		} else {
			condition = &traceql.Binary{Op: traceql.OpOr, Left: condition, Right: is}
		}
	}
	return condition
}

// shown returns a query of this package as the server gets it, so that a user who copies it gets the same result.
func (s *session) shown(query string) string {
	limited, _ := WithPlace(query, s.place) // the query itself fails with this error
	return cmp.Or(limited, query)
}

// findMix records whether a scope has several deployments. No summary has these attributes, so it only reads the
// hour before a moment. If a server refuses that, the figures are still complete, so the result is not partial.
func (s *session) findMix(ctx context.Context, scope Scope, last time.Time) {
	var by []string
	for _, key := range slices.Concat(topology.EnvironmentKeys, topology.NamespaceKeys) {
		by = append(by, "resource."+key)
	}
	within := Range{last.Add(-time.Hour), last}.within(Range{s.start, s.end})
	query := scope.Filter() + " | count_over_time() by (" + strings.Join(append(by, serviceAttribute), ", ") + ")"
	found, _ := newSession(s.api, within).series(ctx, query, 0)
	deployments := map[topology.Deployment]bool{}
	for _, series := range found {
		resource := map[string]any{}
		for key, value := range series.Labels {
			if value != missingValue.Str && total(series.Points) > 0 {
				resource[strings.TrimPrefix(key, "resource.")] = value
			}
		}
		d := topology.Deployment{Service: series.Labels[serviceAttribute], Place: topology.InstanceOf(resource).Place}
		deployments[d] = true
	}
	s.mixed.Store(topology.MixOf(deployments))
}

// mixTask returns the task that runs [session.findMix] for the counted rows.
func (m *measurement) mixTask(scope Scope) task {
	last := m.start
	for _, row := range m.sorted(time.Second) {
		for _, p := range row.SpansOverTime {
			if p.Value > 0 && p.Time.After(last) {
				last = p.Time
			}
		}
	}
	return func(ctx context.Context) error {
		if last.After(m.start) {
			m.findMix(ctx, scope, Range{End: last}.within(Range{End: m.end}).End)
		}
		return nil
	}
}
