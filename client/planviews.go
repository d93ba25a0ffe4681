package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/model"
)

// planViews are the views that a plan is based on. Its methods are the checks and the steps of plans.
type planViews struct {
	*cluster.Views
	after *Plan // the plan that the views show as applied, although it is not; usually nil
	host  Host
}

func (c *Client) readForPlan(ctx context.Context) (*planViews, error) {
	views, err := c.cluster.ForChange(ctx)
	return &planViews{Views: views, host: c.cfg.Host}, err
}

// newPlan returns a plan for a ring, with the checks that every change needs.
func (r *planViews) newPlan(action Action, key, name string, danger Danger) *Plan {
	return &Plan{Action: action, Key: key, Ring: name, Danger: danger, Checks: r.commonChecks(),
		Views: r.Names(), Unread: r.Failed.Names(), ClusterNow: r.Now, targets: r.Targets, after: r.after,
		journals: journalAddrs(r.Probes()), views: r.All}
}

// aliveNodes returns the largest number of running nodes in any view, without guests.
func (r *planViews) aliveNodes() int {
	most := 0
	for _, v := range r.All {
		n := 0
		for _, m := range v.Nodes {
			if (m.State == "alive" || m.State == "suspect") && !m.Guest {
				n++
			}
		}
		most = max(most, n)
	}
	return most
}

// commonChecks checks the clock, and that all nodes could be read.
func (r *planViews) commonChecks() []Check {
	var out []Check
	skew := time.Duration(0)
	seen := false
	for _, v := range r.All {
		if n := v.NewestHeartbeat(); n != 0 {
			d := time.Unix(n, 0).Sub(v.At)
			if !seen || d > skew {
				skew, seen = d, true
			}
		}
	}
	switch {
	case !seen:
		out = append(out, Check{Name: "clock", Level: Warn, Text: "no heartbeat in any ring, so this machine's clock cannot be checked"})
	case skew > model.MaxSkew:
		out = append(out, Check{Name: "clock", Level: Refuse, Text: fmt.Sprintf(
			"heartbeats are %s ahead of this machine's clock; correct the clock, or newer entries may override the change", skew.Round(time.Second))})
	case skew < -30*time.Second:
		out = append(out, Check{Name: "clock", Level: Refuse, Text: fmt.Sprintf(
			"the newest heartbeat in any ring is %s old: either no instance is alive, or this machine's clock is ahead. A change dated in the future cannot be undone", (-skew).Round(time.Second))})
	default:
		out = append(out, Check{Name: "clock", Level: Pass, Text: describeSkew(skew)})
	}
	return append(out, r.viewsCheck(r.Failed.Names()))
}

// viewsCheck warns of the nodes that could not be read, because they keep the old entry until gossip reaches them.
func (r *planViews) viewsCheck(unread []string) Check {
	check := Check{Name: "views", Level: Pass, Text: "all nodes read: " + model.Plural(len(r.All), "view")}
	switch alive := r.aliveNodes(); {
	case len(unread) > 0:
		check.Level, check.Text = Warn, fmt.Sprintf("%s could not be read (%s) and may restore the old state",
			model.Plural(len(unread), "node"), model.JoinSome(unread))
	case alive > len(r.All)+len(r.Failed):
		check.Text = fmt.Sprintf("%d of %d nodes are read and written to; gossip informs the others", len(r.All), alive)
	case len(r.Failed) > 0:
		check.Text = "all other nodes read: " + model.Plural(len(r.All), "view")
	}
	return check
}

// excuseUnread takes the nodes of the instances to forget out of the check of the views. They are expected to be
// unreachable, and the check of their heartbeats says whether they may return.
func (r *planViews) excuseUnread(p *Plan, ids []string) {
	own := map[string]bool{}
	for _, v := range r.All {
		for _, n := range v.Nodes {
			for i := range v.Rings {
				has := func(id string) bool { return slices.Contains(n.Instances, v.Rings[i].Key+"/"+id) }
				own[n.Name] = own[n.Name] || slices.ContainsFunc(ids, has)
			}
		}
	}
	at := slices.IndexFunc(p.Checks, func(c Check) bool { return c.Name == "views" && c.ID == "" })
	p.Checks[at] = r.viewsCheck(slices.DeleteFunc(r.Failed.Names(), func(name string) bool { return own[name] }))
}

// storeChecks blocks changes of a ring that is not gossiped: the nodes would store them without effect.
func (r *planViews) storeChecks(key string) []Check {
	store := r.Probes().Stores[key]
	if store == "" || r.All[0].Mode == model.Store || r.host != nil {
		return r.mirrorChecks(key)
	}
	return []Check{{Name: "store", Level: Block, Text: "the ring is kept in " + store + ", not in gossip; connect with --" + store}}
}

// mirrorChecks refuses changes of a ring that tempod keeps in two stores.
func (r *planViews) mirrorChecks(key string) []Check {
	for _, p := range r.Probes().Processes {
		if p.Report != nil && p.Report.Phases != nil && len(p.Report.Phases.Stores[model.ProfileOf("", key).Name].Also) > 0 {
			return []Check{{Name: "store", Level: Refuse, Text: "the ring is moving to another store, " +
				"and this change reaches only one of the two stores; finish the move first"}}
		}
	}
	return nil
}

// describeSkew describes the age of the latest heartbeat, which bounds the difference of the clocks.
func describeSkew(skew time.Duration) string {
	if skew = skew.Round(time.Second); skew > 0 {
		return fmt.Sprintf("the newest heartbeat is %s ahead of this machine's clock", skew)
	}
	return fmt.Sprintf("the newest heartbeat is %s old by this machine's clock", -skew)
}
