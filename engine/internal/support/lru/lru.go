// Package lru keeps values of different sizes in the order of their last use.
//
// The caches in memory are each a [Cache] in one [Pool], which decides what they evict. A [Map] evicts nothing.
package lru

import (
	"container/list"
	"iter"
)

// Map holds values by key. The zero value is empty. It is not safe for concurrent use.
type Map[K comparable, V any] struct {
	order list.List // of *entry, most recently used first
	byKey map[K]*list.Element
	size  int64
}

type entry[K, V any] struct {
	key   K
	value V
	size  int64
}

// Len returns the number of values.
func (m *Map[K, V]) Len() int { return len(m.byKey) }

// Size returns the sum of the sizes of all values.
func (m *Map[K, V]) Size() int64 { return m.size }

// Has reports whether there is a value, without counting that as a use.
func (m *Map[K, V]) Has(key K) bool { return m.byKey[key] != nil }

// Use returns a value and makes it the most recently used one.
func (m *Map[K, V]) Use(key K) (value V, ok bool) {
	e := m.byKey[key]
	if e == nil {
		return value, false
	}
	m.order.MoveToFront(e)
	return e.Value.(*entry[K, V]).value, true
}

// Put adds or replaces a value as the most recently used one.
func (m *Map[K, V]) Put(key K, value V, size int64) {
	m.Remove(key)
	if m.byKey == nil {
		m.byKey = map[K]*list.Element{}
	}
	m.byKey[key] = m.order.PushFront(&entry[K, V]{key, value, size})
	m.size += size
}

// Remove removes a value, if there is one.
func (m *Map[K, V]) Remove(key K) {
	if e := m.byKey[key]; e != nil {
		m.size -= m.order.Remove(e).(*entry[K, V]).size
		delete(m.byKey, key)
	}
}

// Oldest returns the key of the least recently used value. The map must not be empty.
func (m *Map[K, V]) Oldest() K { return m.order.Back().Value.(*entry[K, V]).key }

// Peek returns the value of a key that is present, without counting that as a use.
func (m *Map[K, V]) Peek(key K) V { return m.byKey[key].Value.(*entry[K, V]).value }

// All yields the values, most recently used first. The caller may remove the value that it was given.
func (m *Map[K, V]) All() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for e := m.order.Front(); e != nil; {
			x := e.Value.(*entry[K, V])
			e = e.Next()
			if !yield(x.key, x.value) {
				return
			}
		}
	}
}
