package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/partition"
	"github.com/ringctl/ringctl/engine/ring"
)

// maxPlanViews bounds how many nodes are read before and after a change in large clusters.
const maxPlanViews = 32

// planViews are the views that a change is based on.
type planViews struct {
	views   []*model.Snapshot
	failed  map[string]error
	targets []target // in the order of views
	// now is the time of the cluster in whole seconds.
	now time.Time
}

// readForPlan reads the views of all nodes, or of maxPlanViews of them in large clusters.
func (c *Client) readForPlan(ctx context.Context) (*planViews, error) {
	if len(c.cfg.HTTP) > 0 {
		return nil, model.Fail(model.CodeRefused, "change a ring", "use --seeds with a gossip address, or --etcd or --consul",
			"changes require gossip, because every node is written to and read back")
	}
	found, err := c.surveySome(ctx, maxPlanViews, func(v *gossip.View, first *model.Snapshot) *model.Snapshot {
		return c.build(v, model.Observe, first)
	})
	if err != nil {
		return nil, err
	}
	c.addProbes(ctx, found)
	r := &planViews{views: found.views, failed: found.failed}
	newest := int64(0)
	for _, s := range r.views {
		newest = max(newest, s.NewestHeartbeat())
	}
	for _, s := range r.views {
		r.targets = append(r.targets, target{s.From, s.Addr})
	}
	now := c.cfg.Now().Unix()
	r.now = time.Unix(max(now, newest), 0).UTC()
	return r, nil
}

// names returns the nodes that were read.
func (r *planViews) names() []string {
	out := make([]string, len(r.views))
	for i, v := range r.views {
		out[i] = v.From
	}
	return out
}

// unreachable returns the running nodes that could not be read, sorted.
func (r *planViews) unreachable() []string {
	if len(r.failed) == 0 {
		return nil
	}
	u := UnreachableError{Nodes: r.failed}
	return u.Names()
}

// instanceRing finds a ring by key or name in any view.
func (r *planViews) instanceRing(name string) (*model.Ring, error) {
	var known []string
	for _, v := range r.views {
		if found, ok := v.Ring(name); ok {
			return found, nil
		}
		for i := range v.Rings {
			known = append(known, v.Rings[i].Name)
		}
	}
	return nil, model.NotFound("ring", name, known)
}

func (r *planViews) partitionRing(name string) (*model.PartitionRing, error) {
	var known []string
	for _, v := range r.views {
		if found, ok := v.PartitionRing(name); ok {
			return found, nil
		}
		for i := range v.PartitionRings {
			known = append(known, v.PartitionRings[i].Name)
		}
	}
	return nil, model.NotFound("partition ring", name, known)
}

// newestInstance returns the entry with the latest heartbeat of all views, preferring tombstones, and the number of views in
// which it is not removed.
func (r *planViews) newestInstance(key, id string) (entry ring.Instance, alive int, found bool) {
	for _, v := range r.views {
		d := v.Desc(key)
		if d == nil {
			continue
		}
		e, ok := d.Instances[id]
		if !ok {
			continue
		}
		if e.State != ring.Left {
			alive++
		}
		if !found || e.Timestamp > entry.Timestamp || e.Timestamp == entry.Timestamp && e.State == ring.Left {
			entry, found = e, true
		}
	}
	return entry, alive, found
}

// newestPartition returns a partition with the latest state and the latest lock of all views.
func (r *planViews) newestPartition(key string, id int32) (entry partition.Partition, found bool) {
	for _, v := range r.views {
		d := v.PartitionDesc(key)
		if d == nil {
			continue
		}
		p, ok := d.Partitions[id]
		if !ok {
			continue
		}
		if !found {
			entry, found = p, true
			continue
		}
		if p.StateTimestamp > entry.StateTimestamp {
			entry.State, entry.StateTimestamp = p.State, p.StateTimestamp
		}
		if p.StateChangeLockedTimestamp > entry.StateChangeLockedTimestamp {
			entry.StateChangeLocked, entry.StateChangeLockedTimestamp = p.StateChangeLocked, p.StateChangeLockedTimestamp
		}
	}
	return entry, found
}

// newestOwner returns the latest entry of an owner in all views.
func (r *planViews) newestOwner(key, id string) (entry partition.Owner, found bool) {
	for _, v := range r.views {
		d := v.PartitionDesc(key)
		if d == nil {
			continue
		}
		if o, ok := d.Owners[id]; ok && (!found || o.UpdatedTimestamp > entry.UpdatedTimestamp) {
			entry, found = o, true
		}
	}
	return entry, found
}

// aliveNodes returns the largest number of running nodes in any view, without guests.
func (r *planViews) aliveNodes() int {
	most := 0
	for _, v := range r.views {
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
func (r *planViews) commonChecks(c *Client) []Check {
	var out []Check
	skew := time.Duration(0)
	seen := false
	for _, v := range r.views {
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
	alive := r.aliveNodes()
	switch n := len(r.failed); {
	case n > 0:
		u := UnreachableError{Nodes: r.failed}
		out = append(out, Check{Name: "views", Level: Warn, Text: fmt.Sprintf(
			"%s could not be read (%s) and may restore the old state", model.Plural(n, "node"), model.JoinSome(u.Names()))})
	case alive > len(r.views):
		out = append(out, Check{Name: "views", Level: Pass, Text: fmt.Sprintf(
			"%d of %d nodes are read and written to; gossip informs the others", len(r.views), alive)})
	default:
		out = append(out, Check{Name: "views", Level: Pass, Text: "all nodes read: " + model.Plural(len(r.views), "view")})
	}
	return out
}

// storeChecks blocks changes of a ring that is not gossiped: the nodes would store them without effect.
func (r *planViews) storeChecks(key string) []Check {
	store := r.views[0].Probes().Stores[key]
	if store == "" || r.views[0].Mode == model.Store {
		return r.mirrorChecks(key)
	}
	return []Check{{Name: "store", Level: Block, Text: "the ring is kept in " + store + ", not in gossip; connect with --" + store}}
}

// mirrorChecks refuses changes of a ring that tempod keeps in two stores.
func (r *planViews) mirrorChecks(key string) []Check {
	for _, p := range r.views[0].Probes().Processes {
		if p.Report != nil && p.Report.Phases != nil && len(p.Report.Phases.Stores[model.ProfileOf("", key).Name].Also) > 0 {
			return []Check{{Name: "store", Level: Refuse, Text: "the ring is moving to another store, and this change reaches only one; finish that first"}}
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

// surveySome surveys at most limit nodes, evenly chosen.
func (c *Client) surveySome(ctx context.Context, limit int, build func(v *gossip.View, first *model.Snapshot) *model.Snapshot) (*surveyResult, error) {
	return c.survey(ctx, func(addrs []string) []string {
		if len(addrs) <= limit {
			return addrs
		}
		slices.Sort(addrs)
		out := make([]string, limit)
		for i := range out {
			out[i] = addrs[i*len(addrs)/limit]
		}
		return out
	}, build)
}
