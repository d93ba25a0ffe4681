package doctor_test

import (
	"testing"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func reportsRisk(kind string) func(*cluster) {
	return func(c *cluster) {
		c.report("tempod", func(*model.Process) {})
		c.options.Probes.Processes[0].Report = &ringapi.Node{Risks: []ringapi.Risk{{Kind: kind, Text: "act now"}}}
	}
}

func TestOnlyARiskThatLosesDataNowChangesTheVerdict(t *testing.T) {
	for kind, want := range map[string]model.Verdict{ringapi.RiskRetention: model.Warning, ringapi.RiskBackup: model.OK} {
		c := healthy(t)
		reportsRisk(kind)(c)
		if got := c.snapshot("10.0.0.1:7946").Verdict; got != want {
			t.Errorf("%s: got %s, want %s", kind, got, want)
		}
	}
}
