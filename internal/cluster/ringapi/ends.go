package ringapi

// Arrivals compares the latest writes that have arrived at one distributor with the writes that it has let in.
type Arrivals struct {
	Total int `json:"total"`
	// Refused counts every refusal that neither [Admission] nor [Traffic] describes, such as a missing token. It is zero
	// unless the refusals keep coming, because an occasional stranger says nothing about the cluster.
	Refused int `json:"refused,omitempty"`
	// Reason describes the most frequent refusal, and names the setting if that is known. It has no text from a sender.
	Reason string `json:"reason,omitempty"`
}

// Work is a kind of background work on the bucket. No request fails when such work stops.
type Work string

// The kinds of work.
const (
	// WorkUploads copies acknowledged data to the bucket.
	WorkUploads Work = "uploads"
	// WorkListing finds the new blocks in the bucket for queries.
	WorkListing Work = "listing"
	// WorkMerges merges small blocks into larger ones.
	WorkMerges Work = "merges"
	// WorkRetention deletes expired blocks.
	WorkRetention Work = "retention"
)

// AllWork returns the kinds of work, the most urgent first.
func AllWork() []Work { return []Work{WorkUploads, WorkListing, WorkMerges, WorkRetention} }

// Finding returns the ID of the finding that ringctl doctor reports when the work has stalled.
func (w Work) Finding() string { return string(w) + "-stalled" }

// Progress reports whether one kind of work advances in a process.
type Progress struct {
	Work Work `json:"work"`
	// Stalled is the evidence that the work does not advance; "" if it does.
	Stalled string `json:"stalled,omitempty"`
}
