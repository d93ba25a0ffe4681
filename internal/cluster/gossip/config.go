package gossip

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/traffic"
)

// Config holds the settings of a [Cluster]. The YAML keys are those of Tempo's `memberlist` block; keys that exist
// only in tempod are marked. Start from [DefaultConfig].
type Config struct {
	NodeName              string        `yaml:"node_name"` // "": instance.id
	RandomizeNodeName     bool          `yaml:"randomize_node_name"`
	StreamTimeout         time.Duration `yaml:"stream_timeout"`
	RetransmitFactor      int           `yaml:"retransmit_factor"` // times log10 of the cluster size; raised where a change would not reach every node
	PullPushInterval      time.Duration `yaml:"pull_push_interval"`
	GossipInterval        time.Duration `yaml:"gossip_interval"`
	GossipNodes           int           `yaml:"gossip_nodes"`
	GossipToDeadNodesTime time.Duration `yaml:"gossip_to_dead_nodes_time"`
	DeadNodeReclaimTime   time.Duration `yaml:"dead_node_reclaim_time"`
	CompressionEnabled    bool          `yaml:"compression_enabled"`
	CompressionAlgorithm  string        `yaml:"compression_algorithm"` // lzw or snappy; both are always understood
	NotifyInterval        time.Duration `yaml:"notify_interval"`       // how long changes of a key are collected before watchers are notified

	AdvertiseAddr string `yaml:"advertise_addr"`
	AdvertisePort int    `yaml:"advertise_port"` // 0: the port that was bound

	ClusterLabel                     string   `yaml:"cluster_label"`
	ClusterLabelVerificationDisabled bool     `yaml:"cluster_label_verification_disabled"`
	ClusterLabelsAccepted            []string `yaml:"cluster_labels_accepted"` // tempod only: further labels accepted on receipt, for changing the label; "" is no label
	AllowUnlabelled                  bool     `yaml:"allow_unlabelled"`        // tempod only: permits an empty label, with which clusters merge when they meet

	JoinMembers                     []string      `yaml:"join_members"` // host:port, dns+host:port, dnssrv+name, dnssrvnoa+name
	MinJoinBackoff                  time.Duration `yaml:"min_join_backoff"`
	MaxJoinBackoff                  time.Duration `yaml:"max_join_backoff"`
	MaxJoinRetries                  int           `yaml:"max_join_retries"`
	AbortIfClusterJoinFails         bool          `yaml:"abort_if_cluster_join_fails"`
	AbortIfClusterFastJoinFails     bool          `yaml:"abort_if_cluster_fast_join_fails"`
	AbortIfClusterFastJoinMinNodes  int           `yaml:"abort_if_cluster_fast_join_fails_min_nodes"`
	RejoinInterval                  time.Duration `yaml:"rejoin_interval"` // with jitter; 0: never
	RejoinSeedNodes                 []string      `yaml:"rejoin_seed_nodes"`
	LeftIngestersTimeout            time.Duration `yaml:"left_ingesters_timeout"`
	ObsoleteEntriesTimeout          time.Duration `yaml:"obsolete_entries_timeout"`
	LeaveTimeout                    time.Duration `yaml:"leave_timeout"`
	BroadcastTimeoutForLocalUpdates time.Duration `yaml:"broadcast_timeout_for_local_updates_on_shutdown"`
	MessageHistoryBufferBytes       int           `yaml:"message_history_buffer_bytes"` // 0: no history
	ReceivedMessagesQueueSize       int           `yaml:"received_messages_queue_size"`
	ProcessedMessagesQueueSize      int           `yaml:"processed_messages_queue_size"`
	MaxHeartbeatAhead               time.Duration `yaml:"max_heartbeat_ahead"`             // tempod only: entries dated further ahead are refused; 0: no limit
	DisableAdvertiseAddressCheck    bool          `yaml:"disable_advertise_address_check"` // tempod only: skips dialing the advertised address at start

	BindAddr             []string      `yaml:"bind_addr"` // []: every interface; the first one is advertised
	BindPort             int           `yaml:"bind_port"`
	PacketDialTimeout    time.Duration `yaml:"packet_dial_timeout"`
	PacketWriteTimeout   time.Duration `yaml:"packet_write_timeout"`
	MaxConcurrentWrites  int           `yaml:"max_concurrent_writes"`
	AcquireWriterTimeout time.Duration `yaml:"acquire_writer_timeout"`

	TLSEnabled bool `yaml:"tls_enabled"`
	TLS        TLS  `yaml:",inline"`

	Unsupported UnsupportedConfig `yaml:",inline"`

	// NodeTLS returns the TLS configuration of connections between nodes, or nil for plain ones. TLSEnabled overrides it.
	NodeTLS func() *tls.Config `yaml:"-"`
	// AcceptPlain also accepts connections without NodeTLS, and DialPlain opens such connections.
	AcceptPlain bool `yaml:"-"`
	DialPlain   bool `yaml:"-"`

	// PatientHeartbeats says that every heartbeat timeout is at least a minute. A large cluster then sends packets with
	// nothing but heartbeats half as often, and mostly within a zone. Heartbeats then arrive a few seconds later.
	PatientHeartbeats bool `yaml:"-"`

	// Keys are the only keys that the node accepts from others. Nil: all.
	Keys []string `yaml:"-"`

	// Instance and HTTPPort are published in the [wire.Meta] of the node. A node with an instance must handle calls.
	Instance string `yaml:"-"`
	HTTPPort uint16 `yaml:"-"`
	// Identity keeps nodes of other clusters out. Nil: only the label does. It needs an Instance.
	Identity *Identity `yaml:"-"`
	// Memory lets a node that restarts find the cluster without its seeds. Nil: it needs them. It needs an Identity.
	Memory Memory `yaml:"-"`
	// Network replaces the TCP connections of the operating system. Nil: it does not.
	Network Network `yaml:"-"`
	// Meter counts the bytes of gossip, and has the zone for the [wire.Meta] of the node. It may be nil.
	Meter *traffic.Meter `yaml:"-"`
}

