package frontend

import (
	"cmp"
	"context"
	"hash/maphash"
	"net/http"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	_ "google.golang.org/grpc/encoding/gzip" // clients may compress
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
)

// RegisterStreaming registers tempopb.StreamingQuerier, which Grafana uses on the gRPC port or on the HTTP port.
func (f *Frontend) RegisterStreaming(r grpc.ServiceRegistrar) {
	tempopb.RegisterStreamingQuerierServer(r, streamingQuerier{f: f})
}

type streamingQuerier struct {
	tempopb.UnimplementedStreamingQuerierServer
	f *Frontend
}

// maxPacket bounds the size of a message. Larger results are divided.
const maxPacket = 1 << 20

// stream runs a request and converts its error to a gRPC status.
func (q streamingQuerier) stream(ctx context.Context, op string, handle func(*session) error) error {
	header := func(name string) string {
		if values := metadata.ValueFromIncomingContext(ctx, strings.ToLower(name)); len(values) > 0 {
			return values[0]
		}
		return ""
	}
	from := client{header: header}
	if p, ok := peer.FromContext(ctx); ok && p.Addr != nil {
		from.addr = p.Addr.String()
	}
	err := q.f.serve(ctx, op, header("x-scope-orgid"), from, func(s *session) error {
		if err := s.choosePartial(header(partialHeader)); err != nil {
			return err
		}
		return handle(s)
	})
	if err == nil {
		return nil
	}
	code := codeOf(err)
	switch code {
	case codes.Aborted: // 429 over HTTP
		code = codes.ResourceExhausted
	case codes.Unknown:
		code = codes.Internal
	}
	if httpStatus(err) >= 500 {
		q.f.log.Error("query failed", "err", err)
	}
	refusal := status.New(code, message(err))
	if httpStatus(err) == http.StatusTooManyRequests {
		if hinted, err := refusal.WithDetails(&errdetails.RetryInfo{RetryDelay: durationpb.New(retryAfter)}); err == nil {
			refusal = hinted
		}
	}
	return refusal.Err()
}

// secondsRange converts the time range of a request. A bound of 0 is open.
func secondsRange(start, end uint32) (timeRange, error) {
	w := timeRange{int64(start) * int64(time.Second), int64(end) * int64(time.Second)}
	if end != 0 && end < start {
		return w, badRequest("end (%d) must be after start (%d)", end, start)
	}
	return w, nil
}

// Search implements tempopb.StreamingQuerierServer.
func (q streamingQuerier) Search(r *tempopb.SearchRequest, stream grpc.ServerStreamingServer[tempopb.SearchResponse]) error {
	return q.stream(stream.Context(), "search", func(s *session) error {
		w, err := secondsRange(r.GetStart(), r.GetEnd())
		if err != nil {
			return err
		}
		req := search.Request{Limit: int(r.GetLimit()), SpansPerSet: int(r.GetSpansPerSpanSet())}
		var tags []tag
		for key, value := range r.GetTags() {
			tags = append(tags, tag{key, value})
		}
		req.Query, err = combineSearch(r.GetQuery(), tags,
			time.Duration(r.GetMinDurationMs())*time.Millisecond, time.Duration(r.GetMaxDurationMs())*time.Millisecond)
		if err != nil {
			return err
		}
		if req.Limit == 0 {
			req.Limit = q.f.cfg.DefaultLimit
		}
		if req.SpansPerSet == 0 {
			req.SpansPerSet = q.f.cfg.Results.DefaultSpansPerSet
		}
		if req.Limit > q.f.cfg.MaxLimit || req.SpansPerSet > q.f.cfg.Results.MaxSpansPerSet {
			return badRequest("limit %d, spans per span set %d: at most %d and %d", req.Limit, req.SpansPerSet, q.f.cfg.MaxLimit, q.f.cfg.Results.MaxSpansPerSet)
		}
		sent := sentTraces{}
		send := func(found *result) error { return sent.send(stream, found, s.limits.padTraceIDs) }
		s.onPartial = send
		found, err := s.search(req, w)
		if err != nil {
			return err
		}
		s.countPartial(found.missing())
		return send(found)
	})
}

// sentTraces remembers the traces of a stream by the hash of their message, so that each one is sent again only when
// more is known about it.
type sentTraces map[uint64]struct{}

var traceHash = maphash.MakeSeed()

