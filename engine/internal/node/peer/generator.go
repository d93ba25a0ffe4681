package peer

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// Generator derives metrics from spans.
type Generator interface {
	// Push returns when the spans are counted. otlp is not used afterwards.
	Push(ctx context.Context, tenantID string, otlp []byte) error
}

// PushSpans sends spans to the metrics-generator at addr.
func (c *Client) PushSpans(ctx context.Context, addr, tenantID string, otlp []byte) (err error) {
	defer panics.Recover(&err)
	if c.generator != nil && c.Local(addr) {
		return c.generator.Push(ctx, tenantID, otlp)
	}
	cc, err := c.dial(addr)
	if err != nil {
		return err
	}
	_, err = peerpb.NewMetricsGeneratorClient(cc).PushSpans(ctx, &peerpb.PushSpansRequest{Tenant: tenantID, Otlp: otlp})
	return err
}

type generatorServer struct {
	peerpb.UnimplementedMetricsGeneratorServer
	c *Client
}

// PushSpans counts spans at this node.
func (s generatorServer) PushSpans(ctx context.Context, r *peerpb.PushSpansRequest) (*peerpb.PushSpansResponse, error) {
	if s.c.generator == nil {
		return nil, status.Error(codes.Unimplemented, "this node is no metrics-generator")
	}
	return &peerpb.PushSpansResponse{}, s.c.generator.Push(ctx, r.GetTenant(), r.GetOtlp())
}
