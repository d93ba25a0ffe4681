package generator

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestOpenRemovesOnlyWhatACrashHasLeft(t *testing.T) {
	dir := t.TempDir()
	stays := map[string]bool{"shop.series.tmp-123": false, "shop.series.tmp-notes": true, "notes.tmp-123": true}
	for name := range stays {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Open(Config{Dir: dir}, nil, slog.New(slog.DiscardHandler), prometheus.NewRegistry()); err != nil {
		t.Fatal(err)
	}
	for name, want := range stays {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != want {
			t.Errorf("%s: got %v, want it to stay: %v", name, err, want)
		}
	}
}
