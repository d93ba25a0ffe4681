package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/ringapi"
)

// InstanceDrainRequest describes the drain of an ingester.
type InstanceDrainRequest struct {
	ID string
	// Undo lets the instance receive writes again.
	Undo  bool
	Lease LeaseRequest
}

// The stages of jobs, besides [DrainQuiet] and [DrainBlocks].
const (
	// StageReadOnly changes whether the instance receives writes.
	StageReadOnly DrainStage = "read-only"
	// StageCopy waits until all processes use the new owners, and these have copied the recent spans of their keys.
	StageCopy DrainStage = "copy"
	// StageVisible waits until queries read the blocks of the instance.
	StageVisible DrainStage = "visible"
	// StageRelease tells queriers that they no longer need the instance.
	StageRelease DrainStage = "release"
	// StageMove moves tokens.
	StageMove DrainStage = "move"
)

// listedAfterPolls is the number of polls of the bucket after which each tempod process lists a block.
const listedAfterPolls = 12

// PlanInstanceDrain checks the drain of an ingester, or its reversal. [Client.Apply] makes the instance read-only and returns
// when queries find all its data elsewhere.
func (c *Client) PlanInstanceDrain(ctx context.Context, req InstanceDrainRequest) (*Plan, error) {
	r, err := c.readForPlan(ctx)
	if err != nil {
		return nil, err
	}
	target, instance, err := r.ingester(req.ID)
	if err != nil {
		return nil, err
	}
	d := &instanceDrain{client: c, InstanceDrainRequest: req, key: target.Key, product: cmp.Or(c.cfg.Product, target.Product)}
	if process := r.processOf(target.Key, req.ID); process != nil {
		d.product = cmp.Or(process.Product, d.product)
	}
	action, step := DrainInstance, Step{ID: req.ID, Before: describeDrain(instance), After: "drained", Skip: instance.Drained(), Undo: UndoDrain}
	j := &job{lease: req.Lease, instances: []string{req.ID}, checks: d.checks, poll: d.poll}
	if req.Undo {
		action, step.After, step.Skip, step.Undo = UndoDrain, "writable", !instance.ReadOnly, DrainInstance
		j.poll = d.pollUndo
	}
	if d.product != "tempod" {
		j.poll = d.pollProduct
	}
	p := c.newJobPlan(r, action, target, j)
	if p.Steps = []Step{step}; instance.ReadOnly == req.Undo { // the rest of a drain only waits
		p.Danger = Moderate
	}
	if p.Effect = "read-only -> blocks hold its data -> queries read them -> it can stop"; req.Undo {
		p.Effect = "writable -> it receives its keys again"
	}
	return p, nil
}

// ingester finds an instance in the ring of the ingesters.
func (r *planViews) ingester(id string) (*model.Ring, *model.Instance, error) {
	var known []string
	for _, v := range r.views {
		if of, ok := v.Ring("ingester"); ok {
			if i, ok := of.Instance(id); ok {
				return of, i, nil
			}
			for n := range of.Instances {
				known = append(known, of.Instances[n].ID)
			}
		}
	}
	for n := range r.views[0].PartitionRings {
		for _, o := range r.views[0].PartitionRings[n].AllOwners() {
			if o.Instance == id {
				return nil, nil, model.Fail(model.CodeNotFound, "drain "+id, fmt.Sprintf("ringctl partition drain %d", o.Partition),
					"it is no ingester, but an owner of partition %d", o.Partition)
			}
		}
	}
	return nil, nil, model.NotFound("ingester", id, known)
}

func describeDrain(i *model.Instance) string {
	switch {
	case i.Drained():
		return "drained"
	case i.ReadOnly:
		return "read-only"
	}
	return "writable"
}

// instanceDrain is the job of an [InstanceDrainRequest].
type instanceDrain struct {
	InstanceDrainRequest
	client       *Client
	key, product string
}

func (d *instanceDrain) checks(r *planViews, others []model.Lease) []Check {
	block := func(name, text string) []Check { return []Check{{Name: name, Level: Block, ID: d.ID, Text: text}} }
	v, of, err := r.viewWith(d.key)
	entry, _, found := r.newestInstance(d.key, d.ID)
	switch {
	case err != nil || !found || entry.State == ring.Left:
		return block("present", "it has left the ring")
	case d.product != "tempod" && readOnlyEndpoints[d.product] == nil:
		return block("product", noReadOnlyMode(d.product))
	case !r.running(d.key, d.ID):
		return block("running", "its process does not respond. Start it, or pass its --http-port; ringctl forget removes one that is lost")
	case d.Undo && entry.Excluded():
		return block("excluded", "its zone is in its excluded_zones; restart it without that setting")
	}
	var checks []Check
	if d.product == "tempod" {
		checks = append(r.tempodChecks(), healthCheck(of, d.ID))
	}
	for _, l := range others {
		if l.Job == model.JobRebalance || slices.Contains(l.Instances, d.ID) {
			checks = append(checks, Check{Name: "lease", Level: Refuse, ID: d.ID, Text: describeLease(&l)})
		}
	}
	if d.Undo {
		return checks
	}
	return append(checks, d.quorumCheck(v, of, others))
}

