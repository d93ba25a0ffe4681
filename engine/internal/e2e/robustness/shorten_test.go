package robustness

import (
	"slices"
	"testing"
)

// shorten returns a history with fewer steps, and in a simpler cluster, that still breaks the same rule. It calls run
// at most tries times. Goroutines are not scheduled by the seed, so a candidate that passes by luck only costs a step
// that could have been left out.
func shorten(h history, failed outcome, tries int, run func(history) outcome) (history, outcome) {
	want := *failed.violation
	accept := func(candidate history) bool {
		if tries--; tries < 0 {
			return false
		}
		o := run(candidate)
		if v := o.violation; v == nil || v.rule != want.rule {
			return false
		}
		h, failed = candidate, o
		return true
	}
	for size := max(len(h.steps)/2, 1); size > 0; size /= 2 {
		for end := len(h.steps); end > 0; end -= size {
			accept(history{h.layout, slices.Delete(slices.Clone(h.steps), max(end-size, 0), end)})
		}
	}
	for _, name := range []string{"traffic", "auto-forget", "one-seed", "unregister", "tenants", "no-flush", "handover"} {
		simpler := h.layout
		if on := simpler.switches()[name]; *on {
			*on = false
			accept(history{simpler, h.steps})
		}
	}
	return h, failed
}

func TestShortenKeepsOnlyTheStepsThatMatter(t *testing.T) {
	for seed := range uint64(20) {
		h := generate(seed)
		h.steps = slices.Insert(h.steps, len(h.steps)/2, step{"wait", "1234h"})
		h.steps = slices.Insert(h.steps, 1, step{"wait", "5678h"})
		run := func(h history) (o outcome) {
			has := func(d string) bool {
				return slices.ContainsFunc(h.steps, func(s step) bool { return slices.Contains(s, d) })
			}
			if has("1234h") && has("5678h") {
				o.violation = &violation{rule: ruleOnce}
			}
			return o
		}
		got, _ := shorten(h, run(h), 1000, run)
		if len(got.steps) != 2 || got.layout.traffic {
			t.Errorf("seed %d: got\n%s\nwant the two long waits, without traffic", seed, got)
		}
	}
}
