package replica_test

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/replication/livestore"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var (
	simSeeds = flag.Int("sim.seeds", testsize.Pick(20, 200), "number of simulated clusters")
	simFirst = flag.Int("sim.first", 1, "seed of the first simulated cluster")
	simEvery = flag.Int("sim.every", 25, "tenths of a second between two faults, at least 6")
)

const (
	simTenant  = "t"
	simTimeout = 5 * time.Second  // of heartbeats
	simBlocks  = 30 * time.Second // until every span is in a block
	simPoll    = 2 * time.Second  // until a querier reads a new block
	simFaults  = 20 * time.Second
	simCalm    = 12 * time.Second // after the faults
)

// TestSimulatedClusters writes to clusters with random faults, on both write paths, and queries them at random moments; see
// [sim.query]. When the faults are over, every replica must confirm that it has all spans.
func TestSimulatedClusters(t *testing.T) { simulate(t, *simSeeds, false) }

// simulate runs some clusters, which change their settings if reconfigured is set.
func simulate(t *testing.T, seeds int, reconfigured bool) {
	if testing.Short() {
		seeds = min(seeds, 6)
	}
	workers := runtime.GOMAXPROCS(0)
	for w := range workers {
		t.Run(fmt.Sprint(w), func(t *testing.T) {
			t.Parallel()
			for seed := *simFirst + w; seed < *simFirst+seeds && !t.Failed(); seed += workers {
				synctest.Test(t, func(t *testing.T) {
					s := newSim(t, uint64(seed), reconfigured)
					s.run()
					if t.Failed() {
						t.Logf("seed %d, partitions %v, %+v; the events:\n%s", seed, s.settings.partitioned, s.cfg,
							strings.Join(s.log, "\n"))
					}
				})
			}
		})
	}
}

// view holds the rings and the overrides as one process sees them.
type view struct {
	ring       *ring.Ring // of the ingesters
	liveStores *ring.Ring
	partitions *partition.Ring
	version    int // of the rings, see sim.version
	settings   simOverrides
}

// sim is a cluster. The replicas are ingesters, or the live-stores of two partitions, or both.
type sim struct {
	t       *testing.T
	rng     *rand.Rand // for the goroutine of run only
	covered int        // the most blocks that a replica has covered
	ctx     context.Context
	stop    context.CancelFunc
	wg      sync.WaitGroup
	bucket  *simBucket
	cfg     ring.Config // at the start
	changes []setting   // that the operator makes

	scanTakes time.Duration // see simStore

	mu             sync.Mutex // guards the rest, and the fields of nodes
	instances      *ring.Desc // of both roles
	partitions     *partition.Desc
	version        int // counts the changes of the owners and of the published settings
	settings       simOverrides
	wanted         ring.Config              // in the configuration file, which processes read when they start
	nodes, clients []*node                  // clients are distributors and queriers, if the settings change
	calls          *rand.Rand               // for the goroutines that call replicas
	cut            map[[2]string]bool       // in both directions
	slow           map[string]time.Duration // delays the calls to a node
	sent           map[trace.ID]int         // spans
	acked          map[trace.ID]int
	records        map[uint64]ringapi.Holder // by disk
	exact, partial int                       // responses
	away           int                       // nodes that have left the ring to restart
	log            []string
}

type node struct {
	s         *sim
	id, zone  string
	disk      uint64
	partition int32
	store     *simStore

	cfg     ring.Config // of the running process
	view    view
	up      bool
	rec     *replica.Reconciler
	stop    context.CancelFunc
	stopped chan struct{}

	checked map[string]time.Time // the last promise of each kind about each peer
}

