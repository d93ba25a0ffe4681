package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
)

const (
	// runPrefix precedes the ID of a run in the names of its mark, which it writes first, and of its manifest.
	runPrefix      = "~backup/runs/"
	markSuffix     = ".begun"
	manifestSuffix = ".json"
	// mirrorID names the content of a copy without manifests, see [Copy.describeMirror].
	mirrorID = "000000-0000"
)

// Manifest describes one backup. Its blocks are those that queries read, so they count no span twice.
type Manifest struct {
	Version int `json:"version"`
	// ID starts with a counter, so that the order of backups depends on no clock.
	ID      string    `json:"id"`
	Began   time.Time `json:"began"`
	Source  Source    `json:"source"`
	Missing []string  `json:"missing,omitempty"` // what the backup may lack
	Blocks  []*entry  `json:"blocks,omitempty"`
	State   []file    `json:"state,omitempty"`
	// Retention is that of each tenant in the source; 0 for no limit.
	Retention map[string]time.Duration `json:"retention_nanoseconds,omitempty"`
	// Jumps are those of the clock of a local source, up to Began. They do not count as the age of a block or a backup.
	Jumps     []retention.Jump `json:"clock_jumps,omitempty"`
	Deletions []string         `json:"deletions,omitempty"` // the names of all that the copy had
	// Released has the other blocks of the copy of which each span is in Blocks, deleted, or expired.
	Released []blockKey `json:"released,omitempty"`
	// Proven reports that package elsewhere has decided on Released. Up to release 0.6.0, a block was also released if
	// a settled block replaced it, so the releases in such a manifest are checked again.
	Proven bool `json:"released_with_proof,omitempty"`
}

// Source names an installation.
type Source struct {
	IDs      []string `json:"cluster_ids,omitempty"`
	Location string   `json:"location,omitempty"` // for people
}

// blockKey identifies a block.
type blockKey struct {
	Tenant string `json:"tenant"`
	ID     string `json:"id"`
}

func (k blockKey) String() string { return "block " + k.ID + " of tenant " + k.Tenant }
func (k blockKey) folder() string { return block.Path(k.Tenant, k.ID) }

// entry describes a block.
type entry struct {
	blockKey
	Start   time.Time   `json:"start"`
	End     time.Time   `json:"end"`
	Latest  time.Time   `json:"latest"` // see [block.Meta.KeptSince]
	Format  string      `json:"format,omitempty"`
	Spans   int64       `json:"spans"`
	Objects []objectSum `json:"objects"` // meta.json is the last
	Damaged bool        `json:"damaged,omitempty"`
	// Lost is the retention that applied when the source was found to lack the spans; nil if it has them.
	Lost *time.Duration `json:"lost_with_retention,omitempty"`

	// These are known only if this run has read meta.json.
	replaces []block.ID
	level    int
}

func newEntry(m *block.Meta) *entry {
	return &entry{blockKey: blockKey{m.Tenant, m.ID}, Start: m.Start, End: m.End, Latest: m.KeptSince(),
		Format: m.Format, Spans: m.Spans, replaces: m.Replaces, level: m.Level}
}

func (e *entry) bytes() (sum int64) {
	for _, o := range e.Objects {
		sum += o.Bytes
	}
	return sum
}

func (e *entry) overlaps(o *entry) bool {
	return e.Tenant == o.Tenant && !e.Start.After(o.End) && !e.End.Before(o.Start)
}

func (e *entry) isExpired(now time.Time, rules compactor.Config) bool {
	return rules.Retention > 0 && now.Sub(e.Latest) > rules.Retention && !rules.Exempts(&block.Meta{Format: e.Format})
}

// file is an object of an installation, and its name in the copy.
type file struct {
	objectSum
	Stored string `json:"stored"`
	Lost   bool   `json:"lost,omitempty"`
}

// files returns all objects of a backup except the deletions.
func (m *Manifest) files() []file {
	all := slices.Clone(m.State)
	for _, e := range m.Blocks {
		for _, o := range e.Objects {
			o.Name = e.folder() + o.Name
			all = append(all, file{objectSum: o, Stored: o.Name})
		}
	}
	return all
}

// listing has objects, sorted by name.
type listing []bucket.Object

