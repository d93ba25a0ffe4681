package model

import "slices"

// This file searches for the largest set of instances that can stop together.

// exactBatch is the number of candidates up to which all subsets are tried, and maxTries bounds the work beyond.
const (
	exactBatch = 12
	maxTries   = 400
)

// largestBatch finds a largest subset of at most limit ids that ok accepts. ok must accept every subset of an
// accepted set.
func largestBatch(ids []string, limit int, ok func([]string) bool) []string {
	if len(ids) > exactBatch {
		return growBatch(ids, limit, ok)
	}
	for size := min(limit, len(ids)); size > 0; size-- {
		if b := acceptedSubset(ids, nil, size, ok); b != nil {
			return b
		}
	}
	return []string{}
}

// acceptedSubset returns the first set of size ids, in order, that ok accepts.
func acceptedSubset(ids, chosen []string, size int, ok func([]string) bool) []string {
	if size == 0 {
		if ok(chosen) {
			return slices.Clone(chosen)
		}
		return nil
	}
	if len(chosen) > 0 && !ok(chosen) {
		return nil
	}
	for i := 0; i+size <= len(ids); i++ {
		if b := acceptedSubset(ids[i+1:], append(chosen, ids[i]), size-1, ok); b != nil {
			return b
		}
	}
	return nil
}

// growBatch adds ids in halves: a half that fits is taken whole, one that does not is halved again.
func growBatch(ids []string, limit int, ok func([]string) bool) []string {
	batch := []string{}
	tries := 0
	var add func(part []string)
	add = func(part []string) {
		room := min(len(part), limit-len(batch))
		if room == 0 || tries >= maxTries {
			return
		}
		tries++
		if with := append(slices.Clone(batch), part[:room]...); ok(with) {
			batch = with
			add(part[room:])
			return
		}
		if len(part) > 1 {
			add(part[:len(part)/2])
			add(part[len(part)/2:])
		}
	}
	add(ids)
	return batch
}

// largestOfAny returns the largest n up to limit for which all groups of n of the ids are allowed.
func largestOfAny(ids []string, limit int, allowed func([]string) bool) int {
	var all func(group, rest []string, n int) bool
	all = func(group, rest []string, n int) bool {
		if len(group) == n {
			return allowed(group)
		}
		for i, id := range rest {
			if !all(append(slices.Clip(group), id), rest[i+1:], n) {
				return false
			}
		}
		return true
	}
	n := 0
	for n < min(limit, len(ids)) && all(nil, ids, n+1) {
		n++
	}
	return n
}

// evenSample returns at most n of the ids, at even distances.
func evenSample(ids []string, n int) (sample []string) {
	n = min(n, len(ids))
	for i := range n {
		sample = append(sample, ids[i*len(ids)/n])
	}
	return sample
}
