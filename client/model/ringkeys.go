package model

import (
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// This file infers from the keys of a store which product a ring belongs to, its name, and which rings belong
// together.

// lastPartOfKey returns a key without its prefix.
func lastPartOfKey(key string) string {
	return key[strings.LastIndexByte(key, '/')+1:]
}

// productOfKey returns the product of one key in a cluster of a product, or of several.
func productOfKey(key, cluster string) string {
	if own := product.Detect([]string{key}); len(own) == 1 && !product.Named(cluster).HasKey(key) {
		return own[0]
	}
	return cluster
}

// ringOfOwners finds the instance ring of the owners of a partition ring; usual is the suffix of its key. The id
// lists are sorted.
//
// It is the ring with most of the owners, because during a migration two rings have the usual name. Of equal ones it is
// the one beside the partitions. Rings with other names count only if none has the usual one: a process that has left
// that ring may still be in others, which say nothing about its partitions.
func ringOfOwners(key, usual string, owners []string, rings map[string][]string) string {
	beside := strings.TrimSuffix(key, lastPartOfKey(key)) + usual
	names := slices.Sorted(maps.Keys(rings))
	unknown := product.Named("")
	unusual := func(name string) bool { return usual == "" || unknown.Ring(name) != unknown.Ring(usual) }
	if some := slices.DeleteFunc(slices.Clone(names), unusual); len(some) > 0 {
		names = some
	}
	best, most := "", 0
	if slices.Contains(names, beside) {
		best = beside
	}
	for _, name := range names {
		n := 0
		for _, o := range owners {
			if _, found := slices.BinarySearch(rings[name], o); found {
				n++
			}
		}
		if n > most || (n == most && name == beside) {
			best, most = name, n
		}
	}
	return best
}

// shortNames returns the short name of each key. Keys with the same short name keep their full name.
func shortNames(keys []string, productName string) map[string]string {
	count := map[string]int{}
	out := map[string]string{}
	for _, k := range keys {
		out[k] = product.Named(productName).Ring(k).Name
		count[out[k]]++
	}
	for k, n := range out {
		if count[n] > 1 {
			out[k] = k
		}
	}
	return out
}
