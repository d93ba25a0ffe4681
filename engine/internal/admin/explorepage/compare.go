package explorepage

import (
	"cmp"
	"context"
	"math"
	"strings"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

const shownDifferences = 10

// comparison is the data of "What differs". Result is nil if the comparison has failed.
type comparison struct {
	Result *explore.Comparison
	// Selection describes the selected spans, as in "that failed". At is the moment as a user types it, or "".
	Selection, At string
}

func (v *view) loadComparison(ctx context.Context) error {
	scope, c := v.Scope(), &comparison{}
	v.Title, v.Data = "What differs in "+cmp.Or(scope.Operation, scope.Service, "all services"), c
	r := explore.CompareRequest{Service: scope.Service, Operation: scope.Operation, Range: v.Range,
		Limit: shownDifferences}
	conditions, words, err := v.conditions(ctx)
	if err != nil {
		return err
	}
	if query := v.Get("q"); query != "" {
		r.Query, words = query, []string{"that match " + query}
	} else if len(conditions) > 0 {
		r.Query = explore.Scope{}.Filter(conditions...)
	}
	if v.Get("at") != "" {
		r.At, err = v.moment("at", "")
		if err != nil {
			return err
		}
		v.set("at", unix(r.At), "from", unix(v.Start), "to", unix(v.End)) // a moving range would lose the moment
		c.At = v.Clock(r.At)
		words = append(words, "from "+c.At+" on")
	}
	if v.Get("exact") != "" {
		r.MaxSpans = math.MaxInt64
	}
	r.Interim = func(first *explore.Comparison) {
		c.Result, c.Selection, v.Missing = first, cmp.Or(strings.Join(words, " and "), "that are slow"), first.Missing
		v.showInterim()
	}
	if len(words) > 0 {
		c.Result, err = explore.Compare(ctx, v.placed(), r)
	} else {
		c.Result, words, err = v.compareSlowest(ctx, r)
	}
	if err != nil {
		return err
	}
	// A drag over the slow cells of an incident can select every span of its time. The earlier spans are then the others.
	earlier := v.Get("earlier")
	v.set("earlier", "")
	if earlier != "" && c.Result.Spans.Others == 0 {
		v.set("from", earlier)
		v.Start, err = v.moment("from", "")
		if err != nil {
			return err
		}
		return v.loadComparison(ctx)
	}
	c.Selection, v.Queries, v.Missing = strings.Join(words, " and "), []string{c.Result.Query}, c.Result.Missing
	return nil
}

// compareSlowest selects about the slowest twentieth of the spans, and puts its bound into the address.
func (v *view) compareSlowest(ctx context.Context, r explore.CompareRequest) (*explore.Comparison, []string, error) {
	p95, err := explore.Quantile(ctx, v.placed(), v.Scope(), 0.95, v.Range)
	if err != nil {
		return nil, nil, err
	}
	result, _, err := explore.CompareSlow(ctx, v.placed(), r, p95)
	if err != nil {
		return nil, nil, err
	}
	v.set("slower", result.SlowerThan.String())
	_, words, err := v.conditions(ctx)
	return result, words, err
}

// conditions returns the TraceQL and the words for the parameters failed, slower and faster.
func (v *view) conditions(ctx context.Context) (conditions, words []string, _ error) {
	if v.Get("failed") != "" {
		conditions = append(conditions, explore.FailedIn(ctx, v.placed(), v.Range))
		words = append(words, "that failed")
	}
	for _, bound := range []struct{ name, operator, words string }{
		{"slower", ">", "that took more than "},
		{"faster", "<=", "that took at most "},
	} {
		text := strings.ReplaceAll(v.Get(bound.name), " ", "")
		if text == "" {
			continue
		}
		d, err := humanize.ParseDuration(text)
		if err != nil || d < 0 {
			return nil, nil, invalid("%q is not a duration. Use a form such as 800ms or 1.5s.", text)
		}
		conditions, words = append(conditions, explore.DurationIs(bound.operator, d)), append(words, bound.words+text)
	}
	return conditions, words, nil
}
