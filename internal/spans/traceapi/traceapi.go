// Package traceapi contains the requests and responses with which ringctl deletes and pins the traces of tempod.
// The header X-Scope-OrgID selects the tenant. Errors are those of package ringapi.
package traceapi

import "time"

// The paths. GET lists; POST to Deletions deletes; PUT and DELETE of Pins + "/" + a trace id pin and unpin.
const (
	Prefix    = "/api/admin/"
	Deletions = Prefix + "deletions"
	Pins      = Prefix + "pins"
	Losses    = Prefix + "losses" // of all tenants; DELETE of Losses + "/" + an instance accepts its losses

	StoredTimes = Prefix + "stored"
)

// Stored describes where a search finds the traces of a tenant.
type Stored struct {
	// Ranges cover the times of all spans in blocks and on replicas. They ascend.
	Ranges []Range `json:"ranges"`
	// Missing names the replicas whose spans Ranges may lack, each with the reason.
	Missing []string `json:"missing,omitempty"`
	Pins    int      `json:"pins"`
	// MaxSearch is the longest range of one search in seconds, 0 for no limit.
	MaxSearch int64 `json:"max_search_seconds"`
}

// Range is a range of time in Unix seconds.
type Range struct {
	Start int64 `json:"start"`
	End   int64 `json:"end"`
}

// MaxTraces bounds the traces of one request.
const MaxTraces = 100_000

// DeleteRequest deletes traces.
type DeleteRequest struct {
	TraceIDs []string `json:"trace_ids"`
	Reason   string   `json:"reason"`
	DryRun   bool     `json:"dry_run,omitempty"` // only count the traces
}

// DeleteResponse is the result of a [DeleteRequest].
type DeleteResponse struct {
	Deletion string `json:"deletion,omitempty"` // its id; empty for a dry run
	Traces   int    `json:"traces"`             // different ids in the request
	// Count is set for a dry run.
	Count *Count `json:"count,omitempty"`
}

// Count counts the traces of a request that exist.
type Count struct {
	Stored  int      `json:"stored"`
	Pinned  int      `json:"pinned"`            // of the stored ones
	Missing []string `json:"missing,omitempty"` // data that could not be searched
}

// DeletionList lists the deletions of a tenant that have not expired.
type DeletionList struct {
	Deletions []Deletion `json:"deletions"`
	// PendingBlocks counts the blocks in the bucket that have a deleted trace or cannot be read.
	PendingBlocks int `json:"pending_blocks"`
	// HeldBy names the replicas that have a deleted trace, or that cannot be asked, each with the reason.
	HeldBy []string `json:"held_by,omitempty"`
}

// The states of a deletion. Queries leave out its traces in all of them.
const (
	StateWaiting   = "waiting"   // no backend worker has examined the blocks yet
	StateRewriting = "rewriting" // the tenant has pending blocks
	StateHeld      = "held"      // the bucket is clean, but a replica may still have its traces
	StateRemoved   = "removed"   // neither the bucket nor any replica has its traces
)

// Deletion is an entry of a [DeletionList].
type Deletion struct {
	ID     string    `json:"id"`
	Time   time.Time `json:"time"`
	Actor  string    `json:"actor"`
	Reason string    `json:"reason"`
	Traces int       `json:"traces"`
	State  string    `json:"state"`
}

// PinRequest pins or unpins a trace.
type PinRequest struct {
	Reason string `json:"reason,omitempty"`
}

// PinList lists the pins of a tenant.
type PinList struct {
	Pins []Pin `json:"pins"`
}

// Pin is a trace that outlives the retention.
type Pin struct {
	TraceID string    `json:"trace_id"`
	Time    time.Time `json:"time"`
	Actor   string    `json:"actor"`
	Reason  string    `json:"reason"`
}

// LossList lists the losses that no operator has accepted.
type LossList struct {
	Losses []Loss `json:"losses"`
	// Missing names the replicas that cannot be asked, each with the reason.
	Missing []string `json:"missing,omitempty"`
}

// Loss describes acknowledged spans that no replica has, because a disk is damaged or gone.
type Loss struct {
	Instance string `json:"instance"`
	Ring     string `json:"ring"`
	// From and To bound the timestamps of the spans. Results for that time are refused or marked as partial.
	// For records that Kafka has lost, they bound the time of their writing, and the results for all times are marked.
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Bytes int64     `json:"bytes"` // that were damaged
	// State is [LossAbsent] or [LossGivenUp]. It is empty for a damaged disk.
	State string `json:"state,omitempty"`
}

// The states of a [Loss].
const (
	// LossAbsent means that the disk is in no ring. The spans are back if the disk returns.
	LossAbsent = "absent"
	// LossGivenUp means that an operator has forgotten the disk, so results lack the spans without a mark.
	LossGivenUp = "given-up"
)

// AcceptRequest accepts the losses of an instance.
type AcceptRequest struct {
	Reason string `json:"reason"`
}
