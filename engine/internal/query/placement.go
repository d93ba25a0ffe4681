package query

// Placement has the settings by which a process has found the replicas of a tenant's spans, apart from the ring itself.
// Pushes and requests carry it, so that a replica notices settings that differ from its own.
type Placement struct {
	Process string // for messages
	// Factor is the replication factor that the ingesters publish. If it is 0, ZoneAware is unknown too.
	Factor    int
	ZoneAware bool
	ShardSize int
	// Receives says that distributors send the tenant's spans to replicas of the called role, or have done so lately. A
	// replica without any span of the tenant must then check whether it has missed some.
	Receives bool
}
