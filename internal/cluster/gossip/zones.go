package gossip

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Clouds charge for bytes between zones. memberlist sends each packet to a random member, so with three zones, two
// thirds of the heartbeats cross a zone boundary, and each heartbeat crosses it hundreds of times. A few times are
// enough, because the heartbeat then spreads within the other zone.
//
// So in a large cluster, a node chooses the receivers itself for packets that have only heartbeats. The packets are the
// same, and so is their number. Any node may be the one that sends a heartbeat to another zone, so no heartbeat depends
// on a particular node or link. All other changes, and memberlist's own probes, still go to all zones alike.

// crossings is the number of packets that a zone sends to each other zone in one round, on average.
const crossings = 2

// audience is the other living members, by address.
type audience struct {
	near []string   // in the zone of this node or in no zone, such as ringctl
	far  [][]string // for each other zone
}

// audience returns the other members, as a node in a zone sees them.
func (r *roster) audience(self, zone string) (a audience) {
	r.mu.Lock()
	defer r.mu.Unlock()
	far := map[string][]string{}
	for name, n := range r.nodes {
		addr := wire.HostPort(n.Addr, int(n.Port))
		switch other := r.zones[addr]; {
		case name == self:
		case other == "" || other == zone:
			a.near = append(a.near, addr)
		default:
			far[other] = append(far[other], addr)
		}
	}
	a.far = slices.Collect(maps.Values(far))
	return a
}

// choose returns the receivers of one round of packets. Those in other zones come last, so that they get the short
// forms of the heartbeats.
func (a audience) choose(packets int) []string {
	farMembers := 0
	for _, zone := range a.far {
		farMembers += len(zone)
	}
	needed := float64(crossings*len(a.far)) / float64((len(a.near)+1)*packets)
	ofMemberlist := float64(farMembers) / float64(farMembers+len(a.near))
	var near, far []string
	for range packets {
		if len(a.near) == 0 || rand.Float64() < min(needed, ofMemberlist) {
			far = append(far, anyOf(anyOf(a.far)))
		} else {
			near = append(near, anyOf(a.near))
		}
	}
	return append(near, far...)
}

func anyOf[T any](list []T) T { return list[rand.IntN(len(list))] }

// sendHeartbeatsByZone sends the heartbeats of a node that has a zone, until ctx is done. It leaves them to memberlist
// while the cluster is small or has no other zone.
func (c *Cluster) sendHeartbeatsByZone(ctx context.Context, zone string) {
	round := 2 * heartbeatRounds * c.cfg.GossipInterval
	if clock.Sleep(ctx, rand.N(round)) != nil { // if all nodes sent at once, each hop would take a whole round
		return
	}
	c.every(ctx, round, func() {
		var to audience
		if c.queue.patient.Load() {
			to = c.roster.audience(c.name, zone)
		}
		c.queue.byZone.Store(len(to.far) > 0)
		if len(to.far) == 0 {
			return
		}
		for _, addr := range to.choose(c.cfg.GossipNodes) {
			if msgs := c.queue.takeNow(wire.UserPartOverhead, packetSize, c.transmissions()); len(msgs) > 0 {
				_, _ = c.transport.WriteTo(wire.UserPacket(msgs), addr) // it returns no error
			}
		}
	})
}
