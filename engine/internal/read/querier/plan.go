package querier

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Plan lists the replicas to query for recent spans.
type Plan struct {
	Replicas []Replica
	Local    []columnar.Source // of replicas in this process that share their spans with no other
	Missing  []gap.Gap         // spans that no replica can return, and why
	// Covered reports whether the other replicas have all spans without the excluded ones. Nil: they have not.
	Covered func(Excluded) bool
	// Unhealthy are the replicas that are left out. They are why the others may not cover one that fails.
	Unhealthy []string
	// IfHeld are gaps on a write path that the tenant does not use. They count only if a replica of that path has
	// spans of the tenant, which it got before the tenant moved.
	IfHeld []gap.Gap
	// Settling says that replicas are starting or stopping, so a gap may close in a moment.
	Settling bool
	// coveredIfHeld is Covered for a write path that the tenant does not use, see IfHeld. It may be nil.
	coveredIfHeld func(Excluded) bool
	// absent are the ingesters that a request to all replicas leaves out.
	absent []string
}

// addUnreachable records spans of which no owner responds.
func (p *Plan) addUnreachable(inUse bool, gaps ...gap.Gap) {
	if inUse {
		p.AddGaps(gaps...)
	} else {
		p.IfHeld = append(p.IfHeld, gaps...)
	}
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
	r.ID, r.Addr, r.disk = i.ID, i.Addr, i.Versions[ring.MarkDisk]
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

// Excluded lists the replicas that a request cannot rely on.
type Excluded map[ReplicaKey]Exclusion

// add adds exclusions and reports whether any was new.
func (x Excluded) add(more Excluded) (news bool) {
	for key, e := range more {
		old, known := x[key]
		again := e.declined != nil && old.declined != nil
		if again && e.declined.view == old.declined.view { // declining all tokens is the last step
			e.declined = &decline{view: e.declined.view}
		}
		news = news || !known || again || (old.declined != nil && e.declined == nil) || (e.Failed && !old.Failed)
		x[key] = e
	}
	return news
}

// Exclusion is the reason for excluding a replica.
type Exclusion struct {
	Err    error
	Failed bool // it does not answer; otherwise it answers, but may lack spans
	// declined is set if the replica lacks spans only of some tokens, and would copy them if the querier insisted.
	declined *decline
}

// lacking returns why a replica cannot confirm, if it is excluded for more than a decline.
func (x Excluded) lacking(key ReplicaKey) (_ Exclusion, incomplete bool) {
	e, ok := x[key]
	return e, ok && e.declined == nil
}

// Rings plans queries by the rings. It implements [Planner].
type Rings struct {
	// Place returns the placement of a tenant. If it is set, it replaces the next five functions, which cannot be read
	// in one step.
	Place      func(tenantID string) Placement
	Ingesters  func(tenantID string) *ring.Ring // that a tenant uses; all for ""
	LiveStores func() *ring.Ring
	Partitions func() *partition.Ring
	// ShardSize returns the number of partitions that a tenant uses, 0 for all. Nil: all for every tenant.
	ShardSize func(tenantID string) int
	// InPartitions reports whether the spans of a tenant go to partitions, and not to ingesters.
	InPartitions func(tenantID string) bool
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
// partition, other requests to all healthy replicas.
func (r *Rings) Plan(q *query.Request, excluded Excluded) Plan {
	var p Plan
	now, one := r.Now(), &placed{r, r.place(q.Tenant)}
	ingesters := one.planIngesters(&p, q, excluded, now)
	liveStores := one.planLiveStores(&p, q, excluded, now)
	if !one.needs(peer.RoleLiveStore) {
		p.coveredIfHeld, liveStores = liveStores, alwaysCovered
	}
	p.Covered = func(x Excluded) bool { return ingesters(x) && liveStores(x) }
	p.Settling = inTransition(one.at.Ingesters, now) || inTransition(one.at.LiveStores, now)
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

func alwaysCovered(Excluded) bool { return true }

func (r *placed) planIngesters(
	p *Plan, q *query.Request, excluded Excluded, now time.Time,
) (covered func(Excluded) bool) {
	all := r.at.Ingesters
	if len(all.Instances()) == 0 || r.local(p, peer.RoleIngester, all, q) {
		return alwaysCovered
	}
	replica := Replica{Role: peer.RoleIngester, ReadsRecentBlocks: true, View: all.OwnersHash()}
	replica.Placement = r.settings(peer.RoleIngester)
	if r.at.InPartitions { // live-stores count the recent blocks; ingesters may hold spans from before
		replica.ReadsRecentBlocks, replica.RecentBlockTokens = countsSpans(q), []ring.TokenRange{}
		replica.Former = true
	}
	if q.CountOnce() {
		r.divideTokens(p, q, replica, excluded, now)
		return alwaysCovered
	}
	all = all.Undrained()
	needed, err := all.ReplicationSetForOperation(ring.Read, now)
	if err != nil {
		p.addUnreachable(r.needs(peer.RoleIngester),
			gap.New(gap.Unreachable, "recent spans of ring ingester: %v; see: ringctl status", err))
	}
	healthy, err := all.AllHealthy(ring.Read, now)
	if err != nil {
		return alwaysCovered // none is healthy: reported above
	}
	for _, i := range healthy.Instances {
		p.Replicas = append(p.Replicas, replica.at(i))
	}
	for _, i := range all.Instances() {
		if !i.IsHealthy(ring.Read, all.Config().HeartbeatTimeout, now) {
			p.absent = append(p.absent, i.ID)
		}
	}
	if r.needs(peer.RoleIngester) {
		p.Unhealthy = append(p.Unhealthy, p.absent...)
	}
	return func(x Excluded) bool { return tolerates(needed, x) }
}

// local adds the spans of this process's replica if no other process is in the ring.
func (r *placed) local(p *Plan, role peer.Role, members *ring.Ring, q *query.Request) bool {
	if slices.ContainsFunc(members.Instances(), func(i ring.Instance) bool { return i.Addr != r.Addr }) {
		return false
	}
	if healthy, _ := members.AllHealthy(ring.Reporting, r.Now()); len(healthy.Instances) > 1 { // they share this address
		return false
	}
	sources, ok := r.Sources(role, q)
	p.Local = append(p.Local, sources...)
	return ok
}

// tolerates reports whether a read of all tokens is complete without the excluded ingesters.
func tolerates(needed ring.ReplicationSet, excluded Excluded) bool {
	errs, zones := 0, map[string]bool{}
	for _, i := range needed.Instances {
		if _, ok := excluded[ReplicaKey{peer.RoleIngester, i.ID}]; ok {
			errs++
			zones[i.Zone] = true
		}
	}
	if needed.ZoneAware {
		return len(zones) <= needed.MaxUnavailableZones
	}
	return errs <= needed.MaxErrors
}

// divideTokens adds the ingesters to query for each token, with their shares of the tokens.
func (r *placed) divideTokens(p *Plan, q *query.Request, template Replica, excluded Excluded, now time.Time) {
	owners := r.at.Shard
	timeout := owners.Config().HeartbeatTimeout
	shares := map[*ring.Instance]int{} // index in p.Replicas
	var lost, unconfirmed tokenGap
	ranks, instances := map[*ring.Instance]uint64{}, owners.Instances() // each instance is in hundreds of ranges
	for n := range instances {
		ranks[&instances[n]] = unusable
		if instances[n].IsHealthy(ring.Read, timeout, now) {
			ranks[&instances[n]] = r.rank(&instances[n], peer.RoleIngester, excluded)
		}
	}
	for keys, candidates := range owners.Ranges(ring.Write) {
		declined := func(i *ring.Instance) bool {
			return len(excluded) > 0 && excluded[ReplicaKey{peer.RoleIngester, i.ID}].declined.covers(template.View, keys)
		}
		to := prefer(candidates, func(i *ring.Instance) uint64 { return ranks[i] | rankIf(declined(i), rankDeclined) })
		if to == nil {
			lost.add(keys, "no owner answers")
			continue
		}
		x, incomplete := excluded.lacking(ReplicaKey{peer.RoleIngester, to.ID})
		if incomplete {
			unconfirmed.add(keys, fmt.Sprintf("%s may lack some: %v", to.ID, x.Err))
		}
		n, ok := shares[to]
		if !ok {
			n = len(p.Replicas)
			shares[to] = n
			template.Confirm, template.MayDecline = !incomplete, !incomplete
			p.Replicas = append(p.Replicas, template.at(to))
		}
		if declined(to) {
			p.Replicas[n].MayDecline = false
		}
		share := &p.Replicas[n].Tokens
		if last := len(*share) - 1; last >= 0 && (*share)[last].Last+1 == keys.First {
			(*share)[last].Last = keys.Last
		} else {
			*share = append(*share, ring.TokenRange(keys))
		}
	}
	for _, n := range shares {
		p.Replicas[n].share = p.Replicas[n].Tokens
	}
	p.addUnreachable(r.needs(peer.RoleIngester), lost.gaps(gap.Unreachable)...)
	p.AddGaps(unconfirmed.gaps(gap.Unconfirmed)...)
}

// tokenGap describes tokens for which a response is incomplete.
type tokenGap struct {
	first  ring.TokenRange
	ranges int
	why    string
}

func (g *tokenGap) add(keys ring.TokenRange, why string) {
	if g.ranges++; g.ranges == 1 {
		g.first, g.why = keys, why
	}
}

func (g *tokenGap) gaps(code gap.Code) []gap.Gap {
	if g.ranges == 0 {
		return nil
	}
	more := ""
	if g.ranges > 1 {
		more = fmt.Sprintf(" and of %d more ranges", g.ranges-1)
	}
	return []gap.Gap{gap.New(code, "recent spans of tokens %d to %d%s: %s; see: ringctl status",
		g.first.First, g.first.Last, more, g.why)}
}

// unusable is the rank of an instance that must not be queried.
const unusable = ^uint64(0)

// These bits of a rank put an instance behind all those with only lower bits.
const (
	rankOtherZone uint64 = 1 << (32 + iota)
	rankDeclined
	rankIncomplete
)

func rankIf(applies bool, bit uint64) uint64 {
	if applies {
		return bit
	}
	return 0
}

// rank orders instances with the same spans, the best first: one that is not excluded, if possible in the zone of this
// process. Otherwise each process prefers others.
func (r *placed) rank(i *ring.Instance, role peer.Role, excluded Excluded) uint64 {
	x, incomplete := excluded.lacking(ReplicaKey{role, i.ID})
	if x.Failed {
		return unusable
	}
	hash := func(text string) uint64 {
		h := fnv.New32a()
		h.Write([]byte(r.Addr + text))
		return uint64(h.Sum32())
	}
	rank := hash(i.ID)
	if i.Zone != "" { // one other zone stands in, because each replica that does so must first fill its caches
		rank = hash(i.Zone)&^0xFFFF | rank>>16
	}
	return rank | rankIf(i.Zone != r.Zone, rankOtherZone) | rankIf(incomplete, rankIncomplete)
}

// prefer returns the candidate with the best rank; nil if all are unusable.
func prefer(candidates []*ring.Instance, rank func(*ring.Instance) uint64) (best *ring.Instance) {
	bestRank := unusable
	for _, i := range candidates {
		if r := rank(i); r < bestRank {
			best, bestRank = i, r
		}
	}
	return best
}

func (r *placed) planLiveStores(
	p *Plan, q *query.Request, excluded Excluded, now time.Time,
) (covered func(Excluded) bool) {
	partitions, liveStores := r.at.Partitions, r.at.LiveStores
	if r.local(p, peer.RoleLiveStore, liveStores, q) {
		return alwaysCovered
	}
	inUse, view := r.at.InPartitions, partitions.OwnersHash()
	plan, err := partitions.Readers(liveStores, ring.Read, r.Lookback, now)
	needed, empty := r.needs(peer.RoleLiveStore), len(partitions.Partitions()) == 0
	if empty {
		err = ring.ErrEmptyRing
	}
	if err != nil && (inUse || !empty) {
		p.addUnreachable(needed,
			gap.New(gap.Unreachable, "recent spans of livestore-partitions: %v; see: ringctl partitions", err))
	}
	if q.CountOnce() {
		shares := map[int32][]ring.TokenRange{}
		if inUse {
			shares = dividePartitions(r.shard(partitions, q.Tenant), plan.Sets)
		}
		for _, set := range plan.Sets {
			r.chooseOwner(p, q, set, excluded, shares[set.Partition], partitions, view)
		}
		return alwaysCovered
	}
	asked := map[string]bool{}
	for _, set := range plan.Sets {
		absent := partitions.UnhealthyOwners(set.Partition, liveStores, ring.Read, now)
		if needed {
			p.Unhealthy = append(p.Unhealthy, absent...)
		}
		if need, have := r.ownersNeeded(partitions, set.Partition, now), len(set.Instances); have < need {
			p.addUnreachable(needed, gap.New(gap.Unreachable,
				"recent spans of partition %d: %d of its owners are healthy, %d are needed to have "+
					"them all; unhealthy: %s; see: ringctl partitions",
				set.Partition, have, need, strings.Join(absent, ", ")))
		}
		for _, i := range set.Instances {
			if !asked[i.ID] {
				asked[i.ID] = true
				p.Replicas = append(p.Replicas, Replica{Role: peer.RoleLiveStore, View: view,
					Placement: r.settings(peer.RoleLiveStore), Former: !inUse}.at(i))
			}
		}
	}
	return func(x Excluded) bool {
		for _, set := range plan.Sets {
			left := 0
			for _, i := range set.Instances {
				if _, ok := x[ReplicaKey{peer.RoleLiveStore, i.ID}]; !ok {
					left++
				}
			}
			if left < min(len(set.Instances), r.ownersNeeded(partitions, set.Partition, now)) {
				return false
			}
		}
		return true
	}
}

// shard returns the partitions to which distributors send the spans of a tenant.
func (r *placed) shard(all *partition.Ring, tenantID string) *partition.Ring {
	if r.at.ShardSize <= 0 {
		return all
	}
	return all.ShuffleShard(tenantID, r.at.ShardSize)
}

// lastMove returns when tokens moved between partitions for the last time, in Unix seconds, 0 for never: one became ACTIVE or
// INACTIVE while another was ACTIVE.
func lastMove(partitions *partition.Ring) (last int64) {
	all := partitions.Partitions()
	for _, p := range all {
		moved := (p.State == partition.Active || p.State == partition.Inactive) && slices.ContainsFunc(all, func(o partition.Partition) bool {
			return o.State == partition.Active && o.ID != p.ID && o.StateTimestamp < p.StateTimestamp
		})
		if moved {
			last = max(last, p.StateTimestamp)
		}
	}
	return last
}

// chooseOwner adds an owner of a partition. It counts all spans of the partition that it holds, also those with tokens that
// went to this partition only for a while; the recent blocks are divided by tokens. A metrics request about whole traces is
// the exception: each trace must be evaluated in one place.
func (r *placed) chooseOwner(p *Plan, q *query.Request, set partition.PartitionSet, excluded Excluded,
	share []ring.TokenRange,
	partitions *partition.Ring, view uint64) {
	declined := func(i *ring.Instance) bool { // an owner of a partition has all its tokens, or none
		d := excluded[ReplicaKey{peer.RoleLiveStore, i.ID}].declined
		return d != nil && d.view == view
	}
	to := prefer(set.Instances, func(i *ring.Instance) uint64 {
		return r.rank(i, peer.RoleLiveStore, excluded) | rankIf(declined(i), rankDeclined)
	})
	if to == nil {
		p.addUnreachable(r.needs(peer.RoleLiveStore), gap.New(gap.Unreachable,
			"recent spans of partition %d: no owner answers; see: ringctl partitions",
			set.Partition))
		return
	}
	x, incomplete := excluded.lacking(ReplicaKey{peer.RoleLiveStore, to.ID})
	if incomplete {
		p.AddGaps(gap.New(gap.Unconfirmed,
			"recent spans of partition %d: %s may lack some: %v; see: ringctl partitions",
			set.Partition, to.ID, x.Err))
	}
	replica := Replica{Role: peer.RoleLiveStore, Confirm: !incomplete, View: view,
		Tokens: share, ReadsRecentBlocks: share != nil, Former: !r.at.InPartitions}.at(to)
	replica.Placement, replica.share = r.settings(peer.RoleLiveStore), share
	replica.MayDecline = !incomplete && !declined(to)
	if q.WholeTraces {
		replica.ViewTime = partitions.LastChange()
	}
	replica.Moved = lastMove(partitions) > r.Now().Add(-r.Lookback).Unix()
	// Even metrics of single spans need a split, for an export that was repeated just when its tokens moved. Only the
	// live-stores can tell, because the ring does not show a change of the tenant's shard.
	if r.at.InPartitions && (q.WholeTraces || len(partitions.Partitions()) > 1) {
		replica.Split = &query.Split{Share: share}
	}
	if countsSpans(q) {
		replica.ReadsRecentBlocks, replica.Tokens, replica.RecentBlockTokens = true, nil, append([]ring.TokenRange{}, share...)
	}
	p.Replicas = append(p.Replicas, replica)
}

// dividePartitions divides the tokens between the ACTIVE partitions. The tokens of one that cannot be queried go to another.
func dividePartitions(partitions *partition.Ring, sets []partition.PartitionSet) map[int32][]ring.TokenRange {
	shares := map[int32][]ring.TokenRange{}
	if len(sets) == 0 {
		return shares
	}
	var tokens []uint32
	for _, p := range partitions.Partitions() {
		if p.State == partition.Active {
			tokens = append(tokens, p.Tokens...)
		}
	}
	slices.Sort(tokens)
	give := func(first, last uint32) {
		id, err := partitions.ActivePartitionForKey(first)
		if err != nil || !slices.ContainsFunc(sets, func(s partition.PartitionSet) bool { return s.Partition == id }) {
			id = sets[0].Partition
		}
		shares[id] = append(shares[id], ring.TokenRange{First: first, Last: last})
	}
	from := uint32(0)
	for _, t := range slices.Compact(tokens) {
		if t > from {
			give(from, t-1)
		}
		from = t
	}
	give(from, ^uint32(0))
	return shares
}

// ownersNeeded returns how many owners of a partition have all its recent spans together: a majority acknowledges each span.
func (r *placed) ownersNeeded(partitions *partition.Ring, id int32, now time.Time) int {
	if p, ok := partitions.Partition(id); ok && p.State == partition.Inactive && r.Lookback > 0 && p.StateTimestamp < now.Add(-r.Lookback).Unix() {
		return 0
	}
	n := len(partitions.OwnersOf(id))
	return n - n/2
}
