package model

import (
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// What a process of tempod reports about itself, in [Process].Report.
type (
	// NodeReport describes a tempod process: the inputs of safety decisions that no ring contains.
	NodeReport = ringapi.Node
	// Absence is a [SpanHolder] with spans that queries cannot read from it.
	Absence = ringapi.Absence
	// SpanHolder is the record of a replica's disk.
	SpanHolder = ringapi.Holder
	// HolderState names the place of the spans of a [SpanHolder].
	HolderState = ringapi.HolderState
	// IngesterView describes how a process uses the ring of the ingesters.
	IngesterView = ringapi.IngesterView
	// IngesterStatus describes the spans of an ingester.
	IngesterStatus = ringapi.IngesterStatus
	// IngesterUpload is a recently uploaded block.
	IngesterUpload = ringapi.Upload
	// Phases holds the settings of a process that a running cluster changes in several rolling restarts.
	Phases = ringapi.Phases
	// Phase is the state of one such setting.
	Phase = ringapi.Phase
	// PlacementSettings has the settings by which a process places spans, apart from the rings.
	PlacementSettings = ringapi.Placement
	// Disk describes a file system of a process that is full, or will be soon.
	Disk = ringapi.Disk
	// Risk is a condition that a process has found, and that needs action although requests may still succeed.
	Risk = ringapi.Risk
	// WriteTraffic describes the latest requests of a distributor.
	WriteTraffic = ringapi.Traffic
	// Outcomes counts the latest requests of one kind.
	Outcomes = ringapi.Outcomes
	// Admission describes how the limits of tenants have treated the latest writes to one distributor.
	Admission = ringapi.Admission
	// Arrivals compares the latest writes that have arrived at one distributor with the writes that it has let in.
	Arrivals = ringapi.Arrivals
	// WorkProgress reports whether one kind of work advances in a process.
	WorkProgress = ringapi.Progress
	// Work is a kind of background work on the bucket.
	Work = ringapi.Work
	// SelfCheck is the result of the check that each distributor and query-frontend repeats every few seconds.
	SelfCheck = ringapi.Check
	// CheckedRequests is a kind of request that clients send.
	CheckedRequests = ringapi.Requests
	// CheckState classifies the ability of a process to serve a request now.
	CheckState = ringapi.CheckState
)

// The values of [HolderState].
const (
	HolderHolds     = ringapi.HolderHolds
	HolderForgotten = ringapi.HolderForgotten
	HolderLost      = ringapi.HolderLost
	HolderUploaded  = ringapi.HolderUploaded
	HolderCopied    = ringapi.HolderCopied
	HolderEmpty     = ringapi.HolderEmpty
)

// The values of [SpanHolder].Ring.
const (
	HeldByIngesters  = ringapi.HeldByIngesters
	HeldByLiveStores = ringapi.HeldByLiveStores
	HeldByKafka      = ringapi.HeldByKafka
)

// The values of [Phases].TLS.
const (
	PhasePlain     = ringapi.Plain
	PhaseEncrypted = ringapi.Encrypted
)

// The values of [Risk].Kind.
const (
	RiskBackup         = ringapi.RiskBackup
	RiskCertificate    = ringapi.RiskCertificate
	RiskKafkaRetention = ringapi.RiskKafkaRetention
	RiskKafkaTopic     = ringapi.RiskKafkaTopic
	RiskRetention      = ringapi.RiskRetention
	RiskSharedBucket   = ringapi.RiskSharedBucket
)

// The values of [Work].
const (
	WorkUploads   = ringapi.WorkUploads
	WorkListing   = ringapi.WorkListing
	WorkMerges    = ringapi.WorkMerges
	WorkRetention = ringapi.WorkRetention
)

// The values of [CheckedRequests].
const (
	RequestsWrites  = ringapi.RequestsWrites
	RequestsQueries = ringapi.RequestsQueries
)

// The values of [CheckState].
const (
	CheckUnknown    = ringapi.CheckUnknown
	CheckPasses     = ringapi.CheckPasses
	CheckFails      = ringapi.CheckFails
	CheckFailsAlone = ringapi.CheckFailsAlone
)
