package assembly

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/reflection"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/reflection/grpc_reflection_v1alpha"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/support/connlimit"
	"github.com/ringctl/ringctl/internal/support/panics"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// openAdmin binds the admin listener, which serves what only operators of the machine need.
func (e *Engine) openAdmin() (err error) {
	address := e.cfg.Server.AdminAddress
	if address == "" {
		return nil
	}
	e.admin, err = net.Listen("tcp", address)
	if (errors.Is(err, syscall.EADDRINUSE) || errors.Is(err, syscall.EADDRNOTAVAIL)) && address == config.DefaultAdminAddress {
		e.admin, err = net.Listen("tcp", net.JoinHostPort(config.Loopback(), "0"))
	}
	if err != nil {
		return fmt.Errorf("admin listener (server.admin_listen_address): %w", err)
	}
	e.closers = append(e.closers, e.admin.Close)
	e.admin = connlimit.Wrap(e.admin)
	return nil
}

// adminService serves the admin listener. Reflection describes the services of nodes.
func (e *Engine) adminService(nodes reflection.ServiceInfoProvider) service {
	describe := grpc.NewServer(panics.ServerOptions()...)
	options := reflection.ServerOptions{Services: nodes}
	reflectionv1.RegisterServerReflectionServer(describe, reflection.NewServerV1(options))
	grpc_reflection_v1alpha.RegisterServerReflectionServer(describe, reflection.NewServer(options))
	mux := newRouter(nil)
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("GET /status/config", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(textResponse(w), e.cfg.String()) }) //nolint:errcheck // the client is gone
	mux.HandleFunc("DELETE /lost-spans", e.acceptLoss)
	if level := e.process.LogLevel; level != nil {
		mux.Handle("/log_level", logLevelHandler(level, e.log))
	}
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) { mux.writeEndpoints(textResponse(w)) })
	return newHTTPService("admin server", e.admin, localHost(http.NewCrossOriginProtection().Handler(withGRPC(mux, describe))), e.log)
}

func textResponse(w http.ResponseWriter) io.Writer {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	return w
}

// logLevelHandler shows the log level, and changes it on POST with the parameter log_level, as Grafana's servers do.
func logLevelHandler(level *slog.LevelVar, log *slog.Logger) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method {
		case http.MethodGet, http.MethodHead:
		case http.MethodPost, http.MethodPut:
			before := level.Level()
			if err := level.UnmarshalText([]byte(r.FormValue("log_level"))); err != nil {
				http.Error(w, "log_level must be debug, info, warn or error", http.StatusBadRequest)
				return
			}
			log.Warn("log level changed", "before", before, "after", level.Level())
		default:
			w.Header().Set("Allow", "GET, HEAD, POST, PUT")
			http.Error(w, "use GET or POST", http.StatusMethodNotAllowed)
			return
		}
		fmt.Fprintf(textResponse(w), "log_level: %s\n", strings.ToLower(level.Level().String()))
	})
}

// localHost refuses requests for host names other than localhost and that of the machine. Otherwise a web page could
// read the responses in the browser of an operator, by giving its own name the address of this process.
func localHost(next http.Handler) http.Handler {
	known := ownHosts()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !known.serves(r.Host) {
			http.Error(w, "unknown host in the request: use localhost or an IP address", http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// ringSettings returns the cluster label and the effective settings of the rings as YAML, under the same keys as in the whole
// configuration. ringctl needs them to judge health, quorums, and whether recent data survives a stop.
func ringSettings(c *config.Config) string {
	effective, lookup := *c, config.RingNamed(config.RingIngester).LookupConfig(c)
	effective.Ingester.Lifecycler.Ring.ReplicationFactor = lookup.ReplicationFactor
	scalar := func(value string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: value} }
	var all, rings yaml.Node
	if err := yaml.Unmarshal([]byte(effective.String()), &all); err != nil || len(all.Content) == 0 {
		return ""
	}
	rings.Kind = yaml.MappingNode
	for i := range config.RingTable {
		path := strings.Split(config.RingTable[i].Config, ".")
		if settings := yamltree.Get(all.Content[0], path...); settings != nil {
			yamltree.Remove(settings, "kvstore") // addresses and users
			if store := config.RingTable[i].KVStore(c).Stores()[0]; store != "memberlist" {
				yamltree.Add(settings, []string{"kvstore", "store"}, scalar(store))
			}
			if config.RingTable[i].Name == config.RingIngester && lookup.SingleCopyAlone {
				yamltree.Add(settings, []string{"single_copy_alone"}, scalar("true"))
			}
			yamltree.Add(&rings, path, settings)
		}
	}
	for _, key := range []string{"memberlist.cluster_label", "storage.trace.wal.path", "ingester.flush_all_on_shutdown",
		"live_store.flush_all_on_shutdown"} {
		path := strings.Split(key, ".")
		yamltree.Add(&rings, path, yamltree.Get(all.Content[0], path...))
	}
	text, err := yaml.Marshal(&rings)
	if err != nil {
		return ""
	}
	return string(text)
}
