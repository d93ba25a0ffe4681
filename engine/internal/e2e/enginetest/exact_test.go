package enginetest

import "fmt"

// agrees compares metrics and a search of whole traces with the spans that were acknowledged before. It returns false if a
// response is partial or fails.
func (a api) agrees(tr *traffic) (complete bool, err error) {
	batches, traces := tr.batchesNow(), some(tr.snapshot(), 100)
	counts, err := a.counts(tr.run)
	if err != nil {
		return false, nil //nolint:nilerr // it says so
	}
	for batch, want := range batches {
		if counts[batch] != want {
			return false, fmt.Errorf("metrics: batch %d counts %d spans, %d were acknowledged before", batch, counts[batch], want)
		}
	}
	found, err := a.search(fmt.Sprintf(`{ resource.run = %q } | count() > 0`, tr.run))
	if err != nil {
		return false, nil //nolint:nilerr // it says so
	}
	matched := map[string]int{}
	for _, t := range found.Traces {
		matched[fmt.Sprintf("%032s", t.TraceID)] = t.SpanSet.Matched
	}
	for _, s := range traces {
		if matched[s.id] != len(s.spans) {
			return false, fmt.Errorf("search: trace %s matches with %d spans, %d were acknowledged before", s.id, matched[s.id], len(s.spans))
		}
	}
	return true, nil
}
