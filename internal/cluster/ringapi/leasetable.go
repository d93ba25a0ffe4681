package ringapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// This file keeps lists of expiring leases.
//
// A list never judges a lease. A caller adds its own, receives all others in the same atomic step, and decides with
// them in mind. Of two concurrent callers, at least one therefore sees the other. [ApplyToLeases] is that step, and
// [LeaseTable] the list of one tempod process.

const (
	// MaxLeaseDuration bounds a lease, so that a forgotten one ends.
	MaxLeaseDuration = 24 * time.Hour
	// maxLeases bounds the memory of a list. So many leases of the guard, one for each pod, fit into the 256 KiB of
	// annotations that a Kubernetes object may have.
	maxLeases = 800
)

// ApplyToLeases returns the leases after a request, without those that have expired. It does not modify its argument.
func ApplyToLeases(leases []Lease, req NodeRequest, now time.Time) ([]Lease, error) {
	leases = slices.DeleteFunc(slices.Clone(leases), func(l Lease) bool {
		return !l.Expires.After(now) || l.ID == req.Release || req.Grant != nil && l.ID == req.Grant.ID
	})
	switch {
	case req.Grant == nil:
		return leases, nil
	case req.Grant.ID == "" || req.Grant.Holder == "":
		return nil, errors.New("a lease needs an ID and a holder")
	case req.Seconds <= 0 || req.Seconds > MaxLeaseDuration.Seconds():
		return nil, fmt.Errorf("the duration of a lease must be positive and at most %s", MaxLeaseDuration)
	case len(leases) >= maxLeases:
		return nil, fmt.Errorf("there are %d leases already; release some", len(leases))
	}
	granted := *req.Grant
	granted.Expires = now.Add(time.Duration(req.Seconds * float64(time.Second))).UTC()
	return append(leases, granted), nil
}

// LeaseTable holds leases in memory. The zero value is empty. It is safe for concurrent use.
type LeaseTable struct {
	mu     sync.Mutex
	leases []Lease // replaced, never modified
}

// Handle applies a [NodeRequest] in JSON and returns all leases.
func (t *LeaseTable) Handle(request []byte, now time.Time) ([]Lease, error) {
	var req NodeRequest
	if err := json.Unmarshal(request, &req); err != nil {
		return nil, fmt.Errorf("invalid request: %w", err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	leases, err := ApplyToLeases(t.leases, req, now)
	if err == nil {
		t.leases = leases
	}
	return leases, err
}

// List returns the leases that have not expired.
func (t *LeaseTable) List(now time.Time) []Lease {
	t.mu.Lock()
	defer t.mu.Unlock()
	leases, _ := ApplyToLeases(t.leases, NodeRequest{}, now) // only a grant can fail
	return leases
}
