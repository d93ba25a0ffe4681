package model

// ReasonCode identifies a reason for programs. Codes are stable; texts may change.
type ReasonCode string

// The ways in which requests fail. The functions of [scenario] have the rule for each.
const (
	// ReasonNoInstance means that no instance of the ring serves.
	ReasonNoInstance ReasonCode = "no-instance"
	// ReasonElected means that all elected instances have failed.
	ReasonElected ReasonCode = "elected-failed"
	// ReasonWriteQuorum means that some keys lack the replicas for a write.
	ReasonWriteQuorum ReasonCode = "write-quorum-lost"
	// ReasonReadQuorum means that queries lack the instances that they need.
	ReasonReadQuorum ReasonCode = "read-quorum-lost"
	// ReasonMissingCopies means that queries keep their quorum, but miss recent data.
	ReasonMissingCopies ReasonCode = "copies-missing"
	// ReasonNotDrained means that queries would miss recent data if an instance did not return, because it is not drained.
	ReasonNotDrained ReasonCode = "not-drained"
	// ReasonDataLost means that a stop destroys the recent data of an instance; see [Snapshot.DataLoss].
	ReasonDataLost ReasonCode = "data-lost"
	// ReasonNoActivePartition means that no partition takes writes.
	ReasonNoActivePartition ReasonCode = "no-active-partition"
	// ReasonUnowned means that no owner serves a partition that queries need.
	ReasonUnowned ReasonCode = "partition-unowned"
	// ReasonPartitionWrites means that too few owners of a partition store its writes.
	ReasonPartitionWrites ReasonCode = "partition-write-quorum-lost"
	// ReasonPartitionReads means that some owners of a partition serve, but not those that queries need.
	ReasonPartitionReads ReasonCode = "partition-read-quorum-lost"
	// ReasonWritesFail means that distributors report failed writes, whatever the rings say.
	ReasonWritesFail ReasonCode = "writes-failing"
	// ReasonWritesRefused means that distributors turn senders away; see [Probes.RefusedWrites].
	ReasonWritesRefused ReasonCode = "writes-refused"
	// ReasonUploadsStalled means that the data of an instance does not reach the bucket. It refuses a stop that would
	// destroy the disk, and is a limit of any other stop.
	ReasonUploadsStalled ReasonCode = "uploads-stalled"
	// ReasonOutdated is never given. Programs may still name it.
	ReasonOutdated ReasonCode = "spans-outdated"
	// ReasonQueriesFail means that query-frontends report failed queries, whatever the rings say.
	ReasonQueriesFail ReasonCode = "queries-failing"
	// ReasonSpansLost means that queries about some time fail, because a process has lost spans of that time.
	ReasonSpansLost ReasonCode = "spans-lost"
	// ReasonIndexStale means that Tempo's queries miss new blocks, because nothing renews the index of a tenant.
	ReasonIndexStale ReasonCode = "index-stale"
	// ReasonAbsent means that queries about some time fail, because they need replicas that have left their ring.
	ReasonAbsent ReasonCode = "replicas-absent"
)

// The reasons for which nothing can be decided, and those that come from the request.
const (
	// ReasonCallsFail means that calls to instances fail, and the distributors do not say to which.
	ReasonCallsFail ReasonCode = "calls-failing"
	// ReasonRingUnread means that a ring that is in use could not be read.
	ReasonRingUnread ReasonCode = "ring-unread"
	// ReasonViewUnread means that a running node did not show its view.
	ReasonViewUnread ReasonCode = "view-unread"
	// ReasonLeasesUnread means that the store of leases could not be read.
	ReasonLeasesUnread ReasonCode = "leases-unread"
	// ReasonLeased means that another caller is about to stop the instance, or is moving tokens.
	ReasonLeased ReasonCode = "leased"
	// ReasonTooMany means that the request names more instances than its maximum.
	ReasonTooMany ReasonCode = "too-many"
)

