package catalog

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// TenantBlocks lists the blocks of one tenant that are in the bucket.
type TenantBlocks struct {
	Blocks     []StoredBlock     // complete blocks, by id
	Damaged    []DamagedBlock    // blocks that cannot be read, by id
	Unfinished []UnfinishedBlock // folders without a meta.json, by id
	// Compacted are blocks that Tempo has marked for deletion, by id, with the time of the mark.
	Compacted []UnfinishedBlock
	// Foreign are blocks in a format that this build cannot read. They are left alone.
	Foreign []*block.ForeignError
	// Summaries are the names of all summaries below the folder of the tenant, sorted.
	Summaries []string
	// ReadError is set if some meta.json could not be read for now, so that blocks may
	// be missing from the lists.
	ReadError error
}

// Metas returns the metas of the complete blocks.
func (h *TenantBlocks) Metas() []*block.Meta {
	out := make([]*block.Meta, len(h.Blocks))
	for i := range h.Blocks {
		out[i] = h.Blocks[i].Meta
	}
	return out
}

// Visible returns the blocks that queries must read, see [Visible]. It includes damaged
// and foreign blocks whose spans are not in other ones: they cannot be opened, so that results name
// them as missing.
func (h *TenantBlocks) Visible() []*block.Meta {
	all := h.Metas()
	out := Visible(all)
	for i := range h.Damaged {
		if d := &h.Damaged[i]; !d.covered(all) {
			out = append(out, d.placeholder())
		}
	}
	for _, f := range h.Foreign {
		if d := (DamagedBlock{Tenant: f.Tenant, ID: f.Block, Modified: f.End}); !d.covered(all) {
			d.Meta = &block.Meta{Start: f.Start, End: f.End}
			out = append(out, d.placeholder())
		}
	}
	sortNewest(out)
	return out
}

// StoredBlock is a complete block. The Groups and Fields of its meta, which are
// most of its size, are empty; [block.Open] reads them.
type StoredBlock struct {
	Meta     *block.Meta
	Modified time.Time // when meta.json was written, by the store's clock
}

// DamagedBlock is a block whose meta.json is invalid or contradicts the other
// objects, or one that is only out of reach, see [DamagedBlock.Denied].
type DamagedBlock struct {
	Tenant   string
	ID       block.ID
	Modified time.Time
	Meta     *block.Meta // nil if meta.json is damaged
	Err      error
}

// Denied reports whether the block could not be examined. It may well be sound, so nothing may call it damaged or
// delete it.
func (d *DamagedBlock) Denied() bool { return errors.Is(d.Err, bucket.ErrDenied) }

// LogDamaged logs the entries of Damaged that are not in logged, and adds them. It returns the number of those that are
// known to be damaged.
func (h *TenantBlocks) LogDamaged(log *slog.Logger, logged map[block.ID]bool) (damaged int) {
	for _, d := range h.Damaged {
		message := "block cannot be reached; queries over its time range fail or are partial. Do not delete it"
		if !d.Denied() {
			message = "block is damaged"
			damaged++
		}
		if !logged[d.ID] {
			log.Error(message, "tenant", d.Tenant, "block", d.ID, "err", d.Err)
		}
		logged[d.ID] = true
	}
	return damaged
}

// covered reports whether other blocks contain the spans of a damaged one.
func (d *DamagedBlock) covered(all []*block.Meta) bool {
	if slices.ContainsFunc(all, func(m *block.Meta) bool { return slices.Contains(m.Replaces, d.ID) }) {
		return true
	}
	return d.Meta != nil && Replaceable(append(slices.Clip(all), d.Meta), d.ID)
}

// placeholder returns a meta that stands for the block. If its times are unknown, any
// earlier span may be in it.
func (d *DamagedBlock) placeholder() *block.Meta {
	m := &block.Meta{Version: block.Version, Tenant: d.Tenant, ID: d.ID, Created: d.Modified, Start: time.Unix(0, 0).UTC(), End: d.Modified}
	if d.Meta != nil {
		m.Start, m.End = d.Meta.Start, d.Meta.End
	}
	return m
}

// isPlaceholder reports whether m stands for a damaged block.
func isPlaceholder(m *block.Meta) bool { return m.DataBytes == 0 }

// UnfinishedBlock is a folder without a meta.json: an upload or deletion that is in
// progress or was interrupted.
type UnfinishedBlock struct {
	ID       block.ID
	Modified time.Time // when its newest object was written
}

func tenantBlocks(tenantID string, blocks map[block.ID]*record) *TenantBlocks {
	h := new(TenantBlocks)
	for _, id := range slices.Sorted(maps.Keys(blocks)) {
		r := blocks[id]
		h.Summaries = append(h.Summaries, r.summaries...)
		modified := r.objects[metaObject].Modified
		var foreign *block.ForeignError
		if errors.As(r.err, &foreign) {
			if foreign.Start.IsZero() { // any earlier span may be in it
				foreign.Start = time.Unix(0, 0).UTC()
			}
			if foreign.End.IsZero() {
				foreign.End = modified
			}
			h.Foreign = append(h.Foreign, foreign)
		} else if r.objects[metaObject].Name == "" && !r.compacted.IsZero() {
			h.Compacted = append(h.Compacted, UnfinishedBlock{id, r.compacted})
		} else if r.objects[metaObject].Name == "" && r.others {
			continue // an unfinished block of another program
		} else if r.objects[metaObject].Name == "" {
			for _, o := range r.objects {
				if o.Modified.After(modified) {
					modified = o.Modified
				}
			}
			h.Unfinished = append(h.Unfinished, UnfinishedBlock{id, modified})
		} else if r.transient {
			if !errors.Is(r.err, bucket.ErrNotFound) { // otherwise it was deleted after the listing
				h.ReadError = r.err
			}
		} else if err := r.check(); err != nil {
			h.Damaged = append(h.Damaged, DamagedBlock{tenantID, id, modified, r.meta, err})
		} else {
			h.Blocks = append(h.Blocks, StoredBlock{r.meta, modified})
		}
	}
	return h
}
