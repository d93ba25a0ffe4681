package origin

import (
	"cmp"
	"slices"
	"time"
)

// finding collects the evidence for a change. It has no score and no summary yet.
func (c *change) finding(o owner) Finding {
	example := typical(c.affected, nil)
	usual := slices.DeleteFunc(slices.Clone(c.before), func(o observation) bool { return o.value() > c.bound })
	f := Finding{Service: o.service, Operation: o.operation, Kind: o.kind, Target: o.target, Unit: "seconds",
		Before:  Side{Total: len(c.before), Affected: len(c.before) - len(usual)},
		After:   Side{Total: len(c.during), Affected: len(c.affected), TraceID: example.trace.id, SpanID: example.span.id},
		Spans:   Scope{Service: example.span.service, Operation: example.span.name, Failed: o.kind == Errors},
		Victims: victims(c.affected, o), owner: o, window: c.window}
	if o.caller != "" {
		f.Callers = []string{o.caller}
	}
	if len(usual) > 0 {
		twin := typical(usual, example.span.entry())
		f.Before.TraceID, f.Before.SpanID = twin.trace.id, twin.span.id
		f.Before.Value = median(c.before, observation.value)
	}
	f.After.Value = median(c.affected, observation.value)
	switch o.kind {
	case Errors, Silent:
		f.Unit, f.Before.Value, f.After.Value = "share", shareAbove(c.before, c.bound), shareAbove(c.during, c.bound)
		f.Detail = commonest(c.affected, func(s *span) string { return s.exception })
	case FewerCalls:
		f.Unit, f.Before.Value, f.After.Value = "share", 1-shareAbove(c.before, c.bound), 1-shareAbove(c.during, c.bound)
	case MoreCalls:
		f.Unit, f.Detail = "calls", c.addedCall()
	case Work:
		f.Operation = example.span.name
	case Dependency:
		f.Detail = commonest(c.affected, func(s *span) string { return s.request })
	default:
	}
	if len(usual) > 0 && f.Unit != "share" && o.kind != Queue {
		between := (median(usual, spanSeconds) + quantile(c.affected, 0.1, spanSeconds)) / 2
		f.Spans.SlowerThan = fromSeconds(between).Round(time.Millisecond)
	}
	return f
}

func fromSeconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// typical returns the observation with the median value, if possible among those of the same entry point.
func typical(list []observation, entry *span) observation {
	alike := slices.DeleteFunc(slices.Clone(list), func(o observation) bool {
		own := o.span.entry()
		return entry != nil && (own.service != entry.service || own.name != entry.name)
	})
	if len(alike) == 0 {
		return typical(list, nil)
	}
	slices.SortStableFunc(alike, func(a, b observation) int { return cmp.Compare(a.value(), b.value()) })
	return alike[len(alike)/2]
}

func commonest(list []observation, of func(*span) string) string {
	counts := map[string]float64{}
	for _, o := range list {
		counts[of(o.span)]++
	}
	return byCount(counts)[0]
}

// addedCall returns the statement, the URL or the name of the children whose number has grown most.
func (c *change) addedCall() string {
	growth := map[string]float64{}
	count := func(list []observation, sign float64) {
		for _, o := range list {
			for _, child := range o.span.children {
				growth[cmp.Or(child.request, child.name)] += sign / float64(len(list))
			}
		}
	}
	count(c.affected, 1)
	count(c.before, -1)
	return byCount(growth)[0]
}

// victims returns the other services that wait for the affected spans or, for errors, that fail with them.
func victims(affected []observation, o owner) []string {
	nearness := map[string]float64{}
	for _, a := range affected {
		for s, distance := a.span, 1.0; s != nil && o.kind != FewerCalls; s, distance = s.parent, distance+1 {
			if s.service != o.service && (s.failed || (o.kind != Errors && o.kind != Silent)) {
				nearness[s.service] = max(nearness[s.service], 1/distance)
			}
			if s.isAsync() {
				break
			}
		}
	}
	return append([]string{}, byCount(nearness)...)
}
