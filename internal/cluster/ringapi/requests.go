package ringapi

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Limits of requests.
const (
	// MaxReason is the longest reason in bytes.
	MaxReason = 500
	// MaxID is the longest instance or owner id in bytes.
	MaxID = 512
	// MaxRequest is the largest request body in bytes.
	MaxRequest = 64 << 10
)

// ForgetRequest removes one instance from an instance ring.
type ForgetRequest struct {
	Instance string `json:"instance"`
	// Reason is required and written to the audit log.
	Reason string `json:"reason"`
	// Force overrides the checks that refuse the change, as ringctl's --force does. It may give up spans.
	Force bool `json:"force,omitempty"`
	// Everywhere removes the process from all rings, and as an owner of partitions.
	Everywhere bool `json:"everywhere,omitempty"`
	// IfHeartbeat refuses with [CodeChanged] if the entry's heartbeat (Unix seconds) differs. Zero: no condition.
	IfHeartbeat int64 `json:"ifHeartbeat,omitempty"`
}

// PartitionRequest changes the state of a partition, its lock, or both in one write.
type PartitionRequest struct {
	// State is the new state: "ACTIVE" or "INACTIVE", also with the prefix "Partition". Empty: unchanged.
	State string `json:"state,omitempty"`
	// Lock is the new lock. Nil: unchanged.
	Lock *bool `json:"lock,omitempty"`
	// IfState refuses with [CodeChanged] if the state differs. Empty: no condition.
	IfState string `json:"ifState,omitempty"`
	Reason  string `json:"reason"`
	Force   bool   `json:"force,omitempty"`
}

// PartitionRemoveRequest deletes a partition, which must be INACTIVE and without owners.
type PartitionRemoveRequest struct {
	Reason string `json:"reason"`
	Force  bool   `json:"force,omitempty"`
}

// OwnerRemoveRequest removes an owner from its partition. Its instance must not run, and unless forced, it must not
// be in the instance ring.
type OwnerRemoveRequest struct {
	Owner  string `json:"owner"`
	Reason string `json:"reason"`
	Force  bool   `json:"force,omitempty"`
}

// Change is the response to a request that changes a ring. A warning names the nodes that do not have the change yet.
type Change struct {
	// Changed is false if the ring was already in the requested state.
	Changed bool `json:"changed"`
	// Hash is the view hash after the change.
	Hash string `json:"hash"`
	// Warnings describe consequences.
	Warnings []string `json:"warnings,omitempty"`
	Audit    Audit    `json:"audit"`
}

// ActionAcceptLoss is the action of every line in the audit log that gives up spans, whichever way it was asked for.
const ActionAcceptLoss = "accept-loss"

// Audit is one line of the audit log (JSON Lines).
type Audit struct {
	Time time.Time `json:"time"`
	// Actor identifies the credential: "token", or "cert:" and the certificate's common name.
	Actor string `json:"actor"`
	// Remote is the client address.
	Remote string `json:"remote,omitempty"`
	// Server is the instance id of the server.
	Server string `json:"server,omitempty"`
	// Action is "forget", "partition", "partition-remove", "owner-remove",
	// "prepare-partition-downscale", "prepare-downscale" or their "cancel-" forms; without a ring,
	// "delete-traces", "pin-trace" or "unpin-trace"; or [ActionAcceptLoss].
	Action  string `json:"action"`
	Ring    string `json:"ring"`
	Subject string `json:"subject"`
	Reason  string `json:"reason"`
	// Before and After describe the entry.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// Error is set if the change was refused or failed.
	Error string `json:"error,omitempty"`
}

// Validate returns an [Error] with [CodeInvalid] for an invalid request.
func (r ForgetRequest) Validate() error {
	if err := ValidateID("instance", r.Instance); err != nil {
		return err
	}
	return ValidateReason(r.Reason)
}

// Validate returns an [Error] with [CodeInvalid] for an invalid request.
func (r PartitionRequest) Validate() error {
	if r.State == "" && r.Lock == nil {
		return invalid("a state, a lock or both are required")
	}
	for _, s := range []string{r.State, r.IfState} {
		if _, ok := ParsePartitionState(s); s != "" && !ok {
			return invalid("unknown partition state %q; use ACTIVE, INACTIVE or PENDING", s)
		}
	}
	return ValidateReason(r.Reason)
}

// ParsePartitionState returns the short name of a state ("ACTIVE") for its short name or its name in the ring
// ("PartitionActive"), in any case.
func ParsePartitionState(s string) (string, bool) {
	short := strings.TrimPrefix(strings.ToUpper(s), "PARTITION")
	switch short {
	case "PENDING", "ACTIVE", "INACTIVE":
		return short, true
	}
	return "", false
}

// Validate returns an [Error] with [CodeInvalid] for an invalid request.
func (r PartitionRemoveRequest) Validate() error { return ValidateReason(r.Reason) }

// Validate returns an [Error] with [CodeInvalid] for an invalid request.
func (r OwnerRemoveRequest) Validate() error {
	if err := ValidateID("owner", r.Owner); err != nil {
		return err
	}
	return ValidateReason(r.Reason)
}

// ValidateReason returns an error for a missing, long or unprintable reason.
func ValidateReason(reason string) error {
	switch {
	case strings.TrimSpace(reason) == "":
		return invalid("a reason is required for the audit log")
	case len(reason) > MaxReason:
		return invalid("the reason has %d bytes; at most %d are allowed", len(reason), MaxReason)
	case !printable(reason):
		return invalid("the reason contains control characters or is not UTF-8")
	}
	return nil
}

// ValidateID returns an error for a missing, long or unprintable ID of an instance or owner.
func ValidateID(what, id string) error {
	switch {
	case id == "":
		return invalid("%s is empty", what)
	case len(id) > MaxID:
		return invalid("the %s has %d bytes; at most %d are allowed", what, len(id), MaxID)
	case !printable(id):
		return invalid("the %s contains control characters or is not UTF-8", what)
	}
	return nil
}

func printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}

func invalid(format string, args ...any) *Error {
	return &Error{Code: CodeInvalid, Message: fmt.Sprintf(format, args...)}
}
