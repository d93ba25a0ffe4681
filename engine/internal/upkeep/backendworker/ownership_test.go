package backendworker

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

func TestFoldersOfOtherProgramsAreNotRemoved(t *testing.T) {
	const id = "/7c1b6a52-90de-4c3f-8a41-5d2e0b9f6c17/"
	e, ctx := newEnvironment(t), t.Context()
	theirs := map[string]string{
		"exports" + id + "data.parquet":   "PAR1 written by another program PAR1",
		"t" + id + "resources.parquet":    "",
		"jobs" + id + "meta.json":         `{"job": "import"}`,
		"jobs" + id + "result.csv":        "1,2",
		"models" + id + "meta.json":       `{"model": "large"}`,
		"reports" + id + "summary-q3.txt": "all is well",
	}
	for name, content := range theirs {
		if err := e.b.Put(ctx, name, strings.NewReader(content), -1); err != nil {
			t.Fatal(err)
		}
	}
	for _, line := range []string{
		"upload unfinished", "delete unfinished meta.json", "upload damaged", "corrupt damaged meta.json",
	} {
		e.run(strings.Fields(line))
	}
	var log string
	for range 3 {
		e.now = e.now.Add(48 * time.Hour)
		log += e.run([]string{"maintain", "w"})
	}
	names := e.b.Names()
	for name := range theirs {
		if !slices.Contains(names, name) {
			t.Errorf("got %q, want %s among them; the log:\n%s", names, name, log)
		}
	}
	for _, own := range []string{"unfinished", "damaged"} {
		if slices.Contains(names, block.Path("t", e.idOf(own))+block.DataName) {
			t.Errorf("got the %s block, want it removed; the log:\n%s", own, log)
		}
	}
	if got := strings.Count(log, "nothing shows that tempod has written it"); got != 5 {
		t.Errorf("got %d warnings, want one for each of the 5 folders:\n%s", got, log)
	}
}

func TestOnlyOwnScratchDirectoriesAreRemoved(t *testing.T) {
	root := t.TempDir()
	stays := map[string]bool{"d[1]/merge-12": false, "d[1]/merge-notes": true, "d1/merge-12": true}
	for dir := range stays {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	w := &Worker{workplace: &workplace{cfg: Config{Dir: filepath.Join(root, "d[1]")}, log: quiet}}
	if err := w.clearScratch(); err != nil {
		t.Fatal(err)
	}
	for dir, want := range stays {
		if _, err := os.Stat(filepath.Join(root, dir)); (err == nil) != want {
			t.Errorf("%s: got %v, want it to exist: %v", dir, err, want)
		}
	}
}
