//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"
)

// The queries that each interface gets.
const (
	searchQuery  = `{kind=server}`
	metricsQuery = `{} | quantile_over_time(duration, .99) by (resource.service.name)`
	manyValues   = "span.user.id"
	step         = 15 * time.Second
)

// requests returns the operations of the HTTP API, the streaming gRPC API and the web UI.
func (s *site) requests() []operation {
	at := fmt.Sprintf("?start=%d&end=%d", s.start.Unix(), s.end.Unix())
	get := func(name, path string, want int, count func([]byte) (int, error)) operation {
		var body []byte
		return operation{name: "HTTP: " + name,
			run: func(ctx context.Context) (err error) {
				body, err = s.fetch(ctx, path, "application/json")
				return err
			},
			after: func(context.Context) error {
				got, err := count(body)
				return atLeast(want, got, err)
			}}
	}
	stream := func(name, method string, want int, request message) operation {
		return operation{name: "gRPC: " + name, run: func(ctx context.Context) error {
			got, err := call(ctx, s.far.addr["http"], "/tempopb.StreamingQuerier/"+method, request)
			return atLeast(want, got, err)
		}}
	}
	view := func(name, params string) operation {
		return operation{name: "web UI: " + name, run: func(ctx context.Context) error { return s.visit(ctx, params) }}
	}
	countSpans := func(b []byte) (int, error) { return bytes.Count(b, []byte(`"startTimeUnixNano"`)), nil }
	return []operation{
		get("lookup", "/api/v2/traces/"+s.trace, len(s.sample.spans), countSpans),
		get("search", fmt.Sprintf("/api/search%s&limit=%d&q=%s", at, s.results, url.QueryEscape(searchQuery)),
			s.results, countTraces),
		get("tag values", "/api/v2/search/tag/"+manyValues+"/values"+at, 1, countValues),
		get("metrics", fmt.Sprintf("/api/metrics/query_range%s&step=%s&q=%s", at, step, url.QueryEscape(metricsQuery)),
			1, countSeries),
		stream("search", "Search", s.results,
			message{}.number(4, int64(s.results)).number(5, s.start.Unix()).number(6, s.end.Unix()).text(8, searchQuery)),
		stream("tag values", "SearchTagValuesV2", 1,
			message{}.text(1, manyValues).number(4, s.start.Unix()).number(5, s.end.Unix())),
		stream("metrics", "MetricsQueryRange", 1,
			message{}.text(1, metricsQuery).number(2, s.start.UnixNano()).number(3, s.end.UnixNano()).number(4, int64(step))),
		view("services", ""),
		view("traces", "?view=traces"),
		view("a trace", "?view=trace&id="+s.trace),
	}
}

// fetch returns a response of the HTTP API that is successful and complete.
func (s *site) fetch(ctx context.Context, path, accept string) ([]byte, error) {
	status, body, err := s.far.get(ctx, path, accept)
	isPartial := bytes.Contains(body, []byte(`"status":"PARTIAL"`)) || bytes.Contains(body, []byte(`class="partial"`))
	if err == nil && (status != http.StatusOK || isPartial) {
		err = fmt.Errorf("%s: status %d: %.500s", path, status, body)
	}
	return body, err
}

var laterPart = regexp.MustCompile(`data-later="([^"]*)"`)

// visit sends the requests of a browser: for the document, for its view, and for the parts that the view adds later.
func (s *site) visit(ctx context.Context, params string) error {
	if _, err := s.fetch(ctx, "/"+params, "text/html"); err != nil {
		return err
	}
	view, err := s.fetch(ctx, "/api/page"+params, "text/html")
	for _, part := range laterPart.FindAllSubmatch(view, -1) {
		if err == nil {
			_, err = s.fetch(ctx, "/api/page"+html.UnescapeString(string(part[1])), "text/html")
		}
	}
	return err
}

// message is an encoded protobuf message.
type message []byte

func (m message) text(field protowire.Number, value string) message {
	return protowire.AppendString(protowire.AppendTag(m, field, protowire.BytesType), value)
}

func (m message) number(field protowire.Number, value int64) message {
	return protowire.AppendVarint(protowire.AppendTag(m, field, protowire.VarintType), uint64(value))
}

// call calls a gRPC method on a new connection. It counts the results, which are field 1 of all responses.
func call(ctx context.Context, addr, method string, request message) (results int, err error) {
	conn, err := grpc.NewClient(addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method,
		grpc.MaxCallRecvMsgSize(math.MaxInt32))
	if err != nil {
		return 0, err
	}
	m := new(emptypb.Empty)
	m.ProtoReflect().SetUnknown([]byte(request))
	if err := stream.SendMsg(m); err != nil {
		return 0, err
	}
	for {
		m = new(emptypb.Empty)
		if err := stream.RecvMsg(m); errors.Is(err, io.EOF) {
			return results, nil
		} else if err != nil {
			return 0, err
		}
		for rest := m.ProtoReflect().GetUnknown(); len(rest) > 0; {
			field, _, size := protowire.ConsumeField(rest) // RecvMsg has checked it
			if rest = rest[size:]; field == 1 {
				results++
			}
		}
	}
}
