package command

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
)

// condition reports whether views meet a condition, and otherwise what is missing.
type condition func(views []*model.Snapshot) (ok bool, missing string)

func parseCondition(s, ring, allow string) (condition, error) {
	name, arg, _ := strings.Cut(s, "=")
	switch {
	case name == "healthy" && arg == "":
		limit, ok := map[string]model.Verdict{"ok": model.OK, "warning": model.Warning}[strings.ToLower(allow)]
		if !ok {
			return nil, usageError("invalid --allow %q: use ok or warning", allow)
		}
		return inEveryView(func(s *model.Snapshot) (bool, string) { return healthy(s, limit, ring) }), nil
	case name == "converged" && arg == "":
		return converged, nil
	case name == "joined" && arg != "":
		return inEveryView(func(s *model.Snapshot) (bool, string) { return joined(s, ring, arg) }), nil
	case name == "gone" && arg != "":
		return inEveryView(func(s *model.Snapshot) (bool, string) { return gone(s, ring, arg) }), nil
	case name == "members":
		n, err := strconv.Atoi(arg)
		if err != nil || n < 0 || ring == "" {
			return nil, usageError("members=N requires a number and --ring")
		}
		return inEveryView(func(s *model.Snapshot) (bool, string) { return hasMembers(s, ring, n) }), nil
	case strings.HasPrefix(name, "partition/") && arg != "":
		id, err := parsePartition(strings.TrimPrefix(name, "partition/"))
		if err != nil {
			return nil, err
		}
		if states := []string{"PENDING", "ACTIVE", "INACTIVE", "GONE"}; !slices.Contains(states, strings.ToUpper(arg)) {
			return nil, usageError("unknown partition state %q: use %s", arg, strings.Join(states, ", "))
		}
		return inEveryView(func(s *model.Snapshot) (bool, string) { return partitionIs(s, ring, id, arg) }), nil
	}
	return nil, usageError("unknown condition %q: use healthy, converged, joined=MEMBER, gone=MEMBER, members=N or partition/ID=STATE", s)
}

// inEveryView returns a condition that each view must meet.
func inEveryView(f func(*model.Snapshot) (bool, string)) condition {
	return func(views []*model.Snapshot) (bool, string) {
		for _, v := range views {
			if missing := v.MissingRings(); missing != "" {
				return false, v.From + ": " + missing
			}
			if ok, missing := f(v); !ok {
				return false, v.From + ": " + missing
			}
		}
		return true, ""
	}
}

func converged(views []*model.Snapshot) (bool, string) {
	if missing := views[0].MissingRings(); missing != "" {
		return false, missing
	}
	r := document.ReportViews(views, nil)
	return r.Agreed, r.Disagreement()
}

func healthy(s *model.Snapshot, limit model.Verdict, ring string) (bool, string) {
	verdict, problem := s.Verdict, s.Problem
	if ring != "" {
		verdict, problem = model.Unknown, "ring "+ring+" does not exist yet"
		if r, ok := s.Ring(ring); ok {
			verdict, problem = r.Verdict, r.Problem
		} else if r, ok := s.PartitionRing(ring); ok {
			verdict, problem = r.Verdict, r.Problem
			ring = r.InstanceRing
		}
	}
	if verdict.Rank() > limit.Rank() {
		return false, problem
	}
	for _, r := range matchingRings(s, ring) {
		if ids := r.Unconfirmed(); len(ids) > 0 && !r.Unused {
			return false, unknownReadiness(ids...)
		}
		if r.HealthyCount < len(r.Instances) && !r.Unused && !s.KeepsQuorums(r) {
			return false, r.Name + " has no quorum with settings that the cluster may have; pass --rf and --zone-aware"
		}
	}
	return true, ""
}

func unknownReadiness(ids ...string) string {
	return fmt.Sprintf("the readiness of %s is unknown: %s", model.JoinSome(ids), model.ReadinessHint)
}

// matchingRings returns the instance rings with this name, or all without a name.
func matchingRings(s *model.Snapshot, name string) []*model.Ring {
	var out []*model.Ring
	for i := range s.Rings {
		if r := &s.Rings[i]; name == "" || r.Name == name || r.Key == name {
			out = append(out, r)
		}
	}
	return out
}

func joined(s *model.Snapshot, ring, id string) (bool, string) {
	missing := id + " is in no ring"
	for _, r := range matchingRings(s, ring) {
		if i, ok := r.Instance(id); ok {
			if i.State == "ACTIVE" && i.Health == model.Healthy {
				return i.Confirmed(), unknownReadiness(id)
			}
			missing = fmt.Sprintf("%s is %s and %s in %s (%s)", id, i.State, i.Health, r.Name, i.Evidence)
		}
	}
	return false, missing
}

func gone(s *model.Snapshot, ring, id string) (bool, string) {
	if ring != "" && len(matchingRings(s, ring)) == 0 {
		return false, "ring " + ring + " does not exist"
	}
	for _, r := range matchingRings(s, ring) {
		if i, ok := r.Instance(id); ok {
			return false, fmt.Sprintf("%s is still %s in %s", id, i.State, r.Name)
		}
	}
	return true, ""
}

func hasMembers(s *model.Snapshot, ring string, n int) (bool, string) {
	found := matchingRings(s, ring)
	if len(found) == 0 {
		return n == 0, "ring " + ring + " does not exist yet"
	}
	if ids := found[0].Unconfirmed(); found[0].HealthyCount >= n && found[0].HealthyCount-len(ids) < n {
		return false, unknownReadiness(ids...)
	}
	return found[0].HealthyCount >= n, fmt.Sprintf("%s has %d healthy instances of %d", found[0].Name, found[0].HealthyCount, n)
}

func partitionIs(s *model.Snapshot, ring string, id int32, state string) (bool, string) {
	missing := fmt.Sprintf("partition %d does not exist yet", id)
	if _, ok := s.PartitionRing(ring); ring != "" && !ok {
		return false, "partition ring " + ring + " does not exist yet"
	}
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		if ring != "" && r.Name != ring && r.Key != ring {
			continue
		}
		if p, ok := r.Partition(id); ok {
			return strings.EqualFold(p.State, state), fmt.Sprintf("partition %d is %s", id, p.State)
		}
	}
	return strings.EqualFold(state, "gone"), missing
}
