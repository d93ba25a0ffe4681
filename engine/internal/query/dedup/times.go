package dedup

import (
	"context"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// shareTimes is [divider.shareRoots] for the first start and the last end of each split trace, and comes after it.
func shareTimes(ctx context.Context, segments []*segment, sharedTraces int) error {
	if err := budget.FromContext(ctx).Take(sizeRoot * int64(sharedTraces)); err != nil {
		return err
	}
	parts, wholes := sharedParts(segments), slices.Repeat([]eval.Times{{End: math.MinInt64}}, sharedTraces)
	var needs readplan.Needs
	needs.AddSummaries()
	err := eachPart(ctx, needs, parts, func(i int, scan *eval.Scan, _ columnar.Bitmap) error {
		own, err := scan.TraceTimes(parts[i].numbers(scan))
		if err != nil {
			return err
		}
		for _, t := range parts[i].traces {
			whole := &wholes[t.Index]
			whole.Start, whole.End = eval.EarlierStart(whole.Start, own.Start(t.Number)), max(whole.End, own.End(t.Number))
		}
		return scan.Memory.Take(sizeRoot * int64(len(parts[i].traces)))
	})
	if err != nil {
		return err
	}
	for _, p := range segments {
		if len(p.shared) > 0 {
			p.setTimes(wholes)
		}
	}
	return nil
}

// setTimes tells a segment the times of its shared traces. wholes is by their index.
func (p *segment) setTimes(wholes []eval.Times) {
	if p.roots == nil {
		p.roots = new(sharedRoots)
	}
	r := p.roots
	key := appendWords(nil, []uint64{r.hash})
	for _, t := range p.shared {
		whole := wholes[t.Index]
		r.Timed, r.Times = append(r.Timed, t.Number), append(r.Times, whole)
		key = appendWords(key, []uint64{uint64(t.Number), uint64(whole.Start), uint64(whole.End)})
	}
	r.hash = xxhash.Sum64(key)
}
