package backup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Rule selects the backups that pruning keeps. The latest one always stays.
type Rule struct {
	Last   int           // keeps so many
	Within time.Duration // also keeps those that began at most this long before the latest
}

// Reason says why pruning removes an object, or why a restore leaves out a block.
type Reason string

// The reasons for a removal. Scripts read them.
const (
	Dropped     Reason = "dropped"     // it describes a backup or a run that is dropped, or is saved state of one
	Released    Reason = "released"    // its spans are in the latest backup, have expired, or were deleted
	Interrupted Reason = "interrupted" // it is left from an upload, a removal or a restore that did not finish
	Recorded    Reason = "recorded"    // it is an upload note, and the block has a record now
)

// Removal is an object that pruning removes.
type Removal struct {
	Name   string `json:"name"`
	Bytes  int64  `json:"bytes"`
	Reason Reason `json:"reason"`
}

// Pruned describes what pruning removes.
type Pruned struct {
	Dropped   []string  `json:"dropped_backups"`
	Kept      int       `json:"kept_backups"`
	Restoring []Lease   `json:"restoring"` // their backups stay, whatever the rule says
	Blocks    int       `json:"removed_blocks"`
	Objects   []Removal `json:"objects"` // in the order of their removal
	Freed     int64     `json:"freed_bytes"`
	Left      Usage     `json:"left"`
}

// pruning holds the state of one [Copy.Prune].
type pruning struct {
	*Copy
	latest  *Manifest
	now     time.Time       // see [listing.provenTime]
	needed  map[string]bool // objects of the backups and runs that stay
	running map[string]bool // runs that may be in progress
	dropped []*Manifest     // those that can be read
	inputs  []blockKey      // whole blocks that go
	result  Pruned
}

// Prune drops the backups that a rule does not keep, and the objects that only those need.
//
// It removes only what a backup has written, see [proofs]. A whole block goes only if the latest backup has released
// it, and has all its own objects at this moment. Manifests go first and a block's meta.json next, so an interruption
// leaves nothing that looks complete and is not. Deletions stay for good, and so does all that a tempod has written.
func (c *Copy) Prune(ctx context.Context, rule Rule, now time.Time, dryRun bool) (Pruned, error) {
	latest, err := c.Read(ctx, "")
	if err == nil {
		err = c.holds(latest)
	}
	if err != nil {
		return Pruned{}, fmt.Errorf("nothing is pruned until a new backup has repaired the latest one: %w", err)
	}
	if err := c.checkClocks(latest, now); err != nil {
		return Pruned{}, fmt.Errorf("nothing is pruned, because %w", err)
	}
	p := &pruning{Copy: c, latest: latest, now: c.provenTime(now), needed: map[string]bool{}, running: map[string]bool{}}
	p.result.Left = c.usage()
	p.result.Restoring, _ = c.leases(p.now)
	if err := p.selectBackups(ctx, rule); err != nil {
		return Pruned{}, err
	}
	if latest.ID == mirrorID {
		return p.result, nil
	}
	p.planRuns()
	runs := len(p.result.Objects)
	if err := p.planBlocks(ctx); err != nil {
		return Pruned{}, err
	}
	p.planState()
	if err := c.checkSuccessors(ctx, latest, p.inputs); err != nil {
		return Pruned{}, fmt.Errorf("nothing is pruned until a backup with --verify has repaired the latest one: %w", err)
	}
	for _, part := range [][]Removal{p.result.Objects[:runs], p.result.Objects[runs:]} { // see [Lease]
		if err := p.checkLeases(ctx); err != nil {
			return Pruned{}, err
		}
		for i := 0; i < len(part) && !dryRun; i++ {
			if err := c.b.Delete(ctx, part[i].Name); err != nil {
				return Pruned{}, err
			}
		}
	}
	return p.result, nil
}

