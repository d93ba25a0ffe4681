package peer

import (
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query/tracepart"
)

func encodeSelection(s *tracepart.Selection) *peerpb.Selection {
	if s == nil {
		return nil
	}
	m := &peerpb.Selection{
		Query: validText(s.Query), Ancestors: int64(s.Ancestors), Descendants: int64(s.Descendants),
		Prunes: s.Prunes, MinSpans: int64(s.MinSpans), ParentDepth: int64(s.ParentDepth),
	}
	for _, pattern := range s.GroupBy {
		m.GroupBy = append(m.GroupBy, validText(pattern))
	}
	return m
}

func decodeSelection(m *peerpb.Selection) *tracepart.Selection {
	if m == nil {
		return nil
	}
	return &tracepart.Selection{
		Query: m.GetQuery(), Ancestors: int(m.GetAncestors()), Descendants: int(m.GetDescendants()),
		Prunes: m.GetPrunes(), GroupBy: m.GetGroupBy(), MinSpans: int(m.GetMinSpans()), ParentDepth: int(m.GetParentDepth()),
	}
}

func encodePart(p *tracepart.Part) *peerpb.TracePart {
	if p == nil {
		return nil
	}
	return &peerpb.TracePart{Otlp: p.OTLP, Filtered: int64(p.Filtered), Pruned: int64(p.Pruned), WasPruned: p.WasPruned}
}

func decodePart(m *peerpb.TracePart) *tracepart.Part {
	if m == nil {
		return nil
	}
	return &tracepart.Part{
		OTLP: m.GetOtlp(), Filtered: int(m.GetFiltered()), Pruned: int(m.GetPruned()), WasPruned: m.GetWasPruned(),
	}
}
