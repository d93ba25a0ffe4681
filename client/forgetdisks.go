package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// tempod keeps a record of each disk that may have spans outside the bucket. Removing a ring entry does not end that
// record, so a plan of forget also gives up the disks, and first names the spans that would be lost.

// absentDisks returns the disks in no ring that a request names, and the IDs that remain for the rings.
func (r *planViews) absentDisks(req ForgetRequest) (absent []ringapi.Absence, rest []string) {
	for _, a := range r.All[0].Absent("") {
		target, isRing := r.All[0].Ring(req.Ring)
		inRing := req.Everywhere || a.Ring == req.Ring || (isRing && a.Ring == target.Name)
		if inRing && a.State == ringapi.HolderHolds && slices.Contains(req.IDs, a.Name) {
			absent = append(absent, a)
		}
	}
	names := ringapi.AbsentNames(absent)
	rings, partitionRings := r.allRings()
	return absent, slices.DeleteFunc(slices.Clone(req.IDs), func(id string) bool {
		hasEntry := slices.ContainsFunc(rings, func(of *model.Ring) bool {
			_, alive, _ := r.NewestInstance(of.Key, id)
			return alive > 0
		}) || slices.ContainsFunc(partitionRings, func(of *model.PartitionRing) bool {
			return len(r.ownersAmong(of, []string{id})) > 0
		})
		return slices.Contains(names, id) && (!hasEntry || !req.Everywhere)
	})
}

// addDisks adds the disks of the instances in a plan, and some absent disks, with the check of their spans.
func (r *planViews) addDisks(p *Plan, absent []ringapi.Absence) {
	away := r.Probes().AwayDisks()
	disks := r.disksOfSteps(p, away)
	for _, a := range absent {
		disks = append(disks, a)
		s := Step{ID: a.Name, Before: "absent, with spans " + ringapi.HolderExtent(a.Holder), After: "forgotten",
			Written: r.Now}
		s.Action, s.Ring, s.Key = Forget, a.Ring, "disk "+a.Disk
		s.ofDisk, s.done = true, func(*model.Snapshot) (string, bool) { return "", true }
		p.Steps = append(p.Steps, s)
	}
	for _, process := range r.Probes().Processes {
		if process.Report != nil && process.Node != "" {
			p.recorders = append(p.recorders, process.Node)
		}
	}
	if len(absent) > 0 && len(p.recorders) == 0 && r.host == nil {
		p.Checks = append(p.Checks, Check{Name: "spans", Level: Block, Text: "ringctl reaches no gossip port, so it " +
			"cannot forget an absent replica; use: ringctl traces accept-loss " + absent[0].Name})
	}
	if stray := r.Probes().Stray(); stray != nil && len(absent) > 0 {
		p.Checks = append(p.Checks, Check{Name: "maybe-us", Level: Block, Text: "the replicas may only look absent, " +
			"because of " + stray.DisplayName() + ": " + model.Printable(stray.Report.Stray)})
	}
	if len(absent) > 0 && p.Danger != Severe {
		p.setForgetDanger()
	}
	p.checkSpans(disks, away)
}

// disksOfSteps returns the records of the replicas that a plan removes from their rings.
func (r *planViews) disksOfSteps(p *Plan, away []ringapi.Absence) (disks []ringapi.Absence) {
	for i := range p.Steps {
		s, key, name := &p.Steps[i], p.Key, p.Ring
		if s.Key != "" {
			key, name = s.Key, s.Ring
		}
		if s.Skip || s.removed == nil {
			continue
		}
		entry, _, _ := r.NewestInstance(key, s.ID)
		entry.ID = s.ID
		h, ok := ringapi.PublishedHolder(name, &entry)
		if at := slices.IndexFunc(away, func(a ringapi.Absence) bool { return a.Disk == h.Disk }); at >= 0 &&
			away[at].Version >= h.Version {
			h = away[at].Holder
		} else if at < 0 && r.isUploaded(key, s.ID) {
			h.State = ringapi.HolderEmpty
		}
		if ok {
			disks = append(disks, ringapi.Absence{Holder: h, Name: s.ID, InRing: true})
		}
	}
	return disks
}

