package check

import (
	"testing"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
)

func TestHeadlineIsAsSevereAsEachFinding(t *testing.T) {
	for severity, want := range map[model.Verdict]string{
		model.Critical: "CRITICAL  nothing reads it; otherwise writes should work",
		model.Warning:  "WARNING  writes should work",
	} {
		h := model.Headline{Verdict: model.OK, Text: "writes should work"}
		raiseHeadline(&h, []doctor.Finding{{Severity: severity, Cause: "nothing reads it"}})
		if h.String() != want {
			t.Errorf("got %q, want %q", h, want)
		}
	}
}
