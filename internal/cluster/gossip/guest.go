package gossip

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/security"
)

// GuestConfig holds the addresses of a cluster and of the guest.
type GuestConfig struct {
	Name          string   // "": ringctl-<host>-<random>; never reuse one
	Seeds         []string // see Resolve
	Label         string
	TLS           security.Outgoing // needs a certificate: nodes connect to the guest
	BindAddr      string            // "": every interface
	BindPort      int               // 0: any free port
	AdvertiseAddr string            // "": derived from BindAddr
	AdvertisePort int               // 0: the bound port
	Timeout       time.Duration     // for each exchange while joining; 0: 5 s
	Buffer        int               // capacity of the event channel; 0: 4096
	// Codecs decode the values that have heartbeats. With them the guest reads short heartbeats, and reports them as whole
	// ones. Without them all nodes send whole heartbeats while the guest is a member, which is several times the traffic.
	Codecs []Codec
}

// ErrUnreachable reports that the cluster cannot reach the guest, so it does not join. Nodes would report it as dead,
// and their attempts to connect would delay other messages.
var ErrUnreachable = errors.New("the cluster cannot reach this program at the advertised address")

// Event is a received pair, or a node that joined, changed or left. The value of a pair aliases the memory of its
// message; copy it to keep it. Repetitions of a pair within a few seconds are one event.
type Event struct {
	At   time.Time
	Pair *wire.Pair // a change, or one key of a full state if Full is set
	Full bool
	Node *wire.Node // alive: joined or changed; dead: left or died
}

// Guest is a node that only receives. It sends no state, so it cannot restore deleted ones. It forwards nothing but
// its own explicit changes. It probes no node, so it cannot report one as dead. It always leaves.
type Guest struct {
	name       string
	ml         *memberlist.Memberlist
	events     chan Event
	missed     atomic.Int64
	roster     *roster
	duplicates *duplicateFilter

	knownMu sync.Mutex
	known   *Store // has the entries that short heartbeats refer to

	mu     sync.Mutex
	closed bool
	once   sync.Once
	err    error
}

const guestLeave = 5 * time.Second

// JoinAsGuest verifies that the cluster can reach this program, and joins. If joining fails afterwards, the guest
// leaves again. Always call Leave.
func JoinAsGuest(ctx context.Context, cfg GuestConfig, log *slog.Logger) (*Guest, error) {
	return joinAsGuest(ctx, cfg, log, tcp{})
}

func joinAsGuest(ctx context.Context, cfg GuestConfig, log *slog.Logger, nw Network) (*Guest, error) {
	seeds, err := resolveAll(ctx, cfg.Seeds)
	if err != nil {
		return nil, fmt.Errorf("join as guest: %w", err)
	}
	conf, err := guestSettings(cfg)
	if err != nil {
		return nil, fmt.Errorf("join as guest: %w", err)
	}
	g := &Guest{name: conf.NodeName, duplicates: newDuplicateFilter(), events: make(chan Event, conf.ProcessedMessagesQueueSize)}
	t, err := newTransport(conf, nil, cfg.TLS.Current, nw, log, newTransportMetrics(nil))
	if err != nil {
		return nil, fmt.Errorf("join as guest: %w", err)
	}
	if err := checkReachable(ctx, t, conf, seeds); err != nil {
		return nil, errors.Join(fmt.Errorf("join as guest: %w", err), t.Shutdown())
	}
	mc := memberConfig(conf, conf.NodeName, t, guestDelegate{g}, log)
	g.roster = newRoster(func(n wire.Node) { g.emit(Event{Node: &n}) })
	mc.Events = g.roster
	g.known = NewStore(cfg.Codecs, StoreOptions{
		LeftTimeout: conf.LeftIngestersTimeout, MaxBytes: maxStore,
	})
	if len(cfg.Codecs) > 0 {
		mc.DelegateProtocolMax = shortVersion
	}
	// Never start an exchange. A guest does not notice that nodes end, so it would give its list of dead nodes to a
	// cluster that has restarted at the same addresses. A guest that the nodes have lost joins as a new one.
	mc.PushPullInterval = 0
	// Never probe: a guest that cannot reach a node would report it as dead to all. With 0, memberlist would treat
	// every suspect node as dead at once.
	mc.ProbeInterval = 24 * time.Hour
	if g.ml, err = memberlist.Create(mc); err != nil {
		return nil, errors.Join(fmt.Errorf("join as guest: %w", err), t.Shutdown())
	}
	if err := g.join(ctx, seeds); err != nil {
		g.withdraw(t, seeds)
		return nil, errors.Join(fmt.Errorf("join as guest: %w", err), g.Leave(context.WithoutCancel(ctx)))
	}
	return g, nil
}

