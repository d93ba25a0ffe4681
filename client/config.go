package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/probe"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/security"
)

// DefaultSeed is the address used without configured seeds.
const DefaultSeed = "127.0.0.1:7946"

// DefaultHTTPPort is the HTTP port of tempod and Tempo.
const DefaultHTTPPort = probe.DefaultHTTPPort

const defaultPoll = 5 * time.Second

// Platform runs the processes of a cluster, and reaches those that have no address on this machine's network.
type Platform interface {
	// Name identifies the cluster on the platform.
	Name() string
	// Seeds returns the gossip addresses of the running nodes.
	Seeds(ctx context.Context) ([]string, error)
	// Dial connects to an address that is valid inside the cluster.
	Dial(ctx context.Context, addr string) (net.Conn, error)
	// Pods describes the processes.
	Pods() []model.Pod
	// Log returns the last lines that a pod logged; with previous, those before its last restart.
	Log(ctx context.Context, pod string, lines int, previous bool) ([]string, error)
}

// LeasePlatform is a [Platform] that can store leases.
type LeasePlatform interface {
	// UpdateLeases replaces the stored value by compare-and-swap. update receives nil if there is none, returns nil for
	// no change, and may be called again.
	UpdateLeases(ctx context.Context, update func(value []byte) ([]byte, error)) error
}

// GuardedPlatform is a [Platform] on which a guard may refuse evictions.
type GuardedPlatform interface {
	// LastRefusal returns nil if there is none, or if it cannot be read. No yes depends on it.
	LastRefusal(ctx context.Context) *model.Refusal
}

// HandoverPlatform is a [Platform] on which a guard may carry out handovers.
type HandoverPlatform interface {
	// Handovers returns none if they cannot be read. No yes depends on them.
	Handovers(ctx context.Context) []model.Handover
}

// Config describes a cluster and how to reach it. The zero value connects to [DefaultSeed].
type Config struct {
	// Seeds are gossip addresses: host:port, dns+host:port, dnssrv+name.
	Seeds []string
	// HTTP are base URLs of servers, used instead of gossip when Seeds is empty.
	HTTP []string
	// Etcd are the endpoints of an etcd, and Consul is the address of an agent: HOST:PORT or https://HOST:PORT. Either
	// one replaces Seeds and HTTP. KVPrefixes select the keys of the rings there; nil is the defaults of all products.
	Etcd       []string
	Consul     string
	KVPrefixes []string
	// HTTPPort is the HTTP port of the processes, and HTTPPorts are further ones. Without any, the usual ports of the
	// product are tried. tempod publishes its port.
	HTTPPort  int
	HTTPPorts []int
	// AssumeReady counts instances whose readiness cannot be read as ready if their gossip node responds.
	AssumeReady bool
	// AssumeFlushed are the addresses of ingesters that have left their ring so long ago that queries find their data in
	// the bucket. It settles the departures of which the cluster does not show the time.
	AssumeFlushed []string
	// AwaitRefusals makes a first read wait a second if a limit has ever refused writes, so that its headline can tell
	// whether one does now. tempod reports that without a wait.
	AwaitRefusals bool
	// Patient makes a snapshot wait for slow processes as long as a decision does.
	Patient bool
	// LeaseStore is the URL of the store of leases, see [CheckLeaseStore]; "" selects that of the cluster.
	LeaseStore string
	// KafkaConfig is a YAML file with the keys of ingest.kafka. It replaces those that Tempo's processes report.
	KafkaConfig string
	// KafkaStatus are base URLs of tempod processes that use Kafka. Without them, they are found in the rings.
	KafkaStatus []string
	// HTTPClient sends HTTP requests; nil is a client with Timeout and TLS.
	HTTPClient *http.Client
	// Label is the cluster label.
	Label string
	// TLS turns on TLS for gossip; nil is plain TCP.
	TLS *tls.Config
	// ReloadTLS reads the certificates of TLS again, so that a client outlasts their renewal. The client calls it before
	// a connection, at most every five seconds. After an error, the previous certificates remain in use. It may be nil.
	ReloadTLS func() (*tls.Config, error)
	// Timeout bounds each exchange with one node; zero is 10 s.
	Timeout time.Duration
	// Product selects the defaults of a product, see [model.Products]; "" detects it.
	Product string
	// HeartbeatTimeout overrides the timeout of all rings; zero keeps the timeout of each ring.
	HeartbeatTimeout time.Duration
	// ReplicationFactor and ZoneAware override the settings of all rings with replicas.
	ReplicationFactor int
	ZoneAware         *bool
	// ExtendWrites is the setting distributor.extend_writes, for clusters where it cannot be read.
	ExtendWrites *bool
	// Profiles override the settings of single rings, by key or short name.
	Profiles map[string]model.Profile
	// Join lets Watch join as a guest where possible. Advertise is the ip:port at which nodes reach the guest.
	Join      bool
	Advertise string
	// Poll is the interval of Watch without joining; zero is 5 s, and the minimum is 1 s.
	Poll time.Duration
	// Now is the clock; nil is time.Now.
	Now func() time.Time
	// Dial replaces the network dialer, for example with one through a tunnel.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// Platform replaces Seeds, HTTP and Dial.
	Platform Platform
	// Pods is the platform of a cluster that is reached in another way, such as by Consul. It shows the volumes of the
	// processes and the guard.
	Pods Platform
	// Host is set by tempod for its own pages.
	Host Host
}