// The limits of a yes.
const (
	// LimitSetting means that a setting of the product lets queries miss data during a stop.
	LimitSetting ReasonCode = "setting-misses-data"
	// LimitSingleCopies means that some data has one copy, although the replication factor is larger.
	LimitSingleCopies ReasonCode = "single-copies"
	// LimitProduct is an effect that the product always has. No setting avoids it, so a strict request accepts it.
	LimitProduct ReasonCode = "product-limit"
	// LimitWorkPauses means that background work, such as compaction, waits for the instances.
	LimitWorkPauses ReasonCode = "work-pauses"
	// LimitExceeded means that the remaining instances would pass a limit, and refuse some writes.
	LimitExceeded ReasonCode = "limit-exceeded"
	// LimitFewerCopies means that new data gets fewer copies than the replication factor.
	LimitFewerCopies ReasonCode = "fewer-copies"
)

// The problems that fail no request by themselves.
const (
	// ReasonDeleted means that the key of the ring is marked as deleted.
	ReasonDeleted ReasonCode = "ring-deleted"
	// ReasonUnhealthy, ReasonHealthUnknown and ReasonFuture name instances or owners with that [Health].
	ReasonUnhealthy     ReasonCode = "unhealthy"
	ReasonHealthUnknown ReasonCode = "health-unknown"
	ReasonFuture        ReasonCode = "future-heartbeat"
	// ReasonCatchingUp names instances with the health [CatchingUp].
	ReasonCatchingUp ReasonCode = "catching-up"
	// ReasonDuplicateTokens and ReasonDuplicateID mean that instances share tokens, or processes an ID.
	ReasonDuplicateTokens ReasonCode = "duplicate-tokens"
	ReasonDuplicateID     ReasonCode = "duplicate-id"
	// ReasonPending means that a partition is PENDING without healthy owners, or for too long.
	ReasonPending ReasonCode = "partition-pending"
	// ReasonRemovable means that no owner serves a partition that queries do not need.
	ReasonRemovable ReasonCode = "partition-idle"
	// ReasonNoTokens means that a partition has no tokens.
	ReasonNoTokens ReasonCode = "no-tokens"
	// ReasonOrphans means that there are owners of partitions that do not exist.
	ReasonOrphans ReasonCode = "owners-orphaned"
	// ReasonZoneMissing means that partitions have no owner in one of the zones.
	ReasonZoneMissing ReasonCode = "zone-missing"
)

// Doubt names the unknown on which a reason depends. A reason without one holds for the cluster as it is shown.
type Doubt string

const (
	// IfSettings means with another replication factor or zone awareness that the cluster may have.
	IfSettings Doubt = "settings"
	// IfLeased means if the holder of a lease stops its instances.
	IfLeased Doubt = "lease"
	// IfNotReady means if the instances of unknown readiness do not serve.
	IfNotReady Doubt = "readiness"
	// IfTimedOut means if the heartbeat timeout, which is unknown, is short.
	IfTimedOut Doubt = "heartbeat-timeout"
	// IfJoined means if a joining instance becomes ACTIVE before it serves.
	IfJoined Doubt = "joining"
	// IfLeaving means if stopped instances stay in the ring as LEAVING or JOINING.
	IfLeaving Doubt = "leaving"
)

// Reason is a problem of a ring, a reason against a change, or a limit of a yes.
type Reason struct {
	Code ReasonCode `json:"code"`
	If   Doubt      `json:"if,omitempty"`
	// Verdict is the severity of a present problem.
	Verdict Verdict `json:"verdict,omitempty"`
	// Ring is the short name of the instance ring or partition ring.
	Ring string `json:"ring,omitempty"`
	// Instances are those that cause it, Partitions those that it concerns.
	Instances  []string `json:"instances,omitempty"`
	Partitions []int32  `json:"partitions,omitempty"`
	// Setting is the path of the setting that causes a limit, and Remedy the way to avoid the limit.
	Setting string `json:"setting,omitempty"`
	Remedy  string `json:"remedy,omitempty"`
	Text    string `json:"text"`
}

// String returns the text with the remedy.
func (r Reason) String() string {
	if r.Remedy == "" {
		return r.Text
	}
	return r.Text + "; " + r.Remedy
}
