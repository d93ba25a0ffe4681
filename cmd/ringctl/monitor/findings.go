package monitor

import (
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
)

// Diagnose returns the findings of ringctl doctor for metrics.
func Diagnose(views []*model.Snapshot, failed map[string]error) []Finding {
	var out []Finding
	for _, f := range doctor.Diagnose(views, doctor.Options{Unreachable: failed, Ungrouped: true}) {
		out = append(out, Finding{Rule: f.Rule, Severity: f.Severity})
	}
	return out
}
