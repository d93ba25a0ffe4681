package source

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/partition"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/ringapi"
)

// page is the usual path and key of a ring page.
type page struct {
	path, key string
	partition bool
}

// pages lists the ring pages to try.
func pages() []page {
	return []page{
		{path: "/ingester/ring", key: "collectors/ring"},
		{path: "/ring", key: "collectors/ring"},
		{path: "/distributor/ring", key: "collectors/distributor"},
		{path: "/compactor/ring", key: "collectors/compactor"},
		{path: "/store-gateway/ring", key: "collectors/store-gateway"},
		{path: "/query-scheduler/ring", key: "collectors/query-scheduler"},
		{path: "/scheduler/ring", key: "collectors/scheduler"},
		{path: "/overrides-exporter/ring", key: "collectors/overrides-exporter"},
		{path: "/ruler/ring", key: "rulers/ring"},
		{path: "/multitenant_alertmanager/ring", key: "alertmanagers/alertmanager"},
		{path: "/indexgateway/ring", key: "collectors/index-gateway"},
		{path: "/pattern/ring", key: "collectors/pattern-ring"},
		{path: "/live-store/ring", key: "collectors/live-store"},
		{path: "/backend-worker/ring", key: "collectors/backend-worker"},
		{path: "/querier/ring", key: "collectors/querier"},
		{path: "/ring-segment-writer", key: "collectors/segment-writer-ring"},
		{path: "/ui/ring", key: "collectors/ui"},
		{path: "/partition-ring", key: "collectors/livestore-partitions", partition: true},
		{path: "/ingester/partition-ring", key: "collectors/ingester-partitions", partition: true},
	}
}

// PageKeys returns the default keys of the rings that have a page.
func PageKeys() []string {
	var keys []string
	for _, p := range pages() {
		keys = append(keys, p.key)
	}
	return slices.Compact(keys)
}

// RingPage reads the ring with a default key from the server at a base URL.
func RingPage(ctx context.Context, n *transport.Network, base, key string) (gossip.Pair, error) {
	var first error
	for _, p := range pages() {
		if p.key != key {
			continue
		}
		pair, err := p.read(ctx, n, base)
		if err == nil {
			return pair, nil
		}
		first = cmp.Or(first, err)
	}
	return gossip.Pair{}, cmp.Or(first, fmt.Errorf("no page shows %s", key))
}

// ringPages reads the ring pages that exist.
func (h *HTTP) ringPages(ctx context.Context, base string) (*gossip.View, error) {
	view, found := &gossip.View{}, false
	var first error
	for _, key := range PageKeys() {
		pair, err := RingPage(ctx, h.Net, base, key)
		if err == nil && InUse(pair) {
			view.Pairs = append(view.Pairs, pair)
		}
		found, first = found || err == nil, cmp.Or(first, err)
	}
	if !found {
		return nil, first
	}
	return view, nil
}

// InUse reports whether the ring of a page matters. Servers also show empty pages for components that do not run.
func InUse(p gossip.Pair) bool {
	return codecOf(p.Value) != "" || model.ProfileOf("", p.Key).Name == "ingester"
}

func (p page) read(ctx context.Context, n *transport.Network, base string) (gossip.Pair, error) {
	body, err := n.Get(ctx, base+p.path)
	if err != nil {
		return gossip.Pair{}, err
	}
	if p.partition {
		var j ringapi.PartitionPage
		if err := json.Unmarshal(body, &j); err != nil {
			return gossip.Pair{}, fmt.Errorf("read %s: %w", p.path, err)
		}
		return gossip.Pair{Key: cmp.Or(j.Key, p.key), Codec: partition.Codec,
			Value: partition.EncodeValue(partitionsOfPage(&j))}, nil
	}
	var j ringapi.RingPage
	if err := json.Unmarshal(body, &j); err != nil {
		return gossip.Pair{}, fmt.Errorf("read %s: %w", p.path, err)
	}
	return gossip.Pair{Key: cmp.Or(j.Key, p.key), Codec: ring.Codec, Value: ring.EncodeValue(ringOfPage(&j))}, nil
}

func ringOfPage(j *ringapi.RingPage) *ring.Desc {
	d := ring.NewDesc()
	for _, s := range j.Shards {
		state := model.PageState(cmp.Or(s.StoredState, s.State))
		tokens := slices.Clone(s.Tokens)
		slices.Sort(tokens)
		d.Instances[s.ID] = ring.Instance{ID: s.ID, Addr: s.Address, Zone: s.Zone, State: state, Tokens: tokens,
			Timestamp: seconds(s.Timestamp), RegisteredTimestamp: seconds(s.RegisteredTimestamp),
			ReadOnly: s.ReadOnly, ReadOnlyUpdatedTimestamp: seconds(s.ReadOnlyUpdatedTimestamp), Versions: s.Versions}
	}
	return d
}

func partitionsOfPage(j *ringapi.PartitionPage) *partition.Desc {
	d := partition.NewDesc()
	for _, p := range j.Partitions {
		if !p.Corrupted {
			d.Partitions[p.ID] = partition.Partition{ID: p.ID, State: partition.State(p.State),
				StateTimestamp:    seconds(p.StateTimestamp),
				StateChangeLocked: p.StateChangeLocked, Tokens: p.Tokens}
		}
		for _, id := range p.OwnerIDs {
			d.Owners[id] = partition.Owner{OwnedPartition: p.ID, State: partition.OwnerActive}
		}
	}
	return d
}

// seconds returns a time in Unix seconds, 0 for the zero time.
func seconds(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.Unix()
}
