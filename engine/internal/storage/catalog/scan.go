package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// metaReaders is the number of small requests that are sent concurrently.
const metaReaders = 16

// concurrently calls f for each item, metaReaders at a time.
func concurrently[T any](items []T, f func(T)) {
	next := make(chan T)
	var wg sync.WaitGroup
	for range min(metaReaders, len(items)) {
		wg.Go(func() {
			for item := range next {
				f(item)
			}
		})
	}
	for _, item := range items {
		next <- item
	}
	close(next)
	wg.Wait()
}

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

// Scanner lists the blocks of a bucket. It reads each meta.json once. It is not
// safe for concurrent use.
type Scanner struct {
	b       bucket.Bucket
	known   map[string]map[block.ID]*record
	indexes map[string]bucket.Object // by tenant
	objects int                      // ever listed
	pages   int                      // requests of the last listing of all objects
}

// NewScanner returns a Scanner.
func NewScanner(b bucket.Bucket) *Scanner {
	return &Scanner{b: b, known: map[string]map[block.ID]*record{}}
}

// record is a block as it was listed, with its meta once read.
type record struct {
	objects   [3]bucket.Object // data, resources and meta; the name of a missing object is empty
	meta      *block.Meta
	summaries []string
	others    bool      // there are objects of another program
	compacted time.Time // when Tempo marked the block for deletion
	err       error     // why the meta could not be read
	transient bool      // err does not mean damage
	fromIndex bool      // meta comes from an index
}

var objectNames = [3]string{block.DataName, block.ResourcesName, block.MetaName}

const metaObject = 2

// LoadIndexes reads the indexes, so that the blocks in them need not be read one by
// one. Unusable indexes are skipped.
func (s *Scanner) LoadIndexes(ctx context.Context) error {
	var tenants []string
	err := s.b.List(ctx, IndexPrefix, func(o bucket.Object) error {
		if t, ok := indexTenant(o.Name); ok {
			tenants = append(tenants, t)
		}
		return nil
	})
	var mu sync.Mutex
	concurrently(tenants, func(t string) {
		if x, err := ReadIndex(ctx, s.b, t); err == nil {
			mu.Lock()
			defer mu.Unlock()
			s.addMetas(t, x.Blocks)
		}
	})
	return err
}

// Indexes returns the tenants that had an index object in the last scan of all
// tenants.
func (s *Scanner) Indexes() []string { return slices.Sorted(maps.Keys(s.indexes)) }

// IndexObject returns the index of a tenant as that scan has listed it, or the zero value.
func (s *Scanner) IndexObject(tenantID string) bucket.Object { return s.indexes[tenantID] }

// pageSize is the number of objects that one request lists.
const pageSize = 1000

// Pages returns the number of requests that the last scan of all tenants took.
func (s *Scanner) Pages() int { return s.pages }

// Forget removes a block that the caller has deleted.
func (s *Scanner) Forget(tenantID string, id block.ID) { delete(s.known[tenantID], id) }

// Reread makes the next scan read each meta.json of a tenant, also those that are known from an index.
func (s *Scanner) Reread(tenantID string) {
	for _, r := range s.known[tenantID] {
		r.meta, r.fromIndex = nil, false
	}
}

// addMetas stores the metas of an index, so that they need not be read, and returns
// them. A block keeps its address unless the index lists fewer blocks that it replaced, or knows that it is settled.
func (s *Scanner) addMetas(tenantID string, metas []*block.Meta) []*block.Meta {
	if s.known[tenantID] == nil {
		s.known[tenantID] = make(map[block.ID]*record, len(metas))
	}
	for i, m := range metas {
		if r := s.known[tenantID][m.ID]; r != nil && r.meta != nil && isPlaceholder(r.meta) == isPlaceholder(m) {
			if len(m.Replaces) < len(r.meta.Replaces) || (m.Settled && !r.meta.Settled) {
				r.meta = m
			}
			metas[i] = r.meta
		} else {
			s.known[tenantID][m.ID] = &record{meta: m, fromIndex: true}
		}
	}
	return metas
}

// Scan lists the blocks of all tenants, or of one if tenantID is not empty, and
// reads new meta.json objects. It returns an error if the listing fails; problems
// of single blocks are in the result.
func (s *Scanner) Scan(ctx context.Context, tenantID string) (map[string]*TenantBlocks, error) {
	prefix := ""
	if tenantID != "" {
		prefix = tenantID + "/"
	}
	found := map[string]map[block.ID]*record{}
	before := s.objects
	indexes, err := s.list(ctx, prefix, found)
	if err != nil {
		return nil, err
	}
	if tenantID == "" {
		s.indexes, s.pages = indexes, (s.objects-before)/pageSize+1
	}
	s.update(found, tenantID)
	if err := s.readNew(ctx); err != nil {
		return nil, err
	}
	out := make(map[string]*TenantBlocks, len(found))
	for t := range found {
		forgetReplaced(s.known[t], time.Now())
		out[t] = tenantBlocks(t, s.known[t])
	}
	return out, nil
}

