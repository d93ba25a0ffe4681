package doctor

import (
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// endRules returns the rules that measure a cluster at its entrance and at its exit.
func endRules() []Rule {
	return []Rule{
		{ID: "writes-refused", Severity: model.Critical, Title: "Distributors turn senders away", views: writesRefused},
		{ID: ringapi.WorkUploads.Finding(), Severity: model.Critical, Title: "New data does not reach the bucket",
			views: stalls},
		{ID: ringapi.WorkListing.Finding(), Severity: model.Warning, Title: "The block list cannot be read",
			views: stalls},
		{ID: ringapi.WorkMerges.Finding(), Severity: model.Warning, Title: "Blocks are not merged",
			views: stalls},
		{ID: ringapi.WorkRetention.Finding(), Severity: model.Warning, Title: "Expired blocks are not deleted",
			views: stalls},
	}
}

func writesRefused(p *diagnosis, r Rule) {
	if p.shown == nil {
		return
	}
	if reason, ok := p.shown.Probes().RefusedWrites(); ok {
		p.add(r, nil, Finding{Severity: reason.Verdict, Cause: reason.Text,
			Evidence: []string{"refused by " + model.JoinSome(reason.Instances)}})
	}
}

// stalls reports one finding for all processes, because they share the bucket.
func stalls(p *diagnosis, r Rule) {
	if p.shown == nil {
		return
	}
	all, _ := p.shown.Probes().Stalls()
	for _, stall := range all {
		if stall.Work.Finding() == r.ID {
			p.add(r, nil, Finding{Severity: stall.Verdict, Cause: stall.String(), Evidence: stall.Evidence})
		}
	}
}
