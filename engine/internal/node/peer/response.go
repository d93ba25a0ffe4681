package peer

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/engine/internal/support/querycost"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// encodeResponse returns the message for a response. Memory for its copy of the result is taken from mem.
func encodeResponse(r *query.Response, mem *budget.Budget) (*peerpb.QueryResponse, error) {
	if err := mem.Take(r.Size()); err != nil {
		return nil, StatusOf(err)
	}
	out := &peerpb.QueryResponse{Incomplete: validText(r.Incomplete.Text), IncompleteCode: uint32(r.Incomplete.Code)}
	out.Missing, out.Gaps = encodeGaps(r.Missing)
	out.Split, out.Holds, out.OwnBlocks = encodeSplitReport(r.Split), r.Holds, r.OwnBlocks
	out.Heard = r.Heard
	out.Declined, out.MaxListAge = encodeTokens(r.Declined), int64(r.MaxListAge)
	encodeTraceLists(out, r)
	for _, t := range r.Late {
		out.Late = append(out.Late, encodeTimes(t))
	}
	var m proto.Message
	switch {
	case r.Search != nil:
		m = encodeSearchResult(r.Search)
	case r.Metrics != nil:
		m = encodeMetricsResult(r.Metrics)
	case r.Tags != nil:
		m = encodeTagsResult(r.Tags)
	case r.TagValues != nil:
		m = encodeTagValuesResult(r.TagValues)
	default:
		out.Result = r.Trace
		return out, nil
	}
	var err error
	out.Result, err = proto.Marshal(m)
	return out, err
}

// decodeResponse returns the response to q. Its memory is taken from the budget of ctx before it is decoded.
func decodeResponse(ctx context.Context, q *query.Request, r *peerpb.QueryResponse) (*query.Response, error) {
	querycost.From(ctx).Add(querycost.Cost{Requests: r.GetStorageRequests(), Bytes: r.GetStorageBytes(), Latency: time.Duration(r.GetStorageLatency())})
	mem := budget.FromContext(ctx).Part()
	encoded := int64(len(r.GetResult()))
	if err := mem.Take(encoded); err != nil {
		return nil, StatusOf(err)
	}
	out, err := decodeResult(q, r.GetResult())
	if err != nil {
		return nil, status.Errorf(codes.Internal, "malformed response: %v", err)
	}
	out.Missing = decodeGaps(r.GetMissing(), r.GetGaps())
	out.Incomplete = gap.Gap{Code: gap.Code(r.GetIncompleteCode()), Text: r.GetIncomplete()}
	out.Holds, out.OwnBlocks, out.Heard = r.GetHolds(), r.GetOwnBlocks(), r.GetHeard()
	out.MaxListAge = time.Duration(r.GetMaxListAge())
	for _, t := range r.GetLate() {
		out.Late = append(out.Late, decodeTimes(t))
	}
	out.Split, err = decodeSplitReport(r.GetSplit())
	if err != nil {
		return nil, err
	}
	if err := decodeTraceLists(out, r); err != nil {
		return nil, status.Errorf(codes.Internal, "malformed response: %v", err)
	}
	out.Declined, err = decodeTokens(r.GetDeclined())
	if err != nil {
		return nil, err
	}
	if err := mem.Set(max(encoded, out.Size())); err != nil {
		return nil, StatusOf(err)
	}
	return out, nil
}

func decodeResult(q *query.Request, b []byte) (out *query.Response, err error) {
	out = &query.Response{}
	switch {
	case q.Search != nil:
		var m peerpb.SearchResult
		if err = proto.Unmarshal(b, &m); err == nil {
			out.Search, err = decodeSearchResult(&m)
		}
	case q.Metrics != nil:
		var m peerpb.MetricsResult
		if err = proto.Unmarshal(b, &m); err == nil {
			out.Metrics, err = decodeMetricsResult(&m)
		}
	case q.Tags != nil:
		var m peerpb.TagsResult
		if err = proto.Unmarshal(b, &m); err == nil {
			out.Tags, err = decodeTagsResult(&m)
		}
	case q.TagValues != nil:
		var m peerpb.TagValuesResult
		if err = proto.Unmarshal(b, &m); err == nil {
			out.TagValues, err = decodeTagValuesResult(&m)
		}
	default:
		out.Trace = b
	}
	return out, err
}

// list returns n zero values, and nil for none, as results have it.
func list[T any](n int) []T {
	if n == 0 {
		return nil
	}
	return make([]T, n)
}

func encodeStats(s *eval.Stats) *peerpb.Stats {
	return &peerpb.Stats{Traces: s.Traces, Spans: s.Spans, Bytes: s.Bytes, Reads: s.Reads, Segments: s.Segments, Skipped: s.Skipped}
}

