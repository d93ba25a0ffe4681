package model_test

import (
	"testing"

	"github.com/ringctl/ringctl/client/model"
)

func TestHeadlineIsAsSevereAsEachFinding(t *testing.T) {
	for severity, want := range map[model.Verdict]string{
		model.Critical: "CRITICAL  nothing reads it; otherwise writes should work",
		model.Warning:  "WARNING  writes should work",
	} {
		h := model.Headline{Verdict: model.OK, Text: "writes should work"}
		h.Raise(severity, "nothing reads it")
		if h.String() != want {
			t.Errorf("got %q, want %q", h, want)
		}
	}
}
