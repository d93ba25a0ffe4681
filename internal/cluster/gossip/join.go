package gossip

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/security"
)

// The errors with which Run fails at start.
var (
	ErrJoin         = errors.New("could not join the cluster")
	ErrAdvertise    = errors.New("the advertised address does not reach this node")
	errNoAddress    = errors.New("join_members resolve to no address")
	errOnlySelf     = errors.New("join_members name only this member")
	errAloneMembers = errors.New("no other member answered")
)

// Joined is closed after the first join: a few nodes have responded, or none are configured. Before that the store is
// empty or outdated, so wait for it before reading or writing values.
func (c *Cluster) Joined() <-chan struct{} { return c.joined }

// Run checks the advertised address, joins the cluster and maintains the membership until ctx is done. Then it sends
// remaining local changes, leaves, and returns nil. It fails early when the address is wrong, or when joining fails
// and the settings declare that fatal.
func (c *Cluster) Run(ctx context.Context) error {
	err := c.checkAdvertised(ctx)
	if err == nil {
		err = c.fastJoin(ctx)
	}
	if ctx.Err() != nil {
		c.leaveAndLog()
		return nil
	}
	if err != nil {
		return fmt.Errorf("gossip: %w", errors.Join(err, c.Leave()))
	}
	c.mu.Lock()
	c.joinedOnce = true
	c.mu.Unlock()

	inner, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if !c.startBackground(inner, cancel) {
		return nil
	}
	c.joinOnce.Do(func() { close(c.joined) }) // at the end, because Close waits for the background goroutines
	select {
	case <-inner.Done():
	case <-c.closed:
		return nil
	}
	if err := context.Cause(inner); ctx.Err() == nil {
		return fmt.Errorf("gossip: %w", err)
	}
	c.drain()
	c.leaveAndLog()
	return nil
}

// leaveAndLog leaves and logs a failure, which is normal for the last node of a cluster.
func (c *Cluster) leaveAndLog() {
	if err := c.Leave(); err != nil {
		c.log.Warn("gossip: no node confirmed that this one leaves; the others will detect it", "err", err)
	}
}

// startBackground starts the periodic tasks, unless the cluster is closed. Close waits for all goroutines started
// before it.
func (c *Cluster) startBackground(ctx context.Context, cancel context.CancelCauseFunc) bool {
	c.lifecycle.Lock()
	defer c.lifecycle.Unlock()
	select {
	case <-c.closed:
		return false
	default:
	}
	c.wg.Go(func() {
		if err := c.fullJoin(ctx); err != nil && c.cfg.AbortIfClusterJoinFails {
			cancel(err)
			return
		}
		c.rejoin(ctx)
	})
	c.wg.Go(func() { c.every(ctx, max(c.cfg.ObsoleteEntriesTimeout/2, time.Second), c.expire) })
	c.wg.Go(func() { c.sendAllLarge(ctx) })
	if zone := c.cfg.Meter.Zone(); zone != "" {
		c.wg.Go(func() { c.sendHeartbeatsByZone(ctx, zone) })
	}
	if c.cfg.Memory != nil {
		c.wg.Go(func() { c.rememberMembers(ctx) })
	}
	if c.cfg.RejoinInterval > 0 {
		c.wg.Go(func() { c.seekLostMembers(ctx) })
	}
	if c.cfg.PullPushInterval > 0 {
		c.wg.Go(func() { c.catchUpAfterSilences(ctx) })
	}
	if c.cfg.NotifyInterval > 0 {
		c.wg.Go(func() { c.every(ctx, c.cfg.NotifyInterval, c.watch.flush) })
	}
	return true
}

func (c *Cluster) every(ctx context.Context, d time.Duration, f func()) {
	t := time.NewTicker(d)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			f()
		case <-ctx.Done():
			return
		case <-c.closed:
			return
		}
	}
}

func (c *Cluster) expire() {
	c.mu.Lock()
	gone := c.store.Expire(time.Now())
	c.mu.Unlock()
	for _, key := range gone {
		c.log.Info("gossip: deleted key dropped", "key", key)
		c.watch.changed(key)
	}
}

// sendAllLarge calls sendLarge once per gossip interval, but only while there is something to send.
func (c *Cluster) sendAllLarge(ctx context.Context) {
	var next <-chan time.Time
	for queued := c.queue.hasLarge; ; {
		select {
		case <-queued:
		case <-next:
		case <-ctx.Done():
			return
		case <-c.closed:
			return
		}
		queued, next = c.queue.hasLarge, nil
		if c.sendLarge() {
			queued, next = nil, time.After(c.cfg.GossipInterval)
		}
	}
}

// sendLarge sends the next change that is too large for packets to a few nodes over streams, if there is one.
func (c *Cluster) sendLarge() (found bool) {
	msg := c.queue.takeLarge(c.transmissions())
	if msg == nil {
		return false
	}
	others := c.roster.others(c.name)
	rand.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	for _, n := range others[:min(c.cfg.GossipNodes, len(others))] {
		if err := c.ml.SendReliable(n, msg); err != nil {
			c.log.Warn("gossip: large change not sent", "to", n.Name, "bytes", len(msg), "err", err)
		}
	}
	return true
}

