// Package journal keeps the journal of a cluster's rings in the bucket, in the format of package history.
//
// One query-frontend runs the [Recorder], which writes the snapshots with events. Any process writes the
// operations that it is told of. Both go through a [Store], which keeps them on the disk until the bucket has them.
package journal

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/history"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// An object is one recording. Its name has the start in Unix milliseconds, a random text, and a kind.
const (
	prefix         = "~journal/"
	kindRings      = ".rings"
	kindOperation  = ".operation"
	maxObject      = 256 << 20
	maxPending     = 64 << 20 // bytes that wait for the bucket
	uploadPause    = 2 * time.Second
	requestTimeout = 30 * time.Second
)

func nameOf(start time.Time, writer, kind string) string {
	return fmt.Sprintf("%013d-%s%s", start.UnixMilli(), strings.ToLower(writer), kind)
}

// startOf returns the start of the recording with a name. ok is false for other names.
func startOf(name string) (start time.Time, ok bool) {
	digits, _, _ := strings.Cut(name, "-")
	ms, err := strconv.ParseInt(digits, 10, 64)
	return time.UnixMilli(ms), err == nil && (strings.HasSuffix(name, kindRings) || strings.HasSuffix(name, kindOperation))
}

// Store writes and reads the recordings. It is safe for concurrent use.
type Store struct {
	bucket    bucket.Bucket
	dir       string
	retention time.Duration
	log       *slog.Logger
	wake      chan struct{}

	mu      sync.Mutex
	pending map[string][]byte // by name; each is also a file in dir
}

// Open returns a store with the recordings that an earlier process has left in dir.
func Open(b bucket.Bucket, dir string, retention time.Duration, log *slog.Logger) *Store {
	s := &Store{bucket: b, dir: dir, retention: retention, log: log, wake: make(chan struct{}, 1),
		pending: map[string][]byte{}}
	files, _ := os.ReadDir(dir) // it exists only after the first event
	for _, f := range files {
		if _, ok := startOf(f.Name()); !ok {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			log.Warn("a part of the journal cannot be read from the disk", "err", err)
			continue
		}
		s.pending[f.Name()] = text
	}
	return s
}

// Record adds an operation to the journal.
func (s *Store) Record(op ringapi.Operation) error {
	op.At = time.Now().UTC()
	r, err := history.RecordOperation(&op)
	if err != nil {
		return err
	}
	return s.put(nameOf(r.Start, rand.Text()[:8], kindOperation), r.Text)
}

// put adds or replaces a recording. If the disk fails, the recording still waits in memory.
func (s *Store) put(name string, text []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	size := len(text)
	for other, waiting := range s.pending {
		if other != name {
			size += len(waiting)
		}
	}
	if size > maxPending {
		return errors.New("too much of the journal waits for the bucket")
	}
	s.pending[name] = text
	err := os.MkdirAll(s.dir, 0o700)
	if err == nil {
		err = durable.WriteFile(filepath.Join(s.dir, name), text)
	}
	if err != nil {
		s.log.Warn("a part of the journal is only in memory until the bucket has it", "err", err)
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return nil
}

func (s *Store) waiting() map[string][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.pending)
}

// Run uploads the recordings until ctx ends, and then tries once more. The pause after each upload respects the limit
// of GCS on writes to one object.
func (s *Store) Run(ctx context.Context) error {
	for isDown := false; ctx.Err() == nil; {
		err := s.upload(ctx, requestTimeout)
		if err != nil && !isDown && ctx.Err() == nil {
			s.log.Warn("the journal waits on the disk until the bucket accepts it", "err", err)
		}
		isDown = err != nil
		if isDown {
			_ = clock.Sleep(ctx, 5*uploadPause) // the loop notices the end of ctx
		} else if clock.Sleep(ctx, uploadPause) == nil {
			select {
			case <-s.wake:
			case <-ctx.Done():
			}
		}
	}
	if err := s.upload(context.WithoutCancel(ctx), uploadPause); err != nil {
		s.log.Warn("a part of the journal stays on the disk until the next start", "dir", s.dir, "err", err)
	}
	return nil
}

func (s *Store) upload(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for name, text := range s.waiting() {
		if err := s.bucket.Put(ctx, prefix+name, bytes.NewReader(text), int64(len(text))); err != nil {
			return err
		}
		s.mu.Lock()
		if len(s.pending[name]) == len(text) { // a recording only grows
			delete(s.pending, name)
			_ = os.Remove(filepath.Join(s.dir, name)) // otherwise the next start uploads it again
		}
		s.mu.Unlock()
	}
	return nil
}

// list returns the names of the recordings in the bucket, oldest first.
func (s *Store) list(ctx context.Context) (names []string, _ error) {
	err := s.bucket.List(ctx, prefix, func(o bucket.Object) error {
		if _, ok := startOf(o.Name[len(prefix):]); ok {
			names = append(names, o.Name[len(prefix):])
		}
		return nil
	})
	return names, err
}

// firstNeeded returns the index of the first recording that the events from a time on need. That is the last recording
// of rings that has certainly ended before, because the first event is a difference from its state.
func firstNeeded(names []string, since time.Time) int {
	for i, name := range slices.Backward(names) {
		if start, _ := startOf(name); strings.HasSuffix(name, kindRings) && since.Sub(start) > history.MaxRecordingAge {
			return i
		}
	}
	return 0
}

// removeExpired deletes the recordings that no event within the retention needs.
func (s *Store) removeExpired(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	names, err := s.list(ctx)
	if err != nil {
		return err
	}
	limit := time.Now().Add(-s.retention)
	first := firstNeeded(names, limit)
	for i, name := range names {
		if start, _ := startOf(name); i < first || (strings.HasSuffix(name, kindOperation) && start.Before(limit)) {
			if err := s.bucket.Delete(ctx, prefix+name); err != nil {
				return err
			}
		}
	}
	return nil
}
