package bucketio

import (
	"slices"
	"sync"
	"time"
)

const (
	// initialLatency is assumed until the store has responded.
	initialLatency = 150 * time.Millisecond
	// minHedgeDelay keeps the scheduling of goroutines from causing hedges on a fast store.
	minHedgeDelay = 20 * time.Millisecond
	// Each response earns hedgeShare of a hedge, up to maxHedgeCredit. This bounds the extra
	// load on a store that is slow for every request.
	hedgeShare     = 0.1
	maxHedgeCredit = 64
	// queuedResponses is the number of slow responses in a row that are taken for a queue.
	queuedResponses = 3
)

// hedges decides when a request is sent a second time.
type hedges struct {
	fixed time.Duration // 0: the delay follows p90

	mu      sync.Mutex
	recent  [128]time.Duration // times to the first byte; a ring
	samples int                // ever observed
	p90     time.Duration      // of recent
	credit  float64
}

func newHedges(fixed time.Duration) *hedges {
	return &hedges{fixed: fixed, p90: initialLatency, credit: maxHedgeCredit}
}

// observe records the time to the first byte of a response.
func (h *hedges) observe(latency time.Duration) {
	const sortEvery = 8
	h.mu.Lock()
	defer h.mu.Unlock()
	h.credit = min(h.credit+hedgeShare, maxHedgeCredit)
	h.recent[h.samples%len(h.recent)] = latency
	if h.samples++; h.samples%sortEvery == 0 {
		all := h.recent
		sorted := all[:min(h.samples, len(all))]
		slices.Sort(sorted)
		h.p90 = sorted[(len(sorted)-1)*9/10]
	}
}

// latency returns the time within which the store usually responds.
func (h *hedges) latency() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.p90
}

// delay returns the silence after which a request is hedged.
func (h *hedges) delay() time.Duration {
	if h.fixed > 0 {
		return h.fixed
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	// If the last responses were all slow, requests are queueing, here or at the store. More of them would make that
	// worse, and the percentile follows too slowly for one burst.
	queued := maxSilence
	for back := 1; back <= queuedResponses; back++ {
		queued = min(queued, h.recent[(h.samples+len(h.recent)-back)%len(h.recent)])
	}
	if queued > h.p90 {
		return max(2*queued, minHedgeDelay)
	}
	return max(h.p90*5/4, minHedgeDelay)
}

// take reports whether a hedge may be sent. A configured delay always applies.
func (h *hedges) take() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.credit < 1 {
		return h.fixed > 0
	}
	h.credit--
	return true
}
