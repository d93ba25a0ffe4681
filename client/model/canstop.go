package model

import (
	"fmt"
	"maps"
	"slices"
)

// StopRequest names the instances that should stop together.
type StopRequest struct {
	// Ring limits the check to one ring; "" checks every ring with one of the instances.
	Ring string
	IDs  []string
	// Zones adds all instances of zones; it needs Ring.
	Zones []string
	// Max bounds how many instances may stop together; zero is no bound.
	Max int
	// Leases count in addition to those in the views. The lease with the ID OwnLease does not count.
	Leases   []Lease
	OwnLease string
	// Exclusive refuses instances that another caller is about to stop.
	Exclusive bool
	// Strict refuses a stop that has a limit, unless the product always has it.
	Strict bool
	// Uploads is that of a [Hypothesis].
	Uploads bool
	// MayNotReturn is true unless the caller knows that the instances only restart. It refuses ingesters that need a
	// drain before they leave for good.
	MayNotReturn bool
	// Drained is true if the caller has seen that queries read all data of the ingesters from blocks, and makes them leave
	// the ring before they stop.
	Drained bool
	// NoBatch saves the search for a smaller group after a no.
	NoBatch bool
}

// StopResult is the result of [CanStop].
type StopResult struct {
	OK bool `json:"ok"`
	// Asked are the instances of the request, sorted.
	Asked []string `json:"asked"`
	// Reasons lists what would fail, at most once for each ring and view besides [ReasonNotDrained]; empty when OK.
	Reasons []StopReason `json:"reasons,omitempty"`
	// Assumptions are the settings that the result depends on and that the cluster did not confirm.
	Assumptions []string `json:"assumptions,omitempty"`
	// Limits are the known costs of the stop, each with its remedy. Costs are the same with their codes.
	Limits []string `json:"limits,omitempty"`
	Costs  []Reason `json:"costs,omitempty"`
	// Facts are the inputs of the decision with their sources.
	Facts []Fact `json:"facts,omitempty"`
	// Leases are those of other callers. Their instances count as stopped.
	Leases []Lease `json:"leases,omitempty"`
	// Held is the lease that the caller has taken with this result.
	Held *Lease `json:"held,omitempty"`
	// Batch is a largest set of the asked instances that can stop together; with more than a dozen candidates it
	// cannot be extended, but a larger one may exist.
	Batch []string `json:"batch"`
	// Rings and Views were checked.
	Rings []string `json:"rings"`
	Views []string `json:"views"`
}

// StopReason is one reason against stopping instances.
type StopReason struct {
	View string `json:"view"`
	Ring string `json:"ring"`
	Text string `json:"text"`
	// Code and If are those of a [Reason].
	Code ReasonCode `json:"code"`
	If   Doubt      `json:"if,omitempty"`
}

// CanStop applies [Snapshot.Judge] to all views and rings with one of the instances. Nodes whose view is unknown are a
// reason against the stop. The result is valid at this moment only: check again right before acting.
func CanStop(views []*Snapshot, req StopRequest) (*StopResult, error) {
	if len(views) == 0 {
		return nil, Fail(CodeNoView, "can-stop", "", "no node could be read, so the stop cannot be checked")
	}
	checks, asked, err := newStopChecks(views, req)
	if err != nil {
		return nil, err
	}
	res := &StopResult{Asked: asked, Batch: []string{}, Leases: checks.leases}
	res.Reasons, res.Costs = checks.judge(asked)
	for _, cost := range res.Costs {
		res.Limits = append(res.Limits, cost.String())
	}
	for _, v := range views {
		res.Views = append(res.Views, v.From)
	}
	for _, c := range checks.rings {
		if slices.Contains(res.Rings, c.ring.Name) {
			continue
		}
		res.Rings = append(res.Rings, c.ring.Name)
		res.Facts = append(res.Facts, c.view.Facts(c.ring)...)
		if c.ring.Assumed && c.ring.Read != nil && !c.view.Probed() {
			res.Assumptions = append(res.Assumptions, fmt.Sprintf("ring %s has replication factor %d", c.ring.Name, c.ring.ReplicationFactor))
		}
	}
	for _, c := range checks.components {
		res.Facts = append(res.Facts,
			Fact{c.Name, "ready", fmt.Sprintf("%d of %d", c.HealthyCount, len(c.Processes)), SourceCluster})
	}
	res.Facts = append(res.Facts, views[0].Probes().leaseFact(len(checks.leases)))
	limit := len(asked)
	if req.Max > 0 && limit > req.Max {
		res.Reasons = append(res.Reasons, StopReason{Code: ReasonTooMany,
			Text: fmt.Sprintf("%d instances requested, at most %d can stop together", limit, req.Max)})
		limit = req.Max
	}
	if res.OK = len(res.Reasons) == 0; res.OK {
		res.Batch = asked
		return res, nil
	}
	if req.NoBatch {
		return res, nil
	}
	res.Batch = largestBatch(asked, limit, func(ids []string) bool {
		reasons, _ := checks.judge(ids)
		return len(reasons) == 0
	})
	return res, nil
}

