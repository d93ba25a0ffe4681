package recent

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"
)

const (
	// outcomeLife is how long the outcome of a write stands for the next ones.
	outcomeLife = 2 * time.Second
	// A store without recent writes tests its disk with a file of this name and size.
	probeName  = "write-probe"
	probeBytes = 256 << 10
)

// writeOutcome is that of the last write to the folder of a store.
type writeOutcome struct {
	mu  sync.Mutex
	at  time.Time
	err error
}

func (o *writeOutcome) set(now time.Time, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.at, o.err = now, err
}

// claim returns the last outcome. If that is too old, one caller gets stale and must replace it; the others go on with
// the old one, so that they do not pile up behind a disk that hangs.
func (o *writeOutcome) claim(now time.Time) (stale bool, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if stale = now.Sub(o.at).Abs() >= outcomeLife; stale {
		o.at = now
	}
	return stale, o.err
}

// WriteError returns why the store cannot take spans, such as a full disk; nil if it can. Real pushes decide. Without
// recent ones it tries a write, so that a disk that has filled up or been cleared meanwhile is noticed.
func (s *Store) WriteError() error {
	stale, err := s.lastWrite.claim(s.cfg.Now())
	if !stale {
		return err
	}
	path := filepath.Join(s.cfg.Dir, probeName)
	if err = s.checkSpace(probeBytes); err == nil {
		err = os.WriteFile(path, make([]byte, probeBytes), 0o600)
	}
	_ = os.Remove(path)                                       // the next probe replaces one that remains
	if pathErr, ok := errors.AsType[*os.PathError](err); ok { // callers need not learn the path
		err = fmt.Errorf("write to its directory: %w", pathErr.Err)
	}
	s.lastWrite.set(s.cfg.Now(), err)
	return err
}
