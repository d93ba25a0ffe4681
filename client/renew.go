package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// renew makes a confirmed plan again, from the views of this moment. A prompt may have waited for any time, in which a
// partition has taken writes or another instance has failed. The new plan must not go beyond the confirmed one: it
// changes the same entries, and force overrides only the checks that refused it then.
func (c *Client) renew(ctx context.Context, confirmed *Plan, force bool) (*Plan, *planViews, error) {
	r, err := c.recheck(ctx, confirmed)
	if err != nil {
		return nil, nil, err
	}
	p, err := confirmed.again(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	if err := p.Allowed(force); err != nil {
		return nil, nil, err
	}
	if added := p.beyond(confirmed); added != "" {
		return nil, nil, model.Fail(model.CodeRefused, string(p.Action)+" "+p.Ring,
			"repeat the command to see the new plan", "the cluster has changed since the plan was made: %s", added)
	}
	for _, t := range confirmed.targets { // nodes that were read for the plan must agree, even if they are silent now
		if !slices.Contains(p.targets, t) {
			p.targets = append(p.targets, t)
		}
	}
	for i := range p.Steps {
		p.Steps[i].inHost = r.isInHost(p.Steps[i].pair.Key)
	}
	return p, r, nil
}

// beyond describes the first step or refusal that a plan has and an earlier one lacks; "" if there is none.
func (p *Plan) beyond(earlier *Plan) string {
	for _, s := range p.Steps {
		same := func(old Step) bool { return old.ID == s.ID && old.Key == s.Key && !old.Skip }
		if !s.Skip && !slices.ContainsFunc(earlier.Steps, same) {
			return s.ID + " in " + cmp.Or(s.Ring, p.Ring) + " would change too"
		}
	}
	for disk, version := range p.disks.Versions {
		if p.GivesUpSpans() && version > earlier.disks.Versions[disk] {
			return "it would give up more spans"
		}
	}
	for _, c := range p.Checks {
		same := func(old Check) bool {
			return old.Level == Refuse && old.Name == c.Name && old.ID == c.ID && old.Code == c.Code
		}
		if c.Level == Refuse && !slices.ContainsFunc(earlier.Checks, same) {
			return c.Name + ": " + c.Text
		}
	}
	return ""
}

// recheck reads the views, and refuses a plan whose entries have changed since it was made.
func (c *Client) recheck(ctx context.Context, p *Plan) (*planViews, error) {
	if p.again == nil && p.drain == nil {
		return nil, model.Fail(model.CodeUsage, string(p.Action), "", "only a plan that a client has made can be applied")
	}
	r, err := c.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	for i := range p.Steps {
		s := &p.Steps[i]
		if s.Skip || s.ofDisk {
			continue
		}
		if now := r.fingerprint(cmp.Or(s.Key, p.Key), cmp.Or(s.Action, p.Action), s); now != s.Fingerprint {
			return nil, model.Fail(model.CodeRefused, string(p.Action)+" "+s.ID, "check the entry and repeat the command",
				"the entry has changed since the plan was made (it was: %s)", s.Before)
		}
	}
	return r, nil
}
