package recent

import (
	"errors"
	"io/fs"
	"maps"
	"sync"
	"time"
)

// An earlier release extended the heads of small tenants beyond Config.MaxAge. A store extends none, but during an
// upgrade it finds such spans in its log and copies them from other replicas. It remembers their tenants until the
// spans are in the bucket, because queries must compare them with older blocks than usual.

const (
	// waitedName is the file with [waitedTenants.last]. Records of the log do not tell how old they are.
	waitedName = "waited"
	// waitedPeriod separates the writes of that file.
	waitedPeriod = 10 * time.Second
)

// waitedTenants knows whose spans are older than they seem, because a head was extended in this folder or on the
// replica from which they were copied.
type waitedTenants struct {
	mu   sync.Mutex
	last map[string]int64 // the last extension, in Unix ns

	// Only Open and Run use these, so that no query waits for the disk.
	inFile  map[string]int64
	checked time.Time
}

type waitedFile struct {
	Tenants map[string]int64 `json:"tenants"`
}

// Waited returns when spans of a tenant were last kept beyond Config.MaxAge, or false if no such spans can be left that
// queriers do not read from the bucket.
func (s *Store) Waited(tenantID string) (time.Time, bool) {
	s.waited.mu.Lock()
	defer s.waited.mu.Unlock()
	at, ok := s.waited.last[tenantID]
	return time.Unix(0, at), ok
}

// NoteWaited records what [Store.Waited] of another replica has returned. Call it before copying spans from there.
func (s *Store) NoteWaited(tenantID string, at time.Time) {
	s.waited.mu.Lock()
	defer s.waited.mu.Unlock()
	s.waited.last[tenantID] = max(s.waited.last[tenantID], at.UnixNano())
}

// loadWaited reads the file after the replay. If it is damaged, any tenant may have waited until the last write.
func (s *Store) loadWaited(lastWrite time.Time) {
	var file waitedFile
	switch err := s.readJSON(waitedName, &file); {
	case err == nil:
		maps.Copy(s.waited.last, file.Tenants)
		s.waited.inFile = file.Tenants
	case !errors.Is(err, fs.ErrNotExist):
		for id := range s.tenants {
			s.NoteWaited(id, lastWrite)
		}
	}
}

// saveWaited forgets old extensions and writes the others. An extension counts as an arrival, so its spans are read
// from the bucket, or are [ErrOutdated], after the same time as any others.
func (s *Store) saveWaited() {
	w, now := &s.waited, s.cfg.Now()
	if now.Sub(w.checked).Abs() < waitedPeriod {
		return
	}
	w.checked = now
	expired := now.Add(-2*s.cfg.MaxAge - s.cfg.KeepLocal).UnixNano()
	w.mu.Lock()
	maps.DeleteFunc(w.last, func(_ string, at int64) bool { return at < expired })
	last := maps.Clone(w.last)
	w.mu.Unlock()
	if maps.Equal(last, w.inFile) {
		return
	}
	if err := s.writeJSON(waitedName, waitedFile{last}); err != nil {
		s.logFailure("tidy", "", err)
		return
	}
	w.inFile = last
}
