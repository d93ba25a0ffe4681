package guard

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// Kubernetes evicts a pod only if all webhooks and its disruption budget agree. If one of them prefers a pod of another
// zone, and each renewed its yes at every retry, no pod would ever go. So a yes that is not used is not renewed while
// another pod waits.
//
// The lease of that yes is never released early, because an eviction that has passed the guard may still be carried
// out. It expires, and a second lease without instances makes the pod wait a little longer than that, so that the other
// pod asks first. Both leases are in the store, so all replicas of the guard decide alike.

const (
	// renewBelow is the remaining time of a lease below which a repeated yes needs a new one. It exceeds the time that
	// the API server allows a request.
	renewBelow = 70 * time.Second
	// othersTurn is the time after the expiry in which other pods go first. An older refusal means that none waits.
	othersTurn = 30 * time.Second

	yieldReason = "an eviction was allowed and did not happen"
)

// repeated settles a request for a pod that has had a yes before. settled is false if it needs a new lease.
func (g *Guard) repeated(ctx context.Context, r *rings, pod kube.PodState, yes Decision) (d Decision, settled bool) {
	yields := Decision{Cause: Unsafe, Text: "its eviction was allowed, but another webhook or a PDB has " +
		"refused it; other pods may go first for a minute or two"}
	var left time.Duration
	for _, l := range r.views[0].Probes().Leases {
		switch {
		case l.Holder != g.holder(pod):
		case l.Reason == yieldReason:
			return yields, true
		default:
			left = max(left, time.Until(l.Expires))
		}
	}
	if left >= renewBelow {
		return yes, true
	}
	if left <= 0 || !othersWait(r.views[0], pod) {
		return Decision{}, false
	}
	_, _, err := r.client.TakeLease(ctx, r.views, nil,
		client.LeaseRequest{Holder: g.holder(pod), Reason: yieldReason, Duration: left + othersTurn})
	if err != nil {
		return undecided(err), true
	}
	return yields, true
}

// othersWait reports whether the guard has just refused another pod.
func othersWait(v *model.Snapshot, pod kube.PodState) bool {
	refusal := v.LastRefusal()
	if refusal == nil || !refusal.Enforced {
		return false
	}
	return refusal.Pod != pod.Name && v.At.Sub(refusal.At) < othersTurn
}
