package receiver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/apache/thrift/lib/go/thrift"
	"github.com/jaegertracing/jaeger-idl/model/v1"
	"github.com/jaegertracing/jaeger-idl/proto-gen/api_v2"
	"github.com/jaegertracing/jaeger-idl/thrift-gen/agent"
	"github.com/jaegertracing/jaeger-idl/thrift-gen/jaeger"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

const zipkinSpan = `{"traceId":"000000000000000a","id":"000000000000000b","name":"get /cart","timestamp":1700000000000000,"duration":5,"localEndpoint":{"serviceName":"cart"}}`

// serviceNames returns the service of each export, oldest first.
func (s *sinkStub) serviceNames() (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.got {
		names = append(names, e.ResourceSpans[0].Resource.Attributes[0].Value.GetStringValue())
	}
	return names
}

func only(protocol string) Config {
	return Config{Endpoints: []Endpoint{{Protocol: protocol, Address: "127.0.0.1:0"}}}
}

func TestZipkin(t *testing.T) {
	busy := status.Error(codes.Unavailable, "no quorum")
	for name, tt := range map[string]struct {
		path, contentType, body string
		out                     Outcome
		err                     error
		code                    int
		says                    string
	}{
		"stored":                 {"/api/v2/spans", "application/json", "[" + zipkinSpan + "]", Outcome{Accepted: 1}, nil, 202, ""},
		"without a content type": {"/api/v2/spans", "", "[" + zipkinSpan + "]", Outcome{Accepted: 1}, nil, 202, ""},
		"nothing to store":       {"/api/v2/spans", "application/json", "[]", Outcome{}, nil, 202, ""},
		"not JSON":               {"/api/v2/spans", "application/json", "spans", Outcome{}, nil, 400, "not Zipkin JSON"},
		"bad ID":                 {"/api/v2/spans", "application/json", `[{"traceId":"x"}]`, Outcome{}, nil, 400, "Zipkin"},
		"Thrift of v2":           {"/api/v2/spans", "application/x-thrift", "", Outcome{}, nil, 415, "/api/v1/spans"},
		"none accepted":          {"/api/v2/spans", "application/json", "[" + zipkinSpan + "]", Outcome{Rejected: 1, Message: "no start time"}, nil, 400, "no start time"},
		"not stored":             {"/api/v2/spans", "application/json", "[" + zipkinSpan + "]", Outcome{}, busy, 503, "no quorum"},
	} {
		t.Run(name, func(t *testing.T) {
			sink := &sinkStub{answer: tt.out, err: tt.err}
			resp, text := postTo(t, "http://"+startReceiver(t, only(Zipkin), sink.push).Addr(Zipkin).String()+tt.path, tt.contentType, "", []byte(tt.body))
			if resp.StatusCode != tt.code || !strings.Contains(text, tt.says) {
				t.Errorf("%s %q, want %d with %q", resp.Status, text, tt.code, tt.says)
			}
			if tt.code == 202 && tt.says == "" && tt.body != "[]" && (len(sink.got) != 1 || sink.serviceNames()[0] != "cart") {
				t.Errorf("sink got %v", sink.got)
			}
		})
	}
}