// Retries of the check of the advertised address.
const (
	checksAgain = 2
	checkPause  = 200 * time.Millisecond
)

// checkAdvertised dials the advertised address and expects this node to respond. A response of another node, or a
// refused connection to a local address, is an error: other nodes would list this one but never reach it. A remote
// address that does not respond is only a warning, because not every network lets a node connect to itself from
// outside.
func (c *Cluster) checkAdvertised(ctx context.Context) error {
	if c.cfg.DisableAdvertiseAddressCheck {
		return nil
	}
	addr := c.Addr()
	d := c.dialer()
	var certificate *tls.CertificateVerificationError
	view, err := d.Pull(ctx, addr)
	for again := 0; err != nil && ctx.Err() == nil && !errors.Is(err, ErrTimeout) && again < checksAgain; again++ {
		if clock.Sleep(ctx, checkPause) == nil { // a single exchange may fail under load
			view, err = d.Pull(ctx, addr)
		}
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err == nil && slices.ContainsFunc(view.Nodes, func(n wire.Node) bool { return n.Name == c.name }):
		return nil
	case err == nil:
		return fmt.Errorf("%w: another node responds at %s; check advertise_addr and advertise_port", ErrAdvertise, addr)
	case isLocal(addr) && !errors.Is(err, ErrTimeout) && !errors.As(err, &certificate):
		// The port is right, so the handshake has failed. Its alert may get lost when the connection is reset.
		if d.TLS != nil && strings.HasSuffix(addr, fmt.Sprint(":", c.transport.port())) {
			if op, ok := errors.AsType[*net.OpError](err); !ok || op.Op != "dial" {
				return fmt.Errorf("this node refuses its own certificate: %w", cmp.Or(security.CheckUsage(d.TLS), err))
			}
		}
		return fmt.Errorf("%w: %s is an address of this machine, but we listen on port %d; check advertise_port: %w",
			ErrAdvertise, addr, c.transport.port(), err)
	}
	c.log.Warn("gossip: this node cannot reach itself at its advertised address; if other nodes cannot either, they will report it as dead",
		"addr", addr, "err", err)
	return nil
}

func (c *Cluster) dialer() Dialer {
	return Dialer{Label: c.cfg.ClusterLabel, TLS: c.transport.dialTLS(), Timeout: c.cfg.StreamTimeout, Dial: c.net.Dial}
}

// isLocal reports whether "ip:port" is an address of this machine.
func isLocal(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	if ip.IsLoopback() {
		return true
	}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return false
	}
	return slices.ContainsFunc(addrs, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.Equal(ip)
	})
}

// seeds resolves addresses, without our own. It logs those that fail, and returns an error if none remain.
func (c *Cluster) seeds(ctx context.Context, names []string) ([]string, error) {
	var out []string
	for _, name := range names {
		addrs, err := resolver{net.DefaultResolver}.addresses(ctx, name)
		if err != nil {
			c.log.Warn("gossip: resolve a seed", "err", err)
		}
		out = append(out, addrs...)
	}
	slices.Sort(out)
	out = slices.Compact(out)
	if len(out) == 0 {
		return nil, errNoAddress
	}
	out = slices.DeleteFunc(out, func(a string) bool { return a == c.Addr() })
	if len(out) == 0 {
		return nil, errOnlySelf
	}
	return out, nil
}

// fastJoin contacts a few nodes, so that this node is not alone when its components start.
func (c *Cluster) fastJoin(ctx context.Context) error {
	if len(c.cfg.JoinMembers) == 0 {
		return nil
	}
	want := max(c.cfg.AbortIfClusterFastJoinMinNodes, 1)
	var joined int
	var last error
	for try := 0; ; try++ {
		seeds, none := c.seeds(ctx, c.cfg.JoinMembers)
		rand.Shuffle(len(seeds), func(i, j int) { seeds[i], seeds[j] = seeds[j], seeds[i] })
		few := max(scaled(c.cfg.RetransmitFactor, len(seeds)), want)
		if joined, last = c.join(ctx, seeds, few); none != nil {
			last = none
		}
		if joined == 0 && want == 1 && c.cfg.Memory != nil && c.joinRemembered(ctx, c.cfg.Memory.LoadMembers()) {
			return nil
		}
		if errors.Is(last, errOnlySelf) && want == 1 { // the first node of a cluster
			c.log.Info("gossip: started as the first node: join_members contain no other address", "addr", c.Addr())
			return nil
		}
		if joined >= want || !c.cfg.AbortIfClusterFastJoinFails || try >= c.cfg.MaxJoinRetries {
			break
		}
		if err := clock.Sleep(ctx, c.joinDelay(try)); err != nil {
			return err
		}
	}
	if joined >= want {
		c.log.Info("gossip: joined", "members", c.roster.count(), "asked", joined)
		return nil
	}
	if c.cfg.AbortIfClusterFastJoinFails {
		return fmt.Errorf("%w: %d of at least %d nodes responded: %w", ErrJoin, joined, want, last)
	}
	c.log.Warn("gossip: too few nodes responded, joining continues in the background", "answered", joined, "want", want, "err", last,
		"hint", "a node that ends the connection may have another memberlist.cluster_label")
	return nil
}

