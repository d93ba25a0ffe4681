package explore

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

const (
	// Events and descendants take further queries. They are compared only if the best row removes less than
	// wellExplained of the entropy of the selection.
	wellExplained = 0.5
	// These limit the attributes of events, their names, and the proposals that are counted.
	eventAttributes, eventNames, relatedProposals = 10, 10, 5
)

// related returns rows for the events and the descendants of the spans, which compare() does not list.
//
// Both are often effects, such as a call that has failed too. So if the attributes of the spans themselves have rows,
// only the best one is returned, and none for a condition that they have too.
func (c *comparer) related(ctx context.Context, own []Difference) ([]Difference, error) {
	if len(own) > 0 && own[0].Score >= wellExplained*2*entropy(c.root.all) {
		return nil, nil
	}
	events, err := c.proposeEvents(ctx)
	if err != nil {
		return nil, err
	}
	below, err := c.proposeDescendants(ctx)
	if err != nil {
		return nil, err
	}
	all, err := c.count(ctx, append(events, below...))
	var rows []Difference
	for _, x := range all {
		row := c.difference(x.counts, x)
		inherited := slices.ContainsFunc(own, func(d Difference) bool { return d.Condition == x.String() })
		if !inherited && !(c.repeated["status"] && isOutcome(row)) && (len(own) == 0 || len(rows) == 0) {
			rows = append(rows, row)
		}
	}
	return rows, err
}

// count returns the candidates that stand out by exact counts, the best first.
func (c *comparer) count(ctx context.Context, all []*candidate) ([]*candidate, error) {
	err := inParallel(ctx, all, func(ctx context.Context, x *candidate) error {
		col, err := c.countBy(ctx, "", func(selection string) string { return c.spansWith(selection, x) })
		x.counts = col.counted
		return err
	})
	all = slices.DeleteFunc(all, c.isWeak)
	c.sort(all)
	return all, err
}

// exceptions returns a row for the type of exception that stands out most, if any does.
func (c *comparer) exceptions(ctx context.Context) ([]Difference, error) {
	proposals, err := c.proposeValues(ctx, attributeOf("event.exception.type"))
	if err == nil {
		proposals, err = c.count(ctx, bestProposals(proposals)[:min(len(proposals), 1)])
	}
	if err != nil || len(proposals) == 0 {
		return nil, err
	}
	return []Difference{c.difference(proposals[0].counts, proposals[0])}, nil
}

// proposeValues returns the values of an attribute of events that may stand out.
func (c *comparer) proposeValues(ctx context.Context, a *traceql.Attr) ([]*candidate, error) {
	col, err := c.countBy(ctx, " by ("+a.String()+")", func(selection string) string {
		return filter(c.service, c.within, selection, a.String()+" != nil")
	})
	col.attr = a
	return c.significantValues(col, c.root.all), err
}

// spansWith returns the query for the spans that meet a selection and the condition of a candidate.
func (c *comparer) spansWith(selection string, x *candidate) string {
	if x.below {
		return filter(x.String()) + " << " + filter(c.service, c.within, selection)
	}
	return filter(c.service, c.within, selection, x.String())
}