func newSim(t *testing.T, seed uint64, reconfigured bool) *sim {
	s := &sim{
		t: t, rng: rand.New(rand.NewPCG(seed, 7)), calls: rand.New(rand.NewPCG(seed, 8)),
		bucket: &simBucket{in: map[uint64]int{}}, instances: ring.NewDesc(), partitions: partition.NewDesc(),
		cut: map[[2]string]bool{}, slow: map[string]time.Duration{}, sent: map[trace.ID]int{},
		acked: map[trace.ID]int{}, records: map[uint64]ringapi.Holder{},
		cfg: ring.Config{HeartbeatTimeout: simTimeout, Strategy: ring.ZoneMajority, FollowsFactor: true},
	}
	s.cfg.ReplicationFactor, s.cfg.ZoneAwareness = 2+s.rng.IntN(2), s.rng.IntN(2) == 0
	s.scanTakes = []time.Duration{0, 20 * time.Microsecond, 300 * time.Microsecond}[seed/2%3]
	s.ctx, s.stop = context.WithCancel(t.Context())
	ingesters, liveStores := 3+s.rng.IntN(3), 0
	switch {
	case reconfigured:
		ingesters, liveStores = s.chooseChanges(seed)
	case seed%2 == 0:
		ingesters, liveStores, s.settings.partitioned = 0, 2*s.cfg.ReplicationFactor, true
	}
	if ingesters > 0 && seed%3 != 0 { // enough of them for surveys, also while some are down
		ingesters += 3
	}
	s.wanted = s.cfg
	for id := range int32(min(liveStores, 2)) {
		if _, err := partition.AddPartition(s.partitions, id, partition.Active, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	for no := range liveStores {
		s.register(int32(2 * no / liveStores))
	}
	for range ingesters {
		s.register(noPartition)
	}
	for _, n := range s.nodes {
		n.start()
	}
	for _, c := range s.clients {
		c.cfg, c.view = s.cfg, s.truth(s.cfg)
	}
	return s
}

// noPartition is the partition of an ingester.
const noPartition = -1

// register adds a node to the rings.
func (s *sim) register(owned int32) *node {
	tokens := ring.RandomTokens(4, nil, s.rng)
	s.mu.Lock()
	defer s.mu.Unlock()
	no := len(s.nodes)
	n := &node{
		s: s, id: fmt.Sprint("n", no), zone: string(rune('a' + no%3)), disk: uint64(2 + no), partition: owned,
		store:   &simStore{bucket: s.bucket},
		checked: map[string]time.Time{},
	}
	n.store.clear()
	n.store.scanTakes = s.scanTakes
	s.nodes = append(s.nodes, n)
	s.instances.Instances[n.id] = ring.Instance{ID: n.id, Addr: n.id, Zone: n.zone, State: ring.Active,
		Timestamp: time.Now().Unix(), RegisteredTimestamp: time.Now().Unix(), Tokens: tokens}
	s.publish(n)
	if owned != noPartition {
		partition.AddOwner(s.partitions, n.id, owned, partition.OwnerActive, time.Now())
	}
	return n
}

// setState changes the state of a node that is in the ring. The caller holds mu.
func (s *sim) setState(n *node, state ring.State) {
	if i, ok := s.instances.Instances[n.id]; ok {
		if i.State != state {
			s.version++
		}
		i.State = state
		s.instances.Instances[n.id] = i
	}
}

// members returns the entries of the ingesters or of the live-stores. The caller holds mu.
func (s *sim) members(liveStores bool) *ring.Desc {
	d := ring.NewDesc()
	for _, n := range s.nodes {
		if i, ok := s.instances.Instances[n.id]; ok && n.isLiveStore() == liveStores {
			d.Instances[n.id] = i
		}
	}
	return d
}

func (n *node) isLiveStore() bool { return n.partition != noPartition }

// truth returns the view of a process with a configuration that knows all changes. The caller holds mu.
func (s *sim) truth(cfg ring.Config) view {
	return view{
		ring.New(s.members(false), cfg), ring.New(s.members(true), s.cfg), partition.New(s.partitions), s.version,
		s.settings,
	}
}

func (s *sim) logf(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log = append(s.log, time.Now().Format("04:05.000 ")+fmt.Sprintf(format, args...))
}

// start runs the replica of a node, with the spans that are on its disk.
func (n *node) start() {
	ringNow := func() *ring.Ring { return n.now().ring }
	cfg := replica.Config{ID: n.id, BlocksAfter: simBlocks, Now: time.Now, Overrides: n.overrides}
	cfg.View = func() uint64 { return n.now().ring.OwnersHash() }
	if n.isLiveStore() {
		cfg.View = func() uint64 { return n.now().partitions.OwnersHash() }
		cfg.ViewTime = func() int64 { return n.now().partitions.LastChange() }
		ringNow = livestore.NewOwners(n.partition, func() *partition.Ring { return n.now().partitions },
			func() *ring.Ring { return n.now().liveStores }).Ring
	}
	cfg.Placement = replica.NewPlacement(ringNow)
	n.s.mu.Lock()
	n.s.setState(n, ring.Active)
	n.s.publish(n)
	n.view = n.s.truth(n.cfg)
	n.s.mu.Unlock()
	ctx, stop := context.WithCancel(n.s.ctx)
	rec, stopped := replica.NewReconciler(cfg, openStore{n.store, ctx.Err}, simPeers{n}), make(chan struct{})
	n.s.mu.Lock()
	rec.NoteDisk(n.disk)
	n.up, n.rec, n.stop, n.stopped = true, rec, stop, stopped
	n.s.mu.Unlock()
	go func() {
		defer close(stopped)
		rec.Run(ctx)
	}()
}

func (n *node) now() view {
	n.s.mu.Lock()
	defer n.s.mu.Unlock()
	return n.view
}

func (n *node) kill() {
	n.s.mu.Lock()
	up, stop, stopped := n.up, n.stop, n.stopped
	n.up = false
	n.s.mu.Unlock()
	if up {
		stop()
		<-stopped
	}
}

// reach returns a node that another process can call.
func (s *sim) reach(ctx context.Context, from, to string) (*node, *replica.Reconciler, error) {
	s.mu.Lock()
	latency := time.Duration(1+s.calls.IntN(3))*time.Millisecond + s.slow[to]
	s.mu.Unlock()
	time.Sleep(latency)
	s.mu.Lock()
	cut := s.cut[[2]string{from, to}] || s.cut[[2]string{to, from}]
	i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.id == to })
	n, up, rec := s.nodes[i], s.nodes[i].up, s.nodes[i].rec
	s.mayReadOverrides(from)
	s.mu.Unlock()
	switch {
	case cut:
		<-ctx.Done()
		return nil, nil, ctx.Err()
	case !up:
		return nil, nil, errors.New("connection refused")
	}
	return n, rec, nil
}

