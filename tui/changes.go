package tui

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/tui/screen"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// changes guides changes from their dialog to their result. Drains continue in the
// background when their dialog is closed.
type changes struct {
	ctx      context.Context
	source   Source
	timeout  time.Duration
	requests *requests
	feed     *viewmodel.Feed

	dialog  *screen.Dialog // the open one, or nil
	id      int            // of its latest request
	drains  []*drain
	spinner int
	undo    []screen.Change // reverts the latest change
	warned  bool            // whether quitting has been refused once
}

// drain is a drain or a rebalance in progress. It ends with the dashboard at the latest, and can be
// continued later, because its progress is stored in the ring.
type drain struct {
	id     int
	dialog *screen.Dialog
	stop   context.CancelFunc
}

type (
	planMsg struct {
		id   int
		plan *client.Plan
		err  error
	}
	progressMsg struct {
		id       int
		progress client.Progress
		more     <-chan client.Progress
	}
	resultMsg struct {
		id     int
		result *client.Result
		err    error
	}
	spinMsg struct{}
)

func spin() tea.Cmd {
	return tea.Tick(updateInterval, func(time.Time) tea.Msg { return spinMsg{} })
}

// open opens the dialog of a change and runs its checks. If the change is a drain in
// progress, it opens the existing dialog.
func (c *changes) open(ch screen.Change, scene *viewmodel.Scene) tea.Cmd {
	for _, d := range c.drains {
		if d.dialog.Change.Same(ch) {
			c.dialog = d.dialog
			return nil
		}
	}
	c.dialog = screen.NewDialog(ch)
	c.dialog.Flags, c.dialog.RingName, c.dialog.Scene = c.source.About().Flags, scene.RingName(ch.Ring), scene
	return c.check()
}

// checkAgainIfDue repeats the checks of a change that was too early, once its wait is over.
func (c *changes) checkAgainIfDue(now time.Time) tea.Cmd {
	if c.dialog == nil || !c.dialog.RestartIfDue(now) {
		return nil
	}
	return c.check()
}

// check runs the checks of the open dialog.
func (c *changes) check() tea.Cmd {
	c.id = c.requests.next()
	ch := c.dialog.Change
	id, parent, src, timeout := c.id, c.ctx, c.source, c.timeout
	check := func() tea.Msg {
		ctx, cancel := context.WithTimeout(parent, timeout)
		defer cancel()
		p, err := src.Plan(ctx, ch)
		return planMsg{id: id, plan: p, err: err}
	}
	return tea.Batch(check, spin())
}

func (c *changes) onPlan(msg planMsg) {
	if msg.id == c.id && c.dialog != nil {
		c.dialog.SetPlan(msg.plan, msg.err)
	}
}

// handleKey passes a key to the open dialog.
func (c *changes) handleKey(key, text string) tea.Cmd {
	if key == screen.StopKey && c.dialog.Stoppable() {
		for _, d := range c.drains {
			if d.dialog == c.dialog {
				d.stop()
				c.dialog.Stop()
			}
		}
		return nil
	}
	confirmed, closed := c.dialog.HandleKey(key, text)
	if closed {
		c.dialog, c.id = nil, 0
	}
	if confirmed {
		c.warned = false
		return c.apply(c.dialog.Plan())
	}
	return nil
}

// apply makes a confirmed change. The progress channel holds only the latest progress.
func (c *changes) apply(p *client.Plan) tea.Cmd {
	id, ctx, src, reason := c.id, c.ctx, c.source, c.dialog.Reason()
	if screen.RunsLong(p.Action) {
		var stop context.CancelFunc
		ctx, stop = context.WithCancel(ctx)
		c.drains = append(c.drains, &drain{id: id, dialog: c.dialog, stop: stop})
	}
	latest := make(chan client.Progress, 1)
	run := func() tea.Msg {
		defer close(latest)
		r, err := src.Apply(ctx, p, reason, func(p client.Progress) { replace(latest, p) })
		return resultMsg{id: id, result: r, err: err}
	}
	return tea.Batch(run, readProgress(id, latest), spin())
}