func guestSettings(cfg GuestConfig) (Config, error) {
	c := DefaultConfig()
	if t := cfg.TLS.Current(); t != nil && len(t.Certificates) == 0 && t.GetCertificate == nil {
		return c, fmt.Errorf("%w: they connect over TLS, and no certificate is configured", ErrUnreachable)
	}
	c.ClusterLabel, c.AllowUnlabelled = cfg.Label, true
	c.BindPort, c.AdvertiseAddr, c.AdvertisePort = cfg.BindPort, cfg.AdvertiseAddr, cfg.AdvertisePort
	if cfg.BindAddr != "" {
		c.BindAddr = []string{cfg.BindAddr}
	}
	if cfg.Timeout > 0 {
		c.StreamTimeout = cfg.Timeout
	} else {
		c.StreamTimeout = 5 * time.Second
	}
	c.ProcessedMessagesQueueSize = cfg.Buffer
	if cfg.Buffer <= 0 {
		c.ProcessedMessagesQueueSize = 4096
	}
	c.ReceivedMessagesQueueSize = c.ProcessedMessagesQueueSize
	c.NodeName, c.RandomizeNodeName = cfg.Name, false
	if cfg.Name == "" {
		host, err := os.Hostname()
		if err != nil {
			host = "unknown"
		}
		c.NodeName = "ringctl-" + host + "-" + randomHex()
	}
	return c, c.Validate()
}

func resolveAll(ctx context.Context, names []string) ([]string, error) {
	var out []string
	var errs []error
	for _, n := range names {
		addrs, err := resolver{net.DefaultResolver}.addresses(ctx, n)
		out, errs = append(out, addrs...), append(errs, err)
	}
	if len(out) == 0 {
		return nil, errors.Join(append(errs, errors.New("no seed addresses"))...)
	}
	return out, nil
}

// checkReachable asks nodes to ping the advertised address: it sends them a ping with this address as the source, and
// waits for the response there. A ping changes no member list.
func checkReachable(ctx context.Context, t *transport, cfg Config, seeds []string) error {
	ip, port, err := t.FinalAdvertiseAddr(cfg.AdvertiseAddr, cfg.AdvertisePort)
	if err != nil {
		return err
	}
	d := Dialer{Label: cfg.ClusterLabel, TLS: t.tls(), Timeout: cfg.StreamTimeout, Dial: t.net.Dial}
	var last error
	for i, seed := range seeds {
		if i == 3 {
			break
		}
		view, err := d.Pull(ctx, seed)
		if err != nil {
			last = err
			continue
		}
		if last = t.awaitPing(ctx, view.Nodes, ip, port, cfg); last == nil {
			return nil
		}
	}
	return last
}

// awaitPing pings a few living nodes, twice because packets may get lost, and waits for the first response.
func (t *transport) awaitPing(ctx context.Context, nodes []wire.Node, ip net.IP, port int, cfg Config) error {
	ctx, cancel := context.WithTimeout(ctx, cfg.StreamTimeout)
	defer cancel()
	again := time.NewTimer(cfg.StreamTimeout / 2)
	defer again.Stop()
	for {
		asked := 0
		for _, n := range nodes {
			if n.State != wire.NodeAlive || asked == 3 {
				continue
			}
			asked++
			ping := wire.AppendPing(nil, uint32(asked), n.Name, ip, port, cfg.NodeName)
			if _, err := t.WriteTo(ping, n.Addr); err != nil {
				return err
			}
		}
		select {
		case <-t.packets: // any packet proves that the address is reachable
			return nil
		case <-again.C:
			continue
		case <-ctx.Done():
		}
		return fmt.Errorf("%w %s: none of %d nodes responded within %s; advertise a reachable address, or poll instead of joining",
			ErrUnreachable, net.JoinHostPort(ip.String(), strconv.Itoa(port)), asked, cfg.StreamTimeout)
	}
}

