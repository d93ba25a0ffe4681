package explore

import "math"

// Counts is a number of spans on each side of a comparison.
type Counts struct {
	Selected int64 `json:"selected"`
	Others   int64 `json:"others"`
}

func (c Counts) sum() int64 { return c.Selected + c.Others }

func (c Counts) plus(o Counts) Counts { return Counts{c.Selected + o.Selected, c.Others + o.Others} }

// minus never returns negative counts, which spans that arrive between two queries could cause.
func (c Counts) minus(o Counts) Counts {
	return Counts{max(c.Selected-o.Selected, 0), max(c.Others-o.Others, 0)}
}

// shares returns which part of each side of all spans c is.
func (c Counts) shares(all Counts) (selected, others float64) {
	share := func(part, whole int64) float64 { return min(float64(part)/float64(max(whole, 1)), 1) }
	return share(c.Selected, all.Selected), share(c.Others, all.Others)
}

// gStatistic returns the statistic of the G-test for whether a part of all spans is independent of the selection. It
// grows with the difference of the shares and with the counts. It is 0 unless the part is more common in the selection.
func gStatistic(part, all Counts) float64 {
	if selected, others := part.shares(all); selected <= others || all.Others == 0 {
		return 0
	}
	rest := all.minus(part)
	return 2 * (entropy(part.plus(rest)) - entropy(part) - entropy(rest))
}

// entropy returns the entropy of the side of a span in nats, times the number of spans.
func entropy(c Counts) float64 {
	term := func(n int64) float64 { return float64(n) * math.Log(float64(max(n, 1))) }
	return term(c.sum()) - term(c.Selected) - term(c.Others)
}

const (
	// falseAlarms bounds the probability that anything stands out by chance.
	falseAlarms = 0.01
	// With millions of spans, every trifle is significant. So the shares must also differ by largeDifference, or by
	// smallDifference and a factor of smallFactor.
	largeDifference = 0.1
	smallDifference = 0.02
	smallFactor     = 3
)

// test decides what stands out.
type test struct {
	attributes int
	// clustering is the design effect: how many selected spans count as one observation, because they share a trace.
	clustering float64
}

// standsOut reports whether a part of all spans is clearly more common in the selection. choices is the number of parts
// of its attribute that could have been tested.
//
// By chance, the statistic exceeds g with a probability of at most exp(-g/2), also for small counts. The test divides
// falseAlarms among the attributes, and each share among the choices (Bonferroni), so one of thousands of customers
// needs more evidence than one of two versions.
func (t test) standsOut(part, all Counts, choices int64) bool {
	selected, others := part.shares(all)
	large := selected-others >= largeDifference
	concentrated := selected-others >= smallDifference && selected >= smallFactor*others
	return (large || concentrated) && gStatistic(part, all) > t.needed(choices)
}

// needed returns the statistic that chance does not explain.
func (t test) needed(choices int64) float64 {
	return t.clustering * 2 * math.Log(float64(max(t.attributes, 1))*float64(max(choices, 1))/falseAlarms)
}
