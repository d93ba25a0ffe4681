package frontend

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/read/tracepart"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// tracePart selects the part of a trace that a lookup returns. The zero value selects all.
type tracePart struct {
	filter *tracepart.Filter
	pruner *tracepart.Pruner
}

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
func (p *params) tracePart(prunes bool) (part tracePart) {
	var err error
	if q := strings.TrimSpace(p.Get("q")); q != "" && q != "{}" {
		ancestors := 0
		if p.boolean("keep_hierarchy") {
			ancestors = p.integer("ancestor_depth", tracepart.All, tracepart.All, math.MaxInt32)
		}
		if part.filter, err = tracepart.NewFilter(q, ancestors, p.integer("match_depth", 0, tracepart.All, math.MaxInt32)); err != nil {
			p.fail(err)
		}
	}
	if p.boolean("span_pruning") || (prunes && p.Get("span_pruning") == "" && p.Get("part") == "") {
		patterns := strings.FieldsFunc(p.Get("span_pruning_group_by"), func(r rune) bool { return r == ',' || r == ' ' })
		part.pruner, err = tracepart.NewPruner(patterns, p.integer("span_pruning_min_spans", defaultPrunedSpans, 2, math.MaxInt32),
			p.integer("span_pruning_max_parent_depth", defaultPrunedDepth, tracepart.All, math.MaxInt32))
		p.invalid("span pruning", err)
	}
	return part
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

// canStream reports whether the part can be selected from some spans after the other.
func (p tracePart) canStream() bool { return p.filter == nil || !p.filter.NeedsWholeTrace() }

// apply sets otlp to the part of a trace. It leaves otlp as it is if the trace was pruned before and has no filter.
func (p tracePart) apply(ctx context.Context, all tracepart.Spans, otlp *[]byte) (how reduction, _ error) {
	if p.filter != nil {
		kept, dropped, err := p.filter.Apply(ctx, all)
		if err != nil {
			return how, peer.StatusOf(err)
		}
		*otlp = kept
		all = tracepart.InMemory(kept)
		if dropped > 0 {
			how.omitted = append(how.omitted, fmt.Sprintf("%d spans that the parameter q does not select", dropped))
		}
	}
	if p.pruner == nil {
		return how, nil
	}
	kept, dropped, err := p.pruner.Apply(ctx, all)
	switch {
	case errors.Is(err, tracepart.ErrPruned):
		how.pruned = prunedBeforeArrival
		how.omitted = append(how.omitted, "spans that were replaced by summaries before the trace arrived")
		return how, nil
	case err != nil:
		return how, peer.StatusOf(err)
	case dropped > 0:
		how.pruned = prunedByLookup
		how.omitted = append(how.omitted, fmt.Sprintf("%d spans that span_pruning has replaced by summaries", dropped))
	}
	*otlp = kept
	return how, nil
}