func list(ctx context.Context, b bucket.Bucket, prefix string) (l listing, err error) {
	err = b.List(ctx, prefix, func(o bucket.Object) error {
		l = append(l, o)
		return nil
	})
	slices.SortFunc(l, byName) // a hierarchical namespace has another order
	return l, err
}

func byName(a, b bucket.Object) int { return strings.Compare(a.Name, b.Name) }

func (l listing) find(name string) (bucket.Object, bool) {
	if at, ok := slices.BinarySearchFunc(l, bucket.Object{Name: name}, byName); ok {
		return l[at], true
	}
	return bucket.Object{}, false
}

func (l listing) has(name string) bool {
	_, ok := l.find(name)
	return ok
}

func (l listing) below(prefix string) listing {
	from, _ := slices.BinarySearchFunc(l, bucket.Object{Name: prefix}, byName)
	to, _ := slices.BinarySearchFunc(l, bucket.Object{Name: prefix + "\xff"}, byName)
	return l[from:to]
}

// runs returns the IDs of the runs that have a mark or a manifest, the oldest first.
func (l listing) runs(suffix string) (ids []string) {
	for _, o := range l.below(runPrefix) {
		if id, ok := strings.CutSuffix(o.Name[len(runPrefix):], suffix); ok && runID.MatchString(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// blocks returns the blocks that have a meta.json.
func (l listing) blocks() (keys []blockKey) {
	for _, o := range l {
		if k, ok := blockOf(o.Name); ok && o.Name == k.folder()+block.MetaName {
			keys = append(keys, k)
		}
	}
	return keys
}

func blockOf(name string) (blockKey, bool) {
	parts := strings.Split(name, "/")
	if len(parts) < 3 || name[0] == '~' || isState(name) || uuid.Validate(parts[1]) != nil {
		return blockKey{}, false
	}
	return blockKey{parts[0], parts[1]}, true
}

// Copy is the destination of backups, as it was listed.
type Copy struct {
	b bucket.Bucket
	listing
}

// Open lists a copy that exists.
func Open(ctx context.Context, b bucket.Bucket) (*Copy, error) {
	l, err := list(ctx, b, "")
	if err == nil && !l.isCopy() {
		err = errors.New("there is no backup; use the location that you passed to tempod backup --to")
	}
	return &Copy{b, l}, err
}

func (l listing) isCopy() bool {
	return l.has(lastRunName) || len(l.runs(markSuffix)) > 0 || len(l.runs(manifestSuffix)) > 0
}

// IDs returns those of the backups, the oldest first. There is at least one.
func (c *Copy) IDs() []string {
	if ids := c.runs(manifestSuffix); len(ids) > 0 {
		return ids
	}
	return []string{mirrorID}
}

func (c *Copy) latest() string { return slices.Max(c.IDs()) }

// Unfinished returns the runs after the latest backup, which were interrupted or are in progress.
func (c *Copy) Unfinished() []string {
	latest := c.latest()
	return slices.DeleteFunc(c.runs(markSuffix), func(id string) bool { return id <= latest })
}

// Read returns the manifest of a backup, or of the latest if id is empty.
func (c *Copy) Read(ctx context.Context, id string) (*Manifest, error) {
	id, m := cmp.Or(id, c.latest()), new(Manifest)
	switch name := runPrefix + id + manifestSuffix; {
	case c.has(name):
		return m, readJSON(ctx, c.b, name, m)
	case id == c.latest():
		return c.describeMirror(ctx)
	}
	return nil, fmt.Errorf("there is no backup %q; tempod backup list shows the IDs", id)
}

// visibleBlocks returns the blocks that queries read, and by tenant the complete blocks that they do not read.
func visibleBlocks(ctx context.Context, b bucket.Bucket) (blocks []*entry, hidden map[string][]*block.Meta, _ error) {
	held, err := catalog.NewScanner(b).Scan(ctx, "")
	whole := allBlocks(held)
	hidden = map[string][]*block.Meta{}
	for _, t := range slices.Sorted(maps.Keys(held)) {
		err = errors.Join(err, held[t].ReadError)
		isVisible := map[*block.Meta]bool{}
		for _, m := range held[t].Visible() {
			e := newEntry(m)
			e.Damaged, isVisible[m] = !whole[e.blockKey], true
			blocks = append(blocks, e)
		}
		hidden[t] = slices.DeleteFunc(held[t].Metas(), func(m *block.Meta) bool { return isVisible[m] })
	}
	return blocks, hidden, err
}
