package client_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
)

var anHour = client.LeaseRequest{Holder: "first", Duration: time.Hour}

// TestConcurrentCallers lets one caller for each of three replicas request a lease until one has it.
func TestConcurrentCallers(t *testing.T) {
	cluster := start(t, clienttest.Config{})
	must(t, cluster.Put(ingester, clienttest.Ring("node", 3, 8, time.Now())))
	var granted atomic.Int32
	for round := 0; granted.Load() == 0 && round < 10; round++ {
		var wg sync.WaitGroup
		for _, name := range cluster.Names() {
			c := dial(t, client.Config{Seeds: []string{cluster.Addr(name)}, HeartbeatTimeout: time.Hour})
			wg.Go(func() {
				if result, _, err := c.HoldStop(t.Context(), model.StopRequest{IDs: []string{name}}, anHour); err != nil {
					t.Error(err)
				} else if result.OK {
					granted.Add(1)
				}
			})
		}
		wg.Wait()
	}
	must(t, cluster.Kill("node-0")) // the others keep the lease
	leases := viewsOf(t, dial(t, client.Config{Seeds: cluster.Seeds()}))[0].Probes().Leases
	if granted.Load() != 1 || len(leases) != 1 {
		t.Errorf("%d callers got a yes, with the leases %v; want one", granted.Load(), leases)
	}
}

func TestNoLeaseStore(t *testing.T) {
	c := dial(t, startIngesters(t, 3, false).config())
	_, _, err := c.HoldStop(t.Context(), model.StopRequest{IDs: []string{"ingester-0"}}, anHour)
	if !errors.Is(err, client.ErrNoLeaseStore) || model.CodeOf(err) != model.CodeRefused {
		t.Errorf("got %v, want a refusal because there is no store", err)
	}
}

func TestLeasesOfDrains(t *testing.T) {
	cluster, c := drained(t)
	check := func(partition int32, holder, want string) {
		t.Helper()
		_, err := c.HoldDrain(t.Context(), client.DrainRequest{Partition: partition}, client.LeaseRequest{Holder: holder})
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s drains %d: got %v, want %s", holder, partition, err, want)
		}
	}
	check(1, "first", "<nil>")
	check(1, "second", "first is draining it")
	check(0, "second", "the last ACTIVE partition")
	check(1, "first", "<nil>") // it resumes
	cluster.Cut("node-1")
	cluster.Cut("node-2")
	check(1, "first", "no majority")
}
