package replica

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// A replica leaves out covered blocks because a query reads its own copies of their spans. After the replica has
// dropped an uploaded block, that holds only while the bucket has the block. So a replica remembers its uploads, and
// leaves out nothing if one of them is gone. The blocks of the other replicas then make up for the lost block.

// upload is a block that this replica has uploaded. It is a part of the [progress].
type upload struct {
	Tenant string   `json:"tenant"`
	ID     block.ID `json:"id"`
	// Times are the ranges in which the block has spans, in Unix nanoseconds.
	Times [][2]int64 `json:"times"`
	seen  time.Time  // last in the store
}

// uploads has the uploads of each tenant by their IDs.
type uploads map[string]map[block.ID]*upload

func uploadOf(m *block.Meta) upload {
	u := upload{Tenant: m.Tenant, ID: m.ID}
	for _, r := range m.Times() {
		u.Times = append(u.Times, [2]int64{r.Start, r.End})
	}
	return u
}

func (all uploads) add(u upload, now time.Time) {
	if all[u.Tenant] == nil {
		all[u.Tenant] = map[block.ID]*upload{}
	}
	u.seen = now
	all[u.Tenant][u.ID] = &u
}

// follow notes the uploaded blocks that the store has now, and forgets those that it has dropped before a time. It
// reports whether a block is new.
func (all uploads) follow(stored []*block.Meta, now, before time.Time) (hasNew bool) {
	for _, m := range stored {
		if u := all[m.Tenant][m.ID]; u != nil {
			u.seen = now
		} else {
			all.add(uploadOf(m), now)
			hasNew = true
		}
	}
	maps.DeleteFunc(all, func(_ string, ofTenant map[block.ID]*upload) bool {
		maps.DeleteFunc(ofTenant, func(_ block.ID, u *upload) bool { return u.seen.Before(before) })
		return len(ofTenant) == 0
	})
	return hasNew
}

func (all uploads) sorted() (list []upload) {
	for _, ofTenant := range all {
		for _, u := range ofTenant {
			list = append(list, *u)
		}
	}
	slices.SortFunc(list, func(a, b upload) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

// within returns the uploads with spans in the time range of a request.
func (all uploads) within(q *query.Request) (ids []block.ID) {
	start, end := q.TimeRange()
	overlaps := func(r [2]int64) bool { return r[1] >= start && (end == 0 || r[0] <= end) }
	for id, u := range all[q.Tenant] {
		if slices.ContainsFunc(u.Times, overlaps) {
			ids = append(ids, id)
		}
	}
	return ids
}

// followUploads reports whether the store has uploaded a block since the last call. An upload is remembered until the
// other replicas' blocks with its spans are no longer recent, also if these blocks were cut later.
func (r *Reconciler) followUploads() bool {
	stored := r.store.UploadedBlocks()
	now := r.lock()
	defer r.mu.Unlock()
	return r.core.uploads.follow(stored, now, now.Add(-2*r.core.blocksAfter))
}

// lacksUpload reports whether a request needs an own block that is neither on this disk nor in the querier's list.
func (r *Reconciler) lacksUpload(q *query.Request, isOwn func(block.ID) bool) bool {
	r.mu.Lock()
	needed := r.core.uploads.within(q)
	r.mu.Unlock()
	if len(needed) == 0 {
		return false
	}
	isListed := q.IsExcluded()
	return slices.ContainsFunc(needed, func(id block.ID) bool { return !isListed(id) && !isOwn(id) })
}
