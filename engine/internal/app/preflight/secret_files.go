package preflight

import (
	"log/slog"
	"os"
	"runtime"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// readableByOthers is the permission of users outside the file's group.
const readableByOthers = 0o004

// WarnReadableSecrets logs the files with secrets that every user of the machine can read.
func WarnReadableSecrets(cfg *config.Config, log *slog.Logger) {
	if runtime.GOOS == "windows" { // permissions are not in the mode
		return
	}
	files := map[string]string{
		"tls.key_path":                  cfg.TLS.KeyPath,
		"tls.cluster_secret_file":       cfg.TLS.SecretPath,
		"memberlist.tls_key_path":       cfg.Memberlist.TLS.KeyPath,
		"ring_admin.token_file":         cfg.RingAdmin.TokenFile,
		"tenants.token_file":            cfg.Tenants.TokenFile,
		"storage.trace.s3.tls_key_path": cfg.Storage.Trace.S3.TLSKeyPath,
	}
	if strings.Contains(cfg.String(), config.Secret("x").String()) {
		files["the configuration with passwords"] = cfg.File()
	}
	for key, path := range files {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Mode().Perm()&readableByOthers != 0 {
			log.Warn("every user of this machine can read a secret; run chmod o= on the file",
				"setting", key, "file", path)
		}
	}
}
