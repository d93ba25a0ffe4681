package model

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Kind is the use of a ring, which determines the effect of failures.
type Kind string

const (
	// KindQuorum rings store replicas: writes and reads of a key need a majority of them.
	KindQuorum = Kind(product.Quorum)
	// KindReads rings serve reads: one healthy replica of a key is enough.
	KindReads = Kind(product.AnyReplica)
	// KindSharded rings divide work. The share of a failed instance waits until it is back or forgotten.
	KindSharded = Kind(product.Sharded)
	// KindBestEffort rings hold data that may be lost.
	KindBestEffort = Kind(product.BestEffort)
	// KindAnyInstance rings work as long as one instance is healthy.
	KindAnyInstance = Kind(product.AnyInstance)
	// KindElected rings elect the owners of key 0 to do all the work, until they leave or are forgotten.
	KindElected = Kind(product.Elected)
	// KindStateless rings count instances or find them.
	KindStateless = Kind(product.Stateless)
	// KindMembership rings list processes for display only.
	KindMembership = Kind(product.Membership)
)

// hasReplicas reports whether keys have replicas, so that there are quorums.
func (k Kind) hasReplicas() bool { return k == KindQuorum || k == KindReads }

// Profile holds the settings of a ring. The ring itself does not contain them: they are in the configuration of its
// readers.
type Profile struct {
	// Name is the short name for the command line.
	Name string
	// Kind is the use of the ring; "" means KindQuorum.
	Kind Kind
	// HeartbeatTimeout is the age at which a heartbeat expires; zero means the default of one minute.
	HeartbeatTimeout time.Duration
	// ReplicationFactor is the number of replicas per key; zero means unknown.
	ReplicationFactor int
	// ZoneAware spreads replicas over zones. Nil enables it if every instance has a zone and there are enough zones.
	ZoneAware *bool
	// Stateless overrides Kind with KindStateless.
	Stateless bool
	// Electors is the number of elected instances in a ring of KindElected; zero means one.
	Electors int
}

const (
	defaultReplicationFactor = 3
	// longestHeartbeatTimeout replaces an unknown timeout in decisions about instances that may live.
	longestHeartbeatTimeout = 5 * time.Minute
)

// Products lists the products that have a profile.
func Products() (names []string) {
	for _, p := range product.All() {
		names = append(names, p.Name)
	}
	return names
}

// specOf returns the description of the ring under a key; "" is an unknown product. It adds names and rules only: the
// state itself tells which keys are rings and of which type, because keys have changed their type between versions.
func specOf(productName, key string) *product.Ring { return product.Named(productName).Ring(key) }

// spec returns the description of the ring.
func (r *Ring) spec() *product.Ring {
	if r.described == nil { // it was not created by Build
		return specOf(r.Product, r.Key)
	}
	return r.described
}

// known returns the description of the product that the processes report or the user has given.
func (r *Ring) known() *product.Product { return product.Named(r.knownProduct) }

// ProfileOf returns the defaults of a product for a key; "" is an unknown product.
func ProfileOf(product, key string) Profile {
	r := specOf(product, key)
	return Profile{Name: r.Name, Kind: Kind(r.Kind), HeartbeatTimeout: r.DefaultTimeout(), ReplicationFactor: r.Factor,
		Electors: r.Electors}
}

// DetectProducts returns the products whose own keys are in use, sorted.
func DetectProducts(keys []string) []string { return product.Detect(keys) }

// detectProducts returns the products of a cluster. What its processes say about themselves outranks what its keys
// suggest: a new version of a product may add a key that only another product had.
func (c *contents) detectProducts(keys []string, probes *Probes) []string {
	found := DetectProducts(keys)
	reported := probes.Product()
	if reported == "" {
		given := product.Named(c.options.Product)
		if len(found) == 1 && slices.Contains(product.Writers(keys...), given) {
			return []string{given.Name}
		}
		return found
	}
	if len(found) > 1 {
		registeredByIt := func(key string) bool {
			return !product.Named(reported).HasKey(key) && probes.hostsAny(c.rings[key])
		}
		found = DetectProducts(slices.DeleteFunc(slices.Clone(keys), registeredByIt))
	}
	if len(found) > 1 {
		return found
	}
	return []string{reported}
}
