package catalog

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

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