// Objection returns the first reason of [CanStop] against stopping instances of a ring in this view; "" if there is none.
func (s *Snapshot) Objection(ring string, ids ...string) string {
	if s.contents == nil || len(ids) == 0 {
		return ""
	}
	switch result, err := CanStop([]*Snapshot{s}, StopRequest{Ring: ring, IDs: ids, NoBatch: true}); {
	case err != nil:
		return err.Error()
	case !result.OK:
		return result.Reasons[0].String()
	}
	return ""
}

// String returns the text, with the node that it concerns if it concerns no ring.
func (r StopReason) String() string {
	if r.Ring == "" && r.View != "" {
		return r.View + ": " + r.Text
	}
	return r.Text
}

// stopCheck judges one ring for all views that agree about it.
type stopCheck struct {
	*judge
	situation situation
	from      []string // the nodes with such a view
}

// stopChecks holds the checks of one request.
type stopChecks struct {
	rings []*stopCheck
	// components are those without a ring that have one of the processes.
	components []*Component
	// unreachable are the nodes whose views are unknown.
	unreachable []string
	// instances are the IDs of each node's instances in the request, by the name of the node.
	instances         map[string][]string
	leases            []Lease
	exclusive, strict bool
	uploads           bool
	// mayNotReturn and drained are the fields of the [StopRequest].
	mayNotReturn, drained bool
	// obstacles prevent every yes.
	obstacles []StopReason
	// probes are those of the view that was added last.
	probes *Probes
}

// addView adds what a view knows beyond its rings. asked are the instances of the request.
func (s *stopChecks) addView(v *Snapshot, ownLease string, asked set) {
	s.unreachable = append(s.unreachable, v.Unreachable...)
	for i := range v.Nodes {
		n := &v.Nodes[i]
		for _, entry := range n.Instances {
			if id := lastPartOfKey(entry); asked[id] {
				s.instances[n.Name] = including(s.instances[n.Name], id)
			}
		}
		if id := n.ProcessID(); len(n.Instances) == 0 && asked[id] {
			s.instances[n.Name] = including(s.instances[n.Name], id)
		}
	}
	p := v.Probes()
	if p == s.probes { // all views of one read share them
		return
	}
	s.probes = p
	s.addLeases(p.Leases, ownLease)
	if len(p.Unread) > 0 {
		s.obstacles = including(s.obstacles, StopReason{Code: ReasonRingUnread, Text: v.MissingRings()})
	}
	if p.LeasesRequired && p.LeaseError != "" {
		s.obstacles = including(s.obstacles,
			StopReason{Code: ReasonLeasesUnread, Text: "the leases cannot be read: " + p.LeaseError})
	}
}

func (s *stopChecks) addLeases(leases []Lease, own string) {
	seen := set{own: true}
	for _, l := range s.leases {
		seen[l.ID] = true
	}
	for _, l := range leases {
		if !seen[l.ID] {
			seen[l.ID] = true
			s.leases = append(s.leases, l)
		}
	}
}

// conflicts returns the reasons that concern no single ring.
func (s *stopChecks) conflicts(ids []string) []StopReason {
	out := slices.Clone(s.obstacles)
	for _, l := range s.leases {
		if l.Job == JobRebalance &&
			slices.ContainsFunc(s.rings, func(c *stopCheck) bool { return c.ring.spec().Ingesters != nil }) {
			out = append(out, StopReason{Code: ReasonLeased,
				Text: l.Holder + " is rebalancing the ingesters; interrupt the rebalance first"})
		}
		i := slices.IndexFunc(ids, func(id string) bool { return slices.Contains(l.Instances, id) })
		if s.exclusive && i >= 0 && l.Partition == "" { // a drain waits for its owners to be stopped
			out = append(out, StopReason{Code: ReasonLeased, Text: ids[i] + " is already leased by " + l.Holder})
		}
	}
	return out
}

// addComponents adds the components that lose a process, and those processes to found. A process that stops leaves all
// its components, so the ring of a request does not limit them.
func (s *stopChecks) addComponents(v *Snapshot, req StopRequest, found set) {
	for i := range v.Components {
		c := &v.Components[i]
		for _, p := range c.Processes {
			isSelected := req.Ring == "" || req.Ring == c.Name
			if found[p.ID] || (isSelected && slices.Contains(req.IDs, p.ID)) {
				found[p.ID] = true
				s.components = including(s.components, c)
			}
		}
	}
}

