package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// requests numbers requests, so that outdated results can be dropped.
type requests struct{ last int }

func (r *requests) next() int { r.last++; return r.last }

// poller reads the views of all members at intervals.
type poller struct {
	ctx      context.Context
	source   Source
	interval time.Duration
	timeout  time.Duration
	clock    func() time.Time
	requests *requests

	last    *viewmodel.Poll
	id      int // of the latest poll
	running bool
}

type (
	pollMsg struct {
		id   int
		poll *viewmodel.Poll
	}
	pollDueMsg struct{ id int }
)

const (
	// pollBytesPerSecond limits the traffic: every member has to encode its whole state.
	pollBytesPerSecond = 1 << 18
	// maxPollPause is the longest pause that this limit can cause.
	maxPollPause = 10 * time.Minute
	// pollSoon is the interval while members disagree and after a change.
	pollSoon = 3 * time.Second
)

// poll reads all members now, unless a poll is running.
func (p *poller) poll() tea.Cmd {
	if p.running {
		return nil
	}
	p.running, p.id = true, p.requests.next()
	id, parent, src, timeout, clock, previous := p.id, p.ctx, p.source, p.timeout, p.clock, p.last
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(parent, timeout)
		defer cancel()
		views, err := src.Views(ctx)
		var result viewmodel.Poll
		if len(views) == 0 && previous != nil {
			result = *previous
		} else {
			result = *viewmodel.NewPoll(clock(), views, src.Examine(views))
		}
		result.Failed = len(views) == 0
		result.Err = ""
		if err != nil && result.Failed {
			result.Err = err.Error()
		} else if err != nil {
			result.Err = client.Brief(err)
		}
		return pollMsg{id: id, poll: &result}
	}
}

// onPoll stores a result and schedules the next poll.
func (p *poller) onPoll(msg pollMsg) tea.Cmd {
	p.running, p.last = false, msg.poll
	if p.last.Disagreeing() > 0 {
		return p.schedule(min(pollSoon, p.interval))
	}
	return p.schedule(p.interval)
}

// onSnapshot polls after the first snapshot, and soon after a change.
func (p *poller) onSnapshot(changed bool, now time.Time) tea.Cmd {
	switch {
	case p.id == 0:
		return p.poll()
	case changed && p.last != nil:
		return p.schedule(min(pollSoon, p.interval) - now.Sub(p.last.At))
	}
	return nil
}

// schedule starts a poll after a delay, unless another one has started by then.
func (p *poller) schedule(after time.Duration) tea.Cmd {
	bytes := 0
	if p.last != nil {
		for _, v := range p.last.Views {
			bytes += v.StateBytes
		}
	}
	pause := min(time.Duration(bytes)*time.Second/pollBytesPerSecond, maxPollPause)
	due := pollDueMsg{p.id}
	return tea.Tick(max(after, pause), func(time.Time) tea.Msg { return due })
}

func (p *poller) onDue(msg pollDueMsg) tea.Cmd {
	if msg.id != p.id {
		return nil
	}
	return p.poll()
}

// refresh polls if the latest result is older than the interval.
func (p *poller) refresh(now time.Time) tea.Cmd {
	if p.last == nil || now.Sub(p.last.At) < p.interval {
		return nil
	}
	return p.poll()
}
