package recent

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/support/durable"
)

const (
	// lossName is the file with the [Loss] of a store.
	lossName = "lost-spans"
	// lossMargin covers the time that spans take to arrive, and clocks of senders that are a little ahead.
	lossMargin = 10 * time.Minute
)

// Loss says that damaged files may have lost acknowledged spans, of any tenant.
type Loss struct {
	// From and To bound the timestamps of the spans.
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Written is the time of the last write to those files. After several losses, it is that of the first.
	Written time.Time `json:"written"`
	// Bytes counts the stored bytes that could not be read.
	Bytes int64 `json:"bytes"`
}

// String describes the loss.
func (l *Loss) String() string {
	return fmt.Sprintf("damage to %d bytes on the disk has lost spans between %s and %s",
		l.Bytes, l.From.UTC().Format(time.RFC3339), l.To.UTC().Format(time.RFC3339))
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

// EndNewLoss forgets the loss, unless a part of it is from an earlier start.
func (s *Store) EndNewLoss() {
	if s.hadLoss {
		return
	}
	if err := s.AcceptLoss(); err != nil {
		s.log.Error("recent spans: results stay marked", "err", err)
	}
}

// loadLoss reads the loss of earlier starts. One that cannot be read concerns all times.
func (s *Store) loadLoss() {
	loss := new(Loss)
	switch err := s.readJSON(lossName, loss); {
	case errors.Is(err, fs.ErrNotExist):
		return
	case err != nil || loss.To.IsZero():
		s.log.Error("recent spans: the record of a loss is damaged", "err", err)
		loss = allTimes.loss(time.Time{}, 0)
	}
	s.loss.Store(loss)
	s.hadLoss = true
}

// noteLogDamage adds the times that the log covers to the loss. lastWrite is that of the log, zero if it is unknown.
func (s *Store) noteLogDamage(damage []wal.Damage, lastWrite time.Time) error {
	var bytes int64
	for _, d := range damage {
		if d.HasRecords() {
			bytes += d.Bytes
		}
	}
	if bytes == 0 {
		return nil
	}
	if lastWrite.IsZero() {
		lastWrite = s.cfg.Now()
	}
	// Earlier releases record no times. A head is cut after MaxAge, and may hold a trace back for another one.
	usual := timeRange{lastWrite.Add(-2*s.cfg.MaxAge - lossMargin).Unix(), lastWrite.Add(lossMargin).Unix()}
	return s.noteLoss(usual.union(s.times.stored).loss(lastWrite, bytes))
}

// noteBlockDamage adds a block that cannot be opened to the loss, unless it is in the bucket.
func (s *Store) noteBlockDamage(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, uploadedName)); err == nil {
		return nil
	}
	times, written, bytes := allTimes, s.cfg.Now(), int64(0)
	if info, err := os.Stat(filepath.Join(dir, block.DataName)); err == nil {
		written, bytes = info.ModTime(), info.Size()
	}
	if raw, err := os.ReadFile(filepath.Join(dir, block.MetaName)); err == nil {
		if m, err := block.ParseMeta(raw); err == nil {
			times = rangeOf(m.Start.UnixNano(), m.End.UnixNano())
		}
	}
	return s.noteLoss(times.loss(written, bytes))
}

// noteLoss adds to the loss. After an error the damaged files must stay, so that the next start finds them again.
func (s *Store) noteLoss(loss *Loss) error {
	s.m.lostBytes.Add(float64(loss.Bytes))
	if earlier := s.Loss(); earlier != nil {
		times := timeRange{loss.From.Unix(), loss.To.Unix()}.union(timeRange{earlier.From.Unix(), earlier.To.Unix()})
		loss = times.loss(earlier.Written, earlier.Bytes+loss.Bytes)
	}
	s.loss.Store(loss)
	err := s.writeJSON(lossName, loss)
	if err != nil {
		s.log.Error("recent spans: cannot record the loss for the next start", "err", err)
	}
	return err
}

// readJSON reads a file of the store's folder and verifies its checksum.
func (s *Store) readJSON(name string, v any) error {
	text, err := os.ReadFile(filepath.Join(s.cfg.Dir, name))
	if err == nil {
		err = checksum.CheckJSON(text)
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}

// writeJSON replaces a file of the store's folder.
func (s *Store) writeJSON(name string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(s.cfg.Dir, name), checksum.AddToJSON(text))
}