// rememberReplaced is the time for which a block lists the deleted blocks that it replaced: replicas may hold their spans.
const rememberReplaced = 24 * time.Hour

// forgetReplaced shortens Replaces of the blocks of a tenant. After several merges it lists hundreds of blocks that no longer
// exist. Entries that [Visible] needs stay.
func forgetReplaced(blocks map[block.ID]*record, now time.Time) {
	references := map[block.ID]int{}
	for _, r := range blocks {
		if r.meta != nil {
			for _, id := range r.meta.Replaces {
				references[id]++
			}
		}
	}
	ofTempo := func(id block.ID) bool { return blocks[id] != nil && blocks[id].others }
	for _, r := range blocks {
		// Tempo's originals outlive the other inputs. If only they were listed, they would seem to hold all spans of the block.
		if r.meta == nil || slices.ContainsFunc(r.meta.Replaces, ofTempo) {
			continue
		}
		old := func(id block.ID) bool {
			return references[id] == 1 && blocks[id] == nil && now.Sub(CreatedAt(id)) > rememberReplaced
		}
		if slices.ContainsFunc(r.meta.Replaces, old) {
			short := *r.meta // readers have the other one
			short.Replaces = slices.DeleteFunc(slices.Clone(short.Replaces), old)
			r.meta = &short
		}
	}
}

// CreatedAt returns the time in a version 7 block id, or the zero time for other ids.
func CreatedAt(id block.ID) time.Time {
	u, err := uuid.Parse(id)
	if err != nil || u.Version() != 7 {
		return time.Time{}
	}
	sec, nsec := u.Time().UnixTime()
	return time.Unix(sec, nsec)
}

