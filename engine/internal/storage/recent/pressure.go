package recent

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// capacity returns the current limit for spans that are not in a block. Lowering it frees much memory and loses
// nothing: blocks are written sooner, and at worst senders retry.
func (s *Store) capacity() int64 {
	if s.cfg.Scarce() {
		return s.cfg.NodeBytes / 4
	}
	return s.cfg.NodeBytes
}

// relieve turns the largest heads into blocks while the store is more than half full. Many tenants can fill it although
// no head is due, and pushes would be refused until the heads are old. It also keeps the blocks small on a small disk.
func (s *Store) relieve(ctx context.Context) {
	maxBlock := s.maxBlock()
	isRelieved := func() bool { return s.bytes.Load() <= min(s.capacity()/2, maxBlock) }
	if s.cfg.BlockID != nil || isRelieved() {
		return
	}
	tenants, sizes := s.allTenants(), map[*tenantState]int64{}
	for _, t := range tenants {
		sizes[t] = t.unsealedBytes()
	}
	slices.SortFunc(tenants, func(a, b *tenantState) int { return cmp.Compare(sizes[b], sizes[a]) })
	for _, t := range tenants {
		if ctx.Err() != nil || isRelieved() {
			return
		}
		step, err := "seal", s.sealAll(t) // earlier cuts first: while they fail, further ones free nothing
		if err == nil {
			step, err = "cut", s.cut(ctx, t, false)
		}
		if err == nil {
			step, err = "seal", s.sealAll(t)
		}
		if err != nil {
			s.logFailure(step, t.id, err)
			return
		}
	}
}

// A log can have more spans than fit into memory, because it was written with a larger Config.NodeBytes. The replay
// then seals the first spans of a head early, as a part of the cut that follows in the log. The block with the ID of
// that cut gets the last spans, so it exists only if all parts do. Without it, the next replay removes the parts and
// starts again, and a crash doubles no span.

// partName is the file in the folder of a part that has the ID of its cut.
const partName = "part-of"

// replayPlan has the cuts of each tenant that a replay has yet to reach.
type replayPlan struct {
	cuts map[string][]record
	// added are the cuts that end the log. They are not in the segments that are replayed.
	added []record
	// isDiskFull is set once a block has not fitted on the disk. The remaining cuts then stay in memory.
	isDiskFull bool
}

// planReplay reads the log once, if it may not fit into memory. If the spans behind the last cuts do not fit, it cuts
// them too.
func (s *Store) planReplay() (*replayPlan, error) {
	const compression = 16 // more than the log reaches on real spans
	plan, behind, total := &replayPlan{cuts: map[string][]record{}}, map[string]int64{}, int64(0)
	if s.wal.Stats().Bytes*compression <= s.cfg.NodeBytes {
		return plan, nil
	}
	_, _ = s.wal.Replay(func(rec []byte) error { // the second replay reports what is wrong
		if r, err := parseRecord(rec); err == nil && r.kind == recordPush {
			behind[r.tenant] += int64(len(r.otlp))
			total += int64(len(r.otlp))
		} else if err == nil {
			plan.cuts[r.tenant] = append(plan.cuts[r.tenant], r)
			total -= behind[r.tenant]
			delete(behind, r.tenant)
		}
		return nil
	})
	if total <= s.cfg.NodeBytes {
		return plan, nil
	}
	for tenantID := range behind {
		id, err := block.NewID()
		if err == nil {
			err = s.wal.Append(context.Background(), appendCut(nil, tenantID, id, nil))
		}
		if diskspace.IsFull(err) { // no block could be written either
			break
		}
		if err != nil {
			return nil, fmt.Errorf("cut a WAL that does not fit into memory: %w", err)
		}
		cut := record{kind: recordCut, tenant: tenantID, id: id}
		plan.cuts[tenantID], plan.added = append(plan.cuts[tenantID], cut), append(plan.added, cut)
	}
	return plan, nil
}

// spill empties a head before the next push of a replay, if the store is full and the head has its share of that.
func (s *Store) spill(t *tenantState, plan *replayPlan, done map[block.ID]*localBlock) error {
	cuts := plan.cuts[t.id]
	if len(cuts) == 0 || s.bytes.Load() <= s.cfg.NodeBytes/2 || t.head.rows == 0 ||
		int64(t.head.bytes) < s.cfg.NodeBytes/int64(2*len(s.tenants)) {
		return nil
	}
	next := cuts[0]
	if done[next.id] != nil { // the spans are in that block already
		return s.replayCut(t, next, plan, done)
	}
	if len(next.held) > 0 { // the last spans may all be held back, and leave no block
		return nil
	}
	if plan.isDiskFull {
		return nil
	}
	id, err := block.NewID()
	if err != nil {
		return err
	}
	if err := s.moveHead(t, id, nil, 1); err != nil {
		return err
	}
	t.cuts[len(t.cuts)-1].partOf = next.id
	return s.sealReplayed(t, plan)
}

// sealReplayed seals the cuts of a tenant during a replay. On a full disk they stay in memory, where queries read them,
// until Run can seal them. That loses nothing, because such a cut keeps the whole log.
func (s *Store) sealReplayed(t *tenantState, plan *replayPlan) error {
	if plan.isDiskFull {
		return nil
	}
	err := s.sealAll(t)
	if !diskspace.IsFull(err) {
		return err
	}
	plan.isDiskFull = true
	s.logFailure("seal", t.id, err)
	for _, c := range t.cuts {
		// Only a replay adopts parts. As an ordinary block it at worst doubles spans, which queries count once.
		c.partOf = ""
	}
	return nil
}

// markPart notes the cut of a part in its unfinished folder.
func markPart(dir string, cut block.ID) error {
	if cut == "" {
		return nil
	}
	return durable.WriteFile(filepath.Join(dir, partName), fmt.Appendf(nil, "%s %s", cut, sumOf([]byte(cut))))
}

// isOrphan reports whether a block is a part of a cut that was not finished.
func isOrphan(dir string) bool {
	text, err := os.ReadFile(filepath.Join(dir, partName))
	cut, sum, _ := bytes.Cut(text, []byte(" "))
	if err != nil || !bytes.Equal(sum, sumOf(cut)) { // queries count copies of spans once, so keeping a block is safe
		return false
	}
	_, err = os.Stat(filepath.Join(filepath.Dir(dir), filepath.Base(string(cut))))
	return os.IsNotExist(err)
}

// adoptParts makes ordinary blocks of the parts, once every cut of a replay is finished. Otherwise they would look like
// orphans when the block of their cut has left the folder.
func (s *Store) adoptParts() error {
	for _, t := range s.tenants {
		for _, b := range t.blocks {
			dir := filepath.Join(s.blocksDir(), t.id, b.meta.ID)
			err := os.Remove(filepath.Join(dir, partName))
			if err == nil {
				err = durable.SyncDir(dir)
			}
			if err != nil && !os.IsNotExist(err) {
				return fmt.Errorf("finish block %s: %w", b.meta.ID, err)
			}
		}
	}
	return nil
}
