package membership

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// ErrNotInactive refuses to prepare the downscale of a partition that accepts writes.
var ErrNotInactive = errors.New("the partition is not INACTIVE")

// markerText is the content of a marker file. It explains the file to users.
const markerText = "A downscale of this instance is prepared: at shutdown, it removes itself from its partition,\n" +
	"and it does not create the partition again. DELETE /live-store/prepare-downscale cancels this.\n"

// DownscalePrepared reports whether a downscale of this process is prepared.
func (p *Partition) DownscalePrepared() bool { return p.prepared.Load() }

// PrepareDownscale prepares the final shutdown of this process: it will remove its owner entry and not
// create the partition again. If the partition is not INACTIVE, the error wraps [ErrNotInactive]. Preparing
// twice is no error.
func (p *Partition) PrepareDownscale(ctx context.Context) error {
	p.preparing.Lock()
	defer p.preparing.Unlock()
	d, err := p.store.Get(ctx, p.cfg.Key)
	if err != nil {
		return fmt.Errorf("prepare downscale of partition %d: %w", p.cfg.Partition, err)
	}
	if d == nil {
		d = &partition.Desc{}
	}
	part, ok := d.Partitions[p.cfg.Partition]
	if !ok {
		return fmt.Errorf("prepare downscale of partition %d: %w", p.cfg.Partition, partition.ErrDoesNotExist)
	}
	if part.State != partition.Inactive {
		return fmt.Errorf("prepare downscale of partition %d: %w but %s (first POST prepare-partition-downscale, "+
			"or ringctl partition deactivate %d)", p.cfg.Partition, ErrNotInactive, part.State, p.cfg.Partition)
	}
	if p.cfg.MarkerFile != "" {
		if err := durable.WriteFile(p.cfg.MarkerFile, []byte(markerText)); err != nil {
			return fmt.Errorf("prepare downscale of partition %d: write marker: %w", p.cfg.Partition, err)
		}
	}
	p.prepared.Store(true)
	return nil
}

// CancelDownscale reverts PrepareDownscale and restores the configured behaviour.
func (p *Partition) CancelDownscale(context.Context) error {
	p.preparing.Lock()
	defer p.preparing.Unlock()
	if p.cfg.MarkerFile != "" {
		if err := removeMarker(p.cfg.MarkerFile); err != nil {
			return fmt.Errorf("cancel downscale of partition %d: %w", p.cfg.Partition, err)
		}
	}
	p.prepared.Store(false)
	return nil
}

// createsPartition and removesOwner return the configured behaviour, or that of a prepared downscale.
func (p *Partition) createsPartition() bool { return p.cfg.CreateOnStartup && !p.prepared.Load() }
func (p *Partition) removesOwner() bool {
	return p.cfg.RemoveOwnerOnShutdown || p.prepared.Load() || p.retired.Load()
}

func hasMarker(path string) (bool, error) {
	if path == "" {
		return false, nil
	}
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("downscale marker: %w", err)
	}
	return true, nil
}

func removeMarker(path string) error {
	err := os.Remove(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = durable.SyncDir(filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("remove downscale marker: %w", err)
	}
	return nil
}
