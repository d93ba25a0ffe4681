package gossip

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"math"
	"net"
	"os"
	"runtime/debug"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Cluster is a full node of the gossip cluster: it tracks the other nodes, stores the merged values and forwards
// changes. Call Open, then Run, then Close. All methods are safe for concurrent use.
type Cluster struct {
	cfg     Config
	name    string
	log     *slog.Logger
	metrics *metrics
	tls     func() *tls.Config
	net     Network

	transport *transport
	ml        *memberlist.Memberlist
	roster    *roster
	lost      lostMembers
	kin       *kin
	queue     *queue
	watch     *watchers
	sent      *history // nil without history
	received  *history

	mu         sync.Mutex // guards store and the fields below
	store      *Store
	nextMsg    int
	leaving    bool
	joinedOnce bool // the first join is complete: new keys are forwarded from now on

	inbox     chan []byte // received pairs, not merged yet
	joined    chan struct{}
	joinOnce  sync.Once
	closed    chan struct{}
	closeOnce sync.Once
	lifecycle slowlock.Mutex // serializes Leave, Close and the start of background goroutines

	membersChanged chan struct{}
	refused        map[string]refusedEntry // by instance; is guarded by mu

	unregister func() // unregisters the metrics
	wg         sync.WaitGroup
}

// Open starts to listen and returns a node that is alone until Run joins it to others. reg may be nil.
func Open(cfg Config, codecs []Codec, log *slog.Logger, reg prometheus.Registerer) (*Cluster, error) {
	return open(cfg, codecs, log, reg, cmp.Or[Network](cfg.Network, tcp{}))
}

func open(cfg Config, codecs []Codec, logger *slog.Logger, reg prometheus.Registerer, nw Network) (*Cluster, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	name, err := nodeName(cfg)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	conf, err := cfg.nodeTLS(logger)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	opt := StoreOptions{LeftTimeout: cfg.LeftIngestersTimeout, ObsoleteTimeout: cfg.ObsoleteEntriesTimeout, MaxAhead: cfg.MaxHeartbeatAhead, MaxBytes: maxStore}
	if cfg.Keys != nil {
		opt.Keys = append([]string{BeaconKey}, cfg.Keys...)
	}
	own := prometheus.NewRegistry() // registered as a whole at the end
	c := &Cluster{
		cfg: cfg, name: name, log: logger, metrics: newMetrics(own), tls: conf, net: nw,
		queue: newQueue(heartbeatRounds * cfg.GossipInterval), roster: newRoster(nil), watch: newWatchers(cfg.NotifyInterval > 0), store: NewStore(append(codecs[:len(codecs):len(codecs)], BeaconCodec{}), opt),
		inbox: make(chan []byte, cfg.ProcessedMessagesQueueSize), joined: make(chan struct{}), closed: make(chan struct{}),
	}
	if cfg.Meter != nil {
		c.net = meteredNetwork{nw, cfg.Meter, c.roster}
	}
	c.kin, c.membersChanged = newKin(cfg.Identity), make(chan struct{}, 1)
	c.roster.notify = func(n wire.Node) {
		c.queue.mayShorten.Store(c.roster.allRead(shortVersion))
		c.queue.patient.Store(c.mayBePatient())
		if n.Name != name {
			c.kin.addMember(n.Meta.Storage)
		}
		if n.State != wire.NodeAlive && n.Name != name && n.Meta.Instance != "" && cfg.RejoinInterval > 0 {
			c.lost.add(n)
		}
		select {
		case c.membersChanged <- struct{}{}:
		default:
		}
	}
	if cfg.MessageHistoryBufferBytes > 0 {
		c.sent = &history{budget: cfg.MessageHistoryBufferBytes}
		c.received = &history{budget: cfg.MessageHistoryBufferBytes}
	}
	if err := c.listen(); err != nil {
		return nil, err
	}
	registerGauges(own, c)
	c.wg.Go(c.process)
	c.unregister = func() {}
	if reg != nil {
		if err := reg.Register(own); err != nil {
			return nil, errors.Join(fmt.Errorf("gossip: metrics: %w", err), c.Close())
		}
		c.unregister = func() { reg.Unregister(own) }
	}
	return c, nil
}

