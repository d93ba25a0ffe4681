package tracemarks

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// concurrentReads is the number of objects that are read at once.
const concurrentReads = 8

// Store follows and changes the marks of all tenants. It is safe for concurrent use.
type Store struct {
	b   bucket.Bucket
	log *slog.Logger

	turn    chan struct{} // full during a listing, so that an older one never replaces a newer one
	tenants atomic.Pointer[map[string]*Marks]
	polled  atomic.Pointer[time.Time] // when the last listing of all tenants began

	mu sync.Mutex
	// covered holds, by tenant, the versions of other nodes that were seen before the latest listing began.
	covered map[string][]string
}

// NewStore returns a store that is empty until it is asked or run.
func NewStore(b bucket.Bucket, log *slog.Logger) *Store {
	s := &Store{b: b, log: log, turn: make(chan struct{}, 1), covered: map[string][]string{}}
	s.tenants.Store(&map[string]*Marks{})
	return s
}

// Run polls the bucket until ctx ends.
func (s *Store) Run(ctx context.Context, every time.Duration) error {
	for {
		if err := s.Refresh(ctx, ""); err != nil && ctx.Err() == nil {
			s.log.Warn("cannot read deletions and pins, retrying", "err", err, "retry_in", every)
		}
		if clock.Sleep(ctx, every) != nil {
			return nil
		}
	}
}

// Tenants returns the tenants that have marks, sorted.
func (s *Store) Tenants() []string { return slices.Sorted(maps.Keys(*s.tenants.Load())) }

// WithDeletions returns the tenants that have deletions.
func (s *Store) WithDeletions() (tenants []string) {
	for id, m := range *s.tenants.Load() {
		if len(m.Deletions) > 0 {
			tenants = append(tenants, id)
		}
	}
	return tenants
}

var noMarks = new(Marks)

func (s *Store) known(tenantID string) (*Marks, error) {
	if m := (*s.tenants.Load())[tenantID]; m != nil {
		return m, m.err
	}
	return noMarks, nil
}

// Polled returns the marks of a tenant as of the last poll. It waits for the first one.
func (s *Store) Polled(ctx context.Context, tenantID string) (*Marks, error) {
	return s.Within(ctx, tenantID, math.MaxInt64)
}

// Within returns marks of a tenant that are younger than an age. One listing serves all tenants. If a deletion cannot
// be read, it returns the others together with the error.
func (s *Store) Within(ctx context.Context, tenantID string, age time.Duration) (*Marks, error) {
	oldest := time.Now().Add(-age)
	isFresh := func() bool {
		polled := s.polled.Load()
		return polled != nil && polled.After(oldest)
	}
	if err := s.refresh(ctx, "", isFresh); err != nil && !isFresh() {
		return nil, err
	}
	return s.known(tenantID)
}

// Current reads the marks of a tenant now.
func (s *Store) Current(ctx context.Context, tenantID string) (*Marks, error) {
	if err := s.Refresh(ctx, tenantID); err != nil {
		return nil, err
	}
	return s.known(tenantID)
}

// maxCovered bounds the remembered versions of a tenant. Nodes differ only for one poll after a change.
const maxCovered = 16

// AtLeast returns marks that are as new as those of another node with the version.
func (s *Store) AtLeast(ctx context.Context, tenantID, version string) (*Marks, error) {
	covered := func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		m, err := s.known(tenantID)
		return err == nil && (m.version == version || slices.Contains(s.covered[tenantID], version))
	}
	if covered() {
		return s.known(tenantID)
	}
	if err := s.refresh(ctx, tenantID, covered); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	versions := append(s.covered[tenantID], version)
	s.covered[tenantID] = versions[max(0, len(versions)-maxCovered):]
	return s.known(tenantID)
}

// Refresh reads the marks of a tenant, or of all if tenantID is empty.
func (s *Store) Refresh(ctx context.Context, tenantID string) error {
	return s.refresh(ctx, tenantID, func() bool { return false })
}