// join contacts the addresses one after the other until enough have responded or ctx is done.
func (c *Cluster) join(ctx context.Context, addrs []string, enough int) (joined int, last error) {
	addrs, unsuitable := c.kinFirst(ctx, addrs)
	last = cmp.Or(unsuitable, errAloneMembers)
	for _, a := range addrs {
		if joined >= enough || ctx.Err() != nil {
			break
		}
		ok, err := c.joinSeed(ctx, a)
		if ok {
			joined++
		} else if err != nil && !errors.Is(last, errOtherCluster) { // which says more than a closed connection
			last = err
		}
	}
	return joined, last
}

// fullJoin contacts all seeds, with retries until at least one has responded.
func (c *Cluster) fullJoin(ctx context.Context) error {
	if len(c.cfg.JoinMembers) == 0 {
		return nil
	}
	for try := 0; ; try++ {
		seeds, none := c.seeds(ctx, c.cfg.JoinMembers)
		joined, err := c.join(ctx, c.unknownMembers(seeds), len(seeds))
		if joined > 0 || c.roster.count() > 1 {
			return nil
		}
		if none != nil {
			err = none
		}
		if c.cfg.MaxJoinRetries > 0 && try >= c.cfg.MaxJoinRetries {
			if errors.Is(err, errOnlySelf) {
				return nil // already logged, and no failure
			}
			err = fmt.Errorf("%w after %d tries: %w", ErrJoin, try+1, err)
			c.log.Error("gossip: joining failed", "err", err, "abort", c.cfg.AbortIfClusterJoinFails)
			return err
		}
		if clock.Sleep(ctx, c.joinDelay(try)) != nil {
			return nil
		}
	}
}

// joinDelay returns the time to wait after a failed attempt to join.
func (c *Cluster) joinDelay(try int) time.Duration {
	return jitter(backoff.Policy{First: c.cfg.MinJoinBackoff, Max: c.cfg.MaxJoinBackoff}.Delay(try))
}

// rejoin contacts the seeds periodically, so that two parts of a divided cluster find each other again.
func (c *Cluster) rejoin(ctx context.Context) {
	names := c.cfg.RejoinSeedNodes
	if len(names) == 0 {
		names = c.cfg.JoinMembers
	}
	if c.cfg.RejoinInterval <= 0 || len(names) == 0 {
		return
	}
	for clock.Sleep(ctx, jitter(c.cfg.RejoinInterval)) == nil {
		seeds, _ := c.seeds(ctx, names) // no other seed is not an error here
		unknown := c.unknownMembers(seeds)
		if len(unknown) == 0 {
			continue
		}
		if n, err := c.join(ctx, unknown, len(unknown)); n > 0 {
			c.log.Info("gossip: rejoined", "answered", n)
		} else {
			c.log.Debug("gossip: rejoin", "err", err)
		}
	}
}

// unknownMembers removes the addresses of living nodes.
func (c *Cluster) unknownMembers(addrs []string) []string {
	known := map[string]bool{}
	for _, n := range c.Members() {
		known[n.Addr] = true
	}
	return slices.DeleteFunc(addrs, func(a string) bool { return known[a] })
}

// jitter varies a delay by ±20 %, so that nodes started together do not act at the same time.
func jitter(d time.Duration) time.Duration {
	return d - d/5 + rand.N(2*d/5+1)
}

// drain waits until local changes have been sent, within the configured time.
func (c *Cluster) drain() {
	deadline := time.Now().Add(c.cfg.BroadcastTimeoutForLocalUpdates)
	c.mu.Lock()
	c.leaving = true
	c.mu.Unlock()
	c.queue.skipDelay()
	for time.Now().Before(deadline) {
		if _, own, _ := c.queue.size(); own == 0 || c.roster.count() < 2 {
			return
		}
		select {
		case <-time.After(min(c.cfg.GossipInterval, 50*time.Millisecond)):
		case <-c.closed: // nothing is sent any more
			return
		}
		c.sendLarge()
	}
	_, own, _ := c.queue.size()
	c.log.Warn("gossip: leaving before all local changes were sent", "left", own)
}

// Leave announces to the cluster that this node leaves. The node responds until Close.
func (c *Cluster) Leave() error {
	c.lifecycle.Lock() // memberlist panics on Leave after Shutdown
	defer c.lifecycle.Unlock()
	select {
	case <-c.closed:
		return nil
	default:
	}
	if err := c.ml.Leave(c.cfg.LeaveTimeout); err != nil {
		return fmt.Errorf("gossip: leave: %w", err)
	}
	return nil
}

// Close stops listening and ends all goroutines. It does not announce that the node leaves: Run does so when its
// context is done, and Leave does so at once.
func (c *Cluster) Close() error {
	var err error
	c.closeOnce.Do(func() {
		c.lifecycle.Lock()
		defer c.lifecycle.Unlock()
		close(c.closed)
		err = c.ml.Shutdown()
		c.wg.Wait()
		c.unregister()
	})
	return err
}
