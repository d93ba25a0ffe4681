package server

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/pprof"
	"os"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/reflection"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/reflection/grpc_reflection_v1alpha"

	"github.com/ringctl/ringctl/internal/support/httpserve"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// AdminHandler returns the handler of the admin listener, which serves what only operators of the machine need. It adds
// the profiles to routes, and the log level unless level is nil. Reflection describes the services of nodes.
// It responds under the names of this machine, and under hosts.
func AdminHandler(
	routes *Router, nodes reflection.ServiceInfoProvider, level *slog.LevelVar, log *slog.Logger, hosts ...string,
) http.Handler {
	describe := grpc.NewServer(panics.ServerOptions()...)
	options := reflection.ServerOptions{Services: nodes}
	reflectionv1.RegisterServerReflectionServer(describe, reflection.NewServerV1(options))
	grpc_reflection_v1alpha.RegisterServerReflectionServer(describe, reflection.NewServer(options))
	routes.HandleFunc("GET /debug/pprof/", pprof.Index)
	routes.HandleFunc("GET /debug/pprof/cmdline", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(TextResponse(w), os.Args[0]) // the arguments may hold secrets, and /status/config has their effect
	})
	routes.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	routes.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	routes.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	if level != nil {
		routes.Handle("/log_level", logLevelHandler(level, log))
	}
	routes.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) { routes.WriteEndpoints(TextResponse(w)) })
	sameOrigin := http.NewCrossOriginProtection().Handler(withGRPC(routes, describe))
	// Operators need no unlisted name to reach this listener, whatever its address is.
	return httpserve.OwnHosts(hosts...).Guard(HostsSetting, sameOrigin)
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
		fmt.Fprintf(TextResponse(w), "log_level: %s\n", strings.ToLower(level.Level().String()))
	})
}
