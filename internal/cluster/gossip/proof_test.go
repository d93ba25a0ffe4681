package gossip

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
)

// probedStorage is a storage that takes probes.
type probedStorage struct {
	mu                     sync.Mutex
	ids                    []string
	isReadOnly, isUnlisted bool
}

func (s *probedStorage) identity() *Identity {
	return &Identity{IDs: slices.Clone(s.ids), Shared: true,
		Reread: func(context.Context) ([]string, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.isUnlisted {
				return nil, errors.New("the storage is down")
			}
			return slices.Clone(s.ids), nil
		},
		Probe: func(context.Context) (string, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.isReadOnly {
				return "", errors.New("access denied")
			}
			s.ids = append(s.ids, fmt.Sprint("probe", len(s.ids)))
			return s.ids[len(s.ids)-1], nil
		},
	}
}

func TestANodeJoinsOnlyNodesWithItsStorage(t *testing.T) {
	for name, c := range map[string]struct {
		// change returns the storage of the new node.
		change               func(original *probedStorage) *probedStorage
		asSeed, asRemembered int
	}{
		"the same":  {func(s *probedStorage) *probedStorage { return s }, 2, 2},
		"a copy":    {func(*probedStorage) *probedStorage { return &probedStorage{ids: []string{"1"}} }, 1, 1},
		"emptied":   {func(s *probedStorage) *probedStorage { s.ids = []string{"2"}; return s }, 2, 2},
		"read-only": {func(s *probedStorage) *probedStorage { s.isReadOnly = true; return s }, 2, 1},
		"unlisted":  {func(s *probedStorage) *probedStorage { s.isUnlisted = true; return s }, 2, 1},
	} {
		for seed, want := range map[string]int{"1": c.asSeed, "2": c.asRemembered} {
			synctest.Test(t, func(t *testing.T) {
				nw := simLAN(t)
				storage := &probedStorage{ids: []string{"1"}}
				cfg := identityConfig("a", "10.0.0.1", "X", []string{"1"})
				cfg.Identity = storage.identity()
				first := start(t, cfg, host{nw, "10.0.0.1"})

				cfg = identityConfig("b", "10.0.0.2", "X", []string{seed})
				cfg.Identity = c.change(storage).identity()
				cfg.Memory = &savedMembers{addrs: []string{"10.0.0.1:7946"}}
				second := start(t, cfg, host{nw, "10.0.0.2"})
				synctest.Wait()
				if got := len(second.Members()); got != want || len(first.Members()) > want {
					t.Errorf("%s, with seed %s: got %d and %d members, want %d", name, seed, got, len(first.Members()), want)
				}
			})
		}
	}
}

func TestANodeThatHasMetACopyJoinsOnlyWithProof(t *testing.T) {
	for name, fail := range map[string]func(production, staging *probedStorage){
		"production cannot read its storage": func(production, _ *probedStorage) { production.isUnlisted = true },
		"staging cannot write to its copy":   func(_, staging *probedStorage) { staging.isReadOnly = true },
	} {
		synctest.Test(t, func(t *testing.T) {
			nw := simLAN(t)
			production := &probedStorage{ids: []string{"1"}}
			cfg := identityConfig("a", "10.0.0.1", "X", []string{"1"})
			cfg.Identity = production.identity()
			first := start(t, cfg, host{nw, "10.0.0.1"})

			staging := &probedStorage{ids: []string{"1"}}
			cfg = identityConfig("b", "10.0.0.2", "X", []string{"1"})
			cfg.Identity = staging.identity()
			second := start(t, cfg, host{nw, "10.0.0.2"})
			synctest.Wait()

			production.mu.Lock()
			staging.mu.Lock()
			fail(production, staging)
			staging.mu.Unlock()
			production.mu.Unlock()
			joined, err := second.joinSeed(t.Context(), "10.0.0.1:7946")
			if joined || !errors.Is(err, errOtherCluster) || len(first.Members()) != 1 {
				t.Errorf("%s: got %d members and %v, want a refusal", name, len(first.Members()), err)
			}
		})
	}
}
