package recent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// SealCuts turns all cut heads into blocks, and returns the blocks for which Config.Upload has not returned yet. After
// an error, some cuts are missing in the result. Callers must not change the descriptions.
func (s *Store) SealCuts() (waiting []*block.Meta, err error) {
	for _, t := range s.allTenants() {
		err = errors.Join(err, s.sealAll(t))
		t.mu.Lock()
		for _, b := range t.blocks {
			if b.uploaded.IsZero() {
				waiting = append(waiting, b.toUpload)
			}
		}
		t.mu.Unlock()
	}
	return waiting, err
}

// WithCopy calls f with a temporary copy of a block that has a new ID.
func (s *Store) WithCopy(ctx context.Context, m *block.Meta, f func(dir string, m *block.Meta) error) (err error) {
	renamed := *m
	renamed.ID, err = block.NewID()
	if err != nil {
		return err
	}
	scratch := s.BlockDir(m.Tenant, m.ID) + ".copy" + tmpSuffix
	defer os.RemoveAll(scratch) //nolint:errcheck // the next start removes it
	dir := filepath.Join(scratch, m.Tenant, renamed.ID)
	text, err := renamed.Encode()
	if err == nil {
		err = block.Download(ctx, s.bucket, m.Tenant, m.ID, dir)
	}
	if err == nil {
		err = durable.WriteFile(filepath.Join(dir, block.MetaName), text)
	}
	if err != nil {
		return fmt.Errorf("copy block %s: %w", m.ID, err)
	}
	return f(dir, &renamed)
}
