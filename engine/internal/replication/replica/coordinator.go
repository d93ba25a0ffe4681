package replica

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

// coordinator lets the callers of [Reconciler.Survey] share surveys. Any replica can be the coordinator, and several
// can be at once; that only costs more messages. Its times come from the monotonic clock.
type coordinator struct {
	mu    sync.Mutex
	lanes map[string]*lane // by tenant; "" is for all tenants
}

// lane runs the surveys of one tenant, one at a time.
type lane struct {
	begun   int           // counts the surveys
	running chan struct{} // is closed when the present survey ends; nil between surveys
	wanted  int64         // the earliest time that a waiting caller needs; 0 if none waits
	used    time.Time
	// tickets has the value of begun when each ticket first came. Any later survey began after the ticket's query.
	tickets map[uint64]int

	last       *survey
	lastNumber int
	lastBegan  time.Time
}

// maxTickets bounds the memory of a lane. A caller whose ticket was forgotten waits for one more survey.
const maxTickets = 1024

// Survey tells another replica which replicas it must compare itself with.
func (r *Reconciler) Survey(ctx context.Context, req *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	arrived := time.Now()
	s, began, err := r.coordinator.share(ctx, req, func(since int64) *survey {
		return r.runSurvey(context.WithoutCancel(ctx), req.GetTenant(), since) // other callers wait for it too
	})
	if err != nil {
		return nil, err
	}
	out := s.response(req)
	out.Age = int64(max(arrived.Sub(began), 0))
	out.Took = int64(time.Since(arrived))
	return out, nil
}

// share returns a survey that is new enough for a request, and when it began. It calls run if there is none.
func (c *coordinator) share(
	ctx context.Context, req *peerpb.SurveyRequest, run func(since int64) *survey,
) (*survey, time.Time, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	arrived := time.Now()
	maxAge := time.Duration(req.GetMaxAge())
	l := c.lane(req.GetTenant(), arrived)
	before := l.begunBefore(req.GetTicket())
	for ctx.Err() == nil {
		isNew := l.lastNumber > before || (maxAge > 0 && arrived.Sub(l.lastBegan) < maxAge)
		if l.last != nil && isNew && l.last.since <= req.GetSince() {
			return l.last, l.lastBegan, nil
		}
		// The callers that are yet to come may have missed the last survey, so the next one reaches back further.
		since := req.GetSince() - int64(max(maxAge, exchangePeriod)+exchangePeriod)
		l.wanted = min(since, cmp.Or(l.wanted, since))
		if running := l.running; running != nil {
			c.unlocked(func() {
				select {
				case <-running:
				case <-ctx.Done():
				}
			})
			continue
		}
		c.runNext(l, run)
	}
	return nil, time.Time{}, ctx.Err()
}

// runNext runs a survey for the waiting callers of a lane. The caller holds mu.
func (c *coordinator) runNext(l *lane, run func(since int64) *survey) {
	since := l.wanted
	began := time.Now()
	l.begun++
	l.running = make(chan struct{})
	l.wanted = 0
	defer func() {
		close(l.running)
		l.running = nil
	}()
	var s *survey
	c.unlocked(func() { s = run(since) })
	l.last = s
	l.lastNumber = l.begun
	l.lastBegan = began
}

func (c *coordinator) unlocked(f func()) {
	c.mu.Unlock()
	defer c.mu.Lock()
	f()
}

func (c *coordinator) lane(tenantID string, now time.Time) *lane {
	l := c.lanes[tenantID]
	if l == nil {
		l = &lane{tickets: map[uint64]int{}}
		c.lanes[tenantID] = l
	}
	l.used = now
	return l
}

// begunBefore returns the number of surveys that may have begun before the query with a ticket.
func (l *lane) begunBefore(ticket uint64) int {
	if n, known := l.tickets[ticket]; known {
		return n
	}
	if len(l.tickets) == maxTickets {
		clear(l.tickets)
	}
	if ticket != 0 {
		l.tickets[ticket] = l.begun
	}
	return l.begun
}