// DefaultConfig returns Tempo's defaults, except that RejoinInterval is one minute and entries dated more than ten
// minutes ahead are refused.
func DefaultConfig() Config {
	return Config{
		RandomizeNodeName:               true,
		StreamTimeout:                   2 * time.Second,
		RetransmitFactor:                4,
		PullPushInterval:                30 * time.Second,
		GossipInterval:                  200 * time.Millisecond,
		GossipNodes:                     3,
		GossipToDeadNodesTime:           30 * time.Second,
		CompressionAlgorithm:            wire.CompressionLZW,
		MinJoinBackoff:                  time.Second,
		MaxJoinBackoff:                  time.Minute,
		MaxJoinRetries:                  10,
		AbortIfClusterFastJoinMinNodes:  1,
		RejoinInterval:                  time.Minute,
		LeftIngestersTimeout:            5 * time.Minute,
		ObsoleteEntriesTimeout:          30 * time.Second,
		LeaveTimeout:                    5 * time.Second,
		BroadcastTimeoutForLocalUpdates: 10 * time.Second,
		ReceivedMessagesQueueSize:       1024,
		ProcessedMessagesQueueSize:      1024,
		MaxHeartbeatAhead:               10 * time.Minute,
		BindPort:                        7946,
		PacketDialTimeout:               2 * time.Second,
		PacketWriteTimeout:              5 * time.Second,
		MaxConcurrentWrites:             3,
		AcquireWriterTimeout:            250 * time.Millisecond,
		Unsupported:                     defaultUnsupported(),
	}
}

func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.ClusterLabel == "" && !c.AllowUnlabelled {
		bad("cluster_label: empty; give the cluster a name of its own, so that it never merges with another one (or set allow_unlabelled: true)")
	}
	for _, l := range append([]string{c.ClusterLabel}, c.ClusterLabelsAccepted...) {
		if len(l) > wire.MaxLabel {
			bad("cluster_label: %w", wire.ErrLabelTooLong)
		}
	}
	if c.CompressionEnabled && c.CompressionAlgorithm != wire.CompressionLZW &&
		c.CompressionAlgorithm != wire.CompressionSnappy {
		bad("compression_algorithm: %q, want %s or %s", c.CompressionAlgorithm, wire.CompressionLZW, wire.CompressionSnappy)
	}
	for _, a := range c.BindAddr {
		if net.ParseIP(a) == nil {
			bad("bind_addr: %q is not an IP address", a)
		}
	}
	if c.AdvertiseAddr != "" && net.ParseIP(c.AdvertiseAddr) == nil {
		bad("advertise_addr: %q is not an IP address", c.AdvertiseAddr)
	}
	for name, v := range map[string]int{"bind_port": c.BindPort, "advertise_port": c.AdvertisePort} {
		if v < 0 || v > 65535 {
			bad("%s: %d is not a port number", name, v)
		}
	}
	errs = append(errs, c.validateLeast()...)
	if err := c.Unsupported.validate(); err != nil {
		errs = append(errs, err)
	}
	if c.TLSEnabled {
		errs = append(errs, c.TLS.Validate())
	}
	return errors.Join(errs...)
}

// validateLeast checks lower bounds.
func (c Config) validateLeast() (errs []error) {
	least := []struct {
		name   string
		v, min int64
	}{
		{"retransmit_factor", int64(c.RetransmitFactor), 1},
		{"gossip_nodes", int64(c.GossipNodes), 1},
		{"gossip_interval", int64(c.GossipInterval), int64(time.Millisecond)},
		{"pull_push_interval", int64(c.PullPushInterval), 0},
		{"stream_timeout", int64(c.StreamTimeout), int64(time.Millisecond)},
		{"left_ingesters_timeout", int64(c.LeftIngestersTimeout), 0},
		{"max_concurrent_writes", int64(c.MaxConcurrentWrites), 1},
		{"received_messages_queue_size", int64(c.ReceivedMessagesQueueSize), 1},
		{"processed_messages_queue_size", int64(c.ProcessedMessagesQueueSize), 1},
		{"abort_if_cluster_fast_join_fails_min_nodes", int64(c.AbortIfClusterFastJoinMinNodes), 0},
		{"max_heartbeat_ahead", int64(c.MaxHeartbeatAhead), 0},
		{"min_join_backoff", int64(c.MinJoinBackoff), 0},
		{"max_join_backoff", int64(c.MaxJoinBackoff), int64(c.MinJoinBackoff)},
	}
	for _, l := range least {
		if l.v < l.min {
			errs = append(errs, fmt.Errorf("%s: %d is below %d", l.name, l.v, l.min))
		}
	}
	return errs
}

// envelope returns the settings for opening received messages.
func (c Config) envelope() wire.Envelope {
	labels := append([]string{c.ClusterLabel}, c.ClusterLabelsAccepted...)
	slices.Sort(labels)
	return wire.Envelope{
		Labels:   slices.Compact(labels),
		AnyLabel: c.ClusterLabelVerificationDisabled,
		Limit:    2 * wire.MaxState,
	}
}

// algorithm returns the compression algorithm of sent messages, "" for none.
func (c Config) algorithm() string {
	if !c.CompressionEnabled {
		return ""
	}
	return c.CompressionAlgorithm
}
