package assembly

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/ringctl/ringctl/engine/internal/admin/queryadmin"
	"github.com/ringctl/ringctl/engine/internal/app/frontends"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/app/status"
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// serveQueryAdmin lets a query-frontend list and cancel the queries of all query-frontends. It returns nil in other
// processes.
func (e *Engine) serveQueryAdmin(node *status.Node) *queryadmin.API {
	if e.frontend == nil {
		return nil
	}
	api := &queryadmin.API{Tracker: e.frontend.Tracker(), CallOthers: e.callFrontends, Audit: node.Audit,
		Actor: "anonymous", ScopeOf: func(r *http.Request) querytrack.Scope {
			v := server.ViewerOf(r.Context())
			return querytrack.Scope{All: v.SeesAll(), Tenants: v.Tenants()}
		}}
	if e.ports.Tokens != nil {
		api.Actor = "token"
	}
	if e.frontends != nil {
		api.Departed = e.frontends.Departed
	}
	api.Routes(e.routes)
	node.AnswerQueries = func(request json.RawMessage) (any, error) {
		var call queryadmin.Call
		if err := json.Unmarshal(request, &call); err != nil {
			return nil, err
		}
		return api.Answer(call), nil
	}
	return api
}

// callFrontends sends a call about queries to the other query-frontends.
func (e *Engine) callFrontends(ctx context.Context, call queryadmin.Call) (map[string]*queryadmin.Reply, []string) {
	switch {
	case !e.cfg.Clustered():
		return nil, nil
	case e.frontends == nil:
		return nil, []string{"any other query-frontend, because only gossip leads to them; name each with --api"}
	}
	request, _ := json.Marshal(call) // it has only strings and booleans
	return frontends.CallOthers[queryadmin.Reply](ctx, e.frontends,
		ringapi.NodeRequest{Queries: new(json.RawMessage(request))})
}
