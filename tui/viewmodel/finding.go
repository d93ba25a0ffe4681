package viewmodel

import "github.com/ringctl/ringctl/client/model"

// Finding is a problem found by the doctor.
type Finding struct {
	// Rule is the stable id of the rule.
	Rule     string
	Severity model.Verdict
	// Ring is the short name of the ring, Subject an instance or partition.
	Ring, Subject string
	// Cause is the diagnosis in one sentence; Evidence supports it.
	Cause    string
	Evidence []string
	// Action describes the next step.
	Action string `json:",omitempty"`
	// Fix is the command that fixes it; empty if there is none.
	Fix string
}

// String returns the cause after its subject, to which it may refer as "it".
func (f *Finding) String() string {
	if f.Subject == "" {
		return f.Cause
	}
	return model.TrimNodeSuffix(f.Subject) + ": " + f.Cause
}