func describeLease(l *model.Lease) string {
	return fmt.Sprintf("%s has a lease until %s: %s", l.Holder, model.FormatTime(l.Expires), cmp.Or(l.Reason, model.JoinSome(l.Instances)))
}

// quorumCheck checks the writes without the instance, and without those that other callers drain or stop.
func (d *instanceDrain) quorumCheck(v *model.Snapshot, of *model.Ring, others []model.Lease) Check {
	gone, down := []string{d.ID}, []string{}
	for _, l := range others {
		if l.Job == string(DrainInstance) {
			gone = append(gone, l.Instances...)
		} else {
			down = append(down, l.Instances...)
		}
	}
	for n := range of.Instances {
		if of.Instances[n].ReadOnly {
			gone = append(gone, of.Instances[n].ID)
		}
	}
	check := Check{Name: "quorum", Level: Pass, ID: d.ID, Text: "the ring stores no data"}
	if of.Unused {
		return check
	}
	for _, possible := range v.PossibleRings(of) {
		after := possible.Without(gone...)
		factor, places, unit := after.Config().ReplicationFactor, len(after.Instances()), "instance"
		if after.Config().ZoneAwareness && !slices.Contains(after.Zones(), "") {
			places, unit = len(after.Zones()), "zone"
		}
		q := model.QuorumOf(of.Kind, after.Down(down...), ring.Write, v.At)
		left := fmt.Sprintf("%s would receive writes, with replication factor %d", model.Plural(places, unit), factor)
		switch {
		case q == nil || !q.OK:
			return Check{Name: "quorum", Level: Block, ID: d.ID, Text: "writes would fail: " + left}
		case places < factor:
			check.Level, check.Text = Refuse, "new data would have fewer copies: "+left
		case check.Level == Pass:
			check.Text = left
		}
	}
	return check
}

// setReadOnly changes the entry of a tempod.
func (d *instanceDrain) setReadOnly(ctx context.Context, run *jobRun, r *planViews, on bool) error {
	step := Step{Before: "writable", After: "read-only"}
	if !on {
		step.Before, step.After = step.After, step.Before
	}
	return d.client.editEntry(ctx, run, r, entryEdit{d.ID, step, func(i *ring.Instance) (bool, error) {
		if i.ReadOnly == on {
			return false, nil
		}
		i.ReadOnly, i.ReadOnlyUpdatedTimestamp = on, max(r.now.Unix(), i.ReadOnlyUpdatedTimestamp+1)
		return true, nil
	}})
}

// entry returns the newest entry of the instance, and a view of its ring.
func (d *instanceDrain) entry(r *planViews) (*ring.Instance, *model.Snapshot, error) {
	entry, _, found := r.newestInstance(d.key, d.ID)
	if !found || entry.State == ring.Left {
		return nil, nil, model.Fail(model.CodeRefused, "drain "+d.ID, "start it again with its disk, and repeat the command", "it has left the ring before the job was done")
	}
	v, _, err := r.viewWith(d.key)
	return &entry, v, err
}

func (d *instanceDrain) poll(ctx context.Context, run *jobRun, r *planViews) (*JobStatus, error) {
	entry, v, err := d.entry(r)
	if err != nil {
		return nil, err
	}
	s, waiting := &JobStatus{ID: d.ID}, ""
	if !entry.ReadOnly {
		if run.status != nil && run.status.Steps[0].Done {
			return nil, model.Fail(model.CodeRefused, "drain "+d.ID, "run the drain again if it is still needed", "it was made writable again, or has restarted")
		}
		if err := d.setReadOnly(ctx, run, r, true); err != nil {
			return nil, err
		}
		waiting = "the change is spreading"
	}
	own := r.ingesterStatus(d.key, d.ID)
	s.stage(StageReadOnly, waiting, "it receives no writes")
	s.stage(StageCopy, r.unsettled(v, d.key, d.ID), "other ingesters own its keys")
	invisible := ""
	if s.stage(DrainBlocks, notUploaded(own), "blocks hold all its spans") {
		invisible = d.client.invisible(ctx, r, own.Uploads)
	}
	if s.stage(StageVisible, invisible, "queries read these blocks") && !entry.Drained() {
		if err := d.markDrained(ctx, run, r, entry.ReadOnlyUpdatedTimestamp); err != nil {
			return nil, err
		}
	}
	waiting = ""
	if names := r.lagging(func(i *ringapi.IngesterView) bool { return slices.Contains(i.Drained, model.Raw(d.ID)) }); s.Next == "" && len(names) > 0 {
		waiting = "the end of the drain has not reached " + model.JoinSome(names)
	}
	if s.Done = s.stage(StageRelease, waiting, "no query reads from it"); s.Done {
		d.judgeStop(s, run, r)
	}
	return s, nil
}

