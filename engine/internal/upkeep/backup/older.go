package backup

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/elsewhere"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// This file reads what earlier releases have left in a backup: the mirror that they kept instead of manifests, backups
// that do not name their source, and released blocks without a proof.

// lastRun describes the mirror that earlier releases kept.
type lastRun struct {
	Version  int       `json:"version"`
	Began    time.Time `json:"began"`
	Finished bool      `json:"finished"`
	Missing  []string  `json:"missing,omitempty"`
}

func (l lastRun) missing() []string {
	if l.Finished {
		return l.Missing
	}
	return []string{"any part of the data, because the backup is unfinished"}
}

// describeMirror returns what a tempod finds in a copy without manifests: the mirror that earlier releases kept, or
// the part that a first run has copied.
func (c *Copy) describeMirror(ctx context.Context) (*Manifest, error) {
	var last lastRun
	if err := readJSON(ctx, c.b, lastRunName, &last); err != nil && !isDamage(err) {
		return nil, err
	}
	m := &Manifest{Version: version, ID: mirrorID, Began: last.Began, Missing: last.missing()}
	blocks, _, err := visibleBlocks(ctx, c.b)
	if err != nil {
		return nil, err
	}
	isMirror, proofs := c.has(lastRunName), c.proofs()
	blocks = slices.DeleteFunc(blocks, func(e *entry) bool { return !isMirror && !proofs.has(e.blockKey) })
	for _, e := range blocks {
		e.Objects, _, err = c.objectsOf(ctx, e.blockKey)
		if err != nil {
			return nil, err
		}
	}
	for _, o := range c.listing {
		if isMirror && isState(o.Name) && !isMark(o.Name, "deletion") {
			m.State = append(m.State, file{objectSum: objectSum{Name: o.Name, Bytes: o.Size}, Stored: o.Name})
		}
	}
	m.Blocks = blocks
	return m, nil
}

func (r *run) sharesData(ctx context.Context) (bool, error) {
	current, _, err := visibleBlocks(ctx, r.src)
	if err != nil || slices.ContainsFunc(current, func(e *entry) bool { return r.saved[e.blockKey] != nil }) {
		return true, err
	}
	finder := elsewhere.Finder{Bucket: r.src}
	for _, e := range r.prev.Blocks {
		rest, err := finder.Find(ctx, r.b, e.meta(), elsewhere.Others{Kept: soundNear(e, current)})
		if !isDamage(err) && (err != nil || rest.Some) {
			return true, err
		}
	}
	marks, err := list(ctx, r.src, marksPrefix)
	return slices.ContainsFunc(r.prev.State, func(f file) bool { return marks.has(f.Name) }), err
}

// released returns the blocks that the latest backup does not need. If an earlier release has made that backup, each
// release needs its proof now. A block without one stays, and the next backup takes over its spans.
func (p *pruning) released(ctx context.Context) (map[blockKey]bool, error) {
	released, deleted := map[blockKey]bool{}, deletions{}
	if !p.latest.Proven {
		if _, err := deleted.add(ctx, p.b); err != nil {
			return nil, err
		}
	}
	for _, k := range p.latest.Released {
		if meta := k.folder() + block.MetaName; p.latest.Proven || p.needed[meta] || !p.has(meta) {
			released[k] = true
			continue
		}
		isNeedless, err := p.isNeedless(ctx, k, deleted[k.Tenant])
		if err != nil && !isDamage(err) {
			return nil, err
		}
		released[k] = isNeedless
	}
	return released, nil
}

// isNeedless reports whether a block has expired, or each of its spans is deleted or in the latest backup.
func (p *pruning) isNeedless(ctx context.Context, k blockKey, deleted []trace.ID) (bool, error) {
	m, err := block.ReadMeta(ctx, p.b, k.Tenant, k.ID)
	if err != nil {
		return false, err
	}
	e := newEntry(m)
	if e.isExpired(p.latest.Began, compactor.Config{Retention: p.latest.extend(p.latest.Retention[k.Tenant])}) {
		return true, nil
	}
	finder := elsewhere.Finder{Bucket: p.b}
	rest, err := finder.Find(ctx, p.b, m, elsewhere.Others{Kept: soundNear(e, p.latest.Blocks), Deleted: deleted})
	return err == nil && rest.All, err
}