// newStopChecks finds the rings and the instances of a request.
func newStopChecks(views []*Snapshot, req StopRequest) (*stopChecks, []string, error) {
	out := &stopChecks{instances: map[string][]string{}, exclusive: req.Exclusive, strict: req.Strict,
		uploads: req.Uploads, mayNotReturn: req.MayNotReturn, drained: req.Drained}
	out.addLeases(req.Leases, req.OwnLease)
	found := map[string]bool{}
	var checked []*Ring
	for _, v := range views {
		for i := range v.Rings {
			r := &v.Rings[i]
			if req.Ring != "" && r.Name != req.Ring && r.Key != req.Ring {
				continue
			}
			checked = append(checked, r)
			concerned := false
			for k := range r.Instances {
				inst := &r.Instances[k]
				if slices.Contains(req.IDs, inst.ID) || slices.Contains(req.Zones, inst.Zone) {
					concerned = true
					found[inst.ID] = true
				}
			}
			if !concerned {
				continue
			}
			c := out.checkOf(v, r)
			c.from = append(c.from, v.From)
		}
	}
	out.addComponents(Representative(views), req, found)
	for _, v := range views {
		out.addView(v, req.OwnLease, found)
	}
	for _, id := range req.IDs {
		if !found[id] {
			var known []string
			for _, r := range checked {
				known = append(known, r.idsWhere(func(*Instance) bool { return true })...)
			}
			if len(views) > 0 {
				return nil, nil, views[0].NotFound("instance", id, known)
			}
			return nil, nil, NotFound("instance", id, known)
		}
	}
	if len(found) == 0 {
		return nil, nil, Fail(CodeNotFound, "can-stop", "", "no instance matches")
	}
	slices.Sort(out.unreachable)
	out.unreachable = slices.Compact(out.unreachable)
	return out, slices.Sorted(maps.Keys(found)), nil
}

// hypothesis returns the change that the stop of some of its instances is for a ring.
func (s *stopChecks) hypothesis(r *Ring, ids []string) Hypothesis {
	h := Hypothesis{Stop: ids, Uploads: s.uploads, Leases: s.leases}
	if s.drained && r.spec().Ingesters != nil {
		h.Remove = ids
		h.drained = true
	}
	return h
}

// judge returns the reasons against stopping the instances together, and the limits. The views of the stopping nodes
// are ignored if there are others: a node that is cut off from the cluster is often the one to restart.
func (s *stopChecks) judge(ids []string) (reasons []StopReason, limits []Reason) {
	stops := func(node string) bool {
		return slices.ContainsFunc(s.instances[node], func(id string) bool { return slices.Contains(ids, id) })
	}
	reasons = s.conflicts(ids)
	seenByOthers := map[string]bool{} // by key of the ring
	for _, c := range s.rings {
		if slices.ContainsFunc(c.from, func(node string) bool { return !stops(node) }) {
			seenByOthers[c.ring.Key] = true
		}
	}
	for _, c := range s.rings {
		i := max(slices.IndexFunc(c.from, func(node string) bool { return !stops(node) }), 0)
		inRing := c.ring.idsWhere(func(in *Instance) bool { return slices.Contains(ids, in.ID) })
		if len(inRing) == 0 || (stops(c.from[i]) && seenByOthers[c.ring.Key]) {
			continue
		}
		j := c.decide(s.hypothesis(c.ring, inRing))
		for _, limit := range j.Limits {
			if !slices.ContainsFunc(limits, func(l Reason) bool { return l.Text == limit.Text }) {
				limits = append(limits, limit)
			}
			if s.strict && limit.Code != LimitProduct {
				j.Reasons = append(j.Reasons, limit)
			}
		}
		if !j.OK() {
			first := j.Reasons[0]
			reasons = append(reasons, StopReason{c.from[i], c.ring.Name, first.String(), first.Code, first.If})
		}
		if reason, found := c.ring.undrained(inRing); found && s.mayNotReturn { // no wait for the first reason ends it
			reasons = append(reasons, StopReason{c.from[i], c.ring.Name, reason.String(), reason.Code, reason.If})
		}
	}
	for _, c := range s.components {
		if reason, ok := c.judgeStop(ids, s.leases); !ok && slices.ContainsFunc(ids, c.Has) {
			reasons = append(reasons, StopReason{Ring: c.Name, Text: reason.Text, Code: reason.Code, If: reason.If})
		}
	}
	for _, node := range s.unreachable {
		if !stops(node) {
			reasons = append(reasons,
				StopReason{View: node, Code: ReasonViewUnread, Text: "unreachable, so its view could not be checked"})
		}
	}
	return reasons, limits
}