// expire drops the lanes that have not been used lately, and reports whether this replica is still a coordinator.
func (c *coordinator) expire() (inUse bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.lanes, func(_ string, l *lane) bool { return time.Since(l.used) > 2*quietPeriod })
	return len(c.lanes) > 0
}

// maxNarrowings bounds how often a survey collects the sums by pair.
const maxNarrowings = 3

// runSurvey collects and compares the sums of all replicas, for one tenant or for all ("").
func (r *Reconciler) runSurvey(ctx context.Context, tenantID string, since int64) *survey {
	r.m.surveys.Inc()
	forQuery := tenantID != ""
	leftOut := flightTime
	if forQuery {
		leftOut = 0
	}
	now := r.lock()
	conns := r.connect(now)
	r.mu.Unlock()
	limit := slowLimit(conns)
	asked := slices.DeleteFunc(slices.Clone(conns), func(to *conn) bool {
		return to.failed.Load() || (forQuery && to.isSlowerThan(limit))
	})
	members := r.collect(ctx, asked, &peerpb.SumsRequest{Role: r.cfg.Role, Tenant: tenantID, Since: since})
	// A member that still looks for its moves cannot vouch for anything. As a member, it would differ from all others.
	maps.DeleteFunc(members, func(_ string, m *peerpb.SumsResponse) bool { return m.GetFrom() > m.GetNow() })
	var silent []string
	for _, to := range conns {
		if members[to.link.id] == nil {
			silent = append(silent, to.link.id)
		}
	}
	if members[r.cfg.ID] == nil {
		silent = append(silent, r.cfg.ID)
	}
	maps.DeleteFunc(members, func(_ string, m *peerpb.SumsResponse) bool {
		return now.Sub(time.Unix(0, m.GetNow())).Abs() > maxSkew
	})
	s := newSurvey(since, leftOut, members, silent)
	for round := 1; len(s.open) > 0; round++ {
		asked = slices.DeleteFunc(asked, func(to *conn) bool { return s.members[to.link.id] == nil })
		req := &peerpb.SumsRequest{Role: r.cfg.Role, Tenant: tenantID, Since: since, Periods: s.open}
		s.narrow(r.collect(ctx, asked, req))
		pause := s.pause(r.cfg.Now())
		if !forQuery || pause == 0 || round == maxNarrowings {
			break
		}
		time.Sleep(pause)
	}
	s.calm = len(s.silent) == 0 && !slices.ContainsFunc(conns, func(to *conn) bool { return to.isSlowerThan(limit) })
	s.finish()
	return s
}

// collect returns the sums of this replica and of the others that respond, by their IDs. The survey of a query does not
// wait for a member that takes much longer than most.
func (r *Reconciler) collect(
	ctx context.Context, conns []*conn, req *peerpb.SumsRequest,
) map[string]*peerpb.SumsResponse {
	type result struct {
		from *conn
		sums *peerpb.SumsResponse // nil after an error, which makes the member silent
	}
	began := time.Now()
	results := make(chan result, len(conns))
	pending := map[*conn]bool{}
	for _, to := range conns {
		pending[to] = true
		go func() {
			ctx, cancel := r.detach(ctx, 2*digestTimeout) // the call tells whether a member that was left out has failed
			defer cancel()
			sums, _ := timedCall(ctx, to, r.peers.Sums, req)
			results <- result{to, sums}
		}()
	}
	out := make(map[string]*peerpb.SumsResponse, len(conns)+1)
	if sums, err := r.Sums(ctx, req); err == nil {
		out[r.cfg.ID] = sums
	}
	var overdue <-chan time.Time
	for len(pending) > 0 {
		if overdue == nil && req.GetTenant() != "" && 2*len(pending) <= len(conns) {
			took := time.Since(began)
			overdue = time.After(max(slowFrom, slowFactor*took) - took)
		}
		select {
		case x := <-results:
			if delete(pending, x.from); x.sums != nil {
				out[x.sums.GetMember().GetId()] = x.sums
			}
		case <-overdue:
			for to := range pending {
				to.suspect.Store(true)
			}
			return out
		}
	}
	return out
}
