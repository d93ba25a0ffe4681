package register

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/engine/internal/support/census"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// cluster runs registers in virtual time, with stand-ins for the ring, the replicas and the network.
type cluster struct {
	t   *testing.T
	dir string
	bucket.Bucket
	longestExport            time.Duration // set before the first process starts
	bucketIsDown, haveCopied atomic.Bool
	writes                   atomic.Int32
	ringCopies               atomic.Int32           // that the ring promises; 0 for two
	cutOff                   atomic.Pointer[string] // the process that reaches only the bucket

	mu        sync.Mutex
	entries   map[string]ring.Instance
	processes map[string]*process
}

// process is an ingester, or a querier without an Own.
type process struct {
	*Register
	c    *cluster
	id   string
	own  *Own
	end  func()
	dead atomic.Bool
	has  atomic.Bool // spans outside the bucket
}

// withNewCluster runs a script on three ingesters that have had no push.
func withNewCluster(t *testing.T, script func(c *cluster), options ...func(c *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, dir: t.TempDir(), entries: map[string]ring.Instance{}, processes: map[string]*process{}}
		for _, apply := range options {
			apply(c)
		}
		var err error
		c.Bucket, err = local.Open(filepath.Join(c.dir, "bucket"))
		c.must(err)
		defer func() { c.kill(slices.Collect(maps.Keys(c.processes))...) }()
		for _, id := range []string{"a", "b", "c"} {
			c.start(id)
		}
		time.Sleep(time.Second)
		script(c)
	})
}

func withCluster(t *testing.T, script func(c *cluster), options ...func(c *cluster)) {
	withNewCluster(t, func(c *cluster) {
		for _, id := range []string{"a", "b", "c"} {
			c.push(id, 2)
		}
		time.Sleep(3 * time.Second)
		script(c)
	}, options...)
}

// bucketOf is the bucket as a process reaches it.
type bucketOf struct {
	bucket.Bucket
	p *process
}

func (b bucketOf) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if b.p.c.bucketIsDown.Load() || b.p.dead.Load() {
		return bucket.ErrDown
	}
	b.p.c.writes.Add(1)
	return b.Bucket.Put(ctx, name, r, size)
}

func (b bucketOf) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	if b.p.c.bucketIsDown.Load() {
		return bucket.ErrDown
	}
	return b.Bucket.List(ctx, prefix, f)
}

func (c *cluster) view() View {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, i := range c.entries {
		if c.processes[id] != nil {
			i.Timestamp = time.Now().Unix()
			c.entries[id] = i
		}
	}
	cfg := ring.Config{ReplicationFactor: 3, HeartbeatTimeout: time.Minute}
	return View{Ingesters: ring.New(&ring.Desc{Instances: maps.Clone(c.entries)}, cfg)}
}

func (p *process) exchange(ctx context.Context, addr string, ours *peerpb.Records) (*peerpb.Records, error) {
	p.c.mu.Lock()
	other := p.c.processes[addr]
	p.c.mu.Unlock()
	isCut := p.c.cutOff.Load() != nil && (*p.c.cutOff.Load() == addr) != (*p.c.cutOff.Load() == p.id)
	if other == nil || other.dead.Load() || p.dead.Load() || isCut {
		return nil, errors.New("connection refused")
	}
	return other.Exchange(ctx, ours)
}

func (p *process) Held(time.Duration) (from, to time.Time) {
	if p.has.Load() {
		from = time.Now().Truncate(ringapi.HolderStep)
		return from, from.Add(ringapi.HolderStep)
	}
	return from, to
}

func (p *process) Redundancy() replica.Redundancy {
	return replica.Redundancy{Spread: ringapi.Spread{Copies: int(cmp.Or(p.c.ringCopies.Load(), 2))}}
}
func (*process) NoteDisk(uint64)   {}
func (*process) CopyAbsentShares() {}

func (p *process) AllAreComplete(_ context.Context, since time.Time) bool {
	return p.c.haveCopied.Load() && time.Now().After(since)
}