// send sends the new traces of a result, and always its metrics.
func (sent sentTraces) send(stream grpc.ServerStreamingServer[tempopb.SearchResponse], found *result, padID bool) error {
	response := &tempopb.SearchResponse{Metrics: found.searchMetrics(&found.Search.Stats)}
	size := 0
	for i := range found.Search.Traces {
		t := traceMessage(&found.Search.Traces[i], padID)
		if err := fitIntoMessage(t); err != nil {
			return err
		}
		raw, err := proto.MarshalOptions{Deterministic: true}.Marshal(t)
		if err != nil {
			return err
		}
		key := maphash.Bytes(traceHash, raw)
		if _, done := sent[key]; done {
			continue
		}
		sent[key] = struct{}{}
		if size += len(raw); size > maxPacket && len(response.Traces) > 0 {
			if err := stream.Send(response); err != nil {
				return err
			}
			response.Traces = nil
			size = len(raw)
		}
		response.Traces = append(response.Traces, t)
	}
	return stream.Send(response)
}

// fitIntoMessage shows fewer spans of each spanset until a client accepts the trace. The field matched still counts
// them all. A trace cannot be divided, because Grafana keeps only the first message about it.
func fitIntoMessage(t *tempopb.TraceSearchMetadata) error {
	const room = maxMessage - 4<<10 // for the metrics of the response
	for size := proto.Size(t); size > room; size = proto.Size(t) {
		most := 0
		for _, set := range t.SpanSets {
			most = max(most, len(set.Spans))
		}
		if most == 0 {
			return badRequest("trace %s has %d spansets in %.1f MiB, but a streamed trace must fit into %d MiB; "+
				"group by fewer or shorter attributes, or search without streaming",
				t.TraceID, len(t.SpanSets), float64(size)/(1<<20), maxMessage>>20)
		}
		for _, set := range t.SpanSets {
			set.Spans = set.Spans[:min(len(set.Spans), most/2)]
		}
	}
	return nil
}

// inPackets calls send with parts of a list that have about maxPacket bytes at most, and once for an empty list.
func inPackets[T any](list []T, sizeOf func(T) int, send func([]T) error) error {
	const framing = 16
	first := 0
	size := 0
	for i, item := range list {
		size += framing + sizeOf(item)
		if size > maxPacket && i > first {
			if err := send(list[first:i]); err != nil {
				return err
			}
			first = i
			size = framing + sizeOf(item)
		}
	}
	return send(list[first:])
}

func textSize(s string) int { return len(s) }

// SearchTags implements tempopb.StreamingQuerierServer.
func (q streamingQuerier) SearchTags(r *tempopb.SearchTagsRequest, stream grpc.ServerStreamingServer[tempopb.SearchTagsResponse]) error {
	sent := newStrings{}
	return q.tags(stream.Context(), r, func(found *result) error {
		return inPackets(sent.filter(tagNames(found.Tags, r.GetScope())), textSize, func(names []string) error {
			return stream.Send(&tempopb.SearchTagsResponse{TagNames: names, Metrics: found.metadataMetrics(&found.Tags.Stats)})
		})
	})
}

// SearchTagsV2 implements tempopb.StreamingQuerierServer.
func (q streamingQuerier) SearchTagsV2(r *tempopb.SearchTagsRequest, stream grpc.ServerStreamingServer[tempopb.SearchTagsV2Response]) error {
	sent := map[columnar.Scope]newStrings{}
	return q.tags(stream.Context(), r, func(found *result) error {
		type scopedTag struct{ scope, name string }
		var all []scopedTag
		for _, t := range found.Tags.Scopes {
			if sent[t.Scope] == nil {
				sent[t.Scope] = newStrings{}
			}
			for _, name := range sent[t.Scope].filter(t.Tags) {
				all = append(all, scopedTag{t.Scope.String(), name})
			}
		}
		return inPackets(all, func(t scopedTag) int { return len(t.name) }, func(some []scopedTag) error {
			response := &tempopb.SearchTagsV2Response{Metrics: found.metadataMetrics(&found.Tags.Stats)}
			var scope *tempopb.SearchTagsV2Scope
			for _, t := range some {
				if scope.GetName() != t.scope {
					scope = &tempopb.SearchTagsV2Scope{Name: t.scope}
					response.Scopes = append(response.Scopes, scope)
				}
				scope.Tags = append(scope.Tags, t.name)
			}
			return stream.Send(response)
		})
	})
}

func (q streamingQuerier) tags(ctx context.Context, r *tempopb.SearchTagsRequest, send func(*result) error) error {
	return q.stream(ctx, "metadata", func(s *session) error {
		w, err := secondsRange(r.GetStart(), r.GetEnd())
		if err != nil {
			return err
		}
		scope, err := parseScope(r.GetScope())
		if err != nil {
			return err
		}
		s.onPartial = send
		found, err := s.tags(tags.Request{Scope: scope, Query: r.GetQuery(), Limit: int(r.GetMaxTagsPerScope()), MaxStale: int(r.GetStaleValuesThreshold())}, w)
		if err != nil {
			return err
		}
		s.countPartial(found.missing())
		return send(found)
	})
}