type simPeers struct{ from *node }

// Digest implements replica.Peers.
func (p simPeers) Digest(ctx context.Context, addr string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	_, rec, err := p.from.s.reach(ctx, p.from.id, addr)
	if err != nil {
		return nil, err
	}
	return rec.Digest(ctx, r)
}

// Keys implements replica.Peers.
func (p simPeers) Keys(ctx context.Context, addr string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	_, rec, err := p.from.s.reach(ctx, p.from.id, addr)
	if err != nil {
		return nil, err
	}
	return rec.Keys(ctx, r)
}

// Spans implements replica.Peers.
func (p simPeers) Spans(ctx context.Context, addr string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	_, rec, err := p.from.s.reach(ctx, p.from.id, addr)
	if err != nil {
		return nil, err
	}
	return rec.Spans(ctx, r)
}

// Survey implements the method of peer.Client. The response takes its time too, so that it can be outdated.
func (p simPeers) Survey(ctx context.Context, addr string, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	_, rec, err := p.from.s.reach(ctx, p.from.id, addr)
	if err != nil {
		return nil, err
	}
	response, err := rec.Survey(ctx, r)
	if _, _, lost := p.from.s.reach(ctx, p.from.id, addr); lost != nil {
		return nil, lost
	}
	return response, err
}

