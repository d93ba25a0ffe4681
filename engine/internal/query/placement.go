package query

// Placement has the settings by which a process has found the replicas of a tenant's spans, apart from the ring itself.
// Pushes and requests carry it, so that a replica notices settings that differ from its own.
type Placement struct {
	Process string // for messages
	// Factor is the replication factor that the ingesters publish. If it is 0, ZoneAware is unknown too.
	Factor    int
	ZoneAware bool
	ShardSize int
	// Receives says that replicas of the called role may have spans of the tenant. A replica without any must then check
	// whether it has missed some.
	Receives bool
	// NeedsAll asks a confirmation to wait for slow replicas too, because other disks are absent.
	NeedsAll bool
	// Copies is the number of replicas that must store a push before it is acknowledged; 0 for unknown.
	Copies int
}
