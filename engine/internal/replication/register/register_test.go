package register

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// faultyBucket counts its writes, and can be down.
type faultyBucket struct {
	bucket.Bucket
	down   atomic.Bool
	writes atomic.Int32
}

func (b *faultyBucket) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if b.down.Load() {
		return bucket.ErrDown
	}
	b.writes.Add(1)
	return b.Bucket.Put(ctx, name, r, size)
}

func (b *faultyBucket) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	if b.down.Load() {
		return bucket.ErrDown
	}
	return b.Bucket.List(ctx, prefix, f)
}

// cluster takes the steps of registers one at a time, without their loops.
type cluster struct {
	t       *testing.T
	dir     string
	bucket  *faultyBucket
	entries map[string]ring.Instance
}

func newCluster(t *testing.T) *cluster {
	t.Helper()
	dir := t.TempDir()
	b, err := local.Open(filepath.Join(dir, "bucket"))
	if err != nil {
		t.Fatal(err)
	}
	return &cluster{t: t, dir: dir, bucket: &faultyBucket{Bucket: b}, entries: map[string]ring.Instance{}}
}

func (c *cluster) view() View {
	return View{Ingesters: ring.New(&ring.Desc{Instances: c.entries}, ring.Config{ReplicationFactor: 3})}
}

// start opens the register of a process with a disk, and lets it take one round.
func (c *cluster) start(disk string) *Register {
	cfg := Config{Bucket: c.bucket, File: filepath.Join(c.dir, disk), View: c.view, Visible: time.Minute}
	r := Open(cfg, slog.New(slog.DiscardHandler))
	c.step(r)
	return r
}

func (c *cluster) step(r *Register) {
	c.t.Helper()
	r.Absent()
	if err := r.sync(c.t.Context(), true); err != nil && !errors.Is(err, bucket.ErrDown) {
		c.t.Fatal(err)
	}
	r.mu.Lock()
	r.closeCopied(c.view(), r.look(c.view()))
	r.mu.Unlock()
	r.saveFile()
}

var thisStep = time.Now().Truncate(ringapi.HolderStep).UTC()

// join adds an ingester that holds spans, each of which has two copies.
func (c *cluster) join(id, disk string) ringapi.Holder {
	h := ringapi.Holder{
		Disk: strings.Repeat(disk, 12), Version: time.Now().UnixMilli(), State: ringapi.HolderHolds,
		Ring: ringapi.HeldByIngesters, Instance: id, From: thisStep, To: thisStep.Add(2 * ringapi.HolderStep), Copies: 2,
	}
	c.entries[id] = ring.Instance{ID: id, Timestamp: time.Now().Unix(), Versions: ringapi.HolderMarks(&h)}
	if err := write(c.t.Context(), c.bucket, &h); err != nil && !c.bucket.down.Load() {
		c.t.Fatal(err)
	}
	return h
}

func (c *cluster) expectGap(r *Register, want string) {
	c.t.Helper()
	gaps, _ := r.Gaps(c.view(), thisStep, time.Now())
	if got := strings.Join(gap.Texts(gaps), "\n"); (got == "") != (want == "") || !strings.Contains(got, want) {
		c.t.Errorf("got the gaps %q, want %q", got, want)
	}
}

func (c *cluster) forget(r *Register, acceptLoss bool, disks ...ringapi.Holder) {
	c.t.Helper()
	req := ringapi.ForgetDisks{Versions: map[string]int64{}, AcceptLoss: acceptLoss}
	for _, h := range disks {
		req.Versions[h.Disk] = h.Version
	}
	if err := r.Forget(c.t.Context(), req); err != nil {
		c.t.Fatal(err)
	}
}

func TestOnlyAnAbsentQuorumFailsQueriesAboutItsTime(t *testing.T) {
	c := newCluster(t)
	c.join("a", "a")
	c.join("b", "b")
	c.join("c", "c")
	delete(c.entries, "a")
	c.expectGap(c.start("first"), "")
	delete(c.entries, "b")
	r := c.start("second")
	c.expectGap(r, "ringctl forget --everywhere a b")
	if gaps, _ := r.Gaps(c.view(), thisStep.Add(-time.Hour), thisStep.Add(-time.Minute)); len(gaps) > 0 {
		t.Errorf("an earlier time: got %v, want no gap", gaps)
	}
	c.join("b", "d")
	c.expectGap(r, "a, b@bbbbbbbbbbbb")
	c.entries["b"] = ring.Instance{ID: "b", Timestamp: time.Now().Unix()} // after a rollback
	c.step(r)
	c.expectGap(r, "")
}

