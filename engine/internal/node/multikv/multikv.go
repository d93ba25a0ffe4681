// Package multikv keeps a ring in two stores while a cluster moves from one to the other.
//
// A [Store] reads from its primary, and repeats each of its changes in the secondary. It repeats only the entries that it has
// changed, so processes with either store as their primary can run together. [Store.Run] compares both stores.
package multikv

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// mirrorTimeout bounds one exchange with the secondary store.
	mirrorTimeout = 2 * time.Second
	// comparePeriod is longer than a change needs to reach both stores.
	comparePeriod = 2 * time.Second
)

// Kind knows the entries of one kind of value. Values are encoded; nil is a missing one.
type Kind interface {
	// Mirror returns the secondary value with the changes from before to after; nil if it has them.
	Mirror(before, after, secondary []byte) ([]byte, error)
	// Differences names the entries that differ in more than their heartbeats, sorted.
	Differences(primary, secondary []byte) ([]string, error)
	// Repair returns the secondary value without those of the named differences that no later change will remove; nil if there
	// is none.
	Repair(primary, secondary []byte, names []string, now time.Time) ([]byte, error)
}

// Store is the primary store, whose changes of one key also reach the secondary. It is safe for concurrent use.
type Store struct {
	kv.Store
	secondary kv.Store
	key       string
	kind      Kind
	log       *slog.Logger
	problem   atomic.Pointer[string] // never nil
}

// New returns a store for the value under key.
func New(primary, secondary kv.Store, key string, kind Kind, log *slog.Logger) *Store {
	s := &Store{Store: primary, secondary: secondary, key: key, kind: kind, log: log.With("ring", key)}
	s.problem.Store(new("the stores have not been compared yet"))
	return s
}

// CAS implements kv.Store. A failure of the secondary is only logged: the next heartbeat or comparison makes up for it.
func (s *Store) CAS(ctx context.Context, key string, f func(in []byte) (out []byte, retry bool, err error)) error {
	var before, after []byte
	err := s.Store.CAS(ctx, key, func(in []byte) (out []byte, retry bool, err error) {
		out, retry, err = f(in)
		before, after = slices.Clone(in), slices.Clone(out)
		return out, retry, err
	})
	if err != nil || after == nil || key != s.key {
		return err
	}
	if err := s.update(ctx, func(secondary []byte) ([]byte, error) { return s.kind.Mirror(before, after, secondary) }); err != nil {
		s.log.WarnContext(ctx, "failed to repeat a change in the secondary store", "err", err)
	}
	return nil
}

func (s *Store) update(ctx context.Context, f func(secondary []byte) ([]byte, error)) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), mirrorTimeout)
	defer cancel()
	err := s.secondary.CAS(ctx, s.key, func(in []byte) ([]byte, bool, error) {
		out, err := f(in)
		return out, err == nil, err
	})
	if errors.Is(err, kv.ErrNoChange) { // a tombstone is newer
		return nil
	}
	return err
}

// Problem returns why the secondary cannot replace the primary; "" if both had the same entries at the last comparison.
func (s *Store) Problem() string { return *s.problem.Load() }

// Run compares the stores, and repairs lasting differences where that is safe, until ctx ends. It returns nil.
func (s *Store) Run(ctx context.Context) error {
	var earlier []string
	for clock.Sleep(ctx, comparePeriod) == nil {
		names, err := s.compare(ctx, earlier)
		problem := ""
		switch earlier = names; {
		case err != nil:
			problem = err.Error()
		case len(names) > 0:
			problem = "the stores differ in " + strings.Join(names[:min(len(names), 4)], ", ")
		}
		s.problem.Store(&problem)
	}
	return nil
}

// compare returns the differences, and repairs those that the last comparison found as well.
func (s *Store) compare(ctx context.Context, earlier []string) ([]string, error) {
	limited, cancel := context.WithTimeout(ctx, 2*mirrorTimeout)
	defer cancel()
	primary, err := s.Get(limited, s.key)
	if err != nil {
		return nil, fmt.Errorf("read the primary store: %w", err)
	}
	secondary, err := s.secondary.Get(limited, s.key)
	if err != nil {
		return nil, fmt.Errorf("read the secondary store: %w", err)
	}
	names, err := s.kind.Differences(primary, secondary)
	lasting := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !slices.Contains(earlier, name) })
	if err != nil || len(lasting) == 0 {
		return names, err
	}
	return names, s.update(ctx, func(secondary []byte) ([]byte, error) { return s.kind.Repair(primary, secondary, lasting, time.Now()) })
}
