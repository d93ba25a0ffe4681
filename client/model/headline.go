package model

import (
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Service is the state of one kind of request.
type Service string

// The states of requests, the best first.
const (
	// Working means that all parts that the requests pass serve them, and that the check of a process confirms it.
	Working Service = "work"
	// Unconfirmed means that nothing speaks against that, but that no process has such a check, or that a part could
	// not be asked.
	Unconfirmed Service = "unconfirmed"
	// Unserved means that the cluster is set up without a process that takes them.
	Unserved Service = "unserved"
	// MayFail means that they depend on something whose state is unknown.
	MayFail Service = "may-fail"
	// Failing means that some or all of them fail.
	Failing Service = "fail"
)

func (s Service) worse(other Service) Service {
	order := []Service{Working, Unconfirmed, Unserved, MayFail, Failing}
	return order[max(slices.Index(order, s), slices.Index(order, other))]
}

// threatened reports whether the requests fail or may fail.
func (s Service) threatened() bool { return s == Failing || s == MayFail }

// Headline is the state of a cluster as its clients see it.
type Headline struct {
	Verdict Verdict `json:"verdict"`
	// Text says the rest in one sentence. It fits into two lines of 80 columns beside the verdict, and has no counts of
	// requests and no ages, so that every command and page shows the same text.
	Text    string  `json:"text"`
	Writes  Service `json:"writes"`
	Queries Service `json:"queries"`
	// Causes are the things that have failed. Without any, Problem is the reason for another verdict than OK.
	Causes  []Cause `json:"causes,omitempty"`
	Problem string  `json:"problem,omitempty"`
	// NoMargin are the components of which can-stop refuses some process.
	NoMargin []string `json:"noMargin,omitempty"`
	// LimitedTenants counts the tenants of which limits refuse writes.
	LimitedTenants int `json:"limitedTenants,omitempty"`
	// Refused is the severity of [Probes.RefusedWrites]; "" without such refusals.
	Refused Verdict `json:"refused,omitempty"`
	// Stalls is the background work that does not advance, and UnknownWork the work about which nothing is known.
	Stalls      []Stall        `json:"stalls,omitempty"`
	UnknownWork []ringapi.Work `json:"unknownWork,omitempty"`
	// Unseen are the components that could not be asked.
	Unseen []string `json:"unseen,omitempty"`
	// Components are those without a ring.
	Components []Component `json:"components,omitempty"`

	// exhausted are those of NoMargin that have lost processes; lacking those of which none serves. parts counts all.
	exhausted, lacking []string
	parts              int
	blocked            bool // see [Probes.LimitedTenants]
	// limited has the leeway of each component in NoMargin of which only some processes may stop. isHeld is true if
	// stops are refused for a reason outside of all components, and isDoubtful if for one that the text does not name.
	limited                         map[string]*Leeway
	isHeld, isDoubtful, noneMayStop bool
	// sound are the requests of which all parts were seen to serve, whether or not a check confirms it.
	sound product.Requests
}

// HeadlineOf returns the headline of a cluster from one or more of its views. It is the only function that decides
// whether writes and queries work. Further views change it only if they show that the first lags, or a split.
func HeadlineOf(views ...*Snapshot) Headline {
	if len(views) == 0 {
		return Headline{Verdict: Unknown, Writes: MayFail, Queries: MayFail, Text: "no node can be reached"}
	}
	if recorded := views[0].headline; recorded != nil && len(views) == 1 {
		return *recorded
	}
	s := Representative(views)
	h := Headline{Verdict: s.Verdict, Writes: Working, Queries: Working, Causes: s.causes(), Components: s.Components,
		limited: map[string]*Leeway{}}
	for i := range s.Rings {
		h.addRing(s, &s.Rings[i])
	}
	for i := range s.PartitionRings {
		h.addPartitions(s, &s.PartitionRings[i])
	}
	for i := range s.Components {
		h.addComponent(s, &s.Components[i])
	}
	h.noneMayStop = len(h.NoMargin) == h.parts && !slices.ContainsFunc(s.Rings, func(r Ring) bool {
		return len(s.Leeway(&r).MayStop) > 0 // it may be in a ring that no request needs
	})
	h.addCluster(s)
	h.addTraffic(s)
	h.addLimits(s)
	h.addEnds(s)
	slices.Sort(h.NoMargin)
	slices.Sort(h.exhausted)
	if len(views) > 1 && len(Islands(views)) > 1 {
		h.Verdict = Critical
		h.Causes = []Cause{{Scope: OfCluster, Trouble: CutOff}}
		h.set(product.Writes|product.Queries, MayFail)
	} else if len(h.Causes) == 0 || s.MissingRings() != "" {
		h.Causes = nil
		h.Problem = s.Problem
	}
	h.requireChecks(s)
	h.Text = h.sentence()
	return h
}

// Raise makes a headline as severe as a finding of the doctor, and reports whether that has changed it. The doctor
// knows more than status, because it also asks the brokers, measures the load and judges settings. A CRITICAL finding
// also changes the text, which would otherwise say only that requests work.
func (h *Headline) Raise(severity Verdict, cause string) bool {
	if severity.Rank() <= h.Verdict.Rank() {
		return false
	}
	h.Verdict = severity
	if severity == Critical {
		h.Text = cause + "; otherwise " + h.Text
	}
	return true
}

// set makes the state of some requests worse.
func (h *Headline) set(requests product.Requests, to Service) {
	if requests&product.Writes != 0 {
		h.Writes = h.Writes.worse(to)
	}
	if requests&product.Queries != 0 {
		h.Queries = h.Queries.worse(to)
	}
}

// affect records that some requests depend on a part with a verdict.
func (h *Headline) affect(requests product.Requests, v Verdict) {
	switch v {
	case Critical:
		h.set(requests, Failing)
	case Unknown:
		h.set(requests, MayFail)
	case OK, Warning: // they work
	}
}

// addMargin records how many more processes of a component may fail.
func (h *Headline) addMargin(component string, margin int, degraded bool) {
	h.parts++
	if margin == 0 {
		h.NoMargin = including(h.NoMargin, component)
	}
	if margin == 0 && degraded {
		h.exhausted = including(h.exhausted, component)
	}
}

// addLeeway is addMargin for the processes of a ring whose quorums have a margin. can-stop has the last word.
func (h *Headline) addLeeway(s *Snapshot, r *Ring, margin int, degraded bool) {
	component := r.spec().Target()
	if margin < 0 || s.contents == nil {
		h.addMargin(component, margin, degraded)
		return
	}
	switch l := s.Leeway(r); {
	case len(l.Refused) == 0:
		h.addMargin(component, 1, degraded)
	case margin > 0 && l.isUnknown():
		h.parts = h.parts + 1
		h.isDoubtful = true
	case l.Objection.Ring != r.Name:
		h.parts = h.parts + 1
		h.isHeld = h.isHeld || l.Objection.Ring == ""
		h.isDoubtful = true // the part that has the reason may be one that no request needs
	default:
		h.addMargin(component, 0, degraded || len(s.absent(r)) > 0)
		if len(l.MayStop) > 0 {
			h.limited[component] = l
		}
	}
}

// requestsOf returns the requests that depend on a ring by itself. Those to the owners of partitions depend on the
// partitions instead.
func (s *Snapshot) requestsOf(r *Ring) product.Requests {
	owns := func(p PartitionRing) bool { return p.InstanceRing == r.Key && !p.Unused }
	if r.Unused || (r.Write == nil && slices.ContainsFunc(s.PartitionRings, owns)) {
		return 0
	}
	return r.spec().Requests()
}

func (h *Headline) addRing(s *Snapshot, r *Ring) {
	requests := s.requestsOf(r)
	affected := map[ReasonCode]product.Requests{
		ReasonNoInstance: requests, ReasonElected: requests, ReasonDeleted: requests,
		ReasonWriteQuorum: requests & product.Writes, ReasonReadQuorum: requests & product.Queries,
		ReasonRingUnread: product.Writes | product.Queries,
	}
	for _, reason := range r.Reasons {
		h.affect(affected[reason.Code], reason.Verdict)
	}
	if requests == 0 {
		return
	}
	if own := r.spec().Ingesters; own != nil && own.StallsQueries && slices.ContainsFunc(r.Instances,
		func(i Instance) bool { return i.mayHang && i.process == nil && r.looksHealthy(&i) }) {
		h.set(requests&product.Queries, MayFail)
	}
	serving := r.idsWhere(func(i *Instance) bool {
		return i.serves && (r.Kind != KindElected || slices.Contains(r.Elected, i.ID))
	})
	margin := len(serving) - 1
	if margin < 0 {
		h.lacking = append(h.lacking, r.spec().Target())
	}
	if r.Write != nil && requests&product.Writes != 0 {
		margin = min(margin, r.Write.Margin)
	}
	if r.Read != nil && requests&product.Queries != 0 {
		margin = min(margin, r.Read.Margin)
	}
	h.addLeeway(s, r, margin, r.degraded())
}

// degraded reports whether a ring lacks instances that it has, or has just had.
func (r *Ring) degraded() bool {
	return slices.ContainsFunc(r.Instances, func(i Instance) bool { return i.trouble(r) != "" }) ||
		(len(r.Tombstones) > 0 && r.Verdict != OK)
}

func (h *Headline) addPartitions(s *Snapshot, r *PartitionRing) {
	owners, known := s.Ring(r.InstanceRing)
	ownersTakeNoWrites := known && !owners.spec().TakesWrites
	if r.Unused || r.sharded || ownersTakeNoWrites {
		return
	}
	for _, reason := range r.Reasons {
		if reason.Code == ReasonNoActivePartition && reason.Verdict == Warning {
			h.affect(product.Writes, Unknown) // they wait for a new partition
		} else if reason.Code == ReasonNoActivePartition || reason.Code == ReasonDeleted {
			h.affect(product.Writes, reason.Verdict)
		}
	}
	var margins []int
	for i := range r.Partitions {
		p := &r.Partitions[i]
		if p.Code == ReasonPartitionWrites || (p.Code == ReasonUnowned && p.WritesNeed > 0) {
			h.affect(product.Writes, p.Verdict)
		}
		if p.Code != ReasonPartitionWrites || p.HealthyOwners < p.ReadsNeed {
			h.affect(product.Queries, p.Verdict)
		}
		if margin, needed := s.PartitionMargin(r, p); needed {
			margins = append(margins, margin)
		}
	}
	if known && len(margins) > 0 {
		h.addLeeway(s, owners, slices.Min(margins), owners.degraded() || r.Verdict != OK)
	}
}

func (h *Headline) addComponent(s *Snapshot, c *Component) {
	if c.Unseen {
		h.Unseen = append(h.Unseen, c.Name)
		h.set(c.spec.Serves, Unconfirmed)
		return
	}
	if c.HealthyCount == 0 {
		h.lacking = append(h.lacking, c.Name)
	}
	h.affect(c.spec.Serves, c.Verdict)
	margin := c.HealthyCount - 1
	for i := 0; i < len(c.Processes) && margin > 0; i++ {
		if _, ok := c.judgeStop([]string{c.Processes[i].ID}, s.Probes().Leases); !ok {
			h.isDoubtful = true
		}
	}
	h.addMargin(c.Name, margin, c.Verdict != OK)
}

// addCluster adds what concerns no single ring or component.
func (h *Headline) addCluster(s *Snapshot) {
	const all = product.Writes | product.Queries
	if slices.ContainsFunc(s.Reasons, func(r Reason) bool { return r.Code == ReasonSpansLost || r.Code == ReasonAbsent }) {
		h.set(product.Queries, Failing)
	}
	if _, isStale := s.Probes().StaleIndex(); isStale {
		h.set(product.Queries, Failing)
	}
	if s.MissingRings() != "" {
		h.affect(all, Unknown)
	}
	probes := s.Probes()
	if probes.Product() == "" || !slices.ContainsFunc(s.Rings, func(r Ring) bool { return r.spec().TakesWrites }) {
		h.set(all, Unconfirmed)
		return
	}
	for requests, entry := range map[product.Requests]string{product.Writes: "distributor", product.Queries: "querier"} {
		inRing := slices.ContainsFunc(s.Rings, func(r Ring) bool { return r.spec().Serves == requests })
		without := slices.ContainsFunc(s.Components, func(c Component) bool { return c.spec.Serves == requests })
		if !inRing && !without && len(probes.running(entry)) == 0 {
			h.set(requests, Unserved)
		}
	}
}

// requireChecks withholds "work" unless a process knows the result of its check. Only tempod has checks. Requests that
// were seen to succeed do not replace them, because the text would then change with each pause of the traffic. Failed
// checks are a part of the traffic.
func (h *Headline) requireChecks(s *Snapshot) {
	if h.Writes == Working {
		h.sound |= product.Writes
	}
	if h.Queries == Working {
		h.sound |= product.Queries
	}
	kinds := map[ringapi.Requests]product.Requests{
		ringapi.RequestsWrites: product.Writes, ringapi.RequestsQueries: product.Queries,
	}
	unchecked := product.Writes | product.Queries
	for _, p := range s.Probes().Processes {
		for i := 0; p.Report != nil && i < len(p.Report.Checks); i++ {
			if c := p.Report.Checks[i]; c.State != ringapi.CheckUnknown {
				unchecked &^= kinds[c.Requests]
			}
		}
	}
	h.set(unchecked, Unconfirmed)
}

// addTraffic adds the failures of real requests, which outrank all that rings and components claim. Where these claim
// that the requests work, no failed process explains it, so the process that reports the failures is a cause.
func (h *Headline) addTraffic(s *Snapshot) {
	var reported, unexplained product.Requests
	has := func(reasons []Reason, code ReasonCode) bool {
		return slices.ContainsFunc(reasons, func(r Reason) bool { return r.Code == code })
	}
	if has(s.Reasons, ReasonWritesFail) ||
		slices.ContainsFunc(s.Rings, func(r Ring) bool { return has(r.Reasons, ReasonWritesFail) }) {
		reported |= product.Writes
	}
	if has(s.Reasons, ReasonQueriesFail) {
		reported |= product.Queries
	}
	if !h.Writes.threatened() {
		unexplained |= product.Writes
	}
	if !h.Queries.threatened() {
		unexplained |= product.Queries
	}
	if slices.ContainsFunc(h.Causes, func(c Cause) bool { return c.Trouble == WrongClock && c.Name != ThisMachine }) {
		unexplained = 0 // the processes disagree about who is alive, which no single view shows
	}
	h.Causes = append(h.Causes, s.reportedErrors(reported&unexplained)...)
	h.set(reported, Failing)
}
