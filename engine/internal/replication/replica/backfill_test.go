package replica

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// A survey can pay the debt of a link while a backfill copies the spans of one tenant and has queued another.
func TestABackfillEndsWhenItsDebtIsPaid(t *testing.T) {
	tokens := []ring.TokenRange{{Last: 100}}
	for _, paid := range []bool{false, true} {
		l := newLink("b", tokens, nil)
		b := &backfill{
			link: l, changes: l.debt.changes,
			step:  step{kind: stepCopy, tenant: "first", tokens: tokens},
			queue: []step{{kind: stepCopy, tenant: "second", tokens: tokens}},
		}
		if paid {
			l.paidDebt()
		}
		new(core).advanceBackfill(b, outcome{})
		if ended := b.step.kind == stepEnd; ended != paid || b.err != nil {
			t.Errorf("paid %t: got ended %t and the error %v, want ended %t and no error", paid, ended, b.err, paid)
		}
		if err := l.check(time.Now(), false); err != nil {
			t.Errorf("paid %t: got %v, want all invariants to hold", paid, err)
		}
	}
}