// Sums implements the method of peer.Client.
func (p simPeers) Sums(ctx context.Context, addr string, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	_, rec, err := p.from.s.reach(ctx, p.from.id, addr)
	if err != nil {
		return nil, err
	}
	return rec.Sums(ctx, r)
}

// write sends spans of one trace through a distributor that knows a view, as package distributor does.
func (s *sim) write(v view, spans []span, delays []time.Duration) {
	received, id := time.Now(), spans[0].id
	s.mu.Lock()
	s.sent[id] += len(spans)
	s.mu.Unlock()
	set, err := s.place(v, trace.Token(simTenant, id))
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(s.ctx, 5*time.Second)
	defer cancel()
	replies := make(chan error, len(set.Instances))
	spread := ringapi.Spread{Copies: len(set.Instances) - set.MaxErrors}
	spread.ZoneAware = !v.settings.partitioned && v.ring.Config().ZoneAwareness
	var pushes sync.WaitGroup
	for n, to := range set.Instances {
		pushes.Go(func() {
			time.Sleep(delays[n%len(delays)])
			node, rec, err := s.reach(ctx, "distributor", to.ID)
			if err == nil && !s.registered(node) {
				err = errors.New("it has shut down")
			}
			if err == nil {
				err = s.push(node, rec, spans, spread, received, delays[(n+1)%len(delays)]/8)
			}
			replies <- err
		})
	}
	for need, mayFail := len(set.Instances)-set.MaxErrors, set.MaxErrors; need > 0 && mayFail >= 0; {
		if err := <-replies; err != nil {
			mayFail--
		} else if need--; need == 0 {
			s.mu.Lock()
			s.acked[id] += len(spans)
			s.mu.Unlock()
		}
	}
	pushes.Wait()
}

func (s *sim) registered(n *node) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, ok := s.instances.Instances[n.id]
	return ok
}

// push stores spans and counts them a little later, as Replica.Push does.
func (s *sim) push(n *node, rec *replica.Reconciler, spans []span, by ringapi.Spread, received time.Time,
	lag time.Duration) error {
	arrivals, err := n.store.add(spans...)
	if err != nil {
		return err
	}
	time.Sleep(lag)
	rec.Received(simTenant, received, arrivals)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !n.up || n.rec != rec {
		return errors.New("it stopped before it replied")
	}
	n.store.noteCounted(spans)
	s.note(n, by)
	return nil
}

// place returns the replicas for the spans of a token.
func (s *sim) place(v view, token uint32) (ring.ReplicationSet, error) {
	if !v.settings.partitioned {
		return v.shard().Get(token, ring.Write, time.Now(), nil)
	}
	id, err := v.partitions.ActivePartitionForKey(token)
	if err != nil {
		return ring.ReplicationSet{}, err
	}
	return v.partitions.Writers(id, v.liveStores, time.Now())
}

