package assembly

import (
	"os"
	"runtime"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// readableByOthers is the permission of users outside the file's group.
const readableByOthers = 0o004

// warnReadableSecrets logs the files with secrets that every user of the machine can read.
func (e *Engine) warnReadableSecrets() {
	if runtime.GOOS == "windows" { // permissions are not in the mode
		return
	}
	files := map[string]string{
		"tls.key_path": e.cfg.TLS.KeyPath, "tls.cluster_secret_file": e.cfg.TLS.SecretPath, "memberlist.tls_key_path": e.cfg.Memberlist.TLS.KeyPath,
		"ring_admin.token_file": e.cfg.RingAdmin.TokenFile, "tenants.token_file": e.cfg.Tenants.TokenFile, "storage.trace.s3.tls_key_path": e.cfg.Storage.Trace.S3.TLSKeyPath,
	}
	if strings.Contains(e.cfg.String(), config.Secret("x").String()) {
		files["the configuration with passwords"] = e.cfg.File()
	}
	for key, path := range files {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Mode().Perm()&readableByOthers != 0 {
			e.log.Warn("every user of this machine can read a secret; run chmod o= on the file", "setting", key, "file", path)
		}
	}
}
