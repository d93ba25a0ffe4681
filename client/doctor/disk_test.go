package doctor_test

import (
	"testing"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func (c *cluster) reportDisks(disks ...ringapi.Disk) {
	c.report("tempod", func(*model.Process) {})
	c.options.Probes.Processes[0].Report = &ringapi.Node{FillingDisks: disks}
}

func TestFillingDiskNamesTimeAndSetting(t *testing.T) {
	blocks := ringapi.Disk{Holds: "blocks", SecondsLeft: 7200, Setting: "some.key"}
	for want, disks := range map[string][]ringapi.Disk{
		"the disk for blocks is full in about 2h0m; some.key would delete the oldest blocks to free space": {blocks},
		"the disk for wal is full": {blocks, {Holds: "wal"}},
	} {
		c := healthy(t)
		c.reportDisks(disks...)
		found := doctor.Diagnose([]*model.Snapshot{c.snapshot("10.0.0.1:7946")}, doctor.Options{})
		if len(found) != 1 || found[0].Cause != want || len(found[0].Evidence) != len(disks) {
			t.Errorf("got %+v, want one finding with each disk and the cause %q", found, want)
		}
	}
}
