package querier

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Plan lists the replicas to query for recent spans.
type Plan struct {
	Replicas []Replica
	Local    []columnar.Source // of replicas in this process that share their spans with no other
	Missing  []gap.Gap         // spans that no replica can return, and why
	// IsChanging says that replicas are starting or stopping, so a gap may close in a moment.
	IsChanging bool
	// doubt is set if further disks than those of the groups may have spans.
	doubt  error
	groups map[groupID]*group
}

// AddGaps records spans that no replica can return.
func (p *Plan) AddGaps(gaps ...gap.Gap) {
	p.Missing = append(p.Missing, gaps...)
}

// Replica is a replica to query.
type Replica struct {
	ID, Addr string
	Role     peer.Role
	// Tokens and RecentBlockTokens select the traces that the replica counts, see [query.Request.WithTokens].
	Tokens, RecentBlockTokens []ring.TokenRange
	// Former says that the tenant's spans go to replicas of the other role now.
	Former bool
	// ReadsRecentBlocks says that the replica reads the recent blocks of the request as well.
	ReadsRecentBlocks bool
	// Confirm requires that the replica has every span.
	Confirm bool
	// MayDecline says that the replica has declined none of its tokens so far, see [query.Request].
	MayDecline bool
	View       uint64 // see [query.Request]
	// Placement has the settings by which the replica was chosen.
	Placement *query.Placement
	// ViewTime is set for queries of whole traces, for which all must agree on when partitions last changed.
	ViewTime int64
	// Split is set if the replica may share traces with other partitions. Moved says that this is likely, because
	// tokens have moved lately.
	Split *query.Split
	Moved bool
	disk  uint64 // see [query.Request]
	mark  uint64 // see [ringapi.MarkOf]
	rank  uint64 // see [placed.rank]; only for a search or lookup
	group groupID
	// share has the tokens for which the replica answers if traces are joined across write paths.
	share []ring.TokenRange
}

// ReplicaKey identifies a replica: a process may run one of each role.
type ReplicaKey struct {
	Role peer.Role
	ID   string
}

func (k ReplicaKey) compare(o ReplicaKey) int {
	return cmp.Or(cmp.Compare(k.Role, o.Role), strings.Compare(k.ID, o.ID))
}

// at returns the same request for the process of a ring entry.
func (r Replica) at(i *ring.Instance) Replica {
	r.ID = i.ID
	r.Addr = i.Addr
	r.disk = i.Versions[ring.MarkDisk]
	r.mark = ringapi.MarkOf(i)
	return r
}

func (r *Replica) key() ReplicaKey { return ReplicaKey{r.Role, r.ID} }

// countsRecentBlocks reports whether the replica does more with recent blocks than leave out the spans that they have.
func (r *Replica) countsRecentBlocks() bool {
	return r.ReadsRecentBlocks && (r.RecentBlockTokens == nil || len(r.RecentBlockTokens) > 0)
}

// countsRecentBlocks reports whether the replicas count the recent blocks, so that the querier must not.
func (p *Plan) countsRecentBlocks() bool {
	return slices.ContainsFunc(p.Replicas, func(r Replica) bool { return r.countsRecentBlocks() })
}

// countsSpans reports whether several replicas may count the spans of one trace. Metrics of whole traces need them in one
// place; searches find the trace in both.
func countsSpans(q *query.Request) bool { return q.Search != nil || !q.WholeTraces }

// Rings plans queries by the rings. It implements [Planner].
type Rings struct {
	Place func(tenantID string) Placement
	// Sources returns the recent spans of a replica in this process; ok is false if there is none.
	Sources func(role peer.Role, q *query.Request) (sources []columnar.Source, ok bool)
	Addr    string // of this process in the rings
	ID      string // of this process, for messages
	Zone    string // of this process; its replicas are preferred
	// Lookback bounds the age of spans of an INACTIVE partition that are in no block.
	Lookback time.Duration
	Now      func() time.Time
}

// Plan implements [Planner]. Requests that count each span once, or evaluate whole traces, go to one owner of each token or
// partition, other requests to all healthy replicas but their spares.
func (r *Rings) Plan(q *query.Request, excluded Excluded) Plan {
	p := Plan{groups: map[groupID]*group{}}
	now := r.Now()
	one := &placed{r, r.Place(q.Tenant)}
	for _, d := range one.at.Disks {
		g := p.group(groupID{d.Ring, d.Partition})
		g.recorded = append(g.recorded, d)
	}
	one.planIngesters(&p, q, excluded, now)
	one.planLiveStores(&p, q, excluded, now)
	p.IsChanging = inTransition(one.at.Ingesters, now) || inTransition(one.at.LiveStores, now)
	return p
}

// joinTime is the time after its registration in which a replica and the others still compare their spans.
const joinTime = 15 * time.Second

// inTransition reports whether an instance is starting or stopping.
func inTransition(r *ring.Ring, now time.Time) bool {
	return slices.ContainsFunc(r.Instances(), func(i ring.Instance) bool {
		changing := i.State != ring.Active || now.Sub(time.Unix(i.RegisteredTimestamp, 0)).Abs() < joinTime
		return changing && i.IsHealthy(ring.Reporting, r.Config().HeartbeatTimeout, now)
	})
}
