package model

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// problems collects the present problems of a ring.
type problems struct {
	ring string
	list []Reason
}

func (p *problems) add(code ReasonCode, v Verdict, instances []string, format string, args ...any) {
	p.list = append(p.list, Reason{Code: code, Verdict: v, Ring: p.ring, Instances: instances,
		Text: fmt.Sprintf(format, args...)})
}

// summary sorts the problems, the worst first, and returns the verdict, the worst problem and the texts of all.
func (p *problems) summary() (Verdict, string, []string) {
	if len(p.list) == 0 {
		return OK, "", nil
	}
	slices.SortStableFunc(p.list, func(a, b Reason) int { return b.Verdict.Rank() - a.Verdict.Rank() })
	texts := make([]string, len(p.list))
	for i := range p.list {
		texts[i] = p.list[i].Text
	}
	return p.list[0].Verdict, texts[0], texts
}

// hopeful returns the scenario in which the instances of unknown health serve.
func (c *scenario) hopeful() *scenario {
	return c.changed(func(c *scenario) {
		c.down = c.down.with()
		for _, id := range c.ring.uncertain() {
			delete(c.down, id)
		}
	})
}

// fillQuorums applies the rules to the ring as it is shown. A failure is CRITICAL only if it is certain: if it remains
// with all settings that the cluster may have, and although the instances of unknown health serve.
func (s *Snapshot) fillQuorums(r *Ring, placed *ring.Ring) {
	c := s.present(r, placed)
	r.Write = c.quorum(ring.Write)
	r.Read = c.quorum(ring.Read)
	r.Elected = c.elected()
	r.failures = nil
	failures := c.ringFailures()
	if len(failures) == 0 {
		return
	}
	certain := slices.Clone(failures)
	placements := s.placements(r)
	if s.mayListOnly(r) {
		placements = []*ring.Ring{nil}
	}
	for _, possible := range placements {
		best := s.present(r, possible).hopeful().ringFailures()
		certain = slices.DeleteFunc(certain, func(f failure) bool { return !slices.ContainsFunc(best, f.same) })
	}
	for n := range failures {
		f := &failures[n]
		isCertain := slices.ContainsFunc(certain, f.same)
		reason := Reason{Code: f.code, Verdict: Critical, Ring: r.Name, Instances: f.instances,
			Text: r.describe(f, isCertain)}
		if f.quorum != nil {
			f.quorum.Unknown = !isCertain
		}
		switch {
		case r.background() != "":
			reason.Verdict = Warning
			reason.Text = r.background() + ": " + reason.Text
		case !isCertain:
			reason.Verdict = Unknown
		}
		r.failures = append(r.failures, reason)
	}
}

// mayListOnly reports whether a ring may have no quorum at all, because no process has shown whether requests are
// placed by its tokens. For ingesters that is in doubt only if they also own partitions.
func (s *Snapshot) mayListOnly(r *Ring) bool {
	if r.spec().Ingesters == nil {
		return s.Probed() && slices.ContainsFunc(r.spec().ListsOnly, func(c product.Condition) bool {
			return len(s.Probes().running(c.Of)) == 0
		})
	}
	if !s.Probed() || len(s.Probes().Processes) > 0 {
		return false
	}
	for _, d := range s.contents.partitions {
		if slices.ContainsFunc(ownerInstances(d), func(id string) bool { _, ok := r.Instance(id); return ok }) {
			return true
		}
	}
	return false
}

