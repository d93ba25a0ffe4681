package enginetest

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
)

// TestForeignEntriesInEveryFolder puts a file and a folder into each folder that a process has made.
func TestForeignEntriesInEveryFolder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, "ingester: {flush_all_on_shutdown: true}\n"+
		"metrics_generator: {storage: {remote_write_flush_deadline: 1ms, "+
		"remote_write: [{url: 'http://127.0.0.1:1/write'}]}}\n")
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "foreign")
	rng := rand.New(rand.NewPCG(7, 8))
	if err := tr.send(t.Context(), rng, 3, 5); err != nil {
		t.Fatal(err)
	}
	n.stop()
	var folders []string
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() {
			folders = append(folders, path)
		}
		return err
	})
	for _, folder := range folders {
		err = errors.Join(err, os.WriteFile(filepath.Join(folder, "notes.txt"), nil, 0o600),
			os.MkdirAll(filepath.Join(folder, "lost+found", "#12"), 0o700))
	}
	if err != nil || len(folders) < 10 {
		t.Fatalf("got the folders %q, %v; want at least 10", folders, err)
	}
	n.launch()
	n.ready()
	if err := tr.send(t.Context(), rng, 3, 5); err != nil {
		t.Fatal(err)
	}
	tr.check(n.http)
	for _, folder := range folders {
		if _, err := os.Stat(filepath.Join(folder, "notes.txt")); err != nil {
			t.Errorf("got %v, want the file to stay", err)
		}
	}
}