func (d *instanceDrain) markDrained(ctx context.Context, run *jobRun, r *planViews, since int64) error {
	return d.client.editEntry(ctx, run, r, entryEdit{d.ID, Step{Before: "read-only", After: "drained"}, func(i *ring.Instance) (bool, error) {
		if !i.ReadOnly || i.ReadOnlyUpdatedTimestamp != since {
			return false, errEntryChanged
		}
		changed := !i.Drained()
		i.SetDrained()
		return changed, nil
	}})
}

// judgeStop decides whether the process can stop, which may also be in other rings.
func (d *instanceDrain) judgeStop(s *JobStatus, run *jobRun, r *planViews) {
	result, err := model.CanStop(r.views, model.StopRequest{IDs: []string{d.ID}, OwnLease: run.lease})
	switch {
	case err != nil:
		s.Next = "check ringctl can-stop: " + err.Error()
	case !result.OK:
		s.Next = "its process cannot stop yet: " + result.Reasons[0].String()
	default:
		s.CanStop, s.Next = true, d.ID+" can stop now"
	}
}

// ingesterStatus returns what an ingester reports about its spans; nil if it has not responded.
func (r *planViews) ingesterStatus(key, id string) *ringapi.IngesterStatus {
	if p := r.processOf(key, id); p != nil && p.Report != nil && p.Report.Ingesters != nil {
		return p.Report.Ingesters.Own
	}
	return nil
}

func notUploaded(own *ringapi.IngesterStatus) string {
	switch {
	case own == nil:
		return "it does not respond"
	case own.NotUploaded == 0:
		return ""
	case own.UploadError != "":
		return "its upload fails: " + oneLine(own.UploadError)
	}
	return "it is uploading its spans"
}

// invisible describes the uploads that queries may not read yet; "" if there is none. Query-frontends confirm them over
// gossip. Without that, they count after the time in which every process lists a block.
func (c *Client) invisible(ctx context.Context, r *planViews, uploads []ringapi.Upload) string {
	probes := r.views[0].Probes()
	_, poll := probes.QueryDelays()
	limit := listedAfterPolls * poll.Seconds()
	uploads = slices.DeleteFunc(slices.Clone(uploads), func(u ringapi.Upload) bool { return u.Age >= limit })
	if len(uploads) == 0 {
		return ""
	}
	var frontends []string
	for _, p := range probes.Processes {
		if p.Runs("query-frontend") {
			frontends = append(frontends, p.Node)
		}
	}
	if c.store == nil {
		confirmed, err := queryServers(frontends, func(addr string) ([]bool, error) {
			report, err := c.callNode(ctx, addr, ringapi.NodeRequest{Blocks: &ringapi.BlockQuery{Uploads: uploads}})
			return []bool{err == nil && report.UnknownBlocks != nil && *report.UnknownBlocks == 0}, nil
		})
		if err == nil && len(confirmed) > 0 && !slices.Contains(confirmed, false) {
			return ""
		}
	}
	left := time.Duration((limit - uploads[len(uploads)-1].Age) * float64(time.Second))
	return "queries read its last blocks by " + model.FormatTime(c.cfg.Now().Add(left).Truncate(10*time.Second).Add(10*time.Second))
}

func (d *instanceDrain) pollUndo(ctx context.Context, run *jobRun, r *planViews) (*JobStatus, error) {
	entry, v, err := d.entry(r)
	if err != nil {
		return nil, err
	}
	s, waiting := &JobStatus{ID: d.ID}, ""
	if entry.ReadOnly {
		if err := d.setReadOnly(ctx, run, r, false); err != nil {
			return nil, err
		}
		waiting = "the change is spreading"
	}
	s.stage(StageReadOnly, waiting, "it receives writes")
	if s.Done = s.stage(StageCopy, r.unsettled(v, d.key, ""), "it has the recent spans of its keys"); s.Done {
		s.Next = d.ID + " receives writes"
	}
	return s, nil
}
