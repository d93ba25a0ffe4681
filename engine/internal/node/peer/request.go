package peer

import (
	"cmp"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// protocolVersion is in every request. Raise it when a node that ignores a new field, or knows an older meaning of one,
// would return a wrong result. Such a node then refuses the request, and the caller treats it as a node that is down.
// Responses have the version of the request.
const protocolVersion = 2

// checkVersion refuses requests of later releases that this one cannot evaluate correctly.
func checkVersion(version uint32) error {
	if version > protocolVersion {
		return status.Errorf(codes.FailedPrecondition,
			"the request needs protocol version %d, this node supports %d: upgrade it to the release of the other nodes",
			version, protocolVersion)
	}
	return nil
}

func encodeJob(job *query.Job) *peerpb.JobRequest {
	return &peerpb.JobRequest{
		Request: encodeRequest(&job.Request, peerpb.Role_ROLE_UNSPECIFIED),
		Recent:  job.Recent, Blocks: job.Blocks, Summaries: job.Summaries, RenewsList: true,
	}
}

// encodeRequest returns the message for a request to a component.
func encodeRequest(q *query.Request, role Role) *peerpb.QueryRequest {
	r := &peerpb.QueryRequest{
		Version: protocolVersion, Role: role, Tenant: q.Tenant, Deletions: q.Deletions,
		ExcludedBlocks: q.ExcludedBlocks, RecentBlocks: q.RecentBlocks, BoundaryBlocks: q.BoundaryBlocks, WholeTraces: q.WholeTraces, Confirm: q.Confirm, View: q.View,
		ViewTime: q.ViewTime, Split: encodeSplit(q.Split), MaxTraceBytes: int64(q.MaxTraceBytes),
		Inputs:    mapValues(q.Inputs, func(ids []string) *peerpb.BlockList { return &peerpb.BlockList{Ids: ids} }),
		OwnBlocks: q.OwnBlocks, Placement: encodePlacement(q.Placement), Late: encodeLateCheck(q.Late),
		MayDecline: q.MayDecline, Open: encodeOpenCheck(q.Open), Locate: joinIDs(q.Locate), Disk: q.Disk,
		ShareIndex: q.TraceShare.Index, ShareOf: q.TraceShare.Of, Margin: int64(q.Margin),
	}
	switch {
	case q.TraceID != nil:
		r.Query = &peerpb.QueryRequest_TraceId{TraceId: joinIDs(q.TraceIDs())}
	case q.Search != nil:
		s := q.Search
		r.Query = &peerpb.QueryRequest_Search{Search: &peerpb.SearchQuery{
			Query: validText(s.Query), Start: s.Start, End: s.End, Limit: int64(s.Limit), SpansPerSet: int64(s.SpansPerSet),
			Tokens: encodeTokens(s.Tokens), Ids: encodeIDs(s.IDs), RecentBlockTokens: encodeTokens(s.RecentBlockTokens), SkipServices: s.SkipServices, SpanKeys: s.SpanKeys,
			Order: string(s.Order), After: encodePosition(s.After), Selection: encodeSelection(s.Selection),
		}}
	case q.Metrics != nil:
		m := q.Metrics
		r.Query = &peerpb.QueryRequest_Metrics{Metrics: &peerpb.MetricsQuery{
			Query: validText(m.Query), Start: m.Start, End: m.End, Step: m.Step, Instant: m.Instant, Exemplars: int64(m.Exemplars), MaxSeries: int64(m.MaxSeries),
			Tokens: encodeTokens(m.Tokens), Ids: encodeIDs(m.IDs), RecentBlockTokens: encodeTokens(m.RecentBlockTokens),
			Tally: m.Tally, Recount: encodeTallies(m.Recount), StopAtLimit: m.StopAtLimit,
		}}
	case q.Tags != nil:
		t := q.Tags
		r.Query = &peerpb.QueryRequest_Tags{Tags: &peerpb.TagsQuery{
			Scope: uint32(t.Scope), Query: validText(t.Query), Start: t.Start, End: t.End, Limit: int64(t.Limit), MaxStale: int64(t.MaxStale), MaxBytes: int64(t.MaxBytes),
			Traces: encodeTagTraces(t.Traces),
		}}
	case q.TagValues != nil:
		v := q.TagValues
		r.Query = &peerpb.QueryRequest_TagValues{TagValues: &peerpb.TagValuesQuery{
			Tag: validText(v.Tag), Query: validText(v.Query), Start: v.Start, End: v.End, Limit: int64(v.Limit), MaxStale: int64(v.MaxStale), MaxBytes: int64(v.MaxBytes),
			Traces: encodeTagTraces(v.Traces),
		}}
	}
	return r
}

// mapValues converts the values of a map. It returns nil for an empty one.
func mapValues[From, To any](in map[string]From, convert func(From) To) (out map[string]To) {
	if len(in) > 0 {
		out = make(map[string]To, len(in))
	}
	for key, value := range in {
		out[key] = convert(value)
	}
	return out
}

// decodeRequest is the inverse of encodeRequest. It refuses requests that this node would not evaluate correctly.
func decodeRequest(r *peerpb.QueryRequest) (*query.Request, error) {
	if err := checkVersion(r.GetVersion()); err != nil {
		return nil, err
	}
	q := &query.Request{
		Tenant: r.GetTenant(), ExcludedBlocks: r.GetExcludedBlocks(), RecentBlocks: r.GetRecentBlocks(),
		BoundaryBlocks: r.GetBoundaryBlocks(), WholeTraces: r.GetWholeTraces(), Confirm: r.GetConfirm(), View: r.GetView(),
		ViewTime: r.GetViewTime(), Deletions: r.GetDeletions(),
		MaxTraceBytes: int(r.GetMaxTraceBytes()), Inputs: mapValues(r.GetInputs(), (*peerpb.BlockList).GetIds),
		OwnBlocks: r.GetOwnBlocks(), Placement: decodePlacement(r.GetPlacement()), Late: decodeLateCheck(r.GetLate()),
		MayDecline: r.GetMayDecline(), Disk: r.GetDisk(), Margin: time.Duration(r.GetMargin()),
		TraceShare: trace.Share{Index: r.GetShareIndex(), Of: r.GetShareOf()},
	}
	var err error
	q.Locate, err = cutIDs(r.GetLocate())
	if err == nil {
		q.Open, err = decodeOpenCheck(r.GetOpen())
	}
	if err != nil {
		return nil, err
	}
	q.Split, err = decodeSplit(r.GetSplit())
	if err != nil {
		return nil, err
	}
	switch x := r.GetQuery().(type) {
	case *peerpb.QueryRequest_TraceId:
		ids, err := cutIDs(x.TraceId)
		if err != nil || len(ids) == 0 {
			return nil, status.Errorf(codes.InvalidArgument, "trace id of %d bytes", len(x.TraceId))
		}
		q.TraceID = &ids[0]
		if len(ids) > 1 {
			q.MoreTraces = ids[1:]
		}
	case *peerpb.QueryRequest_Search:
		q.Search, err = decodeSearch(x.Search, q.Tenant)
	case *peerpb.QueryRequest_Metrics:
		q.Metrics, err = decodeMetrics(x.Metrics, q.Tenant)
	case *peerpb.QueryRequest_Tags:
		t := x.Tags
		q.Tags = &tags.Request{
			Scope: columnar.Scope(t.GetScope()), Query: t.GetQuery(), Start: t.GetStart(), End: t.GetEnd(),
			Limit: int(t.GetLimit()), MaxStale: int(t.GetMaxStale()), MaxBytes: int(t.GetMaxBytes()),
		}
		q.Tags.Traces, err = decodeTagTraces(t.GetTraces(), q.Tenant)
	case *peerpb.QueryRequest_TagValues:
		v := x.TagValues
		q.TagValues = &tags.ValuesRequest{
			Tag: v.GetTag(), Query: v.GetQuery(), Start: v.GetStart(), End: v.GetEnd(),
			Limit: int(v.GetLimit()), MaxStale: int(v.GetMaxStale()), MaxBytes: int(v.GetMaxBytes()),
		}
		q.TagValues.Traces, err = decodeTagTraces(v.GetTraces(), q.Tenant)
	default:
		err = status.Error(codes.InvalidArgument, "the request has no query")
	}
	return q, err
}

func decodeSearch(s *peerpb.SearchQuery, tenantID string) (*search.Request, error) {
	out := &search.Request{
		Query: s.GetQuery(), Start: s.GetStart(), End: s.GetEnd(), Limit: int(s.GetLimit()), SpansPerSet: int(s.GetSpansPerSet()),
		Tenant: tenantID, SkipServices: s.GetSkipServices(), SpanKeys: s.GetSpanKeys(), Order: search.Order(s.GetOrder()),
		Selection: decodeSelection(s.GetSelection()),
	}
	var err error
	if out.After, err = decodePosition(s.GetAfter()); err != nil {
		return nil, err
	}
	if out.Tokens, err = decodeTokens(s.GetTokens()); err != nil {
		return nil, err
	}
	if out.RecentBlockTokens, err = decodeTokens(s.GetRecentBlockTokens()); err != nil {
		return nil, err
	}
	out.IDs, err = decodeIDs(s.GetIds())
	return out, err
}

func decodeMetrics(m *peerpb.MetricsQuery, tenantID string) (*metrics.Request, error) {
	out := &metrics.Request{
		Query: m.GetQuery(), Start: m.GetStart(), End: m.GetEnd(), Step: m.GetStep(), Instant: m.GetInstant(), Exemplars: int(m.GetExemplars()),
		MaxSeries: int(m.GetMaxSeries()), Tenant: tenantID, Tally: m.GetTally(), Recount: decodeTallies(m.GetRecount()),
		StopAtLimit: m.GetStopAtLimit(),
	}
	var err error
	if out.Tokens, err = decodeTokens(m.GetTokens()); err != nil {
		return nil, err
	}
	if out.RecentBlockTokens, err = decodeTokens(m.GetRecentBlockTokens()); err != nil {
		return nil, err
	}
	out.IDs, err = decodeIDs(m.GetIds())
	return out, err
}

func encodeTagTraces(t *tags.Traces) *peerpb.TagTraces {
	if t == nil {
		return nil
	}
	return &peerpb.TagTraces{
		Tokens: encodeTokens(t.Tokens), RecentBlockTokens: encodeTokens(t.RecentBlockTokens), Ids: encodeIDs(t.IDs),
	}
}

func decodeTagTraces(t *peerpb.TagTraces, tenantID string) (*tags.Traces, error) {
	if t == nil {
		return nil, nil
	}
	tokens, ofTokens := decodeTokens(t.GetTokens())
	recent, ofRecent := decodeTokens(t.GetRecentBlockTokens())
	ids, ofIDs := decodeIDs(t.GetIds())
	out := &tags.Traces{Tenant: tenantID, Tokens: tokens, RecentBlockTokens: recent, IDs: ids}
	return out, cmp.Or(ofTokens, ofRecent, ofIDs)
}

func encodePosition(p *search.Position) *peerpb.Position {
	if p == nil {
		return nil
	}
	return &peerpb.Position{Key: p.Key, TraceId: p.ID[:]}
}

func decodePosition(p *peerpb.Position) (*search.Position, error) {
	if p == nil {
		return nil, nil
	}
	if len(p.GetTraceId()) != len(trace.ID{}) {
		return nil, status.Error(codes.InvalidArgument, "position of a search: an id must have 16 bytes")
	}
	return &search.Position{Key: p.GetKey(), ID: trace.ID(p.GetTraceId())}, nil
}

// validText replaces what a protobuf string cannot hold.
func validText(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// encodeTokens keeps the difference between nil, all tokens, and an empty list, none.
func encodeTokens(list []ring.TokenRange) *peerpb.TokenRanges {
	if list == nil {
		return nil
	}
	out := &peerpb.TokenRanges{First: make([]uint32, len(list)), Last: make([]uint32, len(list))}
	for i, r := range list {
		out.First[i], out.Last[i] = r.First, r.Last
	}
	return out
}

func decodeTokens(r *peerpb.TokenRanges) ([]ring.TokenRange, error) {
	if r == nil {
		return nil, nil
	}
	if len(r.GetFirst()) != len(r.GetLast()) {
		return nil, status.Error(codes.InvalidArgument, "token range without an end")
	}
	out := make([]ring.TokenRange, len(r.GetFirst()))
	for i, first := range r.GetFirst() {
		out[i] = ring.TokenRange{First: first, Last: r.GetLast()[i]}
	}
	return out, nil
}

func encodeIDs(list []dedup.IDRange) *peerpb.IDRanges {
	if list == nil {
		return nil
	}
	out := &peerpb.IDRanges{}
	for _, r := range list {
		out.First, out.Last = append(out.First, r.First[:]), append(out.Last, r.Last[:])
	}
	return out
}

func decodeIDs(r *peerpb.IDRanges) ([]dedup.IDRange, error) {
	if r == nil {
		return nil, nil
	}
	if len(r.GetFirst()) != len(r.GetLast()) {
		return nil, status.Error(codes.InvalidArgument, "range of trace ids without an end")
	}
	out := make([]dedup.IDRange, len(r.GetFirst()))
	for i, first := range r.GetFirst() {
		last := r.GetLast()[i]
		if len(first) != len(trace.ID{}) || len(last) != len(trace.ID{}) {
			return nil, status.Error(codes.InvalidArgument, "range of trace ids: an id must have 16 bytes")
		}
		out[i] = dedup.IDRange{First: trace.ID(first), Last: trace.ID(last)}
	}
	return out, nil
}
