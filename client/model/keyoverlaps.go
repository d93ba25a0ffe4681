package model

import "math"

// copyCounts holds a number of keys for each number of healthy copies.
type copyCounts []uint64

// Add counts keys that have a number of healthy copies.
func (c *copyCounts) Add(healthy int, keys uint64) {
	for len(*c) <= healthy {
		*c = append(*c, 0)
	}
	(*c)[healthy] += keys
}

// keyOverlap describes the keys of one instance while that instance is down. Instances are identified by their index.
type keyOverlap struct {
	// Peers store some of its keys. The failure of one of Critical would break the quorum of further keys.
	Peers, Critical bitSet
	// Copies counts the present copies of its keys.
	Copies copyCounts
	// Lost is the number of its keys that have no quorum without it.
	Lost uint64
	// Margin is the number of failures that all its keys tolerate at present.
	Margin int
}

// keyOverlaps has an entry for each instance of a ring.
type keyOverlaps []keyOverlap

// newKeyOverlaps returns the overlaps of instances that have no keys yet.
func newKeyOverlaps(instances int) keyOverlaps {
	o := make(keyOverlaps, instances)
	words := instances/64 + 1
	for n := range o {
		o[n] = keyOverlap{Peers: make(bitSet, words), Critical: make(bitSet, words), Margin: math.MaxInt}
	}
	return o
}

// bitSet is a set of small numbers.
type bitSet []uint64

func (b bitSet) add(n int) { b[n/64] |= 1 << (n % 64) }

// Has reports whether the set contains n.
func (b bitSet) Has(n int) bool { return b[n/64]&(1<<(n%64)) != 0 }

// AddRange records a range of keys. Owners beyond the replication factor stand in for owners that are not ACTIVE.
func (o keyOverlaps) AddRange(owners []int, healthy []bool, need, factor int, keys uint64) {
	serving := 0
	for _, n := range owners {
		if healthy[n] {
			serving++
		}
	}
	standIns := max(len(owners)-factor, 0)
	for _, n := range owners {
		of, margin := &o[n], serving-need
		of.Margin = min(of.Margin, margin)
		if healthy[n] {
			margin--
		}
		of.Copies.Add(max(serving-standIns, 0), keys)
		if margin < 0 {
			of.Lost += keys
		}
		for _, peer := range owners {
			of.Peers.add(peer)
			if margin == 0 && healthy[peer] {
				of.Critical.add(peer)
			}
		}
	}
}