// replace puts p into the channel, in place of progress that was not read yet. It keeps
// the result of a completed step.
func replace(latest chan client.Progress, p client.Progress) {
	select {
	case old := <-latest:
		if p.Made == nil {
			p.Made = old.Made
		}
	default:
	}
	select {
	case latest <- p:
	default: // newer progress has been added concurrently
	}
}

func readProgress(id int, more <-chan client.Progress) tea.Cmd {
	return func() tea.Msg {
		p, open := <-more
		if !open {
			return nil
		}
		return progressMsg{id: id, progress: p, more: more}
	}
}

func (c *changes) drainByID(id int) *drain {
	i := slices.IndexFunc(c.drains, func(d *drain) bool { return d.id == id })
	if i < 0 {
		return nil
	}
	return c.drains[i]
}

func (c *changes) onProgress(msg progressMsg, now time.Time) tea.Cmd {
	if d := c.drainByID(msg.id); d != nil {
		d.dialog.SetProgress(msg.progress)
		if made := msg.progress.Made; made != nil && screen.IsJob(made.Plan.Action) {
			for _, s := range made.Plan.Steps {
				c.feed.AddNote(now, false, fmt.Sprintf("%s: %s, %s -> %s", d.dialog.Change.Title(), s.ID, s.Before, s.After))
			}
		} else if made != nil && made.Plan.Action != client.RemovePartition { // the removal is the result
			c.feed.AddNote(now, made.Converged < made.Total, fmt.Sprintf("%s: %s, %d of %d members agree", d.dialog.Change.Title(), made.Plan.Action, made.Converged, made.Total))
		}
	} else if msg.id == c.id && c.dialog != nil {
		c.dialog.SetProgress(msg.progress)
	}
	return readProgress(msg.id, msg.more)
}

// onResult adds the result to the event feed. It returns the result as a message if its
// dialog is closed.
func (c *changes) onResult(msg resultMsg, now time.Time) string {
	dialog := c.dialog
	if d := c.drainByID(msg.id); d != nil {
		d.stop()
		dialog = d.dialog
		c.drains = slices.DeleteFunc(c.drains, func(o *drain) bool { return o == d })
	} else if msg.id != c.id || dialog == nil {
		return ""
	}
	dialog.SetResult(msg.result, msg.err)
	c.undo = dialog.Undo()
	text, bad := dialog.Outcome()
	c.feed.AddNote(now, bad, text)
	if c.dialog == dialog {
		return ""
	}
	return text
}

// onSpin animates the dialog while it is busy.
func (c *changes) onSpin() tea.Cmd {
	if c.dialog == nil || !c.dialog.Busy() {
		return nil
	}
	c.spinner++
	return spin()
}

// draining names the drains and the rebalance that are in progress, if there are any.
func (c *changes) draining() string {
	var ids, others []string
	for _, d := range c.drains {
		switch ch := d.dialog.Change; ch.Action {
		case client.Rebalance:
			others = append(others, "rebalancing")
		case client.UndoDrain:
			others = append(others, "undoing a drain")
		default:
			ids = append(ids, ch.IDs...)
		}
	}
	if len(ids) > 0 {
		others = append(others, "draining "+strings.Join(ids, ", "))
	}
	return strings.Join(others, ", ")
}

// refuseQuit returns a warning the first time that quitting would abandon a change.
func (c *changes) refuseQuit() string {
	applying := c.dialog != nil && c.dialog.Phase() == screen.Applying
	if c.warned || len(c.drains) == 0 && !applying {
		return ""
	}
	c.warned = true
	if len(c.drains) > 0 {
		return c.draining() + ": quitting interrupts it; repeat the key to quit"
	}
	return "a change is in progress; repeat the key to quit without waiting for its result"
}
