package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// detailSource is a source that can read [viewmodel.Details]. Each method also returns the pause until it may be called
// again.
type detailSource interface {
	partitionDetails(ctx context.Context, s *model.Snapshot, lag bool) (viewmodel.Details, time.Duration)
	ringDetails(ctx context.Context, s *model.Snapshot, key string) (viewmodel.Details, time.Duration)
}

// details reads the details of the current screen in the background, one reading at a time.
type details struct {
	ctx     context.Context
	source  detailSource // nil if the source has none
	timeout time.Duration

	subject detailSubject
	running bool
	due     time.Time
	last    viewmodel.Details
	// scene is plain with the details.
	plain, scene *viewmodel.Scene
}

// detailSubject names the details that a screen needs; the zero value stands for none.
type detailSubject struct {
	partitions, lag bool
	ring            string
}

type detailsMsg struct {
	details *details
	subject detailSubject
	read    viewmodel.Details
	pause   time.Duration
}

func (s *screens) detailSubject() detailSubject {
	switch s.current {
	case "partitions", "partition":
		return detailSubject{partitions: true, lag: true}
	case "overview":
		return detailSubject{partitions: true}
	case "ring":
		return detailSubject{ring: s.ring.Key()}
	}
	return detailSubject{}
}

// readDetailsIfDue starts the next reading. Details that are no longer renewed are dropped at once, so that a screen
// never returns to an old "safe to stop".
func (s *session) readDetailsIfDue(now time.Time) tea.Cmd {
	d, subject := s.details, s.screens.detailSubject()
	if d.source == nil || s.timeline.live == nil || s.timeline.lost != nil {
		subject = detailSubject{}
	}
	if subject != d.subject {
		d.subject, d.due, d.last, d.plain = subject, time.Time{}, viewmodel.Details{}, nil
	}
	if subject == (detailSubject{}) || d.running || now.Before(d.due) {
		return nil
	}
	d.running = true
	snap := s.timeline.live.Snap
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(d.ctx, d.timeout)
		defer cancel()
		msg := detailsMsg{details: d, subject: subject}
		if subject.partitions {
			msg.read, msg.pause = d.source.partitionDetails(ctx, snap, subject.lag)
		} else {
			msg.read, msg.pause = d.source.ringDetails(ctx, snap, subject.ring)
		}
		return msg
	}
}

func (d *details) onRead(msg detailsMsg, now time.Time) {
	d.running = false
	if msg.subject == d.subject {
		d.last, d.due, d.plain = msg.read, now.Add(msg.pause), nil
	}
}

// on returns a scene with the details. A paused or earlier moment has none.
func (d *details) on(scene *viewmodel.Scene, frozen bool) *viewmodel.Scene {
	if scene == nil || frozen || d.source == nil {
		return scene
	}
	if scene != d.plain {
		d.plain, d.scene = scene, new(*scene)
		d.scene.Details = d.last
	}
	return d.scene
}

const (
	// detailsInterval is the pause between readings in a small cluster.
	detailsInterval = 2 * time.Second
	// The next steps of INACTIVE partitions need the views of all nodes. outlookBytesPerSecond limits that traffic, and
	// above maxOutlookBytes the dashboard does without them.
	outlookBytesPerSecond = 2 << 20
	maxOutlookBytes       = 64 << 20
	// maxReplicas is the number of processes above which the metrics of their replicas are not read.
	maxReplicas = 50
)

func (c *liveSource) partitionDetails(ctx context.Context, s *model.Snapshot,
	lag bool) (viewmodel.Details, time.Duration) {
	bytes := s.StateBytes * len(s.Nodes)
	d := viewmodel.Details{TooLarge: bytes > maxOutlookBytes}
	if lag || !d.TooLarge {
		d.Outlooks = c.client.Outlooks(ctx, s, client.OutlookRequest{Lag: lag, OnlyLag: d.TooLarge, Marks: c.about.Marks})
	}
	return d, max(detailsInterval, time.Duration(min(bytes, maxOutlookBytes))*time.Second/outlookBytesPerSecond)
}

func (c *liveSource) ringDetails(ctx context.Context, s *model.Snapshot,
	key string) (viewmodel.Details, time.Duration) {
	var urls []string
	if r, ok := s.Ring(key); ok && !r.Unused && (r.Name == "ingester" || r.Name == "live-store") {
		for i := range r.Instances {
			if p := r.Instances[i].Process(); p != nil && p.Report != nil && p.URL != "" {
				urls = append(urls, p.URL)
			}
		}
	}
	var d viewmodel.Details
	if len(urls) > 0 && len(urls) <= maxReplicas {
		d.Replicas, _ = c.client.Replicas(ctx, urls) // the table shows the processes that do not respond
	}
	return d, max(detailsInterval, time.Duration(len(urls))*time.Second/4)
}
