package assembly

import (
	"context"
	"fmt"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/ringctl/ringctl/engine/internal/admin/overridesapi"
	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/app/ports"
	"github.com/ringctl/ringctl/engine/internal/app/preflight"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/write/forwarders"
)

// openPorts binds the ports, and adds the endpoints of every process.
func (e *Engine) openPorts() (err error) {
	e.ports, err = ports.Open(e.cfg, e.env, e.life)
	if err != nil {
		return err
	}
	reg, build := e.life.Metrics, e.program.Build
	reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tempo_build_info", Help: "1; the labels are the version of this process.",
		ConstLabels: prometheus.Labels{"version": build.Version, "revision": build.Revision, "goversion": build.GoVersion},
	}, func() float64 { return 1 }))
	e.routes = server.NewMeasuredRouter(reg)
	e.routes.HandleFunc("GET /ready", func(w http.ResponseWriter, r *http.Request) {
		e.life.Ready.Respond(w, server.ViewerOf(r.Context()).Text)
	})
	e.routes.Handle("GET /metrics", server.MetricsHandler(reg))
	e.routes.HandleFunc("GET /api/status/buildinfo", func(w http.ResponseWriter, _ *http.Request) {
		server.WriteJSON(w, build)
	})
	return nil
}

// checkMachine examines the folders and the proxy of the process, before anything relies on them.
func (e *Engine) checkMachine() error {
	preflight.LogProxies(e.cfg, e.ports.TLS != nil, e.log)
	return preflight.CheckFolders(e.cfg, &e.tenants.folders, e.log)
}

// openStorage opens the limits of the tenants, the bucket and its catalog.
func (e *Engine) openStorage(ctx context.Context) (err error) {
	e.limits, err = limits.Open(e.cfg, e.log, e.life.Metrics)
	if err != nil {
		return err
	}
	e.life.Add("overrides", e.limits.Run)
	e.memory = divideMemory(e.cfg, e.limits, e.life)
	caches := buckets.Memory{Shares: e.memory.shares, Data: e.memory.blockCaches, Metadata: e.memory.accountant.Caches()}
	e.storage, err = buckets.Open(ctx, e.cfg, caches, e.life)
	if err != nil {
		return err
	}
	return e.openOverridesAPI(ctx)
}

// openOverridesAPI follows the limits that tenants set themselves, and serves them if this process is a query-frontend.
func (e *Engine) openOverridesAPI(ctx context.Context) (err error) {
	c := e.cfg.Overrides.User
	if !c.Enabled {
		return nil
	}
	documents := e.storage.Bucket
	if c.Client.Backend != "" {
		if documents, err = e.storage.OpenAnother(ctx, &c.Client); err != nil {
			return fmt.Errorf("overrides.user_configurable_overrides.client: %w", err)
		}
	}
	store := overridesapi.NewStore(documents, e.limits.SetSettings, e.log, e.life.Metrics)
	e.life.Add("overrides of tenants", func(ctx context.Context) error { return store.Run(ctx, c.Poll) })
	if e.cfg.Has(config.TargetFrontend) {
		e.routes.Handle("/api/overrides", overridesapi.New(overridesapi.Config{
			MultiTenant: e.cfg.MultiTenant, Operator: e.limits.OfOperator, CheckConflicts: c.API.CheckConflicts,
			Forwarders: forwarders.Names(e.cfg.Distributor.Forwarders),
		}, store))
	}
	return nil
}
