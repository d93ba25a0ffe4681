package local_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestTemporaryFilesOfOtherProgramsStay(t *testing.T) {
	const folder = "t/7c1b6a52-90de-4c3f-8a41-5d2e0b9f6c17/"
	b := newBucket(t)
	stays := map[string]bool{
		"any/name.tempod-42.tmp": false, folder + "data.parquet.42.tmp": false, "~index/t.json.gz.42.tmp": false,
		"~reserve/3.tmp": false, "report.2026.tmp": true, folder + "base.tar.42.tmp": true, "~drafts/a.1.tmp": true,
	}
	for name := range stays {
		path := filepath.Join(b.Root(), name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte("half"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := b.RemoveUnfinished(-time.Hour); err != nil {
		t.Fatal(err)
	}
	for name, want := range stays {
		if _, err := os.Stat(filepath.Join(b.Root(), name)); (err == nil) != want {
			t.Errorf("%s: got %v, want it to exist: %v", name, err, want)
		}
	}
}