// judgeRing finds the problems of an instance ring, whose quorums and partitions must be filled. An unused ring has
// none: no request depends on it, and its processes are judged in the rings that they serve.
func (s *Snapshot) judgeRing(r *Ring) {
	ps := problems{ring: r.Name}
	if r.Unused {
		r.Verdict = OK
		return
	}
	r.observed = s.Probes().trafficProblems(r)
	if missing := s.missingPartitions(r); missing != "" {
		r.observed = append(r.observed, Reason{Code: ReasonRingUnread, Verdict: Unknown, Ring: r.Name,
			Text: "cannot read the ring " + missing + ", whose partitions these instances own; if it is in another store, " +
				"connect with --seeds or --http"})
	}
	if r.Deleted {
		ps.add(ReasonDeleted, Critical, nil, "the key is marked as deleted")
	}
	ps.list = slices.Concat(ps.list, r.failures)
	r.judgeHealth(&ps)
	ps.list = append(ps.list, r.observed...)
	if n := len(r.Instances); r.Tokens > 0 && r.Kind == KindQuorum && n < r.ReplicationFactor {
		ps.add(LimitFewerCopies, Warning, nil, "%s for replication factor %d%s",
			Plural(n, "instance"), r.ReplicationFactor, assumed(r.Assumed))
	}
	if n := len(r.DuplicateTokens); n > 0 {
		holders := r.DuplicateTokens[0].Instances
		ps.add(ReasonDuplicateTokens, Warning, holders, "%s held by more than one instance: %s",
			Plural(n, "token"), JoinSome(holders))
	}
	if ids := r.idsWhere(func(i *Instance) bool { return len(i.Namesakes) > 0 }); len(ids) > 0 {
		ps.add(ReasonDuplicateID, Warning, ids, "several processes use the same ID: %s", JoinSome(ids))
	}
	r.Verdict, r.Problem, r.Problems = ps.summary()
	r.Reasons = ps.list
}

// judgeHealth adds the problems with the health of instances.
func (r *Ring) judgeHealth(ps *problems) {
	with := func(h Health) []string { return r.idsWhere(func(i *Instance) bool { return i.Health == h }) }
	if !slices.ContainsFunc(r.failures, func(f Reason) bool { return f.Code == ReasonNoInstance }) {
		all := Plural(len(r.Instances), "instance")
		if ids := with(Unhealthy); len(ids) > 0 {
			ps.add(ReasonUnhealthy, Warning, ids, "%d of %s unhealthy: %s", len(ids), all, r.withEvidence(ids))
		}
		if ids := with(HealthUnknown); len(ids) > 0 {
			ps.add(ReasonHealthUnknown, Warning, ids, "the health of %d of %s is unknown: %s",
				len(ids), all, r.withEvidence(ids))
		}
	}
	if ids := with(CatchingUp); len(ids) > 0 {
		ps.add(ReasonCatchingUp, Warning, ids, "catching up: %s", JoinSome(ids))
	}
	if ids := with(Future); len(ids) > 0 {
		ps.add(ReasonFuture, Warning, ids, "heartbeat from the future: %s", JoinSome(ids))
	}
}

// missingPartitions returns the name of the partition ring that the instances of a ring own, if the view lacks it. Its
// store can differ from that of the instances, and without it nothing is known about their data.
func (s *Snapshot) missingPartitions(r *Ring) string {
	mayOwnPartitions := r.Kind == KindStateless && r.spec().TakesWrites
	if !s.Probed() || !mayOwnPartitions || len(r.Instances) == 0 {
		return ""
	}
	expected := r.known().PartitionsOf(r.spec())
	owned := func(p PartitionRing) bool { return p.InstanceRing == r.Key }
	if expected == nil || r.knownProduct == "" || slices.ContainsFunc(s.PartitionRings, owned) {
		return ""
	}
	return expected.Name
}

func assumed(yes bool) string {
	if yes {
		return " (assumed)"
	}
	return ""
}

// background describes the effect of an outage of the ring if that fails no request; otherwise it is "".
func (r *Ring) background() string { return r.spec().Background }

// mostJoined is the number of names that a message lists.
const mostJoined = 4

// JoinSome joins at most four names.
func JoinSome(names []string) string { return humanize.List(names, mostJoined) }

// percent formats a share for a sentence.
func percent(p float64) string { return humanize.Spaced(humanize.ShortPercent(p)) }
