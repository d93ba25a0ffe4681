package forwarders

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"go.opentelemetry.io/collector/pdata/ptrace"
	collectorpb "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

func sample(t *testing.T) []byte {
	otlp, err := trace.FromJSON(nil, []byte(`{"resourceSpans":[{
		"resource":{"attributes":[{"key":"host","value":{"stringValue":"h1"}}]},
		"scopeSpans":[{"scope":{"name":"lib"},"spans":[
			{"name":"a","kind":2,"attributes":[{"key":"code","value":{"intValue":500}}],"status":{"code":2},
				"events":[{"name":"x","attributes":[{"key":"grpc","value":{"boolValue":true}}]},{"name":"y"}]},
			{"name":"b","attributes":[{"key":"code","value":{"stringValue":"500"}}]},
			{"name":"c"}]}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	return otlp
}

// namesOf returns the names of spans, each followed by those of its events.
func namesOf(otlp []byte) (names string) {
	all, err := new(ptrace.ProtoUnmarshaler).UnmarshalTraces(otlp)
	if err != nil {
		return err.Error()
	}
	for _, r := range all.ResourceSpans().All() {
		for _, span := range r.ScopeSpans().At(0).Spans().All() {
			names += span.Name()
			for _, e := range span.Events().All() {
				names += e.Name()
			}
		}
	}
	return names
}

func TestFilter(t *testing.T) {
	for condition, want := range map[string]string{
		`name == "b"`:                          "axyc",
		`attributes["code"] == 500`:            "bc",
		`span.attributes["code"] >= 499.5`:     "bc",
		`attributes["code"] != 500`:            "axy",
		`attributes["code"] == nil`:            "axyb",
		`IsMatch(attributes["code"], "^5\\d")`: "c",
		`IsMatch(name, "a|b") == false`:        "axyb",
		`resource.attributes["host"] == "h1"`:  "",
		`instrumentation_scope.name < "lib"`:   "axybc",
		`name == "c" or kind == SPAN_KIND_SERVER and status.code == STATUS_CODE_OK`: "axyb",
		`not (name == "c" or kind.string == "Server")`:                              "axyc",
		`event: attributes["grpc"] == true`:                                         "aybc",
		`event: span.name == "a" and spanevent.name != "x"`:                         "axbc",

		`IsRootSpan()`:              "IsRootSpan is not supported here",
		`spanevent.name == "x"`:     "spanevent.name is not supported here",
		`attributes["a"]["b"] == 1`: "[ is not supported here",
		`attributes["a"] + 1 == 2`:  "+ is not supported here",
		`name == "a" name`:          "name is not supported here",
		`name`:                      "unexpected end",
		`(name == "a"`:              "unexpected end",
		``:                          "unexpected end",
		`IsMatch(name, "(")`:        "error parsing regexp: missing closing ): `(`",
	} {
		c := FilterConfig{Span: []string{condition}}
		if text, ok := strings.CutPrefix(condition, "event: "); ok {
			c = FilterConfig{SpanEvent: []string{text}}
		}
		f, err := newFilter(&c)
		if err != nil {
			if !strings.Contains(err.Error(), ": "+want+";") {
				t.Errorf("%s: got %v, want %s", condition, err, want)
			}
			continue
		}
		if otlp, err := f.apply(sample(t)); err != nil || namesOf(otlp) != want {
			t.Errorf("%s: got %q and error %v, want %q", condition, namesOf(otlp), err, want)
		}
	}
}

// receiver records exports as "tenant names".
type receiver struct {
	collectorpb.UnimplementedTraceServiceServer
	got chan string
}

func (r *receiver) Export(ctx context.Context, req *collectorpb.ExportTraceServiceRequest) (*collectorpb.ExportTraceServiceResponse, error) {
	otlp, err := proto.Marshal(req)
	r.got <- fmt.Sprint(metadata.ValueFromIncomingContext(ctx, "x-scope-orgid"), " ", namesOf(otlp))
	return &collectorpb.ExportTraceServiceResponse{}, err
}

func forwarderTo(t *testing.T, name string, service collectorpb.TraceServiceServer) Config {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	collectorpb.RegisterTraceServiceServer(server, service)
	go server.Serve(l) //nolint:errcheck // ends with Stop
	t.Cleanup(server.Stop)
	return Config{Name: name, Backend: "otlpgrpc", OTLPGRPC: TargetConfig{[]string{l.Addr().String()}, TLSConfig{Insecure: true}}}
}

func TestForward(t *testing.T) {
	r := &receiver{got: make(chan string, 3)}
	list := []Config{forwarderTo(t, "all", r), forwarderTo(t, "some", r), forwarderTo(t, "broken", collectorpb.UnimplementedTraceServiceServer{})}
	list[1].Filter.Traces.Span = []string{`name == "a"`}
	s, err := New(list, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	otlp := sample(t)
	for range maxTenantQueued + 2 {
		s.Forward("busy", []string{"broken"}, otlp)
	}
	s.Forward("a", []string{"all", "unknown", "some", "all", "broken"}, otlp)
	s.Forward("b", []string{"some"}, otlp)
	clear(otlp) // the caller reuses it
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- s.Run(ctx) }()
	got := []string{<-r.got, <-r.got, <-r.got}
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if want := []string{"[a] axybc", "[a] bc", "[b] bc"}; !slices.Equal(slices.Sorted(slices.Values(got)), want) {
		t.Errorf("got %q, want %q", got, want)
	}
	counts := fmt.Sprint(testutil.ToFloat64(s.refused.WithLabelValues("broken", "busy")), testutil.ToFloat64(s.failed.WithLabelValues("broken", "busy")),
		testutil.ToFloat64(s.failed.WithLabelValues("broken", "a")), testutil.ToFloat64(s.length.WithLabelValues("broken", "busy")))
	if counts != "2 100 1 0" {
		t.Errorf("refused, failed, failed of another tenant, queued: got %s, want 2 100 1 0", counts)
	}
}

func TestValidate(t *testing.T) {
	bad := Config{Name: "a", Backend: "kafka", OTLPGRPC: TargetConfig{Endpoints: []string{"http://host", "dns:///host:4317"}}}
	got := fmt.Sprint(Validate([]Config{{Name: "a"}, bad}))
	for _, want := range []string{"has this name", `backend is "kafka"`, "endpoints is empty", `"http://host" is not host:port`, "cert_file"} {
		if !strings.Contains(got, want) || strings.Contains(got, "dns:") {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}

func TestUnsupportedFilterIsRefused(t *testing.T) {
	c := Config{Name: "a", Backend: "otlpgrpc", OTLPGRPC: TargetConfig{Endpoints: []string{"127.0.0.1:1"}, TLS: TLSConfig{Insecure: true}}}
	c.Filter.Traces.SpanEvent = []string{"Len(name) > 1"}
	if err := Validate([]Config{c}); err == nil || !strings.Contains(err.Error(), "Len is not supported") {
		t.Errorf("got %v, want an error that names the function", err)
	}
}
