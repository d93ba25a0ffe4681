package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ringapi"
	"github.com/ringctl/ringctl/internal/lease"
)

// leaseKey is the key of the leases in etcd and Consul, outside of the prefixes of rings.
const leaseKey = "ringctl/leases"

// leaseStore keeps the leases of a cluster.
type leaseStore interface {
	fmt.Stringer
	// apply makes a change, if any, and returns at least all leases whose grant was complete before.
	apply(ctx context.Context, req ringapi.NodeRequest) ([]model.Lease, error)
}

// LeasePlatform is a [Platform] that can store leases.
type LeasePlatform interface {
	// UpdateLeases replaces the stored value by compare-and-swap. update receives nil if there is none, returns nil for
	// no change, and may be called again.
	UpdateLeases(ctx context.Context, update func(value []byte) ([]byte, error)) error
}

// leaseStoreOf selects the store of a cluster; nil if it has none.
func (c *Client) leaseStoreOf(nodes []model.Node, probes *model.Probes) leaseStore {
	if c.cfg.LeaseStore != "" {
		u, _ := url.Parse(c.cfg.LeaseStore) // New has checked it
		kind, secure := strings.CutSuffix(u.Scheme, "+https")
		return c.serverLeases(kvServer{kind: kind, addrs: []string{u.Host}, secure: secure, tls: c.cfg.TLS}, u.Path)
	}
	if c.store != nil {
		return c.serverLeases(c.store.kvServer, "")
	}
	granting := nodeLeases{client: c}
	for _, n := range nodes {
		if n.Instance != "" {
			granting.addrs = append(granting.addrs, n.Addr)
		}
	}
	if len(granting.addrs) > 0 {
		return granting
	}
	if p, ok := c.cfg.Platform.(LeasePlatform); ok {
		return valueLeases{"the Kubernetes Lease ringctl", p.UpdateLeases, c.cfg.Now}
	}
	if server := ringServer(probes); server != nil && c.cfg.Dial == nil {
		return c.serverLeases(*server, "")
	}
	return nil
}

// ringServer returns the etcd or Consul that holds rings; nil if there is none.
func ringServer(probes *model.Probes) *kvServer {
	for _, page := range pages() {
		store := probes.Stores[page.key]
		for _, p := range probes.Processes {
			if store == "" || p.Host == "" || externalStore(p, page.key) != store {
				continue
			}
			ring, addr := p.Config.Ring(page.key), ""
			if endpoints, _ := ring.Value("kvstore.etcd.endpoints").([]any); store == "etcd" && len(endpoints) > 0 {
				addr = fmt.Sprint(endpoints[0])
			} else if store == "consul" {
				addr = ring.Text("kvstore.consul.host")
			}
			if addr != "" {
				server := newKVServer(store, []string{addr}, nil)
				server.addrs[0], server.anonymous = fromHere(p, server.addrs[0]), true
				return &server
			}
		}
	}
	return nil
}

// nodeLeases are granted by a majority of tempod's nodes. Any two majorities share a node, which shows the earlier lease
// to the later caller.
type nodeLeases struct {
	client *Client
	addrs  []string
}

func (nodeLeases) String() string { return "the nodes" }

func (s nodeLeases) apply(ctx context.Context, req ringapi.NodeRequest) ([]model.Lease, error) {
	if len(s.client.cfg.HTTP) > 0 {
		return nil, fmt.Errorf("%w: tempod grants them on its gossip port, so connect with --seeds or --kube", ErrNoLeaseStore)
	}
	leases, err := queryServers(s.addrs, func(addr string) ([]model.Lease, error) {
		report, err := s.client.callNode(ctx, addr, req)
		if err != nil {
			return nil, err
		}
		return report.Leases, nil
	})
	if some, ok := errors.AsType[*UnreachableError](err); ok && 2*len(some.Nodes) >= len(s.addrs) {
		return nil, fmt.Errorf("no majority of %s: %w", model.Plural(len(s.addrs), "node"), err)
	}
	return cleanLeases(leases), nil
}

