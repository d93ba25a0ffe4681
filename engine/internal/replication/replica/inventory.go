package replica

import (
	"context"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// holder is a store of spans, or a [Follower] with one. See recent.Store.Holds.
type holder interface {
	Holds(ctx context.Context, tenantID string, ids []trace.ID) ([]trace.ID, error)
}

// Inspect implements peer.Replica.
func (r *Replica) Inspect(ctx context.Context, req *peerpb.InspectRequest) (*peerpb.InspectResponse, error) {
	const idSize = len(trace.ID{})
	if len(req.GetTraceIds())%idSize != 0 {
		return nil, status.Error(codes.InvalidArgument, "the request needs whole trace IDs")
	}
	var ids []trace.ID
	for id := range slices.Chunk(req.GetTraceIds(), idSize) {
		ids = append(ids, trace.ID(id))
	}
	holders := []holder{r.store}
	if r.cfg.Follower != nil {
		holders = append(holders, r.cfg.Follower)
	}
	response := new(peerpb.InspectResponse)
	for _, h := range holders {
		held, err := h.Holds(ctx, req.GetTenant(), ids)
		if err != nil {
			return nil, err
		}
		for _, id := range held {
			response.Held = append(response.Held, id[:]...)
		}
	}
	if req.GetListTimes() {
		for _, source := range r.Sources(&query.Request{Tenant: req.GetTenant()}) {
			for _, segment := range source.Segments() {
				if info := segment.Info(); info.Rows > 0 {
					response.Times = append(response.Times, info.Start, info.End)
				}
			}
		}
	}
	loss := r.store.Loss()
	if loss == nil {
		return response, nil
	}
	response.Loss = &peerpb.Loss{From: loss.From.Unix(), To: loss.To.Unix(), Bytes: loss.Bytes}
	if !req.GetAcceptLoss() {
		return response, nil
	}
	r.log.Warn("an operator has accepted a loss", "loss", loss.String())
	return response, r.store.AcceptLoss()
}