// maxStore limits the size of all values. Nodes refuse states over 20 MiB, so a larger store would exclude new nodes.
const maxStore = wire.MaxState * 3 / 4

// nodeTLS returns the source of the TLS configuration.
func (c Config) nodeTLS(log *slog.Logger) (func() *tls.Config, error) {
	switch {
	case c.TLSEnabled:
		s, err := security.Open(c.TLS.security(), log)
		return s.Nodes, err
	case c.NodeTLS != nil:
		return c.NodeTLS, nil
	}
	return func() *tls.Config { return nil }, nil
}

func nodeName(cfg Config) (string, error) {
	name := cmp.Or(cfg.NodeName, cfg.Instance)
	if name == "" {
		var err error
		if name, err = os.Hostname(); err != nil {
			return "", fmt.Errorf("node_name is empty and the host has no name: %w", err)
		}
	}
	if cfg.RandomizeNodeName {
		name += "-" + randomHex()
	}
	return name, nil
}

func randomHex() string {
	b := make([]byte, 4)
	rand.Read(b) // never returns an error
	return hex.EncodeToString(b)
}

// listen opens the transport and starts memberlist on it.
func (c *Cluster) listen() error {
	t, err := newTransport(c.cfg, c, c.tls, c.net, c.log, c.metrics.transport)
	if err != nil {
		return err
	}
	c.transport = t
	mc := memberConfig(c.cfg, c.name, t, clusterDelegate{c}, c.log)
	mc.Events, mc.DelegateProtocolMax = c.roster, shortVersion
	ml, err := memberlist.Create(mc)
	if err != nil {
		return errors.Join(fmt.Errorf("gossip: %w", err), t.Shutdown())
	}
	c.ml = ml
	return nil
}

// memberConfig converts the settings for memberlist. The transport handles labels and compression, so memberlist gets
// none.
func memberConfig(cfg Config, name string, t memberlist.Transport, d memberlist.Delegate, logger *slog.Logger) *memberlist.Config {
	mc := memberlist.DefaultLANConfig()
	mc.Name = name
	mc.Transport = t
	mc.Delegate = d
	mc.Logger = log.New(io.Writer(logWriter{logger}), "", 0)
	mc.TCPTimeout = cfg.StreamTimeout
	mc.RetransmitMult = cfg.RetransmitFactor
	mc.PushPullInterval = cfg.PullPushInterval
	mc.GossipInterval = cfg.GossipInterval
	mc.GossipNodes = cfg.GossipNodes
	mc.GossipToTheDeadTime = cfg.GossipToDeadNodesTime
	mc.DeadNodeReclaimTime = cfg.DeadNodeReclaimTime
	mc.HandoffQueueDepth = cfg.ReceivedMessagesQueueSize
	mc.AdvertiseAddr = cfg.AdvertiseAddr
	mc.AdvertisePort = cfg.AdvertisePort
	mc.EnableCompression = false
	mc.UDPBufferSize = packetSize
	mc.ProbeInterval = max(5*time.Second, cfg.GossipInterval) // a probe also carries changes
	mc.ProbeTimeout = 2 * time.Second
	mc.DisableTcpPings = true // every ping uses TCP already
	return mc
}

func (c *Cluster) Name() string { return c.name }

// Addr returns the advertised "ip:port".
func (c *Cluster) Addr() string {
	c.transport.mu.Lock()
	defer c.transport.mu.Unlock()
	return c.transport.advertise
}

// ListenAddr returns the address of the listener.
func (c *Cluster) ListenAddr() net.Addr { return c.transport.listeners[0].Addr() }

// Port returns the port this node listens on. It differs from the advertised port where that is configured.
func (c *Cluster) Port() int { return c.transport.port() }

// Members returns the nodes this node considers alive, including itself, sorted by name.
func (c *Cluster) Members() []wire.Node { return c.roster.alive() }

