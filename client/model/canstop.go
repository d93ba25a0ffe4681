package model

import (
	"fmt"
	"maps"
	"slices"
	"strings"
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
}

// StopResult is the result of [CanStop].
type StopResult struct {
	OK bool `json:"ok"`
	// Asked are the instances of the request, sorted.
	Asked []string `json:"asked"`
	// Reasons lists what would fail, at most once for each ring and view; empty when OK.
	Reasons []StopReason `json:"reasons,omitempty"`
	// Assumptions are the settings that the result depends on and that the cluster did not confirm.
	Assumptions []string `json:"assumptions,omitempty"`
	// Limits are known effects of the cluster's settings that no choice of instances avoids.
	Limits []string `json:"limits,omitempty"`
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
}

// CanStop decides on all views whether the instances can stop at the same time without any key losing its write or read
// quorum and any partition the owners it needs. A yes holds for every value of the settings that are unknown. Instances
// count as failed unless they are confirmed to be ready and have no lease, and nodes whose view is unknown are a reason
// against it. The result is valid at this moment only: check again right before acting.
func CanStop(views []*Snapshot, req StopRequest) (*StopResult, error) {
	if len(views) == 0 {
		return nil, Fail(CodeNoView, "can-stop", "", "no view to decide on")
	}
	checks, asked, err := newStopChecks(views, req)
	if err != nil {
		return nil, err
	}
	res := &StopResult{Asked: asked, Batch: []string{}, Reasons: checks.reasons(asked), Leases: checks.leases}
	for _, v := range views {
		res.Views = append(res.Views, v.From)
	}
	for _, c := range checks.rings {
		if slices.Contains(res.Rings, c.ring.Name) {
			continue
		}
		res.Rings = append(res.Rings, c.ring.Name)
		res.Facts = append(res.Facts, c.view.Facts(c.ring)...)
		res.Limits = append(res.Limits, c.ring.StopLimits()...)
		if c.ring.Assumed && c.ring.Read != nil && !c.view.Probed() {
			res.Assumptions = append(res.Assumptions, fmt.Sprintf("ring %s has replication factor %d", c.ring.Name, c.ring.ReplicationFactor))
		}
	}
	res.Facts = append(res.Facts, views[0].Probes().leaseFact(len(checks.leases)))
	limit := len(asked)
	if req.Max > 0 && limit > req.Max {
		res.Reasons = append(res.Reasons, StopReason{Text: fmt.Sprintf("%d instances requested, at most %d can stop together", limit, req.Max)})
		limit = req.Max
	}
	if res.OK = len(res.Reasons) == 0; res.OK {
		res.Batch = asked
		return res, nil
	}
	res.Batch = largestBatch(asked, limit, func(ids []string) bool { return len(checks.reasons(ids)) == 0 })
	return res, nil
}

