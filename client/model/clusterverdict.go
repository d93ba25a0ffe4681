package model

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// judge sets the snapshot's verdict to the worst of all its parts.
func (s *Snapshot) judge() {
	take := func(v Verdict, name, problem string) {
		if v.Rank() > s.Verdict.Rank() {
			s.Verdict = v
			s.Problem = name + ": " + problem
		}
	}
	if missing := s.MissingRings(); missing != "" {
		s.Verdict = Unknown
		s.Problem = missing
	}
	for i := range s.Rings {
		take(s.Rings[i].Verdict, s.Rings[i].Name, s.Rings[i].Problem)
	}
	for i := range s.PartitionRings {
		take(s.PartitionRings[i].Verdict, s.PartitionRings[i].Name, s.PartitionRings[i].Problem)
	}
	for _, c := range s.Components {
		take(c.Verdict, c.Name, c.Problem)
	}
	s.Reasons = append(s.absenceProblems(), s.Probes().queryProblems()...)
	for _, reason := range s.Reasons {
		take(reason.Verdict, "queries", reason.Text)
	}
	for _, reason := range s.unplacedWriteProblems() {
		s.Reasons = append(s.Reasons, reason)
		take(reason.Verdict, "writes", reason.Text)
	}
	for _, p := range s.Probes().Processes {
		for _, risk := range cmp.Or(p.Report, new(ringapi.Node)).Risks {
			if risk.Kind == ringapi.RiskRetention { // data is being lost now; the other risks are left to the doctor
				take(Warning, "retention", Printable(risk.Text))
			}
		}
	}
	if len(s.Products) > 1 {
		take(Warning, "cluster", "the state contains keys of several products: "+strings.Join(s.Products, ", "))
	}
	if skew := time.Duration(s.ClockSkew); skew > MaxSkew {
		take(Warning, "clock", "heartbeats are ahead of this machine's clock by "+skew.Round(time.Second).String())
	}
}

// MissingRings describes why the snapshot cannot stand for the cluster: it has no ring, or lacks one that is in use.
// Otherwise it returns "".
func (s *Snapshot) MissingRings() string {
	missing := s.missingRings()
	if others := s.Probes().OtherPrefixes; missing != "" && len(others) > 0 {
		return missing + "; the store has rings under " + JoinSome(others) + " (see --kv-prefix)"
	}
	return missing
}

func (s *Snapshot) missingRings() string {
	if unread := s.Probes().Unread; len(unread) > 0 {
		return "cannot read the ring " + JoinSome(unread)
	}
	for i := range s.Rings {
		if missing := s.missingPartitions(&s.Rings[i]); missing != "" && !s.Rings[i].Unused {
			return "cannot read the ring " + missing
		}
	}
	if len(s.Rings) == 0 && len(s.PartitionRings) == 0 {
		return "the state contains no ring"
	}
	if name := s.absentWriteRing(); name != "" {
		return "the distributors know no ring " + name + ", so they have nowhere to write"
	}
	return ""
}

// absentWriteRing returns the name of a gossiped ring to which a distributor writes, if no ring of the view takes
// writes. tempod's distributors report that themselves.
func (s *Snapshot) absentWriteRing() string {
	if len(s.PartitionRings) > 0 || slices.ContainsFunc(s.Rings, func(r Ring) bool { return r.spec().TakesWrites }) {
		return ""
	}
	for _, p := range s.Probes().running("distributor") {
		for _, spec := range product.Named(p.Product).Rings {
			if p.Report == nil && spec.TakesWrites && p.Config.Ring(spec.Key).Text("kvstore.store") == "memberlist" {
				return spec.Name
			}
		}
	}
	return ""
}
