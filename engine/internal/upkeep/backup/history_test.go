package backup

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var errKilled = errors.New("killed")

// history plays random events against a model that knows only sets of spans and pins, see [world.found].
type history struct {
	*world
	rng     *rand.Rand
	backups map[string][]int // what each restored when it was made
	saved   map[int]bool     // by a finished run
	seen    map[int]bool     // by any run
	deleted map[int]bool     // in the source, with whether the copy knows that
	ended   map[int]bool     // pins that the source has ended
	others  *neighbours
}

// killable runs a command, in one of three cases only up to a random request, whose response may get lost. The copy
// permits only some kinds of change, and never overwrites.
func (h *history) killable(permitted string, other *catalogtest.Bucket, command func() error) (finished bool) {
	var left atomic.Int64
	left.Store(1 << 30)
	if h.rng.IntN(3) == 0 {
		left.Store(h.rng.Int64N(20 << h.rng.IntN(5)))
	}
	step := func(string, string) error {
		if left.Add(-1) < 0 {
			return errKilled
		}
		return nil
	}
	other.Before, other.After, h.dst.After = step, step, step
	h.dst.Before = func(op, name string) error {
		if (op == "put" || op == "delete") && h.others.objects[name] != nil {
			h.t.Errorf("got %s of %s, want no change to an object that this backup has not written", op, name)
		}
		if strings.Contains(name, leaseInfix) {
			return step(op, name)
		}
		if ((op == "put" || op == "delete") && op != permitted) || (op == "put" && slices.Contains(h.dst.Names(), name)) {
			h.t.Errorf("got %s of %s in the copy, want no such change", op, name)
		}
		return step(op, name)
	}
	err := command()
	other.Before, other.After, h.dst.Before, h.dst.After = nil, nil, nil, nil
	if left.Load() >= 0 {
		h.must(err)
	} else {
		h.history = append(h.history, "(killed)")
	}
	return err == nil
}

func (h *history) isDue(n int) bool {
	_, deleted := h.deleted[max(n, -n)]
	return !deleted && !h.ended[n] && (n < 0 || h.now.Sub(h.times[n-1]) <= h.retention)
}

func (h *history) backUp() {
	inSource := h.found(h.src)
	for _, n := range inSource {
		h.seen[n] = true
	}
	finished := h.killable("put", h.src, func() error {
		r, err := h.try(Options{NewSource: len(h.backups) == 0})
		if len(r.Missing) > 0 && err == nil {
			h.fail("got %q as missing, want a complete backup", r.Missing)
		}
		return err
	})
	marks, err := tracemarks.NewStore(h.dst, quiet).Current(h.t.Context(), "a")
	h.must(err)
	for n := range h.deleted {
		h.deleted[n] = finished || h.deleted[n] || marks.IsDeleted(catalogtest.TraceID(n))
	}
	all, err := list(h.t.Context(), h.dst, "")
	h.must(err)
	id := (&Copy{listing: all}).latest()
	if _, isOld := h.backups[id]; !finished && (isOld || id == mirrorID) {
		return
	}
	got := h.found(h.restored(id))
	maps.DeleteFunc(h.saved, func(n int, _ bool) bool { return !h.isDue(n) })
	for _, n := range inSource {
		h.saved[n] = true
	}
	h.compare(got, slices.Collect(maps.Keys(h.saved)), func(n int) bool { return h.seen[n] && !h.ended[n] })
	h.wantIn(NewView(h.dst, quiet), got...)
	h.backups[id] = got
}

// compare wants some spans, permits others, and wants none twice or after its deletion.
func (h *history) compare(got, want []int, mayHave func(int) bool) {
	h.t.Helper()
	for _, n := range want {
		if !slices.Contains(got, n) {
			h.fail("got %v, want %d in it", got, n)
		}
	}
	for i, n := range got {
		if _, deleted := h.deleted[max(n, -n)]; deleted || !mayHave(n) || slices.Contains(got[:i], n) {
			h.fail("got %v, want one %d less", got, n)
		}
	}
}

func (h *history) contentOf(id string) []int {
	return slices.DeleteFunc(slices.Clone(h.backups[id]), func(n int) bool { return h.deleted[max(n, -n)] })
}

func (h *history) checkAll() {
	c := h.copy()
	for _, id := range c.IDs() {
		h.wantIn(h.restored(id), h.contentOf(id)...)
	}
	if problems, err := c.Check(h.t.Context(), c.IDs()); err != nil || len(problems) > 0 {
		h.fail("check: got %q and %v, want no problem", problems, err)
	}
}

// restore repeats a restore into the source until it has finished.
func (h *history) restore(id string, merge bool) {
	c, before := h.copy(), h.found(h.src)
	command := func() error {
		_, err := c.Restore(h.t.Context(), id, h.src, h.options(Options{Merge: merge}))
		return err
	}
	for !h.killable("", h.src, command) {
		if _, err := NewView(h.src, quiet).Resolve(h.t.Context()); !merge && err == nil && len(h.src.Names()) > 1 {
			break // tempod would start, so only the last response may be missing
		}
	}
	want := slices.DeleteFunc(h.contentOf(id), func(n int) bool { return merge && !h.isDue(n) })
	h.compare(h.found(h.src), append(want, before...), func(n int) bool {
		return !h.ended[n] && (slices.Contains(before, n) || slices.Contains(h.backups[id], n))
	})
	h.blocks = h.visible(h.src)
}

