package replica

import (
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Limits returns what a tenant may store at one of several replicas, where copies of them store each span.
func Limits(l tenant.Limits, replicas, copies int) recent.Limits {
	return recent.Limits{Traces: liveTraces(l, replicas, copies), TraceBytes: int64(l.Global.MaxBytesPerTrace)}
}

// liveTraces returns the number of live traces at one replica, 0 for any number: the limit per replica, or this one's part of
// the limit for all, whichever is less. Traces spread evenly over the replicas of a tenant's shard. While no replica is known,
// the limit for all cannot be divided.
func liveTraces(l tenant.Limits, replicas, copies int) int {
	own := l.Ingestion.MaxTracesPerUser
	all := l.Ingestion.MaxGlobalTracesPerUser
	if all == 0 || replicas == 0 {
		return own
	}
	if size := l.Ingestion.TenantShardSize; size > 0 {
		replicas = min(replicas, max(size, copies))
	}
	part := max(1, all*min(copies, replicas)/replicas)
	if own == 0 {
		return part
	}
	return min(own, part)
}