func TestJaegerGRPC(t *testing.T) {
	cfg := only(JaegerGRPC)
	cfg.MultiTenant = true
	sink := &sinkStub{answer: Outcome{Accepted: 1}}
	cc, err := grpc.NewClient("passthrough:///"+startReceiver(t, cfg, sink.push).Addr(JaegerGRPC).String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer cc.Close()
	request := &api_v2.PostSpansRequest{Batch: model.Batch{Process: &model.Process{ServiceName: "cart"}, Spans: []*model.Span{{TraceID: model.NewTraceID(1, 2), SpanID: 3}}}}
	client := api_v2.NewCollectorServiceClient(cc)
	if _, err := client.PostSpans(t.Context(), request); status.Code(err) != codes.InvalidArgument {
		t.Errorf("without a tenant: %v", err)
	}
	if _, err := client.PostSpans(metadata.AppendToOutgoingContext(t.Context(), "x-scope-orgid", "team-a"), request); err != nil {
		t.Fatal(err)
	}
	if names := sink.serviceNames(); len(names) != 1 || names[0] != "cart" || sink.tenant != "team-a" {
		t.Errorf("%v of %s", names, sink.tenant)
	}
}

// packet returns a span as Jaeger's clients send it over UDP.
func packet(t *testing.T, protocol string) []byte {
	t.Helper()
	m := thrift.NewTMemoryBuffer()
	var p thrift.TProtocol = thrift.NewTBinaryProtocolConf(m, nil)
	if protocol == JaegerCompact {
		p = thrift.NewTCompactProtocolConf(m, nil)
	}
	batch := &jaeger.Batch{Process: &jaeger.Process{ServiceName: "cart"}, Spans: []*jaeger.Span{{TraceIdLow: 1, SpanId: 2, OperationName: "GET /cart", StartTime: 1_700_000_000_000_000}}}
	if err := agent.NewAgentClient(thrift.NewTStandardClient(p, p)).EmitBatch(t.Context(), batch); err != nil {
		t.Fatal(err)
	}
	return m.Bytes()
}

// TestUDPSurvivesDamage sends damaged packets before a good one.
func TestUDPSurvivesDamage(t *testing.T) {
	for _, protocol := range []string{JaegerCompact, JaegerBinary} {
		sink := &sinkStub{answer: Outcome{Accepted: 1}}
		r := startReceiver(t, only(protocol), sink.push)
		c, err := net.Dial("udp", r.Addr(protocol).String())
		if err != nil {
			t.Fatal(err)
		}
		good := packet(t, protocol)
		for _, p := range [][]byte{nil, {0x82}, good[:len(good)/2], []byte(strings.Repeat("\xff", 60000)), good} {
			if _, err := c.Write(p); err != nil {
				t.Fatal(err)
			}
		}
		waitFor(t, func() bool { return len(sink.serviceNames()) > 0 })
		if names := sink.serviceNames(); len(names) != 1 || names[0] != "cart" {
			t.Errorf("%s: %v", protocol, names)
		}
		c.Close()
	}
}

func waitFor(t *testing.T, done func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for tick := time.NewTicker(5 * time.Millisecond); !done(); {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatal("nothing arrived")
		}
	}
}

func TestCORS(t *testing.T) {
	cfg := only(OTLPHTTP)
	cfg.Endpoints[0].CORS = CORS{AllowedOrigins: []string{"https://*.example.com"}, AllowedHeaders: []string{"X-Scope-OrgID"}, MaxAge: 60}
	addr := "http://" + startReceiver(t, cfg, (&sinkStub{}).push).Addr(OTLPHTTP).String() + "/v1/traces"
	for origin, allowed := range map[string]string{"https://shop.example.com": "https://shop.example.com", "https://example.org": ""} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodOptions, addr, http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		req.Header = http.Header{"Origin": {origin}, "Access-Control-Request-Method": {"POST"}, "Access-Control-Request-Headers": {"content-type,x-scope-orgid"}}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if got := resp.Header.Get("Access-Control-Allow-Origin"); got != allowed {
			t.Errorf("%s: allowed %q, want %q", origin, got, allowed)
		}
	}
}

// TestKafka reads a topic whose first record is damaged and whose second is refused at first.
func TestKafka(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "otlp_spans"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	cfg := KafkaConfig{Brokers: cluster.ListenAddrs(), InitialOffset: "earliest"}
	cfg.SetDefaults()
	producer, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("otlp_spans"))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	good, err := proto.Marshal(sampleExport())
	if err != nil {
		t.Fatal(err)
	}
	tenant := []kgo.RecordHeader{{Key: "X-Scope-OrgID", Value: []byte("team-a")}}
	if err := producer.ProduceSync(t.Context(), &kgo.Record{Value: []byte("damaged"), Headers: tenant}, &kgo.Record{Value: good}, &kgo.Record{Value: good, Headers: tenant}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	sink, failures := &sinkStub{answer: Outcome{Accepted: 1}}, 2
	push := func(ctx context.Context, tenantID string, otlp []byte) (Outcome, error) {
		if failures--; failures > 0 {
			return Outcome{}, errors.New("no quorum")
		}
		return sink.push(ctx, tenantID, otlp)
	}
	for _, more := range []int{0, 1} { // the second receiver continues after the first
		if more > 0 {
			if err := producer.ProduceSync(t.Context(), &kgo.Record{Value: good, Headers: tenant}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		t.Run(fmt.Sprint("receiver ", more), func(t *testing.T) {
			startReceiver(t, Config{Endpoints: []Endpoint{}, Kafka: &cfg, MultiTenant: true}, push)
			waitFor(t, func() bool { return len(sink.serviceNames()) > more })
		})
	}
	if names := sink.serviceNames(); len(names) != 2 || sink.tenant != "team-a" {
		t.Errorf("%v of %q", names, sink.tenant)
	}
}
