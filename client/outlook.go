package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// OutlookCode names what happens next to a partition, or what it waits for.
type OutlookCode string

// The codes of an [Outlook], in the order of a partition's life.
const (
	// OutlookNeedsOwners, OutlookLocked and OutlookActivation are for PENDING partitions.
	OutlookNeedsOwners OutlookCode = "needs-owners"
	OutlookLocked      OutlookCode = "locked"
	OutlookActivation  OutlookCode = "activation"
	// OutlookServes means that the partition stays as it is. OutlookUnused means that no request depends on its owners.
	OutlookServes OutlookCode = "serves"
	OutlookUnused OutlookCode = "unused"
	// OutlookQueries, OutlookBlocks and OutlookQueriers are the waits of a drain: until no query reads from the owners,
	// until blocks contain the data, and until queriers have seen these blocks.
	OutlookQueries  OutlookCode = "queries"
	OutlookBlocks   OutlookCode = "blocks"
	OutlookQueriers OutlookCode = "queriers"
	// OutlookStopRefused means that the partition no longer needs its owners, but can-stop refuses them.
	OutlookStopRefused OutlookCode = "stop-refused"
	// OutlookStopOwners means that it is safe to stop the owners for good.
	OutlookStopOwners OutlookCode = "stop-owners"
	// OutlookRemoveOwners means that the owners have stopped and their entries remain.
	OutlookRemoveOwners OutlookCode = "remove-owners"
	// OutlookRemove means that it is safe to remove the partition. If it still has owners, they stop afterwards.
	OutlookRemove OutlookCode = "remove"
	// OutlookUnknown means that a fact is missing; [Outlook].Detail names it.
	OutlookUnknown OutlookCode = "unknown"
)

// Outlook describes where a partition is in its life.
type Outlook struct {
	Code OutlookCode `json:"code"`
	// At is the time at which the wait ends, or at which the cluster acts by itself; the zero time if it is unknown.
	At time.Time `json:"at,omitzero"`
	// Detail adds the evidence, or a further wait.
	Detail string `json:"detail,omitempty"`
	// Steps are the stages of the drain of an INACTIVE partition, whether or not a drain runs.
	Steps []DrainStep `json:"steps,omitempty"`

	of model.Partition // as it was judged
}

// OutlookRequest controls [Client.Outlooks].
type OutlookRequest struct {
	// Lag also reads the Kafka topic if no partition's next step depends on it.
	Lag bool
	// OnlyLag reads nothing else, for a caller that cannot afford to read all views.
	OnlyLag bool
	// Marks may be nil. The wait for queriers then starts again with each client.
	Marks BuiltMarks
}

// BuiltMarks keeps [DrainStatus].BuiltAt between clients, because the cluster does not record it. ring is the name of
// the partition ring, or "" if it is the only one.
type BuiltMarks interface {
	BuiltAt(ring string, partition int32) time.Time
	SetBuiltAt(ring string, partition int32, at time.Time)
}

// Outlooks holds what had to be read for the outlooks of a cluster's partitions. A nil value has read nothing.
type Outlooks struct {
	// Topic is the state of the Kafka topic, if it was requested. It is nil without Kafka, or else with TopicErr.
	Topic    *ringapi.SpanLog
	TopicErr error

	drains map[partitionID]*Outlook
}

type partitionID struct {
	ring string
	id   int32
}

// Outlooks judges each partition of a snapshot that is on its way out, exactly as a drain would, and changes nothing.
// It reads all views if there is such a partition. What cannot be read makes an outlook unknown.
func (c *Client) Outlooks(ctx context.Context, s *model.Snapshot, req OutlookRequest) *Outlooks {
	out := &Outlooks{drains: map[partitionID]*Outlook{}}
	drains := c.drains.withOneReading()
	var views []*model.Snapshot
	var unread error
	for i := range s.PartitionRings {
		r := &s.PartitionRings[i]
		for _, p := range WithRemoved(r) {
			if req.OnlyLag || !leaves(r, &p) {
				continue
			}
			if views == nil && unread == nil {
				views, unread = c.ViewsReusing(ctx, s)
			}
			out.drains[partitionID{r.Key, p.ID}] = drains.outlook(ctx, views, unread, r, &p, req)
		}
	}
	if (req.Lag || req.OnlyLag) && len(s.PartitionRings) > 0 {
		out.Topic, out.TopicErr = drains.topic.Describe(ctx, s)
	}
	return out
}

// WithRemoved returns the partitions of a ring, followed by the missing ones that still have owners, in the state
// [StateGone]. The caller must not change the result.
func WithRemoved(r *model.PartitionRing) []model.Partition {
	all := slices.Clip(r.Partitions)
	for _, o := range r.Orphans {
		at := slices.IndexFunc(all, func(p model.Partition) bool { return p.ID == o.Partition })
		if at < 0 {
			at, all = len(all), append(all, model.Partition{ID: o.Partition, State: StateGone, Verdict: model.Warning})
		}
		all[at].Owners = append(all[at].Owners, o)
		if o.Readable() {
			all[at].HealthyOwners++
		}
	}
	return all
}

// leaves reports whether a drain decides the next step of a partition.
func leaves(r *model.PartitionRing, p *model.Partition) bool {
	return r.HoldsData() && (p.State == "INACTIVE" || p.State == StateGone)
}

