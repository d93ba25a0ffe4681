package trials

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

const (
	ringKey = "collectors/ring"
	nodeEnv = "RINGCTL_TRIAL_NODE"
	// requestTimeout bounds a request between nodes. It is long, because only a quorum that cannot be reached waits for it: a
	// shorter one counts instances of a busy machine as failed.
	requestTimeout = 10 * time.Second
	heartbeat      = 500 * time.Millisecond
)

// settings are the configuration of a cluster, which all its nodes share.
type settings struct {
	ReplicationFactor int
	ZoneAware         bool
	HeartbeatTimeout  time.Duration
	Product           string // "tempod" or "tempo"
	Labelled          bool   // the instances have zones
	OneName           bool   // all nodes are named after the machine
	Hidden            bool   // the processes show neither settings nor readiness
	StaysLeaving      bool   // an instance stays in the ring after a graceful stop
	Unextended        bool   // Tempo does not extend writes
}

// strategy returns the quorum rule of the product.
func (s settings) strategy() ring.Strategy {
	switch {
	case s.Product == "tempod":
		return ring.ZoneMajority
	case s.ReplicationFactor == 2:
		return ring.IgnoreUnhealthy
	case s.Unextended:
		return ring.Unextended
	}
	return ring.Quorum
}

// nodeConfig is the configuration of one process.
type nodeConfig struct {
	settings
	Name, Zone, Dir            string
	GossipPort, Port, HTTPPort int // advertised; proxies listen there
	Join                       []string
	Tokens                     []uint32
}

