package traceadmin

import (
	"cmp"
	"context"
	"net/http"
	"net/url"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin/redactionpb"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// RedactionMethod is the gRPC method of tempo-cli redact. It checks credentials itself.
const RedactionMethod = redactionpb.BackendScheduler_SubmitRedaction_FullMethodName

// RegisterRedaction registers Tempo's redaction call.
func (a *API) RegisterRedaction(r grpc.ServiceRegistrar) {
	redactionpb.RegisterBackendSchedulerServer(r, redaction{api: a})
}

type redaction struct {
	redactionpb.UnimplementedBackendSchedulerServer
	api *API
}

// SubmitRedaction implements redactionpb.BackendSchedulerServer.
func (s redaction) SubmitRedaction(ctx context.Context, req *redactionpb.SubmitRedactionRequest) (*redactionpb.SubmitRedactionResponse, error) {
	response, err := s.api.redact(ctx, req)
	if err != nil {
		return nil, status.Error(codes.Code(ringapi.StatusOf(ringapi.AsError(err).Code).GRPC), err.Error())
	}
	return response, nil
}

func (a *API) redact(ctx context.Context, req *redactionpb.SubmitRedactionRequest) (*redactionpb.SubmitRedactionResponse, error) {
	c, err := a.redactor(asHTTP(ctx), req.GetTenantId())
	if err != nil {
		return nil, err
	}
	// Later versions of Tempo add a query, a time range and a dry run. Ignoring one of them would delete too much.
	if len(req.ProtoReflect().GetUnknown()) > 0 {
		return nil, invalid("this call takes only trace ids; for a query or a dry run, use ringctl traces delete")
	}
	if err := checkCount(len(req.GetTraceIds())); err != nil {
		return nil, err
	}
	ids := make([]trace.ID, len(req.GetTraceIds()))
	for i, raw := range req.GetTraceIds() {
		if len(raw) == 0 || len(raw) > len(ids[i]) {
			return nil, invalid("trace id %d has %d bytes; want 1 to %d", i+1, len(raw), len(ids[i]))
		}
		copy(ids[i][len(ids[i])-len(raw):], raw)
	}
	d, err := a.delete(ctx, c, ids)
	if err != nil {
		return nil, err
	}
	return &redactionpb.SubmitRedactionResponse{BatchId: d.ID, JobsCreated: int32(a.Blocks(c.tenant))}, nil
}

// redactor returns the caller of a redaction for the tenant in its body, which may be empty.
func (a *API) redactor(r *http.Request, tenantID string) (c caller, err error) {
	c = caller{actor: "anonymous", remote: r.RemoteAddr, reason: "redaction call"}
	if !a.OpenRedaction || r.Header.Get("Authorization") != "" {
		if c.actor, err = a.Guard.Authorize(r); err != nil {
			refusal := *ringapi.AsError(err)
			refusal.Hint = "tempo-cli sends no credential: set ring_admin.redaction_without_credential, or use ringctl traces delete"
			return c, &refusal
		}
	}
	orgID := r.Header.Get("X-Scope-OrgID")
	if orgID != "" && tenantID != "" && orgID != tenantID {
		return c, invalid("the header names the tenant %q and the body %q", orgID, tenantID)
	}
	c.tenant, err = a.tenantOf(cmp.Or(orgID, tenantID))
	return c, err
}

// asHTTP returns the credentials, the tenant and the origin of a gRPC call as an HTTP request.
func asHTTP(ctx context.Context) *http.Request {
	r := &http.Request{Method: http.MethodPost, URL: &url.URL{Path: RedactionMethod}, Header: http.Header{"Content-Type": {"application/json"}}}
	for _, name := range []string{"Authorization", "X-Scope-OrgID"} {
		if values := metadata.ValueFromIncomingContext(ctx, name); len(values) > 0 {
			r.Header.Set(name, values[0])
		}
	}
	if p, ok := peer.FromContext(ctx); ok {
		r.RemoteAddr = p.Addr.String()
		if info, ok := p.AuthInfo.(credentials.TLSInfo); ok {
			r.TLS = &info.State
		}
	}
	return r.WithContext(ctx)
}