// selectBackups finds the backups and runs that stay.
func (p *pruning) selectBackups(ctx context.Context, rule Rule) error {
	for _, id := range slices.Backward(p.IDs()) {
		m, err := p.Read(ctx, id)
		if isDamage(err) {
			p.result.Dropped = append(p.result.Dropped, id)
			continue
		}
		if err != nil {
			return err
		}
		isRecent := rule.Within > 0 && p.latest.Began.Sub(m.Began) <= p.latest.extend(rule.Within)
		isRead := slices.ContainsFunc(p.result.Restoring, func(l Lease) bool { return l.Backup == id })
		if p.result.Kept >= max(rule.Last, 1) && !isRecent && !isRead {
			p.result.Dropped = append(p.result.Dropped, id)
			p.dropped = append(p.dropped, m)
			continue
		}
		p.result.Kept++
		p.needed[runPrefix+id+markSuffix], p.needed[runPrefix+id+manifestSuffix] = true, true
		for _, f := range m.files() {
			p.needed[f.Stored] = true
		}
	}
	for _, id := range p.runs(markSuffix) {
		mark, _ := p.find(runPrefix + id + markSuffix)
		if !p.has(runPrefix+id+manifestSuffix) && (id > p.latest.ID || p.now.Sub(mark.Modified) < 24*time.Hour) {
			p.needed[mark.Name], p.running[id] = true, true
		}
	}
	return nil
}

// remove adds an object to the plan, unless it is gone or needed.
func (p *pruning) remove(name string, why Reason) {
	if o, ok := p.find(name); ok && !p.needed[name] {
		p.result.Objects = append(p.result.Objects, Removal{name, o.Size, why})
		p.result.Freed += o.Size
		p.result.Left.Bytes -= o.Size
	}
}

func (p *pruning) planRuns() {
	for _, suffix := range []string{manifestSuffix, markSuffix} {
		for _, id := range p.runs(suffix) {
			p.remove(runPrefix+id+suffix, Dropped)
		}
	}
	_, ended := p.leases(p.now)
	for _, name := range ended {
		p.remove(name, Interrupted)
	}
}

func (p *pruning) planBlocks(ctx context.Context) error {
	released, err := p.released(ctx)
	if err != nil {
		return err
	}
	proofs := p.proofs()
	byFolder := func(a, b blockKey) int { return strings.Compare(a.folder(), b.folder()) }
	for _, k := range slices.SortedFunc(maps.Keys(proofs), byFolder) {
		var err error
		switch meta := k.folder() + block.MetaName; {
		case !p.needed[meta] && released[k]:
			err = p.planBlock(ctx, k, proofs[k], Released)
		case !p.needed[meta] && !p.has(meta) && len(p.running) == 0:
			err = p.planBlock(ctx, k, proofs[k], Interrupted)
		case p.has(recordName(k)):
			for _, name := range proofs[k] {
				if name != recordName(k) {
					p.remove(name, Recorded)
				}
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// planBlock removes meta.json, then the other objects of a block, and last the proofs that name them.
func (p *pruning) planBlock(ctx context.Context, k blockKey, proofs []string, why Reason) error {
	objects, err := p.written(ctx, k, proofs)
	if err != nil {
		return err
	}
	meta := k.folder() + block.MetaName
	if objects.has(meta) {
		p.remove(meta, why)
		p.inputs = append(p.inputs, k)
		p.result.Blocks++
	}
	for _, o := range slices.DeleteFunc(objects, func(o bucket.Object) bool { return o.Name == meta }) {
		p.remove(o.Name, why)
	}
	for _, name := range proofs {
		p.remove(name, why)
	}
	return nil
}

// planState removes pins, limits and retentions. A run saves them in a folder that has its ID. The mirror of an earlier
// release has them under their own names, which a live installation uses too, so there a manifest must name them.
func (p *pruning) planState() {
	ofMirror := map[string]bool{}
	for _, m := range p.dropped {
		for _, f := range m.State {
			if o, _ := p.find(f.Stored); f.Stored == f.Name && o.Size == f.Bytes {
				ofMirror[f.Stored] = true
			}
		}
	}
	for _, o := range p.listing {
		id, name, isSaved := cutRun(o.Name, statePrefix)
		if ofMirror[o.Name] || (isSaved && isState(name) && !p.running[id]) {
			p.remove(o.Name, Dropped)
		}
	}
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
