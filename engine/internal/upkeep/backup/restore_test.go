package backup

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

var errFull = errors.New("the disk is full")

// fixedRoom is a disk that reports the same room at all times.
type fixedRoom Space

func (d fixedRoom) Room() Space         { return Space(d) }
func (fixedRoom) IsFull(err error) bool { return errors.Is(err, errFull) }

// roomFor returns a disk for so many blocks of the latest backup, which all have one size.
func (w *world) roomFor(blocks int64) Disk {
	m, err := w.copy().Read(w.t.Context(), "")
	w.must(err)
	return fixedRoom{m.Blocks[0].space().Bytes*blocks + 1, Unlimited.Files}
}

func (w *world) restoreTo(to bucket.Bucket, o Options) Result {
	w.t.Helper()
	r, err := w.copy().Restore(w.t.Context(), "", to, w.options(o))
	w.must(err)
	if _, err := NewView(to, quiet).Resolve(w.t.Context()); err != nil {
		w.fail("got %v, want a bucket on which tempod starts", err)
	}
	return r
}

func TestASmallDiskGetsTheNewestBlocks(t *testing.T) {
	w := newWorld(t, 5)
	w.backUp(Options{}, "copied 5 lost 0 missing 0")
	to := w.newBucket()
	if _, err := w.copy().Restore(t.Context(), "", to, w.options(Options{Disk: w.roomFor(0)})); err == nil ||
		len(to.Names()) > 0 {
		t.Errorf("without room: got %v and %q, want an error and no object", err, to.Names())
	}
	for _, o := range []Options{{DryRun: true}, {}} {
		var before []string
		o.Disk, o.Warn = w.roomFor(2), func(text string) { before = append(to.Names(), text) }
		r := w.restoreTo(to, o)
		if len(r.LeftOut) != 1 || r.LeftOut[0].Blocks != 3 || len(r.Missing) != 1 || len(before) != 1 {
			t.Errorf("got %+v after %q, want three blocks left out, and a warning before the first object", r, before)
		}
	}
	w.wantIn(to, 4, 5)
	if r := w.restoreTo(to, Options{Merge: true, Disk: w.roomFor(1)}); len(r.LeftOut) != 1 || r.LeftOut[0].Blocks != 2 {
		t.Errorf("got %+v, want two blocks left out of the merge", r)
	}
	w.wantIn(to, 3, 4, 5)
	w.restoreTo(to, Options{Merge: true})
	w.wantIn(to, 1, 2, 3, 4, 5)
}

// Release 0.5.0 filled the disk with the oldest blocks, and failed.
func TestARepeatedRestoreMakesRoomForTheNewestBlocks(t *testing.T) {
	w := newWorld(t, 4)
	r := w.backUp(Options{}, "copied 4 lost 0 missing 0")
	to := w.restored("")
	w.must(put(t.Context(), to, runPrefix+r.ID+restoringSuffix, nil))
	for _, m := range w.blocks[2:] {
		w.must(block.Delete(t.Context(), to, "a", m.ID))
	}
	w.restoreTo(to, Options{Disk: w.roomFor(0)})
	w.wantIn(to, 3, 4)
}

func TestADiskThatFillsEarlierThanMeasured(t *testing.T) {
	w := newWorld(t, 12)
	w.pin(1)
	w.backUp(Options{}, "copied 12 lost 0 missing 0")
	to := w.newBucket()
	to.Before = func(op, _ string) error {
		if op == "put" && len(to.Names()) >= 22 {
			return errFull
		}
		return nil
	}
	r := w.restoreTo(to, Options{Disk: fixedRoom(Unlimited)})
	want := []int{-1}
	for n := 13 - r.Copied; n <= 12; n++ {
		want = append(want, n)
	}
	if w.wantIn(to, want...); r.Copied == 0 || len(r.LeftOut) != 1 || len(to.Names()) != 3+3*r.Copied {
		t.Errorf("got %+v and %q, want the pin, some whole blocks, and the rest reported", r, to.Names())
	}
}

