// Package preflight examines the machine against the configuration, before anything relies on the machine.
package preflight

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
)

// replicaFolders returns the folders in which the ingester and the live-store of the process keep their spans.
func replicaFolders(cfg *config.Config) (dirs []string) {
	for _, name := range []string{config.TargetIngester, config.TargetLiveStore} {
		if cfg.Has(name) {
			dirs = append(dirs, filepath.Join(cfg.Storage.Trace.WAL.Path, name))
		}
	}
	return dirs
}

// MayHaveSpans reports whether a replica of the process has run on this disk before. Call it before [CheckFolders],
// which creates the folders.
func MayHaveSpans(cfg *config.Config) bool {
	return slices.ContainsFunc(replicaFolders(cfg), func(dir string) bool {
		_, err := os.Stat(dir)
		return err == nil
	})
}

// CheckFolders examines the folders of the process. It adds those that ignore the case of letters to tenants.
func CheckFolders(cfg *config.Config, tenants *machine.TenantFolders, log *slog.Logger) error {
	for _, dir := range replicaFolders(cfg) {
		folder, err := machine.Probe(dir, true)
		if err != nil {
			return err
		}
		if folder.NoLocks {
			log.Warn("the file system has no locks, so nothing keeps a second tempod from damaging this directory",
				"path", dir)
		}
		if folder.IgnoresCase && cfg.MultiTenant {
			tenants.Add(filepath.Join(dir, "blocks"))
		}
	}
	if cfg.Storage.Trace.Backend != "local" {
		return nil
	}
	root := cfg.Storage.Trace.Local.Path
	folder, err := machine.Probe(root, false)
	writers := []string{config.TargetIngester, config.TargetLiveStore, config.TargetBuilder, config.TargetWorker}
	if err != nil && slices.ContainsFunc(writers, cfg.Has) { // it may serve an archive, and loses no span
		log.Error("the bucket cannot be written: new spans stay in the WAL, and nothing is merged or deleted",
			"err", err)
	}
	if folder.IgnoresCase && cfg.MultiTenant {
		tenants.Add(root)
	}
	return machine.CheckLinks(root)
}
