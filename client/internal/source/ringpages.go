package source

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// RingPage reads a ring from the server at a base URL.
func RingPage(ctx context.Context, n *transport.Network, base string, r *product.Ring) (wire.Pair, error) {
	var first error
	for _, path := range r.Pages {
		body, err := n.Get(ctx, base+path)
		if err == nil {
			return pairOfPage(body, path, r)
		}
		first = cmp.Or(first, err)
	}
	return wire.Pair{}, cmp.Or(first, fmt.Errorf("no page shows %s", r.Key))
}

// ringAt returns the ring that a product shows at a path; nil if there is none.
func ringAt(p *product.Product, path string) *product.Ring {
	for i := range p.Rings {
		if slices.Contains(p.Rings[i].Pages, path) {
			return &p.Rings[i]
		}
	}
	return nil
}

// ringPages reads the ring pages that exist. Products show different rings at the same path, so the one that is stated
// names them, or else the one that has most of the pages.
func (h *HTTP) ringPages(ctx context.Context, base string) (*gossip.View, error) {
	paths := product.Collect(product.All(), func(p *product.Product) (paths []string) {
		for i := range p.Rings {
			paths = append(paths, p.Rings[i].Pages...)
		}
		return paths
	})
	var first error
	bodies := map[string][]byte{}
	for _, path := range paths {
		body, err := h.Net.Get(ctx, base+path)
		if err == nil && !json.Valid(body) { // some servers answer every path with their UI
			err = fmt.Errorf("read %s: the response is not JSON", path)
		}
		if first = cmp.Or(first, err); err == nil {
			bodies[path] = body
		}
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { return bodies[path] == nil })
	lacks := func(p *product.Product) int {
		if p.Name == h.Product {
			return -1
		}
		return len(slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return ringAt(p, path) != nil }))
	}
	products := product.All()
	slices.SortStableFunc(products, func(a, b *product.Product) int { return lacks(a) - lacks(b) })
	view, found := &gossip.View{}, false
	for _, path := range paths {
		p := products[slices.IndexFunc(products, func(p *product.Product) bool { return ringAt(p, path) != nil })]
		pair, err := pairOfPage(bodies[path], path, ringAt(p, path))
		if err != nil {
			first = err
			continue
		}
		seen := slices.ContainsFunc(view.Pairs, func(other wire.Pair) bool { return other.Key == pair.Key })
		if found = true; InUse(pair) && !seen {
			view.Pairs = append(view.Pairs, pair)
		}
	}
	if !found {
		return nil, first
	}
	return view, nil
}

// InUse reports whether the ring of a page matters. Servers also show empty pages for components that do not run.
func InUse(p wire.Pair) bool {
	return codecOf(p.Value) != "" || product.Named("").Ring(p.Key).Ingesters != nil
}

// pairOfPage returns the ring on a page. It has the default key, unless the page names one.
func pairOfPage(body []byte, path string, r *product.Ring) (wire.Pair, error) {
	if r.Partitions != nil {
		var j ringapi.PartitionPage
		if err := json.Unmarshal(body, &j); err != nil {
			return wire.Pair{}, fmt.Errorf("read %s: %w", path, err)
		}
		return wire.Pair{Key: cmp.Or(j.Key, r.Key), Codec: partition.Codec,
			Value: partition.EncodeValue(partitionsOfPage(&j))}, nil
	}
	var j ringPage
	if err := json.Unmarshal(body, &j); err != nil {
		return wire.Pair{}, fmt.Errorf("read %s: %w", path, err)
	}
	return wire.Pair{Key: cmp.Or(j.Key, r.Key), Codec: ring.Codec, Value: ring.EncodeValue(ringOfPage(&j))}, nil
}

// ringPage is a [ringapi.RingPage] whose times may have another notation.
type ringPage struct {
	Key    string `json:"key"`
	Shards []struct {
		ringapi.Shard
		Timestamp           pageTime `json:"timestamp"`
		RegisteredTimestamp pageTime `json:"registered_timestamp"`
	} `json:"shards"`
}

// pageTime is a time in RFC 3339, in the notation of [time.Time.String], or empty.
type pageTime struct{ time.Time }

// UnmarshalJSON implements json.Unmarshaler.
func (t *pageTime) UnmarshalJSON(b []byte) error {
	var text string
	if err := json.Unmarshal(b, &text); err != nil || text == "" {
		return err
	}
	if fields := strings.Fields(text); len(fields) >= 3 { // the name of the zone adds nothing to its offset
		parsed, err := time.Parse("2006-01-02 15:04:05 -0700", strings.Join(fields[:3], " "))
		t.Time = parsed
		return err
	}
	return t.Time.UnmarshalJSON(b)
}

func ringOfPage(j *ringPage) *ring.Desc {
	d := ring.NewDesc()
	for _, s := range j.Shards {
		state := model.PageState(cmp.Or(s.StoredState, s.State))
		tokens := slices.Clone(s.Tokens)
		slices.Sort(tokens)
		d.Instances[s.ID] = ring.Instance{ID: s.ID, Addr: s.Address, Zone: s.Zone, State: state, Tokens: tokens,
			Timestamp: seconds(s.Timestamp.Time), RegisteredTimestamp: seconds(s.RegisteredTimestamp.Time),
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
				StateChangeLocked: p.StateChangeLocked, StateChangeLockedTimestamp: seconds(p.LockedSince), Tokens: p.Tokens}
		}
		for _, id := range p.OwnerIDs {
			d.Owners[id] = partition.Owner{OwnedPartition: p.ID, State: partition.OwnerActive,
				UpdatedTimestamp: seconds(p.OwnersSince[id])}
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
