package ringapi

import "time"

// PathJournal is the path of the cluster's journal on a query-frontend. GET returns recordings in the format of ringctl
// history, which cover the time from the parameter since to until, both in Unix seconds. The header JournalMissing
// describes what could not be read.
const (
	PathJournal    = Prefix + "/journal"
	JournalMissing = "X-Journal-Missing"
)

// Operation is a change that an operator or a program has made to a ring.
type Operation struct {
	// Nonce is the same if the caller has told several processes of one change.
	Nonce string `json:"nonce"`
	// At is set by the process that records it.
	At     time.Time `json:"at,omitzero"`
	Action string    `json:"action"`
	Ring   string    `json:"ring,omitempty"`
	// IDs are the instances, partitions or owners.
	IDs []string `json:"ids,omitempty"`
	Act
}
