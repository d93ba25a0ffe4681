package ringapi

import (
	"encoding/json"
	"time"
)

// PathNode is the path of the responding process: GET returns a [Node].
const PathNode = Prefix + "/node"

// PassHeader is the header of an HTTP request that holds [Node].Pass.
const PassHeader = "X-Tempod-Pass"

// AllTenants is the label tenant of the series with the totals of all tenants, which a caller gets who has neither a
// token nor a pass. No tenant can have this name.
const AllTenants = "<all>"

// Node describes a tempod process: the inputs of safety decisions that no ring contains.
type Node struct {
	Product string `json:"product"`
	// Instances are its IDs in the rings, Roles its targets.
	Instances []string `json:"instances"`
	Roles     []string `json:"roles"`
	// Now is the time by its clock.
	Now time.Time `json:"now,omitzero"`
	// NotReady is the reason why it serves no requests; "" if it is ready.
	NotReady string `json:"notReady,omitempty"`
	// CatchingUp is true if it is not ready only because it still copies spans. It serves requests meanwhile.
	CatchingUp bool `json:"catchingUp,omitempty"`
	// Stray is the part of NotReady that says that its bucket belongs to a running cluster which it has not reached.
	Stray string `json:"stray,omitempty"`
	// HTTPS is true if its HTTP port uses TLS.
	HTTPS bool `json:"https,omitempty"`
	// Pass lets HTTP requests to this process see all tenants in its metrics and write limits, if clients need tokens.
	// Only the gossip port reveals it, whose callers can read the spans of all tenants anyway.
	Pass string `json:"pass,omitempty"`
	// OTLPPort is the port of its OTLP/HTTP receiver; 0 if it has none.
	OTLPPort int `json:"otlpHttpPort,omitempty"`
	// Settings are the effective settings of its rings, as YAML under the keys of the configuration.
	Settings string `json:"settings"`
	// WritePaths are those of all tenants.
	WritePaths []string `json:"writePaths,omitempty"`
	// Unused names the rings to which it writes nothing, and of which it stores nothing.
	Unused []string `json:"unused,omitempty"`
	// NotUploaded is the number of bytes of its live-store that are in no block yet.
	NotUploaded int64 `json:"notUploadedBytes"`
	// FlushRequested is true once it has received [NodeRequest].Flush.
	FlushRequested bool `json:"flushRequested,omitempty"`
	// Queries need the owners of an INACTIVE partition for Lookback, and may miss a new block for BlockDelay.
	Lookback   float64 `json:"lookbackSeconds"`
	BlockDelay float64 `json:"blockDelaySeconds"`
	// Leases are those that it has granted and that have not expired.
	Leases []Lease `json:"leases,omitempty"`
	// Ingesters is nil in versions that cannot drain and rebalance ingesters.
	Ingesters *IngesterView `json:"ingesters,omitempty"`
	// Phases is nil in versions that cannot change these settings in a running cluster.
	Phases *Phases `json:"phases,omitempty"`
	// UnknownBlocks counts the blocks of [NodeRequest].Blocks that its queries would not read.
	UnknownBlocks *int `json:"unknownBlocks,omitempty"`
	// CannotStore has the reason why it cannot store spans, such as a full disk, by the name of the ring.
	CannotStore map[string]string `json:"cannotStore,omitempty"`
	// LostSpans describes acknowledged spans that it has lost and no replica has, until an operator accepts that.
	LostSpans string `json:"lostSpans,omitempty"`
	// Absent are the disks with spans that its queries cannot read. KeepsRecords says that the list covers all rings.
	Absent       []Absence `json:"absent,omitempty"`
	KeepsRecords bool      `json:"keepsRecords,omitempty"`
	// KeepsJournal is true if it adds changes to the journal of the cluster.
	KeepsJournal bool `json:"keepsJournal,omitempty"`
	// HasRecorded is true if it has recorded the state of the cluster in the journal since its start.
	HasRecorded bool `json:"hasRecorded,omitempty"`
	// OutdatedIn is always empty. Programs may still name it.
	OutdatedIn []string `json:"outdatedIn,omitempty"`
	// FillingDisks are those of its disks that are full, or will be within three days.
	FillingDisks []Disk `json:"fillingDisks,omitempty"`
	// Risks lists conditions that will cost data or stop the process from working.
	Risks []Risk `json:"risks,omitempty"`
	// Traffic is set while writes or calls of its distributor fail.
	Traffic *Traffic `json:"traffic,omitempty"`
	// Admission is set while its distributor receives writes.
	Admission *Admission `json:"admission,omitempty"`
	// Arrivals is set while writes arrive at its receivers.
	Arrivals *Arrivals `json:"arrivals,omitempty"`
	// Progress has an entry for each kind of background work that the process does.
	Progress []Progress `json:"progress,omitempty"`
	// Queries is set while queries of its query-frontend fail.
	Queries *Outcomes `json:"queries,omitempty"`
	// Checks has an entry for its distributor and for its query-frontend.
	Checks []Check `json:"checks,omitempty"`
	// Unreached are those of [NodeRequest].Ping that have not responded to it.
	Unreached []string `json:"unreached,omitempty"`
	// NothingToRead is true if it has just seen that Kafka has no recent spans in [NodeRequest].KafkaPartition.
	NothingToRead bool `json:"nothingToRead,omitempty"`
}

