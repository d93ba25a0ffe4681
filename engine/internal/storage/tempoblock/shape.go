package tempoblock

import (
	"context"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// shape describes the nested lists of a row group. Traces, resources, scopes and spans are each numbered in the order
// of the file.
type shape struct {
	// first[d] holds the first element at depth d+1 of each element at depth d, and then their number. Traces have depth 0.
	first [depthSpan][]uint32
	spans []uint32 // the first span of each trace, and then their number
}

// count returns the number of elements at a depth above that of spans.
func (h *shape) count(depth int) int { return len(h.first[depth]) - 1 }

// firstSpan returns the first span of element i at a depth.
func (h *shape) firstSpan(depth int, i uint32) uint32 {
	for _, first := range h.first[depth:] {
		i = first[i]
	}
	return i
}

// traceOf returns the trace of a span or a row.
func (h *shape) traceOf(span uint32) uint32 {
	return uint32(sort.Search(len(h.spans), func(t int) bool { return h.spans[t] > span }) - 1)
}

// eachSpan calls visit for the decoded spans of trace t.
func (h *shape) eachSpan(t uint32, row *traceRow, visit func(resource, scope, number uint32, s *span) error) error {
	for i := range row.resources {
		resource := h.first[0][t] + uint32(i)
		for j := range row.resources[i].scopes {
			scope, spans := h.first[depthResource][resource]+uint32(j), row.resources[i].scopes[j].spans
			for k := range spans {
				number := h.first[depthScope][scope] + uint32(k)
				if number >= min(h.spans[t+1], h.first[depthScope][scope+1]) {
					return damaged("the columns of trace %d have different spans", t)
				}
				if err := visit(resource, scope, number, &spans[k]); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (s *segment) shape(ctx context.Context) (*shape, error) {
	return decoded(s, partShape, func() (*shape, int, error) {
		defer s.request(ctx, s.missing(nil, partShape))()
		h, l, spans := new(shape), s.b.shape, uint32(0)
		err := s.eachPage(ctx, l, func(p *parquet.NestedPage) error {
			for i, r := range p.Repetition {
				d := p.Definition[i]
				if r == 0 {
					h.first[0] = append(h.first[0], uint32(len(h.first[depthResource])))
				}
				if r <= depthResource && d >= l.Lists[depthResource-1] {
					h.first[depthResource] = append(h.first[depthResource], uint32(len(h.first[depthScope])))
				}
				if r <= depthScope && d >= l.Lists[depthScope-1] {
					h.first[depthScope] = append(h.first[depthScope], spans)
				}
				spans += oneIf(d >= l.Lists[depthSpan-1])
			}
			return nil
		})
		if err != nil {
			return nil, 0, err
		}
		traces, resources, scopes := len(h.first[0]), len(h.first[depthResource]), len(h.first[depthScope])
		if int(spans) != s.rows || traces != s.b.file.Groups[s.group].Rows {
			return nil, 0, l.wrapError(damaged("%d spans of %d traces do not match the footer", spans, traces))
		}
		for d, n := range [...]uint32{uint32(resources), uint32(scopes), spans} {
			h.first[d] = append(h.first[d], n)
		}
		h.spans = make([]uint32, traces+1)
		for t := range h.spans {
			h.spans[t] = h.firstSpan(0, uint32(t))
		}
		return h, 5 * (2*traces + resources + scopes), nil
	})
}

// order maps the spans of the file to the rows of the segment. A trace has the same range of numbers in both.
type order struct {
	*shape
	rowOf []uint32        // by span
	start columnar.Vector // by row
}

func (s *segment) order(ctx context.Context) (*order, error) {
	return decoded(s, partOrder, func() (_ *order, _ int, err error) {
		defer s.request(ctx, s.missing(nil, partOrder))()
		o := new(order)
		if o.shape, err = s.shape(ctx); err != nil {
			return nil, 0, err
		}
		starts, spans := make([]int64, s.rows), make([]uint32, s.rows)
		err = s.eachValue(ctx, s.b.start, depthSpan, s.rows, func(p *parquet.NestedPage, owners []uint32) error {
			for i, span := range owners {
				starts[span] = p.Ints[i]
			}
			return nil
		})
		if err != nil {
			return nil, 0, err
		}
		for i := range spans {
			spans[i] = uint32(i)
		}
		for t := range o.count(0) {
			block.SortByStart(spans[o.spans[t]:o.spans[t+1]], starts)
		}
		o.rowOf, o.start.Ints = make([]uint32, s.rows), make([]int64, s.rows)
		for row, span := range spans {
			o.rowOf[span], o.start.Ints[row] = uint32(row), starts[span]
		}
		return o, 12 * s.rows, nil
	})
}
