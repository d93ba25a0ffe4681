package peer

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
)

type ticketKey struct{}

// WithTicket returns a context for the calls of one query to several replicas. The ticket is a random number that was
// drawn after the query began, so the replicas can share one survey for their confirmations.
func WithTicket(ctx context.Context, ticket uint64) context.Context {
	return context.WithValue(ctx, ticketKey{}, ticket)
}

// TicketOf returns the value of [WithTicket], also on the node that receives the query, or 0.
func TicketOf(ctx context.Context) uint64 {
	ticket, _ := ctx.Value(ticketKey{}).(uint64)
	return ticket
}

// Survey asks a replica which others differ from the caller.
func (c *Client) Survey(ctx context.Context, addr string, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.closeIfAbandoned(addr, cc)
	return peerpb.NewSurveyorClient(cc).Survey(ctx, r)
}

// Sums asks a replica for its part of a survey.
func (c *Client) Sums(ctx context.Context, addr string, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	cc, err := c.dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.closeIfAbandoned(addr, cc)
	return peerpb.NewSurveyorClient(cc).Sums(ctx, r)
}

type surveyorServer struct {
	peerpb.UnimplementedSurveyorServer
	c *Client
}

// Survey implements peerpb.SurveyorServer.
func (s surveyorServer) Survey(ctx context.Context, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error) {
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Survey(ctx, r)
}

// Sums implements peerpb.SurveyorServer.
func (s surveyorServer) Sums(ctx context.Context, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error) {
	replica, err := s.c.replica(ctx, r.GetRole())
	if err != nil {
		return nil, err
	}
	return replica.Sums(ctx, r)
}
