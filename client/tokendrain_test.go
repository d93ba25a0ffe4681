package client_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/await"
)

// tempo2 is a cluster of Tempo 2 with a querier, in which ingester-0 has the pages that its drain needs.
type tempo2 struct {
	*tempoCluster
	flushes atomic.Int32
	// ahead is added to the clock of the clients.
	ahead atomic.Int64
}

func startTempo2(t *testing.T, ingesters int, unregisters bool, more string) *tempo2 {
	t.Helper()
	settings := fmt.Sprintf("ingester: {lifecycler: {id: NAME, unregister_on_shutdown: %t, ring: "+
		"{replication_factor: 3, zone_awareness_enabled: false, heartbeat_timeout: 5h}}}\n%s", unregisters, more)
	names := []string{"querier-0"}
	for n := range ingesters {
		names = append(names, fmt.Sprint("ingester-", n))
	}
	c := &tempo2{tempoCluster: startTempo(t, settings, names...)}
	c.register(t, ingester, "ingester", ingesters)
	c.pages.Store("ingester-0/flush", func(*http.Request) { c.flushes.Add(1) })
	c.hasUploaded(0, 0)
	return c
}

func (c *tempo2) hasUploaded(blocks, failures int) {
	c.pages.Store("ingester-0/metrics", fmt.Sprintf("tempo_ingester_blocks_flushed_total %d\n"+
		"tempo_ingester_failed_flushes_total %d\n", blocks, failures))
}

func (c *tempo2) connect(t *testing.T) *client.Client {
	t.Helper()
	cfg := c.config()
	cfg.Now = func() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }
	return dial(t, cfg)
}

// edit changes an entry as its instance would.
func (c *tempo2) edit(t *testing.T, id string, change func(*ring.Instance)) {
	t.Helper()
	must(t, c.Put(ingester, clienttest.Edit(c.Ring(id, ingester), id, func(i *ring.Instance) {
		i.Timestamp++
		change(i)
	})))
}

func (c *tempo2) tokensOf(id string) int { return len(c.Ring(id, ingester).Instances[id].Tokens) }

// TestTempo2LeavesOnlyWhenQueriesReadItsBlocks uses a new client for each step, so the handover alone has the progress.
func TestTempo2LeavesOnlyWhenQueriesReadItsBlocks(t *testing.T) {
	c := startTempo2(t, 4, true, "")
	h := viewsOf(t, c.connect(t))[0].PlanHandovers("ingester-0", true)[0]
	drain := func(after time.Duration, want model.HandoverStage) {
		t.Helper()
		c.ahead.Add(int64(after))
		cl := c.connect(t)
		must(t, cl.DrainHandover(t.Context(), viewsOf(t, cl), &h, nil))
		if h.Stage != want {
			t.Fatalf("after %s: got %s (%s), want %s", time.Duration(c.ahead.Load()), h.Stage, h.Waits, want)
		}
	}
	drain(0, model.HandoverDraining)
	if c.tokensOf("ingester-0") > 0 || c.flushes.Load() > 0 {
		t.Fatalf("got %d tokens and %d flushes, want its writes to end first", c.tokensOf("ingester-0"), c.flushes.Load())
	}
	await.Until(t, "the change has reached every node", func() error { // a step does not wait for that
		for _, name := range c.Names() {
			if len(c.Ring(name, ingester).Instances["ingester-0"].Tokens) > 0 {
				return fmt.Errorf("%s still has the tokens", name)
			}
		}
		return nil
	})
	drain(0, model.HandoverDraining)
	if c.flushes.Load() == 0 || h.Gap > 0 {
		t.Fatalf("got %d flushes and the gap %s, want a flush and no gap", c.flushes.Load(), h.Gap)
	}
	c.hasUploaded(0, 1)
	drain(16*time.Minute, model.HandoverDraining)
	c.hasUploaded(1, 1)
	drain(16*time.Minute, model.HandoverDraining)
	drain(14*time.Minute, model.HandoverDraining)
	drain(2*time.Minute, model.HandoverDrained)

	cl := c.connect(t)
	_, err := cl.UndoHandover(t.Context(), viewsOf(t, cl), &h)
	must(t, err)
	want := c.tokensOf("ingester-1")
	if got := c.tokensOf("ingester-0"); got != want {
		t.Errorf("after the undo: got %d tokens, want %d", got, want)
	}
}

