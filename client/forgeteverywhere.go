package client

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
)

// everywhere stands for the ring in the confirmation of a plan that changes all rings.
const everywhere = "everywhere"

// planEverywhere plans the removal of processes from all instance rings, and as owners from all partition rings.
//
// It must never accept what the single commands would refuse. So each entry passes the checks of its own ring, and the
// worst check decides for the whole plan. The one check that is left out is that an owner's instance must be forgotten
// first, because the same plan forgets it.
func (r *planViews) planEverywhere(req ForgetRequest) (*Plan, error) {
	rings, partitionRings := r.allRings()
	ids, err := r.selectProcesses(rings, partitionRings, req)
	if err != nil {
		return nil, err
	}
	p := r.newPlan(Forget, "", everywhere, Harmless)
	p.Steps = []Step{}
	for _, target := range rings {
		r.forgetIn(p, target, ids)
	}
	for _, target := range partitionRings {
		if err := r.removeOwnersIn(p, target, ids); err != nil {
			return nil, err
		}
	}
	r.excuseUnread(p, ids)
	r.limitChecks(p, len(p.processes()), req.MaxChanges)
	p.setForgetDanger()
	return p, nil
}

// allRings returns the rings of all views, each once. Those with a quorum come first.
func (r *planViews) allRings() (rings []*model.Ring, partitionRings []*model.PartitionRing) {
	seen := map[string]bool{}
	for _, v := range r.All {
		for i := range v.Rings {
			if of := &v.Rings[i]; !seen[of.Key] {
				seen[of.Key], rings = true, append(rings, of)
			}
		}
		for i := range v.PartitionRings {
			if of := &v.PartitionRings[i]; !seen[of.Key] {
				seen[of.Key], partitionRings = true, append(partitionRings, of)
			}
		}
	}
	rank := func(of *model.Ring) int {
		if of.Write != nil && !of.Unused {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(rings, func(a, b *model.Ring) int { return rank(a) - rank(b) })
	return rings, partitionRings
}

// selectProcesses returns the IDs of the processes to forget, sorted.
func (r *planViews) selectProcesses(rings []*model.Ring, partitionRings []*model.PartitionRing,
	req ForgetRequest) ([]string, error) {
	known, picked := map[string]bool{}, map[string]bool{}
	for _, target := range rings {
		ids, _ := r.selectInstances(target, ForgetRequest{IDs: req.IDs, Select: req.Select, IgnoreMissing: true})
		for _, id := range ids {
			picked[id] = true
		}
		for i := range target.Instances {
			if target.Instances[i].Health != model.Healthy {
				known[target.Instances[i].ID] = true
			}
		}
	}
	for _, target := range partitionRings {
		for _, o := range r.ownersAmong(target, req.IDs) {
			picked[o.Instance] = true
		}
	}
	for _, id := range req.IDs {
		if !picked[id] && !req.IgnoreMissing {
			return nil, notForgettable(id, slices.Sorted(maps.Keys(known)))
		}
	}
	if len(picked) == 0 && !req.IgnoreMissing {
		return nil, model.Fail(model.CodeNotFound, "forget", ignoreMissingHint, "no instance of any ring matches")
	}
	return slices.Sorted(maps.Keys(picked)), nil
}

// ownersAmong returns the owner entries of some instances in any view, each once.
func (r *planViews) ownersAmong(target *model.PartitionRing, ids []string) (owners []model.Owner) {
	for _, v := range r.All {
		of, ok := v.PartitionRing(target.Key)
		if !ok {
			continue
		}
		for _, o := range of.AllOwners() {
			listed := slices.ContainsFunc(owners, func(other model.Owner) bool { return other.ID == o.ID })
			if slices.Contains(ids, o.Instance) && !listed {
				owners = append(owners, o)
			}
		}
	}
	return owners
}

// forgetIn adds the steps and the checks of one instance ring to a plan.
func (r *planViews) forgetIn(p *Plan, target *model.Ring, ids []string) {
	var present []string
	for _, id := range ids {
		if _, _, found := r.NewestInstance(target.Key, id); !found {
			continue
		}
		step, checks := r.forgetStep(target, id)
		step.Action, step.Key, step.Ring, step.process = Forget, target.Key, target.Name, id
		p.Steps = append(p.Steps, step)
		if !step.Skip {
			present = append(present, id)
			p.addChecksOf(target.Name, checks)
		}
	}
	if len(present) == 0 {
		return
	}
	checks, _ := r.quorumChecks(target, present)
	p.addChecksOf(target.Name, append(checks, r.storeChecks(target.Key)...))
	p.Key = cmp.Or(p.Key, target.Key) // a process that returns shows in this ring
}

// removeOwnersIn adds the steps and the checks of one partition ring to a plan.
func (r *planViews) removeOwnersIn(p *Plan, target *model.PartitionRing, ids []string) error {
	for _, o := range r.ownersAmong(target, ids) {
		var single Plan
		step, err := r.ownerStep(&single, target, o.ID)
		if err != nil {
			return err
		}
		step.Action, step.Key, step.Ring, step.process = RemoveOwner, target.Key, target.Name, o.Instance
		p.Steps, p.Key = append(p.Steps, step), cmp.Or(p.Key, target.Key)
		alive := slices.DeleteFunc(single.Checks, func(c Check) bool { return c.Level != Block })
		p.addChecksOf(target.Name, append(alive, r.storeChecks(target.Key)...))
	}
	return nil
}

// addChecksOf adds the checks of one ring. A process that is dead, or alive, in all its rings gets one check for that.
func (p *Plan) addChecksOf(ring string, checks []Check) {
	for _, c := range checks {
		repeats := func(other Check) bool { return other.Name == c.Name && other.ID == c.ID && other.Level == c.Level }
		if c.Name == "heartbeat" && slices.ContainsFunc(p.Checks, repeats) {
			continue
		}
		if c.Name != "heartbeat" {
			c.Text = ring + ": " + c.Text
		}
		if !slices.Contains(p.Checks, c) {
			p.Checks = append(p.Checks, c)
		}
	}
}

// processes returns the instances that a plan of forget changes, each once.
func (p *Plan) processes() (ids []string) {
	for i := range p.Steps {
		if id := cmp.Or(p.Steps[i].process, p.Steps[i].ID); !p.Steps[i].Skip && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// remainingEntries warns of the entries that instances keep after they are forgotten in one ring.
func (r *planViews) remainingEntries(target *model.Ring, ids []string) (out []Check) {
	rings, partitionRings := r.allRings()
	for _, id := range ids {
		var others []string
		for _, of := range rings {
			if _, alive, _ := r.NewestInstance(of.Key, id); alive > 0 && of.Key != target.Key {
				others = append(others, of.Name)
			}
		}
		if len(others) > 0 {
			out = append(out, Check{Name: "other-rings", Level: Warn, ID: id, Text: fmt.Sprintf(
				"it remains in %s; to remove all its entries, run %s", strings.Join(others, ", "),
				model.Command("forget", []string{id}, "--everywhere"))})
		}
	}
	for _, of := range partitionRings {
		for _, o := range r.ownersAmong(of, ids) {
			if p, ok := of.Partition(o.Partition); ok && of.InstanceRing == target.Key && !of.Unused {
				out = append(out, Check{Name: "partition-owner", Level: Warn, ID: o.Instance, Text: fmt.Sprintf(
					"it owns partition %d (%s) of %s, and its owner entry remains; "+
						"remove it with ringctl partition owner remove, or forget it with --everywhere", p.ID, p.State, of.Name)})
			}
		}
	}
	return out
}
