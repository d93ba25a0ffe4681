package robustness

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// otherCluster takes the step "other-cluster [OPTION…]". It starts three nodes with names and seeds of their own, and
// sends them an export.
//
// Without options, they have another cluster label and the same bucket, as in a blue-green move. Results may have
// their spans, or a mark for them. With bucket=copy, they are a staging cluster with the same label on a copy of the
// bucket, of which the first cluster must notice nothing. disks=copy adds copies of the disks, and seeds=copy the
// join_members of the first cluster.
func (w *world) otherCluster(s step) {
	if len(w.foreign) > 0 {
		return
	}
	synctest.Wait() // no goroutine is in the middle of a write
	isCopy := s.option("bucket") == "copy"
	if isCopy {
		w.stores[stagingBucket] = w.stores["traces"].clone()
	}
	originals := w.nodesWhere(func(n *node) bool { return n.replica && n.disk != nil })
	for i := range 3 {
		name := fmt.Sprint("other-", i)
		n := &node{name: name, id: name, target: "all", ip: addressOf(200 + i), isForeign: true, isOnCopy: isCopy}
		if w.layout.zones > 0 {
			n.zone = string(rune('a' + i))
		}
		n.hasOurSeeds = isCopy && s.option("seeds") == "copy"
		if isCopy && s.option("disks") == "copy" && i < len(originals) {
			n.disk = &disk{node: n, dir: originals[i].disk.dir}
			w.moveDisk(n.disk)
		}
		w.foreign = append(w.foreign, n)
	}
	for _, n := range w.foreign {
		w.launch(n)
	}
	w.sleep(20 * time.Second)
	spans := w.model.newTraces(w.layout.tenantIDs()[0], "other", tracesPerExport, time.Now())
	err := w.post(w.foreign[0], spans)
	if err != nil && !w.foreign[0].hasOurSeeds && w.promises.holds(queries, request{from: w.began}) {
		w.violate(ruleAvailable, "the other cluster refuses an export: %v", err)
	}
	if isCopy && !w.foreign[0].hasOurSeeds {
		w.queryStaging()
	}
}

// queryStaging checks that a cluster on a copy of the bucket answers without an operator. Its result may be marked,
// because the copy lacks the recent spans of the original.
func (w *world) queryStaging() {
	var err error
	w.callAs(w.layout.tenantIDs()[0], w.foreign[0], httpPort, func(api *traceclient.Client) {
		_, err = w.count(false).run(w.ctx, api)
	})
	if err != nil && !strings.Contains(err.Error(), "which is a copy of its bucket") {
		w.violate(ruleAvailable, "a count on the copy of the bucket has failed: %v", err)
	}
}

// stagingBucket is the name of the copy of the bucket.
const stagingBucket = "staging"

// endOtherCluster takes the step "end-other-cluster stop|crash".
func (w *world) endOtherCluster(s step) {
	for _, n := range w.foreign {
		if s[1] == "crash" {
			w.network.change(func() { n.process.host.dead = true })
		}
		n.process.terminate()
	}
	for _, n := range w.foreign {
		ended := n.process.ended
		w.blocking(func() { <-ended })
	}
	if s[1] == "stop" {
		w.otherEndedAt = time.Now()
	}
}

// isMarkForOtherCluster reports whether a query has only been marked for the spans of a second cluster on the bucket.
func (w *world) isMarkForOtherCluster(err error, r request) bool {
	hasEnded := !w.otherEndedAt.IsZero() && r.from.After(w.otherEndedAt.Add(time.Second))
	if err == nil || len(w.foreign) == 0 || w.foreign[0].isOnCopy || hasEnded {
		return false
	}
	return strings.Contains(err.Error(), "has not uploaded; that process") && !strings.Contains(err.Error(), "would be")
}

// emptyBucket removes all objects. It does nothing once the bucket has had a block, whose spans the model requires.
func (w *world) emptyBucket(step) {
	s := w.stores["traces"]
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(w.blocks) == 0 {
		clear(s.objects)
	}
}

// limitWrites makes the bucket refuse a second write of an object within a second, as GCS and R2 do.
func (w *world) limitWrites(step) {
	s := w.stores["traces"]
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limitsWrites = true
}

// expectInRing takes the step "expect-ring N": the ring of the ingesters has that many entries.
func (w *world) expectInRing(s step) {
	var names []string
	ringctl := w.ringctl
	w.blocking(func() {
		views, _ := ringctl.Views(w.ctx) // without a view, the number is wrong
		for _, v := range views {
			for _, r := range v.Rings {
				for i := 0; r.Name == "ingester" && i < len(r.Instances); i++ {
					names = append(names, r.Instances[i].ID)
				}
			}
		}
	})
	slices.Sort(names)
	if names = slices.Compact(names); fmt.Sprint(len(names)) != s[1] {
		w.violate(ruleReady, "the ring has %v, want %s entries", names, s[1])
	}
}

func (s *store) clone() *store {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &store{objects: maps.Clone(s.objects), condition: bucketUp}
}