// SearchTagValues implements tempopb.StreamingQuerierServer.
func (q streamingQuerier) SearchTagValues(r *tempopb.SearchTagValuesRequest, stream grpc.ServerStreamingServer[tempopb.SearchTagValuesResponse]) error {
	sent := newStrings{}
	return q.tagValues(stream.Context(), r, unscopedTag(r.GetTagName()), func(found *result) error {
		progress := found.metadataMetrics(&found.TagValues.Stats)
		return inPackets(sent.filter(valueTexts(found.TagValues)), textSize, func(values []string) error {
			return stream.Send(&tempopb.SearchTagValuesResponse{TagValues: values, Metrics: progress})
		})
	})
}

// SearchTagValuesV2 implements tempopb.StreamingQuerierServer.
func (q streamingQuerier) SearchTagValuesV2(r *tempopb.SearchTagValuesRequest, stream grpc.ServerStreamingServer[tempopb.SearchTagValuesV2Response]) error {
	sent := newStrings{}
	return q.tagValues(stream.Context(), r, r.GetTagName(), func(found *result) error {
		var all []*tempopb.TagValue
		for _, v := range found.TagValues.Values {
			if sent.add(v.Type.String() + " " + v.Text()) {
				all = append(all, &tempopb.TagValue{Type: v.Type.String(), Value: v.Text()})
			}
		}
		progress := found.metadataMetrics(&found.TagValues.Stats)
		return inPackets(all, func(v *tempopb.TagValue) int { return proto.Size(v) }, func(some []*tempopb.TagValue) error {
			return stream.Send(&tempopb.SearchTagValuesV2Response{TagValues: some, Metrics: progress})
		})
	})
}

func (q streamingQuerier) tagValues(ctx context.Context, r *tempopb.SearchTagValuesRequest, tag string, send func(*result) error) error {
	return q.stream(ctx, "metadata", func(s *session) error {
		w, err := secondsRange(r.GetStart(), r.GetEnd())
		if err != nil {
			return err
		}
		s.onPartial = send
		found, err := s.tagValues(tags.ValuesRequest{Tag: tag, Query: r.GetQuery(), Limit: int(r.GetMaxTagValues()), MaxStale: int(r.GetStaleValueThreshold())}, w)
		if err != nil {
			return err
		}
		s.countPartial(found.missing())
		return send(found)
	})
}

// newStrings remembers the strings of a stream.
type newStrings map[string]struct{}

// add reports whether the string is new.
func (n newStrings) add(s string) bool {
	_, known := n[s]
	n[s] = struct{}{}
	return !known
}

func (n newStrings) filter(list []string) []string {
	var out []string
	for _, s := range list {
		if n.add(s) {
			out = append(out, s)
		}
	}
	return out
}

// MetricsQueryRange implements tempopb.StreamingQuerierServer.
func (q streamingQuerier) MetricsQueryRange(r *tempopb.QueryRangeRequest, stream grpc.ServerStreamingServer[tempopb.QueryRangeResponse]) error {
	req := metrics.Request{Query: r.GetQuery(), Step: int64(r.GetStep()), Exemplars: min(int(r.GetExemplars()), metrics.MaxExemplars), MaxSeries: int(r.GetMaxSeries())}
	return q.metrics(stream.Context(), req, r.GetStart(), r.GetEnd(), func(m *metricsResult) error {
		return m.sendRange(stream.Send)
	})
}

// MetricsQueryInstant implements tempopb.StreamingQuerierServer.
func (q streamingQuerier) MetricsQueryInstant(r *tempopb.QueryInstantRequest, stream grpc.ServerStreamingServer[tempopb.QueryInstantResponse]) error {
	return q.metrics(stream.Context(), metrics.Request{Query: r.GetQuery(), Instant: true}, r.GetStart(), r.GetEnd(), func(m *metricsResult) error {
		return m.sendInstant(stream.Send)
	})
}

func (q streamingQuerier) metrics(ctx context.Context, req metrics.Request, start, end uint64, send func(*metricsResult) error) error {
	return q.stream(ctx, "metrics", func(s *session) error {
		w := timeRange{int64(start), int64(end)}
		if end == 0 {
			w.end = q.f.now().UnixNano()
			w.start = cmp.Or(w.start, w.end-int64(time.Hour))
		}
		if w.start < 0 || w.end <= w.start {
			return badRequest("end must be after start")
		}
		m, err := s.queryMetrics(req, w, send)
		if err != nil {
			return err
		}
		return send(m)
	})
}
