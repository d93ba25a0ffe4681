package doctor

import (
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func replicasAbsent(p *diagnosis, r Rule) {
	needed := p.shown.NeededDisks()
	if len(needed) == 0 || p.shown.Probes().Stray() != nil { // the rule islands reports that
		return
	}
	f := Finding{Cause: "queries need " + ringapi.DescribeAbsences(needed), Fix: awaitRecovery}
	for _, a := range needed {
		f.Evidence = append(f.Evidence, a.Ring+"/"+a.Name+": spans "+ringapi.HolderExtent(a.Holder))
	}
	needed = slices.DeleteFunc(needed, func(a ringapi.Absence) bool { return a.State == ringapi.HolderUploaded })
	if len(needed) > 0 {
		f.Action = "Start them with their disks. If the disks are gone for good, forget them, which gives up the spans."
		if len(p.shown.Nodes) == 1 { // a node that has not found its cluster sees the same as the survivor of an outage
			f.Action = "If they are running, this node has not reached them: correct its memberlist.join_members, and " +
				"forget nothing. Otherwise start them with their disks. If the disks are gone for good, forget them, " +
				"which gives up the spans."
		}
		f.Fix = model.Command("forget", ringapi.AbsentNames(needed), "--everywhere", "--force")
	}
	if len(needed) > 0 &&
		!slices.ContainsFunc(needed, func(a ringapi.Absence) bool { return a.Ring != ringapi.HeldByKafka }) {
		f.Action = "Kafka has deleted these spans before they were in a block. Check the retention and the copies of " +
			"the topic, and accept the loss."
	}
	p.add(r, nil, f)
}
