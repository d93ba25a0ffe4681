package remotewrite

import (
	"bytes"
	"errors"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// TestFlippedBitSendsNoWrongSample flips a bit in each byte of a queued collection.
func TestFlippedBitSendsNoWrongSample(t *testing.T) {
	r := new(receiver)
	server := httptest.NewServer(r)
	defer server.Close()
	w := open(t, t.TempDir(), server.URL, nil)
	push(t, w, 7, 7)
	s := w.queues["team-a"][0]
	path := filepath.Join(s.dir, s.files[0].name)
	sound, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for at := range len(sound) + 1 { // the last round changes nothing
		data := bytes.Clone(sound)
		if at < len(data) {
			data[at] ^= 1 << (at % 8)
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		file, version, requests, _ := s.first()
		s.sendAll(t.Context(), file.written, version, requests)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if got := slices.Compact(r.values); !slices.Equal(got, []float64{7}) {
		t.Errorf("got the samples %v, want only 7", got)
	}
}

func TestForeignEntriesAreSkippedAndNamed(t *testing.T) {
	dir := t.TempDir()
	first := open(t, dir, "http://localhost/write", nil)
	push(t, first, 1, 1)
	queue := first.queues["team-a"][0].dir
	foreign := []string{filepath.Join(dir, "notes"), filepath.Join(queue, "add.txt"), filepath.Join(queue, "old", "file"),
		filepath.Join(dir, "team-b", filepath.Base(queue))}
	for _, path := range foreign {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("text"), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	var log strings.Builder
	w, err := Open(first.cfg, slog.New(slog.NewTextHandler(&log, nil)), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	if files, _ := w.queues["team-a"][0].size(); files != 1 {
		t.Errorf("got %d files in the queue, want 1", files)
	}
	for _, path := range foreign {
		name := filepath.Base(strings.TrimSuffix(path, "file"))
		if _, err := os.Stat(path); err != nil || !strings.Contains(log.String(), name) {
			t.Errorf("%s: got %v and the log %s, want the file to stay and be named", path, err, &log)
		}
	}
}
