// Package kv stores the values that the processes of a cluster share, such as the rings.
//
// Start with [Store], the interface, and [Typed], which adds a codec. Each implementation has its own package: memkv
// keeps values in memory, gossipkv merges them between nodes, consulkv and etcdkv keep them in a server. All pass the
// acceptance suite in kvtest.
//
// Values are encoded by a codec (snappy-compressed protobuf for the rings) and stored under dskit's keys, so tempod
// and dskit processes can share a store.
package kv

import (
	"context"
	"errors"
	"fmt"
)

// Store stores values by key. Implementations are safe for concurrent use.
type Store interface {
	// Get returns the current value without tombstones, or nil for a missing key. The caller owns the slice.
	Get(ctx context.Context, key string) (value []byte, err error)
	// CAS replaces the value with the result of f. f receives nil for a missing key, must not keep or change in, and
	// returns nil for "no change", which ends the call without an error. If another writer was faster, CAS calls f
	// again with the newer value, up to a limit. If f fails, retry tells CAS to try again; CAS returns the last error
	// of f. When CAS returns nil, the value is stored (merging stores: the changes it contains).
	CAS(ctx context.Context, key string, f func(in []byte) (out []byte, retry bool, err error)) error
	// Watch calls f with the current value, if there is one, and after changes; it may combine several changes. Calls
	// of f never overlap. Watch returns when f returns false or ctx is done.
	Watch(ctx context.Context, key string, f func(value []byte) bool)
	// List returns the keys with the prefix, sorted.
	List(ctx context.Context, prefix string) ([]string, error)
}

// Prefix is dskit's default prefix of the keys of rings.
const Prefix = "collectors/"

// ErrConflict reports a compare-and-swap that other writers preceded at every attempt.
var ErrConflict = errors.New("other writers changed the value at every attempt")

// ErrNoChange reports an update that a merging store cannot distinguish from the stored value, typically a second
// update of an entry within one second.
var ErrNoChange = errors.New("no change detected")

// MaxTries limits the attempts of a compare-and-swap.
const MaxTries = 10

// Codec encodes and decodes values of one kind.
type Codec[T any] struct {
	ID     string // name in messages
	Encode func(T) []byte
	Decode func([]byte) (T, error)
}

// Typed is a Store of decoded values. T is a pointer type; its zero value means "none".
type Typed[T comparable] struct {
	store Store
	codec Codec[T]
}

// For returns a view of a store with decoded values.
func For[T comparable](s Store, c Codec[T]) *Typed[T] { return &Typed[T]{store: s, codec: c} }

// Values is implemented by stores that keep decoded values. Typed uses it to avoid encoding.
type Values interface {
	// GetValue is Get with a decoded value. The caller owns it.
	GetValue(ctx context.Context, key string) (any, error)
	// CASValue is CAS with decoded values. f may change in.
	CASValue(ctx context.Context, key string, f func(in any) (out any, retry bool, err error)) error
	// WatchValue is Watch with decoded values. f owns the value.
	WatchValue(ctx context.Context, key string, f func(v any) bool)
}

// Get returns the current value, or the zero T for a missing key. The caller owns the value.
func (t *Typed[T]) Get(ctx context.Context, key string) (T, error) {
	var none T
	if vs, ok := t.store.(Values); ok {
		v, err := vs.GetValue(ctx, key)
		if err != nil {
			return none, err
		}
		return t.assert(key, v)
	}
	b, err := t.store.Get(ctx, key)
	if err != nil || b == nil {
		return none, err
	}
	return t.decode(key, b)
}

func (t *Typed[T]) assert(key string, v any) (T, error) {
	var none T
	if v == nil {
		return none, nil
	}
	out, ok := v.(T)
	if !ok {
		return none, fmt.Errorf("key %s: holds a %T, want %s", key, v, t.codec.ID)
	}
	return out, nil
}

func (t *Typed[T]) decode(key string, b []byte) (T, error) {
	v, err := t.codec.Decode(b)
	if err != nil {
		return v, fmt.Errorf("key %s: decode %s: %w", key, t.codec.ID, err)
	}
	return v, nil
}

// CAS is [Store.CAS] with decoded values: f receives the zero T for a missing key, may change and return in, and
// returns the zero T for "no change".
func (t *Typed[T]) CAS(ctx context.Context, key string, f func(in T) (out T, retry bool, err error)) error {
	if vs, ok := t.store.(Values); ok {
		return vs.CASValue(ctx, key, func(v any) (any, bool, error) {
			var none T
			in, err := t.assert(key, v)
			if err != nil {
				return nil, false, err
			}
			out, retry, err := f(in)
			if err != nil || out == none {
				return nil, retry, err
			}
			return out, retry, nil
		})
	}
	return t.store.CAS(ctx, key, func(b []byte) ([]byte, bool, error) {
		var in, none T
		if b != nil {
			var err error
			if in, err = t.decode(key, b); err != nil {
				return nil, false, err
			}
		}
		out, retry, err := f(in)
		if err != nil || out == none {
			return nil, retry, err
		}
		return t.codec.Encode(out), retry, nil
	})
}

// Watch is [Store.Watch] with decoded values. It passes the error of a value that cannot be decoded to bad, which may
// be nil.
func (t *Typed[T]) Watch(ctx context.Context, key string, f func(T) bool, bad func(error)) {
	if vs, ok := t.store.(Values); ok {
		vs.WatchValue(ctx, key, func(v any) bool {
			out, err := t.assert(key, v)
			return t.deliver(out, err, f, bad)
		})
		return
	}
	t.store.Watch(ctx, key, func(b []byte) bool {
		v, err := t.decode(key, b)
		return t.deliver(v, err, f, bad)
	})
}

func (t *Typed[T]) deliver(v T, err error, f func(T) bool, bad func(error)) bool {
	if err == nil {
		return f(v)
	}
	if bad != nil {
		bad(err)
	}
	return true
}