// open starts a process whose view of the ring comes from a function.
func (c *cluster) open(id string, view func() View, isIngester bool) *process {
	p, dir := &process{c: c, id: id}, filepath.Join(c.dir, id)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		c.t.Fatal(err)
	}
	p.Register = Open(Config{
		Bucket: bucketOf{c.Bucket, p}, File: filepath.Join(dir, "records"), View: view, Exchange: p.exchange,
		Visible: time.Minute, Listed: 6 * time.Minute,
	}, slog.New(slog.DiscardHandler))
	ctx, stop := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	if isIngester {
		p.own = p.Keep(OwnConfig{
			Holder: ringapi.Holder{Ring: ringapi.HeldByIngesters, Instance: id}, Addr: id, Dir: dir, Replica: p, Pushed: p,
			UploadsAtEnd: true, Expects: func() bool { return true }, Done: func() bool { return false },
			LongestExport: c.longestExport,
			Publish: func(marks map[uint64]uint64) {
				c.mu.Lock()
				defer c.mu.Unlock()
				if ctx.Err() == nil {
					c.entries[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Versions: marks}
				}
			},
		})
		wg.Go(func() { _ = p.own.Run(ctx) })
	}
	wg.Go(func() { _ = p.Run(ctx) })
	p.end = func() {
		stop()
		wg.Wait()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.processes[id] = p
	return p
}

func (c *cluster) start(id string) *process { return c.open(id, c.view, true) }

func (c *cluster) querier(id string) *process {
	p := c.open(id, c.view, false)
	time.Sleep(time.Second)
	return p
}

// stop ends processes in good order, and removes them from the ring.
func (c *cluster) stop(ids ...string) {
	for _, id := range ids {
		c.processes[id].end()
		c.mu.Lock()
		delete(c.processes, id)
		delete(c.entries, id)
		c.mu.Unlock()
	}
}

// kill is stop without a last word. It also keeps the file of the records as it was.
func (c *cluster) kill(ids ...string) {
	for _, id := range ids {
		c.processes[id].dead.Store(true)
	}
	for _, id := range ids {
		file := filepath.Join(c.dir, id, "records")
		before, _ := os.ReadFile(file)
		c.stop(id)
		c.must(os.WriteFile(file, before, 0o600))
	}
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) tryPush(id string, copies int) error {
	p := c.processes[id]
	p.has.Store(true)
	p.own.NoteArrival()
	ctx, cancel := context.WithTimeout(c.t.Context(), 5*time.Second)
	defer cancel()
	return p.own.Admit(ctx, ringapi.Spread{Copies: copies})
}

func (c *cluster) push(id string, copies int) { c.t.Helper(); c.must(c.tryPush(id, copies)) }

// expect runs a query about this time that hears the members of the querier's ring, apart from some.
func (c *cluster) expect(querier *process, want string, unheard ...string) {
	c.t.Helper()
	doubt := querier.Ask(c.t.Context())
	disks, _ := querier.Disks(querier.cfg.View(), time.Now().Add(-time.Minute), time.Now())
	disks = slices.DeleteFunc(disks, func(d census.Disk) bool {
		return d.State == ringapi.HolderUploaded || (d.InRing && !slices.Contains(unheard, d.Instance))
	})
	got := strings.Join(gap.Texts(census.Gaps(census.Needed(disks))), "\n")
	if got == "" && doubt != nil {
		got = doubt.Error()
	}
	if (got == "") != (want == "") || !strings.Contains(got, want) {
		c.t.Errorf("got the gaps %q, want %q", got, want)
	}
}

func (c *cluster) forget(p *process, acceptLoss bool, names ...string) {
	c.t.Helper()
	req := ringapi.GiveUp(slices.DeleteFunc(p.Absent(), func(a ringapi.Absence) bool {
		return !slices.Contains(names, a.Name)
	}))
	req.AcceptLoss = acceptLoss
	c.must(p.Forget(c.t.Context(), req))
}

// slowBucket takes a second for each object, and dates all objects alike.
type slowBucket struct {
	bucket.Bucket
	modified time.Time
}

func (b slowBucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := clock.Sleep(ctx, time.Second); err != nil {
		return nil, err
	}
	return b.Bucket.Get(ctx, name)
}

func (b slowBucket) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	return b.Bucket.List(ctx, prefix, func(o bucket.Object) error { o.Modified = b.modified; return f(o) })
}