func (g *Guest) join(ctx context.Context, seeds []string) error {
	var errs []error
	for _, s := range seeds {
		if err := ctx.Err(); err != nil {
			return err
		}
		if _, err := g.ml.Join([]string{s}); err != nil {
			errs = append(errs, err)
			continue
		}
		return nil
	}
	return fmt.Errorf("%w: %w", ErrJoin, errors.Join(errs...))
}

// withdraw announces to the seeds that the guest left. A seed adds a node before it responds: if the response is
// lost, the seed lists the guest, but the guest knows no node to leave from.
func (g *Guest) withdraw(t *transport, seeds []string) {
	gone := wire.AppendDead(nil, wire.FirstIncarnation, g.name)
	for _, s := range seeds {
		// Packets are not confirmed; if this one is lost, the seeds detect the missing guest by themselves.
		_, _ = t.WriteTo(gone, s)
	}
}

// Events returns the received events. The channel is closed after the guest has left. A slow reader misses events;
// Missed counts them, and a Pull restores the current state.
func (g *Guest) Events() <-chan Event { return g.events }

// Missed returns the number of events dropped because the reader was too slow.
func (g *Guest) Missed() int { return int(g.missed.Load()) }

func (g *Guest) Name() string { return g.name }

// Members returns the nodes known to be alive, including the guest, sorted by name.
func (g *Guest) Members() []wire.Node { return g.roster.alive() }

// Leave announces that the guest leaves, stops listening and closes the event channel. It may be called more than
// once.
func (g *Guest) Leave(ctx context.Context) error {
	g.once.Do(func() {
		timeout := guestLeave
		if t, ok := ctx.Deadline(); ok {
			timeout = min(timeout, time.Until(t))
		}
		g.err = errors.Join(g.ml.Leave(max(timeout, time.Millisecond)), g.ml.Shutdown())
		g.mu.Lock()
		defer g.mu.Unlock()
		g.closed = true
		close(g.events)
	})
	return g.err
}

func (g *Guest) emit(e Event) {
	e.At = time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return
	}
	select {
	case g.events <- e:
	default:
		g.missed.Add(1)
	}
}

// receive emits an event for a message, unless it is a repetition. b is valid only during the call.
func (g *Guest) receive(b []byte) {
	if g.duplicates.seenBefore(b, time.Now()) {
		return
	}
	var p wire.Pair
	if p.UnmarshalInPlace(bytes.Clone(b)) != nil {
		return
	}
	if p, ok := g.learn(p); ok {
		g.emit(Event{Pair: &p})
	}
}

// learn notes the entries of a pair, and returns the pair to report: a whole heartbeat in place of a short one.
func (g *Guest) learn(p wire.Pair) (_ wire.Pair, report bool) {
	g.knownMu.Lock()
	defer g.knownMu.Unlock()
	if p.Codec == shortCodec {
		u, ok, _ := g.known.lengthen(p)
		if !ok {
			return p, false
		}
		p.Codec, p.Value = u.Codec, u.value.Encode()
	}
	if u, err := g.known.Decode(p); err == nil {
		_, _, _ = g.known.Apply(u, time.Now()) // the pair is reported as it came, also if nodes would refuse it
	}
	return p, true
}

// guestDelegate implements memberlist.Delegate.
type guestDelegate struct{ g *Guest }

// NodeMeta implements memberlist.Delegate.
func (guestDelegate) NodeMeta(int) []byte { return nil }

// LocalState implements memberlist.Delegate. A guest has no state: after a suspension it would restore deleted entries.
func (guestDelegate) LocalState(bool) []byte { return nil }

// GetBroadcasts implements memberlist.Delegate. A guest forwards nothing.
func (guestDelegate) GetBroadcasts(int, int) [][]byte { return nil }

// NotifyMsg implements memberlist.Delegate.
func (d guestDelegate) NotifyMsg(b []byte) { d.g.receive(b) }

// MergeRemoteState implements memberlist.Delegate. It emits the pairs before a damaged one.
func (d guestDelegate) MergeRemoteState(b []byte, _ bool) {
	pairs, _ := wire.DecodeStateInPlace(b)
	for _, p := range pairs {
		d.g.learn(p)
		d.g.emit(Event{Pair: &p, Full: true})
	}
}