// run lets time pass with faults, and some without.
func (s *sim) run() {
	defer func() {
		s.stop()
		s.wg.Wait()
		for _, n := range s.nodes {
			n.kill()
		}
	}()
	time.Sleep(time.Second) // the ring tells a lost disk from a new one by whole seconds
	var growing [4]trace.ID // get more spans from time to time
	began := time.Now()
	for tick := 0; time.Since(began) < simFaults+simCalm && !s.t.Failed(); tick++ {
		time.Sleep(100 * time.Millisecond)
		s.checkInvariants()
		calm := time.Since(began) > simFaults
		if tick%10 == 0 {
			s.maintain(calm)
		}
		if calm {
			s.heal()
		} else if tick%*simEvery == 5 {
			s.fault()
		}
		s.reconfigure(tick, calm)
		id := &growing[s.rng.IntN(len(growing))]
		if *id == (trace.ID{}) || s.rng.IntN(3) == 0 {
			binary.BigEndian.PutUint64(id[:], s.rng.Uint64())
		}
		spans := make([]span, 1+s.rng.IntN(3))
		for i := range spans {
			spans[i] = span{*id, s.rng.Uint64() | 1}
		}
		v, delays := s.anyView(), []time.Duration{s.delay(), s.delay(), s.delay()}
		s.wg.Go(func() { s.write(v, spans, delays) })
		if s.rng.IntN(8) == 0 || (len(s.changes) > 0 && s.rng.IntN(3) == 0) {
			v := s.querierView(v)
			kind, some := s.rng.IntN(4), growing[s.rng.IntN(len(growing))]
			s.wg.Go(func() { s.query(v, kind, some) })
		}
	}
	for _, n := range s.nodes {
		if _, registered := s.instances.Instances[n.id]; registered && !s.t.Failed() {
			if err := n.rec.Confirm(s.ctx, simTenant, nil); err != nil && n.ownsAll() {
				s.t.Errorf("%s does not confirm after the faults: %v", n.id, err)
			}
		}
	}
	if s.exact == 0 || s.covered == 0 {
		s.t.Errorf("got %d exact responses, %d partial, %d covered blocks; want some", s.exact, s.partial, s.covered)
	}
}

// checkInvariants checks the links of every running replica, and their promises against the stores.
func (s *sim) checkInvariants() {
	synctest.Wait()
	for _, n := range s.nodes {
		if !n.up {
			continue
		}
		promises, err := n.rec.CheckInvariants(simTenant, s.running)
		for _, p := range promises {
			if kind := fmt.Sprint(p.Peer, " ", p.Invariant, len(p.Tokens)); !n.checked[kind].Equal(p.Before) {
				n.checked[kind] = p.Before
				err = errors.Join(err, s.checkPromise(n, p))
			}
		}
		if err = errors.Join(err, s.checkCovered(n)); err != nil {
			s.t.Errorf("%s: %s: %v", time.Now().Format("04:05.000"), n.id, err)
		}
	}
}

// running returns the process of a node, or nil.
func (s *sim) running(id string) *replica.Reconciler {
	if n := s.nodes[slices.IndexFunc(s.nodes, func(n *node) bool { return n.id == id })]; n.up {
		return n.rec
	}
	return nil
}

func (s *sim) checkPromise(n *node, p replica.Promise) error {
	peer := s.nodes[slices.IndexFunc(s.nodes, func(m *node) bool { return m.id == p.Peer })]
	ofPeer, own := peer.store.spansNow(), n.store.spansNow()
	for key, x := range ofPeer {
		_, here := own[key]
		if here || x.counted.IsZero() || !x.counted.Before(p.Before) || s.bucket.has(key, -1) {
			continue
		}
		token := trace.Token(simTenant, x.id)
		if slices.ContainsFunc(p.Tokens, func(r ring.TokenRange) bool { return r.First <= token && token <= r.Last }) {
			return fmt.Errorf("invariant %d: it holds until %s, but a span is missing that %s has had since %s",
				p.Invariant, p.Before.Format("04:05.000"), p.Peer, x.counted.Format("04:05.000"))
		}
	}
	return nil
}

func (s *sim) checkCovered(n *node) error {
	scopes := n.rec.Covered()
	s.covered = max(s.covered, len(scopes))
	for text, owned := range scopes {
		id, err := hex.DecodeString(text)
		if err != nil {
			return err
		}
		token := trace.Token(simTenant, trace.ID(id))
		n.store.mu.Lock()
		wasStored := n.store.stored[binary.BigEndian.Uint64(id[16:])]
		n.store.mu.Unlock()
		if !wasStored &&
			slices.ContainsFunc(owned, func(r ring.TokenRange) bool { return r.First <= token && token <= r.Last }) {
			return fmt.Errorf("invariant 7: covers a block of trace %s, whose span it has never stored", trace.ID(id))
		}
	}
	return nil
}

