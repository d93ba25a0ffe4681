package cli

import (
	"fmt"
	"io"

	"github.com/ringctl/ringctl/internal/support/security"
)

// createCertificates runs "tempod certs DIR [HOST...]".
func createCertificates(args []string, stdout, stderr io.Writer) int {
	if len(args) == 0 || args[0] == "" || args[0][0] == '-' {
		fmt.Fprint(stderr, `Create a certificate authority and a node certificate for a test cluster.

  tempod certs DIR [HOST...]

The certificate is valid for every node, and for clients that connect to localhost
or one of the hosts. Run the command again with the same DIR to replace the node
certificate; running processes reload it.
`)
		return exitUsage
	}
	cfg, err := security.WriteCertificates(args[0], args[1:])
	if err != nil {
		fmt.Fprintf(stderr, "tempod: create certificates: %v\n", err)
		return exitFailed
	}
	fmt.Fprintf(stdout, "tls:\n  cert_path: %s\n  key_path: %s\n  ca_path: %s\n  server_name: %s\n", cfg.CertPath, cfg.KeyPath, cfg.CAPath, cfg.ServerName)
	return exitOK
}