// Each pod of a rollout leaves a record. One round of requests reads 160 of them from this bucket.
func TestRecordsOfManyRolloutsDoNotStopQueries(t *testing.T) {
	for age, readyAfter := range map[time.Duration]time.Duration{time.Hour: time.Minute, 48 * time.Hour: time.Second} {
		withCluster(t, func(c *cluster) {
			then := time.Now().Add(-age)
			for n := range 400 {
				c.must(write(t.Context(), c.Bucket, &entry{Holder: ringapi.Holder{
					Disk: fmt.Sprintf("%012x", n), Version: then.UnixMilli(), State: ringapi.HolderUploaded,
					Ring: ringapi.HeldByIngesters, Stopped: true, UploadedAt: then,
				}}))
			}
			c.Bucket = slowBucket{c.Bucket, then}
			q := c.querier("q")
			time.Sleep(readyAfter)
			c.expect(q, "")
		})
	}
}

func TestOnlyAnAbsentQuorumFailsQueries(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.kill("a")
		c.expect(c.querier("first"), "")
		c.kill("b")
		q := c.querier("second")
		c.expect(q, "ringctl forget --everywhere a b")
		c.must(os.RemoveAll(filepath.Join(c.dir, "b")))
		c.start("b")
		c.expect(q, "a, b@")
	})
}

func TestOnlyADiskThatHasStoppedInGoodOrderKnowsItsTimes(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.stop("a")
		c.kill("b")
		q, earlier := c.querier("querier"), time.Now().Add(-24*time.Hour)
		disks, _ := q.Disks(c.view(), earlier, earlier.Add(time.Hour))
		if got := census.Names(disks); got != "b, c" {
			t.Errorf("got %s for a query about yesterday, want b, c", got)
		}
	})
}

func TestAQueryLearnsOfDisksThatItsRingLacks(t *testing.T) {
	withCluster(t, func(c *cluster) {
		old := c.view()
		q := c.open("querier", func() View { return old }, false)
		time.Sleep(time.Second)
		c.bucketIsDown.Store(true)
		for _, id := range []string{"d", "e"} {
			c.start(id)
			c.push(id, 2)
		}
		c.expect(q, "the ring of this querier lacks: ")
	})
}

func TestAQueryLearnsOfAFirstDiskThatKnowsNoOther(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		old := c.view()
		for _, id := range []string{"a", "b", "c"} {
			c.kill(id)
			c.open(id, func() View { return old }, true)
		}
		q := c.open("querier", func() View { return old }, false)
		c.open("d", func() View { return View{Ingesters: ring.New(ring.NewDesc(), old.Ingesters.Config())} }, true)
		time.Sleep(time.Second)
		c.push("d", 1)
		c.expect(q, "the ring of this querier lacks: d")
	})
}

func TestTheFirstSpansOfAClusterOutliveAllWitnesses(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.bucketIsDown.Store(true)
		c.push("a", 2)
		c.push("b", 2)
		c.kill("a", "b", "c")
		c.bucketIsDown.Store(false)
		c.expect(c.querier("querier"), "--everywhere a b c")
	})
}

func TestADiskWithoutPushesClaimsNoSingleCopies(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.ringCopies.Store(1)
		c.start("d")
		time.Sleep(time.Second / 2)
		c.ringCopies.Store(0)
		c.kill("d")
		c.expect(c.querier("querier"), "")
	})
}

func TestADiskThatStartsIsNotAbsent(t *testing.T) {
	withCluster(t, func(c *cluster) {
		old := c.view()
		c.kill("a")
		a := c.open("a", func() View { return old }, true)
		c.start("d")
		time.Sleep(time.Second)
		if got := ringapi.AbsentNames(a.Absent()); len(got) > 0 {
			t.Errorf("before gossip has the entry: got the absent disks %v, want none", got)
		}
		c.kill("d")
		time.Sleep(10 * time.Second)
		if got := ringapi.AbsentNames(a.Absent()); !slices.Equal(got, []string{"d"}) {
			t.Errorf("after its end: got the absent disks %v, want d", got)
		}
	})
}

func TestAQueryLearnsOfAPushBeyondASplit(t *testing.T) {
	withCluster(t, func(c *cluster) {
		side := func(ids ...string) func() View {
			return func() View {
				all, d := c.view().Ingesters, ring.NewDesc()
				for _, i := range all.Instances() {
					if !slices.Contains(ids, i.ID) {
						i.Timestamp, i.Addr, i.Versions = 1, "", map[uint64]uint64{ring.MarkDisk: i.Versions[ring.MarkDisk]}
					}
					d.Instances[i.ID] = i
				}
				return View{Ingesters: ring.New(d, all.Config())}
			}
		}
		c.kill("a", "b", "c")
		c.cutOff.Store(new("a"))
		c.open("a", side("a"), true).has.Store(true)
		c.open("b", side("b", "c"), true).has.Store(true)
		c.open("c", side("b", "c"), true).has.Store(true)
		q := c.open("querier", side("b", "c"), false)
		time.Sleep(5 * time.Second)
		c.expect(q, "", "a")
		c.push("a", 1)
		c.expect(q, "do not respond: a", "a")
	})
}

