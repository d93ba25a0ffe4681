package backendworker

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// smallDisk is a bucket on a disk with room for 200 blocks. A lack of inodes takes the same path as one of bytes, and
// makes every block the same size.
type smallDisk struct {
	*markedBucket
	w      *Worker
	log    bytes.Buffer
	others int64 // the room that other programs take, in blocks
	spans  int
}

func newSmallDisk(t *testing.T, keepPercent float64, rules compactor.Config) *smallDisk {
	d := &smallDisk{markedBucket: newMarkedBucket(t, rules)}
	d.w = d.worker()
	d.w.log = slog.New(slog.NewTextHandler(&d.log, nil))
	d.w.cfg.BucketDisk = diskspace.New(diskspace.Config{Dir: t.TempDir(), KeepPercent: keepPercent,
		Measure: func() (size, free diskspace.Amount) {
			used := d.inBucket("") + d.others
			return diskspace.Amount{Bytes: 1 << 40, Inodes: 800}, diskspace.Amount{Bytes: 1<<40 - used, Inodes: 800 - 4*used}
		}})
	return d
}

func (d *smallDisk) inBucket(tenantID string) (blocks int64) {
	for _, name := range d.b.Names() {
		if strings.HasPrefix(name, tenantID) && strings.HasSuffix(name, block.MetaName) {
			blocks++
		}
	}
	return blocks
}

// upload adds blocks of one span each, a minute apart.
func (d *smallDisk) upload(tenantID string, blocks int) (added []*block.Meta) {
	for range blocks {
		d.spans++
		d.now = d.now.Add(time.Minute)
		spans := []catalogtest.Span{{Trace: d.spans, Number: d.spans}}
		added = append(added, catalogtest.UploadBlock(d.t, d.b, tenantID, d.now.Add(-time.Second), d.now, spans))
	}
	return added
}

// expect runs a cycle after some time, and compares the numbers of a tenant's blocks.
func (d *smallDisk) expect(after time.Duration, tenantID string, listed int, stored int64) {
	d.t.Helper()
	d.now = d.now.Add(after)
	d.must(errors.Join(d.w.Maintain(d.t.Context()), d.reader.Refresh(d.t.Context())))
	if got := len(d.reader.Blocks(tenantID)); got != listed || d.inBucket(tenantID+"/") != stored {
		d.t.Fatalf("tenant %s: got %d listed and %d stored blocks, want %d and %d\n%s",
			tenantID, got, d.inBucket(tenantID+"/"), listed, stored, &d.log)
	}
}

func TestEvictionTakesTheOldestOfTheLargestTenant(t *testing.T) {
	d := newSmallDisk(t, 20, compactor.Config{}) // 40 blocks are the floor, and 50 the target
	d.upload("quiet", 3)
	blocks := d.upload("t", 12)
	d.others = 135
	d.expect(0, "t", 12, 12)
	d.others += 4
	d.expect(time.Second, "t", 8, 12)
	if want := `deleted to keep space free" tenant=t blocks=4 spans=4`; !strings.Contains(d.log.String(), want) {
		t.Errorf("got the log %s, want %s before the blocks go", &d.log, want)
	}
	d.others -= 4 // as after a merge: the blocks do not return yet
	d.expect(time.Second, "t", 8, 12)
	d.others += 4
	d.expect(d.w.readerDelay(), "t", 8, 8)
	d.others -= 4
	if got := d.reader.Blocks("t")[7].ID; got != blocks[4].ID {
		t.Errorf("got %s as the oldest block, want the fifth, %s", got, blocks[4].ID)
	}
	d.expect(time.Second, "quiet", 3, 3)
	d.others += 4 + 7 // from three blocks each, both tenants lose alike
	d.expect(time.Second, "quiet", 2, 3)
	d.expect(time.Second, "t", 2, 8)
}

func TestEvictionBelowTheFloorDoesNotWait(t *testing.T) {
	d := newSmallDisk(t, 20, compactor.Config{})
	d.upload("t", 15)
	d.others = 148 // 3 blocks below the floor
	d.expect(0, "t", 2, 12)
	d.expect(time.Second, "t", 2, 12)
}

func TestEvictionWaitsForSpaceThatIsFreedLate(t *testing.T) {
	d := newSmallDisk(t, 20, compactor.Config{})
	d.upload("t", 15)
	d.others = 148
	d.b.After = func(op, name string) error {
		if op == "delete" && strings.HasSuffix(name, block.DataName) {
			d.others++
		}
		return nil
	}
	for range 5 {
		d.expect(time.Second, "t", 2, 12)
	}
}

func TestEvictionTakesReplacedBlocksAlong(t *testing.T) {
	d := newSmallDisk(t, 20, compactor.Config{Settle: time.Second})
	d.upload("t", 3)
	d.must(d.cycle(d.w, time.Minute))
	d.upload("t", 1)
	d.expect(time.Second, "t", 2, 5)
	d.others = 146 // below the target, which the removal of the inputs restores
	d.expect(time.Second, "t", 2, 5)
	d.others = 200
	d.expect(time.Second, "t", 0, 0)
}