// ownsAll reports whether a node owns every token of its placement.
func (n *node) ownsAll() bool {
	v := n.now()
	_, owns := v.shard().InstanceByID(n.id)
	return n.isLiveStore() || (owns && len(v.shard().Instances()) == v.ring.Config().ReplicationFactor)
}

// anyView returns the rings as a random client knows them, or without clients a running node.
func (s *sim) anyView() view {
	no := s.rng.IntN(len(s.nodes))
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.clients) > 0 {
		return s.clients[no%len(s.clients)].view
	}
	for i := range s.nodes {
		n := s.nodes[(no+i)%len(s.nodes)]
		if _, registered := s.instances.Instances[n.id]; n.up && registered {
			return n.view
		}
	}
	return s.truth(s.cfg)
}

// delay returns the time that a push takes.
func (s *sim) delay() time.Duration {
	if s.rng.IntN(30) == 0 {
		return time.Duration(s.rng.IntN(3000)) * time.Millisecond
	}
	return time.Duration(s.rng.IntN(20)) * time.Millisecond
}

// maintain runs every second: heartbeats, gossip, which misses some nodes unless all is calm, and uploads.
func (s *sim) maintain(calm bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.nodes {
		if i, ok := s.instances.Instances[n.id]; ok && n.up {
			i.Timestamp = time.Now().Unix()
			s.instances.Instances[n.id] = i
		}
	}
	partitions := partition.New(s.partitions)
	for _, n := range slices.Concat(s.nodes, s.clients) {
		if n.up && (calm || s.rng.IntN(3) > 0) {
			n.view.ring = ring.WithHeartbeats(n.view.ring, s.members(false))
			n.view.liveStores = ring.WithHeartbeats(n.view.liveStores, s.members(true))
			n.view.partitions, n.view.version = partitions, s.version
		}
		if n.up && n.store != nil {
			n.store.upload(time.Now().Add(-simBlocks / 4))
		}
	}
}

// fault breaks or repairs something.
func (s *sim) fault() {
	n := s.nodes[s.rng.IntN(len(s.nodes))]
	switch s.rng.IntN(13) {
	case 10, 11, 12:
		s.restartOutsideTheRing(n)
	case 0, 1:
		s.logf("kill %s", n.id)
		if n.up && s.rng.IntN(2) == 0 {
			n.rec.SaveProgress()
		}
		n.kill()
		if s.rng.IntN(3) == 0 {
			s.logf("lose the disk of %s", n.id)
			s.mu.Lock()
			n.disk += 0x100
			s.mu.Unlock()
			n.store.clear()
		}
		after := time.Duration(s.rng.IntN(8000)) * time.Millisecond
		if after%(2*time.Millisecond) == 0 && !n.isLiveStore() {
			s.logf("%s is LEAVING", n.id)
			s.mu.Lock()
			s.setState(n, ring.Leaving)
			s.mu.Unlock()
		}
		s.wg.Go(func() {
			time.Sleep(after)
			s.restart(n)
		})
	case 2:
		s.logf("fill the disk of %s", n.id)
		n.store.setFull(true)
	case 3:
		s.logf("cut %s from the others", n.id)
		s.mu.Lock()
		for _, m := range s.nodes {
			s.cut[[2]string{n.id, m.id}] = m != n
		}
		s.mu.Unlock()
	case 4:
		s.logf("cut %s from distributors", n.id)
		s.mu.Lock()
		s.cut[[2]string{"distributor", n.id}] = true
		s.mu.Unlock()
	case 5:
		if n.isLiveStore() {
			s.switchPartition()
		} else if len(s.nodes) < 10 {
			s.logf("add a node")
			s.register(noPartition).start()
		}
	case 6:
		if !n.isLiveStore() && !s.mayHaveSoleCopies() {
			s.leave(n)
		}
	case 7:
		s.logf("slow down %s", n.id)
		s.mu.Lock()
		s.slow[n.id] = 300 * time.Millisecond
		s.mu.Unlock()
	case 8:
		other := s.nodes[s.rng.IntN(len(s.nodes))]
		s.logf("cut %s from %s", n.id, other.id)
		s.mu.Lock()
		s.cut[[2]string{n.id, other.id}] = true
		s.mu.Unlock()
	default:
		s.heal()
	}
}

