package metrics

import (
	"cmp"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
)

// From manyUnits on, a unit contributes at most fewExemplars. Together they still have ten times what a result shows,
// and the exemplars would otherwise be most of what each segment caches.
const (
	manyUnits    = 64
	fewExemplars = 16
)

// exemplarsOf returns the most exemplars of a unit.
func (p *Plan) exemplarsOf(u *dedup.Unit) int {
	if u.OneOf() >= manyUnits {
		return min(p.exemplars, fewExemplars)
	}
	return p.exemplars
}

// pickExemplars chooses some of the rows, spread over the unit.
func (c *collector) pickExemplars(want int) error {
	if want == 0 {
		return nil
	}
	total := c.rows.Count()
	stride := max(1, total/want)
	get, err := c.s.TraceIDGetter()
	if err != nil {
		return err
	}
	at := indexer{v: c.p.v, lo: math.MaxInt64}
	for row := range c.rows.Every(stride) {
		if len(c.out.Exemplars) == want {
			break
		}
		t := c.start.Int(row)
		if at.of(t) < 0 {
			continue
		}
		e := Exemplar{Trace: get(row), Time: t, Value: math.NaN()}
		if len(c.fn.expr.By) > 0 {
			e.Labels = c.labels.Labels(c.labels.Of(row))
		}
		if c.number != nil {
			v, ok := c.number(row)
			if !ok {
				continue
			}
			e.Value = v
		}
		c.out.Exemplars = append(c.out.Exemplars, e)
	}
	return nil
}

// spread returns at most r.Exemplars of some exemplars, in their memory. It divides the range into that many periods,
// and takes one from each period in turn. So the choice covers the range, and does not depend on the order of merges.
func (r *Result) spread(all []Exemplar) []Exemplar {
	if len(all) <= r.Exemplars {
		return all
	}
	type candidate struct {
		index, turn int
		hash        uint64
	}
	candidates := make([]candidate, len(all))
	for i := range all {
		candidates[i] = candidate{index: i, hash: xxhash.Sum64(all[i].Trace[:]) * (2*uint64(all[i].Time) + 1)}
	}
	slices.SortFunc(candidates, func(a, b candidate) int { return cmp.Compare(a.hash, b.hash) })
	period := float64(r.Step) * float64(r.Steps) / float64(r.Exemplars)
	turns := make(map[float64]int, len(all))
	for i, c := range candidates {
		at := math.Floor(float64(all[c.index].Time-r.Start) / period)
		candidates[i].turn = turns[at]
		turns[at]++
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return a.turn - b.turn })
	kept := candidates[:max(r.Exemplars, 0)]
	slices.SortFunc(kept, func(a, b candidate) int { return a.index - b.index })
	for i, c := range kept {
		all[i] = all[c.index]
	}
	return all[:len(kept)]
}

// sizeOfExemplars estimates their memory.
func sizeOfExemplars(list []Exemplar) (size int64) {
	const sizeExemplar = 56
	for _, e := range list {
		size += sizeExemplar
		for _, label := range e.Labels {
			size += eval.SizeAttribute + int64(len(label.Value.Bytes))
		}
	}
	return size
}