func decodeStats(s *peerpb.Stats) eval.Stats {
	return eval.Stats{Traces: s.GetTraces(), Spans: s.GetSpans(), Bytes: s.GetBytes(), Reads: s.GetReads(), Segments: s.GetSegments(), Skipped: s.GetSkipped()}
}

func encodeAttributes(attrs []eval.Attribute) []*peerpb.Attribute {
	if len(attrs) == 0 {
		return nil
	}
	all, out := make([]peerpb.Attribute, len(attrs)), make([]*peerpb.Attribute, len(attrs))
	for i := range attrs {
		v := &attrs[i].Value
		out[i] = &all[i]
		out[i].Key, out[i].Kind, out[i].Number, out[i].Bytes = []byte(attrs[i].Key), uint32(v.Kind), v.Int, v.Bytes
	}
	return out
}

func decodeAttributes(attrs []*peerpb.Attribute, keys names) []eval.Attribute {
	out := list[eval.Attribute](len(attrs))
	for i, a := range attrs {
		out[i] = eval.Attribute{Key: keys.of(a.GetKey()), Value: trace.Value{Kind: trace.ValueKind(a.GetKind()), Int: a.GetNumber(), Bytes: a.GetBytes()}}
	}
	return out
}

// names shares one string between equal names, as long as they are few.
type names map[string]string

const maxNames = 1 << 12

func (n names) of(b []byte) string {
	if s, ok := n[string(b)]; ok {
		return s
	}
	s := string(b)
	if len(n) < maxNames {
		n[s] = s
	}
	return s
}

func encodeSearchResult(r *search.Result) *peerpb.SearchResult {
	out := &peerpb.SearchResult{Stats: encodeStats(&r.Stats), Traces: make([]*peerpb.TraceResult, len(r.Traces))}
	out.Partial, out.Gaps = encodeGaps(r.Partial)
	for i := range r.Traces {
		t := &r.Traces[i]
		m := &peerpb.TraceResult{
			Id: t.ID[:], HasRoot: t.HasRoot, RootService: []byte(t.RootService), RootName: []byte(t.RootName), Start: t.Start, End: t.End,
			Unsure: t.Unsure, Part: encodePart(t.Part),
			Sets: make([]*peerpb.SpanSet, len(t.Sets)), Services: make([]*peerpb.ServiceStats, len(t.Services)),
		}
		for k := range t.Sets {
			m.Sets[k] = encodeSpanSet(&t.Sets[k])
		}
		for k, s := range t.Services {
			m.Services[k] = &peerpb.ServiceStats{Name: []byte(s.Name), Spans: int64(s.Spans), Errors: int64(s.Errors), Keys: s.Keys, Contents: s.Contents}
		}
		out.Traces[i] = m
	}
	return out
}

func encodeSpanSet(s *search.SpanSet) *peerpb.SpanSet {
	out := &peerpb.SpanSet{Matched: int64(s.Matched), Keys: s.Keys, Contents: s.Contents, Attributes: encodeAttributes(s.Attrs), Spans: make([]*peerpb.SpanResult, len(s.Spans))}
	for i := range s.Spans {
		sp := &s.Spans[i]
		out.Spans[i] = &peerpb.SpanResult{Id: binary.BigEndian.Uint64(sp.ID[:]), Name: []byte(sp.Name), Start: sp.Start, Duration: sp.Duration, Attributes: encodeAttributes(sp.Attrs)}
	}
	return out
}

func decodeSearchResult(m *peerpb.SearchResult) (*search.Result, error) {
	out := &search.Result{Stats: decodeStats(m.GetStats()), Traces: list[search.Trace](len(m.GetTraces()))}
	out.Partial = decodeGaps(m.GetPartial(), m.GetGaps())
	all := names{}
	for i, t := range m.GetTraces() {
		if len(t.GetId()) != len(trace.ID{}) {
			return nil, fmt.Errorf("trace id of %d bytes", len(t.GetId()))
		}
		r := &out.Traces[i]
		*r = search.Trace{
			ID: trace.ID(t.GetId()), HasRoot: t.GetHasRoot(), RootService: all.of(t.GetRootService()), RootName: all.of(t.GetRootName()),
			Unsure: t.GetUnsure(), Part: decodePart(t.GetPart()),
			Start: t.GetStart(), End: t.GetEnd(), Sets: list[search.SpanSet](len(t.GetSets())), Services: list[search.ServiceStats](len(t.GetServices())),
		}
		for k, s := range t.GetSets() {
			r.Sets[k] = decodeSpanSet(s, all)
		}
		for k, s := range t.GetServices() {
			r.Services[k] = search.ServiceStats{Name: all.of(s.GetName()), Spans: int(s.GetSpans()), Errors: int(s.GetErrors()), Keys: s.GetKeys(), Contents: s.GetContents()}
		}
	}
	return out, nil
}

