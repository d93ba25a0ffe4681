package explore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/topology"
)

const (
	// ListedOperations is the usual bound of a list of operations.
	ListedOperations = 200
	// mostFamilies bounds the folded operations of a list, because each of them takes queries of its own.
	mostFamilies = 12
)

// countOperations measures the spans of a service by operation. Names that only differ in an ID become one row.
//
// Percentiles cannot be added up, so the server has to join such names: each family is measured apart with a regular
// expression, and is left out of the queries for the other names. The server's limit of series may have cut the first
// count, so what that count lacks only matters if it is the final one.
func (s *session) countOperations(
	ctx context.Context, service, hint string, step time.Duration,
) (*measurement, error) {
	scope, first := Scope{Service: service}, newSession(s.api, Range{s.start, s.end})
	m := first.measurement(scope.Filter(), "name", hint, step)
	if err := m.count(ctx); err != nil {
		return nil, err
	}
	sizes := topology.Families(slices.Collect(maps.Keys(m.rows)))
	if len(sizes) == 0 {
		s.miss(first.missing...)
		m.session = s
		return m, nil
	}
	names := slices.SortedFunc(maps.Keys(sizes), func(a, b string) int {
		return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b))
	})
	var families []*measurement
	var patterns []string
	var isNew string // excludes the families so far, because a span counts once even if two patterns match it
	for _, name := range names[:min(len(names), mostFamilies)] {
		family := s.measurement(Scope{service, name}.Filter(isNew), serviceAttribute, hint, step)
		family.name = name
		families, patterns = append(families, family), append(patterns, topology.Pattern(name))
		isNew = "name !~ " + strconv.Quote(strings.Join(patterns, "|"))
	}
	m = s.measurement(scope.Filter(isNew), "name", hint, step)
	m.families = families
	return m, inParallel(ctx, m.parts(), func(ctx context.Context, part *measurement) error { return part.count(ctx) })
}

// parts returns the measurement and its families.
func (m *measurement) parts() []*measurement { return append([]*measurement{m}, m.families...) }

// Omission describes the rows that a list leaves out.
type Omission struct {
	Rows   int   `json:"rows"`
	Spans  int64 `json:"spans"`
	Errors int64 `json:"errors"`
}

// String describes the rows, as in "800 more operations with 912 spans and 0 errors".
func (o *Omission) String() string {
	return fmt.Sprintf("%s with %s and %s", humanize.Count(o.Rows, "more operation"), humanize.Count(int(o.Spans), "span"),
		humanize.Count(int(o.Errors), "error"))
}

// firstRows returns up to limit rows, and what the others add up to; nil if there are no others.
func firstRows(rows []Service, limit int) ([]Service, *Omission) {
	if len(rows) <= limit {
		return rows, nil
	}
	o := &Omission{Rows: len(rows) - limit}
	for _, row := range rows[limit:] {
		o.Spans, o.Errors = o.Spans+row.Spans, o.Errors+row.Errors
	}
	return rows[:limit], o
}

// KeepFirst bounds a list of operations. The rows that got worse, have errors or are busiest stay.
func (l *ServiceList) KeepFirst(limit int) { l.Rows, l.Omitted = firstRows(l.Rows, limit) }
