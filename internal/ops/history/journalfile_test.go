package history_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/history"
)

func eventsIn(t *testing.T, text []byte) (lines []string) {
	t.Helper()
	events, err := history.Events(bytes.NewReader(text), model.Options{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range events {
		if e.Kind != model.HeadlineChanged {
			lines = append(lines, model.FormatTime(e.At)+" "+e.String())
		}
	}
	return lines
}

func TestJournalFileHasTheEventsOfARecordingUntilTheyExpire(t *testing.T) {
	var recording bytes.Buffer
	path := filepath.Join(t.TempDir(), "journal")
	w, f, snapshots := history.NewWriter(&recording), &history.JournalFile{Path: path}, life(t, 60, 1)
	for i, s := range snapshots {
		if i == 30 { // a restart
			f = &history.JournalFile{Path: path}
		}
		if err := errors.Join(w.Add(s), f.Add(s), f.Check()); err != nil {
			t.Fatal(err)
		}
	}
	text, _ := os.ReadFile(path)
	if got, want := eventsIn(t, text), eventsIn(t, recording.Bytes()); len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got the events\n%q, want\n%q", got, want)
	}
	later := model.Build(snapshots[59].View(),
		model.Options{Now: snapshots[59].At.Add(history.DefaultRetention + time.Hour)})
	for _, c := range []struct {
		before     []byte
		recordings int
	}{{text, 2}, {slices.Concat(recording.Bytes(), text), 4}} { // what ringctl history record has written never expires
		f = &history.JournalFile{Path: path}
		if err := errors.Join(os.WriteFile(path, c.before, 0o600), f.Add(later)); err != nil {
			t.Fatal(err)
		}
		if after, _ := os.ReadFile(path); bytes.Count(after, []byte(history.Format)) != c.recordings {
			t.Errorf("got %d recordings, want %d", bytes.Count(after, []byte(history.Format)), c.recordings)
		}
	}
}
