package assembly

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// listedAfter returns the time after which every process lists an uploaded block, even if no backend worker runs.
func listedAfter(poll time.Duration) time.Duration { return catalog.StaleAfter(poll) + 2*poll }

// uploadLog remembers the latest uploads of the ingester. The zero value is empty. It is safe for concurrent use.
type uploadLog struct {
	mu      sync.Mutex
	uploads []upload // oldest first, at most ringapi.MaxUploads
	failure string   // of the last flush
}

// upload is a block, or without an ID all blocks until that time.
type upload struct {
	tenant string
	id     block.ID
	at     time.Time
}

func (l *uploadLog) add(u upload) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.uploads = append(l.uploads, u); len(l.uploads) > ringapi.MaxUploads {
		l.uploads = slices.Delete(l.uploads, 0, 1)
		l.uploads[0] = upload{at: l.uploads[0].at}
	}
}

func (l *uploadLog) setFailure(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failure = ""; err != nil {
		l.failure = err.Error()
	}
}

// describe adds the uploads that some process may not list yet.
func (l *uploadLog) describe(s *ringapi.IngesterStatus) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s.UploadError = l.failure
	for _, u := range l.uploads {
		if age := time.Since(u.at); age < listedAfter(longestPoll) {
			s.Uploads = append(s.Uploads, ringapi.Upload{Tenant: u.tenant, Block: u.id, Age: age.Seconds()})
		}
	}
}

// flushWhileReadOnly uploads all spans of a read-only ingester, also those that distributors with an old view still send.
func (e *Engine) flushWhileReadOnly(instance *membership.Instance, store *recent.Store) service {
	return service{"upload of a read-only ingester", func(ctx context.Context) error {
		for clock.Sleep(ctx, time.Second) == nil {
			if self, ok := instance.Ring().InstanceByID(instance.ID()); ok && self.ReadOnly && store.NotUploadedBytes() > 0 {
				e.uploads.setFailure(store.Flush(ctx))
			}
		}
		return nil
	}}
}

// describeIngesters returns what a drain and a rebalance need to know of this process.
func (e *Engine) describeIngesters() *ringapi.IngesterView {
	v := &ringapi.IngesterView{ShardSize: e.shardSize(tenant.Wildcard), ShardSizes: map[string]int{}}
	for _, id := range e.limits.ofOperator().Tenants() {
		if size := e.shardSize(id); size != v.ShardSize {
			v.ShardSizes[id] = size
		}
	}
	w := e.rings.instances[config.RingIngester]
	if w == nil {
		return v
	}
	current := w.Ring()
	v.Owners = strconv.FormatUint(current.OwnersHash(), 16)
	for _, i := range current.Instances() {
		if i.ReadOnly {
			v.ReadOnly = append(v.ReadOnly, i.ID)
		}
		if i.Drained() {
			v.Drained = append(v.Drained, i.ID)
		}
	}
	if r := e.replicas[peer.RoleIngester]; r != nil {
		v.Own = &ringapi.IngesterStatus{Uncopied: r.Uncopied(), NotUploaded: r.Store().NotUploadedBytes()}
		for _, id := range r.Store().Tenants() {
			if size := e.shardSize(id); size > 0 {
				v.ShardSizes[id] = size
			}
		}
		if slices.Contains(v.ReadOnly, e.cfg.Instance.ID) {
			e.uploads.describe(v.Own) // after NotUploaded, so that no block is in neither
		}
	}
	return v
}

// unknownBlocks counts the blocks that queries of this process would not read, alone or merged with others.
func (e *Engine) unknownBlocks(q *ringapi.BlockQuery) *int {
	unknown := 0
	if !e.cfg.Has(config.TargetFrontend) { // only frontends select blocks
		return &unknown
	}
	for _, u := range q.Uploads {
		if !slices.ContainsFunc(e.catalog.Blocks(u.Tenant), func(m *block.Meta) bool { return m.ID == u.Block || slices.Contains(m.Replaces, u.Block) }) {
			unknown++
		}
	}
	return &unknown
}
