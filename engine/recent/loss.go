package recent

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/durable"
)

const (
	// lossName is the file with the [Loss] of a store.
	lossName = "lost-spans"
	// lossMargin covers the time that spans take to arrive, and clocks of senders that are a little ahead.
	lossMargin = 10 * time.Minute
)

// Loss says that a damaged log may have lost acknowledged spans of some time, of any tenant.
type Loss struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// String describes the loss.
func (l *Loss) String() string {
	return fmt.Sprintf("a damaged log has lost spans between %s and %s",
		l.From.UTC().Format(time.RFC3339), l.To.UTC().Format(time.RFC3339))
}

// Touches reports whether the loss concerns a range in Unix nanoseconds. An end of 0 is open.
func (l *Loss) Touches(start, end int64) bool {
	return start <= l.To.UnixNano() && (end == 0 || end >= l.From.UnixNano())
}

// Loss returns what the store has lost since the last [Store.AcceptLoss], also before a restart; nil for nothing.
func (s *Store) Loss() *Loss { return s.loss.Load() }

// AcceptLoss forgets the loss.
func (s *Store) AcceptLoss() error {
	if err := os.Remove(filepath.Join(s.cfg.Dir, lossName)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("accept the loss: %w", err)
	}
	s.loss.Store(nil)
	return nil
}

// loadLoss reads the loss of earlier starts. One that cannot be read concerns all of the past.
func (s *Store) loadLoss() {
	text, err := os.ReadFile(filepath.Join(s.cfg.Dir, lossName))
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	loss := new(Loss)
	if err != nil || json.Unmarshal(text, loss) != nil || loss.To.IsZero() {
		loss = &Loss{From: time.Unix(0, 0), To: s.cfg.Now()}
	}
	s.loss.Store(loss)
}

// noteLoss adds the time that the log covers to the loss. lastWrite is that of the log, zero if it is unknown.
func (s *Store) noteLoss(lastWrite time.Time) {
	if lastWrite.IsZero() {
		lastWrite = s.cfg.Now()
	}
	// A head is cut after MaxAge, and may hold a trace back for another one.
	loss := &Loss{From: lastWrite.Add(-2*s.cfg.MaxAge - lossMargin), To: lastWrite.Add(lossMargin)}
	if earlier := s.Loss(); earlier != nil && earlier.From.Before(loss.From) {
		loss.From = earlier.From
	}
	s.loss.Store(loss)
	text, err := json.Marshal(loss)
	if err == nil {
		err = durable.WriteFile(filepath.Join(s.cfg.Dir, lossName), text)
	}
	if err != nil { // the next start finds the damage again, unless the log has dropped it
		s.log.Error("recent spans: cannot note the loss for the next start", "err", err)
	}
}
