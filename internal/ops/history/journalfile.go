package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// JournalFile keeps a journal in a file. It is not safe for concurrent use.
type JournalFile struct {
	Path string

	journal Journal
	start   time.Time // of the recording at the end of the file
	written int       // bytes of that recording
	// watched is the time of the last snapshot. The modification time of the file keeps it for the next process.
	watched time.Time
}

// Interrupt notes that the cluster cannot be read. The next snapshot then marks the time since the last one as a gap.
func (f *JournalFile) Interrupt() {
	*f = JournalFile{Path: f.Path}
}

// resume marks the time since the last snapshot of this or an earlier process as a gap.
func (f *JournalFile) resume() {
	var lastWatched time.Time
	if info, err := os.Stat(f.Path); err == nil {
		lastWatched = info.ModTime()
	}
	f.journal.Resume(lastWatched)
}

// Add appends a snapshot if it has an event. With each new recording, it removes the expired ones.
func (f *JournalFile) Add(s *model.Snapshot) error {
	if f.watched.IsZero() {
		f.resume()
	}
	f.watched = s.At
	if err := f.add(s); err != nil {
		return err
	}
	_ = os.Chtimes(f.Path, s.At, s.At) // if only the owner may do that, a later gap starts at the last event
	return nil
}

func (f *JournalFile) add(s *model.Snapshot) error {
	r, err := f.journal.Add(s)
	if r == nil {
		return err
	}
	if !r.Start.Equal(f.start) {
		f.start, f.written = r.Start, 0
	}
	if err := f.appendText(r.Text[f.written:]); err != nil {
		*f = JournalFile{Path: f.Path} // the file may end with a part of a line, so a new recording must follow
		return fmt.Errorf("write the journal: %w", err)
	}
	isNew := f.written == 0
	f.written = len(r.Text)
	if isNew {
		return f.removeBefore(s.At.Add(-DefaultRetention))
	}
	return nil
}

func (f *JournalFile) appendText(text []byte) error {
	file, err := OpenToAppend(f.Path)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	return errors.Join(err, file.Sync(), file.Close())
}

// removeBefore removes the recordings of a journal before the last one that has started by a time. That one is the
// state from which the next event differs. Anything else in the file stays, such as the work of ringctl history record.
func (f *JournalFile) removeBefore(limit time.Time) error {
	text, err := os.ReadFile(f.Path)
	if err != nil {
		return fmt.Errorf("shorten the journal: %w", err)
	}
	cut, at := 0, 0
	for raw := range bytes.Lines(text) {
		var l struct {
			header
			Headline *headline `json:"headline"`
		}
		if err := json.Unmarshal(raw, &l); err == nil && (l.At.After(limit) || (l.Format == "" && l.Headline == nil)) {
			break
		}
		if l.Format != "" {
			cut = at
		}
		at += len(raw)
	}
	if cut == 0 {
		return nil
	}
	target, err := filepath.EvalSymlinks(f.Path)
	if err != nil {
		return fmt.Errorf("shorten the journal: %w", err)
	}
	return durable.WriteFile(target, text[cut:])
}

// Check returns an error if the file cannot be written, or has other content than a history.
func (f *JournalFile) Check() error {
	if err := f.appendText(nil); err != nil {
		return fmt.Errorf("write the journal: %w", err)
	}
	file, err := os.Open(f.Path)
	if err != nil {
		return fmt.Errorf("read the journal: %w", err)
	}
	defer file.Close() //nolint:errcheck // it is only read
	for _, err := range entries(file, model.Options{}) {
		if err != nil {
			return fmt.Errorf("%s: %w", f.Path, err)
		}
		break
	}
	return nil
}
