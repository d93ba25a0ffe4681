package livestore

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

type owned struct {
	state partition.State
	since time.Time
	gone  bool
}

func (o *owned) ID() int32 { return 3 }

func (o *owned) Current() (partition.Partition, bool) {
	return partition.Partition{ID: 3, State: o.state, StateTimestamp: o.since.Unix()}, !o.gone
}

func export(id trace.ID) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	now := uint64(time.Now().UnixNano())
	b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1}, Name: []byte("a"), Start: now, End: now + 5})
	return b.Append(nil)
}

func TestInactivePartitionRefusesSpans(t *testing.T) {
	store, err := recent.Open(recent.Config{Dir: t.TempDir()}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	now := time.Unix(1_800_000_000, 0)
	o := &owned{since: now}
	empty := ring.New(ring.NewDesc(), ring.Config{})
	cfg := replica.Config{Placement: replica.NewPlacement(func() *ring.Ring { return empty }), Threads: 1, Now: time.Now}
	l := New(replica.New(cfg, store, nil, nil, slog.New(slog.DiscardHandler), nil), o, func() time.Time { return now })
	for n, tt := range []struct {
		name  string
		state partition.State
		ago   time.Duration
		gone  bool
		code  codes.Code
	}{
		{"pending", partition.Pending, time.Hour, false, codes.OK},
		{"active", partition.Active, time.Hour, false, codes.OK},
		{"just deactivated", partition.Inactive, gossipDelay, false, codes.OK},
		{"inactive", partition.Inactive, gossipDelay + time.Second, false, codes.Unavailable},
		{"not in the ring yet", partition.Inactive, time.Hour, true, codes.OK},
	} {
		o.state, o.since, o.gone = tt.state, now.Add(-tt.ago), tt.gone
		id := trace.ID{byte(n), 1}
		err := l.Push(t.Context(), "x", export(id), time.Now(), nil)
		if status.Code(err) != tt.code {
			t.Errorf("%s: %v", tt.name, err)
		}
		if err != nil && !strings.Contains(err.Error(), "partition 3 is INACTIVE") {
			t.Errorf("%s: %v does not say why", tt.name, err)
		}
		a, err := l.Query(t.Context(), &query.Request{Tenant: "x", TraceID: &id})
		if err != nil || (len(a.Trace) > 0) != (tt.code == codes.OK) {
			t.Errorf("%s: %v %+v", tt.name, err, a)
		}
	}
	first := trace.ID{0, 1} // readable whatever the state
	o.state, o.gone = partition.Inactive, false
	if a, err := l.Query(t.Context(), &query.Request{Tenant: "x", TraceID: &first}); err != nil || len(a.Trace) == 0 {
		t.Errorf("inactive partition cannot be read: %v %+v", err, a)
	}
}

// TestOwnersAreARing follows the owners of partition 1 while they come and go.
func TestOwnersAreARing(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	parts, stores := &partition.Desc{Partitions: map[int32]partition.Partition{}, Owners: map[string]partition.Owner{}}, ring.NewDesc()
	var p *partition.Ring
	var s *ring.Ring
	o := NewOwners(1, func() *partition.Ring { return p }, func() *ring.Ring { return s })
	own := func(id string, part int32, known bool) {
		parts.Owners[id] = partition.Owner{OwnedPartition: part, State: partition.OwnerActive}
		if known {
			stores.Instances[id] = ring.Instance{ID: id, Addr: id + ":1", State: ring.Active, Timestamp: now.Unix()}
		}
		p, s = partition.New(parts), ring.New(stores, ring.Config{HeartbeatTimeout: time.Minute})
	}
	parts.Partitions[1] = partition.Partition{ID: 1, State: partition.Active, Tokens: []uint32{5}}
	own("a", 1, true)
	one := o.Ring()
	if o.Ring() != one {
		t.Error("the ring is made again without a change")
	}
	own("b", 2, true)
	if !o.Ring().SameRanges(one) {
		t.Error("an owner of another partition changes the ring")
	}
	own("c", 1, true)
	own("d", 1, false)
	r := o.Ring()
	if len(r.Instances()) != 3 || r.Config().ReplicationFactor != 3 {
		t.Fatalf("instances %+v", r.Instances())
	}
	for keys, owners := range r.Ranges(ring.Write) {
		if len(owners) != 3 || r.Need(3) != 2 {
			t.Errorf("%v has %d owners, %d needed", keys, len(owners), r.Need(3))
		}
	}
	if set, err := r.AllHealthy(ring.Read, now); err != nil || len(set.Instances) != 2 {
		t.Errorf("healthy are %+v: %v", set.Instances, err)
	}
}