// process merges received pairs until the cluster is closed.
func (c *Cluster) process() {
	for {
		select {
		case b := <-c.inbox:
			var p wire.Pair
			err := p.UnmarshalBinary(b)
			if err == nil {
				err = c.receive(p)
			}
			if err != nil {
				c.logRefused(err)
			}
		case <-c.closed:
			return
		}
	}
}

func (c *Cluster) logRefused(err error) {
	c.metrics.receivedBroadcastsInvalid.Inc()
	level := slog.LevelWarn
	if errors.Is(err, ErrUnknownCodec) || errors.Is(err, ErrUnknownKey) {
		level = slog.LevelDebug // a value of another program, neither stored nor forwarded
	}
	c.log.Log(context.Background(), level, "gossip: received pair ignored", "err", err)
}

// receive merges one pair and forwards the changes. A panic refuses the pair, so that no message ends the process.
func (c *Cluster) receive(p wire.Pair) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("key %s: internal error: %v\n%s", p.Key, v, debug.Stack())
		}
	}()
	u, ok, err := c.decode(p)
	if !ok {
		return err
	}
	change, refused, quiet, err := c.apply(u)
	if len(refused) > 0 {
		c.metrics.entriesRefused.WithLabelValues(p.Key).Add(float64(len(refused)))
		c.log.Warn("gossip: received entries refused; if many are dated in the future, the clock of this node is behind",
			"key", p.Key, "entries", len(refused), "first", refused[0], "max_heartbeat_ahead", c.cfg.MaxHeartbeatAhead)
	}
	c.record(c.received, u.Pair, change)
	if err != nil {
		return err
	}
	c.broadcast(change, false, quiet)
	return nil
}

