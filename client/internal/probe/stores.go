package probe

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// maxPageSources bounds how many processes are tried for the page of one ring.
const maxPageSources = 4

// readExternalRings reads the rings that are kept in etcd or Consul from the pages of the processes.
func (r *round) readExternalRings(ctx context.Context) {
	var rings []*product.Ring
	for _, p := range product.Candidates(cmp.Or(r.Product(), r.prober.Product)) {
		for i := range p.Rings {
			spec := &p.Rings[i]
			if len(spec.Pages) > 0 && !slices.ContainsFunc(rings, func(r *product.Ring) bool { return r.Key == spec.Key }) {
				rings = append(rings, spec)
			}
		}
	}
	probeEach(ctx, r, rings, r.readExternalRing)
	slices.SortFunc(r.External, func(a, b wire.Pair) int { return cmp.Compare(a.Key, b.Key) })
	slices.Sort(r.Unread)
}

func (r *round) readExternalRing(ctx context.Context, spec *product.Ring) {
	holdsData := spec.TakesWrites || (spec.Partitions != nil && spec.Kind != product.Sharded)
	var sources []*model.Process
	for _, p := range r.Processes { // Consul is also the default of rings that a process does not use
		switch {
		case p.URL == "" || source.ConfiguredStore(p, spec.Key) == "":
		case holdsData && p.ReadsRings():
			sources = slices.Insert(sources, 0, p)
		case p.Runs(spec.Target()):
			sources = append(sources, p)
		}
	}
	for _, p := range sources[:min(len(sources), maxPageSources)] {
		if pair, err := source.RingPage(ctx, r.prober.Net, p.URL, spec); err == nil {
			r.addExternal(pair, source.ConfiguredStore(p, spec.Key))
			return
		}
	}
	// The model knows from the owners whether a partition ring is missing.
	if len(sources) > 0 && spec.TakesWrites {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.Unread = append(r.Unread, spec.Name+", which is kept in "+source.ConfiguredStore(sources[0], spec.Key))
	}
}

func (r *round) addExternal(pair wire.Pair, store string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if source.InUse(pair) {
		r.External, r.Stores[pair.Key] = append(r.External, pair), store
	}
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
	for _, p := range r.Processes {
		for _, name := range missingRings(p, s) {
			if text := name + ", which has another store or --kv-prefix"; !slices.Contains(r.Unread, text) {
				r.Unread = append(r.Unread, text)
			}
		}
	}
	if len(r.Unread) > 0 || len(s.Rings)+len(s.PartitionRings) == 0 {
		probeEach(ctx, r, r.views[:1], r.findOtherPrefixes)
	}
}

// findOtherPrefixes lists the store for the keys of rings that a view lacks.
func (r *round) findOtherPrefixes(ctx context.Context, s *model.Snapshot) {
	var keys []string
	_ = r.prober.Server.Use(ctx, func(store kv.Store) (err error) { // only a hint; the login may cover one prefix
		keys, err = store.List(ctx, "")
		return err
	})
	var prefixes []string
	for _, key := range keys {
		isRing := slices.ContainsFunc(product.All(), func(p *product.Product) bool { return p.OwnRing(key) != nil })
		if key := model.Printable(key); isRing && s.Desc(key) == nil && s.PartitionDesc(key) == nil {
			dir, _ := path.Split(key)
			prefixes = append(prefixes, cmp.Or(dir, key))
		}
	}
	slices.Sort(prefixes)
	r.OtherPrefixes = slices.Compact(prefixes)
}

// missingRings returns the names of the rings in which a process takes writes, and which a view lacks.
func missingRings(p *model.Process, s *model.Snapshot) (names []string) {
	described := product.Named(p.Product)
	for i := range described.Rings {
		spec := &described.Rings[i]
		// A target with everything can have the settings of a component that its version lacks.
		runs := slices.Contains(p.Roles, spec.Target()) ||
			(spec.Ingesters != nil && p.Runs(spec.Target()) && p.Config.Ring(spec.Key) != nil)
		if p.Report != nil {
			runs = p.Runs(spec.Target()) && !slices.Contains(p.Report.Unused, spec.Name)
		}
		inView := func(r model.Ring) bool { return described.OwnRing(r.Key) == spec }
		if spec.TakesWrites && runs && !slices.ContainsFunc(s.Rings, inView) {
			names = append(names, spec.Name)
		}
	}
	return names
}