// valueLeases are a JSON array in a store with compare-and-swap. They expire by the clocks of the callers.
type valueLeases struct {
	name   string
	update func(ctx context.Context, update func(value []byte) ([]byte, error)) error
	now    func() time.Time
}

func (s valueLeases) String() string { return s.name }

func (s valueLeases) apply(ctx context.Context, req ringapi.NodeRequest) ([]model.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	var leases []model.Lease
	err := s.update(ctx, func(value []byte) (_ []byte, err error) {
		if leases = nil; len(value) > 0 {
			if err := json.Unmarshal(value, &leases); err != nil {
				return nil, fmt.Errorf("the stored leases are invalid: %w", err)
			}
		}
		if leases, err = lease.Apply(leases, req, s.now()); err != nil || req == (ringapi.NodeRequest{}) {
			return nil, err
		}
		return json.Marshal(leases)
	})
	if err != nil {
		return nil, printableError{fmt.Errorf("%s: %w", s.name, err)}
	}
	return cleanLeases(leases), nil
}

// CheckLeaseStore checks the URL of a store of leases: etcd://HOST:PORT or consul://HOST:PORT, with "+https" after the
// scheme for TLS, and a path to separate clusters. "" is valid.
func CheckLeaseStore(store string) error {
	if store == "" {
		return nil
	}
	u, err := url.Parse(store)
	if err != nil || u.Port() == "" || u.User != nil || u.RawQuery != "" ||
		!slices.Contains([]string{"etcd", "consul"}, strings.TrimSuffix(u.Scheme, "+https")) {
		return errors.New("invalid lease store: use etcd://HOST:PORT or consul://HOST:PORT, without credentials")
	}
	return nil
}

// serverLeases returns the leases in etcd or Consul.
func (c *Client) serverLeases(server kvServer, below string) leaseStore {
	key := leaseKey + strings.TrimSuffix(path.Clean("/"+below), "/")
	update := func(ctx context.Context, update func([]byte) ([]byte, error)) error {
		return server.update(ctx, key, update)
	}
	return valueLeases{model.Printable(server.String()) + below, update, c.cfg.Now}
}

// cleanLeases returns each lease once, printable and sorted by expiry.
func cleanLeases(leases []model.Lease) []model.Lease {
	var out []model.Lease
	for _, l := range leases {
		if slices.ContainsFunc(out, func(other model.Lease) bool { return other.ID == oneLine(l.ID) }) {
			continue
		}
		l.ID, l.Holder, l.Reason, l.Partition = oneLine(l.ID), oneLine(l.Holder), oneLine(l.Reason), oneLine(l.Partition)
		l.Job, l.Instances = oneLine(l.Job), slices.Clone(l.Instances)
		for i, id := range l.Instances {
			l.Instances[i] = model.Printable(model.Raw(id))
		}
		out = append(out, l)
	}
	slices.SortFunc(out, func(a, b model.Lease) int { return cmp.Or(a.Expires.Compare(b.Expires), cmp.Compare(a.ID, b.ID)) })
	return out
}

// readLeases collects the leases that the nodes have reported, and those of another store.
func (r *probeRound) readLeases(ctx context.Context) {
	for _, p := range r.Processes {
		if p.Report != nil {
			r.Leases = append(r.Leases, p.Report.Leases...)
		}
	}
	r.Leases = cleanLeases(r.Leases)
	store := r.client.leaseStoreOf(r.nodes, &r.Probes)
	if store == nil {
		return
	}
	r.LeaseStore, r.LeasesRequired = store.String(), r.client.cfg.LeaseStore != ""
	if _, reported := store.(nodeLeases); reported {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	stored, err := store.apply(ctx, ringapi.NodeRequest{})
	if r.Leases = append(r.Leases, stored...); err != nil {
		r.LeaseError = err.Error()
	}
}
