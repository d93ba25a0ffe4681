package enginetest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// flushing keeps everything in the log until the shutdown, which uploads it.
const flushing = "ingester: {max_block_duration: 1h, flush_all_on_shutdown: true}"

// leaveBlocksAndLog fills a data directory with merged blocks and with spans that are only in the log.
func leaveBlocksAndLog(t *testing.T, program, dir string) *traffic {
	t.Helper()
	var n *node
	start := func(config string) {
		n = single(t, dir, config)
		n.program = program
		n.launch()
		n.ready()
	}
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "stored")
	rng := rand.New(rand.NewPCG(3, 4))
	send := func() {
		if err := tr.send(t.Context(), rng, 3, 5); err != nil {
			t.Fatal(err)
		}
	}
	start(busy)
	until(t, "blocks are merged", func() error {
		send()
		if _, text, err := n.get("/metrics"); value(text, "tempodb_compaction_blocks_total") == 0 {
			return fmt.Errorf("no merge yet (%v)", err)
		}
		return nil
	})
	n.stop()
	start(calm)
	for range 20 {
		send()
	}
	n.kill()
	return tr
}

// restore starts a process on a copy of one folder of a data directory.
func restore(t *testing.T, program, dir, folder string) *node {
	t.Helper()
	restored := t.TempDir()
	if err := os.CopyFS(filepath.Join(restored, folder), os.DirFS(filepath.Join(dir, folder))); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(restored, "blocks", "~index")); err != nil { // it lacks the last blocks
		t.Fatal(err)
	}
	n := single(t, restored, calm)
	n.program = program
	n.launch()
	return n.ready()
}

// TestBackupAndRestore starts on plain copies of a data directory and of its blocks.
func TestBackupAndRestore(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	tr := leaveBlocksAndLog(t, tempod(t), dir)
	tr.check(restore(t, tempod(t), dir, ".").http)

	n := single(t, dir, flushing)
	n.launch()
	n.ready().stop()
	tr.check(restore(t, tempod(t), dir, "blocks").http)
}
