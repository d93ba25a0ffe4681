package origin

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// finding collects the evidence for a change. It has no score and no summary yet.
func (c *change) finding(o owner) Finding {
	operation, alike := commonOperation(c.affected)
	example, usual := typical(alike, nil), below(c.before, c.bound)
	f := Finding{Service: cmp.Or(o.service, example.span.service), Kind: o.kind, Target: o.target, Unit: "seconds",
		Before: Side{Total: len(c.before), Affected: len(c.before) - len(usual)},
		After:  Side{Total: len(c.during), Affected: len(c.affected), TraceID: example.trace.id, SpanID: example.span.id},
		Spans:  Scope{Service: example.span.service, Operation: operation, Failed: o.kind == Errors},
		owner:  o, window: c.window, change: c}
	f.Victims = victims(c.affected, owner{kind: o.kind, service: f.Service})
	if o.caller == "" && o.kind != Silent {
		f.Operation = operation
	}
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
		f.Unit = "calls"
		f.Detail, f.callTime = c.addedCall(o.target)
	case Dependency:
		f.Detail = commonest(alike, func(s *span) string { return s.request })
	default:
	}
	if len(usual) > 0 && f.Unit != "share" && o.kind != Queue {
		between := (median(usual, spanSeconds) + quantile(c.affected, hardlyAny, spanSeconds)) / 2
		f.Spans.SlowerThan = fromSeconds(between).Round(time.Millisecond)
	}
	return f
}

// commonOperation returns the operation with the most observations, and those observations. The name is only folded
// if their names differ, and is "" if the operation has too few of the observations to stand for them.
func commonOperation(list []observation) (name string, alike []observation) {
	key := func(s *span) string { return s.service + "\n" + s.name }
	common := commonest(list, key)
	alike = slices.DeleteFunc(slices.Clone(list), func(o observation) bool { return key(o.span) != common })
	switch first := alike[0].span; {
	case moreOften*len(alike) < len(list):
		return "", alike
	case slices.ContainsFunc(alike, func(o observation) bool { return o.span.fullName != first.fullName }):
		return first.name, alike
	default:
		return first.fullName, alike
	}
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

// addedCall returns the statement, the URL or the name of the children with a label whose number has grown most, and
// the seconds that all of those children add. An empty label stands for all children.
func (c *change) addedCall(label string) (text string, seconds float64) {
	growth, texts := map[string]float64{"": 0}, map[string]string{}
	count := func(list []observation, sign float64) {
		for _, o := range list {
			for _, child := range o.span.children {
				if child.label != "" && (label == "" || child.label == label) {
					text := cmp.Or(child.request, child.fullName)
					folded := topology.Fold(text)
					agree(texts, folded, text)
					growth[folded] += sign / float64(len(list))
					seconds += sign * child.duration.Seconds() / float64(len(list))
				}
			}
		}
	}
	count(c.affected, 1)
	count(c.before, -1)
	added := byCount(growth)[0]
	return cmp.Or(texts[added], added), seconds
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
