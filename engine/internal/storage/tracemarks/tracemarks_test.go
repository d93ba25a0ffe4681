package tracemarks

import (
	"encoding/binary"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

var (
	epoch  = time.Unix(1_700_000_000, 0)
	origin = Origin{Time: epoch, Actor: "ann", Reason: "a request"}
)

// twoNodes returns the stores of two processes with one bucket.
func twoNodes(t *testing.T) (a, b *Store) {
	t.Helper()
	folder, err := local.Open(t.TempDir())
	check(t, err)
	log := slog.New(slog.DiscardHandler)
	return NewStore(folder, log), NewStore(folder, log)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func mustDelete(t *testing.T, s *Store, ids ...trace.ID) *Deletion {
	t.Helper()
	d, err := s.Delete(t.Context(), "t", ids, origin)
	check(t, err)
	return d
}

func current(t *testing.T, s *Store, tenantID string) *Marks {
	t.Helper()
	m, err := s.Current(t.Context(), tenantID)
	check(t, err)
	return m
}

func wantIDs(t *testing.T, what string, got []trace.ID, want ...trace.ID) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// A node that has not polled yet honours the deletions that a request names.
func TestDeletionReachesAnotherNode(t *testing.T) {
	a, b := twoNodes(t)
	check(t, b.Refresh(t.Context(), ""))
	mustDelete(t, a, trace.ID{2}, trace.ID{1}, trace.ID{2})
	own, err := a.Polled(t.Context(), "t")
	check(t, err)
	other, err := b.AtLeast(t.Context(), "t", own.Version())
	check(t, err)
	wantIDs(t, "on the node that deleted", own.DeletedIn("block"), trace.ID{1}, trace.ID{2})
	wantIDs(t, "on another node", other.DeletedIn("block"), trace.ID{1}, trace.ID{2})
	wantIDs(t, "of another tenant", current(t, b, "u").DeletedIn("block"))
}

// A block is clean only of the deletions that the worker has examined.
func TestCleanBlockAndLaterDeletion(t *testing.T) {
	a, b := twoNodes(t)
	first := mustDelete(t, a, trace.ID{1})
	progress := Progress{Deletions: []string{first.ID}, Clean: []block.ID{"clean"}}
	check(t, a.SaveProgress(t.Context(), "t", current(t, a, "t"), progress))
	mustDelete(t, a, trace.ID{2})
	wantIDs(t, "in the clean block", current(t, b, "t").DeletedIn("clean"), trace.ID{2})
	wantIDs(t, "in another block", current(t, b, "t").DeletedIn("other"), trace.ID{1}, trace.ID{2})
}

// Queries must fail if a deletion cannot be read, but only those of its tenant.
func TestUnreadableDeletionIsAnError(t *testing.T) {
	for content, want := range map[string]string{`{"version":1,"val`: "parse", `{"version":2}`: "format version 2"} {
		a, b := twoNodes(t)
		d := mustDelete(t, a, trace.ID{1})
		check(t, write(t.Context(), a.b, objectName("t", kindDeletion, d.ID), []byte(content)))
		if _, err := b.Polled(t.Context(), "t"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", content, err, want)
		}
		if _, err := b.Polled(t.Context(), "u"); err != nil {
			t.Errorf("%s: another tenant: got %v, want no error", content, err)
		}
	}
}

func TestLimitOfDeletedTraces(t *testing.T) {
	a, _ := twoNodes(t)
	mustDelete(t, a, trace.ID{1}, trace.ID{2})
	ids := make([]trace.ID, MaxDeleted-1)
	for i := range ids {
		binary.BigEndian.PutUint64(ids[i][8:], uint64(i+1))
	}
	if _, err := a.Delete(t.Context(), "t", ids, origin); !errors.Is(err, ErrTooMany) {
		t.Errorf("one trace above the limit: got %v, want ErrTooMany", err)
	}
	wantIDs(t, "after the refusal", current(t, a, "t").DeletedIn("block"), trace.ID{1}, trace.ID{2})
	clear(ids) // the same id counts once
	mustDelete(t, a, ids...)
}

// A deletion overrides a pin, and the copy is gone before the deletion expires.
func TestDeletedPinDoesNotReturn(t *testing.T) {
	a, b := twoNodes(t)
	kept, deleted := trace.ID{1}, trace.ID{2}
	for _, id := range []trace.ID{kept, deleted} {
		check(t, a.Pin(t.Context(), "t", id, []byte("spans"), origin))
	}
	mustDelete(t, a, deleted)
	for _, expired := range []time.Time{epoch, epoch.Add(time.Second)} {
		check(t, a.Tidy(t.Context(), "t", current(t, a, "t"), epoch, expired))
		if got, want := current(t, b, "t").IsDeleted(deleted), expired.Equal(epoch); got != want {
			t.Errorf("deletions before %v expire: IsDeleted = %v, want %v", expired, got, want)
		}
		for id, want := range map[trace.ID]string{kept: "spans", deleted: ""} {
			if got, err := b.PinnedSpans(t.Context(), "t", id); err != nil || string(got) != want {
				t.Errorf("the copy of %s: got %q, %v, want %q", id, got, err, want)
			}
		}
	}
	if got := current(t, b, "t").copies; len(got) != 1 {
		t.Errorf("got the copies %v, want only that of %s", got, kept)
	}
}
