package journal

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/history"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// A reading asks every process, so the recorder reads only when its own view has changed, once more when the processes
// have had time to react, and otherwise once a minute.
const (
	checkEvery   = time.Second
	readAgain    = 10 * time.Second
	readAtLeast  = time.Minute
	pausePerNode = 20 * time.Millisecond
	cleanEvery   = 6 * time.Hour
)

// Recorder writes the snapshots of a cluster that have events.
type Recorder struct {
	Store *Store
	// Fingerprint returns a number that changes with what this process knows of nodes and rings. It does no I/O.
	Fingerprint func() uint64
	// IsChosen reports whether this process is the one that records. Two that record for a while do no harm.
	IsChosen func(context.Context) bool
	Read     func(context.Context) (*model.Snapshot, error)

	journal history.Journal
	cleaned time.Time
}

// Run records until ctx ends.
func (r *Recorder) Run(ctx context.Context) error {
	var seen uint64
	var due time.Time
	writer := rand.Text()[:8]
	for pause := checkEvery; clock.Sleep(ctx, pause) == nil; {
		pause = checkEvery
		switch current := r.Fingerprint(); {
		case current != seen:
			seen, due = current, time.Now().Add(readAgain)
		case time.Now().Before(due):
			continue
		default:
			due = time.Now().Add(readAtLeast)
		}
		if !r.IsChosen(ctx) {
			r.journal = history.Journal{} // the other process continues from its own state
			continue
		}
		nodes, err := r.record(ctx, writer)
		if err != nil && ctx.Err() == nil {
			r.Store.log.Warn("the state of the cluster cannot be added to the journal", "err", err)
			r.journal, due = history.Journal{}, time.Now().Add(readAgain)
		}
		pause = max(checkEvery, time.Duration(nodes)*pausePerNode)
	}
	return nil
}

// record reads the cluster once, and returns the number of its nodes.
func (r *Recorder) record(ctx context.Context, writer string) (nodes int, _ error) {
	reading, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	s, err := r.Read(reading)
	if err != nil || reading.Err() != nil { // an interrupted reading takes processes for dead
		return 0, cmp.Or(err, reading.Err())
	}
	recording, err := r.journal.Add(s)
	if recording != nil {
		err = r.Store.put(nameOf(recording.Start, writer, kindRings), recording.Text)
	}
	if r.cleaned.IsZero() {
		r.cleaned = time.Now().Add(readAtLeast - cleanEvery) // a starting cluster has events that must not wait
	}
	if recording == nil && time.Since(r.cleaned) >= cleanEvery {
		r.cleaned = time.Now()
		if err := r.Store.removeExpired(ctx); err != nil && ctx.Err() == nil {
			r.Store.log.Warn("expired parts of the journal cannot be deleted", "err", err)
		}
	}
	return len(s.Nodes), err
}
