package assembly

import (
	"context"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/engine/internal/admin/overridesapi"
	"github.com/ringctl/ringctl/engine/internal/admin/queryadmin"
	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/app/frontends"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/app/status"
)

// serveTemporaryOverrides follows the blocks and limits that operators set for a while. A query-frontend also takes
// their changes; queries is nil in other processes.
func (e *Engine) serveTemporaryOverrides(node *status.Node, console *ringadmin.Console, queries *queryadmin.API) {
	store := overridesapi.NewTemporary(e.storage.Bucket, e.limits.SetTemporary, e.log)
	var period time.Duration
	switch {
	case !e.cfg.Clustered():
	case e.rings.Cluster == nil:
		period = overridesapi.RetryEvery
	default:
		period = time.Minute // only for a process that has missed a notification
	}
	e.life.Add("temporary overrides", func(ctx context.Context) error { return store.Run(ctx, period) })
	node.ReloadOverrides = store.Reload
	if queries == nil {
		return
	}
	api := &overridesapi.OperatorAPI{
		Store: store, MultiTenant: e.cfg.MultiTenant, Configured: e.limits.OfOperator, Limits: e.limits.Effective,
		Sees:      func(r *http.Request, tenantID string) bool { return server.ViewerOf(r.Context()).Sees(tenantID) },
		Authorize: console.AuthorizeOperator, Audit: console.Audit,
		FindForm: queries.FindForm, Notify: e.announceOverrides,
	}
	api.Routes(e.routes.Handle)
}

// announceOverrides makes all other nodes read the temporary overrides, and describes those that have not confirmed it.
func (e *Engine) announceOverrides(ctx context.Context) (missing []string) {
	if e.frontends == nil {
		return nil
	}
	return frontends.CallAllNodes(ctx, e.frontends, status.ReloadRequest{ReloadOverrides: true},
		func(response *status.ReloadRequest) bool { return response.ReloadOverrides })
}