// StrayError marks the reason in [Node].Stray. To such a node, the replicas of the running cluster look absent.
type StrayError struct{ Err error }

func (e StrayError) Error() string { return e.Err.Error() }

// Traffic describes the latest requests of a distributor. A request that is refused for a limit has not failed.
type Traffic struct {
	// Writes are the requests of its clients.
	Writes Outcomes `json:"writes"`
	// Paths are the Writes on each write path that has failures, by the ring that stores them.
	Paths []Outcomes `json:"paths,omitempty"`
	// Calls are its requests to instances.
	Calls []Outcomes `json:"calls,omitempty"`
}

// Outcomes counts the latest requests of one kind.
type Outcomes struct {
	// Ring and Instance name the called instance, the latter by its ID or address. Each is "" if it is unknown.
	Ring     string `json:"ring,omitempty"`
	Instance string `json:"instance,omitempty"`
	Total    int    `json:"total"`
	Failed   int    `json:"failed"`
	// Error is that of the last failure, if it is known.
	Error string `json:"error,omitempty"`
	// Check is true if these are not the requests of clients, but those of a [Check].
	Check bool `json:"check,omitempty"`
}

// NodeRequest is a call on the gossip port. The response is the [Node] after the change, if any.
type NodeRequest struct {
	// Grant adds or renews a lease for Seconds. The clock of the node sets its expiry.
	Grant   *Lease  `json:"grant,omitempty"`
	Seconds float64 `json:"seconds,omitempty"`
	// Release removes the lease with this ID.
	Release string `json:"release,omitempty"`
	// Flush makes it upload all recent data at its shutdown, whatever its configuration says.
	Flush bool `json:"flush,omitempty"`
	// Forget gives up disks, and with them the spans that no other disk has.
	Forget *ForgetDisks `json:"forget,omitempty"`
	// Act makes the process record in its audit log that Forget gives up spans.
	Act *Act `json:"act,omitempty"`
	// Ping requests [Node].Unreached.
	Ping *PingQuery `json:"ping,omitempty"`
	// Blocks requests [Node].UnknownBlocks.
	Blocks *BlockQuery `json:"blocks,omitempty"`
	// KafkaPartition requests [Node].NothingToRead.
	KafkaPartition *int32 `json:"kafkaPartition,omitempty"`
	// Operation adds a change to the journal of the cluster.
	Operation *Operation `json:"operation,omitempty"`
	// Queries is a call between query-frontends about their queries. It has a response of its own.
	Queries *json.RawMessage `json:"queries,omitempty"`
}

// Act holds the author and the reason of a change, in the words of the caller.
type Act struct {
	Actor  string `json:"actor,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// PingQuery asks a node to try the nodes that do not respond to the caller.
type PingQuery struct {
	// Addrs are their gossip addresses.
	Addrs []string `json:"addrs"`
}

// Lease announces that instances are about to stop. Other callers count them as stopped until it expires.
type Lease struct {
	ID        string   `json:"id"`
	Holder    string   `json:"holder"`
	Reason    string   `json:"reason,omitempty"`
	Instances []string `json:"instances,omitempty"`
	// Partition is "RING/NUMBER" for the lease of a drain.
	Partition string `json:"partition,omitempty"`
	// Job is "drain-instance", "undo-drain" or "rebalance" for the lease of such a job. It is "change" for the moment
	// in which a caller checks and writes a change of a ring.
	Job     string    `json:"job,omitempty"`
	Expires time.Time `json:"expires"`
}
