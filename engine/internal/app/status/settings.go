package status

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// publicSettings returns the part of the configuration that ringctl needs. The admin listener has the whole one.
func (p *Node) publicSettings(cfg *config.Config) string {
	return fmt.Sprintf("%smultitenancy_enabled: %t\ntls:\n    nodes_authenticated: %t\n",
		RingSettings(cfg), cfg.MultiTenant, len(p.Ports.Unauthenticated(p.Rings.Cluster)) == 0)
}

// currentSettings is publicSettings with the replication factor of this moment: by default, a single ingester stores
// one copy.
func (p *Node) currentSettings() string {
	cfg := *p.Config
	if w := p.Rings.Watched(config.RingIngester); w != nil {
		cfg.Ingester.Lifecycler.Ring.ReplicationFactor = w.Ring().Config().ReplicationFactor
	}
	return p.publicSettings(&cfg)
}

// settingsInForce returns the public settings with the replication factor that ringctl must judge a stop by: the one
// that the ingesters publish, or 1 while spans may still have a single copy. configured is the result of
// publicSettings, which usually fits.
func (p *Node) settingsInForce(configured string) string {
	w := p.Rings.Watched(config.RingIngester)
	if w == nil {
		return configured
	}
	factor := w.Ring().PublishedFactor()
	if p.Growth.Refusal() != nil { // the last ingester is no quorum, as if the factor were configured
		cfg := *p.Config
		cfg.Ingester.Lifecycler.Ring.ReplicationFactor = factor
		return p.publicSettings(&cfg)
	}
	if r := p.Replicas[peer.RoleIngester]; r != nil && r.FewestCopies() == 1 {
		factor = 1
	}
	if factor == 0 || factor == p.Config.ReplicationFactor() || len(w.Ring().Instances()) < 2 {
		return configured
	}
	cfg := *p.Config
	cfg.Ingester.Lifecycler.Ring.ReplicationFactor = factor
	return p.publicSettings(&cfg)
}

// RingSettings returns the cluster label and the effective settings of the rings as YAML, under the same keys as in the
// whole configuration. ringctl needs them to judge health, quorums, and whether recent data survives a stop.
func RingSettings(c *config.Config) string {
	effective, lookup := *c, config.RingNamed(config.RingIngester).LookupConfig(c)
	effective.Ingester.Lifecycler.Ring.ReplicationFactor = lookup.ReplicationFactor
	scalar := func(value string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: value} }
	var all, rings yaml.Node
	if err := yaml.Unmarshal([]byte(effective.String()), &all); err != nil || len(all.Content) == 0 {
		return ""
	}
	rings.Kind = yaml.MappingNode
	for i := range config.RingTable {
		path := strings.Split(config.RingTable[i].Config, ".")
		if settings := yamltree.Get(all.Content[0], path...); settings != nil {
			yamltree.Remove(settings, "kvstore") // addresses and users
			if store := config.RingTable[i].KVStore(c).Stores()[0]; store != "memberlist" {
				yamltree.Add(settings, []string{"kvstore", "store"}, scalar(store))
			}
			if config.RingTable[i].Name == config.RingIngester && lookup.SingleCopyAlone {
				yamltree.Add(settings, []string{"single_copy_alone"}, scalar("true"))
			}
			yamltree.Add(&rings, path, settings)
		}
	}
	for _, key := range []string{"memberlist.cluster_label", "storage.trace.wal.path", "ingester.flush_all_on_shutdown",
		"live_store.flush_all_on_shutdown"} {
		path := strings.Split(key, ".")
		yamltree.Add(&rings, path, yamltree.Get(all.Content[0], path...))
	}
	text, err := yaml.Marshal(&rings)
	if err != nil {
		return ""
	}
	return string(text)
}
