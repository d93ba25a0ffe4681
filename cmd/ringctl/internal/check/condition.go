package check

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// Condition reports whether views meet a condition, and otherwise what is missing.
type Condition func(views []*model.Snapshot) (ok bool, missing string)

func (o *waitOptions) parseCondition(ctx context.Context, s string) (Condition, error) {
	ring, allow := o.ring, o.allow
	name, arg, _ := strings.Cut(s, "=")
	switch {
	case name == "healthy" && arg == "":
		limit, ok := map[string]model.Verdict{"ok": model.OK, "warning": model.Warning}[strings.ToLower(allow)]
		if !ok {
			return nil, cli.UsageError("invalid --allow %q: use ok or warning", allow)
		}
		return o.inRing(func(s *model.Snapshot, ring string) (bool, string) { return healthy(s, limit, ring) }), nil
	case name == "converged" && arg == "":
		return Converged, nil
	case name == "joined" && arg != "":
		return o.forInstances(arg, Joined, false), nil
	case name == "restarted" && arg != "":
		return o.restarted(ctx, arg)
	case name == "release" && arg != "":
		return o.runsRelease(ctx, arg), nil
	case name == "gone" && arg != "":
		return o.forInstances(arg, gone, true), nil
	case name == "members":
		n, err := strconv.Atoi(arg)
		if err != nil || n < 0 || ring == "" {
			return nil, cli.UsageError("members=N requires a number and --ring")
		}
		return o.inRing(func(s *model.Snapshot, ring string) (bool, string) { return hasMembers(s, ring, n) }), nil
	case strings.HasPrefix(name, "partition/") && arg != "":
		return o.parsePartitionState(ctx, strings.TrimPrefix(name, "partition/"), arg)
	}
	return nil, cli.UsageError("unknown condition %q: "+
		"use healthy, converged, joined=MEMBER, restarted=MEMBER, release=VERSION, gone=MEMBER, members=N "+
		"or partition/ID=STATE", s)
}

// parsePartitionState returns the condition that a partition has a state, or has reached a step of its drain.
func (o *waitOptions) parsePartitionState(ctx context.Context, partition, state string) (Condition, error) {
	id, err := cli.ParsePartition(partition)
	if err != nil {
		return nil, err
	}
	if reached := drainSteps[strings.ToLower(state)]; reached != nil {
		return o.forStep(ctx, id, reached), nil
	}
	if !slices.Contains([]string{"PENDING", "ACTIVE", "INACTIVE", "GONE"}, strings.ToUpper(state)) {
		return nil, cli.UsageError("unknown partition state %q: "+
			"use PENDING, ACTIVE, INACTIVE, quiet, in-blocks, stoppable, removable or gone", state)
	}
	return o.forPartition(id, state), nil
}

// inRing is InEveryView with the exact name of --ring. A ring that does not exist may still appear.
func (o *waitOptions) inRing(holds func(s *model.Snapshot, ring string) (bool, string)) Condition {
	return InEveryView(func(s *model.Snapshot) (bool, string) {
		ring, known := resolve.Ring(s, o.ring)
		if ring != "" && !known {
			o.NamesIn(s).WarnUnknown("ring", ring, resolve.RingNames(s))
		}
		return holds(s, ring)
	})
}

// forInstances returns the condition that holds for each instance in a list of names. A name keeps the instances that
// it has stood for first, because the address of one that has left may pass to another. mustExist objects to a name
// that stands for nothing, for a condition that a typo would meet.
func (o *waitOptions) forInstances(list string, holds func(s *model.Snapshot, ring, id string) (bool, string),
	mustExist bool) Condition {
	meant := map[string][]string{}
	return func(views []*model.Snapshot) (bool, string) {
		var ids []string
		names := o.NamesIn(views[0])
		ring := names.Ring(o.ring)
		for _, name := range resolve.Split(views[0], list) {
			for i := 0; i < len(views) && len(meant[name]) == 0; i++ {
				meant[name] = slices.DeleteFunc(resolve.Find(views[i], ring, name), func(id string) bool {
					has := func(r *model.Ring) bool { return resolve.HasEntry(r, id) }
					return !slices.ContainsFunc(resolve.Rings(views[i], ring), has)
				})
			}
			if ids = append(ids, meant[name]...); len(meant[name]) > 0 {
				continue
			}
			if ids = append(ids, name); mustExist {
				o.objectTo(views, ring, name)
			}
		}
		return o.inRing(func(s *model.Snapshot, ring string) (bool, string) {
			for _, id := range ids {
				if ok, missing := holds(s, ring, id); !ok {
					return false, missing
				}
			}
			return true, ""
		})(views)
	}
}