func TestAReplicaThatCannotFenceItsRecordSaysSo(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.kill("a", "b", "c")
		c.bucketIsDown.Store(true)
		a := c.start("a")
		time.Sleep(5 * time.Second)
		if err := a.own.Refusal(); !errors.Is(err, errUnfenced) {
			t.Errorf("without witnesses and bucket: got %v, want a refusal", err)
		}
		c.must(a.own.Ready()) // an ordered start would never start the witnesses otherwise
		c.bucketIsDown.Store(false)
		time.Sleep(5 * time.Second)
		c.must(a.own.Refusal())
	})
}

func TestAReplicaIsReadyOnlyWhenItsPushesNeedNoOtherReplica(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.kill("a")
		c.cutOff.Store(new("a"))
		a := c.start("a")
		time.Sleep(5 * time.Second)
		if err := a.own.Ready(); !strings.Contains(fmt.Sprint(err), "has not told most replicas") {
			t.Errorf("without witnesses: got %v, want it to wait for them", err)
		}
		c.cutOff.Store(new(""))
		time.Sleep(5 * time.Second)
		c.must(a.own.Ready())
		c.kill("b", "c")
		c.push("a", 2)
	})
}

func TestAPushWithFewerCopiesCountsUntilAllHaveCopied(t *testing.T) {
	withCluster(t, func(c *cluster) {
		q := c.querier("querier")
		c.push("a", 1)
		time.Sleep(time.Hour / 10)
		c.expect(q, "do not respond: a", "a")
		c.expect(q, "", "b")
		c.haveCopied.Store(true)
		time.Sleep(2 * time.Second)
		c.expect(q, "", "a")
	})
}

func TestAPushIsRefusedIfNoQueryCouldLearnOfIt(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.kill("b", "c")
		c.bucketIsDown.Store(true)
		c.push("a", 2)
		if err := c.tryPush("a", 1); !errors.Is(err, errUnfenced) {
			t.Errorf("without witnesses and bucket: got %v, want a refusal", err)
		}
		c.bucketIsDown.Store(false)
		c.push("a", 1)
	})
}

func TestRecordsSurviveOnOtherDisksWhileTheBucketIsDown(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.bucketIsDown.Store(true)
		for _, id := range []string{"d", "e"} {
			c.start(id)
			c.push(id, 2)
		}
		c.expect(c.querier("first"), "the records of absent replicas")
		c.kill("a", "b", "c", "d", "e", "first")
		c.bucketIsDown.Store(false)
		for _, id := range []string{"a", "b", "c"} {
			c.start(id).has.Store(true)
		}
		c.expect(c.querier("second"), "--everywhere d e")
	})
}

func TestForgettingLosesOnlyWhatTheOperatorHasAccepted(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.kill("a", "b", "c")
		q := c.querier("first")
		c.forget(q, false, "a", "b")
		c.expect(q, "--everywhere a b c")
		c.forget(q, false, "a")
		c.expect(q, "--everywhere b c")
		c.forget(q, true, "b")
		c.expect(q, "--everywhere c") // it may have had the last copy of a span of the others
		c.forget(q, true, "c")
		time.Sleep(time.Minute)
		later := c.querier("second")
		if c.expect(later, ""); len(later.Lost()) != 3 || len(later.Absent()) != 0 {
			t.Errorf("got the losses %+v and the absent disks %+v, want three losses", later.Lost(), later.Absent())
		}
	})
}

func TestANewDiskIsReadyWhenTheAbsentOneIsCopied(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.kill("a")
		d := c.start("d")
		time.Sleep(10 * time.Minute)
		if err := d.own.Ready(); !strings.Contains(fmt.Sprint(err), "the spans of a") {
			t.Errorf("before the copy: got %v, want it to wait for a", err)
		}
		c.haveCopied.Store(true)
		time.Sleep(2 * time.Second)
		c.must(d.own.Ready())
		c.expect(c.querier("querier"), "", "b")
	})
}

