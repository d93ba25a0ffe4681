package model

import (
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Source names the origin of a ring's settings.
type Source string

const (
	// SourceGiven settings come from flags or the context.
	SourceGiven Source = "given"
	// SourceCluster settings come from the configuration of a server of the cluster.
	SourceCluster Source = "cluster"
	// SourceDefault settings are the defaults of the product.
	SourceDefault Source = "default"
	// SourceAssumed settings are cautious values for an unknown product.
	SourceAssumed Source = "assumed"
)

// ServerConfig is the decoded configuration file of a server: Tempo, Mimir, Loki and tempod serve it over HTTP.
type ServerConfig map[string]any

// profile returns the settings of the ring under a key; ok is false if the configuration does not contain them.
func (c ServerConfig) profile(key string) (p Profile, ok bool) {
	block := c.Ring(key)
	if d := block.Duration("heartbeat_timeout"); d > 0 {
		p.HeartbeatTimeout = d
		ok = true
	}
	if n, isInt := block["replication_factor"].(int); isInt && n > 0 {
		p.ReplicationFactor = n
		ok = true
	}
	if aware, isBool := block["zone_awareness_enabled"].(bool); isBool {
		p.ZoneAware = &aware
		ok = true
	}
	return p, ok
}

// ClusterLabel returns the label of the gossip cluster.
func (c ServerConfig) ClusterLabel() string {
	block, _ := c.block("memberlist")
	label, _ := block["cluster_label"].(string)
	return label
}

// acceptsAnyNode reports whether a tempod accepts every host that reaches it as a node of the cluster.
func (c ServerConfig) acceptsAnyNode() bool {
	block, _ := c.block("tls")
	authenticated, known := block["nodes_authenticated"].(bool)
	return known && !authenticated
}

// block returns the settings under a path such as "ingester.ring".
func (c ServerConfig) block(path string) (map[string]any, bool) {
	at := map[string]any(c)
	for name := range strings.SplitSeq(path, ".") {
		switch next := at[name].(type) {
		case map[string]any:
			at = next
		case ServerConfig:
			at = next
		default:
			return nil, false
		}
	}
	return at, true
}

// override replaces the settings that are set in over.
func (p *Profile) override(over Profile) {
	if over.HeartbeatTimeout > 0 {
		p.HeartbeatTimeout = over.HeartbeatTimeout
	}
	if over.ReplicationFactor > 0 {
		p.ReplicationFactor = over.ReplicationFactor
	}
	if over.ZoneAware != nil {
		p.ZoneAware = over.ZoneAware
	}
}

// ringSettings are the effective settings of a ring, with their origin.
type ringSettings struct {
	Profile
	timeoutFrom, replicasFrom, zonesFrom Source
	reported                             reported
}

// settings combines the settings of a ring, the most reliable source last: the defaults of the product, the configuration of
// the cluster, the context, and flags.
func (c *contents) settings(key, name, product, known string, reuse reuse) ringSettings {
	o := &c.options
	s := ringSettings{Profile: ProfileOf(product, key), timeoutFrom: SourceDefault, replicasFrom: SourceDefault, zonesFrom: SourceAssumed}
	if product == "" {
		s.timeoutFrom = SourceAssumed
		s.replicasFrom = SourceAssumed
	}
	take := func(over Profile, from Source) {
		s.override(over)
		if over.HeartbeatTimeout > 0 {
			s.timeoutFrom = from
		}
		if over.ReplicationFactor > 0 {
			s.replicasFrom = from
		}
		if over.ZoneAware != nil {
			s.zonesFrom = from
		}
	}
	if p, ok := o.Config.profile(key); ok {
		take(p, SourceCluster)
	}
	s.reported = reuse.reported(c, key, known)
	c.reported[key] = s.reported
	take(s.reported.profile(), SourceCluster)
	if spec := specOf(product, key); c.shown(key, spec.ListsOnly) {
		s.Kind = KindStateless
	} else if spec.IgnoresZones {
		s.ZoneAware = new(false)
		s.reported.zoneAware = nil
	}
	if s.Kind.hasReplicas() {
		take(Profile{ReplicationFactor: o.ReplicationFactor}, SourceGiven)
	}
	take(Profile{ZoneAware: o.ZoneAware}, SourceGiven)
	for _, k := range []string{name, key} {
		over, ok := o.Profiles[k]
		if !ok {
			continue
		}
		take(over, SourceGiven)
		if over.ReplicationFactor > 0 && !s.Kind.hasReplicas() {
			s.Kind = KindQuorum
		}
		if over.Stateless {
			s.Kind = KindStateless
		}
	}
	take(Profile{HeartbeatTimeout: o.HeartbeatTimeout}, SourceGiven)
	return s
}

// ForgetTimeout returns the heartbeat age after which an instance may be forgotten: the timeout of the ring, or the longest
// one in defaults and charts if it is not known.
func (r *Ring) ForgetTimeout() time.Duration {
	timeout := time.Duration(r.HeartbeatTimeout)
	switch r.HeartbeatTimeoutFrom {
	case SourceGiven:
		return timeout
	case SourceCluster:
		return slices.Max(including(r.reported.timeouts, timeout))
	case SourceAssumed:
		timeout = max(timeout, longestHeartbeatTimeout)
	default:
	}
	return max(timeout, product.Named(r.Product).LongestTimeout(r.Key))
}

// HasDisposableEntries reports whether removing an entry by mistake does no lasting harm, and an instance of the ring
// is healthy. The instances then hold no data, and one that was only cut off registers again with its next heartbeat.
func (r *Ring) HasDisposableEntries() bool {
	isSimple := r.Stateless && r.Kind != KindElected && !r.spec().TakesWrites
	return isSimple && r.HealthyCount > 0
}

// shown reports whether there are conditions about the ring under a key, and the processes show that all hold. Each
// must hold in every process that decides it, and at least one of those must have responded.
func (c *contents) shown(key string, conditions []product.Condition) bool {
	for _, condition := range conditions {
		deciders := c.registered(key)
		if condition.Of != "" {
			deciders = c.probes().running(condition.Of)
		} else if len(deciders) == 0 { // usually all processes share one file
			deciders = c.probes().running("distributor")
		}
		if len(deciders) == 0 || slices.ContainsFunc(deciders, func(p *Process) bool { return !condition.Shown(p.Config) }) {
			return false
		}
	}
	return len(conditions) > 0
}
