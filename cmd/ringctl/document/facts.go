package document

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// FactLines describes the inputs of a decision with their sources, one line per ring.
func FactLines(facts []model.Fact) []string {
	var lines []string
	for i, f := range facts {
		text := fmt.Sprintf("%s %s (%s)", f.Name, f.Value, f.Source)
		switch {
		case f.Ring == "":
			lines = append(lines, text)
		case i > 0 && facts[i-1].Ring == f.Ring:
			lines[len(lines)-1] += ", " + text
		default:
			lines = append(lines, f.Ring+": "+text)
		}
	}
	return lines
}

// LeaseLine describes a lease.
func LeaseLine(l model.Lease) string {
	subject := cmp.Or(model.JoinSome(l.Instances), l.Partition, "the ring")
	line := fmt.Sprintf("lease on %s: held by %s until %s", subject, l.Holder, model.FormatTime(l.Expires))
	if l.Reason != "" {
		line += " (" + l.Reason + ")"
	}
	return line
}

// Leases lists leases: kind LeaseList.
func Leases(leases []model.Lease) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "INSTANCES"}, {Title: "HOLDER"}, {Title: "EXPIRES"}, {Title: "REASON"}}}
	d := &render.Document{Kind: "LeaseList", Data: append([]model.Lease{}, leases...), Table: t}
	for _, l := range leases {
		d.Names = append(d.Names, l.Instances...)
		t.Add(strings.Join(l.Instances, ","), l.Holder, model.FormatTime(l.Expires), l.Reason)
	}
	return d
}

// Caveats lists what the table of rings does not show: leases, the guard's handovers and last refusal, and facts that
// could not be read.
func Caveats(s *model.Snapshot) []string {
	var lines, unconfirmed []string
	if text := s.GuardText(); text != "" {
		lines = append(lines, text)
	}
	for _, l := range s.ShownLeases() {
		lines = append(lines, LeaseLine(l))
	}
	for _, h := range s.Handovers() {
		lines = append(lines, h.Text())
	}
	if refusal := s.LastRefusal(); refusal != nil {
		lines = append(lines, refusal.Text(s.At))
	}
	if p := s.Probes(); p.LeasesRequired && p.LeaseError != "" {
		lines = append(lines, "the leases cannot be read: "+p.LeaseError)
	}
	for i := range s.Rings {
		r := &s.Rings[i]
		unconfirmed = append(unconfirmed, r.Unconfirmed()...)
		if s.Probed() && r.Read != nil && (r.Assumed || !r.ZoneAwareFrom.Known()) {
			lines = append(lines, fmt.Sprintf("%s: its settings could not be read; quorums are shown for --rf %d --zone-aware %t",
				r.Name, r.ReplicationFactor, r.ZoneAware))
		}
	}
	for _, c := range s.Components {
		if c.Unseen {
			lines = append(lines, c.Name+": none is visible, so it was not checked; --kube finds those that are not in gossip")
		}
	}
	if slices.Sort(unconfirmed); len(unconfirmed) > 0 {
		lines = append(lines, "readiness unknown: "+model.JoinSome(slices.Compact(unconfirmed)))
	}
	return lines
}

// leasesIn returns the leases on instances of a ring, also on those that have just left it.
func leasesIn(s *model.Snapshot, r *model.Ring) []model.Lease {
	inRing := func(id string) bool {
		_, ok := r.Instance(id)
		return ok || slices.ContainsFunc(r.Tombstones, func(t model.Tombstone) bool { return t.ID == id })
	}
	return slices.DeleteFunc(slices.Clone(s.Probes().Leases), func(l model.Lease) bool {
		return !slices.ContainsFunc(l.Instances, inRing)
	})
}
