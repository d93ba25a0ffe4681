package jobs

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// listedAfterPolls is the number of polls of the bucket after which each tempod process lists a block.
const listedAfterPolls = 12

// InstanceDrain is the drain of an ingester of a product or, with Undo, its reversal.
type InstanceDrain struct {
	ID, Product string
	Undo        bool
	// Since is set by the first poll that finds the instance read-only, if the product does not record that time.
	Since time.Time
	// Attempts counts the uploads that an ingester without tokens had attempted at Since. Another one moves Since.
	Attempts float64
}

// Poll is the [Job.Poll] of the drain.
func (d *InstanceDrain) Poll(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	switch {
	case d.ingesters().TokenDrain != nil:
		return d.pollTokens(ctx, run, r)
	case !d.Native():
		return d.pollProduct(ctx, run, r)
	case d.Undo:
		return d.pollUndo(ctx, run, r)
	}
	return d.pollDrain(ctx, run, r)
}

// DescribeDrain describes how far an instance is drained.
func DescribeDrain(i *model.Instance) string {
	switch {
	case i.Drained():
		return "drained"
	case i.ReadOnly:
		return "read-only"
	}
	return "writable"
}

// setReadOnly changes the entry of a tempod.
func (d *InstanceDrain) setReadOnly(ctx context.Context, run *Run, r *cluster.Views, on bool) error {
	change := Change{ID: d.ID, Before: "writable", After: "read-only"}
	if !on {
		change.Before, change.After = change.After, change.Before
	}
	return run.edit(ctx, r, change, func(i *ring.Instance) (bool, error) {
		if i.ReadOnly == on {
			return false, nil
		}
		i.ReadOnly, i.ReadOnlyUpdatedTimestamp = on, max(r.Now.Unix(), i.ReadOnlyUpdatedTimestamp+1)
		return true, nil
	})
}

// entry returns the newest entry of the instance, and a view of its ring.
func (d *InstanceDrain) entry(run *Run, r *cluster.Views) (*ring.Instance, *model.Snapshot, error) {
	entry, _, found := r.NewestInstance(run.Key, d.ID)
	if !found || entry.State == ring.Left {
		return nil, nil, model.Fail(model.CodeRefused, "drain "+d.ID,
			"start it again with its disk, and repeat the command", "it has left the ring before the job was done")
	}
	v, _, err := r.ViewWith(run.Key)
	return &entry, v, err
}

func (d *InstanceDrain) pollDrain(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	entry, v, err := d.entry(run, r)
	if err != nil {
		return nil, err
	}
	s, waiting := &Status{ID: d.ID}, ""
	if !entry.ReadOnly {
		if run.status != nil && run.status.Steps[0].Done {
			return nil, model.Fail(model.CodeRefused, "drain "+d.ID, "run the drain again if it is still needed",
				"it was made writable again, or has restarted")
		}
		if err := d.setReadOnly(ctx, run, r, true); err != nil {
			return nil, err
		}
		waiting = "the change is spreading"
	}
	own := ingesterStatus(r, run.Key, d.ID)
	s.stage(StageReadOnly, waiting, "it receives no writes")
	s.stage(StageCopy, unsettled(r, v, run.Key, d.ID), "other ingesters own its keys")
	invisible := ""
	if s.stage(StageBlocks, notUploaded(own), "blocks hold all its spans") {
		invisible = run.invisible(ctx, r, own.Uploads)
	}
	if s.stage(StageVisible, invisible, "queries read these blocks") && !entry.Drained() {
		if err := d.markDrained(ctx, run, r, entry.ReadOnlyUpdatedTimestamp); err != nil {
			return nil, err
		}
	}
	waiting = ""
	released := func(i *ringapi.IngesterView) bool { return slices.Contains(i.Drained, model.Raw(d.ID)) }
	if names := lagging(r, released); s.Next == "" && len(names) > 0 {
		waiting = "the end of the drain has not reached " + model.JoinSome(names)
	}
	if s.Done = s.stage(StageRelease, waiting, "no query reads from it"); s.Done {
		run.judgeStop(s, r, model.StopRequest{IDs: []string{d.ID}})
	}
	return s, nil
}

func (d *InstanceDrain) markDrained(ctx context.Context, run *Run, r *cluster.Views, since int64) error {
	return run.edit(ctx, r, Change{ID: d.ID, Before: "read-only", After: "drained"},
		func(i *ring.Instance) (bool, error) {
			if !i.ReadOnly || i.ReadOnlyUpdatedTimestamp != since {
				return false, source.ErrEntryChanged
			}
			changed := !i.Drained()
			i.SetDrained()
			return changed, nil
		})
}

// judgeStop decides whether the process can stop, which may also be in other rings.
func (run *Run) judgeStop(s *Status, r *cluster.Views, req model.StopRequest) {
	req.OwnLease = run.leaseID
	result, err := model.CanStop(r.All, req)
	switch {
	case err != nil:
		s.Next = "check ringctl can-stop: " + err.Error()
	case !result.OK:
		s.Next = "its process cannot stop yet: " + result.Reasons[0].String()
	default:
		s.CanStop, s.Next = true, req.IDs[0]+" can stop now"
	}
}

// ingesterStatus returns what an ingester reports about its spans; nil if it has not responded.
func ingesterStatus(r *cluster.Views, key, id string) *ringapi.IngesterStatus {
	if p := r.ProcessOf(key, id); p != nil && p.Report != nil && p.Report.Ingesters != nil {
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
		return "its upload fails: " + transport.OneLine(own.UploadError)
	}
	return "it is uploading its spans"
}

// invisible describes the uploads that queries may not read yet; "" if there is none. Query-frontends confirm them over
// gossip. Without that, they count after the time in which every process lists a block.
func (run *Run) invisible(ctx context.Context, r *cluster.Views, uploads []ringapi.Upload) string {
	probes := r.Probes()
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
	if run.Cluster.Source.Mode() != model.Store {
		confirmed := transport.Map(frontends, func(addr string) bool {
			report, err := run.Cluster.Net.CallNode(ctx, addr,
				ringapi.NodeRequest{Blocks: &ringapi.BlockQuery{Uploads: uploads}})
			return err == nil && report.UnknownBlocks != nil && *report.UnknownBlocks == 0
		})
		if len(confirmed) > 0 && !slices.Contains(confirmed, false) {
			return ""
		}
	}
	left := time.Duration((limit - uploads[len(uploads)-1].Age) * float64(time.Second))
	by := run.Cluster.Net.Now().Add(left).Truncate(10 * time.Second).Add(10 * time.Second)
	return "queries read its last blocks by " + model.FormatTime(by)
}

func (d *InstanceDrain) pollUndo(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	entry, v, err := d.entry(run, r)
	if err != nil {
		return nil, err
	}
	s, waiting := &Status{ID: d.ID}, ""
	if entry.ReadOnly {
		if err := d.setReadOnly(ctx, run, r, false); err != nil {
			return nil, err
		}
		waiting = "the change is spreading"
	}
	s.stage(StageReadOnly, waiting, "it receives writes")
	s.Done = s.stage(StageCopy, unsettled(r, v, run.Key, ""), "it has the recent spans of its keys")
	if s.Done {
		s.Next = d.ID + " receives writes"
	}
	return s, nil
}
