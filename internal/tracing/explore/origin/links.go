package origin

import (
	"cmp"
	"context"
	"slices"
)

// followLinks connects consumers with the producers that they link to. A producer is usually in another trace, which
// is read for that alone and joins no sample. If there are too many, those that are read are spread over the time.
func (s *sampler) followLinks(ctx context.Context) error {
	var consumers []*span
	for c := range spansOf(s.all()) {
		if c.link != nil && c.producer() == nil {
			consumers = append(consumers, c)
		}
	}
	slices.SortStableFunc(consumers, func(a, b *span) int { return a.start.Compare(b.start) })
	var unread []string
	for _, c := range consumers {
		if id := c.link.trace; !s.linked[id].isTried && s.traces[id] == nil {
			s.linked[id], unread = linkedTrace{isTried: true}, append(unread, id)
		}
	}
	traces := make([]*Trace, min(len(unread), linkedTraces))
	chosen := make([]string, len(traces))
	for i := range chosen {
		chosen[i] = unread[(i+1)*len(unread)/len(chosen)-1]
	}
	inTime, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s.source.Preload(inTime, chosen)
	err := inParallel(ctx, parallelLookups, len(traces), func(ctx context.Context, i int) error {
		if inTime.Err() == nil {
			traces[i] = s.source.Linked(ctx, chosen[i])
		}
		return nil
	})
	for _, t := range distinct(traces) {
		s.linked[t.id] = linkedTrace{t, true}
	}
	for _, c := range consumers {
		if t := cmp.Or(s.traces[c.link.trace], s.linked[c.link.trace].Trace); t != nil {
			c.link.to = t.span(c.link.span)
		}
	}
	return err
}

// linkedTrace is the trace of a producer. It is nil if it was left out or not found.
type linkedTrace struct {
	*Trace
	isTried bool
}

// learn returns the model of all traces that were read.
func (s *sampler) learn() *model {
	all := s.all()
	for _, l := range s.linked {
		all = append(all, l.Trace)
	}
	return learn(distinct(all))
}
