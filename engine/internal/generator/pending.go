package generator

import "slices"

// Each tenant remembers its last spans, and lets some wait for their counterpart. Its own limits allow about 80 MB for
// that, so a few dozen busy tenants would take gigabytes. All of them share [Config.MaxPendingBytes].

// Estimated memory of a span.
const (
	sizeSeen    = 2 * 16 // a fingerprint in a half-empty table, and one of the period before
	sizeWaiting = 120
)

// divideMemory sets how many spans a tenant may remember, and let wait, from its next tick on. Each purpose gets half.
func (g *Generator) divideMemory(instances []*instance) {
	if g.cfg.MaxPendingBytes == 0 {
		return
	}
	var seen, waiting []int64
	for _, i := range instances {
		i.mu.Lock()
		seen = append(seen, int64(i.seen.n))
		if i.graphs != nil {
			waiting = append(waiting, int64(i.graphs.Stats().Waiting))
		}
		i.mu.Unlock()
	}
	g.mostSeen.Store(fairLimit(seen, g.cfg.MaxPendingBytes/2/sizeSeen))
	g.mostWaiting.Store(fairLimit(waiting, g.cfg.MaxPendingBytes/2/sizeWaiting))
}

// fairLimit returns the highest limit for each size that keeps their sum within a total, and at least 1. So only the
// largest tenants lose anything. If the sum is lower, the largest may grow by the rest.
func fairLimit(sizes []int64, total int64) int64 {
	slices.Sort(sizes)
	for i, size := range sizes {
		left := int64(len(sizes) - i)
		if size > total/left || left == 1 {
			return max(total/left, 1)
		}
		total -= size
	}
	return max(total, 1)
}
