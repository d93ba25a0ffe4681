package model

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// MaxSkew is the largest difference between correct clocks.
const MaxSkew = 10 * time.Second

// NewestHeartbeat returns the latest plausible heartbeat, which estimates the time of the cluster, in Unix seconds; 0
// for none.
func (s *Snapshot) NewestHeartbeat() int64 { return s.contents.newestHeartbeat(s.At) }

// clockSkew compares the latest plausible heartbeat with now.
func (c *contents) clockSkew(now time.Time) Duration {
	if newest := c.newestHeartbeat(now); newest != 0 {
		return Duration(time.Unix(newest, 0).Sub(now))
	}
	return 0
}

// newestHeartbeat estimates the time of the cluster in Unix seconds; 0 without any heartbeat. Heartbeats in the future
// count only if several agree to within half a minute: a single one is more likely wrong than right. For the same
// reason, a process counts once for all its rings if others have the time of this machine, and not at all if the
// processes confirm that time.
func (c *contents) newestHeartbeat(now time.Time) int64 {
	limit := now.Add(MaxSkew).Unix()
	var ahead []int64
	byID := map[string]int64{}
	var newest [3]int64 // the latest that are not in the future
	for _, d := range c.rings {
		for id, i := range d.Instances {
			switch t := i.Timestamp; {
			case i.State == ring.Left || t <= 0:
			case t > limit:
				ahead = append(ahead, t)
				byID[id] = max(t, byID[id])
			case t > newest[2]:
				newest[2] = t
				slices.SortFunc(newest[:], func(a, b int64) int { return cmp.Compare(b, a) })
			}
		}
	}
	if len(ahead) > 0 && c.probes().ClusterClock() == (Clock{Known: true}) {
		ahead = nil
	} else if newest[0] > now.Unix()-30 {
		ahead = slices.Collect(maps.Values(byID))
	}
	slices.SortFunc(ahead, func(a, b int64) int { return cmp.Compare(b, a) })
	all := append(ahead, newest[:]...)
	for i, t := range all[:len(ahead)] {
		if all[i+2] > 0 && t-all[i+2] <= 30 {
			return t
		}
	}
	return newest[0]
}
