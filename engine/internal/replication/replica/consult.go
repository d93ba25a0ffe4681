package replica

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// surveyTimeout leaves a coordinator the time to give up on a member in a running survey and in the caller's.
const surveyTimeout = 2*digestTimeout + 2*period

// consult asks a coordinator for a survey: of one tenant for a query, or of all tenants ("") and at most maxAge old.
// It returns nil if exchanges are the better way.
func (r *Reconciler) consult(ctx context.Context, tenantID string, maxAge time.Duration) (*findings, error) {
	req, known, coordinators := r.planSurvey(tenantID)
	if req == nil {
		return nil, nil
	}
	req.Role = r.cfg.Role
	req.Tenant = tenantID
	req.MaxAge = int64(maxAge)
	req.Ticket = peer.TicketOf(ctx)
	sent := r.cfg.Now()
	response, err := r.askInTurn(ctx, coordinators, req)
	if tenantID == "" {
		r.calm.Store(response.GetCalm())
	}
	if err != nil {
		return nil, fmt.Errorf("the replicas could not be compared: %w", err)
	}
	f := decide(r, func(c *core, _ time.Time) *findings { return c.noteSurvey(response, known, sent) })
	if self := f.members[r.cfg.ID]; self != nil && self.GetStarted() != r.digests.started {
		return nil, nil // the survey has compared the last process, whose disk may be lost
	}
	return f, nil
}

// planSurvey returns a request, the roster that it names, and the coordinators that come before this replica. All
// replicas put them in the same order, so that they usually ask the same one.
//
// In a calm ring each tenant has an order of its own, which spreads the surveys of queries. Otherwise all tenants use
// the first coordinator, because only its surveys of every second show which replicas a query should do without.
func (r *Reconciler) planSurvey(tenantID string) (req *peerpb.SurveyRequest, known roster, coordinators []*conn) {
	now := r.lock()
	defer r.mu.Unlock()
	conns := r.connect(now)
	order := func(rank uint64) uint64 { return rank }
	if tenantID != "" && r.calm.Load() {
		order = func(rank uint64) uint64 { return hashOf(rank, rankOf(tenantID)) }
	}
	ownRank := order(rankOf(r.cfg.ID))
	links := make([]*link, 0, len(conns))
	for _, to := range conns {
		if to.failed.Load() {
			continue
		}
		links = append(links, to.link)
		if order(to.rank) < ownRank && to.link.canCoordinate() && !to.suspect.Load() {
			coordinators = append(coordinators, to)
		}
	}
	slices.SortFunc(coordinators, func(a, b *conn) int { return cmp.Compare(order(a.rank), order(b.rank)) })
	return r.core.surveyRequest(links, now), r.core.roster, withoutSlowFirst(coordinators, slowLimit(conns))
}

// withoutSlowFirst leaves out the first coordinator if it is slow, unless the second one is slow too. A replica seldom
// calls any but its coordinator, so in an overload of the whole ring each coordinator in turn seems to be the only slow
// replica. Going on to further ones would multiply the surveys.
func withoutSlowFirst(coordinators []*conn, limit time.Duration) []*conn {
	isSlow := func(n int) bool { return n < len(coordinators) && coordinators[n].isSlowerThan(limit) }
	if isSlow(0) && !isSlow(1) {
		return coordinators[1:]
	}
	return coordinators
}

// rankOf orders the coordinators. A hash mixes the zones, so that the loss of one does not take all of the first.
func rankOf(id string) uint64 { return xxhash.Sum64String(id) }

// askInTurn returns the response of the first coordinator that gives one. This replica is the last coordinator.
func (r *Reconciler) askInTurn(
	ctx context.Context, coordinators []*conn, req *peerpb.SurveyRequest,
) (*peerpb.SurveyResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*surveyTimeout+digestTimeout)
	defer cancel()
	for _, to := range coordinators {
		if to.suspect.Load() { // as found while an earlier one was asked
			continue
		}
		response, err := r.ask(ctx, to, req)
		if err == nil || ctx.Err() != nil {
			return response, err
		}
	}
	return r.Survey(ctx, req)
}

// ask calls one coordinator. For a query it gives up as soon as the coordinator seems to hang.
func (r *Reconciler) ask(ctx context.Context, to *conn, req *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if req.GetTenant() != "" {
		watch := time.AfterFunc(pingAfter, func() {
			if r.seemsToHang(ctx, to) {
				cancel()
			}
		})
		defer watch.Stop()
	}
	began := time.Now()
	response, err := call(ctx, to, surveyTimeout, r.peers.Survey, req)
	if err == nil {
		to.noteLatency(time.Since(began) - time.Duration(response.GetTook()))
	}
	return response, err
}
