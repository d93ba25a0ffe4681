package probe

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
)

// maxPageSources bounds how many processes are tried for the page of one ring.
const maxPageSources = 4

// readExternalRings reads the rings that are kept in etcd or Consul from the pages of the processes.
func (r *round) readExternalRings(ctx context.Context) {
	probeEach(ctx, r, source.PageKeys(), r.readExternalRing)
	slices.SortFunc(r.External, func(a, b gossip.Pair) int { return cmp.Compare(a.Key, b.Key) })
	slices.Sort(r.Unread)
}

func (r *round) readExternalRing(ctx context.Context, key string) {
	name := model.ProfileOf("", key).Name
	holdsData := slices.Contains([]string{"ingester", "live-store", "livestore-partitions"}, name)
	var sources []*model.Process
	for _, p := range r.Processes { // Consul is also the default of rings that a process does not use
		switch {
		case p.URL == "":
		case holdsData && p.ReadsRings() && source.ConfiguredStore(p, key) != "":
			sources = slices.Insert(sources, 0, p)
		case p.Runs(name) && source.ConfiguredStore(p, key) != "":
			sources = append(sources, p)
		}
	}
	if len(sources) == 0 {
		return
	}
	store := source.ConfiguredStore(sources[0], key)
	pair, found := r.ringPage(ctx, key, sources[:min(len(sources), maxPageSources)])
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case found && source.InUse(pair):
		r.External, r.Stores[pair.Key] = append(r.External, pair), store
	case !found && holdsData:
		r.Unread = append(r.Unread, name+", which is kept in "+store)
	}
}

// ringPage reads a ring from the first process that shows it.
func (r *round) ringPage(ctx context.Context, key string, sources []*model.Process) (gossip.Pair, bool) {
	for _, p := range sources {
		if pair, err := source.RingPage(ctx, r.prober.Net, p.URL, key); err == nil {
			return pair, true
		}
	}
	return gossip.Pair{}, false
}

// probeStore probes the instances of a store, and notes the rings with data that they keep elsewhere.
func (r *round) probeStore(ctx context.Context) {
	s, store := r.views[0], r.prober.Server
	// A Consul agent usually runs on loopback. Stating the HTTP port tells it from a tunnel.
	local := transport.IsLoopback(transport.Host(store.Addrs[0]))
	r.route = route{loopback: local, network: !local || runsHere(s) || r.prober.HTTPPort != 0}
	for i := range s.Rings {
		r.Stores[s.Rings[i].Key] = store.Kind
	}
	probeEach(ctx, r, r.entriesWithoutProcess(), r.probeEntry)
	runs := func(role, key string) bool {
		return slices.ContainsFunc(r.Processes, func(p *model.Process) bool {
			if p.Report != nil {
				return p.Runs(role) && !slices.Contains(p.Report.Unused, role)
			}
			// Target all of Tempo 2 has the settings of a live-store, but runs none.
			return slices.Contains(p.Roles, role) || role == "ingester" && p.Runs(role) && p.Config.Ring(key) != nil
		})
	}
	const elsewhere = ", which has another store or --kv-prefix"
	if _, ok := s.Ring("ingester"); !ok && runs("ingester", "ring") {
		r.Unread = append(r.Unread, "ingester"+elsewhere)
	}
	if p, ok := s.PartitionRing("livestore-partitions"); (!ok || p.InstanceRing == "") &&
		runs("live-store", "live-store") {
		r.Unread = append(r.Unread, "of the live-stores or their partitions"+elsewhere)
	}
}
