package planner

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/register"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// oneAbsentDisk has a span on an absent disk and on the ingester "a".
type oneAbsentDisk struct{}

func (oneAbsentDisk) Gaps(v register.View, _, _ time.Time) ([]gap.Gap, bool) {
	if v.Failed(ringapi.HeldByIngesters, "a") {
		return []gap.Gap{gap.New(gap.Unreachable, "spans of an absent disk")}, false
	}
	return nil, false
}

// The rings tolerate the failure of any ingester. The plan must not tolerate the failure of the only one that shares
// spans with an absent disk.
func TestAbsentDisksLimitTheToleratedFailures(t *testing.T) {
	failed := func(id string) querier.Excluded {
		return querier.Excluded{{Role: peer.RoleIngester, ID: id}: {Failed: true}}
	}
	planWithout := func(excluded querier.Excluded) querier.Plan {
		plan := querier.Plan{Covered: func(querier.Excluded) bool { return true }}
		Planner{Disks: oneAbsentDisk{}}.addAbsences(&plan, &query.Request{}, &querier.Placement{}, excluded)
		return plan
	}
	plan := planWithout(nil)
	if a, b := plan.Covered(failed("a")), plan.Covered(failed("b")); len(plan.Missing) > 0 || a || !b {
		t.Errorf("got the gaps %v, and can do without a: %t, without b: %t; want only without b", plan.Missing, a, b)
	}
	if got := planWithout(failed("a")).Missing; len(got) != 1 {
		t.Errorf("after the failure of a: got the gaps %v, want one", got)
	}
}
