package bucket

import (
	"errors"
	"time"
)

// Hedging configures when tempod sends a slow read again. The backends only carry these settings.
type Hedging struct {
	// HedgeAt is the wait before a read is sent again; unset, it follows the latency of the store, and 0s disables hedging.
	HedgeAt *time.Duration `yaml:"hedge_requests_at,omitempty"`
	// HedgeUpTo is the most requests in flight for one read; 0: 2 with hedge_requests_at, otherwise 4.
	HedgeUpTo int `yaml:"hedge_requests_up_to"`
}

// maxHedgeUpTo bounds the memory of a read: each request has a buffer.
const maxHedgeUpTo = 100

// Validate checks the settings.
func (h Hedging) Validate() error {
	if h.HedgeAt != nil && *h.HedgeAt < 0 || h.HedgeUpTo < 0 || h.HedgeUpTo > maxHedgeUpTo {
		return errors.New("hedge_requests_at must not be negative, and hedge_requests_up_to must be 0 to 100")
	}
	return nil
}