func TestARecordIsNotClosedWhileItsProcessResponds(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.haveCopied.Store(true)
		c.mu.Lock()
		delete(c.entries, "a")
		c.mu.Unlock()
		time.Sleep(30 * time.Second)
		c.expect(c.querier("querier"), "lacks: a", "b")
	}, func(c *cluster) { c.longestExport = 5 * time.Second })
}

func TestAnOlderCopyOfADiskIsAnotherDisk(t *testing.T) {
	for name, witnessesRemain := range map[string]bool{"the others remember it": true, "the bucket does": false} {
		withCluster(t, func(c *cluster) {
			ids, pause := []string{"a", "b"}, 3*time.Second
			if !witnessesRemain {
				ids, pause = append(ids, "c"), countPeriod+pause
			}
			for _, id := range ids {
				c.must(os.CopyFS(filepath.Join(c.dir, "copy", id), os.DirFS(filepath.Join(c.dir, id))))
				c.push(id, 2)
			}
			time.Sleep(pause)
			c.kill(ids...)
			for _, id := range ids {
				c.must(os.RemoveAll(filepath.Join(c.dir, id)))
				c.must(os.Rename(filepath.Join(c.dir, "copy", id), filepath.Join(c.dir, id)))
				c.start(id).has.Store(true)
			}
			t.Log(name)
			c.expect(c.querier("querier"), "absent replicas: a@")
		})
	}
}

func TestCopiesThatStartWithoutTheBucketAreFoundLater(t *testing.T) {
	for name, then := range map[string]func(c *cluster, ids []string){
		"they write newer records": func(*cluster, []string) { time.Sleep(5 * time.Second) },
		"they stop at once":        func(c *cluster, ids []string) { c.stop(ids...) },
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, func(c *cluster) {
				ids := []string{"a", "b", "c"}
				for _, id := range ids {
					c.must(os.CopyFS(filepath.Join(c.dir, "copy", id), os.DirFS(filepath.Join(c.dir, id))))
					c.push(id, 2)
				}
				time.Sleep(countPeriod + 3*time.Second)
				c.kill(ids...)
				c.bucketIsDown.Store(true)
				for _, id := range ids {
					c.must(os.RemoveAll(filepath.Join(c.dir, id)))
					c.must(os.Rename(filepath.Join(c.dir, "copy", id), filepath.Join(c.dir, id)))
					c.start(id)
				}
				time.Sleep(5*time.Second + time.Second/2)
				c.bucketIsDown.Store(false)
				then(c, ids)
				c.expect(c.querier("querier"), "absent replicas: a")
			})
		})
	}
}

func TestARestartKeepsTheDisk(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.kill("a", "b", "c")
		for _, id := range []string{"a", "b", "c"} {
			c.start(id).has.Store(true)
		}
		c.expect(c.querier("querier"), "", "a")
	})
}

func TestADamagedRecordCounts(t *testing.T) {
	withCluster(t, func(c *cluster) {
		a := c.processes["a"].own
		c.kill("a", "b", "c")
		names, err := filepath.Glob(filepath.Join(c.dir, "bucket", Prefix, a.id.disk+".*"))
		c.must(err)
		c.must(os.WriteFile(names[0], []byte("{}"), 0o600))
		c.expect(c.querier("querier"), "disk-"+a.id.disk)
	})
}

func TestAnIdleClusterWritesNothing(t *testing.T) {
	withCluster(t, func(c *cluster) {
		c.querier("querier")
		for _, id := range []string{"a", "b", "c"} {
			c.processes[id].has.Store(false)
		}
		time.Sleep(2 * countPeriod)
		before := c.writes.Load()
		time.Sleep(30 * time.Minute)
		if got := c.writes.Load() - before; got != 0 {
			t.Errorf("got %d writes, want none", got)
		}
	})
}

func TestRecordsThatKafkaHasDeleted(t *testing.T) {
	withCluster(t, func(c *cluster) {
		builder := c.querier("builder")
		for range 2 {
			c.must(builder.NoteDeleted(c.t.Context(), "topic", 3, time.Now(), time.Now()))
		}
		q := c.querier("querier")
		if c.expect(q, "ringctl forget kafka-partition-3"); len(q.Absent()) != 1 {
			t.Errorf("got %v, want one record", q.Absent())
		}
	})
}
