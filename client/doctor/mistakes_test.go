package doctor_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// setClocks lets the clocks of some ingesters, or with "*" of all processes, be ahead, and dates their heartbeats so.
func (c *cluster) setClocks(ahead map[string]time.Duration) {
	c.report("tempod", func(p *model.Process) {
		by := ahead[p.Name] + ahead["*"]
		p.Clock = model.ClockOf(now.Add(by), now)
		for _, d := range []*ring.Desc{c.ingesters, c.liveStores} {
			if _, ok := d.Instances[p.Name]; ok {
				clienttest.Edit(d, p.Name, clienttest.HeartbeatAge(now, -by))
			}
		}
	})
}

// addDistributors adds a ring with some dead instances and a live one.
func (c *cluster) addDistributors(dead int) {
	d := &ring.Desc{Instances: map[string]ring.Instance{}}
	for n := range dead + 1 {
		id := fmt.Sprint("distributor-", n)
		d.Instances[id] = ring.Instance{ID: id, Addr: "10.0.2.1:9095", Timestamp: now.Unix() - 3600*int64(n)}
	}
	c.nodes = append(c.nodes, wire.Node{Name: "distributor-0", Addr: "10.0.2.1:7946"})
	c.pairs = append(c.pairs, wire.Pair{Key: "collectors/distributor", Codec: ring.Codec, Value: ring.EncodeValue(d)})
}

// folded returns the headline and the findings that a person reads, without those of the cluster before the mistake.
func folded(c *cluster, before string) string {
	view := c.snapshot("10.0.0.1:7946")
	var lines []string
	for _, f := range doctor.Fold(doctor.Diagnose([]*model.Snapshot{view}, doctor.Options{})) {
		if line := f.Name() + ": " + f.Cause + " | " + f.Fix; !strings.Contains(before, line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

func TestAWrongClockIsOneFinding(t *testing.T) {
	const wait, far = " | ringctl wait --for=healthy --max 15m", 20 * time.Minute
	for want, ahead := range map[string]map[string]time.Duration{
		"wrong-clock ingester-3: its clock is 20m0s ahead of the cluster" + wait: {"ingester-3": far},
		"wrong-clock ingester-3: its clock is 20m0s behind the cluster" + wait:   {"ingester-3": -far},
		"wrong-clock ingester-3: its clock is 20s behind the cluster" + wait:     {"ingester-3": -20 * time.Second},
		"clock-skew: this machine's clock is 20m0s behind the cluster | ":        {"*": far},
		"clock-skew: this machine's clock is 20m0s ahead of the cluster | ":      {"*": -far},
		"": {"ingester-3": 5 * time.Second},
	} {
		c := healthy(t)
		c.setClocks(nil)
		before := folded(c, "")
		if c.setClocks(ahead); folded(c, before) != want {
			t.Errorf("%v: got\n%s\nwant\n%s", ahead, folded(c, before), want)
		}
		if c.setClocks(nil); folded(c, before) != "" {
			t.Errorf("%v: got %s after the clock was corrected, want no finding", ahead, folded(c, before))
		}
	}
}

func TestAFutureHeartbeatOfACorrectedClockNeedsOnlyTime(t *testing.T) {
	c := healthy(t)
	c.setClocks(nil)
	before := folded(c, "")
	c.edit("ingester-3", clienttest.HeartbeatAge(now, -3*time.Minute))
	if got := folded(c, before); !strings.HasPrefix(got, "future-heartbeat") || strings.Contains(got, "forget") {
		t.Errorf("got %s, want one finding that waits", got)
	}
}

func TestOneProcessInManyRingsIsNoMajority(t *testing.T) {
	c := healthy(t)
	for _, key := range []string{"distributor", "querier", "compactor"} {
		d := clienttest.Ring("node", 3, 1, now)
		clienttest.Edit(d, "node-2", clienttest.HeartbeatAge(now, -3*time.Minute))
		c.pairs = append(c.pairs, wire.Pair{Key: "collectors/" + key, Codec: ring.Codec, Value: ring.EncodeValue(d)})
	}
	if got := folded(c, ""); strings.Count(got, "future-heartbeat") != 1 || strings.Contains(got, "clock-skew") {
		t.Errorf("got\n%s\nwant one future-heartbeat, and no blame for this machine", got)
	}
}

func TestThousandsOfDeadEntriesAreOneFinding(t *testing.T) {
	c := healthy(t)
	c.addDistributors(3000)
	want := "many-dead distributor: 3000 of 3001 instances are dead | " +
		"ringctl forget distributor --state unhealthy --older-than 5m --max-changes 3000 --dry-run"
	if got := folded(c, ""); got != want {
		t.Errorf("got\n%.1000s\nwant\n%s", got, want)
	}
}

func TestZonesThatDifferAreNoSpellings(t *testing.T) {
	for zone, isReported := range map[string]bool{"a ": true, "-A": true, "a1": false, "d": false} {
		c := healthy(t)
		c.edit("ingester-3", func(i *ring.Instance) { i.Zone = zone })
		if got := folded(c, ""); strings.Contains(got, "zone-spelling") != isReported {
			t.Errorf("%q: got %s, want zone-spelling: %t", zone, got, isReported)
		}
	}
}
