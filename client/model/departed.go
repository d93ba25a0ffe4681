package model

import (
	"fmt"
	"slices"
	"time"
)

// recentData bounds the time in which only ingesters hold a trace: Tempo's default block duration and poll.
const recentData = 35 * time.Minute

// departed returns the ingesters that have left a ring with recent data that queries may lack. They keep it on their disks or
// upload it for the next poll. It skips tempod, whose ingesters copy from each other, and ingesters that read from Kafka.
func (s *Snapshot) departed(r *Ring) []Tombstone {
	onKafka := slices.ContainsFunc(s.PartitionRings, func(p PartitionRing) bool { return p.InstanceRing == r.Key })
	if !s.Probed() || r.knownProduct == "tempod" || lastPart(r.Key) != "ring" || r.Kind != KindQuorum || onKafka {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.Tombstones), func(t Tombstone) bool { return s.At.Sub(t.At) > recentData })
}

// lostCopies explains why queries would miss recent data although they keep their quorum; "" if they would not. Departed
// ingesters count as failed, because the quorum of the smaller ring no longer allows for their copies.
func (c *stopCheck) lostCopies(down []string) string {
	departed := c.view.departed(c.ring)
	if len(departed) == 0 {
		return ""
	}
	zones := map[string]string{} // of the missing instances
	var left []string
	for _, t := range departed {
		zones[t.ID] = t.Zone
		left = append(left, fmt.Sprintf("%s (left %s ago)", t.ID, FormatAge(c.view.At.Sub(t.At))))
	}
	for _, id := range slices.Concat(down, c.ring.down()) {
		if i, ok := c.ring.Instance(id); ok {
			zones[id] = i.Zone
		}
	}
	for _, possible := range c.possible {
		cfg, failures := possible.Config(), map[string]bool{}
		for id, zone := range zones {
			if cfg.ZoneAwareness && zone != "" {
				id = "zone " + zone
			}
			failures[id] = true
		}
		if len(failures) > cfg.ReplicationFactor/2 {
			return fmt.Sprintf("queries would miss recent data that also lacks the copies of %s: wait for the return, or until the ring "+
				"drops the tombstone", JoinSome(left)) + c.ring.condition(cfg)
		}
	}
	return ""
}

// StopLimits describes the traces that Tempo's queries can miss while an ingester is down, although every quorum remains.
func (r *Ring) StopLimits() []string {
	unregisters := func(i Instance) bool {
		return i.process != nil && i.process.Config.Value(unregisterKey) == true
	}
	switch {
	case r.knownProduct != "tempo" || lastPart(r.Key) != "ring":
		return nil
	case r.AcceptsOneOfSeveral():
		return []string{"with replication factor 2, Tempo stores some traces only once, and queries miss these while their ingester is down"}
	case slices.ContainsFunc(r.Instances, unregisters):
		return []string{"Tempo's queries can miss recent traces while an ingester is out of the ring; " +
			"set ingester.lifecycler.unregister_on_shutdown: false and distributor.extend_writes: false to prevent that"}
	}
	return nil
}