// Of returns the outlook of a partition in a snapshot, which may be later than the one that was read. It does no I/O.
//
// What a drain has found counts only while the partition and its owners are as they were then. Otherwise a partition
// that was activated again, or that has lost an owner, could still be called safe to stop.
func (o *Outlooks) Of(s *model.Snapshot, r *model.PartitionRing, p *model.Partition) *Outlook {
	switch {
	case !r.HoldsData():
		return &Outlook{Code: OutlookUnused, of: *p}
	case p.State == "PENDING":
		return pendingOutlook(s, r, p)
	case p.State == "ACTIVE":
		return &Outlook{Code: OutlookServes, of: *p}
	case !leaves(r, p):
		return &Outlook{Code: OutlookUnknown, Detail: "its state is unknown", of: *p}
	}
	if o != nil {
		if read := o.drains[partitionID{r.Key, p.ID}]; read != nil && samePartition(&read.of, p) {
			return read
		}
	}
	window := DrainStatus{Since: p.Since}
	window.setWindow(observingDrain(r, p.ID), r)
	if quietAt := p.Since.Add(time.Duration(window.Window)); quietAt.After(s.At) && p.HealthyOwners > 0 {
		return &Outlook{Code: OutlookQueries, At: quietAt, of: *p}
	}
	return &Outlook{Code: OutlookUnknown, Detail: "not checked yet", of: *p}
}

func samePartition(a, b *model.Partition) bool {
	return a.State == b.State && a.Since.Equal(b.Since) && a.Locked == b.Locked && slices.Equal(a.Owners, b.Owners)
}

// observingDrain returns the drain that an outlook describes.
func observingDrain(r *model.PartitionRing, id int32) DrainRequest {
	return DrainRequest{Ring: r.Key, Partition: id, Window: OutlookWindow(r)}
}

// OutlookWindow returns the [DrainRequest].Window with which a drain waits exactly as long as an [Outlook] says. It is
// zero if the cluster reports how long its queries need the owners, because a drain always waits for that.
func OutlookWindow(r *model.PartitionRing) time.Duration {
	if r.WindowFrom() != model.SourceCluster || r.Window() == 0 {
		return DefaultDrainWindow
	}
	return 0
}

func pendingOutlook(s *model.Snapshot, r *model.PartitionRing, p *model.Partition) *Outlook {
	o := &Outlook{Code: OutlookActivation, of: *p}
	timers, known := s.TimersOf(r, p.Owners)
	switch {
	case p.Locked:
		o.Code = OutlookLocked
	case p.HealthyOwners == 0: // only a running owner activates a partition
		o.Code, o.Detail = OutlookNeedsOwners, "a healthy owner"
	case known && len(p.Owners) < timers.MinOwners:
		o.Code, o.Detail = OutlookNeedsOwners, model.Plural(timers.MinOwners-len(p.Owners), "more owner")
	default:
		if known {
			o.At = timers.ActiveAt(r, p)
		}
		o.Detail = zonesOfOwners(r, p)
	}
	return o
}

// outlook judges one partition that is on its way out.
func (j *drainJudge) outlook(ctx context.Context, views []*model.Snapshot, unread error, r *model.PartitionRing,
	p *model.Partition, req OutlookRequest) *Outlook {
	if len(views) == 0 {
		return &Outlook{Code: OutlookUnknown, Detail: "the nodes could not be read", of: *p}
	}
	drain, name := observingDrain(r, p.ID), ""
	if len(views[0].PartitionRings) > 1 {
		name = r.Name
	}
	if req.Marks != nil {
		drain.BuiltAt = req.Marks.BuiltAt(name, p.ID)
	}
	s, err := j.status(ctx, drain, r, views, unread, true)
	if err != nil {
		return &Outlook{Code: OutlookUnknown, Detail: err.Error(), of: *p}
	}
	if req.Marks != nil && !s.BuiltAt.Equal(drain.BuiltAt) {
		req.Marks.SetBuiltAt(name, p.ID, s.BuiltAt)
	}
	o := &Outlook{Steps: s.Steps, of: *p}
	o.Code, o.At, o.Detail = s.outlook(p.State, unread)
	if o.Code == OutlookRemove && len(p.Owners) == 0 && !p.Locked {
		if timers, ok := views[0].TimersOf(r, r.AllOwners()); ok && timers.RemoveAfter > 0 {
			o.At = p.Since.Add(timers.RemoveAfter)
		}
	}
	return o
}

// outlook names the first stage of the drain that is not done. state is the one that the caller shows.
//
// An operator acts on an outlook without a further check, so it must not call a stop safe on less than full evidence.
// Where a drain goes on with a warning, because a view is missing or nothing reports what blocks contain, the outlook
// is unknown.
func (s *DrainStatus) outlook(state string, unread error) (code OutlookCode, at time.Time, detail string) {
	gone, blocks := s.State == StateGone, s.step(DrainBlocks)
	if n := len(s.unbuilt); n > 1 {
		detail = fmt.Sprintf("%s (and %d more)", s.unbuilt[0], n-1)
	} else if n == 1 {
		detail = s.unbuilt[0]
	}
	switch {
	case s.State != state:
		return OutlookUnknown, at, "nodes disagree about its state"
	case !gone && !s.passed(DrainQuiet):
		return OutlookQueries, s.QuietAt, detail
	case len(s.unbuilt) > 0:
		return OutlookBlocks, at, detail
	case !s.seenAt.IsZero():
		return OutlookQueriers, s.seenAt, ""
	case unread != nil:
		return OutlookUnknown, at, Brief(unread)
	case s.stopRefused != "":
		return OutlookStopRefused, at, s.stopRefused
	case !gone && s.hasRunningOwners() && !blocks.Done:
		return OutlookUnknown, at, "no query needs its owners, but nothing reports whether blocks contain its data"
	case !gone && !blocks.Done:
		return OutlookUnknown, at, "its owners have stopped, and nothing has recorded whether blocks contain its data"
	case s.Safe:
		return OutlookRemove, at, ""
	case s.anyRuns:
		return OutlookStopOwners, at, ""
	}
	return OutlookRemoveOwners, at, ""
}
