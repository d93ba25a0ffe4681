package frontend

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/query/tracepart"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// tracePart selects the part of a trace that a lookup returns. The zero value selects all.
type tracePart struct{ *tracepart.Selection }

// The defaults of span pruning.
const (
	defaultPrunedSpans = 5
	defaultPrunedDepth = 1
)

// boolean parses a parameter that is false if it is missing.
func (p *params) boolean(key string) bool {
	if p.Get(key) == "" {
		return false
	}
	b, err := strconv.ParseBool(p.Get(key))
	if err != nil {
		p.fail(badRequest("%s=%q: want true or false", key, p.Get(key)))
	}
	return b
}

// tracePart parses q and span_pruning with their further parameters. prunes is the default of span_pruning.
func (p *params) tracePart(prunes bool) tracePart {
	var s tracepart.Selection
	if q := strings.TrimSpace(p.Get("q")); q != "" && q != "{}" {
		s.Query = q
		if p.boolean("keep_hierarchy") {
			s.Ancestors = p.integer("ancestor_depth", tracepart.All, tracepart.All, math.MaxInt32)
		}
		s.Descendants = p.integer("match_depth", 0, tracepart.All, math.MaxInt32)
		if _, err := tracepart.NewFilter(q, s.Ancestors, s.Descendants); err != nil {
			p.fail(err)
		}
	}
	prunesByDefault := prunes && p.Get("span_pruning") == "" && p.Get("part") == ""
	s.Prunes = p.boolean("span_pruning") || prunesByDefault
	if s.Prunes {
		s.GroupBy = strings.FieldsFunc(p.Get("span_pruning_group_by"), func(r rune) bool { return r == ',' || r == ' ' })
		s.MinSpans = p.integer("span_pruning_min_spans", defaultPrunedSpans, 2, math.MaxInt32)
		s.ParentDepth = p.integer("span_pruning_max_parent_depth", defaultPrunedDepth, tracepart.All, math.MaxInt32)
		_, err := tracepart.NewPruner(s.GroupBy, s.MinSpans, s.ParentDepth)
		p.invalid("span pruning", err)
	}
	if s.Query == "" && !s.Prunes {
		return tracePart{}
	}
	return tracePart{&s}
}

// share parses the parameter part.
func (p *params) share(selected tracePart) trace.Share {
	if p.Get("part") == "" {
		return trace.Share{}
	}
	if selected != (tracePart{}) {
		p.fail(badRequest("part cannot be combined with q or span_pruning, which need the whole trace"))
	}
	share, err := trace.ParseShare(p.Get("part"))
	p.invalid("part", err)
	return share
}

// refuseSharding refuses the parameters with which the queriers of Tempo search only some places, unless they select all.
func (p *params) refuseSharding() {
	for _, x := range [...]struct{ name, all string }{
		{"mode", "all"}, {"blockStart", "00000000-0000-0000-0000-000000000000"}, {"blockEnd", "ffffffff-ffff-ffff-ffff-ffffffffffff"},
	} {
		if v := p.Get(x.name); v != "" && !strings.EqualFold(v, x.all) {
			p.fail(badRequest("parameter %s is not supported: tempod searches recent data and all blocks", x.name))
		}
	}
}

// pruneStatus is the field prune_status of a lookup, with Tempo's numbers.
type pruneStatus uint8

const (
	notPruned pruneStatus = iota
	prunedBeforeArrival
	prunedByLookup
)

// reduction lists what a part of a trace leaves out.
type reduction struct {
	omitted []string
	pruned  pruneStatus
}

// staysWhole reports whether the result of the selection stands for the whole trace.
func (p tracePart) staysWhole(kept *tracepart.Part) bool { return kept.WasPruned && p.Query == "" }

func reductionOf(kept *tracepart.Part) (how reduction) {
	if kept.Filtered > 0 {
		how.omitted = append(how.omitted, fmt.Sprintf("%d spans that the parameter q does not select", kept.Filtered))
	}
	switch {
	case kept.WasPruned:
		how.pruned = prunedBeforeArrival
		how.omitted = append(how.omitted, "spans that were replaced by summaries before the trace arrived")
	case kept.Pruned > 0:
		how.pruned = prunedByLookup
		how.omitted = append(how.omitted, fmt.Sprintf("%d spans that span_pruning has replaced by summaries", kept.Pruned))
	}
	return how
}
