package enginetest

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/ringctl/ringctl/internal/testsize"
)

// TestResponsesAreExactOrPartial kills replicas of both write paths while spans arrive, and starts them again without the spans
// that they missed. A response must have every span that was acknowledged before the query, or say that it is partial.
func TestResponsesAreExactOrPartial(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newClusterWithTimeout(t, "6s")
	var replicas []*node
	for _, zone := range []string{"a", "b", "c"} {
		replicas = append(replicas, c.add("ingester,live-store", "replica-"+zone+"-0", zone))
	}
	front := c.add("distributor,querier,query-frontend", "front", "a")
	whole := func() error {
		return errors.Join(ringComplete(front, "/ingester/ring", 3), ringComplete(front, "/live-store/ring", 3), partitionComplete(front, 3))
	}
	until(t, "the rings are complete", whole)
	front.ready()
	stop := make(chan struct{})
	var all sync.WaitGroup
	var paths []*traffic
	for _, tenant := range []string{byRing, byPartition} {
		tr := newTraffic(t, func() string { return front.addr("otlp-http") }, tenant, "exact")
		paths = append(paths, tr)
		all.Go(func() { tr.flood(1, stop).Wait() })
		tr.awaitAcks(1)
		all.Go(func() {
			exact, partial := 0, 0
			for {
				select {
				case <-stop:
					t.Logf("%s: %d exact and %d partial responses", tenant, exact, partial)
					return
				default:
				}
				switch complete, err := (api{front.http, tenant}).agrees(tr); {
				case err != nil:
					t.Errorf("%s: %v", tenant, err)
					return
				case complete:
					exact++
				default:
					partial++
				}
			}
		})
	}
	for _, n := range replicas {
		n.kill()
		for _, tr := range paths {
			tr.awaitAcks(10)
		}
		c.launch(n)
		n.ready()
		until(t, "the rings are complete", whole)
		until(t, n.name+" has copied what it missed", func() error {
			if _, text, err := n.get("/metrics"); err != nil || value(text, "tempod_replica_repaired_spans_total") == 0 {
				return errors.Join(err, errors.New("it has copied nothing"))
			}
			return nil
		})
	}
	close(stop)
	all.Wait()
	for _, tr := range paths {
		until(t, "responses are exact again", func() error { return api{front.http, tr.tenant}.allCounted(tr) })
	}
}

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
