// Package leases lets callers announce which instances they stop or change, so that two of them never rely on the
// same spare copy. A [Finder] selects the store that all callers of a cluster share.
package leases

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Store keeps the leases of a cluster.
type Store interface {
	fmt.Stringer
	// Apply makes a change, if any, and returns at least all leases whose grant was complete before.
	Apply(ctx context.Context, req ringapi.NodeRequest) ([]model.Lease, error)
}

// UpdateFunc replaces a stored value by compare-and-swap. update receives nil if there is none, returns nil for no
// change, and may be called again.
type UpdateFunc func(ctx context.Context, update func(value []byte) ([]byte, error)) error

// nodeLeases are granted by a majority of tempod's nodes. Any two majorities share a node, which shows the earlier
// lease to the later caller.
type nodeLeases struct {
	finder *Finder
	addrs  []string
}

func (nodeLeases) String() string { return "the nodes" }

func (s nodeLeases) Apply(ctx context.Context, req ringapi.NodeRequest) ([]model.Lease, error) {
	if s.finder.NoGossip {
		return nil, fmt.Errorf("%w: tempod grants leases on its gossip port, so connect with --seeds or --kube",
			ErrNoStore)
	}
	reports, failed := transport.Each(s.addrs, func(addr string) (*ringapi.Node, error) {
		return s.finder.Net.CallNode(ctx, addr, req)
	})
	if 2*len(failed) >= len(s.addrs) {
		return nil, fmt.Errorf("no majority of %s: %w", model.Plural(len(s.addrs), "node"), failed)
	}
	var all []model.Lease
	for _, report := range reports {
		all = append(all, report.Leases...)
	}
	return cleanLeases(all), nil
}

// valueLeases are a JSON array in a store with compare-and-swap. They expire by the clocks of the callers.
type valueLeases struct {
	name   string
	update UpdateFunc
	now    func() time.Time
}

func (s valueLeases) String() string { return s.name }

func (s valueLeases) Apply(ctx context.Context, req ringapi.NodeRequest) ([]model.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, transport.DefaultTimeout)
	defer cancel()
	var leases []model.Lease
	err := s.update(ctx, func(value []byte) (_ []byte, err error) {
		if leases = nil; len(value) > 0 {
			if err := json.Unmarshal(value, &leases); err != nil {
				return nil, fmt.Errorf("the stored leases are invalid: %w", err)
			}
		}
		if leases, err = ringapi.ApplyToLeases(leases, req, s.now()); err != nil || req == (ringapi.NodeRequest{}) {
			return nil, err
		}
		return json.Marshal(leases)
	})
	if err != nil {
		return nil, transport.Printable(fmt.Errorf("%s: %w", s.name, err))
	}
	return cleanLeases(leases), nil
}

// cleanLeases returns each lease once, printable and sorted by expiry.
func cleanLeases(leases []model.Lease) []model.Lease {
	var out []model.Lease
	seen := map[string]bool{}
	for _, l := range leases {
		if seen[l.ID] {
			continue
		}
		seen[l.ID] = true
		for _, text := range []*string{&l.ID, &l.Holder, &l.Reason, &l.Partition, &l.Job} {
			*text = transport.OneLine(*text)
		}
		l.Instances = slices.Clone(l.Instances)
		for i, id := range l.Instances {
			l.Instances[i] = model.Printable(model.Raw(id))
		}
		out = append(out, l)
	}
	slices.SortFunc(out, func(a, b model.Lease) int {
		return cmp.Or(a.Expires.Compare(b.Expires), cmp.Compare(a.ID, b.ID))
	})
	return out
}
