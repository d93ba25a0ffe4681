package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
)

// maxPageSources bounds how many processes are tried for the page of one ring.
const maxPageSources = 4

// externalStore returns the store of a ring in the configuration of a process, if it is etcd or Consul.
func externalStore(p *model.Process, key string) string {
	ring := p.Config.Ring(key)
	store := ring.Text("kvstore.store")
	if store == "multi" {
		store = ring.Text("kvstore.multi.primary")
	}
	if store != "etcd" && store != "consul" {
		return ""
	}
	return store
}

// readExternalRings reads the rings that are kept in etcd or Consul from the pages of the processes.
func (r *probeRound) readExternalRings(ctx context.Context) {
	var keys []string
	for _, p := range pages() {
		keys = append(keys, p.key)
	}
	probeEach(ctx, r, slices.Compact(keys), r.readExternalRing)
	slices.SortFunc(r.external, func(a, b gossip.Pair) int { return cmp.Compare(a.Key, b.Key) })
	slices.Sort(r.Unread)
}

func (r *probeRound) readExternalRing(ctx context.Context, key string) {
	name := model.ProfileOf("", key).Name
	holdsData := slices.Contains([]string{"ingester", "live-store", "livestore-partitions"}, name)
	var sources []*model.Process
	for _, p := range r.Processes { // Consul is also the default of rings that a process does not use
		switch {
		case p.URL == "":
		case holdsData && p.ReadsRings() && externalStore(p, key) != "":
			sources = slices.Insert(sources, 0, p)
		case p.Runs(name) && externalStore(p, key) != "":
			sources = append(sources, p)
		}
	}
	if len(sources) == 0 {
		return
	}
	store := externalStore(sources[0], key)
	pair, found := r.client.ringPage(ctx, key, sources[:min(len(sources), maxPageSources)])
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case found && inUse(pair):
		r.external, r.Stores[pair.Key] = append(r.external, pair), store
	case !found && holdsData:
		r.Unread = append(r.Unread, name+", which is kept in "+store)
	}
}

// ringPage reads a ring from the first process that shows it.
func (c *Client) ringPage(ctx context.Context, key string, sources []*model.Process) (gossip.Pair, bool) {
	for _, source := range sources {
		for _, p := range pages() {
			if p.key != key {
				continue
			}
			if body, err := c.get(ctx, source.URL+p.path); err == nil {
				if pair, err := p.pair(body); err == nil {
					return pair, true
				}
			}
		}
	}
	return gossip.Pair{}, false
}

// inUse reports whether the ring of a page matters. Servers also show empty pages for components that do not run.
func inUse(p gossip.Pair) bool {
	return codecOf(p.Value) != "" || model.ProfileOf("", p.Key).Name == "ingester"
}
