package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// CompareRequest names the two sides of a comparison.
type CompareRequest struct {
	// Query is a condition in braces. The spans that meet it are compared with all others.
	Query string
	// Service and Operation, the name of spans, limit both sides, unless they are "".
	Service, Operation string
	// At, unless it is zero, compares the spans that meet Query from this moment on with those that met it before.
	// It is rounded down to a second.
	At time.Time
	Range
	// Limit is the largest number of differences.
	Limit int
	// MaxSpans is the number of the tenant's spans above which a long range is compared in parts; 0 is the default.
	MaxSpans int64
	// Interim, unless it is nil, receives the comparison before events and descendants are added.
	Interim func(*Comparison)
}

// Comparison lists the differences between the selected spans and the others.
type Comparison struct {
	// Query is the compare() that the ranking starts from.
	Query string `json:"query"`
	Coverage
	// Parts are set if only these parts of a long range were compared. All counts are then theirs.
	Parts []Range `json:"parts,omitempty"`
	Spans Counts  `json:"spans"`
	// Attributes is the number of compared attributes.
	Attributes int `json:"attributes"`
	// Differences lists the best first. It is empty if nothing stands out.
	Differences []Difference `json:"differences"`
	// More is true if further differences may stand out.
	More bool `json:"more"`
	// SlowerThan is the bound that [CompareSlow] has chosen.
	SlowerThan time.Duration `json:"-"`
}

// Difference is a condition that is clearly more common among the selected spans.
type Difference struct {
	// Condition is TraceQL. Terms are its parts: one, the ends of a range, or two that only matter together.
	Condition string `json:"condition"`
	Terms     []Term `json:"terms"`
	// Descendant is true if a span below the compared one meets the terms. Condition then begins with >>.
	Descendant bool `json:"descendant,omitempty"`
	// Same lists other conditions that exactly the same spans meet.
	Same []string `json:"same,omitempty"`
	// Spans counts those that meet the condition. The shares, from 0 to 1, are those of all spans of each side.
	Spans         Counts  `json:"spans"`
	SelectedShare float64 `json:"selectedShare"`
	OthersShare   float64 `json:"othersShare"`
	// Score is the statistic of the G-test.
	Score float64 `json:"score"`
	// Query finds the selected spans that meet the condition. With a moment, it also finds those before it.
	Query string `json:"query"`
}

// Term is a condition on one attribute, in TraceQL.
type Term struct {
	Attribute string `json:"attribute"`
	Operator  string `json:"operator"`
	Value     string `json:"value"`
}

// comparer computes one comparison.
type comparer struct {
	*session
	service, within, selection string // conditions; the first two limit both sides
	at                         time.Time
	repeated                   map[string]bool // attributes that only repeat the selection
	filtered                   map[string]bool // attributes of within
	parts                      []Range         // that are compared
	root                       *table
	test                       test
}

// Compare ranks what sets some spans apart from the others.
//
// One compare() of the server proposes the most frequent values of the selection, and samples propose bounds for
// numbers. The best proposals are then counted exactly, and a compare() of their own shows which other attributes go
// with them. A proposal whose counts are not exact is never returned.
func Compare(ctx context.Context, api API, r CompareRequest) (*Comparison, error) {
	c, err := newComparer(api, r)
	if err != nil {
		return nil, err
	}
	parts, err := c.chooseParts(ctx, cmp.Or(r.MaxSpans, defaultMaxSpans))
	if err != nil {
		return nil, err
	}
	c.parts = parts
	if parts == nil {
		c.parts = Range{c.start, c.end}.days()
	}
	c.root, err = c.table(ctx, "")
	if err != nil {
		return nil, err
	}
	result := &Comparison{Query: tracetree.Line(c.shown(c.tableQuery(""))), Spans: c.root.all,
		Differences: []Difference{}, Parts: parts}
	if c.root.all.Selected > 0 && c.root.all.Others > 0 {
		candidates, err := c.propose(ctx)
		if err != nil {
			return nil, err
		}
		candidates, result.More, err = c.verify(ctx, candidates, r.Limit)
		if err != nil {
			return nil, err
		}
		result.Differences, err = c.explain(ctx, candidates, func(first []Difference) {
			if r.Interim != nil && len(first) > 0 {
				r.Interim(&Comparison{Query: result.Query, Coverage: c.coverage(), Parts: parts, Spans: result.Spans,
					Attributes: c.test.attributes, Differences: first[:min(len(first), r.Limit)], More: true})
			}
		})
		if err != nil {
			return nil, err
		}
		result.Attributes = c.test.attributes
	}
	if len(result.Differences) > r.Limit {
		result.Differences, result.More = result.Differences[:r.Limit], true
	}
	result.Coverage = c.coverage()
	return result, nil
}

