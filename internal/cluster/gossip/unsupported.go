package gossip

import (
	"errors"
	"time"
)

// UnsupportedConfig holds the settings of Tempo's memberlist block that tempod does not support. They are read, so
// that an existing block works; enabling one is an error, because the cluster would not behave as configured.
type UnsupportedConfig struct {
	ZoneAwareRouting        ZoneAwareRouting        `yaml:"zone_aware_routing"`
	PropagationDelayTracker PropagationDelayTracker `yaml:"propagation_delay_tracker"`
	// WatchPrefixBufferSize has no effect: watchers always receive the latest value and need no queue.
	WatchPrefixBufferSize int `yaml:"watch_prefix_buffer_size"`
}

// ZoneAwareRouting restricts gossip to a zone, with bridges between zones. tempod nodes gossip with all zones, which
// such a cluster permits.
type ZoneAwareRouting struct {
	Enabled                  bool   `yaml:"enabled"`
	InstanceAvailabilityZone string `yaml:"instance_availability_zone"`
	Role                     string `yaml:"role"` // member or bridge
}

// PropagationDelayTracker publishes beacons that measure how fast changes spread. tempod nodes forward the [Beacons]
// of others and publish none.
type PropagationDelayTracker struct {
	Enabled                     bool          `yaml:"enabled"`
	BeaconInterval              time.Duration `yaml:"beacon_interval"`
	BeaconLifetime              time.Duration `yaml:"beacon_lifetime"`
	LogBeaconsLatencyLongerThan time.Duration `yaml:"log_beacons_latency_longer_than"`
}

func defaultUnsupported() UnsupportedConfig {
	return UnsupportedConfig{
		ZoneAwareRouting:        ZoneAwareRouting{Role: "member"},
		PropagationDelayTracker: PropagationDelayTracker{BeaconInterval: time.Minute, BeaconLifetime: 10 * time.Minute},
		WatchPrefixBufferSize:   128,
	}
}

// validate reports settings that are enabled.
func (f UnsupportedConfig) validate() error {
	var errs []error
	if f.ZoneAwareRouting.Enabled {
		errs = append(errs, errors.New("zone_aware_routing.enabled: not supported, tempod gossips with all zones; "+
			"set it to false (other members of the cluster may keep it enabled)"))
	}
	if f.PropagationDelayTracker.Enabled {
		errs = append(errs, errors.New("propagation_delay_tracker.enabled: not supported, tempod forwards beacons but publishes none; "+
			"set it to false and enable it on other members only"))
	}
	return errors.Join(errs...)
}
