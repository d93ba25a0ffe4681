package replica

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// upgrade is a cluster of the replicas a and b in virtual time, which begins on 2000-01-01 at 00:00.
//
// Release cfb349aa wrote testdata/waited as replica a at 00:23, among 100 other tenants. The tenant "t" sent
// one span at 00:02, two at 00:10 and four at 00:18. None is in a block, and the first three are in the log twice,
// because that release logged waiting spans again. The replica b starts with an empty disk.
type upgrade struct {
	Peers // two replicas need no surveys

	t        *testing.T
	dir      string
	replicas sync.Map // *Replica by id
	uploaded sync.Map // the number of spans of "t" in the last block, by id
	stops    map[string]func()
}

const waitedSpans = 7

// pass lets virtual time pass.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func newUpgrade(t *testing.T) *upgrade {
	u := &upgrade{t: t, dir: t.TempDir(), stops: map[string]func(){}}
	if err := os.CopyFS(filepath.Join(u.dir, "a"), os.DirFS("testdata/waited")); err != nil {
		t.Fatal(err)
	}
	pass(18 * time.Minute)
	segment := filepath.Join(u.dir, "a", "wal", "0000000001-e9ba0e7d.wal")
	if err := os.Chtimes(segment, time.Now(), time.Now()); err != nil {
		t.Fatal(err)
	}
	pass(5 * time.Minute)
	return u
}

func (u *upgrade) start(id string) {
	log := slog.New(slog.DiscardHandler)
	store, err := recent.Open(recent.Config{
		Dir: filepath.Join(u.dir, id), Tick: 10 * time.Second,
		Upload: func(_ context.Context, _, _ string, meta *block.Meta) error {
			u.uploaded.Store(id, int(meta.Spans))
			return nil
		},
	}, log, nil)
	if err != nil {
		u.t.Fatal(err)
	}
	d := ring.NewDesc()
	for n, id := range []string{"a", "b"} {
		d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Tokens: []uint32{uint32(n) << 28}}
	}
	owners := ring.New(d, ring.Config{ReplicationFactor: 3})
	r := New(Config{
		ID: id, Placement: NewPlacement(func() *ring.Ring { return owners }),
		BlocksAfter: 11 * time.Minute, Threads: 1, Now: time.Now,
	}, store, nil, u, log, nil)
	u.replicas.Store(id, r)
	ctx, cancel := context.WithCancel(u.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { _ = r.Run(ctx) })
	u.stops[id] = func() { u.replicas.Delete(id); cancel(); wg.Wait() }
	u.t.Cleanup(u.stops[id])
}

func (u *upgrade) replica(id string) *Replica {
	v, _ := u.replicas.Load(id)
	r, _ := v.(*Replica)
	return r
}

// count returns the spans of "t" on a replica, and whether it reports spans before 00:05 as late ones.
func (u *upgrade) count(id string) (spans int, late bool) {
	req := metrics.Request{Query: "{ } | count_over_time()", Start: 1, End: time.Now().UnixNano(), Instant: true}
	plan, err := metrics.Prepare(req)
	if err != nil {
		u.t.Fatal(err)
	}
	old := query.Times{Start: 1, End: time.Date(2000, 1, 1, 0, 5, 0, 0, time.UTC).UnixNano()}
	q := &query.Request{Tenant: "t", Metrics: &req, Late: &query.LateCheck{Held: old}}
	response, err := u.replica(id).Query(u.t.Context(), q)
	if err != nil {
		u.t.Fatal(err)
	}
	for _, series := range querytest.Series(u.t, plan, response.Metrics) {
		spans += int(series.Values[0])
	}
	return spans, slices.ContainsFunc(response.Late, old.Overlaps)
}

func (u *upgrade) Digest(ctx context.Context, id string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	if u.replica(id) == nil {
		return nil, errors.New("connection refused")
	}
	return u.replica(id).Digest(ctx, r)
}

func (u *upgrade) Keys(ctx context.Context, id string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	return u.replica(id).Keys(ctx, r)
}

func (u *upgrade) Spans(ctx context.Context, id string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	return u.replica(id).Spans(ctx, r)
}

// Spans that have waited are all there after an upgrade. Older blocks than usual may have their copies, so a replica
// must report them as late spans; the tests of the query-frontend show that such spans count once.
func TestUpgradeWithSpansThatHaveWaited(t *testing.T) {
	for name, c := range map[string]struct {
		id       string
		restarts bool
	}{
		"where they arrived":     {id: "a"},
		"after another restart":  {id: "a", restarts: true},
		"as copies":              {id: "b"},
		"copies after a restart": {id: "b", restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				u := newUpgrade(t)
				u.start("a")
				u.start("b")
				pass(time.Minute)
				if c.restarts {
					u.stops["a"]()
					u.stops["b"]()
					u.start(c.id)
				}
				if spans, late := u.count(c.id); spans != waitedSpans || !late {
					t.Errorf("got %d spans, reported as late: %t; want %d, true", spans, late, waitedSpans)
				}
				pass(11 * time.Minute)
				if got, _ := u.uploaded.Load(c.id); got != waitedSpans {
					t.Errorf("got a block of %v spans, want one of %d", got, waitedSpans)
				}
				if _, err := os.Stat(filepath.Join(u.dir, "a", "waited")); !errors.Is(err, fs.ErrNotExist) {
					t.Errorf("got %v for the file waited, want it removed", err)
				}
			})
		})
	}
}
