package robustness

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// The model gives up a span only if ringctl has announced the loss of its time before a forget. In every other case it
// goes on requiring the spans of the disks that were forgotten or destroyed.

// forgetNode removes a node from all rings. The operator knows that the node is not running, and forces the change.
func (w *world) forgetNode(n *node) bool {
	isForgotten := w.forgetNames([]string{n.id})
	if isForgotten && n.lingers {
		n.lingers = false
		w.reassess()
	}
	return isForgotten
}

func (w *world) forgetNames(names []string) bool {
	w.counts["forgets"]++
	return w.apply(2*time.Minute, true, func(ctx context.Context) (*client.Plan, error) {
		views, _ := w.ringctl.Views(ctx) // the plan reports the nodes that gave no view
		p, err := w.ringctl.PlanForget(ctx, client.ForgetRequest{
			IDs: names, Everywhere: true, IgnoreMissing: true, MaxChanges: len(names),
		})
		for i := 0; err == nil && i < len(p.Checks); i++ {
			if c := p.Checks[i]; c.Name == "spans" && c.Level == client.Refuse {
				w.inTurn(func() {
					w.note("  forget announces a loss: %s: %s", c.ID, c.Text)
					w.counts["announced losses"]++
					w.loseSpansOf(recordsOf(c.ID, views))
				})
			}
		}
		return p, err
	})
}

// recordsOf returns the records that ringctl shows for a name.
func recordsOf(name string, views []*model.Snapshot) (all []ringapi.Holder) {
	for _, v := range views {
		for _, a := range v.Probes().AwayDisks() {
			if a.Name == name {
				all = append(all, a.Holder)
			}
		}
		for i := range v.Rings {
			if in, ok := v.Rings[i].Instance(name); ok {
				h, _ := ringapi.PublishedHolder(v.Rings[i].Name, &ring.Instance{Versions: in.Versions})
				all = append(all, h)
			}
		}
	}
	return all
}

// loseSpansOf lets results lack the spans in the times of some records, unless queries find them in the bucket.
func (w *world) loseSpansOf(records []ringapi.Holder) {
	lost(slices.DeleteFunc(slices.Clone(w.model.spans), func(s *span) bool {
		return w.isListed(s) || !slices.ContainsFunc(records, func(h ringapi.Holder) bool {
			return ringapi.HolderOverlaps(&h, s.start, s.start)
		})
	}))
}

// isListed reports whether all queriers know a block with a span.
func (w *world) isListed(s *span) bool {
	return !s.uploadedAt.IsZero() && time.Since(s.uploadedAt) > w.layout.waits().listed()
}

// giveUp follows the advice for absent replicas after disks were lost beyond the margin, and for records that
// Kafka has lost.
func (w *world) giveUp(step) {
	w.acceptKafkaLosses()
	if !w.promises.needsOperator || !w.isWhole() || w.stores["traces"].condition != bucketUp {
		return
	}
	w.sleep(recoveryTime)
	var s *model.Snapshot
	if !w.operate(time.Minute, func(ctx context.Context) (err error) {
		s, err = w.ringctl.Snapshot(ctx)
		return err
	}) {
		return
	}
	needed := s.NeededDisks()
	if len(needed) > 0 {
		w.note("  the doctor names %s", ringapi.DescribeAbsences(needed))
		w.forgetNames(ringapi.AbsentNames(needed))
	}
	w.promises.wiped, w.promises.needsOperator = nil, false
	w.reassess()
	w.awaitService()
}
