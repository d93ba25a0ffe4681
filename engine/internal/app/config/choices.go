package config

import (
	"os"

	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
)

// choices says which switches a user has written. For these, a written false differs from the default.
type choices struct{ zoneAwareness, sharedWithTempo bool }

// NoteFlags records which switches were given on the command line or in the environment.
func NoteFlags(c *Config, isGiven func(flag string) bool) {
	c.chosen.zoneAwareness = c.chosen.zoneAwareness || isGiven("ingester.zone-awareness")
	c.chosen.sharedWithTempo = c.chosen.sharedWithTempo || isGiven("storage.shared-with-tempo")
}

// followsZones reports whether an ingester leaves it to the ring whether zones are used.
func (c *Config) followsZones() bool {
	isChosen := c.chosen.zoneAwareness || c.Ingester.Lifecycler.Ring.ZoneAwareness
	return !isChosen && c.Instance.Zone != "" && c.ReplicationFactor() > 1
}

// HidesBlocks reports whether new blocks are hidden from Tempo, which fails its lookups as soon as it sees one. Unless
// a user has decided, that is so in object storage, and in a local directory that Tempo has used.
func HidesBlocks(c *Config) bool {
	t := &c.Storage.Trace
	if t.SharedWithTempo || c.chosen.sharedWithTempo {
		return t.SharedWithTempo
	}
	return t.Backend != "local" || sharedbucket.UsedByTempo(os.DirFS(t.Local.Path))
}
