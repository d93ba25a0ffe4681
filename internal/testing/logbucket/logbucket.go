// Package logbucket is a bucket in memory for the tests of the span log.
package logbucket

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Bucket implements spanlog.Bucket. Each one is another installation. Safe for concurrent use.
type Bucket struct {
	Down     atomic.Bool // all requests fail
	Blocks   atomic.Bool // the result of HasBlocks
	Requests atomic.Int64

	id      string
	mu      sync.Mutex
	objects map[string][]byte
}

// New returns an empty bucket.
func New() *Bucket { return &Bucket{id: rand.Text(), objects: map[string][]byte{}} }

func (b *Bucket) request(f func()) error {
	b.Requests.Add(1)
	if b.Down.Load() {
		return errors.New("the bucket is down")
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
	return nil
}

// Get returns an object, or nil.
func (b *Bucket) Get(_ context.Context, name string) (content []byte, _ error) {
	err := b.request(func() { content = b.objects[name] })
	return content, err
}

// Put stores an object.
func (b *Bucket) Put(_ context.Context, name string, content []byte) error {
	return b.request(func() { b.objects[name] = content })
}

// Delete removes an object.
func (b *Bucket) Delete(_ context.Context, name string) error {
	return b.request(func() { delete(b.objects, name) })
}

// List returns the sorted names that have a prefix.
func (b *Bucket) List(_ context.Context, prefix string) (names []string, _ error) {
	err := b.request(func() { names = slices.Sorted(maps.Keys(b.objects)) })
	return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, prefix) }), err
}

// ClusterIDs returns the ID of the bucket.
func (b *Bucket) ClusterIDs(context.Context) (ids []string, _ error) {
	err := b.request(func() { ids = []string{b.id} })
	return ids, err
}

// HasBlocks returns [Bucket].Blocks.
func (b *Bucket) HasBlocks(context.Context) (bool, error) {
	return b.Blocks.Load(), b.request(func() {})
}
