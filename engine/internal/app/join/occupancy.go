package join

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/app/occupancy"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// The times between two looks for a knock. Requests to object storage cost money.
const (
	localKnockPoll = 500 * time.Millisecond
	knockPoll      = 2 * time.Second
)

// Occupy adds the service that keeps a second installation off the bucket. Call it before the replicas are added, which
// must stop first. The result is nil for a process that only reads. flush uploads the spans of the process.
func Occupy(
	c *config.Config, s *buckets.Storage, r *rings.Rings, flush func(context.Context) error, p *lifecycle.Process,
) (*occupancy.Occupancy, error) {
	writers := []string{
		config.TargetDistributor, config.TargetIngester, config.TargetLiveStore, config.TargetBuilder,
		config.TargetWorker,
	}
	if !slices.ContainsFunc(writers, c.Has) {
		return nil, nil
	}
	if err := r.OpenStores(config.RingIngester, config.RingLiveStore); err != nil {
		return nil, err
	}
	self := occupancy.Sign{Instance: c.Instance.ID, Addr: r.Addr}
	switch {
	case c.Has(config.TargetIngester):
		self.Ring = config.RingIngester
	case c.Has(config.TargetLiveStore):
		self.Ring = config.RingLiveStore
	}
	if r.Cluster != nil {
		self.Gossip = r.Cluster.Addr()
	}
	poll := knockPoll
	if c.Storage.Trace.Backend == "local" {
		poll = localKnockPoll
	}
	o := occupancy.New(occupancy.Config{
		Bucket: s.Bucket, WasDown: s.WasDown, Poll: poll, Self: self, Cluster: installation{c, r, self}, Log: p.Log,
		File: filepath.Join(c.Storage.Trace.WAL.Path, "sign-id"),
		Yielded: func(ctx context.Context) { // the other installation finds the spans only in the bucket
			if err := flush(ctx); err != nil && ctx.Err() == nil {
				p.Log.Warn("cannot upload the spans that this process has taken, retrying", "err", err)
			}
		},
	})
	p.Ready.Add("bucket", o.Err)
	p.Add("occupancy of the bucket", r.AfterJoin(o.Run))
	return o, nil
}

// installation implements occupancy.Cluster.
type installation struct {
	cfg   *config.Config
	rings *rings.Rings
	self  occupancy.Sign
}

// Has compares the address too, because two installations of one chart have the same names.
func (i installation) Has(ctx context.Context, s occupancy.Sign) bool {
	if !i.cfg.Clustered() || s.Instance == i.self.Instance && s.Ring == i.self.Ring {
		return false
	}
	if i.hasMember(func(n wire.Node) bool { return n.Meta.Instance == s.Instance && n.Addr == s.Gossip }) {
		return true
	}
	if s.Ring != config.RingIngester && s.Ring != config.RingLiveStore {
		return false
	}
	desc, err := i.rings.Stored(ctx, s.Ring)
	if err != nil || desc == nil {
		return false
	}
	entry, ok := desc.Instances[s.Instance]
	return ok && entry.Addr == s.Addr
}

// LacksWorker relies on gossip, because most processes do not follow the ring of the workers.
func (i installation) LacksWorker(instance string) bool {
	if instance == i.self.Instance || (i.cfg.Clustered() && !rings.OnlyGossips(i.cfg)) {
		return false
	}
	return !i.hasMember(func(n wire.Node) bool { return n.Meta.Instance == instance })
}

func (i installation) hasMember(matches func(wire.Node) bool) bool {
	return i.rings.Cluster != nil && slices.ContainsFunc(i.rings.Cluster.Members(), matches)
}

// speakers is the number of replicas in a ring that keep a sign. It bounds the requests of a large cluster, and leaves
// one sign while two replicas are down.
const speakers = 3

// Speaks selects the first healthy instances of the ring.
func (i installation) Speaks() bool {
	r, earlier, now := i.rings.Watched(i.self.Ring).Ring(), 0, time.Now()
	instances := r.Instances()
	for n := 0; n < len(instances) && instances[n].ID < i.self.Instance && earlier < speakers; n++ {
		if instances[n].IsHealthy(ring.Reporting, r.Config().HeartbeatTimeout, now) {
			earlier++
		}
	}
	return earlier < speakers
}
