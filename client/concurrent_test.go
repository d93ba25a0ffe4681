package client_test

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TestSimultaneousDeactivations deactivates both partitions of a cluster at once. With leases exactly one caller
// succeeds. Without them both may be refused, but a partition stays ACTIVE.
func TestSimultaneousDeactivations(t *testing.T) {
	for name, cfg := range map[string]clienttest.Config{"leases": {}, "no leases": {Foreign: true}} {
		t.Run(name, func(t *testing.T) {
			cluster := start(t, cfg)
			d, err := clienttest.Partitions(2, time.Now(), []string{"live-store-0"}, []string{"live-store-1"})
			must(t, err)
			must(t, cluster.Put(stores, clienttest.Ring("live-store", 2, 0, time.Now(), "a")))
			must(t, cluster.PutPartitions(parts, d))
			c := dial(t, client.Config{Seeds: cluster.Seeds()})
			var plans [2]*client.Plan
			for id := range plans {
				req := client.PartitionRequest{Partition: int32(id), Action: client.Deactivate, AndLock: true}
				plans[id], err = c.PlanPartition(t.Context(), req)
				must(t, err)
			}
			var errs [2]error
			var callers sync.WaitGroup
			for id, p := range plans {
				callers.Go(func() { _, errs[id] = c.Apply(t.Context(), p, client.ApplyOptions{}) })
			}
			callers.Wait()
			refused := 0
			for id, err := range errs {
				entry := cluster.Partitions("node-0", parts).Partitions[int32(id)]
				isUnchanged := entry.State == partition.Active && !entry.StateChangeLocked
				isRefused := model.CodeOf(err) == model.CodeRefused
				if isRefused != isUnchanged || (err != nil && !isRefused) {
					t.Errorf("partition %d is %s after the error %v", id, entry.State, err)
				}
				if isRefused {
					refused++
				}
			}
			if refused == 0 || (refused == 2 && !cfg.Foreign) {
				t.Errorf("got the errors %v, want one refusal", errs)
			}
			if left := viewsOf(t, c)[0].Probes().Leases; len(left) > 0 {
				t.Errorf("got the leases %v, want none", left)
			}
		})
	}
}

// TestChangeWithoutAMajority checks that the want of a lease does not prevent a repair.
func TestChangeWithoutAMajority(t *testing.T) {
	cluster, c := drained(t)
	p, err := c.PlanPartition(t.Context(), client.PartitionRequest{Partition: 1, Action: client.Deactivate})
	must(t, err)
	cluster.Cut("node-1")
	cluster.Cut("node-2")
	_, err = c.Apply(t.Context(), p, client.ApplyOptions{Wait: -1})
	must(t, err)
	if got := cluster.Partitions("node-0", parts).Partitions[1].State; got != partition.Inactive {
		t.Errorf("got %s, want INACTIVE", got)
	}
}

// TestActivationRespectsLeases activates a partition whose only owner another caller is about to stop.
func TestActivationRespectsLeases(t *testing.T) {
	cluster, c := drained(t)
	cluster.Describe(func(_ string, n *ringapi.Node) { n.WritePaths = []string{"kafka"} })
	p, err := c.PlanPartition(t.Context(), client.PartitionRequest{Partition: 1, Action: client.Deactivate})
	must(t, err)
	_, err = c.Apply(t.Context(), p, client.ApplyOptions{})
	must(t, err)
	p, err = c.PlanPartition(t.Context(), client.PartitionRequest{Partition: 1, Action: client.Activate})
	must(t, err)
	_, _, err = c.TakeLease(t.Context(), viewsOf(t, c), []string{"live-store-1"}, anHour)
	must(t, err)
	_, err = c.Apply(t.Context(), p, client.ApplyOptions{})
	if model.CodeOf(err) != model.CodeRefused || !strings.Contains(err.Error(), "first has a lease on live-store-1") {
		t.Errorf("got %v, want a refusal that names the lease", err)
	}
}
