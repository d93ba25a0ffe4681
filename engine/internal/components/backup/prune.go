package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/block"
)

// Rule selects the backups that pruning keeps. The latest one always stays.
type Rule struct {
	Last   int           // keeps so many
	Within time.Duration // also keeps those that began at most this long before the latest
}

// Summary describes a backup. Own counts the bytes that no later backup shares.
type Summary struct {
	ID         string
	Began      time.Time
	Source     Source
	Blocks     int
	Bytes, Own int64
	Missing    []string
}

// List describes the backups, the oldest first. It also returns the size of the copy.
func (c *Copy) List(ctx context.Context) (all []Summary, size int64, _ error) {
	seen := map[string]bool{}
	for _, id := range slices.Backward(c.IDs()) {
		m, err := c.Read(ctx, id)
		if isDamage(err) {
			m = &Manifest{Missing: []string{"everything: " + err.Error()}}
		} else if err != nil {
			return nil, 0, err
		}
		s := Summary{ID: id, Began: m.Began, Source: m.Source, Blocks: len(m.Blocks), Missing: m.Missing}
		for _, f := range m.files() {
			s.Bytes += f.Bytes
			if !seen[f.Stored] {
				s.Own += f.Bytes
			}
			seen[f.Stored] = true
		}
		all = append(all, s)
	}
	slices.Reverse(all)
	return all, c.size(), nil
}

func (l listing) size() (sum int64) {
	for _, o := range l {
		sum += o.Size
	}
	return sum
}

// Pruned describes what pruning removes.
type Pruned struct {
	Dropped      []string // backups
	Kept, Blocks int      // backups that stay, and blocks that go
	Freed, Left  int64    // bytes
}

// Prune drops the backups that a rule does not keep, and the objects that only those need.
//
// A whole block goes only if the latest backup has released it, and has all its own objects at this moment. Manifests
// go first and a block's meta.json next, so an interruption leaves nothing that looks complete and is not. Deletions
// stay for good, and so does all that a tempod has written.
func (c *Copy) Prune(ctx context.Context, rule Rule, now time.Time, dryRun bool) (p Pruned, _ error) {
	latest, err := c.Read(ctx, "")
	if err == nil {
		err = c.holds(latest)
	}
	if err != nil {
		return p, fmt.Errorf("nothing is pruned until a new backup has repaired the latest one: %w", err)
	}
	needed, runs := map[string]bool{}, map[string]bool{} // objects and runs that stay
	for _, id := range slices.Backward(c.IDs()) {
		m, err := c.Read(ctx, id)
		switch {
		case err != nil && !isDamage(err):
			return p, err
		case err == nil && (p.Kept < max(rule.Last, 1) || (rule.Within > 0 && latest.Began.Sub(m.Began) <= rule.Within)):
			p.Kept++
			needed[runPrefix+id+markSuffix], needed[runPrefix+id+manifestSuffix] = true, true
			for _, f := range m.files() {
				needed[f.Stored] = true
			}
		default:
			p.Dropped = append(p.Dropped, id)
		}
	}
	for _, id := range c.runs(markSuffix) { // these may be in progress
		mark, _ := c.find(runPrefix + id + markSuffix)
		if !c.has(runPrefix+id+manifestSuffix) && (id > latest.ID || now.Sub(mark.Modified) < 24*time.Hour) {
			needed[mark.Name], runs[id] = true, true
		}
	}
	doomed := c.unneeded(latest, needed, runs)
	if err := c.checkSuccessors(ctx, latest, doomed.blocks()); err != nil {
		return p, fmt.Errorf("nothing is pruned until a backup with --verify has repaired the latest one: %w", err)
	}
	p.Blocks, p.Freed, p.Left = len(doomed.blocks()), doomed.size(), c.size()-doomed.size()
	for i := 0; i < len(doomed) && !dryRun && err == nil; i++ {
		err = c.b.Delete(ctx, doomed[i].Name)
	}
	return p, err
}

// checkSuccessors reads the blocks of the latest backup that may have the spans of some others. They were sound when
// those were released, but that may be long ago.
func (c *Copy) checkSuccessors(ctx context.Context, latest *Manifest, doomed []blockKey) error {
	var inputs []*entry
	for _, k := range doomed {
		if m, err := block.ReadMeta(ctx, c.b, k.Tenant, k.ID); err == nil {
			inputs = append(inputs, newEntry(m))
		} else if !isDamage(err) {
			return err
		}
	}
	isOther := func(e *entry) bool { return e.Damaged || !slices.ContainsFunc(inputs, e.overlaps) }
	successors := Manifest{Blocks: slices.DeleteFunc(slices.Clone(latest.Blocks), isOther)}
	for _, f := range successors.files() {
		if _, err := readSum(ctx, c.b, f.Stored, f.objectSum); err != nil {
			return err
		}
	}
	return nil
}

// unneeded returns the objects that pruning removes, in the order of their removal.
func (c *Copy) unneeded(latest *Manifest, needed, running map[string]bool) listing {
	released := map[blockKey]bool{}
	for _, k := range latest.Released {
		released[k] = true
	}
	var runs, metas, others listing
	for _, o := range c.listing {
		name, isRecord := strings.CutPrefix(o.Name, recordPrefix)
		if isRecord {
			name += "/"
		}
		k, isBlock := blockOf(name)
		meta := k.folder() + block.MetaName
		saved, isSaved := strings.CutPrefix(o.Name, statePrefix)
		savedBy, _, _ := strings.Cut(saved, "/")
		switch {
		case needed[o.Name] || needed[meta] || latest.ID == mirrorID:
		case strings.HasPrefix(o.Name, runPrefix):
			runs = append(runs, o)
		case released[k] && o.Name == meta:
			metas = append(metas, o)
		case released[k], isBlock && !c.has(meta) && len(running) == 0, // an interrupted upload
			isSaved && !running[savedBy], isState(o.Name) && !isMark(o.Name, "deletion"):
			others = append(others, o)
		}
	}
	return slices.Concat(runs, metas, others)
}
