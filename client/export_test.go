package client

import (
	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/model"
)

// ForgetChecks returns the checks of forget that judge one view.
func ForgetChecks(s *model.Snapshot, r *model.Ring, ids ...string) []Check {
	checks, _ := judgeForget(s, r, ids)
	return checks
}

// DrainCheck returns the check of drain that judges one view.
func DrainCheck(s *model.Snapshot, r *model.Ring, id string) Check {
	d := &instanceDrain{}
	d.h.ID = id
	return d.quorumCheck(s, r, s.Probes().Leases)
}

// PartitionChecks returns the checks of a change of the only partition ring in one view.
func PartitionChecks(s *model.Snapshot, req PartitionRequest) ([]Check, error) {
	r := &planViews{Views: &cluster.Views{All: []*model.Snapshot{s}, Now: s.At}}
	var p Plan
	var err error
	if req.Action == RemoveOwner {
		_, err = r.ownerStep(&p, &s.PartitionRings[0], req.Owner)
	} else {
		_, err = r.partitionStep(&p, &s.PartitionRings[0], req)
	}
	return p.Checks, err
}