// switchPartition makes the second partition INACTIVE or ACTIVE.
func (s *sim) switchPartition() {
	s.mu.Lock()
	defer s.mu.Unlock()
	to := partition.Inactive
	if s.partitions.Partitions[1].State == partition.Inactive {
		to = partition.Active
	}
	s.partitions = s.partitions.Clone()
	s.version++
	_, err := partition.ChangeState(s.partitions, 1, to, time.Now())
	s.log = append(s.log, fmt.Sprintf("%s partition 1 becomes %v %v", time.Now().Format("04:05.000"), to, err))
}

// restart brings a killed node back.
func (s *sim) restart(n *node) {
	s.mu.Lock()
	_, registered := s.instances.Instances[n.id]
	up := n.up
	s.mu.Unlock()
	if !up && s.ctx.Err() == nil && registered {
		s.logf("start %s", n.id)
		n.start()
	}
}

func (s *sim) allAreInTheRing() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.away == 0
}

// restartOutsideTheRing restarts an ingester as unregister_on_shutdown does. With zones, its whole zone may restart.
// Some nodes are back before the others copy their shares, and some are not.
func (s *sim) restartOutsideTheRing(first *node) {
	if first.isLiveStore() || s.mayHaveSoleCopies() || slices.Contains(s.changes, zoneSetting) || !s.allAreInTheRing() {
		return
	}
	s.mu.Lock()
	all := s.members(false).Instances
	s.mu.Unlock()
	wholeZone := s.cfg.ZoneAwareness && s.rng.IntN(2) == 0
	for _, n := range s.nodes {
		entry, ok := all[n.id]
		if !ok || !n.up || (n != first && (!wholeZone || entry.Zone != all[first.id].Zone)) {
			continue
		}
		s.logf("%s leaves the ring to restart", n.id)
		n.rec.SaveProgress()
		n.kill()
		s.mu.Lock()
		delete(s.instances.Instances, n.id)
		s.version++
		s.away++
		s.mu.Unlock()
		after := time.Duration(500+s.rng.IntN(6000)) * time.Millisecond
		s.wg.Go(func() {
			time.Sleep(after)
			s.mu.Lock()
			entry.Timestamp, entry.RegisteredTimestamp = time.Now().Unix(), time.Now().Unix()
			s.instances.Instances[n.id] = entry
			s.away--
			s.mu.Unlock()
			s.restart(n)
		})
	}
}

// leave takes a node out of the ring if all are healthy: it takes no more spans and uploads its own, as in a scale-down.
func (s *sim) leave(n *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	healthy := 0
	ingesters := s.members(false).Instances
	for _, i := range ingesters {
		if i.IsHealthy(ring.Write, simTimeout, time.Now()) {
			healthy++
		}
	}
	// The last copy may be on a dead one.
	if !n.up || healthy < 5 || len(ingesters) != healthy || s.cfg.ReplicationFactor < 3 || s.away > 0 {
		return
	}
	s.log = append(s.log, time.Now().Format("04:05.000 leave ")+n.id)
	delete(s.instances.Instances, n.id)
	s.version++
	s.wg.Go(func() {
		time.Sleep(3 * time.Second) // until queriers see its blocks
		n.store.upload(time.Now().Add(time.Hour))
		n.kill()
	})
}

// heal ends all faults.
func (s *sim) heal() {
	s.mu.Lock()
	clear(s.cut)
	clear(s.slow)
	s.mu.Unlock()
	for _, n := range s.nodes {
		n.store.setFull(false)
		s.restart(n)
	}
}
