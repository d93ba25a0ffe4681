package product

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"sync"
	"time"
)

const defaultTimeout = time.Minute

// suffix returns the end of the keys that are taken for the ring.
func (r *Ring) suffix() string { return cmp.Or(r.Suffix, path.Base(r.Key)) }

// Target returns the component whose processes register in the ring.
func (r *Ring) Target() string { return cmp.Or(r.Component, r.Name) }

// DefaultTimeout returns the heartbeat timeout without configuration.
func (r *Ring) DefaultTimeout() time.Duration { return cmp.Or(r.Timeout, defaultTimeout) }

// suffixes are those of the rings of all products.
var suffixes = sync.OnceValue(func() map[string]bool {
	all := map[string]bool{}
	for _, p := range All() {
		for i := range p.Rings {
			all[p.Rings[i].suffix()] = true
		}
	}
	return all
})

// suffixOf returns the longest end of a key that is the suffix of any product's ring; "" if there is none. So
// "rulers/ring" is a ring of rulers also for a product that has only "ring".
func suffixOf(key string) string {
	for !suffixes()[key] && key != "" {
		_, key, _ = strings.Cut(key, "/")
	}
	return key
}

// OwnRing returns the product's ring under a key; nil if it has none.
func (p *Product) OwnRing(key string) *Ring {
	suffix := suffixOf(key)
	for i := range p.Rings {
		if p.Rings[i].suffix() == suffix {
			return &p.Rings[i]
		}
	}
	return nil
}

// Ring returns the description of the ring under a key: the product's own, or else that of the first product that has
// the key. A key that no product has is taken for a ring with quorums, which allows the least.
func (p *Product) Ring(key string) *Ring {
	if r := p.OwnRing(key); r != nil {
		return r
	}
	for _, other := range All() {
		if r := other.OwnRing(key); r != nil {
			return r
		}
	}
	return &Ring{Name: key[strings.LastIndexByte(key, '/')+1:], Key: key, Kind: Quorum}
}

// Partitions returns the rules of the partition ring under a key; the zero value if the key is not known as one.
func (p *Product) Partitions(key string) Partitions {
	return *cmp.Or(p.Ring(key).Partitions, &Partitions{})
}

// LongestTimeout returns the longest heartbeat timeout that the ring under a key has in the defaults and charts of the
// product, or of any product if it is unknown.
func (p *Product) LongestTimeout(key string) time.Duration {
	longest := p.Ring(key).DefaultTimeout()
	for _, other := range All() {
		if r := other.OwnRing(key); r != nil && (other == p || p == &unknown) {
			longest = max(longest, r.DefaultTimeout(), r.ChartTimeout)
		}
	}
	return longest
}

// HasKey reports whether the product writes a key.
func (p *Product) HasKey(key string) bool {
	return p.OwnRing(key) != nil ||
		slices.ContainsFunc(p.OtherKeys, func(s string) bool { return strings.HasPrefix(key, s) })
}

// family returns the product that has introduced its keys.
func (p *Product) family() string { return cmp.Or(p.KeysOf, p.Name) }

// Writers returns the products that write all the keys. It ignores keys that no product has.
func Writers(keys ...string) []*Product {
	candidates := All()
	for _, key := range keys {
		if slices.ContainsFunc(All(), func(p *Product) bool { return p.HasKey(key) }) {
			candidates = slices.DeleteFunc(candidates, func(p *Product) bool { return !p.HasKey(key) })
		}
	}
	return candidates
}

// Detect returns the names of the products that the keys suggest, sorted. It returns none if unrelated products have
// all these keys, and several only if no single product has them, as after two clusters have merged.
func Detect(keys []string) []string {
	candidates := Writers(keys...)
	if len(candidates) == 0 {
		return cover(keys)
	}
	if name := among(candidates); name != "" {
		return []string{name}
	}
	for _, p := range candidates {
		if p.isBare(keys) {
			return []string{p.Name}
		}
	}
	return nil
}

// among returns the only candidate, or the one from which the others have their keys; "" if they are unrelated.
func among(candidates []*Product) string {
	if len(candidates) == 1 {
		return candidates[0].Name
	}
	family := candidates[0].family()
	if slices.ContainsFunc(candidates, func(p *Product) bool { return p.family() != family }) {
		return ""
	}
	return family
}

// isBare reports whether the rings among the keys are exactly the product's BareRings.
func (p *Product) isBare(keys []string) bool {
	var names []string
	for _, key := range keys {
		if r := p.OwnRing(key); r != nil {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return len(names) > 0 && slices.Equal(names, slices.Sorted(slices.Values(p.BareRings)))
}

// cover returns few products that have all the keys together. It starts with the keys that the fewest products have,
// because these say the most.
func cover(keys []string) []string {
	keys = slices.Clone(keys)
	slices.SortStableFunc(keys, func(a, b string) int { return len(Writers(a)) - len(Writers(b)) })
	var groups [][]string // the keys of each product
	for _, key := range keys {
		fits := func(group []string) bool { return len(Writers(append(slices.Clip(group), key)...)) > 0 }
		if i := slices.IndexFunc(groups, fits); i >= 0 {
			groups[i] = append(groups[i], key)
		} else {
			groups = append(groups, []string{key})
		}
	}
	var names []string
	for _, group := range groups {
		candidates := Writers(group...)
		names = append(names, cmp.Or(among(candidates), candidates[0].Name))
	}
	slices.Sort(names)
	return names
}

// ConfigSections returns where any product has the settings of the ring under a key. A configuration has at most one of
// these sections, so they can be tried without knowing the product.
func ConfigSections(key string) (paths []string) {
	for _, p := range All() {
		if r := p.OwnRing(key); r != nil {
			paths = append(paths, r.Config...)
		}
	}
	return paths
}

// PartitionsOf returns the partition ring whose owners are the instances of a ring; nil if the product has none.
func (p *Product) PartitionsOf(owners *Ring) *Ring {
	for i := range p.Rings {
		if r := &p.Rings[i]; r.Partitions != nil && r.Partitions.Owners == owners.suffix() {
			return r
		}
	}
	return nil
}

// Prefixes returns the default prefixes of the product's rings.
func (p *Product) Prefixes() (prefixes []string) {
	for i := range p.Rings {
		prefixes = append(prefixes, path.Dir(p.Rings[i].Key)+"/")
	}
	return append(prefixes, p.ChartPrefixes...)
}