// validate returns all faults of the configuration.
func (cfg *Config) validate() error {
	var errs []error
	if len(cfg.Seeds) > 0 && len(cfg.HTTP) > 0 {
		errs = append(errs, errors.New("both gossip seeds and HTTP addresses are set; use only one"))
	}
	if cfg.Product != "" && !slices.Contains(model.Products(), cfg.Product) {
		errs = append(errs, fmt.Errorf("unknown product %q; known are %s", cfg.Product,
			strings.Join(model.Products(), ", ")))
	}
	if len(cfg.Label) > 255 {
		errs = append(errs, errors.New("the cluster label is longer than 255 bytes"))
	}
	if cfg.Timeout < 0 || cfg.HeartbeatTimeout < 0 {
		errs = append(errs, errors.New("a timeout is negative"))
	}
	return errors.Join(append(errs, CheckLeaseStore(cfg.LeaseStore), cfg.validateServer())...)
}

func (cfg *Config) validateServer() error {
	server := cfg.server()
	invalid := func(addr string) bool { return transport.Port(addr) == 0 || strings.ContainsAny(addr, "@/") }
	switch {
	case server == nil:
	case len(cfg.Etcd) > 0 && cfg.Consul != "", len(cfg.Seeds)+len(cfg.HTTP) > 0, cfg.Platform != nil:
		return errors.New("etcd or Consul is set together with another way to connect; use only one")
	case slices.ContainsFunc(server.Addrs, invalid):
		return fmt.Errorf("invalid address of %s: use HOST:PORT or https://HOST:PORT", server.Kind)
	}
	return nil
}

// outgoing returns the source of the TLS configuration, or nil for plain connections.
func (cfg *Config) outgoing() security.Outgoing { return security.Reloading(cfg.TLS, cfg.ReloadTLS) }

// server returns the etcd or Consul that the configuration selects; nil if it selects none.
func (cfg *Config) server() *transport.KVServer {
	switch {
	case cfg.Consul != "":
		return new(transport.NewKVServer("consul", []string{cfg.Consul}, cfg.outgoing()))
	case len(cfg.Etcd) > 0:
		return new(transport.NewKVServer("etcd", cfg.Etcd, cfg.outgoing()))
	}
	return nil
}

func (cfg *Config) setDefaults() {
	switch {
	case cfg.server() != nil:
		cfg.Join = false
	case cfg.Platform != nil:
		cfg.Seeds, cfg.HTTP, cfg.Dial, cfg.Join = nil, nil, cfg.Platform.Dial, false
	case len(cfg.Seeds) == 0 && len(cfg.HTTP) == 0:
		cfg.Seeds = []string{DefaultSeed}
	}
	cfg.Timeout, cfg.Poll = cmp.Or(cfg.Timeout, transport.DefaultTimeout), cmp.Or(cfg.Poll, defaultPoll)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
}