// list adds the blocks below a prefix to found. It returns the indexes that are there, by tenant.
func (s *Scanner) list(
	ctx context.Context, prefix string, found map[string]map[block.ID]*record,
) (indexes map[string]bucket.Object, err error) {
	indexes = map[string]bucket.Object{}
	err = s.b.List(ctx, prefix, func(o bucket.Object) error {
		s.objects++
		if t, ok := indexTenant(o.Name); ok {
			indexes[t] = o
		}
		path, isUnreadable := strings.CutSuffix(o.Name, "/"+bucket.Unreadable)
		if isUnreadable { // it stands for a block, which marks the results of its tenant and of no other
			o.Name, o.Size = metaOf(path), -1
		}
		t, id, n, ok := splitName(o.Name)
		if !ok {
			return nil
		}
		if found[t] == nil {
			found[t] = map[block.ID]*record{}
		}
		r := found[t][id]
		if r == nil {
			r = new(record)
			found[t][id] = r
		}
		if isUnreadable {
			r.err = fmt.Errorf("%w: %s in the bucket is a symbolic link, or tempod has no permission to read it",
				bucket.ErrDenied, path)
		}
		switch name := o.Name[len(t)+1:]; {
		case strings.HasPrefix(name[len(id)+1:], summary.Prefix):
			r.summaries = append(r.summaries, name)
		case n < 0:
			r.others = true
			if strings.HasSuffix(o.Name, "/"+tempoblock.CompactedName) {
				r.compacted = o.Modified
			}
		default:
			r.objects[n] = o
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list blocks: %w", err)
	}
	return indexes, nil
}

// metaOf returns the name of the meta.json that stands for a tenant, a block or an object of a block.
func metaOf(path string) string {
	switch parts := strings.Split(path, "/"); {
	case len(parts) == 1:
		return block.Path(path, uuid.Nil.String()) + block.MetaName
	case len(parts) == 2, slices.Contains(objectNames[:], parts[2]):
		return block.Path(parts[0], parts[1]) + block.MetaName
	}
	return path
}

// recentRange is the range of creation times that share a prefix of their block ids, 7 hexadecimal digits of Unix ms.
const recentRange = 1 << 20 * time.Millisecond

// ScanRecent lists only blocks that were created in about the last half hour, of the tenants that the last Scan found. It
// returns all blocks. Its cost does not grow with their number.
func (s *Scanner) ScanRecent(ctx context.Context, now time.Time) (map[string]*TenantBlocks, error) {
	prefixes := []string{recentPrefix(now.Add(-recentRange)), recentPrefix(now)}
	listing, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	tenants := slices.Collect(maps.Keys(s.known))
	s.listEach(listing, tenants, prefixes, func(t string, found map[block.ID]*record, err error) {
		if err != nil {
			fail(err)
			return
		}
		known := s.known[t]
		for id, r := range found {
			if old := known[id]; old != nil && old.unchanged(r) {
				r.meta, r.err = old.meta, old.err
			}
		}
		maps.DeleteFunc(known, func(id block.ID, _ *record) bool {
			return strings.HasPrefix(id, prefixes[0]) || strings.HasPrefix(id, prefixes[1])
		})
		maps.Copy(known, found)
	})
	if err := context.Cause(listing); err != nil {
		return nil, err
	}
	return s.all(ctx)
}

// all reads new meta.json objects and returns all known blocks.
func (s *Scanner) all(ctx context.Context) (map[string]*TenantBlocks, error) {
	if err := s.readNew(ctx); err != nil {
		return nil, err
	}
	out := make(map[string]*TenantBlocks, len(s.known))
	for t, known := range s.known {
		if len(known) > 0 {
			out[t] = tenantBlocks(t, known)
		}
	}
	return out, nil
}

func recentPrefix(t time.Time) string { return fmt.Sprintf("%07x", t.UnixMilli()>>20) }

// overridesObject holds the limits that a tenant has set itself, in overrides/<tenant>/. The ID of a tenant may look like that of
// a block.
const overridesObject = "overrides.json"

// splitName parses the name of an object in a block's folder. n is its index in
// objectNames, or -1.
func splitName(name string) (tenantID string, id block.ID, n int, ok bool) {
	tenantID, rest, ok := strings.Cut(name, "/")
	if !ok || tenant.Valid(tenantID) != nil {
		return "", "", 0, false
	}
	id, object, ok := strings.Cut(rest, "/")
	if !ok || len(id) != 36 || uuid.Validate(id) != nil || object == overridesObject {
		return "", "", 0, false
	}
	return tenantID, id, slices.Index(objectNames[:], object), true
}

// update replaces the records of the listed tenants, keeping the metas of unchanged
// blocks.
func (s *Scanner) update(found map[string]map[block.ID]*record, tenantID string) {
	for t, blocks := range found {
		for id, r := range blocks {
			if old := s.known[t][id]; old != nil && old.unchanged(r) {
				r.meta, r.err = old.meta, old.err
			}
		}
	}
	if tenantID == "" {
		s.known = found
	} else if found[tenantID] == nil {
		delete(s.known, tenantID)
	} else {
		s.known[tenantID] = found[tenantID]
	}
}

// unchanged reports whether a block that was read need not be read again.
func (r *record) unchanged(now *record) bool {
	a, b := &r.objects[metaObject], &now.objects[metaObject]
	if errors.Is(r.err, bucket.ErrDenied) || now.err != nil { // access can change while the objects stay the same
		return false
	}
	if r.fromIndex {
		return b.Name != "" && !isPlaceholder(r.meta)
	}
	return !r.transient && a.Name == b.Name && a.Size == b.Size && a.Modified.Equal(b.Modified)
}

// readNew reads the meta.json objects that have not been read yet.
func (s *Scanner) readNew(ctx context.Context) error {
	return s.readNewOf(ctx, slices.Collect(maps.Keys(s.known)))
}

func (s *Scanner) readNewOf(ctx context.Context, tenants []string) error {
	type job struct {
		tenant string
		id     block.ID
		r      *record
	}
	var jobs []job
	for _, t := range tenants {
		for id, r := range s.known[t] {
			if r.objects[metaObject].Name != "" && r.meta == nil && r.err == nil {
				jobs = append(jobs, job{t, id, r})
			}
		}
	}
	slices.SortFunc(jobs, func(a, b job) int { return cmp.Or(cmp.Compare(a.tenant, b.tenant), cmp.Compare(a.id, b.id)) })
	concurrently(jobs, func(j job) { j.r.read(ctx, s.b, j.tenant, j.id) })
	return ctx.Err()
}

// read reads the meta.json of one block.
func (r *record) read(ctx context.Context, b bucket.Bucket, tenantID string, id block.ID) {
	m, err := block.ReadMeta(ctx, b, tenantID, id)
	if err != nil {
		var damage *block.CorruptError
		var foreign *block.ForeignError
		r.err, r.transient = err, !errors.As(err, &damage) && !errors.As(err, &foreign)
		return
	}
	r.meta = stripDetails(m)
}

// stripDetails removes what only an open block needs.
func stripDetails(m *block.Meta) *block.Meta {
	m.Groups, m.Fields = nil, nil
	m.DataIndexCRC, m.ResourcesCRC, m.ServicesCRC, m.ServicesAt = 0, 0, 0, 0 // random numbers would make the index larger
	return m
}

// check returns what is wrong with a block that has a meta.json.
func (r *record) check() error {
	if r.err != nil {
		return r.err
	}
	for n, want := range []int64{r.meta.DataBytes, r.meta.ResourcesBytes} {
		if r.meta.Format != "" && n > 0 {
			break // Tempo has other objects
		}
		if o := &r.objects[n]; o.Name == "" {
			return fmt.Errorf("%s is missing", objectNames[n])
		} else if o.Size != want {
			return fmt.Errorf("%s has %d bytes, %s says %d", objectNames[n], o.Size, block.MetaName, want)
		}
	}
	return nil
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