// refresh is Refresh unless done returns true, also after waiting for another listing.
func (s *Store) refresh(ctx context.Context, tenantID string, done func() bool) error {
	if done() {
		return nil
	}
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if done() {
		return nil
	}
	began := time.Now()
	objects, err := s.list(ctx, tenantID)
	if err != nil {
		return fmt.Errorf("list deletions and pins: %w", err)
	}
	next := map[string]*Marks{}
	if tenantID != "" {
		next = maps.Clone(*s.tenants.Load())
		delete(next, tenantID)
	}
	var errs []error
	for t, list := range objects {
		next[t] = s.read(ctx, t, list)
		errs = append(errs, next[t].err)
	}
	if err := ctx.Err(); err != nil { // says nothing about the objects
		return err
	}
	s.tenants.Store(&next)
	if tenantID == "" {
		s.polled.Store(&began)
	}
	return errors.Join(errs...)
}

func (s *Store) list(ctx context.Context, tenantID string) (map[string][]bucket.Object, error) {
	folder := prefix
	if tenantID != "" {
		folder += tenantID + "/"
	}
	objects := map[string][]bucket.Object{}
	return objects, s.b.List(ctx, folder, func(o bucket.Object) error {
		if t, _, _, ok := parseName(o.Name); ok {
			objects[t] = append(objects[t], o)
		}
		return nil
	})
}

// read returns the marks of the listed objects. It reads only those that are new.
func (s *Store) read(ctx context.Context, tenantID string, objects []bucket.Object) *Marks {
	old, _ := s.known(tenantID)
	m := &Marks{Pins: map[trace.ID]time.Time{}, copied: map[trace.ID]bool{}}
	var deletions []string
	for _, o := range objects {
		switch _, kind, id, _ := parseName(o.Name); kind {
		case kindDeletion:
			deletions = append(deletions, id)
		case kindProgress:
			s.readProgress(ctx, o, old, m)
		case kindRefused:
			m.lastRefusal = o.Modified
		case kindPin:
			if t, err := trace.ParseID(id); err == nil {
				m.Pins[t] = o.Modified
			}
		case kindSpans, kindLate:
			m.copies = append(m.copies, o)
			if t, err := trace.ParseID(id); err == nil {
				m.copied[t] = true
			}
		}
	}
	m.Deletions, m.err = s.readDeletions(ctx, tenantID, deletions, old)
	if slices.Equal(m.Deletions, old.Deletions) && m.Progress.equal(&old.Progress) {
		m.version, m.deleted, m.pending, m.clean = old.version, old.deleted, old.pending, old.clean
	} else {
		m.index()
	}
	return m
}

// readProgress leaves the progress empty if it cannot be read, which only makes queries examine all blocks.
func (s *Store) readProgress(ctx context.Context, o bucket.Object, old, m *Marks) {
	const settled = time.Minute // until then, a further write may get the same time and size
	if o.Size == old.progress.Size && o.Modified.Equal(old.progress.Modified) {
		m.Progress, m.progress = old.Progress, o
		return
	}
	if p, err := readJSON[Progress](ctx, s.b, o.Name); err == nil {
		m.Progress = *p
		if time.Since(o.Modified) > settled {
			m.progress = o
		}
	}
}

func (p *Progress) equal(o *Progress) bool {
	return p.Pending == o.Pending && slices.Equal(p.Deletions, o.Deletions) && slices.Equal(p.Clean, o.Clean)
}

func (s *Store) readDeletions(ctx context.Context, tenantID string, ids []string, old *Marks) ([]*Deletion, error) {
	known := make(map[string]*Deletion, len(old.Deletions))
	for _, d := range old.Deletions {
		known[d.ID] = d
	}
	out := make([]*Deletion, len(ids))
	var group errgroup.Group
	group.SetLimit(concurrentReads)
	for i, id := range ids {
		if out[i] = known[id]; out[i] != nil {
			continue
		}
		group.Go(func() (err error) {
			out[i], err = readJSON[Deletion](ctx, s.b, objectName(tenantID, kindDeletion, id))
			if err != nil && !errors.Is(err, bucket.ErrNotFound) { // else it has expired since the listing
				return fmt.Errorf("read a deletion of tenant %s: %w", tenantID, err)
			}
			return nil
		})
	}
	err := group.Wait()
	return slices.DeleteFunc(out, func(d *Deletion) bool { return d == nil }), err
}
