package explore

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

const (
	// verifyRounds limits the rounds of queries in each step of a verification.
	verifyRounds = 4
	// inspectedRows is the number of rows that are searched for pairs.
	inspectedRows = 5
)

// verify returns the candidates that stand out by exact counts, the best first, and whether it has left some out.
//
// A count reads one attribute where a table reads all. So the order is settled by counts, and only then do the first
// rows get their tables.
func (c *comparer) verify(ctx context.Context, all []*candidate, limit int) (_ []*candidate, more bool, _ error) {
	rows := max(limit, inspectedRows)
	all = slices.DeleteFunc(all, func(x *candidate) bool { return !x.exact && !x.canQuery() })
	all, err := c.countLeading(ctx, all, rows)
	if err != nil {
		return nil, false, err
	}
	proposed := len(all)
	all = slices.DeleteFunc(all, func(x *candidate) bool { return !x.exact })
	return all, len(all) < proposed, c.inspectLeading(ctx, all, rows)
}

// countLeading sorts candidates, makes the counts of the first rows exact, and drops those that turn out to be weak.
// It works in rounds, because an estimate that was too high makes room for the next one.
func (c *comparer) countLeading(ctx context.Context, all []*candidate, rows int) ([]*candidate, error) {
	c.sort(all)
	for range verifyRounds {
		open := estimatedAmongLeading(all, rows)
		if len(open) == 0 {
			break
		}
		counted, err := c.count(ctx, open)
		if err != nil {
			return nil, err
		}
		for _, x := range counted {
			x.exact = true
		}
		all = slices.DeleteFunc(all, c.isWeak)
		c.sort(all)
	}
	return all, nil
}

// estimatedAmongLeading returns the candidates of the first rows whose counts are estimates. Candidates with equal
// counts may share a row, so they count as one.
func estimatedAmongLeading(sorted []*candidate, rows int) (open []*candidate) {
	for i, x := range sorted {
		if i == 0 || sorted[i-1].counts != x.counts {
			rows--
		}
		if rows < 0 {
			break
		}
		if !x.exact {
			open = append(open, x)
		}
	}
	return open
}

// inspectLeading gives tables to the first rows of sorted candidates.
//
// Candidates with equal counts are likely to be the same spans, which the table of one of them proves. So the first
// round asks only for that one, and the next for those that it has not proved.
func (c *comparer) inspectLeading(ctx context.Context, sorted []*candidate, rows int) error {
	for round := range verifyRounds {
		open := c.lackingTables(sorted, rows, round == 0)
		if len(open) == 0 {
			break
		}
		err := inParallel(ctx, open, func(ctx context.Context, x *candidate) (err error) {
			x.inside, err = c.table(ctx, x.String())
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// lackingTables returns the candidates of the first rows that need a table: to be searched for pairs, or to show
// whether the next candidate is the same spans.
func (c *comparer) lackingTables(sorted []*candidate, rows int, assumesTwins bool) (open []*candidate) {
	row := 0
	for i, x := range sorted {
		isLikelyTwin := assumesTwins && len(open) > 0 && open[len(open)-1].counts == x.counts
		isTwin := slices.ContainsFunc(sorted[:i], func(better *candidate) bool { return sameSpans(better, x) })
		if isLikelyTwin || isTwin {
			continue
		}
		mayHaveTwin := i+1 < len(sorted) && sorted[i+1].counts == x.counts
		isInspected := row < inspectedRows && !isOutcome(c.difference(x.counts, x))
		if x.inside == nil && x.canQuery() && (isInspected || mayHaveTwin) {
			open = append(open, x)
		}
		if row++; row >= rows {
			break
		}
	}
	return open
}

// sameSpans reports whether the table of a proves that the same spans meet b.
func sameSpans(a, b *candidate) bool {
	if a.inside == nil || !b.exact || a.counts != b.counts {
		return false
	}
	both, exact := b.countIn(a.inside)
	if b.value.Type == traceql.TypeNil && b.op == traceql.OpNe {
		exact = true // all spans were counted, whatever their values
	}
	return exact && both == a.inside.all
}
