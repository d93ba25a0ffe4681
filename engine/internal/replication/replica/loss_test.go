package replica

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/await"
)

// damage gives a replica a store whose log has lost an export, which it had written at a time.
func damage(t *testing.T, peers directPeers, id string, otlp []byte, written time.Time) *Replica {
	t.Helper()
	cfg, log := recent.Config{Dir: t.TempDir()}, slog.New(slog.DiscardHandler)
	store, err := recent.Open(cfg, log, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(store.Push(t.Context(), "t", otlp), store.Close(), peers[id].store.Close())
	segments, _ := filepath.Glob(filepath.Join(cfg.Dir, "wal", "*.wal"))
	if err = errors.Join(err, os.Truncate(segments[0], 30), os.Chtimes(segments[0], written, written)); err != nil {
		t.Fatal(err)
	}
	if store, err = recent.Open(cfg, log, nil); err != nil || store.Loss() == nil {
		t.Fatalf("got %v, want a store with a loss", err)
	}
	peers[id] = New(peers[id].cfg, store, nil, peers, log, nil)
	return peers[id]
}

func waitUntil(t *testing.T, what string, done func() bool) {
	t.Helper()
	await.Until(t, what, func() error {
		if !done() {
			return errors.New("it did not happen in time")
		}
		return nil
	})
}

func TestLostSpansAreCopiedAndTheMarkGoes(t *testing.T) {
	t.Parallel()
	peers, otlp := open(t, 3, "a", "b", "c"), export(trace.ID{1}, 4)
	if err := peers["b"].Push(t.Context(), "t", otlp, time.Now(), nil); err != nil {
		t.Fatal(err)
	}
	a := damage(t, peers, "a", otlp, time.Now().Add(time.Hour)) // far from the creation of the others
	if a.Lost() != nil || a.store.Loss() == nil {
		t.Fatalf("before the copy: lost %v, noted %v; want it only noted", a.Lost(), a.store.Loss())
	}
	peers.run(t)
	waitUntil(t, "the mark has gone", func() bool { return a.store.Loss() == nil })
	if held, err := a.store.Holds(t.Context(), "t", []trace.ID{{1}}); len(held) != 1 || count(t, a) != 4 {
		t.Errorf("got the traces %v (%v) and %v spans, want 1 and 4", held, err, count(t, a))
	}
}

func TestReplicasThatJoinedLaterDoNotEndALoss(t *testing.T) {
	t.Parallel()
	peers := open(t, 3, "a", "b", "c")
	a := damage(t, peers, "a", export(trace.ID{1}, 4), time.Now().Add(-time.Hour))
	peers.run(t)
	waitUntil(t, "the loss is reported", func() bool { return a.Lost() != nil })
}
