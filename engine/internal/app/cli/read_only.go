package cli

import (
	"log/slog"
	"path/filepath"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
)

// avoidReadOnlyDefaults moves the paths that are still defaults to the write-ahead log, if they cannot be created. A
// file of Tempo names a volume for the log and the blocks, and leaves the data directory on a read-only root.
func avoidReadOnlyDefaults(o *options, log *slog.Logger) {
	c, defaults := &o.config, config.Default(o.target, o.dataDir)
	move := func(key string, path *string, fallback string) {
		moved := filepath.Join(c.Storage.Trace.WAL.Path, filepath.Base(fallback))
		if *path == fallback && machine.CannotCreate(*path) && !machine.CannotCreate(moved) {
			log.Info("the data directory is read-only, so this key now defaults to a path in the WAL directory",
				"key", key, "path", moved)
			*path = moved
		}
	}
	if c.Storage.Trace.WAL.Path != defaults.Storage.Trace.WAL.Path {
		move("metrics_generator.storage.path", &c.Generator.Storage.Path, defaults.Generator.Storage.Path)
		move("ring_admin.audit_file", &c.RingAdmin.AuditFile, defaults.RingAdmin.AuditFile)
	}
}