// explain returns the rows of some candidates, and those of events and descendants.
//
// A status code separates failed spans perfectly and explains nothing, so such rows come last. The exception does
// so too, but says what went wrong: only conditions that explain the selection well, such as a pod, precede it.
func (c *comparer) explain(
	ctx context.Context, candidates []*candidate, interim func([]Difference),
) ([]Difference, error) {
	var causes, outcomes []*candidate
	for _, x := range candidates {
		if isOutcome(c.difference(x.counts, x)) {
			outcomes = append(outcomes, x)
		} else {
			causes = append(causes, x)
		}
	}
	own := c.rank(causes)
	interim(own)
	related, err := c.related(ctx, own)
	var exceptions []Difference
	if err == nil && (c.repeated["status"] || len(outcomes) > 0) {
		exceptions, err = c.exceptions(ctx)
	}
	if len(exceptions) > 0 {
		related = slices.DeleteFunc(related, func(d Difference) bool { return strings.Contains(d.Condition, "exception") })
	}
	rows, at := byScore(append(own, related...)), 0
	precedes := func(d Difference) bool { return !d.Descendant && d.Score >= wellExplained*exceptions[0].Score }
	for len(exceptions) > 0 && at < len(rows) && precedes(rows[at]) {
		at++
	}
	return append(slices.Insert(rows, at, exceptions...), c.rank(outcomes)...), err
}

func newComparer(api API, r CompareRequest) (*comparer, error) {
	condition, attributes, err := parseFilter(r.Query)
	if err != nil {
		return nil, err
	}
	scope := Scope{Service: r.Service, Operation: r.Operation}
	c := &comparer{session: newSession(api, r.Range), service: scope.condition(), at: r.At.Truncate(time.Second).UTC()}
	switch {
	case r.At.IsZero() && condition == "":
		return nil, invalid("nothing to compare: select spans with a query such as { status = error }, or name a moment")
	case r.At.IsZero():
		c.selection, c.repeated = condition, attributes
		if attributes["status"] {
			c.repeated["statusMessage"] = true
		}
	default:
		c.within, c.filtered = condition, attributes
	}
	return c, c.checkMoment(c.at)
}

// propose returns the conditions that stand out, some of them by estimated counts.
func (c *comparer) propose(ctx context.Context) ([]*candidate, error) {
	var all []*candidate
	var sampled, sampledNames []string // numeric attributes with too many values for the table
	for key, col := range c.root.columns {
		if col.attr == nil || c.repeated[col.attr.String()] {
			continue
		}
		c.test.attributes++
		all = append(all, candidatesOf(c.root, key)...)
		if !col.isComplete() && len(col.numbers()) > 0 {
			sampled, sampledNames = append(sampled, key), append(sampledNames, col.attr.String())
		} else if bound := bestThreshold(key, col, c.root.all); bound != nil {
			bound.exact, bound.choices = true, col.choices()
			all = append(all, bound)
		}
	}
	slices.Sort(sampledNames)
	selected, others, err := c.sampleSides(ctx, sampledNames)
	if err != nil {
		return nil, err
	}
	c.test.clustering = selected.clustering
	for _, key := range sampled {
		col, spans := c.root.columns[key], Counts{selected.spans, others.spans}
		if bound := bestThreshold(key, sampledColumn(col.attr, selected, others), spans); bound != nil {
			a, b := bound.counts.shares(spans)
			bound.counts = Counts{int64(a * float64(c.root.all.Selected)), int64(b * float64(c.root.all.Others))}
			bound.choices = spans.sum()
			all = append(all, bound)
		}
	}
	return slices.DeleteFunc(all, c.isWeak), nil
}

// sampleSides samples the selection and, for numeric attributes, the others. Without a moment, all spans stand in for
// the others, because the negation of a condition does not match spans that lack its attributes.
func (c *comparer) sampleSides(ctx context.Context, attrs []string) (selected, others *sample, err error) {
	selectedFrom, othersTo := c.start, c.end
	if !c.at.IsZero() {
		selectedFrom, othersTo = c.at, c.at
	}
	if selected, err = c.sample(ctx, c.selection, selectedFrom, c.end, attrs); err != nil || len(attrs) == 0 {
		return selected, nil, err
	}
	others, err = c.sample(ctx, "", c.start, othersTo, attrs)
	return selected, others, err
}

func (c *comparer) isWeak(x *candidate) bool {
	return !c.test.standsOut(x.counts, c.root.all, x.choices) || c.isIncidental(x)
}
