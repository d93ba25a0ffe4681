package model

import (
	"slices"
	"strings"
	"time"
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
	k, known := lookupKey(key)
	if !known {
		return p, false
	}
	for _, path := range k.config {
		block, found := c.block(path)
		if !found {
			continue
		}
		if text, isText := block["heartbeat_timeout"].(string); isText {
			if d, err := time.ParseDuration(text); err == nil && d > 0 {
				p.HeartbeatTimeout, ok = d, true
			}
		}
		if n, isInt := block["replication_factor"].(int); isInt && n > 0 {
			p.ReplicationFactor, ok = n, true
		}
		if aware, isBool := block["zone_awareness_enabled"].(bool); isBool {
			p.ZoneAware, ok = &aware, true
		}
		return p, ok
	}
	return p, false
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
func (c *contents) settings(key, name, product string) ringSettings {
	o := &c.options
	s := ringSettings{Profile: ProfileOf(product, key), timeoutFrom: SourceDefault, replicasFrom: SourceDefault, zonesFrom: SourceAssumed}
	if product == "" {
		s.timeoutFrom, s.replicasFrom = SourceAssumed, SourceAssumed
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
	s.reported = c.reportedSettings(key)
	take(s.reported.profile(), SourceCluster)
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
// timeout of any product if it is not known.
func (r *Ring) ForgetTimeout() time.Duration {
	if r.HeartbeatTimeoutFrom == SourceAssumed {
		return max(time.Duration(r.HeartbeatTimeout), longestHeartbeatTimeout)
	}
	if r.HeartbeatTimeoutFrom == SourceCluster {
		return slices.Max(including(r.reported.timeouts, time.Duration(r.HeartbeatTimeout)))
	}
	return time.Duration(r.HeartbeatTimeout)
}