// isUploaded reports whether the processes have a later record than the ring of an instance that has stopped. They
// would list its disk otherwise.
func (r *planViews) isUploaded(key, id string) bool {
	target, err := r.InstanceRing(key)
	isLate := func(i *model.Instance) bool { // for long enough that every process has noticed it
		return err == nil && i.State == "LEAVING" && r.Now.Sub(i.Heartbeat) > target.ForgetTimeout()+2*time.Second
	}
	return r.InAnyView(key, id, isLate) && slices.ContainsFunc(r.Probes().Processes, (*model.Process).KeepsRecords)
}

// checkSpans says for each disk whether forgetting it loses spans. away has all disks that do not serve.
func (p *Plan) checkSpans(disks, away []ringapi.Absence) {
	var gone, down []ringapi.Holder
	p.disks.Versions = ringapi.GiveUp(disks).Versions
	for _, a := range disks {
		if a.State == ringapi.HolderHolds || a.State == ringapi.HolderForgotten {
			gone = append(gone, a.Holder)
		}
	}
	for _, a := range away {
		if _, isNamed := p.disks.Versions[a.Disk]; !isNamed && a.State == ringapi.HolderForgotten {
			gone = append(gone, a.Holder)
		} else if !isNamed && a.State == ringapi.HolderHolds {
			down = append(down, a.Holder)
		}
	}
	lost := ringapi.LostHolders(gone)
	for _, a := range disks {
		isThis := func(h ringapi.Holder) bool { return h.Disk == a.Disk }
		check := Check{Name: "spans", Level: Pass, ID: a.Name, Text: "all its spans are in the bucket"}
		switch partners := ringapi.HolderQuorum(&a.Holder, slices.Concat(gone, down)); {
		case !slices.ContainsFunc(gone, isThis):
		case a.InKafka:
			check.Text = "Kafka has all its spans"
		case a.Ring == ringapi.HeldByKafka:
			check.Level = Refuse
			check.Text = "Kafka has deleted spans " + ringapi.HolderExtent(a.Holder) + "; use --force to accept that"
			p.disks.AcceptLoss = true
		case slices.ContainsFunc(lost, isThis):
			check.Level, check.Text = Refuse, fmt.Sprintf("it may have the last copy of spans %s; these would be lost. "+
				"Start it with its disk, or use --force to give them up", ringapi.HolderExtent(ringapi.HolderQuorum(&a.Holder,
				gone)...))
			p.disks.AcceptLoss = true
		case partners != nil:
			check.Level, check.Text = Warn, fmt.Sprintf("queries need %s, which may have the last copy of spans %s",
				instancesOf(partners, gone), ringapi.HolderExtent(partners...))
		default:
			check.Text = "all its spans are in the bucket or on other replicas"
		}
		p.Checks = append(p.Checks, check)
	}
}

// instancesOf names the instance of each disk that is not in without.
func instancesOf(disks, without []ringapi.Holder) string {
	var names []string
	for _, h := range disks {
		if !slices.ContainsFunc(without, func(other ringapi.Holder) bool { return other.Disk == h.Disk }) {
			names = append(names, h.Instance)
		}
	}
	return strings.Join(names, " and ")
}

// forgetDisks tells the processes that the disks of a plan will not return. One process is enough, because the others
// read the bucket. Without a loss it does not matter if none listens, because the replicas then copy the spans anyway.
func (c *Client) forgetDisks(ctx context.Context, p *Plan, o ApplyOptions) error {
	if len(p.disks.Versions) == 0 {
		return nil
	}
	tell := func(addr string, act *ringapi.Act) error {
		_, err := c.net.CallNode(ctx, addr, ringapi.NodeRequest{Forget: &p.disks, Act: act})
		return err
	}
	var errs []error
	rest := p.recorders
	if c.cfg.Host != nil { // its pages write the line of the audit log
		errs = append(errs, c.cfg.Host.ForgetDisks(ctx, p.disks))
	}
	for ; c.cfg.Host == nil && p.GivesUpSpans() && len(rest) > 0 && !slices.Contains(errs, nil); rest = rest[1:] {
		errs = append(errs, tell(rest[0], &ringapi.Act{Actor: o.Actor, Reason: o.Reason})) // so that only one writes it
	}
	errs = append(errs, transport.Map(rest, func(addr string) error { return tell(addr, nil) })...)
	if len(errs) == 0 || slices.Contains(errs, nil) || (!p.GivesUpSpans() && len(p.changes()) > 0) {
		return nil
	}
	return model.Fail(model.CodeNoView, "forget", "", "no node accepted the change: %w", errors.Join(errs...))
}
