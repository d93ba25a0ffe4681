package model

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// UploadState is the progress of an [Upload].
type UploadState string

// The states of an upload. It starts as pending.
const (
	UploadPending UploadState = "pending"
	// UploadConfirmed was seen to succeed, for the data and for its index.
	UploadConfirmed UploadState = "confirmed"
	// UploadUnconfirmed has failed, or can no longer be seen. The caller has halted its stops for that reason.
	UploadUnconfirmed UploadState = "unconfirmed"
)

// UploadEvidence names the sign that confirms an [Upload].
type UploadEvidence string

// The signs, from the best one to none. The first two come before the signal, so a failure leaves the disk intact.
const (
	// EvidenceDrain is a drained instance that shows that it has nothing left to upload.
	EvidenceDrain UploadEvidence = "drain"
	// EvidenceShutdown is a process that has left its ring on request, keeps running, and shows a complete upload.
	EvidenceShutdown UploadEvidence = "shutdown"
	// EvidenceExitCode is the exit code 0 of a product that exits otherwise after a failed upload.
	EvidenceExitCode UploadEvidence = "exit-code"
	// EvidenceNone cannot confirm anything. One batch of instances stops, and a user then decides whether the next may.
	EvidenceNone UploadEvidence = "none"
)

// Upload follows the upload of an instance whose stop destroys its copy of the recent data. The next copy may go only
// when this upload is confirmed, because having noticed no failure proves nothing.
type Upload struct {
	State    UploadState    `json:"state"`
	Evidence UploadEvidence `json:"evidence"`
	// Reason says why it has no evidence, or why it is unconfirmed.
	Reason string `json:"reason,omitempty"`
	// With [EvidenceShutdown], Goal counts the product's goals that have begun, and Target is the value that the counter
	// of the latest one has to reach. Failures is the sum of the counters of failures before the shutdown.
	Goal     int     `json:"goal,omitempty"`
	Target   float64 `json:"target,omitempty"`
	Failures float64 `json:"failures,omitempty"`
	// With [EvidenceExitCode], the exit is looked for after Bookmark, which was taken at Bookmarked.
	Bookmark   PodBookmark `json:"bookmark,omitzero"`
	Bookmarked time.Time   `json:"bookmarked,omitzero"`
}

// PodBookmark is a place in the history of a pod at which its process ran.
type PodBookmark struct {
	Pod string `json:"pod"`
	UID string `json:"uid"`
	// Version is a resource version of Kubernetes. Restarts tells the process from later ones in the same pod.
	Version  string `json:"version"`
	Restarts int    `json:"restarts,omitempty"`
}

// planUpload chooses the best evidence that a product offers for a stop. pod may be nil.
func planUpload(h *Handover, exit *product.Exit, pod *Pod) Upload {
	described := product.Named(h.Product)
	drainsPartition := h.Final && h.Partitions != "" && !described.Native
	drained := h.BecomesReadOnly() || drainsPartition
	// A process that has shut down is not ready, so a liveness probe restarts it. That rules out a long wait for its
	// index, and is not worth the risk if the process uploads at its signal anyway.
	probed := pod != nil && pod.Lifecycle != nil && pod.Lifecycle.Liveness > 0
	interrupted := probed && (exit.Evidence.Period > 0 || !h.Flush)
	upload := Upload{State: UploadPending}
	switch {
	case drained && (described.Native || len(exit.Evidence.Idle) > 0):
		upload.Evidence = EvidenceDrain
	case exit.Shutdown != "" && !interrupted:
		upload.Evidence = EvidenceShutdown
	case exit.Evidence.ExitCode:
		upload.Evidence = EvidenceExitCode
	case exit.Shutdown != "":
		return WithoutEvidence("its liveness probe on /ready would restart it before it can show its upload")
	default:
		return WithoutEvidence(described.Title + " does not show whether an upload at shutdown has succeeded")
	}
	if exit.Evidence.ExitCode && pod != nil {
		upload.Bookmark = pod.Bookmark
	}
	return upload
}

// WithoutEvidence returns an upload that nothing can confirm.
func WithoutEvidence(reason string) Upload {
	return Upload{State: UploadPending, Evidence: EvidenceNone, Reason: reason}
}

// UnconfirmedText explains what an upload that is not confirmed means for further stops.
func UnconfirmedText(subject, reason string) string {
	return "the upload of " + subject + " is not confirmed (" + reason + "), so the other replicas may have the last " +
		"copies of its recent data"
}
