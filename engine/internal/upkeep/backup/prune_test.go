package backup

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

const year = 365 * 24 * time.Hour

// withLostBlock returns a world whose copy has the only block with span 1.
func withLostBlock(t *testing.T) *world {
	w := newWorld(t, 2)
	w.backUp(Options{}, "copied 2 lost 0 missing 0")
	w.lose(0)
	w.backUp(Options{}, "copied 0 lost 1 missing 0")
	return w
}

func TestAClockThatIsAheadExpiresNothing(t *testing.T) {
	w := withLostBlock(t)
	o := w.options(Options{})
	o.Began = w.now.Add(year)
	r, err := Run(t.Context(), w.src, w.dst, o)
	if err != nil || !errors.Is(r.Clock, ErrClock) {
		t.Fatalf("got %+v and %v, want a backup that reports the clock", r, err)
	}
	if err := Note(t.Context(), w.src, o.Began, true); !errors.Is(err, ErrClock) {
		t.Errorf("the note in the source: got %v, want %v", err, ErrClock)
	}
	if p, err := w.copy().Prune(t.Context(), Rule{Within: time.Hour}, o.Began, false); err != nil || p.Kept != 3 {
		t.Errorf("got %+v and %v, want all three backups kept", p, err)
	}
	if _, err := w.copy().Prune(t.Context(), Rule{}, w.now.Add(-year), false); !errors.Is(err, ErrClock) {
		t.Errorf("a clock that is behind: got %v, want %v", err, ErrClock)
	}
	w.prune()
	w.want(1, 2)
}

// Release 0.5.0 believed its clock, and released what had expired by it.
func TestABackupFromTheFutureIsNoProof(t *testing.T) {
	w := withLostBlock(t)
	m, err := w.copy().Read(t.Context(), "")
	w.must(err)
	lost := slices.IndexFunc(m.Blocks, func(e *entry) bool { return e.Lost != nil })
	m.Began, m.Released = w.now.Add(year), []blockKey{m.Blocks[lost].blockKey}
	m.Blocks = slices.Delete(m.Blocks, lost, lost+1)
	w.must(writeJSON(t.Context(), w.dst, runPrefix+m.ID+manifestSuffix, m))
	if _, err := w.copy().Prune(t.Context(), Rule{}, w.now, false); !errors.Is(err, ErrClock) {
		t.Errorf("got %v, want %v", err, ErrClock)
	}
	w.backUp(Options{}, "copied 0 lost 1 missing 0")
	w.prune()
	w.want(1, 2)
}

// withExpiredBackup returns a world and an earlier backup, which alone has span 1.
func withExpiredBackup(t *testing.T) (*world, string) {
	w := newWorld(t, 1)
	first := w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.age(11 * time.Hour)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	return w, first.ID
}

// TestPruningAtAnyMomentOfARestore lets a whole prune run before each request of a restore, with a listing from before
// the restore or a new one. The restore must be whole, or fail before it has written anything.
func TestPruningAtAnyMomentOfARestore(t *testing.T) {
	for _, listsAgain := range []bool{false, true} {
		for moment, reached := 0, true; reached; moment++ {
			w, id := withExpiredBackup(t)
			from, pruned, to, requests := w.copy(), w.copy(), w.newBucket(), 0
			reached = false
			w.dst.Before = func(string, string) error {
				if requests++; requests != moment+1 {
					return nil
				}
				reached = true
				if listsAgain {
					pruned = w.copy()
				}
				_, err := pruned.Prune(t.Context(), Rule{}, w.now, false)
				if err != nil && !strings.Contains(err.Error(), "a restore is reading") {
					t.Errorf("request %d: got %v from pruning", moment, err)
				}
				return nil
			}
			_, err := from.Restore(t.Context(), id, to, w.options(Options{}))
			if err == nil {
				w.wantIn(to, 1)
			} else if moment > 1 || len(to.Names()) > 0 { // the second request writes the lease
				t.Errorf("request %d: got %v and %q, want a whole restore", moment, err, to.Names())
			}
		}
	}
}

func TestARestoreThatBeginsWhilePruningKeepsItsBlocks(t *testing.T) {
	w, id := withExpiredBackup(t)
	blocks := w.copy().blocks()
	w.dst.Before = func(op, name string) error {
		if op == "delete" && strings.HasSuffix(name, manifestSuffix) {
			return put(t.Context(), w.dst, runPrefix+id+leaseInfix+"0", nil)
		}
		return nil
	}
	for range 2 { // the second time, the manifest is gone
		if _, err := w.copy().Prune(t.Context(), Rule{}, w.now, false); err == nil || len(w.copy().blocks()) == 0 {
			t.Errorf("got %v and the blocks %v, want an error and %v", err, w.copy().blocks(), blocks)
		}
	}
}

func TestAnInterruptedRestoreKeepsItsBackupForAWeek(t *testing.T) {
	w, id := withExpiredBackup(t)
	to := w.newBucket()
	to.Before = func(op, _ string) error {
		if op == "put" {
			return errKilled
		}
		return nil
	}
	if _, err := w.copy().Restore(t.Context(), id, to, w.options(Options{})); !errors.Is(err, errKilled) {
		t.Fatalf("got %v, want %v", err, errKilled)
	}
	if p, err := w.copy().Prune(t.Context(), Rule{}, w.now.Add(year), false); err != nil || p.Kept != 2 {
		t.Errorf("with a clock that is ahead: got %+v and %v, want both backups kept", p, err)
	}
	w.age(leaseLife)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	if w.prune(); len(w.dst.Names()) != 2 {
		t.Errorf("got %q, want a mark and a manifest", w.dst.Names())
	}
}
