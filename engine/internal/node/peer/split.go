package peer

import (
	"cmp"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func encodeSplit(s *query.Split) *peerpb.Split {
	if s == nil {
		return nil
	}
	return &peerpb.Split{Step: uint32(s.Step), Share: encodeTokens(s.Share), Hosted: joinIDs(s.Hosted),
		Ceded: joinIDs(s.Ceded), Parts: s.Parts}
}

func decodeSplit(s *peerpb.Split) (*query.Split, error) {
	if s == nil {
		return nil, nil
	}
	if s.GetStep() > uint32(query.EvaluateHosted) {
		return nil, status.Errorf(codes.InvalidArgument, "unknown step %d for split traces", s.GetStep())
	}
	share, shareErr := decodeTokens(s.GetShare())
	hosted, hostedErr := cutIDs(s.GetHosted())
	ceded, cededErr := cutIDs(s.GetCeded())
	return &query.Split{Step: query.SplitStep(s.GetStep()), Share: share, Hosted: hosted, Ceded: ceded,
		Parts: s.GetParts()}, cmp.Or(shareErr, hostedErr, cededErr)
}

func encodeSplitReport(r *query.SplitReport) *peerpb.SplitReport {
	if r == nil {
		return nil
	}
	out := &peerpb.SplitReport{Strays: joinIDs(r.Strays)}
	for _, p := range r.Parts {
		out.PartIds, out.Parts = append(out.PartIds, p.ID[:]...), append(out.Parts, p.OTLP)
	}
	return out
}

func decodeSplitReport(r *peerpb.SplitReport) (*query.SplitReport, error) {
	if r == nil {
		return nil, nil
	}
	strays, straysErr := cutIDs(r.GetStrays())
	ids, idsErr := cutIDs(r.GetPartIds())
	if straysErr != nil || idsErr != nil || len(ids) != len(r.GetParts()) {
		return nil, status.Error(codes.Internal, "malformed response: invalid list of split traces")
	}
	out := &query.SplitReport{Strays: strays}
	for i, id := range ids {
		out.Parts = append(out.Parts, query.TracePart{ID: id, OTLP: r.GetParts()[i]})
	}
	return out, nil
}

func joinIDs(ids []trace.ID) (joined []byte) {
	joined = slices.Grow(joined, len(ids)*len(trace.ID{}))
	for _, id := range ids {
		joined = append(joined, id[:]...)
	}
	return joined
}

func cutIDs(joined []byte) (ids []trace.ID, _ error) {
	if len(joined)%len(trace.ID{}) != 0 {
		return nil, status.Errorf(codes.InvalidArgument, "list of trace ids with %d bytes", len(joined))
	}
	ids = slices.Grow(ids, len(joined)/len(trace.ID{}))
	for id := range slices.Chunk(joined, len(trace.ID{})) {
		ids = append(ids, trace.ID(id))
	}
	return ids, nil
}