func TestMain(m *testing.M) {
	if cfg := os.Getenv(nodeEnv); cfg != "" {
		if err := runNode(cfg); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// node is a minimal ingester, distributor and querier in one process: it stores keys, and writes and queries keys with the
// quorums of the ring as it sees them.
type node struct {
	nodeConfig
	cluster *gossip.Cluster
	unready atomic.Bool
	joining atomic.Bool

	mu   sync.Mutex
	keys map[uint32]bool
	log  *os.File
}

func runNode(config string) error {
	n := &node{keys: map[uint32]bool{}}
	if err := json.Unmarshal([]byte(config), &n.nodeConfig); err != nil {
		return err
	}
	if err := n.load(); err != nil {
		return err
	}
	cfg := gossip.DefaultConfig()
	cfg.NodeName, cfg.ClusterLabel = n.Name, "trial"
	if n.OneName {
		cfg.NodeName = "machine"
	}
	if n.Product == "tempod" {
		cfg.Instance, cfg.HTTPPort = n.Name, uint16(n.HTTPPort)
	}
	cfg.BindAddr, cfg.BindPort = []string{"127.0.0.1"}, 0
	cfg.AdvertiseAddr, cfg.AdvertisePort, cfg.DisableAdvertiseAddressCheck = "127.0.0.1", n.GossipPort, true
	cfg.JoinMembers, cfg.RejoinInterval, cfg.PullPushInterval = n.Join, 5*time.Second, 2*time.Second
	cfg.GossipInterval = time.Second // each packet is a connection through the proxies
	var err error
	if n.cluster, err = gossip.Open(cfg, gossipkv.Codecs(), slog.New(slog.DiscardHandler), nil); err != nil {
		return err
	}
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	pages, err := n.servePages()
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go func() { // the test is gone
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(0)
	}()
	done := make(chan error, 1)
	go func() { done <- n.cluster.Run(context.WithoutCancel(ctx)) }()
	go n.serve(server)
	fmt.Println(n.cluster.Port(), server.Addr().(*net.TCPAddr).Port, pages)
	return errors.Join(n.register(ctx), n.cluster.Leave(), n.cluster.Close())
}

// register keeps the entry in the ring alive until ctx ends, and leaves then.
func (n *node) register(ctx context.Context) error {
	registered := time.Now().Unix()
	beat := func(state ring.State) error {
		i := ring.Instance{ID: n.Name, Addr: "127.0.0.1:" + strconv.Itoa(n.Port), Zone: n.Zone, State: state, Tokens: n.Tokens,
			Timestamp: time.Now().Unix(), RegisteredTimestamp: registered}
		if state == ring.Leaving || state == ring.Left {
			i.Timestamp++ // within the second of the last heartbeat, it would not replace that
		}
		if state == ring.Left {
			i.Tokens = nil
		}
		value := ring.EncodeValue(&ring.Desc{Instances: map[string]ring.Instance{n.Name: i}})
		return n.cluster.Merge(wire.Pair{Key: ringKey, Codec: ring.Codec, Value: value})
	}
	ticker := time.NewTicker(heartbeat)
	defer ticker.Stop()
	state := ring.Joining
	for {
		if err := beat(state); err != nil {
			return err
		}
		select {
		case <-ticker.C:
			if state = ring.Active; n.joining.Load() {
				state = ring.Joining
			}
		case <-ctx.Done():
			if n.StaysLeaving {
				return beat(ring.Leaving)
			}
			return errors.Join(beat(ring.Leaving), beat(ring.Left))
		}
	}
}

// load reads the keys that the node stored before a restart.
func (n *node) load() error {
	var err error
	n.log, err = os.OpenFile(filepath.Join(n.Dir, n.Name), os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	for lines := bufio.NewScanner(n.log); lines.Scan(); {
		key, err := strconv.ParseUint(lines.Text(), 10, 32)
		if err != nil {
			return err
		}
		n.keys[uint32(key)] = true
	}
	return nil
}

// serve handles one request per connection: a verb and keys.
func (n *node) serve(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			line, err := bufio.NewReader(conn).ReadString('\n')
			if err != nil {
				return
			}
			verb, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
			if err := n.handle(verb, parseKeys(rest)); err != nil {
				fmt.Fprintln(conn, strings.ReplaceAll(err.Error(), "\n", "; "))
				return
			}
			fmt.Fprintln(conn, "ok")
		}()
	}
}

func parseKeys(s string) []uint32 {
	var out []uint32
	for f := range strings.FieldsSeq(s) {
		k, err := strconv.ParseUint(f, 10, 32)
		if err == nil {
			out = append(out, uint32(k))
		}
	}
	return out
}

func (n *node) handle(verb string, keys []uint32) error {
	if verb == "ready" || verb == "unready" || verb == "joining" {
		n.unready.Store(verb != "ready")
		n.joining.Store(verb == "joining")
		return nil
	}
	if n.unready.Load() {
		return errors.New("starting")
	}
	switch verb {
	case "sees":
		return n.sees(int(keys[0]), ring.State(keys[1]))
	case "write-quorum":
		return n.forEach(keys, n.writeQuorum)
	case "put":
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, k := range keys {
			n.keys[k] = true
			if _, err := fmt.Fprintln(n.log, k); err != nil {
				return err
			}
		}
		return nil
	case "has":
		n.mu.Lock()
		defer n.mu.Unlock()
		var missing []string
		for _, k := range keys {
			if !n.keys[k] {
				missing = append(missing, strconv.Itoa(int(k)))
			}
		}
		if len(missing) > 0 {
			return errors.New("missing " + strings.Join(missing, " "))
		}
		return nil
	case "write":
		return n.forEach(keys, n.write)
	case "query":
		return n.query(keys)
	}
	return errors.New("unknown request " + verb)
}

func (n *node) forEach(keys []uint32, f func(uint32) error) error {
	errs := make([]error, len(keys))
	var wg sync.WaitGroup
	for i, k := range keys {
		wg.Go(func() { errs[i] = f(k) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

func (n *node) ring() (*ring.Ring, error) {
	p, ok := n.cluster.Raw(ringKey)
	if !ok {
		return nil, errors.New("no ring")
	}
	d, err := ring.DecodeValue(p.Value)
	if err != nil {
		return nil, err
	}
	return ring.New(d, ring.Config{ReplicationFactor: n.ReplicationFactor, ZoneAwareness: n.ZoneAware, HeartbeatTimeout: n.HeartbeatTimeout,
		Strategy: n.strategy()}), nil
}

// write stores a key on its replicas and succeeds with a quorum. As a distributor, it does not wait for the others.
func (n *node) write(key uint32) error {
	r, err := n.ring()
	if err != nil {
		return err
	}
	set, err := r.Get(key, ring.Write, time.Now(), nil)
	if err != nil {
		return fmt.Errorf("write %d: %w", key, err)
	}
	var failed []error
	stored := 0
	for res := range requestAll(set.Instances, fmt.Sprintf("put %d", key)) {
		if res.err == nil {
			stored++
		} else {
			failed = append(failed, res.err)
		}
		if stored >= len(set.Instances)-set.MaxErrors {
			return nil
		}
		if len(failed) > set.MaxErrors {
			break
		}
	}
	return fmt.Errorf("write %d: %d replicas failed, %d tolerated: %w", key, len(failed), set.MaxErrors, errors.Join(failed...))
}

// writeQuorum stores a key on no more replicas than its quorum, as Tempo can.
func (n *node) writeQuorum(key uint32) error {
	r, err := n.ring()
	if err != nil {
		return err
	}
	set, err := r.Get(key, ring.Write, time.Now(), nil)
	for res := range requestAll(set.Instances[set.MaxErrors:], fmt.Sprintf("put %d", key)) {
		err = errors.Join(err, res.err)
	}
	return err
}

// sees returns an error if the ring has the instance with a port in another state.
func (n *node) sees(port int, state ring.State) error {
	r, err := n.ring()
	if err != nil {
		return err
	}
	for _, i := range r.Instances() {
		if i.Addr == "127.0.0.1:"+strconv.Itoa(port) && i.State != state {
			return errors.New(i.State.String())
		}
	}
	return nil
}

// query requests keys from the whole ring. It succeeds once the instances that may fail are the only ones left, and each key
// was on one of the others.
func (n *node) query(keys []uint32) error {
	r, err := n.ring()
	if err != nil {
		return err
	}
	set, err := r.ReplicationSetForOperation(ring.Read, time.Now())
	if err != nil {
		return fmt.Errorf("query: %w", err)
	}
	wanted := map[uint32]bool{}
	for _, k := range keys {
		wanted[k] = true
	}
	waiting := map[*ring.Instance]bool{}
	for _, i := range set.Instances {
		waiting[i] = true
	}
	var failed []error
	for res := range requestAll(set.Instances, "has"+joinKeys(keys)) {
		missing, incomplete := "", false
		if res.err != nil {
			missing, incomplete = strings.CutPrefix(res.err.Error(), "missing ")
		}
		if res.err != nil && !incomplete {
			failed = append(failed, fmt.Errorf("%s: %w", res.instance.ID, res.err))
			continue // it keeps its place among those that may fail
		}
		delete(waiting, res.instance)
		without := parseKeys(missing)
		for _, k := range keys {
			if !slices.Contains(without, k) {
				delete(wanted, k)
			}
		}
		if len(wanted) == 0 && tolerated(&set, waiting) {
			return nil
		}
	}
	if !tolerated(&set, waiting) {
		return fmt.Errorf("query: too many failures: %w", errors.Join(failed...))
	}
	return fmt.Errorf("query: %d keys are lost", len(wanted))
}

// tolerated reports whether a query works without the responses of these instances.
func tolerated(set *ring.ReplicationSet, without map[*ring.Instance]bool) bool {
	if !set.ZoneAware {
		return len(without) <= set.MaxErrors
	}
	zones := map[string]bool{}
	for i := range without {
		zones[i.Zone] = true
	}
	return len(zones) <= set.MaxUnavailableZones
}

func joinKeys(keys []uint32) string {
	var b strings.Builder
	for _, k := range keys {
		fmt.Fprintf(&b, " %d", k)
	}
	return b.String()
}

// response is the result of a request to one instance.
type response struct {
	instance *ring.Instance
	err      error
}

// requestAll sends a request to instances and yields the responses in the order of their arrival.
func requestAll(instances []*ring.Instance, req string) iter.Seq[response] {
	responses := make(chan response, len(instances))
	for _, i := range instances {
		go func() { responses <- response{i, request(i.Addr, req, requestTimeout)} }()
	}
	return func(yield func(response) bool) {
		for range instances {
			if !yield(<-responses) {
				return
			}
		}
	}
}

func request(addr, req string, timeout time.Duration) error {
	conn, err := net.DialTimeout("tcp", addr, timeout)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(conn, req); err != nil {
		return err
	}
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err != nil {
		return err
	}
	if line = strings.TrimSpace(line); line != "ok" {
		return errors.New(line)
	}
	return nil
}

// randomTokens draws the tokens of an instance.
func randomTokens(rng *rand.Rand) []uint32 {
	out := make([]uint32, 32)
	for i := range out {
		out[i] = rng.Uint32()
	}
	slices.Sort(out)
	return slices.Compact(out)
}
