package preflight

import (
	"cmp"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
)

// LogProxies names the servers that are reached through the proxy of the environment. The errors of their clients
// rarely say that the proxy has refused them.
func LogProxies(cfg *config.Config, hasCertificates bool, log *slog.Logger) {
	logged := map[string]bool{}
	check := func(what string, plain bool, server string) {
		scheme := "https"
		if plain {
			scheme = "http"
		}
		if proxy := machine.Proxy(scheme, server); proxy != "" && !logged[server] {
			log.Warn("requests to "+what+" go through the proxy of the environment; "+
				"if they fail, add the host to NO_PROXY", "server", server, "proxy", proxy)
		}
		logged[server] = true
	}
	switch c := &cfg.Storage.Trace; c.Backend {
	case "s3":
		check("the bucket", c.S3.Insecure, c.S3.Endpoint)
	case "gcs":
		check("the bucket", false, cmp.Or(c.GCS.Endpoint, "storage.googleapis.com"))
	case "azure":
		if host := cmp.Or(c.Azure.Endpoint, "blob.core.windows.net"); strings.HasPrefix(host, "blob.") {
			check("the bucket", false, cmp.Or(c.Azure.Account, os.Getenv("AZURE_STORAGE_ACCOUNT"))+"."+host)
		}
	}
	for i := range config.RingTable {
		store := config.RingTable[i].KVStore(cfg)
		if slices.Contains(store.Stores(), "consul") {
			check("Consul", !hasCertificates, store.Consul.Host)
		}
		for _, server := range store.Etcd.Endpoints {
			if slices.Contains(store.Stores(), "etcd") {
				check("etcd", false, strings.TrimPrefix(server, "http://")) // gRPC uses HTTPS_PROXY also without TLS
			}
		}
	}
	for _, f := range cfg.Distributor.Forwarders {
		for _, server := range f.OTLPGRPC.Endpoints {
			check("a forwarder", false, server)
		}
	}
}
