package client

import (
	"context"
	"fmt"
	"iter"
	"log/slog"
	"net"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/internal/clock"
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

// Watch yields snapshots until ctx ends or the loop breaks. With [Config.Join] it joins as a guest and receives changes as
// they spread; if that is not possible, it polls, and [model.Snapshot.Note] says so. It polls every [Config.Poll], less
// often if the state is larger than 5 MB, and whenever a heartbeat times out.
//
// An error means that the cluster cannot be read at the moment; the sequence continues. It ends with ctx, without an error.
func (c *Client) Watch(ctx context.Context) iter.Seq2[*model.Snapshot, error] {
	return func(yield func(*model.Snapshot, error) bool) {
		note := ""
		if c.cfg.Join && len(c.cfg.HTTP) == 0 {
			err := c.watchAsGuest(ctx, yield)
			if err == nil || ctx.Err() != nil {
				return
			}
			note = "observing: " + err.Error()
		}
		c.poll(ctx, note, yield)
	}
}

// poll reads the seeds repeatedly, always in the same order, so that it follows the view of one node.
func (c *Client) poll(ctx context.Context, note string, yield func(*model.Snapshot, error) bool) {
	p := pollSchedule{usual: max(c.cfg.Poll, time.Second)}
	var last *model.Snapshot
	for {
		s, err := c.firstSnapshot(ctx, last)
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
		if clock.Sleep(ctx, p.next(s, c.cfg.Now())) != nil {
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
		return min(retryDelay<<min(p.failures-1, 8), p.usual)
	}
	p.failures = 0
	wait := max(p.usual, pauseFor(s.StateBytes, observeRate))
	due, expires := nextExpiry(s)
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
func nextExpiry(s *model.Snapshot) (at time.Time, expires bool) {
	if s == nil {
		return at, false
	}
	for i := range s.Rings {
		r := &s.Rings[i]
		for j := range r.Instances {
			in := &r.Instances[j]
			if in.Health != model.Healthy || r.HeartbeatTimeout == 0 {
				continue
			}
			if t := expiryOf(in.Heartbeat, r); !expires || t.Before(at) {
				at, expires = t, true
			}
		}
	}
	return at, expires
}

// expiryOf returns the first moment at which an instance with this heartbeat is not healthy.
func expiryOf(heartbeat time.Time, r *model.Ring) time.Time {
	return heartbeat.Add(time.Duration(r.HeartbeatTimeout) + time.Millisecond)
}

// localAddr returns the address of this machine from which the first seed is reached. Without NAT in between, the nodes can
// reach it too.
func localAddr(ctx context.Context, seeds []string) string {
	conn, err := new(net.Dialer).DialContext(ctx, "udp", seeds[0]) // sends nothing
	if err != nil {
		return ""
	}
	defer conn.Close()
	host, _, err := net.SplitHostPort(conn.LocalAddr().String())
	if err != nil {
		return ""
	}
	return host
}

// watchAsGuest joins the cluster and follows it. It returns an error only when polling is worth a try.
func (c *Client) watchAsGuest(ctx context.Context, yield func(*model.Snapshot, error) bool) error {
	seeds, err := c.seeds(ctx)
	if err != nil {
		return err
	}
	cfg := gossip.GuestConfig{Seeds: seeds, Label: c.cfg.Label, TLS: c.cfg.TLS, Timeout: min(c.cfg.Timeout, 5*time.Second)}
	cfg.BindAddr = localAddr(ctx, seeds)
	cfg.AdvertiseAddr = cfg.BindAddr
	if c.cfg.Advertise != "" {
		host, port, err := net.SplitHostPort(c.cfg.Advertise)
		if err != nil {
			return fmt.Errorf("advertised address %q: %w", c.cfg.Advertise, err)
		}
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return fmt.Errorf("advertised address %q: %w", c.cfg.Advertise, err)
		}
		cfg.AdvertiseAddr, cfg.AdvertisePort, cfg.BindPort = host, int(n), int(n)
	}
	guest, err := gossip.JoinAsGuest(ctx, cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	// The guest must leave the cluster even when the context has ended.
	defer func() { _ = guest.Leave(context.WithoutCancel(ctx)) }()
	f := follower{client: c, guest: guest, yield: yield, seeds: seeds}
	f.run(ctx)
	return nil
}
