// Package watch follows a cluster over time: as a guest that receives its gossip, or by polling a node.
package watch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// minShowInterval is the minimum time between two snapshots of a joined watch.
	minShowInterval = 500 * time.Millisecond
	// retryDelay is the first delay after a failed poll; it doubles up to the poll interval.
	retryDelay = time.Second
	// observeRate limits how many bytes per second a watch reads in the long run without joining, and earlyRate while
	// heartbeats expire.
	observeRate = 1 << 20
	earlyRate   = 4 << 20
)

// pauseFor returns how long to pause after reading so many bytes, to keep to a rate.
func pauseFor(bytes, rate int) time.Duration {
	return time.Duration(float64(bytes) / float64(rate) * float64(time.Second))
}

// Watcher follows one cluster.
type Watcher struct {
	Cluster *cluster.Reader
	// Poll is the usual interval between two reads of a node.
	Poll time.Duration
	// Join is the gossip cluster to join as a guest; nil to poll only. Advertise is the address of the guest, if
	// stated.
	Join      *source.Gossip
	Advertise string
}

// Run yields snapshots and errors until ctx ends or yield returns false. If it cannot join, it polls.
func (w *Watcher) Run(ctx context.Context, yield func(*model.Snapshot, error) bool) {
	note := ""
	if w.Join != nil {
		err := errForgotten
		for errors.Is(err, errForgotten) {
			err = w.watchAsGuest(ctx, yield)
		}
		if err == nil || ctx.Err() != nil {
			return
		}
		note = "observing: " + err.Error()
	}
	w.poll(ctx, note, yield)
}

// poll reads the seeds repeatedly, always in the same order, so that it follows the view of one node.
func (w *Watcher) poll(ctx context.Context, note string, yield func(*model.Snapshot, error) bool) {
	p := pollSchedule{usual: max(w.Poll, time.Second)}
	var last *model.Snapshot
	for {
		s, err := w.Cluster.Refresh(ctx, last)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			last = s
		}
		if err == nil && note != "" {
			s.Note = note
		}
		if !yield(s, err) {
			return
		}
		if clock.Sleep(ctx, p.next(s, w.Cluster.Net.Now())) != nil {
			return
		}
	}
}

// pollSchedule decides when to poll next.
type pollSchedule struct {
	usual time.Duration
	// failures counts consecutive failed polls.
	failures int
	// early is the latest time scheduled because of an expiring heartbeat.
	early time.Time
}

// next returns the delay after a poll; s is nil after a failure.
func (p *pollSchedule) next(s *model.Snapshot, now time.Time) time.Duration {
	if s == nil {
		p.failures++
		return backoff.Policy{First: retryDelay, Max: p.usual}.Delay(p.failures - 1)
	}
	p.failures = 0
	wait := max(p.usual, pauseFor(s.StateBytes, observeRate))
	due, expires := nextExpiry(s, shownHeartbeat)
	if !expires || due.Sub(now) >= wait {
		return wait
	}
	// The first expiry is shown on time. If many follow, one poll covers several of them.
	if rest := p.early.Add(max(minShowInterval, pauseFor(s.StateBytes, earlyRate))); due.Before(rest) {
		due = rest
	}
	p.early = due
	return min(wait, max(due.Sub(now), 0))
}

// nextExpiry returns when the next healthy instance becomes unhealthy without a new heartbeat.
func nextExpiry(s *model.Snapshot,
	heartbeat func(*model.Ring, *model.Instance) (time.Time, bool)) (at time.Time, expires bool) {
	for i := range s.Rings {
		r := &s.Rings[i]
		for j := range r.Instances {
			in := &r.Instances[j]
			if in.Health != model.Healthy || r.HeartbeatTimeout == 0 {
				continue
			}
			last, known := heartbeat(r, in)
			if t := last.Add(time.Duration(r.HeartbeatTimeout) + time.Millisecond); known && (!expires || t.Before(at)) {
				at, expires = t, true
			}
		}
	}
	return at, expires
}

func shownHeartbeat(_ *model.Ring, in *model.Instance) (time.Time, bool) { return in.Heartbeat, true }

// localAddr returns the address of this machine from which the first seed is reached. Without NAT in between, the nodes
// can reach it too.
func localAddr(ctx context.Context, seeds []string) string {
	conn, err := new(net.Dialer).DialContext(ctx, "udp", seeds[0]) // sends nothing
	if err != nil {
		return ""
	}
	defer conn.Close()
	return transport.Host(conn.LocalAddr().String())
}

// errForgotten ends the watch of a guest that the nodes no longer know, for example because all of them have restarted.
var errForgotten = errors.New("the cluster has lost this guest")

// watchAsGuest joins the cluster and follows it. It returns an error only when polling is worth a try.
func (w *Watcher) watchAsGuest(ctx context.Context, yield func(*model.Snapshot, error) bool) error {
	seeds, err := w.Join.Seeds(ctx)
	if err != nil {
		return err
	}
	dialer := w.Join.Net.Gossip(transport.ExchangeTimeout)
	cfg := gossip.GuestConfig{Seeds: seeds, Label: dialer.Label, TLS: w.Join.Net.TLS, Timeout: dialer.Timeout}
	cfg.Codecs = []gossip.Codec{gossipkv.RingCodec{}}
	cfg.BindAddr = localAddr(ctx, seeds)
	cfg.AdvertiseAddr = cfg.BindAddr
	if w.Advertise != "" {
		host, port, err := net.SplitHostPort(w.Advertise)
		if err != nil {
			return fmt.Errorf("advertised address %q: %w", w.Advertise, err)
		}
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return fmt.Errorf("advertised address %q: %w", w.Advertise, err)
		}
		cfg.AdvertiseAddr, cfg.AdvertisePort, cfg.BindPort = host, int(n), int(n)
	}
	guest, err := gossip.JoinAsGuest(ctx, cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	// The guest must leave the cluster even when the context has ended.
	defer func() { _ = guest.Leave(context.WithoutCancel(ctx)) }()
	f := follower{Watcher: w, guest: guest, yield: yield, seeds: seeds}
	f.run(ctx)
	if f.isForgotten {
		return errForgotten
	}
	return nil
}