func (h *history) loseDisk() {
	h.newDisk()
	maps.DeleteFunc(h.deleted, func(_ int, copied bool) bool { return !copied })
	clear(h.ended)
	merge, c := h.rng.IntN(2) == 0, h.copy()
	if merge {
		h.add(1)
	}
	if len(h.contentOf(c.latest())) > 0 {
		h.refuse(h.src, h.dst, Options{Overwrite: true}, ErrOtherSource)
	}
	h.restore(c.latest(), merge)
}

func (w *world) refuse(src bucket.Bucket, dst *catalogtest.Bucket, o Options, want error) {
	w.t.Helper()
	before := dst.Names()
	if _, err := Run(w.t.Context(), src, dst, w.options(o)); !errors.Is(err, want) || !slices.Equal(dst.Names(), before) {
		w.fail("got %v and %q, want %v and no change", err, dst.Names(), want)
	}
}

// purge rewrites a block without the deleted traces.
func (h *history) purge(in *block.Meta) {
	marks, err := h.marks().Current(h.t.Context(), "a")
	h.must(err)
	job, dir := compactor.Job{Tenant: "a", Inputs: []*block.Meta{in}, Replaces: []block.ID{in.ID}}, h.t.TempDir()
	m, err := compactor.Rewrite(h.t.Context(), h.src, job, marks.Deleted(), dir)
	h.must(err)
	h.publish(dir, m)
}

func (h *history) step() {
	events := strings.Fields("ingest ingest ingest merge merge merge age pin unpin delete purge lose-block resend " +
		"repeat repeat " +
		"backup backup backup backup lose-disk swap prune prune restore neighbours")
	event, order, n := events[h.rng.IntN(len(events))], h.rng.Perm(len(h.blocks)), 1+h.rng.IntN(len(h.times))
	_, isDeleted := h.deleted[n]
	h.history = append(h.history, fmt.Sprint(event, " ", n))
	switch {
	case event == "ingest":
		h.add(1 + h.rng.IntN(3))
	case event == "merge" && len(order) > 1:
		h.merge(order[0], order[1])
	case event == "age":
		h.age(4 * time.Hour)
	case event == "pin" && !isDeleted:
		h.pin(n)
		delete(h.ended, -n)
	case event == "unpin":
		if all := h.found(h.src); len(all) > 0 && all[0] < 0 {
			h.must(h.marks().Unpin(h.t.Context(), "a", catalogtest.TraceID(-all[0])))
			h.ended[all[0]] = true
		}
	case event == "delete" && !isDeleted:
		h.delete(n)
		h.deleted[n] = false
	case event == "purge" && len(order) > 0:
		h.purge(h.blocks[order[0]])
	case event == "lose-block" && len(order) > 0:
		h.lose(order[0])
	case event == "resend" && !isDeleted && !slices.Contains(h.found(h.src), n):
		h.upload(n)
	case event == "repeat" && !isDeleted && slices.Contains(h.found(h.src), n):
		h.repeat(n)
	case event == "backup":
		h.backUp()
	case len(h.backups) == 0:
	case event == "neighbours":
		h.others.addLookalikes()
	case event == "lose-disk":
		h.loseDisk()
	case event == "swap":
		h.refuse(NewView(h.dst, quiet), h.src, Options{Overwrite: true, NewSource: true}, ErrNoCopy)
	case event == "restore":
		ids := h.copy().IDs()
		h.restore(ids[h.rng.IntN(len(ids))], true)
	case event == "prune":
		c, rule := h.copy(), Rule{Last: 1 + h.rng.IntN(3)}
		want := c.IDs()[max(0, len(c.IDs())-rule.Last):]
		leases, _ := c.leases(c.provenTime(h.now)) // a restore was killed before its last request
		for _, l := range leases {
			want = slices.Compact(slices.Sorted(slices.Values(append(want, l.Backup))))
		}
		finished := h.killable("delete", h.src, func() error {
			_, err := c.Prune(h.t.Context(), rule, h.now, false)
			return err
		})
		if got := h.copy().IDs(); finished && !slices.Equal(got, want) {
			h.fail("got the backups %q, want %q", got, want)
		}
		h.checkAll()
	}
}

// TestRandomHistories checks that a backup has all that the source has or has lost, once, and stays as it was made.
// The copy shares its bucket with other programs, a second backup and a live installation, which must not notice.
func TestRandomHistories(t *testing.T) {
	for seed := range uint64(testsize.Of(25)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := &history{world: newWorld(t, 2), rng: rand.New(rand.NewPCG(seed, 2)), backups: map[string][]int{},
				saved: map[int]bool{}, seen: map[int]bool{}, deleted: map[int]bool{}, ended: map[int]bool{}}
			h.others = newNeighbours(h.world)
			for len(h.history) < 70 || len(h.backups) == 0 {
				h.step()
			}
			h.others.check()
			h.checkAll()
		})
	}
}
