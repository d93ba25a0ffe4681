package distributor

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// checkedStub refuses a push without a tenant as the store of a replica does, and counts such pushes.
type checkedStub struct {
	*replicaStub
	checks atomic.Int64
}

func (k *checkedStub) Push(
	ctx context.Context, p Path, to *ring.Instance, id string, otlp []byte, at time.Time,
	_ *query.Placement,
) error {
	err := k.replicaStub.Push(ctx, p, to, id, otlp, at, nil)
	if id != "" {
		return err
	}
	if k.checks.Add(1); err == nil {
		err = status.Error(codes.Unavailable, "push: "+tenant.ErrMissing.Error())
	}
	return err
}

func newChecked(t *testing.T, n int) (d *Distributor, k *checkedStub, now *time.Time) {
	k = &checkedStub{replicaStub: &replicaStub{spans: map[string]map[trace.ID]int{}, down: map[string]error{}}}
	now = new(epoch)
	r := ring.New(instances(n, 1), ring.Config{ReplicationFactor: 3, HeartbeatTimeout: time.Hour})
	return newDistributor(t, r, k.replicaStub, func(_ *Config, deps *Deps) {
		deps.Pusher, deps.Now = k, func() time.Time { return *now }
	}), k, now
}

// With any set of failing replicas, the check passes exactly if a large export is stored, and names these replicas.
func TestCheckAgreesWithExports(t *testing.T) {
	for down := range 1 << 5 {
		d, k, _ := newChecked(t, 5)
		var want, got []string
		for i := range 5 {
			if id := fmt.Sprint("ingester-", i); down>>i&1 == 1 {
				k.down[id], want = status.Error(codes.Unavailable, "connection refused"), append(want, id)
			}
		}
		d.Check(t.Context(), []string{"a"})
		r := d.Check(t.Context(), []string{"a"})
		report := d.WithChecks(nil, true)
		for i := 0; report != nil && i < len(report.Calls); i++ {
			got = append(got, report.Calls[i].Instance)
		}
		otlp, _ := exportOf(rand.New(rand.NewPCG(1, 1)), 300, 1)
		_, err := d.Push(t.Context(), "a", otlp)
		isReported := report != nil && report.Writes.Failed > 0
		if (r.Err == nil) != (err == nil) || isReported != (err != nil) || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("without %v: got %v and %+v from the check, and %v from the export", want, r.Err, report, err)
		}
	}
}

func TestCheckReachesEveryPartition(t *testing.T) {
	for _, n := range []int{1, 2, 3, 4, 8, 32} {
		r, parts := ring.New(instances(n, 1), ring.Config{HeartbeatTimeout: time.Hour}), partition.NewDesc()
		for i := range int32(n) {
			if _, err := partition.AddPartition(parts, i, partition.Active, epoch); err != nil {
				t.Fatal(err)
			}
			partition.AddOwner(parts, fmt.Sprint("ingester-", i), i, partition.OwnerActive, epoch)
		}
		for down := range n + 1 { // the last one does not exist
			k := &replicaStub{spans: map[string]map[trace.ID]int{}}
			k.down = map[string]error{fmt.Sprint("ingester-", down): status.Error(codes.Unavailable, "down")}
			d := newDistributor(t, r, k, func(c *Config, deps *Deps) {
				c.Path, deps.Partitions = Partitions, fixedPartitions{partition.New(parts)}
			})
			if got := d.Check(t.Context(), []string{"a"}); (got.Err != nil) != (down < n) {
				t.Errorf("%d partitions without the owner of partition %d: got %v", n, down, got.Err)
			}
		}
	}
}

func TestCheckFailsWithoutIngesters(t *testing.T) {
	d, _, _ := newChecked(t, 0)
	if r := d.Check(t.Context(), []string{"a"}); r.Public != "the ring is empty" {
		t.Errorf("got %+v, want a failure for the empty ring", r)
	}
}

func TestExportsSpareTheCallsOfChecks(t *testing.T) {
	d, k, now := newChecked(t, 3)
	otlp, _ := exportOf(rand.New(rand.NewPCG(1, 1)), 1, 1)
	for i, want := range []int64{3, 3, 0, 3} {
		if *now = now.Add(5 * time.Second); i == 2 {
			if _, err := d.Push(t.Context(), "a", otlp); err != nil {
				t.Fatal(err)
			}
			d.Close() // waits for the third replica
		}
		if r := d.Check(t.Context(), []string{"a"}); r != (CheckResult{}) || k.checks.Load() != want {
			t.Errorf("check %d: got %+v and %d calls, want a pass and %d", i, r, k.checks.Load(), want)
		}
		k.checks.Store(0)
	}
}
