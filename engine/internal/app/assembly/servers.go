package assembly

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"

	"google.golang.org/grpc"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/flush"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/app/status"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/support/httpserve"
)

// openServers adds the checks of health, the pages and the servers. It comes last, because they show and serve all that
// the other steps have opened.
func (e *Engine) openServers() error {
	node := e.watchHealth()
	console, err := e.openPages(node)
	if err != nil {
		return err
	}
	own := peer.Components{Addr: e.rings.Addr, Replicas: e.served}
	if e.querier != nil {
		own.Querier = e.querier
	}
	if e.generator != nil {
		own.Generator = e.generator
	}
	e.peers.Serve(own)
	signs := &server.Signposts{HTTP: e.ports.HTTP, GRPC: e.ports.GRPC, Log: e.log}
	if e.receiver != nil {
		signs.Receivers = e.receiver.EachAddr
	}
	nodes := server.NewGRPC(e.ports.NodeTLS, e.ports.Tokens, e.peers, grpc.UnknownServiceHandler(signs.UnknownMethod))
	if e.frontend != nil {
		e.frontend.RegisterStreaming(nodes)
	}
	if e.followsDisks() {
		peerpb.RegisterRegisterServer(nodes, e.register)
	}
	healthpb.RegisterHealthServer(nodes, node.Checks.HealthServer())
	if err := e.serveTraceAdmin(console, nodes.Server); err != nil {
		return err
	}
	if err := e.serveFlush(node, nodes.Server); err != nil {
		return err
	}
	if e.ports.Admin != nil {
		admin := server.AdminHandler(e.adminRoutes(node), nodes, e.program.LogLevel, e.log,
			slices.Concat(e.cfg.Server.Hosts(), []string{e.cfg.Server.AdminAddress})...)
		e.serveHTTP("admin server", e.ports.Admin, admin)
	}
	nodeListener := signs.NodeListener()
	e.life.Add("grpc server", func(ctx context.Context) error { return nodes.Run(ctx, nodeListener) })
	announced, _ := config.Announced(e.cfg)
	api := httpserve.CheckHosts(e.ports.HTTP.Addr(), server.HostsSetting, e.cfg.Server.Hosts(),
		signs.AtQueryPort(e.api().Handler()), announced, e.cfg.Server.HTTPAddress, e.cfg.APIHost())
	e.serveHTTP("http server", e.ports.HTTP, api)
	if e.receiver != nil {
		e.life.Add("receiver", e.receive)
	}
	return nil
}

func (e *Engine) serveHTTP(name string, l net.Listener, h http.Handler) {
	e.life.Add(name, func(ctx context.Context) error { return server.RunHTTP(ctx, name, l, h, e.log) })
}

// api describes the handler of the HTTP port.
func (e *Engine) api() server.API {
	api := server.API{Routes: e.routes, Prefix: e.cfg.HTTPPrefix, Tokens: e.ports.Tokens, Tenants: &e.tenants.folders,
		MultiTenant: e.cfg.MultiTenant, Pass: e.ports.Pass}
	if e.frontend != nil {
		api.Streaming = e.frontend.RegisterStreaming
	}
	return api
}

// adminRoutes returns the routes that only the admin listener serves.
func (e *Engine) adminRoutes(node *status.Node) *server.Router {
	routes := server.NewRouter()
	routes.HandleFunc("GET /status/config", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(server.TextResponse(w), e.cfg.String())
	})
	routes.HandleFunc("DELETE /lost-spans", node.AcceptLoss)
	return routes
}

// serveFlush serves the flush of this process, and that of the cluster if it knows the replicas.
func (e *Engine) serveFlush(node *status.Node, nodes grpc.ServiceRegistrar) error {
	f := &flush.Server{Instance: e.cfg.Instance.ID, Target: e.cfg.Target, Local: e.replicas}
	if slices.ContainsFunc([]string{config.TargetFrontend, config.TargetQuerier, config.TargetDistributor}, e.cfg.Has) {
		watched, err := e.rings.WatchReplicas()
		if err != nil {
			return err
		}
		e.rings.AddServices()
		f.Cluster = &flush.Cluster{
			Ready: e.Ready, Replicas: watched, Absent: node.AbsentReplicas, Kafka: e.spans, Peers: e.peers,
			Bucket: e.storage.Bucket,
		}
	}
	peerpb.RegisterFlusherServer(nodes, f)
	return nil
}