// objectTo ends the wait for a name that no ring has, not even as a tombstone. Only gossip keeps tombstones, so in
// other stores the name may be that of an instance that has just gone, and only causes a warning.
func (o *waitOptions) objectTo(views []*model.Snapshot, ring, name string) {
	if o.ignoreNotFound {
		return
	}
	known := resolve.IDs(views[0], ring)
	mayHaveExisted := func(v *model.Snapshot) bool {
		isGossip := v.Mode == model.Observe && len(v.Probes().Stores) == 0 && v.MissingRings() == ""
		return !isGossip || slices.ContainsFunc(v.Rings, func(r model.Ring) bool { return resolve.HasEntry(&r, name) })
	}
	if slices.ContainsFunc(views, mayHaveExisted) {
		o.NamesIn(views[0]).WarnUnknown("instance", name, known)
		return
	}
	hint := model.HintOf(model.NotFound("instance", name, known)) + "; if it left long ago, add --ignore-not-found"
	o.mistake = model.Fail(model.CodeNotFound, "instance "+name, hint, "no ring has an entry or a tombstone of it")
}

// forPartition returns the condition that a partition has a state. It warns if one that was never seen is gone.
func (o *waitOptions) forPartition(id int32, state string) Condition {
	seen := false
	holds := o.inRing(func(s *model.Snapshot, ring string) (bool, string) { return partitionIs(s, ring, id, state) })
	return func(views []*model.Snapshot) (bool, string) {
		ok, missing := holds(views)
		if seen = seen || !ok; !seen && strings.EqualFold(state, "gone") {
			o.Out.Once("warning: no such partition: %d; it was gone before the wait began, or never existed", id)
		}
		return ok, missing
	}
}

// InEveryView returns a condition that each view must meet.
func InEveryView(f func(*model.Snapshot) (bool, string)) Condition {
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

// Converged is the condition that all views have the same rings.
func Converged(views []*model.Snapshot) (bool, string) {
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
	for _, r := range resolve.Rings(s, ring) {
		if ids := r.Unconfirmed(); len(ids) > 0 && !r.Unused {
			return false, unknownReadiness(ids...)
		}
		if r.HealthyCount < len(r.Instances) && !r.Unused && !s.KeepsQuorums(r) {
			return false, r.Name + " has no quorum with settings that the cluster may have; pass --rf and --zone-aware"
		}
		for _, a := range s.Probes().AwayDisks() { // until their spans are copied, one more crash may lose some
			if a.Ring == r.Name && a.Ring == ringapi.HeldByIngesters && a.State == ringapi.HolderForgotten {
				return false, "the ingesters are still copying the spans of the forgotten " + a.Name
			}
		}
	}
	return true, ""
}

func unknownReadiness(ids ...string) string {
	return fmt.Sprintf("the readiness of %s is unknown: %s", model.JoinSome(ids), model.ReadinessHint)
}

// Joined reports whether an instance is ACTIVE, healthy and ready in a view, and otherwise what is missing. Without a
// ring, that must hold in each ring to which it sends heartbeats, because a distributor is up long before its ingester.
func Joined(s *model.Snapshot, ring, id string) (hasJoined bool, missing string) {
	missing = id + " is in no ring"
	for _, r := range resolve.Rings(s, ring) {
		i, ok := r.Instance(id)
		if !ok {
			continue
		}
		if i.State == "ACTIVE" && i.Health == model.Healthy {
			if !i.Confirmed() {
				return false, unknownReadiness(id)
			}
			hasJoined = true
			continue
		}
		missing = fmt.Sprintf("%s is %s and %s in %s (%s)", id, i.State, i.Health, r.Name, i.Evidence)
		if isLeftOver := i.HeartbeatAge > r.HeartbeatTimeout; !isLeftOver {
			return false, missing
		}
	}
	return hasJoined, missing
}

func gone(s *model.Snapshot, ring, id string) (bool, string) {
	if ring != "" && len(resolve.Rings(s, ring)) == 0 {
		return false, "ring " + ring + " does not exist"
	}
	for _, r := range resolve.Rings(s, ring) {
		if i, ok := r.Instance(id); ok {
			return false, fmt.Sprintf("%s is still %s in %s", id, i.State, r.Name)
		}
	}
	return true, ""
}

func hasMembers(s *model.Snapshot, ring string, n int) (bool, string) {
	found := resolve.Rings(s, ring)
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