func TestEvictionAddsLateSpansToPins(t *testing.T) {
	checkLateSpans(t, compactor.Config{}, func(d *smallDisk) {
		d.others = 200
		d.expect(time.Second, "t", 0, 0)
	})
}

func TestRetentionAndSizeLimitAddLateSpansToPins(t *testing.T) {
	for _, rules := range []compactor.Config{{Retention: time.Hour}, {MaxStored: 1}} {
		checkLateSpans(t, rules, func(d *smallDisk) {
			d.expect(2*time.Hour, "t", 0, 2)
			d.expect(2*time.Hour, "t", 0, 0)
		})
	}
}

func checkLateSpans(t *testing.T, rules compactor.Config, removeBlocks func(*smallDisk)) {
	d := newSmallDisk(t, 20, rules)
	ctx, id := t.Context(), catalogtest.TraceID(1)
	first, err := block.Open(ctx, d.b, "t", d.upload("t", 1)[0].ID, block.OpenOptions{})
	d.must(err)
	early, err := first.Find(ctx, id)
	d.must(errors.Join(err, d.frontend.Pin(ctx, "t", id, early, tracemarks.Origin{Time: d.now})))
	catalogtest.UploadBlock(t, d.b, "t", d.now, d.now, []catalogtest.Span{{Trace: 1, Number: 2}})
	removeBlocks(d)
	d.marks()
	if all, err := d.frontend.PinnedSpans(ctx, "t", id); err != nil || len(all) <= len(early) {
		t.Errorf("got a pin of %d bytes and %v, want more than the %d of its first span", len(all), err, len(early))
	}
}

// Without retention by free space, a disk that takes no write loses its expired blocks at once, and no others.
func TestFullDiskLosesOnlyExpiredBlocks(t *testing.T) {
	d := newSmallDisk(t, 0, compactor.Config{Retention: time.Hour, Settle: time.Second})
	d.upload("t", 2)
	d.now = d.now.Add(50 * time.Minute)
	d.upload("t", 3)
	d.others = 195
	d.expect(time.Minute, "t", 5, 5)
	d.b.Before = func(op, _ string) error {
		if op == "put" {
			return syscall.ENOSPC
		}
		return nil
	}
	d.expect(10*time.Minute, "t", 3, 3)
	if _, err := d.b.Stat(t.Context(), catalog.IndexName("t")); err == nil {
		t.Error("got an index that names removed blocks, want none")
	}
	if merged := d.w.MergeOne(t.Context()); merged || strings.Count(d.log.String(), "merges wait") != 1 {
		t.Errorf("got a merge: %t and the log %s; want no merge, and one warning about that", merged, &d.log)
	}
}

func TestShorterRetentionIsAnnounced(t *testing.T) {
	d := newSmallDisk(t, 0, compactor.Config{Retention: 24 * time.Hour})
	d.upload("t", 3)
	d.expect(3*time.Hour, "t", 3, 3)
	d.w.cfg.Compaction.Retention = time.Hour
	d.expect(time.Second, "t", 0, 3)
	d.expect(time.Second, "t", 0, 3)
	const want = `a longer block_retention keeps them" tenant=t blocks=3 spans=3`
	if strings.Count(d.log.String(), want) != 1 {
		t.Errorf("got the log %s, want one line with %s", &d.log, want)
	}
	d.w.cfg.Compaction.Retention = 24 * time.Hour
	d.expect(time.Hour, "t", 3, 3)
}

func TestEvictionNeedsItsReasonWhenItIsDue(t *testing.T) {
	for freed, want := range map[int64]int{1: 9, 4: 12, 100: 12} {
		d := newSmallDisk(t, 20, compactor.Config{Retention: 24 * time.Hour})
		d.upload("t", 12)
		d.others = 142
		d.expect(0, "t", 8, 12)
		d.others -= freed
		d.now = d.now.Add(d.w.readerDelay())
		d.must(d.w.Maintain(t.Context()))
		d.expect(time.Second, "t", want, int64(want))
		if got := d.w.CutShort(); (len(got) > 0) != (want < 12) {
			t.Errorf("%d of 12 blocks are left: got the tenants %q as cut short", want, got)
		}
		d.now = d.now.Add(6 * time.Hour)
		if got := d.w.CutShort(); len(got) > 0 {
			t.Errorf("got %q as cut short, want none after a quarter of the retention", got)
		}
	}
}

func TestMergesThatWaitForSpaceAreReported(t *testing.T) {
	d := newSmallDisk(t, 0, compactor.Config{Settle: time.Second})
	d.others = 190
	d.expect(time.Minute, "t", 0, 0)
	if d.w.MergesFail() {
		t.Error("got failing merges without any block")
	}
	d.upload("t", 5)
	d.expect(3*time.Hour, "t", 5, 5)
	if !d.w.MergesFail() {
		t.Error("got no failure, although five blocks wait for space")
	}
	d.others = 0
	d.expect(time.Minute, "t", 5, 5)
	if d.w.MergesFail() || !d.w.MergeOne(t.Context()) {
		t.Error("got a failure or no merge, although there is space again")
	}
}