// decode returns the update in a received pair, if it has one.
func (c *Cluster) decode(p wire.Pair) (_ Update, ok bool, _ error) {
	if p.Codec != shortCodec {
		u, err := c.store.Decode(p)
		return u, err == nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	u, ok, err := c.store.lengthen(p)
	if ok && c.received != nil { // the history shows it whole
		u.Pair.Value = u.value.Encode()
	}
	return u, ok, err
}

func (c *Cluster) apply(u Update) (change *Change, refused []error, quiet bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change, refused, err = c.store.Apply(u, time.Now())
	c.noteRefused(refused)
	return change, refused, !c.joinedOnce && change != nil && change.Created, err
}

// record adds a message to the history, if one is kept.
func (c *Cluster) record(h *history, p wire.Pair, change *Change) {
	if h == nil {
		return
	}
	c.mu.Lock()
	c.nextMsg++
	m := Message{ID: c.nextMsg, At: time.Now(), Pair: p}
	c.mu.Unlock()
	if change != nil {
		m.Version, m.Changes = change.Version, change.Entries
	}
	h.add(m)
}

// broadcast notifies watchers and queues the change for other nodes. quiet skips the queue.
func (c *Cluster) broadcast(change *Change, own, quiet bool) {
	if change == nil {
		return
	}
	if change.Removed > 0 {
		c.metrics.tombstonesRemoved.WithLabelValues(change.Key).Add(float64(change.Removed))
	}
	if change.Heartbeats && !own && c.queue.patient.Load() {
		c.watch.changedSlightly(change.Key) // each notification copies the ring, and a packet has many heartbeats
	} else {
		c.watch.changed(change.Key)
	}
	if quiet {
		return
	}
	c.mu.Lock()
	leaving := c.leaving
	c.mu.Unlock()
	if own && leaving {
		c.metrics.broadcastsDropped.Inc()
		return
	}
	for _, part := range split(change) {
		b, err := part.pair.MarshalBinary()
		if err != nil {
			c.log.Error("gossip: encode change", "key", change.Key, "err", err)
			continue
		}
		c.queue.put(part.id, b, shorten(change, part.id.entry), own, change.Heartbeats)
		if own {
			c.record(c.sent, part.pair, change)
		}
	}
}

// heartbeatRounds is the number of gossip intervals between packets that contain heartbeats only. Every packet needs its own
// connection, because dskit reads one from each.
const heartbeatRounds = 5

// patientFrom is the number of members from which heartbeats may wait longer. Each node handles the heartbeats of all
// others, and from about this size on, that is most of what an idle process does.
const patientFrom = 24

// mayBePatient applies [Config.PatientHeartbeats], unless a longer gossip interval has slowed heartbeats down already.
func (c *Cluster) mayBePatient() bool {
	return c.cfg.PatientHeartbeats && heartbeatRounds*c.cfg.GossipInterval <= time.Second &&
		c.roster.count() >= patientFrom
}

type part struct {
	id   entryID
	pair wire.Pair
}

// split cuts a change into one message per entry. Values merge entry by entry, so the result is the same.
func split(change *Change) []part {
	picker, ok := change.Value.(Picker)
	if !ok || len(change.Entries) == 0 {
		return []part{{entryID{key: change.Key}, change.Pair()}}
	}
	parts := make([]part, 0, len(change.Entries))
	for _, name := range change.Entries {
		if v := picker.Pick([]string{name}); v != nil {
			parts = append(parts, part{entryID{change.Key, name}, change.pair(v)})
		}
	}
	return parts
}

// transmissions returns how often each node forwards a change. memberlist's own formula leaves nodes out: when each
// of n nodes sends a change k times to random nodes, about n/e^k nodes miss it until the next full exchange. The
// second term keeps that number below one.
func transmissions(factor, members int) int {
	return max(scaled(factor, members), int(math.Ceil(math.Log(float64(max(members, 1)))))+6)
}

// scaled returns factor times log10 of the cluster size, as memberlist does.
func scaled(factor, members int) int {
	return factor * int(math.Ceil(math.Log10(float64(members+1))))
}

func (c *Cluster) transmissions() int { return transmissions(c.cfg.RetransmitFactor, c.roster.count()) }

// clusterDelegate implements memberlist.Delegate.
type clusterDelegate struct{ c *Cluster }

// NodeMeta implements memberlist.Delegate. Nodes of every zone select a node without a zone.
func (d clusterDelegate) NodeMeta(int) []byte {
	if d.c.cfg.Instance == "" {
		return nil
	}
	meta := wire.Meta{Instance: d.c.cfg.Instance, HTTPPort: d.c.cfg.HTTPPort, Storage: d.c.kin.mark()}
	meta.InstanceZone = d.c.cfg.Meter.Zone()
	b, _ := wire.AppendMeta(nil, meta) // rings refuse longer IDs
	return b
}

// NotifyMsg implements memberlist.Delegate. It must not block, so a full queue drops the message; the next full exchange
// repairs that.
func (d clusterDelegate) NotifyMsg(b []byte) {
	d.c.metrics.receivedBroadcasts.Inc()
	d.c.metrics.receivedBroadcastsBytes.Add(float64(len(b)))
	select {
	case d.c.inbox <- append([]byte(nil), b...):
	default:
		d.c.metrics.receivedBroadcastsDropped.Inc()
	}
}

// GetBroadcasts implements memberlist.Delegate.
func (d clusterDelegate) GetBroadcasts(overhead, limit int) [][]byte {
	if d.c.cfg.NotifyInterval == 0 {
		d.c.watch.flush() // memberlist calls this once per gossip interval, so it needs no timer
	}
	return d.c.queue.take(overhead, limit, d.c.transmissions())
}

// LocalState implements memberlist.Delegate.
func (d clusterDelegate) LocalState(bool) []byte {
	d.c.mu.Lock()
	pairs := d.c.store.Pairs()
	d.c.mu.Unlock()
	b := wire.AppendState(nil, pairs...)
	d.c.metrics.statePushes.Inc()
	d.c.metrics.statePushesBytes.Add(float64(len(b)))
	return b
}

// MergeRemoteState implements memberlist.Delegate.
func (d clusterDelegate) MergeRemoteState(b []byte, _ bool) {
	d.c.metrics.statePulls.Inc()
	d.c.metrics.statePullsBytes.Add(float64(len(b)))
	pairs, err := wire.DecodeState(b)
	if err != nil {
		d.c.logRefused(err) // the pairs before the damage are merged
	}
	for _, p := range pairs {
		if err := d.c.receive(p); err != nil {
			d.c.logRefused(err)
		}
	}
}
