package assembly

import (
	"cmp"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// checkMachine examines the folders and the proxy of the process, before anything relies on them.
func (e *Engine) checkMachine() error {
	e.logProxies()
	for _, name := range []string{config.TargetIngester, config.TargetLiveStore} {
		if !e.cfg.Has(name) {
			continue
		}
		dir := filepath.Join(e.cfg.Storage.Trace.WAL.Path, name)
		folder, err := machine.Probe(dir, true)
		if err != nil {
			return err
		}
		if folder.NoLocks {
			e.log.Warn("the file system has no locks, so nothing keeps a second tempod from damaging this directory",
				"path", dir)
		}
		if folder.IgnoresCase && e.cfg.MultiTenant {
			e.folders.Add(filepath.Join(dir, "blocks"))
		}
	}
	if e.cfg.Storage.Trace.Backend != "local" {
		return nil
	}
	root := e.cfg.Storage.Trace.Local.Path
	folder, err := machine.Probe(root, false)
	writers := []string{config.TargetIngester, config.TargetLiveStore, config.TargetBuilder, config.TargetWorker}
	if err != nil && slices.ContainsFunc(writers, e.cfg.Has) { // it may serve an archive, and loses no span
		e.log.Error("the bucket cannot be written: new spans stay in the WAL, and nothing is merged or deleted",
			"err", err)
	}
	if folder.IgnoresCase && e.cfg.MultiTenant {
		e.folders.Add(root)
	}
	return machine.CheckLinks(root)
}

// admitTenant refuses the spans of a tenant that the file system would confuse with another, and all spans while this
// node has not found its cluster.
func (e *Engine) admitTenant(tenantID string) error {
	if err := valueOf(&e.stray); err != nil {
		return status.Error(codes.Unavailable, err.Error())
	}
	err := e.folders.Claim(tenantID)
	if errors.Is(err, tenant.ErrInvalid) {
		return status.Error(codes.InvalidArgument, err.Error())
	}
	return err
}

// withDistinctTenants refuses the requests of such a tenant, which would change the pins and limits of the other.
func (e *Engine) withDistinctTenants(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ids, _ := tenant.Split(r.Header.Get("X-Scope-OrgID")) // next explains a mistake
		for _, id := range ids {
			if err := e.folders.Check(id); errors.Is(err, tenant.ErrInvalid) {
				http.Error(w, err.Error(), http.StatusBadRequest)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// logProxies names the servers that are reached through the proxy of the environment. The errors of their clients
// rarely say that the proxy has refused them.
func (e *Engine) logProxies() {
	logged := map[string]bool{}
	check := func(what string, plain bool, server string) {
		scheme := "https"
		if plain {
			scheme = "http"
		}
		if proxy := machine.Proxy(scheme, server); proxy != "" && !logged[server] {
			e.log.Warn("requests to "+what+" go through the proxy of the environment; "+
				"if they fail, add the host to NO_PROXY", "server", server, "proxy", proxy)
		}
		logged[server] = true
	}
	switch c := &e.cfg.Storage.Trace; c.Backend {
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
		store := config.RingTable[i].KVStore(&e.cfg)
		if slices.Contains(store.Stores(), "consul") {
			check("Consul", e.tls == nil, store.Consul.Host)
		}
		for _, server := range store.Etcd.Endpoints {
			if slices.Contains(store.Stores(), "etcd") {
				check("etcd", false, strings.TrimPrefix(server, "http://")) // gRPC uses HTTPS_PROXY also without TLS
			}
		}
	}
	for _, f := range e.cfg.Distributor.Forwarders {
		for _, server := range f.OTLPGRPC.Endpoints {
			check("a forwarder", false, server)
		}
	}
}
