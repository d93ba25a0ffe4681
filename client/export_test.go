package client

import (
	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/jobs"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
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

func viewsOf(s *model.Snapshot) *planViews {
	return &planViews{Views: &cluster.Views{All: []*model.Snapshot{s}, Now: s.At}}
}

// UndoChecks returns the checks of drain --undo in one view.
func UndoChecks(s *model.Snapshot, id string) ([]Check, error) {
	r := viewsOf(s)
	_, _, h, err := r.drainTarget(InstanceDrainRequest{ID: id, Undo: true}, "")
	if err != nil {
		return nil, err
	}
	return (&instanceDrain{h: h, undo: true}).checks(r, s.Probes().Leases), nil
}

// RebalanceChecks returns the checks of a rebalance of the only ring in one view, and its moves.
func RebalanceChecks(s *model.Snapshot) ([]Check, []ring.Move) {
	b := &rebalance{jobs.Rebalance{Spread: DefaultSpread, Step: 10}, s.Rings[0].Key}
	return b.checks(viewsOf(s), s.Probes().Leases), b.Moves(s.ServingRing(&s.Rings[0]))
}

// PartitionChecks returns the checks of a change of the only partition ring in one view, and the entries that the
// change would write.
func PartitionChecks(s *model.Snapshot, req PartitionRequest) ([]Check, *partition.Desc, error) {
	var p Plan
	var step Step
	var err error
	if req.Action == RemoveOwner {
		step, err = viewsOf(s).ownerStep(&p, &s.PartitionRings[0], req.Owner)
	} else {
		step, err = viewsOf(s).partitionStep(&p, &s.PartitionRings[0], req)
	}
	if err != nil {
		return nil, nil, err
	}
	written, err := partition.DecodeValue(step.pair.Value)
	return p.Checks, written, err
}