func TestRecordsSurviveOnOtherDisksWhileTheBucketIsDown(t *testing.T) {
	c := newCluster(t)
	c.bucket.down.Store(true)
	c.join("a", "a")
	c.join("b", "b")
	c.expectGap(c.start("witness"), "the records of absent replicas")
	clear(c.entries)
	c.bucket.down.Store(false)
	c.expectGap(c.start("witness"), "a, b")
	c.expectGap(c.start("new node"), "a, b")
}

func TestForgettingLosesOnlyWhatTheOperatorHasSeen(t *testing.T) {
	c := newCluster(t)
	a, b := c.join("a", "a"), c.join("b", "b")
	clear(c.entries)
	r := c.start("first")
	c.forget(r, false, a, b)
	c.expectGap(r, "--everywhere a b")
	c.forget(r, false, a)
	c.expectGap(r, "--everywhere b")
	earlier := b
	earlier.Version--
	c.forget(r, true, earlier)
	c.expectGap(r, "--everywhere b")
	c.forget(r, true, b)
	if lost := r.Lost(); len(lost) != 2 {
		t.Errorf("got the losses %+v, want a and b", lost)
	}
	c.step(r)
	c.step(r)
	later := c.start("second")
	c.expectGap(later, "")
	if lost := later.Lost(); len(lost) != 2 {
		t.Errorf("got the losses %+v, want a and b", lost)
	}
}

func TestADiskIsNeededWhileItMayShareSpansWithDisksThatWereGivenUp(t *testing.T) {
	c := newCluster(t)
	a, b := c.join("a", "a"), c.join("b", "b")
	c.join("c", "c")
	clear(c.entries)
	r := c.start("first")
	c.forget(r, true, a, b)
	c.step(r)
	c.expectGap(r, "--everywhere c")
}

func TestARecordIsClosedWhenAllMembersHaveCopied(t *testing.T) {
	c := newCluster(t)
	c.join("a", "a")
	c.join("b", "b")
	c.join("c", "c")
	delete(c.entries, "a")
	r := c.start("first")
	for i, id := range []string{"b", "c"} {
		c.entries[id].Versions[ring.MarkCopied] = proofOf(r.Absent())
		c.step(r)
		if got, want := len(r.Absent()), 1-i; got != want {
			t.Fatalf("after the proof of %s: got %d absent disks, want %d", id, got, want)
		}
	}
	c.step(r)
	delete(c.entries, "b")
	c.expectGap(c.start("second"), "")
}

func TestAnUploadedDiskIsCopiedLikeAnyOther(t *testing.T) {
	c := newCluster(t)
	r := c.start("querier")
	a := c.join("a", "a")
	c.join("b", "b")
	delete(c.entries, "a")
	a.State, a.Copies, a.UploadedAt = ringapi.HolderUploaded, 3, time.Now()
	if err := write(t.Context(), c.bucket, &a); err != nil {
		t.Fatal(err)
	}
	c.step(r)
	successor := c.start("successor")
	want := proofOf(r.Absent())
	if got := proofOf(toCopy(successor.look(c.view()), &a)); got != want || got == 0 {
		t.Fatalf("a process that started after the upload: got the proof %d, want %d", got, want)
	}
	c.entries["b"].Versions[ring.MarkCopied] = want
	c.step(r)
	if got := r.Absent(); len(got) > 0 {
		t.Errorf("got %+v, want no absent disk", got)
	}
}

func TestADamagedRecordCounts(t *testing.T) {
	c := newCluster(t)
	a := c.join("a", "a")
	clear(c.entries)
	if err := os.WriteFile(filepath.Join(c.dir, "bucket", objectOf(&a).name()), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	c.expectGap(c.start("first"), "--everywhere disk-aaaaaaaaaaaa")
}

func TestProcessesThatOnlyWatchWriteNothing(t *testing.T) {
	c := newCluster(t)
	c.join("a", "a")
	idle := ringapi.Holder{Disk: "00000000000b", Version: 1, State: ringapi.HolderEmpty}
	c.entries["b"] = ring.Instance{ID: "b", Timestamp: time.Now().Unix(), Versions: ringapi.HolderMarks(&idle)}
	r := c.start("first")
	clear(c.entries)
	c.step(r)
	c.step(r)
	if got := c.bucket.writes.Load(); got != 1 {
		t.Errorf("got %d writes, want only the record of a", got)
	}
}

func TestRecordsThatKafkaHasDeleted(t *testing.T) {
	c := newCluster(t)
	builder := c.start("builder")
	for range 2 {
		if err := builder.NoteDeleted(t.Context(), "topic", 3, thisStep, thisStep); err != nil {
			t.Fatal(err)
		}
	}
	r := c.start("querier")
	c.expectGap(r, "ringctl forget kafka-partition-3")
	if got := ringapi.AbsentNames(r.Absent()); !slices.Equal(got, []string{"kafka-partition-3"}) || len(r.Absent()) != 1 {
		t.Errorf("got %v, want one record", r.Absent())
	}
}
