package leases

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// leaseKey is the key of the leases in etcd and Consul, outside of the prefixes of rings.
const leaseKey = "ringctl/leases"

// ErrNoStore means that the cluster offers this caller no place for leases.
var ErrNoStore = errors.New("no lease can be taken")

// Finder selects the store of a cluster's leases.
type Finder struct {
	Net *transport.Network
	// URL is the store that the user has named, if any. It has passed [CheckURL].
	URL string
	// Rings is the etcd or Consul from which the rings are read, if any.
	Rings *transport.KVServer
	// Platform stores a value on the platform of the cluster; nil if there is none.
	Platform UpdateFunc
	// NoGossip is true if the gossip ports are not to be used.
	NoGossip bool
}

// CheckURL checks the URL of a store of leases: etcd://HOST:PORT or consul://HOST:PORT, with "+https" after the
// scheme for TLS or "+http" for credentials in plain text, and a path to separate clusters. "" is valid.
func CheckURL(store string) error {
	if store == "" {
		return nil
	}
	schemes := []string{"etcd", "etcd+http", "etcd+https", "consul", "consul+http", "consul+https"}
	u, err := url.Parse(store)
	isAddress := err == nil && u.Port() != "" && u.User == nil && u.RawQuery == ""
	if !isAddress || !slices.Contains(schemes, u.Scheme) {
		return errors.New("invalid lease store: use etcd://HOST:PORT or consul://HOST:PORT, without credentials")
	}
	return nil
}

// storeOf selects the store of a cluster; nil if it has none.
func (f *Finder) storeOf(nodes []model.Node, probes *model.Probes) Store {
	if f.URL != "" {
		u, _ := url.Parse(f.URL)
		kind, protocol, _ := strings.Cut(u.Scheme, "+")
		return f.inServer(transport.KVServer{Kind: kind, Addrs: []string{u.Host}, TLS: f.Net.TLS,
			Secure: protocol == "https", AllowPlainText: protocol == "http"}, u.Path)
	}
	if f.Rings != nil {
		return f.inServer(*f.Rings, "")
	}
	granting := nodeLeases{finder: f}
	for _, n := range nodes {
		if n.Instance != "" {
			granting.addrs = append(granting.addrs, n.Addr)
		}
	}
	if len(granting.addrs) > 0 {
		return granting
	}
	if server := source.ConfiguredServer(probes); server != nil && f.Net.Tunnel == nil {
		return f.inServer(*server, "")
	}
	if f.Platform != nil {
		return valueLeases{"the Kubernetes Lease ringctl", f.Platform, f.Net.Now}
	}
	return nil
}

// inServer returns the leases in etcd or Consul.
func (f *Finder) inServer(server transport.KVServer, below string) Store {
	key := leaseKey + strings.TrimSuffix(path.Clean("/"+below), "/")
	update := func(ctx context.Context, update func([]byte) ([]byte, error)) error {
		return server.Update(ctx, key, update)
	}
	return valueLeases{model.Printable(server.String()) + below, update, f.Net.Now}
}

// Usable returns the store of leases, or why there is none.
func (f *Finder) Usable(views []*model.Snapshot) (Store, error) {
	probes := views[0].Probes()
	ended := func(n model.Node) bool { return views[0].Failed()[n.Addr] == model.Refused }
	store := f.storeOf(slices.DeleteFunc(source.RunningNodes(views), ended), probes)
	switch {
	case store == nil:
		return nil, Refusal(fmt.Errorf("%w: the cluster has no store with compare-and-swap", ErrNoStore))
	case probes.LeaseError != "" && !probes.LeasesRequired:
		return nil, Refusal(fmt.Errorf("%w: %s", ErrNoStore, probes.LeaseError))
	}
	return store, nil
}

// Refusal describes why a lease could not be taken or released.
func Refusal(err error) error {
	e := &model.Error{Code: model.CodeRefused, Op: "lease", Err: err}
	if errors.Is(err, ErrNoStore) {
		e.Hint = "give all callers the same --lease-store etcd://HOST:PORT or consul://HOST:PORT, " +
			"or --kube with RBAC permission to get, create and update leases"
	}
	return e
}

// Collect adds to the probes the leases that the nodes have reported, and those of another store.
func (f *Finder) Collect(ctx context.Context, nodes []model.Node, into *model.Probes) {
	for _, p := range into.Processes {
		if p.Report != nil {
			into.Leases = append(into.Leases, p.Report.Leases...)
		}
	}
	into.Leases = withoutTurns(cleanLeases(into.Leases))
	store := f.storeOf(nodes, into)
	if store == nil {
		return
	}
	into.LeaseStore, into.LeasesRequired = store.String(), f.URL != ""
	if _, reported := store.(nodeLeases); reported {
		return
	}
	stored, err := store.Apply(ctx, ringapi.NodeRequest{})
	into.Leases = append(into.Leases, withoutTurns(stored)...)
	if err != nil {
		into.LeaseError = err.Error()
	}
}
