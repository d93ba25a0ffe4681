package replica

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Digest implements peer.Replica.
func (r *Reconciler) Digest(_ context.Context, req *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	reply := new(peerpb.DigestResponse)
	now := r.lock()
	since := r.core.describe(req, reply, now)
	placed := r.core.placed
	r.mu.Unlock()
	reply.Complete = r.store.CompleteSince().UnixNano()
	reply.Disk = r.disk.Load()
	r.digests.reply(&placed, req.GetReplica(), since, reply, r.store.Tenants)
	if since == 0 {
		reply.From = reply.GetNow()
	}
	if req.GetBlocksOf() != "" && since != 0 && since >= reply.GetFrom() {
		stored := r.digests.storedSince(req.GetBlocksOf(), since)
		reply.Blocks = r.store.ComparedBlocks(req.GetBlocksOf(), stored, time.Unix(0, reply.GetNow()))
	}
	return reply, nil
}

// Keys implements peer.Replica.
func (r *Reconciler) Keys(ctx context.Context, req *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	since := r.digests.storedSince(req.GetTenant(), req.GetSince())
	if parts := uint64(r.store.SpansSince(req.GetTenant(), since))/keysPerReply + 1; parts > req.GetParts() {
		return &peerpb.KeysResponse{Parts: parts}, nil
	}
	if req.GetParts() == 0 || len(req.GetTokens())%2 != 0 {
		return nil, status.Error(codes.InvalidArgument, "the request needs parts and whole ranges of tokens")
	}
	tokens := make([]ring.TokenRange, len(req.GetTokens())/2)
	for i := range tokens {
		tokens[i] = ring.TokenRange{First: req.GetTokens()[2*i], Last: req.GetTokens()[2*i+1]}
	}
	wanted := func(id trace.ID) bool { return tokenset.Has(tokens, trace.Token(req.GetTenant(), id)) }
	keys, err := r.store.SpanKeys(ctx, req.GetTenant(), since, wanted, req.GetPart(), req.GetParts())
	reply := &peerpb.KeysResponse{Keys: keys}
	if len(keys) > 0 {
		reply.Times = new(peerpb.Times)
		reply.Times.Start, reply.Times.End = r.store.StartTimes(req.GetTenant(), since)
	}
	return reply, err
}

// Spans implements peer.Replica.
func (r *Reconciler) Spans(ctx context.Context, req *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	if len(req.GetKeys()) > keysPerFetch {
		return nil, status.Errorf(codes.InvalidArgument, "%d keys in one request; the maximum is %d", len(req.GetKeys()), keysPerFetch)
	}
	since := r.digests.storedSince(req.GetTenant(), req.GetSince())
	otlp, err := r.store.SpansWithKeys(ctx, req.GetTenant(), since, setOf(req.GetKeys()), bytesPerFetch)
	return &peerpb.SpansResponse{Otlp: otlp}, err
}

// PeerStatus describes another replica as this one sees it.
type PeerStatus struct {
	ID     string
	State  string        // equal, copying or unreachable
	Synced time.Duration // since this replica had everything that the other one has
}

// Status lists the other healthy replicas.
func (r *Reconciler) Status() []PeerStatus {
	var out []PeerStatus
	now := r.lock()
	defer r.mu.Unlock()
	for _, to := range r.connect(now) {
		l := to.link
		p := PeerStatus{ID: l.id, State: "equal", Synced: now.Sub(l.compared.at.time())}
		switch {
		case to.failed.Load():
			p.State = "unreachable"
		case to.exchanging.many.Load(), to.backfilling.isLong(now), l.lacking, p.Synced > 4*quietPeriod:
			p.State = "copying"
		}
		out = append(out, p)
	}
	return out
}

// peersAhead counts the replicas that may have spans which are missing here.
func (r *Reconciler) peersAhead() float64 {
	n := 0
	for _, p := range r.Status() {
		if p.State != "equal" {
			n++
		}
	}
	return float64(n)
}
