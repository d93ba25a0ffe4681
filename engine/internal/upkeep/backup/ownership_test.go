package backup

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

const someUUID = "7c1b6a52-90de-4c3f-8a41-5d2e0b9f6c17"

// neighbours are the other users of the bucket that has the copy.
type neighbours struct {
	w       *world
	objects map[string][]byte
	rounds  int
}

// newNeighbours adds files of other programs, and below two prefixes an installation and its backup. The tenant of that
// installation is a UUID, so each prefix looks like a tenant with one unfinished block.
func newNeighbours(w *world) *neighbours {
	n := &neighbours{w: w, objects: map[string][]byte{}}
	for _, name := range []string{
		"dumps/" + someUUID + "/base.tar", "exports/" + someUUID + "/data.parquet", "a/" + someUUID + "/data.parquet",
		"notes.txt", "~backup/runs/notes.json", "~backup/state/notes/todo.txt", "~backup/blocks/notes.txt",
	} {
		n.put(name, []byte("precious"))
	}
	other := newWorld(w.t, 0)
	catalogtest.UploadBlock(w.t, other.src, someUUID, epoch, epoch, []catalogtest.Span{{Trace: 1, Number: 1}})
	other.backUp(Options{}, "copied 1 lost 0 missing 0")
	n.putAll("live/", other.src)
	n.putAll("second/", other.dst)
	return n
}

// addLookalikes adds what a first run would refuse: whole blocks and state directly beside the copy's own.
func (n *neighbours) addLookalikes() {
	n.rounds++
	live := n.w.newBucket()
	catalogtest.UploadBlock(n.w.t, live, "a", n.w.now, n.w.now, []catalogtest.Span{{Trace: 1, Number: 1000 + n.rounds}})
	n.putAll("", live)
	n.put(fmt.Sprintf("jobs-%d/%s/meta.json", n.rounds, someUUID), []byte(`{"job": "import"}`))
	n.put(fmt.Sprintf("overrides/team-%d/overrides.json", n.rounds), []byte("{}"))
	for _, k := range n.w.copy().blocks() {
		n.put(k.folder()+"remark.txt", []byte("precious"))
	}
}

func (n *neighbours) put(name string, content []byte) {
	n.objects[name] = content
	n.w.must(put(n.w.t.Context(), n.w.dst, name, content))
}

func (n *neighbours) putAll(prefix string, from *catalogtest.Bucket) {
	for _, name := range from.Names() {
		content, err := bucket.ReadAll(n.w.t.Context(), from, name, maxObject)
		n.w.must(err)
		n.put(prefix+name, append([]byte{}, content...))
	}
}

func (n *neighbours) check() {
	n.w.t.Helper()
	for name, want := range n.objects {
		if got, err := bucket.ReadAll(n.w.t.Context(), n.w.dst, name, maxObject); err != nil || !bytes.Equal(got, want) {
			n.w.fail("%s: got %d bytes and %v, want the %d bytes that its owner wrote", name, len(got), err, len(want))
		}
	}
}

func TestPruningRemovesAllOfItsOwnAndNothingElse(t *testing.T) {
	w := newWorld(t, 2)
	others := newNeighbours(w)
	w.pin(1)
	w.backUp(Options{}, "copied 2 lost 0 missing 0")
	others.addLookalikes()
	w.add(1)
	w.dst.Before = func(op, name string) error {
		if op == "put" && strings.HasSuffix(name, block.MetaName) {
			return errKilled
		}
		return nil
	}
	if _, err := w.try(Options{}); err == nil {
		t.Fatal("got no error, want an interrupted upload")
	}
	w.dst.Before = nil
	w.must(w.marks().Unpin(t.Context(), "a", catalogtest.TraceID(1)))
	w.age(48 * time.Hour)
	last := w.backUp(Options{}, "copied 0 lost 0 missing 0")

	before := w.dst.Names()
	dry, err := w.copy().Prune(t.Context(), Rule{}, w.now, true)
	if err != nil || !slices.Equal(w.dst.Names(), before) {
		t.Fatalf("got %v and %q after a dry run, want %q", err, w.dst.Names(), before)
	}
	for _, o := range dry.Objects {
		before = slices.DeleteFunc(before, func(name string) bool { return name == o.Name })
	}
	if w.prune(); !slices.Equal(w.dst.Names(), before) {
		t.Errorf("got %q after pruning, want what the dry run has not listed: %q", w.dst.Names(), before)
	}
	others.check()
	own := slices.DeleteFunc(w.dst.Names(), func(name string) bool { return others.objects[name] != nil })
	if want := []string{runPrefix + last.ID + markSuffix, runPrefix + last.ID + manifestSuffix}; !slices.Equal(own, want) {
		t.Errorf("got %q as the rest of the backups, want %q", own, want)
	}
}

func TestAForeignObjectInAnUncheckedBlockIsNotTakenIn(t *testing.T) {
	w := newWorld(t, 1)
	others := newNeighbours(w)
	w.dst.Before = func(op, name string) error {
		if op == "put" && strings.HasPrefix(name, recordPrefix) {
			return errKilled
		}
		return nil
	}
	if _, err := w.try(Options{}); err == nil {
		t.Fatal("got no error, want a run that ends before the record")
	}
	w.dst.Before = nil
	others.addLookalikes()
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	w.want(1)
	w.age(11 * time.Hour)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	w.prune()
	others.check()
}

// Release 0.5.0 wrote no upload notes, and took each folder with a meta.json into its manifests.
func TestPruningDistrustsAManifestThatReleasesWhatNoRunHasWritten(t *testing.T) {
	w, ctx := newWorld(t, 1), t.Context()
	others := newNeighbours(w)
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	others.addLookalikes()
	w.age(11 * time.Hour)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	_, err := bucket.DeletePrefix(ctx, w.dst, uploadPrefix)
	w.must(err)
	m, err := w.copy().Read(ctx, "")
	w.must(err)
	m.Released = w.copy().blocks()
	w.must(writeJSON(ctx, w.dst, runPrefix+m.ID+manifestSuffix, m))
	if got := w.prune(); got.Blocks != 1 {
		t.Errorf("got %+v, want the one block that has a record", got)
	}
	others.check()
}
