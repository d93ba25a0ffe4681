// Package lease keeps lists of expiring leases.
//
// A list never judges a lease. A caller adds its own, receives all others in the same atomic step, and decides with
// them in mind. Of two concurrent callers, at least one therefore sees the other. [Apply] is that step, and [Table]
// the list of one tempod process.
package lease

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	// MaxDuration bounds a lease, so that a forgotten one ends.
	MaxDuration = 24 * time.Hour
	// maxLeases bounds the memory of a list. So many leases of the guard, one for each pod, fit into the 256 KiB of
	// annotations that a Kubernetes object may have.
	maxLeases = 800
)

// Apply returns the leases after a request, without those that have expired. It does not modify its argument.
func Apply(leases []ringapi.Lease, req ringapi.NodeRequest, now time.Time) ([]ringapi.Lease, error) {
	leases = slices.DeleteFunc(slices.Clone(leases), func(l ringapi.Lease) bool {
		return !l.Expires.After(now) || l.ID == req.Release || req.Grant != nil && l.ID == req.Grant.ID
	})
	switch {
	case req.Grant == nil:
		return leases, nil
	case req.Grant.ID == "" || req.Grant.Holder == "":
		return nil, errors.New("a lease needs an ID and a holder")
	case req.Seconds <= 0 || req.Seconds > MaxDuration.Seconds():
		return nil, fmt.Errorf("the duration of a lease must be positive and at most %s", MaxDuration)
	case len(leases) >= maxLeases:
		return nil, fmt.Errorf("there are %d leases already; release some", len(leases))
	}
	granted := *req.Grant
	granted.Expires = now.Add(time.Duration(req.Seconds * float64(time.Second))).UTC()
	return append(leases, granted), nil
}

// Table holds leases in memory. The zero value is empty. It is safe for concurrent use.
type Table struct {
	mu     sync.Mutex
	leases []ringapi.Lease // replaced, never modified
}

// Handle applies a [ringapi.NodeRequest] in JSON and returns all leases.
func (t *Table) Handle(request []byte, now time.Time) ([]ringapi.Lease, error) {
	var req ringapi.NodeRequest
	if err := json.Unmarshal(request, &req); err != nil {
		return nil, fmt.Errorf("invalid request: %w", err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	leases, err := Apply(t.leases, req, now)
	if err == nil {
		t.leases = leases
	}
	return leases, err
}

// List returns the leases that have not expired.
func (t *Table) List(now time.Time) []ringapi.Lease {
	t.mu.Lock()
	defer t.mu.Unlock()
	leases, _ := Apply(t.leases, ringapi.NodeRequest{}, now) // only a grant can fail
	return leases
}
