package membership

import (
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Config configures an [Instance]. Start from [DefaultConfig].
type Config struct {
	// Key is the ring's key in the store, for example "collectors/ring".
	Key string
	// Name is the ring's name in metrics and messages, for example "ingester". Empty: the key.
	Name string
	// ID is the name of the instance, unique in the ring and stable across restarts.
	ID string
	// Addr is the host:port at which other processes reach the instance.
	Addr string
	// Zone is the availability zone, if any.
	Zone string
	// NumTokens is the number of tokens, zero for rings without keys.
	NumTokens int
	// EvenTokens lets a new instance take an even share of the keys; otherwise its tokens are random.
	EvenTokens bool
	// Excluded makes the instance read-only until it is started without it.
	Excluded bool
	// TokensFile stores the tokens across restarts. Empty: only the ring stores them.
	TokensFile string
	// HeartbeatPeriod is the interval between heartbeats.
	HeartbeatPeriod time.Duration
	// JoinAfter delays the selection of tokens; a new instance is PENDING until then.
	JoinAfter time.Duration
	// ObservePeriod delays the ACTIVE state after that, to detect other instances with the same tokens.
	ObservePeriod time.Duration
	// MinReadyDuration delays readiness after the instance became ACTIVE.
	MinReadyDuration time.Duration
	// UnregisterOnShutdown removes the entry at shutdown; otherwise it remains as LEAVING.
	UnregisterOnShutdown bool
	// AutoForget removes other instances without a heartbeat for this number of timeouts. Zero: never.
	AutoForget  int
	dispensable func(ring.Instance) bool // see [Instance.SetDispensable]
	// MaxAhead is how far in the future other nodes accept a heartbeat. An entry that a wrong clock has dated later is
	// dated back. Zero: never.
	MaxAhead time.Duration
	// Versions are component versions to publish; may be nil.
	Versions map[uint64]uint64
	// FollowsZones publishes [ring.MarkZones] as used while the ring has as many zones as Lookup has copies.
	FollowsZones bool
	// Lookup configures the snapshots: replication, zones and the heartbeat timeout.
	Lookup ring.Config
}

// DefaultConfig returns Tempo's defaults for instance rings: a heartbeat every 5 s, a timeout of one
// minute, removal after two timeouts, no tokens, and removal at shutdown.
func DefaultConfig() Config {
	return Config{
		HeartbeatPeriod:      5 * time.Second,
		UnregisterOnShutdown: true,
		AutoForget:           2,
		Lookup:               ring.Config{ReplicationFactor: 1, HeartbeatTimeout: time.Minute},
	}
}

// MaxTokens limits Config.NumTokens and the tokens file.
const MaxTokens = 100_000

func (c Config) Validate() error {
	var errs []error
	check := func(bad bool, format string, args ...any) {
		if bad {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	check(c.Key == "", "the ring key is empty")
	check(c.ID == "", "the instance id is empty")
	check(c.Addr == "", "the instance address is empty")
	check(c.NumTokens < 0 || c.NumTokens > MaxTokens, "tokens: %d is not between 0 and %d", c.NumTokens, MaxTokens)
	check(c.HeartbeatPeriod <= 0, "heartbeat period %s must be positive", c.HeartbeatPeriod)
	check(c.JoinAfter < 0 || c.ObservePeriod < 0 || c.MinReadyDuration < 0, "durations must not be negative")
	check(c.AutoForget < 0, "auto-forget periods %d must not be negative", c.AutoForget)
	timeout := c.Lookup.HeartbeatTimeout
	check(timeout < 0, "heartbeat timeout %s must not be negative", timeout)
	check(timeout > 0 && timeout < 2*c.HeartbeatPeriod,
		"heartbeat timeout %s is less than two heartbeat periods of %s: a single late heartbeat would exceed it",
		timeout, c.HeartbeatPeriod)
	check(c.AutoForget > 0 && timeout == 0, "auto-forget needs a heartbeat timeout")
	if len(errs) > 0 {
		return fmt.Errorf("membership in ring %q: %w", c.Key, errors.Join(errs...))
	}
	return nil
}

func (c Config) name() string {
	if c.Name != "" {
		return c.Name
	}
	return c.Key
}
