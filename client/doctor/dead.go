package doctor

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// mostDeadListed is the number of dead entries of a ring up to which each is a finding of its own.
const mostDeadListed = 10

// entryKey identifies an entry of a ring in one view.
type entryKey struct {
	view     *model.Snapshot
	ring, id string
}

// manyDead reports the dead entries of a ring together, and keeps the later rules from looking at each.
func manyDead(p *diagnosis, r Rule, v *model.Snapshot, of *model.Ring) {
	var dead []*model.Instance
	var ids []string
	for n := range of.Instances {
		if i := &of.Instances[n]; lost(v, of, i) {
			dead, ids = append(dead, i), append(ids, i.ID)
		}
	}
	if len(dead) <= mostDeadListed {
		return
	}
	for _, id := range ids {
		p.summedUp[entryKey{v, of.Name, id}] = true
	}
	slices.SortStableFunc(dead, func(a, b *model.Instance) int { return a.Heartbeat.Compare(b.Heartbeat) })
	oldest, newest := dead[0], dead[len(dead)-1]
	f := Finding{Ring: of.Name, Cause: fmt.Sprintf("%d of %d instances are dead", len(dead), len(of.Instances)),
		Evidence: []string{
			"the oldest heartbeat: " + oldest.ID + ", " + age(oldest, v),
			"the newest heartbeat: " + newest.ID + ", " + age(newest, v),
		},
		Fix: model.Command("members", []string{of.Name}, "--state unhealthy")}
	isPlausible := of.HasDisposableEntries() || 2*len(dead) <= len(of.Instances) // otherwise forget suspects a split
	if isPlausible && v.Judge(of, model.Hypothesis{Remove: ids, Leases: v.Probes().Leases}).OK() {
		f.Fix = model.Command("forget", []string{of.Name}, "--state unhealthy", "--older-than",
			humanize.Duration(of.ForgetTimeout()), "--max-changes", strconv.Itoa(len(dead)), "--dry-run")
	}
	p.add(r, v, f)
}