func decodeSpanSet(s *peerpb.SpanSet, all names) search.SpanSet {
	out := search.SpanSet{Matched: int(s.GetMatched()), Keys: s.GetKeys(), Contents: s.GetContents(), Attrs: decodeAttributes(s.GetAttributes(), all), Spans: list[search.Span](len(s.GetSpans()))}
	for i, sp := range s.GetSpans() {
		binary.BigEndian.PutUint64(out.Spans[i].ID[:], sp.GetId())
		out.Spans[i] = search.Span{ID: out.Spans[i].ID, Name: all.of(sp.GetName()), Start: sp.GetStart(), Duration: sp.GetDuration(), Attrs: decodeAttributes(sp.GetAttributes(), all)}
	}
	return out
}

func encodeTagsResult(r *tags.Result) *peerpb.TagsResult {
	out := &peerpb.TagsResult{Cut: r.Cut, Limit: int64(r.Limit), MaxBytes: int64(r.MaxBytes), Stats: encodeStats(&r.Stats)}
	out.Partial, out.Gaps = encodeGaps(r.Partial)
	for _, s := range r.Scopes {
		keys := make([][]byte, len(s.Tags))
		for i, t := range s.Tags {
			keys[i] = []byte(t)
		}
		out.Scopes = append(out.Scopes, &peerpb.ScopeTags{Scope: uint32(s.Scope), Tags: keys})
	}
	return out
}

func decodeTagsResult(m *peerpb.TagsResult) (*tags.Result, error) {
	out := &tags.Result{Cut: m.GetCut(), Limit: int(max(0, m.GetLimit())), MaxBytes: int(max(0, m.GetMaxBytes())),
		Stats: decodeStats(m.GetStats())}
	out.Partial = decodeGaps(m.GetPartial(), m.GetGaps())
	for _, s := range m.GetScopes() {
		scope := columnar.Scope(s.GetScope())
		if s.GetScope() > 255 || !scope.Valid() {
			return nil, fmt.Errorf("scope %d", s.GetScope())
		}
		keys := make([]string, len(s.GetTags()))
		for i, t := range s.GetTags() {
			keys[i] = string(t)
		}
		out.Scopes = append(out.Scopes, tags.ScopeTags{Scope: scope, Tags: keys})
	}
	return out, nil
}

func encodeTagValuesResult(r *tags.ValuesResult) *peerpb.TagValuesResult {
	out := &peerpb.TagValuesResult{
		Cut: r.Cut, Limit: int64(r.Limit), MaxBytes: int64(r.MaxBytes), Stats: encodeStats(&r.Stats),
		Values: make([]*peerpb.TagValue, len(r.Values)),
	}
	out.Partial, out.Gaps = encodeGaps(r.Partial)
	for i := range r.Values {
		out.Values[i] = encodeTagValue(&r.Values[i])
	}
	if r.Next != nil {
		out.Next = encodeTagValue(r.Next)
	}
	return out
}

func encodeTagValue(v *tags.Value) *peerpb.TagValue {
	return &peerpb.TagValue{Type: uint32(v.Type), Text: []byte(v.Str), Number: v.Num}
}

func decodeTagValuesResult(m *peerpb.TagValuesResult) (*tags.ValuesResult, error) {
	out := &tags.ValuesResult{
		Cut: m.GetCut(), Limit: int(max(0, m.GetLimit())), MaxBytes: int(max(0, m.GetMaxBytes())),
		Stats:  decodeStats(m.GetStats()),
		Values: list[tags.Value](len(m.GetValues())),
	}
	out.Partial = decodeGaps(m.GetPartial(), m.GetGaps())
	var err error
	for i, v := range m.GetValues() {
		if out.Values[i], err = decodeTagValue(v); err != nil {
			return nil, err
		}
	}
	if m.GetNext() != nil {
		next, err := decodeTagValue(m.GetNext())
		if err != nil {
			return nil, err
		}
		out.Next = &next
	}
	return out, nil
}

func decodeTagValue(v *peerpb.TagValue) (tags.Value, error) {
	if v.GetType() > uint32(tags.Keyword) {
		return tags.Value{}, fmt.Errorf("tag value of type %d", v.GetType())
	}
	return tags.Value{Type: tags.Type(v.GetType()), Str: string(v.GetText()), Num: v.GetNumber()}, nil
}