func TestTempo2StopsUndrainedOnlyForARestart(t *testing.T) {
	for _, tc := range []struct {
		name        string
		unregisters bool
		req         model.StopRequest
		want        bool
	}{
		{"for good", true, model.StopRequest{MayNotReturn: true}, false},
		{"for a restart", true, model.StopRequest{}, true},
		{"with an entry that stays", false, model.StopRequest{MayNotReturn: true}, true},
	} {
		tc.req.IDs = []string{"ingester-0"}
		result, _, err := startTempo2(t, 4, tc.unregisters, "").connect(t).CanStop(t.Context(), tc.req)
		must(t, err)
		namesTheDrain := strings.Contains(fmt.Sprint(result.Reasons), "ringctl drain ingester-0")
		if result.OK != tc.want || namesTheDrain == tc.want {
			t.Errorf("%s: got the reasons %v, want allowed: %t", tc.name, result.Reasons, tc.want)
		}
	}
}

// TestDrainedTempo2LeavesAfterAnother shows that a scale-down by two needs no wait between the two stops.
func TestDrainedTempo2LeavesAfterAnother(t *testing.T) {
	c := startTempo2(t, 5, true, "")
	c.edit(t, "ingester-0", func(i *ring.Instance) { i.Tokens = nil })
	c.edit(t, "ingester-4", func(i *ring.Instance) { i.State = ring.Left })
	for _, drained := range []bool{false, true} {
		result, _, err := c.connect(t).CanStop(t.Context(), model.StopRequest{IDs: []string{"ingester-0"}, Drained: drained})
		if must(t, err); result.OK != drained {
			t.Errorf("drained %t: got the reasons %v", drained, result.Reasons)
		}
	}
}

func TestRefusedDrainsOfTempo2(t *testing.T) {
	for _, tc := range []struct{ name, settings, drained, want string }{
		{"queries by token", "querier: {query_relevant_ingesters: true}", "", "with querier.query_relevant_ingesters"},
		{"too few would remain", "", "ingester-3", "2 instances would receive writes"},
	} {
		c := startTempo2(t, 4, true, tc.settings)
		if tc.drained != "" {
			c.edit(t, tc.drained, func(i *ring.Instance) { i.Tokens = nil })
		}
		p, err := c.connect(t).PlanInstanceDrain(t.Context(), client.InstanceDrainRequest{ID: "ingester-0"})
		must(t, err)
		if err := p.Allowed(false); !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("%s: got %v, want a refusal with %q", tc.name, err, tc.want)
		}
	}
}

// TestSimultaneousDrainsOfTempo2 lets two other ingesters lose their tokens after the checks of a drain have passed.
func TestSimultaneousDrainsOfTempo2(t *testing.T) {
	c := startTempo2(t, 4, true, "")
	cl := c.connect(t)
	p, err := cl.PlanInstanceDrain(t.Context(), client.InstanceDrainRequest{ID: "ingester-0"})
	must(t, err)
	_, err = cl.Apply(t.Context(), p, client.ApplyOptions{Every: time.Millisecond, Progress: func(client.Progress) {
		c.edit(t, "ingester-1", func(i *ring.Instance) { i.Tokens = nil })
		c.edit(t, "ingester-2", func(i *ring.Instance) { i.Tokens = nil })
	}})
	if model.CodeOf(err) != model.CodeRefused || c.tokensOf("ingester-0") == 0 {
		t.Errorf("got %v and %d tokens, want a refusal that gives the tokens back", err, c.tokensOf("ingester-0"))
	}
}

func TestForgettingTempo2WhileQueriesNeedItsEntry(t *testing.T) {
	for _, tc := range []struct {
		state ring.State
		after time.Duration
		want  client.CheckLevel
	}{
		{ring.Leaving, 10 * time.Minute, client.Refuse},
		{ring.Active, 10 * time.Minute, client.Warn},
		{ring.Leaving, time.Hour, ""},
	} {
		c := startTempo2(t, 4, false, "")
		c.edit(t, "ingester-3", func(i *ring.Instance) { i.State = tc.state })
		must(t, c.Kill("ingester-3"))
		c.servers["ingester-3"].Close()
		c.ahead.Store(int64(tc.after))
		p, err := c.connect(t).PlanForget(t.Context(), client.ForgetRequest{Ring: ingester, IDs: []string{"ingester-3"}})
		must(t, err)
		var got client.CheckLevel
		for _, check := range p.Checks {
			if check.Name == "copies" {
				got = check.Level
			}
		}
		if got != tc.want {
			t.Errorf("%s, after %s: got the checks %+v, want copies at the level %q", tc.state, tc.after, p.Checks, tc.want)
		}
	}
}
