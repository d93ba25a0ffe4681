package journal

import (
	"cmp"
	"context"
	"crypto/rand"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/history"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// A reading asks every process, so the recorder reads only when its own view has changed, once more when the processes
// have had time to react, and otherwise once a minute.
const (
	checkEvery   = time.Second
	noteEvery    = 10 * time.Second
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
	// TakesOver reports whether another process has recorded until this one was chosen. If not, there is a gap.
	TakesOver func(context.Context) bool
	Read      func(context.Context) (*model.Snapshot, error)

	journal     history.Journal
	state       recorderState
	cleaned     time.Time
	hasRecorded atomic.Bool
}

type recorderState int

const (
	standingBy  recorderState = iota // it has just started, or another process is chosen
	watching                         // its last reading has succeeded
	interrupted                      // its last reading has failed
)

// HasRecorded reports whether this process has recorded since its start. It is safe for concurrent use.
func (r *Recorder) HasRecorded() bool { return r.hasRecorded.Load() }

// Run records until ctx ends.
func (r *Recorder) Run(ctx context.Context) error {
	var seen uint64
	var due, noted time.Time
	writer := rand.Text()[:8]
	for pause := checkEvery; clock.Sleep(ctx, pause) == nil; {
		pause = checkEvery
		if r.state == watching && time.Since(noted) >= noteEvery {
			noted = time.Now()
			r.Store.noteWatched()
		}
		switch current := r.Fingerprint(); {
		case current != seen:
			seen, due = current, time.Now().Add(readAgain)
		case time.Now().Before(due):
			continue
		default:
			due = time.Now().Add(readAtLeast)
		}
		if !r.IsChosen(ctx) {
			r.state = standingBy
			continue
		}
		r.prepare(ctx)
		nodes, err := r.record(ctx, writer)
		r.state = watching
		if err == nil {
			r.hasRecorded.Store(true)
		} else if ctx.Err() == nil {
			r.Store.log.Warn("the state of the cluster cannot be added to the journal", "err", err)
			r.state = interrupted
			due = time.Now().Add(readAgain)
		}
		pause = max(checkEvery, time.Duration(nodes)*pausePerNode)
	}
	if r.state == watching {
		r.Store.noteWatched()
	}
	return nil
}

// prepare starts a new recording unless this process has also made the last reading.
func (r *Recorder) prepare(ctx context.Context) {
	switch {
	case r.state == watching:
	case r.state == standingBy && r.TakesOver(ctx):
		r.journal = history.Journal{}
	default:
		r.journal.Resume(r.Store.lastWatched())
	}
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
