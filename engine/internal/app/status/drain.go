package status

import (
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// describeIngesters returns what a drain and a rebalance need to know of this process.
func (p *Node) describeIngesters() *ringapi.IngesterView {
	v := &ringapi.IngesterView{ShardSize: p.Limits.ShardSize(tenant.Wildcard), ShardSizes: map[string]int{}}
	for _, id := range p.Limits.OfOperator().Tenants() {
		if size := p.Limits.ShardSize(id); size != v.ShardSize {
			v.ShardSizes[id] = size
		}
	}
	w := p.Rings.Watched(config.RingIngester)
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
	if r := p.Replicas[peer.RoleIngester]; r != nil {
		v.Own = &ringapi.IngesterStatus{Uncopied: r.Uncopied(), NotUploaded: r.Store().NotUploadedBytes()}
		for _, id := range r.Store().Tenants() {
			if size := p.Limits.ShardSize(id); size > 0 {
				v.ShardSizes[id] = size
			}
		}
		if slices.Contains(v.ReadOnly, p.Config.Instance.ID) {
			// This comes after NotUploaded, so that no block is in neither.
			p.Uploads.Describe(v.Own, horizon.ListedAfter(horizon.LongestPoll))
		}
	}
	return v
}

// unknownBlocks counts the blocks that queries of this process would not read, alone or merged with others.
func (p *Node) unknownBlocks(q *ringapi.BlockQuery) *int {
	unknown := 0
	if !p.Config.Has(config.TargetFrontend) { // only frontends select blocks
		return &unknown
	}
	for _, u := range q.Uploads {
		hasUpload := func(m *block.Meta) bool { return m.ID == u.Block || slices.Contains(m.Replaces, u.Block) }
		if !slices.ContainsFunc(p.Storage.Catalog.Blocks(u.Tenant), hasUpload) {
			unknown++
		}
	}
	return &unknown
}