// proposeEvents returns the names of the events of the selection, and the best values of their attributes.
func (c *comparer) proposeEvents(ctx context.Context) ([]*candidate, error) {
	var keys []string
	names, err := c.tagsOfSelection(ctx, "tag/event:name/values", "limit", strconv.Itoa(eventNames+1))
	if err == nil && len(names) > 0 {
		keys, err = c.tagsOfSelection(ctx, "tags", "scope", "event")
	}
	if err != nil {
		return nil, err
	}
	isEffect := func(name string) bool { return c.repeated["status"] && strings.HasPrefix(name, "exception") }
	var attrs []*traceql.Attr
	for _, name := range keys {
		if a := attributeOf("event." + name); a != nil && !isEffect(name) && len(attrs) < eventAttributes {
			attrs = append(attrs, a)
		}
	}
	var named, proposals []*candidate
	if name := attributeOf("event:name"); len(names) > eventNames {
		attrs = append(attrs, name) // groups only see the first event of a span
	} else if !c.repeated[name.String()] {
		for _, v := range names {
			if value := (traceql.Static{Type: traceql.TypeString, Str: v}); !isEffect(v) {
				named = append(named, &candidate{attr: name, op: traceql.OpEq, value: value, choices: eventNames})
			}
		}
	}
	var mu sync.Mutex
	c.test.attributes += len(attrs) + min(len(named), 1)
	err = inParallel(ctx, attrs, func(ctx context.Context, a *traceql.Attr) error {
		values, err := c.proposeValues(ctx, a)
		mu.Lock()
		defer mu.Unlock()
		proposals = append(proposals, values...)
		return err
	})
	named = slices.DeleteFunc(named, func(x *candidate) bool { return !x.canQuery() })
	return append(named, bestProposals(proposals)...), err
}

// tagsOfSelection returns the sorted names or values that an endpoint for tags lists for the selected spans.
func (c *comparer) tagsOfSelection(ctx context.Context, endpoint, param, value string) ([]string, error) {
	parts, err := inParts(ctx, c, Range{c.start, c.end}, func(ctx context.Context, part Range) (all []string, _ error) {
		var found wireTags
		params := url.Values{"q": {filter(c.service, c.within, c.selection)}, param: {value}}
		err := c.get(ctx, "/api/v2/search/"+endpoint, part.addTo(params), &found)
		for _, scope := range found.Scopes {
			all = append(all, scope.Tags...)
		}
		for _, v := range found.TagValues {
			all = append(all, v.Value)
		}
		return all, err
	})
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(parts...)))), err
}

// proposeDescendants returns the values that are most clearly more common below the selected spans. Without a service
// or an operation it returns none, because the descendants are then among the compared spans.
func (c *comparer) proposeDescendants(ctx context.Context) ([]*candidate, error) {
	if c.service == "" {
		return nil, nil
	}
	// These are the most expensive queries, and only propose. So one part will do, unless the sides are apart in time.
	in := *c
	if c.at.IsZero() {
		in.parts = c.parts[c.root.richest:][:1]
	}
	below := func(selection string, from time.Time) (*table, error) {
		return in.tableFrom(ctx, filter(c.service, c.within, selection)+" >> { true } | compare({ true }, 50)", from)
	}
	selected, err := below(c.selection, cmp.Or(c.at, c.start))
	if err != nil || len(selected.columns) == 0 {
		return nil, err
	}
	both, err := below("", c.start)
	if err != nil {
		return nil, err
	}
	sides := func(selected, both Counts) Counts {
		return Counts{selected.Selected, max(both.Selected-selected.Selected, 0)}
	}
	c.test.attributes += len(selected.columns)
	var proposals []*candidate
	for key, col := range selected.columns {
		whole := cmp.Or(both.columns[key], &column{})
		for v, n := range col.values {
			col.values[v] = sides(n, whole.values[v])
		}
		proposals = append(proposals, c.significantValues(col, sides(selected.spans(), both.spans()))...)
	}
	for _, x := range proposals {
		x.below = true
	}
	return bestProposals(proposals), nil
}

// significantValues returns a candidate for each value whose estimated counts chance does not explain.
func (c *comparer) significantValues(col *column, all Counts) (found []*candidate) {
	if col.attr == nil || c.repeated[col.attr.String()] {
		return nil
	}
	for v, n := range col.values {
		x := &candidate{attr: col.attr, op: traceql.OpEq, value: v, choices: col.choices(), promise: gStatistic(n, all)}
		if x.isValue() && v != missingValue && x.promise > c.test.needed(x.choices) && x.canQuery() {
			found = append(found, x)
		}
	}
	return found
}

func bestProposals(all []*candidate) []*candidate {
	slices.SortFunc(all, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(b.promise, a.promise), cmp.Compare(a.String(), b.String()))
	})
	return all[:min(len(all), relatedProposals)]
}
