package rangecache

import (
	"slices"
	"sort"
)

type ranged interface {
	comparable
	bounds() Range
}

// rangeSet holds ranges by object. None contains another, so both their starts and their ends
// ascend.
type rangeSet[T ranged] map[string][]T

// find returns an entry that contains a range.
func (s rangeSet[T]) find(want Range) (entry T, ok bool) {
	list := s[want.Name]
	i := sort.Search(len(list), func(i int) bool { return list[i].bounds().End >= want.End })
	if i == len(list) || list[i].bounds().Start > want.Start {
		return entry, false
	}
	return list[i], true
}

// add inserts an entry that no other contains. It removes and returns the entries within it.
func (s rangeSet[T]) add(entry T) (contained []T) {
	r := entry.bounds()
	list := s[r.Name]
	from := sort.Search(len(list), func(i int) bool { return list[i].bounds().Start >= r.Start })
	to := from
	for to < len(list) && list[to].bounds().End <= r.End {
		to++
	}
	contained = slices.Clone(list[from:to])
	s[r.Name] = slices.Replace(list, from, to, entry)
	return contained
}

func (s rangeSet[T]) remove(entry T) {
	name := entry.bounds().Name
	if s[name] = slices.DeleteFunc(s[name], func(e T) bool { return e == entry }); len(s[name]) == 0 {
		delete(s, name)
	}
}