// Objection returns the first reason of [CanStop] against stopping instances of a ring in this view; "" if there is none.
// Simulations use the settings that are shown, so they need it before they call a step safe.
func (s *Snapshot) Objection(ring string, ids ...string) string {
	if !s.Probed() || len(ids) == 0 {
		return ""
	}
	checks, asked, err := newStopChecks([]*Snapshot{s}, StopRequest{Ring: ring, IDs: ids})
	if err != nil {
		return err.Error()
	}
	if reasons := checks.reasons(asked); len(reasons) > 0 {
		return reasons[0].String()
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

// stopChecks holds the checks of one request.
type stopChecks struct {
	rings []*stopCheck
	// unreachable are the nodes whose views are unknown.
	unreachable []string
	// instances are the IDs of each node's instances, by the name of the node.
	instances map[string][]string
	leases    []Lease
	exclusive bool
	// obstacles prevent every yes.
	obstacles []string
}

// addView adds what a view knows beyond its rings.
func (s *stopChecks) addView(v *Snapshot, ownLease string) {
	s.unreachable = append(s.unreachable, v.Unreachable...)
	for _, n := range v.Nodes {
		for _, entry := range n.Instances {
			s.instances[n.Name] = including(s.instances[n.Name], lastPart(entry))
		}
	}
	p := v.Probes()
	s.addLeases(p.Leases, ownLease)
	if len(p.Unread) > 0 {
		s.obstacles = including(s.obstacles, v.MissingRings())
	}
	if p.LeasesRequired && p.LeaseError != "" {
		s.obstacles = including(s.obstacles, "the leases cannot be read: "+p.LeaseError)
	}
}

func (s *stopChecks) addLeases(leases []Lease, own string) {
	for _, l := range leases {
		if l.ID != own && !slices.ContainsFunc(s.leases, func(other Lease) bool { return other.ID == l.ID }) {
			s.leases = append(s.leases, l)
		}
	}
}

// conflicts returns the reasons that concern no single ring.
func (s *stopChecks) conflicts(ids []string) []StopReason {
	var out []StopReason
	for _, text := range s.obstacles {
		out = append(out, StopReason{Text: text})
	}
	for _, l := range s.leases {
		if l.Job == JobRebalance && slices.ContainsFunc(s.rings, func(c *stopCheck) bool { return c.ring.Name == "ingester" }) {
			out = append(out, StopReason{Text: l.Holder + " is rebalancing the ingesters; interrupt that first"})
		}
		i := slices.IndexFunc(ids, func(id string) bool { return slices.Contains(l.Instances, id) })
		if s.exclusive && i >= 0 && l.Partition == "" { // a drain waits for its owners to be stopped
			out = append(out, StopReason{Text: ids[i] + " is already leased by " + l.Holder})
		}
	}
	return out
}

// newStopChecks finds the rings and the instances of a request.
func newStopChecks(views []*Snapshot, req StopRequest) (*stopChecks, []string, error) {
	out := &stopChecks{instances: map[string][]string{}, exclusive: req.Exclusive}
	out.addLeases(req.Leases, req.OwnLease)
	found := map[string]bool{}
	bySituation := map[string]*stopCheck{}
	var known []string
	for _, v := range views {
		out.addView(v, req.OwnLease)
		for i := range v.Rings {
			r := &v.Rings[i]
			if req.Ring != "" && r.Name != req.Ring && r.Key != req.Ring {
				continue
			}
			concerned := false
			for k := range r.Instances {
				inst := &r.Instances[k]
				known = append(known, inst.ID)
				if slices.Contains(req.IDs, inst.ID) || slices.Contains(req.Zones, inst.Zone) {
					concerned, found[inst.ID] = true, true
				}
			}
			if !concerned {
				continue
			}
			situation := r.situation(v)
			c := bySituation[situation]
			if c == nil {
				c = &stopCheck{ring: r, view: v, possible: v.PossibleRings(r), doubtful: v.doubtful(r), absent: v.absent(r)}
				bySituation[situation] = c
				out.rings = append(out.rings, c)
			}
			c.from = append(c.from, v.From)
		}
	}
	for _, id := range req.IDs {
		if !found[id] {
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

// situation identifies everything in a view that the check of a ring depends on.
func (r *Ring) situation(v *Snapshot) string {
	var b strings.Builder
	b.WriteString(r.Key + " " + r.Hash + " " + strings.Join(r.down(), " ") + "/" + strings.Join(v.doubtful(r), " "))
	for _, a := range v.absent(r) {
		b.WriteString(" -" + a.id)
	}
	for i := range v.PartitionRings {
		if v.PartitionRings[i].InstanceRing == r.Key {
			b.WriteString(" " + v.PartitionRings[i].Hash)
		}
	}
	return b.String()
}

// reasons returns the reasons against stopping the instances together. The views of the stopping nodes are ignored if there
// are others: a node that is cut off from the cluster is often the one to restart.
func (s *stopChecks) reasons(ids []string) []StopReason {
	stops := func(node string) bool {
		return slices.ContainsFunc(s.instances[node], func(id string) bool { return slices.Contains(ids, id) })
	}
	out := s.conflicts(ids)
	seenByOthers := map[string]bool{} // by key of the ring
	for _, c := range s.rings {
		if slices.ContainsFunc(c.from, func(node string) bool { return !stops(node) }) {
			seenByOthers[c.ring.Key] = true
		}
	}
	for _, c := range s.rings {
		i := max(slices.IndexFunc(c.from, func(node string) bool { return !stops(node) }), 0)
		if stops(c.from[i]) && seenByOthers[c.ring.Key] {
			continue
		}
		if text := c.reason(ids, s.leases); text != "" {
			out = append(out, StopReason{View: c.from[i], Ring: c.ring.Name, Text: text})
		}
	}
	for _, node := range s.unreachable {
		if !stops(node) {
			out = append(out, StopReason{View: node, Text: "unreachable, so its view could not be checked"})
		}
	}
	return out
}

// exactBatch is the number of candidates up to which all subsets are tried, and maxTries bounds the work beyond.
const (
	exactBatch = 12
	maxTries   = 400
)

// largestBatch finds a largest subset of at most limit ids that ok accepts. ok must accept every subset of an
// accepted set.
func largestBatch(ids []string, limit int, ok func([]string) bool) []string {
	if len(ids) > exactBatch {
		return growBatch(ids, limit, ok)
	}
	for size := min(limit, len(ids)); size > 0; size-- {
		if b := subset(ids, nil, size, ok); b != nil {
			return b
		}
	}
	return []string{}
}

// subset returns the first set of size ids, in order, that ok accepts.
func subset(ids, chosen []string, size int, ok func([]string) bool) []string {
	if size == 0 {
		if ok(chosen) {
			return slices.Clone(chosen)
		}
		return nil
	}
	if len(chosen) > 0 && !ok(chosen) {
		return nil
	}
	for i := 0; i+size <= len(ids); i++ {
		if b := subset(ids[i+1:], append(chosen, ids[i]), size-1, ok); b != nil {
			return b
		}
	}
	return nil
}

// growBatch adds ids in halves: a half that fits is taken whole, one that does not is halved again.
func growBatch(ids []string, limit int, ok func([]string) bool) []string {
	batch := []string{}
	tries := 0
	var add func(part []string)
	add = func(part []string) {
		room := min(len(part), limit-len(batch))
		if room == 0 || tries >= maxTries {
			return
		}
		tries++
		if with := append(slices.Clone(batch), part[:room]...); ok(with) {
			batch = with
			add(part[room:])
			return
		}
		if len(part) > 1 {
			add(part[:len(part)/2])
			add(part[len(part)/2:])
		}
	}
	add(ids)
	return batch
}
