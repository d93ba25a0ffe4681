package client

import "github.com/ringctl/ringctl/client/model"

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