func TestOneTenantIsRestoredAlone(t *testing.T) {
	w, ctx := newWorld(t, 2), t.Context()
	w.pin(1)
	w.delete(2)
	catalogtest.UploadBlock(t, w.src, "other", w.now, w.now, []catalogtest.Span{{Trace: 1, Number: 7}})
	w.must(w.marks().Pin(ctx, "other", catalogtest.TraceID(1), []byte("x"), tracemarks.Origin{}))
	_, err := w.marks().Delete(ctx, "other", []trace.ID{catalogtest.TraceID(9)}, tracemarks.Origin{Time: w.now})
	w.must(errors.Join(err, put(ctx, w.src, "overrides/other/overrides.json", []byte("{}"))))
	w.backUp(Options{}, "copied 3 lost 0 missing 0")
	for _, merge := range []bool{false, true} {
		to := w.newBucket()
		w.restoreTo(to, Options{Tenants: []string{"a"}, Merge: merge})
		w.wantIn(to, -1, 1)
		if names := fmt.Sprint(to.Names()); strings.Contains(names, "other") || strings.Contains(names, restoredPrefix) {
			t.Errorf("got %s, want nothing of the other tenant, and no right to continue the backups", names)
		}
	}
	to := w.newBucket()
	_, err = w.copy().Restore(ctx, "", to, w.options(Options{Tenants: []string{"typo"}}))
	if !strings.Contains(fmt.Sprint(err), "its tenants are a, other") {
		t.Errorf("got %v, want the tenants of the backup", err)
	}
	to.Before = func(op, _ string) error {
		if op == "delete" {
			return errKilled
		}
		return nil
	}
	_, _ = w.copy().Restore(ctx, "", to, w.options(Options{Tenants: []string{"a"}})) // it leaves its mark
	if _, err = w.copy().Restore(ctx, "", to, w.options(Options{})); !strings.Contains(fmt.Sprint(err), "--tenant a") {
		t.Errorf("got %v, want the advice to repeat the first selection", err)
	}
}

func TestAMergeRestoresDeletionsUntilTheyEnd(t *testing.T) {
	w := newWorld(t, 2)
	w.delete(1)
	w.backUp(Options{}, "copied 2 lost 0 missing 0")
	w.newDisk()
	w.restoreTo(w.src, Options{Merge: true})
	w.upload(1)
	w.wantIn(w.src, 2)

	w.newDisk()
	w.age(w.retention + 25*time.Hour)
	w.times[0] = w.now
	w.upload(1)
	r := w.restoreTo(w.src, Options{Merge: true})
	if w.wantIn(w.src, 1); len(r.Missing) != 1 || r.LeftOut[0].Reason != ForRetention || r.LeftOut[0].Blocks != 1 {
		t.Errorf("got %+v, want the block of span 2 reported as left out for the retention", r)
	}
}

func TestAPinThatEndedBeforeTheUpgradeStaysEnded(t *testing.T) {
	w, ctx := newWorld(t, 1), t.Context()
	w.pin(1)
	w.dst = w.src.Clone()
	_, err := bucket.DeletePrefix(ctx, w.dst, bucket.ClusterIDPrefix)
	w.must(errors.Join(err, writeJSON(ctx, w.dst, lastRunName, lastRun{version, epoch, true, nil})))
	w.must(put(ctx, w.dst, recordName(w.copy().blocks()[0]), nil))
	_, err = bucket.DeletePrefix(ctx, w.src, marksPrefix) // earlier releases did nothing else
	w.must(err)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	w.restoreTo(w.src, Options{Merge: true})
	w.wantIn(w.src, 1)
	w.wantIn(w.restored(mirrorID), -1, 1)
	if w.prune(); len(w.copy().below(marksPrefix)) > 0 {
		t.Errorf("got %q, want the pin of the mirror pruned with it", w.dst.Names())
	}
}

func TestAReadOnlyCopyWithAnArchivedBlock(t *testing.T) {
	w := newWorld(t, 2)
	w.backUp(Options{}, "copied 2 lost 0 missing 0")
	w.dst.Before = func(op, name string) error {
		if op == "put" || name == block.Path("a", w.blocks[0].ID)+block.ResourcesName {
			return bucket.ErrDenied
		}
		return nil
	}
	to := w.newBucket()
	for _, o := range []Options{{DryRun: true}, {}, {Merge: true}} {
		if r := w.restoreTo(to, o); len(r.Missing) != 1 {
			t.Errorf("%+v: got %+v, want the archived block as missing", o, r)
		}
	}
	isRest := func(name string) bool { return strings.Contains(name, w.blocks[0].ID) }
	if w.wantIn(to, 2); slices.ContainsFunc(to.Names(), isRest) {
		t.Errorf("got %q, want no part of the archived block", to.Names())
	}
}
