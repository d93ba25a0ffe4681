package enginetest

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

// mergingAtOnce takes further keys of the compaction.
const mergingAtOnce = `
storage: {trace: {blocklist_poll: 300ms}}
backend_worker: {compaction: {compaction_cycle: 200ms, compaction_settle: 100ms, %s}}
`

// TestUpgradeSettlesBlocks settles the blocks of a release. After a rollback, the release reads and merges them.
func TestUpgradeSettlesBlocks(t *testing.T) {
	old, dir := releasedProgram(t, "tempod"), t.TempDir()
	tr, spans := leaveOverlappingBlocks(t, old, dir)
	hasNoCopies := func(blocks []*block.Meta) error {
		stored := int64(0)
		for _, m := range blocks {
			stored += m.Spans
		}
		if stored != spans {
			return fmt.Errorf("got %d spans in %d blocks, want %d", stored, len(blocks), spans)
		}
		return nil
	}
	if hasNoCopies(visibleBlocks(t, filepath.Join(dir, "blocks"))) == nil {
		t.Fatal("the release has left no copies, want some")
	}
	mergeUntil := func(program, keys string, done func([]*block.Meta) error) {
		t.Helper()
		n := single(t, dir, fmt.Sprintf(mergingAtOnce, keys))
		n.program = program
		n.launch()
		until(t, "merges with "+keys, func() error { return done(visibleBlocks(t, filepath.Join(dir, "blocks"))) })
		n.stop()
		removeReplacedBlocks(t, dir)
		for _, reader := range []string{old, tempod(t)} {
			r := restore(t, reader, dir, "blocks")
			tr.check(r.http)
			r.kill()
		}
	}
	mergeUntil(tempod(t), "compaction_window: 1m, remove_copies_after: 1s", hasNoCopies)
	settled := visibleBlocks(t, filepath.Join(dir, "blocks"))
	mergeUntil(old, "compaction_window: 6h, max_input_blocks: 2", func(blocks []*block.Meta) error {
		// Releases that know settling pass the mark on to the merged block, so only its level shows the merge.
		isNew := func(m *block.Meta) bool {
			return m.Level > 1 && !slices.ContainsFunc(settled, func(before *block.Meta) bool { return before.ID == m.ID })
		}
		if !slices.ContainsFunc(blocks, isNew) {
			return errors.New("no settled block has been merged")
		}
		return nil
	})
}

// leaveOverlappingBlocks writes blocks that end in different minutes. Each repeats an export of the block before it, as
// the blocks of replicas do. It also returns the number of different spans.
func leaveOverlappingBlocks(t *testing.T, program, dir string) (tr *traffic, spans int64) {
	t.Helper()
	const blocks, traces, spansPerTrace = 4, 3, 5
	var n *node
	tr = newTraffic(t, func() string { return n.addr("otlp-http") }, "", "settled")
	rng := rand.New(rand.NewPCG(5, 6))
	repeat := func() error { return nil }
	for batch := range int64(blocks) {
		n = single(t, dir, flushing+"\nbackend_worker: {compaction: {compaction_settle: 1h}}")
		n.program = program
		n.launch()
		n.ready()
		tr.age = time.Duration(15-2*batch) * time.Minute
		export, sent := tr.export(rng, batch+1, traces, spansPerTrace)
		if err := cmp.Or(repeat(), tr.deliver(t.Context(), export)); err != nil {
			t.Fatal(err)
		}
		tr.batches[batch+1], tr.acked = traces*spansPerTrace, append(tr.acked, sent...)
		repeat = func() error { return tr.deliver(t.Context(), export) }
		n.stop()
		if err := os.RemoveAll(filepath.Join(dir, "wal")); err != nil { // only the bucket has the spans from now on
			t.Fatal(err)
		}
	}
	return tr, blocks * traces * spansPerTrace
}

// removeReplacedBlocks removes the inputs of merges, as a worker does an hour later, and the index that names them.
func removeReplacedBlocks(t *testing.T, dir string) {
	t.Helper()
	root := filepath.Join(dir, "blocks")
	err := os.RemoveAll(filepath.Join(root, "~index"))
	for _, m := range visibleBlocks(t, root) {
		for _, id := range m.Replaces {
			err = errors.Join(err, os.RemoveAll(filepath.Join(root, m.Tenant, id)))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

// visibleBlocks returns the blocks that queries read in a local bucket.
func visibleBlocks(t *testing.T, dir string) (all []*block.Meta) {
	t.Helper()
	b, err := local.OpenExisting(dir)
	if err != nil {
		t.Fatal(err)
	}
	tenants, err := catalog.NewScanner(b).Scan(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	for _, blocks := range tenants {
		all = append(all, blocks.Visible()...)
	}
	return all
}
