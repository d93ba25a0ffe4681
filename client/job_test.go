package client_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// checkRefusal compares the reason against a plan; "<nil>" is none.
func checkRefusal(t *testing.T, want string, p *client.Plan, err error) {
	t.Helper()
	if err == nil {
		err = p.Allowed(false)
	}
	if !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestJobsSeeLeases(t *testing.T) {
	cluster := start(t, clienttest.Config{Names: []string{"node-0", "node-1", "node-2", "node-3"}})
	must(t, cluster.Put(ingester, clienttest.Ring("node", 4, 8, time.Now())))
	c := dial(t, client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour})
	drain := func(id, holder string) (*client.Plan, error) {
		return c.PlanInstanceDrain(t.Context(), client.InstanceDrainRequest{ID: id, Lease: client.LeaseRequest{Holder: holder}})
	}
	check := func(id, holder, want string) {
		t.Helper()
		p, err := drain(id, holder)
		checkRefusal(t, want, p, err)
	}
	cluster.Describe(func(_ string, n *ringapi.Node) { n.Product, n.Ingesters = "tempod", &ringapi.IngesterView{} })
	check("node-9", "first", "not found")

	first, err := drain("node-0", "first")
	must(t, err)
	late, err := drain("node-1", "second") // planned before the first one runs
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err = c.Apply(ctx, first, client.ApplyOptions{Progress: func(p client.Progress) {
		if p.Job == nil || ctx.Err() != nil {
			return
		}
		defer cancel()
		check("node-0", "second", "first has a lease")
		check("node-0", "first", "<nil>") // it resumes
		_, err := c.Apply(ctx, late, client.ApplyOptions{})
		checkRefusal(t, "fewer copies", late, err)
		rebalance, err := c.PlanRebalance(ctx, client.RebalanceRequest{})
		checkRefusal(t, "first has a lease", rebalance, err)
	}})
	if !errors.Is(err, context.Canceled) || !cluster.Ring("node-3", ingester).Instances["node-0"].ReadOnly {
		t.Errorf("got %v, want an interruption after node-0 became read-only", err)
	}
	if leases := viewsOf(t, c)[0].Probes().Leases; len(leases) > 0 {
		t.Errorf("got the leases %v after the interruption, want none", leases)
	}
}

func TestJobsJudgeHealthByTheNewestEntry(t *testing.T) {
	names := []string{"node-0", "node-1", "node-2", "node-3", "node-4"}
	for _, tc := range []struct {
		older, newer ring.State
		want         string
	}{
		{ring.Joining, ring.Active, "<nil>"},
		{ring.Active, ring.Leaving, "do not serve: node-4 (LEAVING)"},
		{ring.Leaving, ring.Left, "<nil>"},
	} {
		for _, informed := range []string{"node-0", "node-4"} {
			t.Run(fmt.Sprint(tc.older, " and ", tc.newer, " on ", informed), func(t *testing.T) {
				cluster := start(t, clienttest.Config{Names: names})
				now := time.Now().Add(-time.Second)
				with := func(state ring.State, at time.Time) *ring.Desc {
					return clienttest.Edit(clienttest.Ring("node", len(names), 8, now), "node-4", func(i *ring.Instance) {
						i.State, i.Timestamp = state, at.Unix()
					})
				}
				must(t, cluster.Put(ingester, with(tc.older, now)))
				must(t, cluster.Put(ingester, with(tc.newer, now.Add(time.Second)), informed))
				cluster.Describe(func(_ string, n *ringapi.Node) { n.Product, n.Ingesters = "tempod", &ringapi.IngesterView{} })
				c := dial(t, client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour})
				p, err := c.PlanInstanceDrain(t.Context(), client.InstanceDrainRequest{ID: "node-1"})
				checkRefusal(t, tc.want, p, err)
			})
		}
	}
}

func TestJobsSayWhyAnInstanceDoesNotServe(t *testing.T) {
	cluster := start(t, clienttest.Config{Names: []string{"node-0", "node-1", "node-2", "node-3", "node-4"}})
	must(t, cluster.Put(ingester, clienttest.Ring("node", 5, 8, time.Now())))
	cluster.Describe(func(name string, n *ringapi.Node) {
		n.Product, n.Ingesters = "tempod", &ringapi.IngesterView{}
		if name == "node-4" {
			n.NotReady = "it is still catching up"
		}
	})
	c := dial(t, client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour})
	p, err := c.PlanInstanceDrain(t.Context(), client.InstanceDrainRequest{ID: "node-1"})
	checkRefusal(t, "do not serve: node-4 (not ready: it is still catching up)", p, err)
}

func TestSimulatedTenants(t *testing.T) {
	cluster := start(t, clienttest.Config{})
	d := clienttest.Ring("ingester", 12, 8, time.Now())
	must(t, cluster.Put(ingester, d))
	r, spared := ring.New(d, ring.Config{}), "b"
	for shared := true; shared; { // find a tenant with other instances than a
		spared += "b"
		shared = slices.ContainsFunc(r.ShuffleShard(spared, 3).Instances(), func(i ring.Instance) bool {
			_, ok := r.ShuffleShard("a", 3).InstanceByID(i.ID)
			return ok
		})
	}
	cluster.Describe(func(_ string, n *ringapi.Node) {
		n.Roles, n.Ingesters = []string{"distributor"}, &ringapi.IngesterView{ShardSizes: map[string]int{"a": 3, spared: 3}}
	})
	s := viewsOf(t, dial(t, client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour}))[0]
	shard, _ := s.Shard(&s.Rings[0], "a", 3)
	sim, err := s.Simulate(model.WhatIf{Ring: "ingester", Lose: shard[:2]})
	must(t, err)
	var got []string
	for _, tenant := range sim.Tenants {
		got = append(got, fmt.Sprintf("%s: %d of %d, writes %t", tenant.Tenant, len(tenant.Lost), tenant.Instances, tenant.Write.OK))
	}
	if want := "[*: 2 of 12, writes false a: 2 of 3, writes false " + spared + ": 0 of 3, writes true]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
