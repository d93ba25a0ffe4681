package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/internal/topic"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
)

// drainJudge derives the status of the drains of partitions.
type drainJudge struct {
	net     *transport.Network
	topic   *topic.Reader
	builtAt *sync.Map // when blocks first contained all data of a partition: time.Time by drainID
}

// withOneReading returns a judge that reads the Kafka topic at most once, for all partitions.
func (j *drainJudge) withOneReading() *drainJudge {
	return &drainJudge{net: j.net, topic: j.topic.Once(), builtAt: j.builtAt}
}

// judge decides what blocks the drain and what comes next. unread is the error of reading the views, if any.
func (j *drainJudge) judge(ctx context.Context, req DrainRequest, s *DrainStatus, views []*model.Snapshot,
	unread error) {
	if s.State == StateGone {
		s.done(DrainRemove, "removed")
		if len(s.Owners) > 0 {
			s.judgeOwners()
			s.Blocking = []string{}
		}
		s.Next = cmp.Or(s.Next, "none: the partition has been removed")
		return
	}
	if unread != nil {
		s.Blocking = append(s.Blocking, unread.Error())
	}
	if s.State != "INACTIVE" {
		s.listStages()
		return
	}
	s.done(DrainDeactivate, fmt.Sprintf("INACTIVE in %d of %s since %s", s.inactive, model.Plural(s.views, "view"), model.FormatTime(s.Since)))
	s.judgeWindow(j.net.Now())
	j.judgeBlocks(ctx, req, s, views[0])
	if !s.removeFirst {
		s.checkStop(req, views)
		s.judgeOwners()
	}
	if unread != nil {
		s.Steps = append(s.Steps, DrainStep{Stage: DrainViews, Text: Brief(unread)})
	}
	if s.Safe = len(s.Blocking) == 0; !s.Safe {
		s.Next = cmp.Or(s.Next, "check again: "+s.Blocking[0])
		s.listRemoval("not safe yet")
		return
	}
	if s.Next = "remove the partition"; len(s.Owners) > 0 {
		s.Next += " before its owners stop"
	}
	s.listRemoval("safe to remove")
}

// setWindow sets the window to that of the request, or to the longer one that the queries of the cluster need.
func (s *DrainStatus) setWindow(req DrainRequest, r *model.PartitionRing) {
	s.Window, s.WindowFrom = model.Duration(req.Window), model.SourceGiven
	if r.Window() > req.Window && !req.Force {
		s.Window, s.WindowFrom = model.Duration(r.Window()), r.WindowFrom()
	}
}

func (s *DrainStatus) judgeWindow(now time.Time) {
	s.QuietAt = s.Since.Add(time.Duration(s.Window))
	left, next := s.QuietAt.Sub(now), "wait until "+model.FormatTime(s.QuietAt)
	if s.WindowFrom != model.SourceGiven {
		next += fmt.Sprintf(" (the cluster's queries need a window of %s)", s.Window)
	}
	switch {
	case left <= 0:
		s.done(DrainQuiet, "no query reads from its owners")
	case s.removeFirst && !s.hasRunningOwners():
		s.done(DrainQuiet, "skipped: queries fail until a partition without owners is removed")
	default:
		s.block(DrainQuiet, fmt.Sprintf("queries may read from its owners for another %s", model.FormatAge(left)), next)
	}
}

func (s *DrainStatus) hasRunningOwners() bool { return len(s.Owners) > len(s.stale) }

// ownersHaveStopped reports whether only the entries of the owners are left.
func (s *DrainStatus) ownersHaveStopped() bool { return len(s.Owners) > 0 && !s.anyRuns }

// checkStop withholds the request to stop the owners while can-stop refuses them: they may be in other rings too.
func (s *DrainStatus) checkStop(req DrainRequest, views []*model.Snapshot) {
	if s.Next != "" || req.Force || !s.anyRuns || views[0].Probes().Product() == "" {
		return
	}
	running := slices.DeleteFunc(slices.Clone(s.Owners), func(id string) bool { return slices.Contains(s.stale, id) })
	if result, err := model.CanStop(views, model.StopRequest{IDs: running}); err == nil && !result.OK {
		s.stopRefused = result.Reasons[0].String()
		s.Next = "wait until its owners can stop: " + s.stopRefused
	}
}

// listRemoval lists the removal, and the owners if they stop after it.
func (s *DrainStatus) listRemoval(text string) {
	s.Steps = append(s.Steps, DrainStep{Stage: DrainRemove, Text: text})
	if s.removeFirst && len(s.Owners) > 0 {
		s.Steps = append(s.Steps, DrainStep{Stage: DrainOwners, Text: "its owners must run until it is removed"})
	}
}

// listStages lists the stages that follow the deactivation.
func (s *DrainStatus) listStages() {
	s.block(DrainDeactivate, "the partition is "+s.State, "deactivate it")
	ahead := func(stage DrainStage, text string) {
		s.Steps = append(s.Steps, DrainStep{Stage: stage, Text: text})
	}
	ahead(DrainQuiet, fmt.Sprintf("queries read from its owners for %s after that", model.FormatAge(time.Duration(s.Window))))
	ahead(DrainBlocks, "blocks must contain its data")
	if !s.removeFirst {
		ahead(DrainOwners, "its owners must be stopped permanently")
	}
	s.listRemoval("not safe yet")
}

// passed reports whether a stage is done.
func (s *DrainStatus) passed(stage DrainStage) bool { return s.step(stage).Done }

// step returns the progress of a stage; the zero value if it does not apply.
func (s *DrainStatus) step(stage DrainStage) DrainStep {
	if i := slices.IndexFunc(s.Steps, func(step DrainStep) bool { return step.Stage == stage }); i >= 0 {
		return s.Steps[i]
	}
	return DrainStep{}
}

func (s *DrainStatus) done(stage DrainStage, text string) {
	s.Steps = append(s.Steps, DrainStep{Stage: stage, Done: true, Text: text})
}

func (s *DrainStatus) block(stage DrainStage, why, next string) {
	s.Steps = append(s.Steps, DrainStep{Stage: stage, Text: why})
	s.Blocking = append(s.Blocking, why)
	s.Next = cmp.Or(s.Next, next)
}

func (s *DrainStatus) judgeOwners() {
	if len(s.Owners) == 0 {
		s.done(DrainOwners, "no owners")
		return
	}
	step := DrainStep{Stage: DrainOwners, Text: "stop permanently: " + strings.Join(s.Owners, ", ")}
	s.Blocking = append(s.Blocking, "owners: "+strings.Join(s.Owners, ", "))
	if s.ownersHaveStopped() {
		step.Text = "stopped, but their entries remain: " + strings.Join(s.Owners, ", ")
		s.Next = cmp.Or(s.Next, "remove the entries of its stopped owners: "+
			model.Command("forget", slices.Sorted(slices.Values(s.instances)), "--everywhere"))
	}
	s.Next = cmp.Or(s.Next, "stop its owners permanently: "+strings.Join(s.Owners, ", "))
	s.Steps = append(s.Steps, step)
}
