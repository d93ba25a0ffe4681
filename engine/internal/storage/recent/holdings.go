package recent

import (
	"context"
	"errors"
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Holds returns those of some traces of which the store has spans in memory or in any file. ids must ascend, and so
// does the result.
//
// It need not read the log: the spans of a record are in a head, a cut or a block, and a block leaves the folder only
// after the log has dropped them. Files that were set aside cannot be searched, so they may have every trace.
func (s *Store) Holds(ctx context.Context, tenantID string, ids []trace.ID) (held []trace.ID, err error) {
	if s.setAside.concerns(tenantID) {
		return ids, nil
	}
	// In this order, a block that is hidden between the two calls is found twice instead of never.
	for _, source := range s.openBlocks(s.Sources(tenantID, nil), s.hiddenBlocks(tenantID)) {
		for _, segment := range source.Segments() {
			err := columnar.EachTrace(ctx, segment, ids, func(id trace.ID, _ []uint32) { held = append(held, id) })
			if err != nil {
				return nil, err
			}
		}
	}
	slices.SortFunc(held, compareIDs)
	return slices.Compact(held), nil
}

// hiddenBlocks returns the blocks that queries no longer read, but that are still in the folder.
func (s *Store) hiddenBlocks(tenantID string) (out []*localBlock) {
	s.eachBlock(tenantID, func(b *localBlock) {
		if !b.hidden.IsZero() {
			out = append(out, b)
		}
	})
	return out
}

// setAside lists the damaged blocks and the torn tails of the log. Only Open makes such files.
type setAside struct {
	mu      sync.Mutex
	tenants map[string]string // by path; "" for a file with spans of any tenant
}

func (a *setAside) add(path, tenantID string) {
	if a.tenants == nil {
		a.tenants = map[string]string{}
	}
	a.tenants[path] = tenantID
}

func (a *setAside) concerns(tenantID string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	tenants := slices.Collect(maps.Values(a.tenants))
	return slices.Contains(tenants, "") || slices.Contains(tenants, tenantID)
}

// findOtherFiles lists the torn tails of the log, and names the files of others in its folder.
func (s *Store) findOtherFiles() {
	torn, foreign, err := s.wal.OtherFiles()
	if err != nil {
		s.logFailure("tidy", "", err)
	}
	for _, path := range torn {
		s.setAside.add(path, "")
	}
	for _, path := range foreign {
		s.log.Warn("recent spans: a file is not a part of the WAL and is skipped", "path", path)
	}
}

// HasSetAside reports whether the folder has damaged blocks or torn tails of the log, which are kept for inspection.
func (s *Store) HasSetAside() bool {
	s.setAside.mu.Lock()
	defer s.setAside.mu.Unlock()
	return len(s.setAside.tenants) > 0
}

// RemoveSetAside removes the files of [Store.HasSetAside] that may have spans of some tenants.
func (s *Store) RemoveSetAside(tenants []string) error {
	s.setAside.mu.Lock()
	defer s.setAside.mu.Unlock()
	var errs []error
	for path, id := range s.setAside.tenants {
		if len(tenants) == 0 || (id != "" && !slices.Contains(tenants, id)) {
			continue
		}
		if err := os.RemoveAll(path); err != nil {
			errs = append(errs, err)
			continue
		}
		delete(s.setAside.tenants, path)
		s.log.Info("recent spans: removed a file that was set aside, because it may have deleted traces", "path", path)
	}
	return errors.Join(errs...)
}

// removeBlocks removes the folders of all blocks, and leaves the entries of others.
func (s *Store) removeBlocks() (err error) {
	for _, t := range s.allTenants() {
		t.mu.Lock()
		blocks := t.blocks
		t.mu.Unlock()
		for _, b := range blocks {
			err = errors.Join(err, os.RemoveAll(s.BlockDir(t.id, b.meta.ID)))
		}
	}
	return err
}
