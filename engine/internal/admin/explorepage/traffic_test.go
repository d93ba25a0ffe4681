package explorepage_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
)

const (
	adminToken = "token-for-all-tenants"
	shopToken  = "token-only-for-the-shop"
	markup     = `"'></script></title></svg><img src=x onerror=alert(1)><b id=injected>&amp; {{.}} #?%zz\`
)

// startWithTokens runs tempod with the two tokens.
func startWithTokens(t *testing.T, settings ...string) exploretest.Server {
	file := filepath.Join(t.TempDir(), "tokens.yaml")
	tokens := fmt.Sprintf("[{token: %s, access: [admin]}, {token: %s, tenants: [shop], access: [read]}]",
		adminToken, shopToken)
	must(t, os.WriteFile(file, []byte(tokens), 0o600))
	return exploretest.Start(t, append(settings, fmt.Sprintf("tenants: {token_file: %q}", file))...)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sender creates spans with OpenTelemetry's SDK.
type sender struct {
	*rand.Rand
	processor sdk.SpanProcessor
	tracers   map[string]trace.Tracer
}

// send returns when the server has all spans of a program.
func send(t *testing.T, server exploretest.Server, tenant string, program func(*sender)) {
	const patience = 5 * time.Minute
	exporter, err := otlptracegrpc.New(t.Context(), otlptracegrpc.WithEndpoint(server.GRPC), otlptracegrpc.WithInsecure(),
		otlptracegrpc.WithTimeout(patience),
		otlptracegrpc.WithHeaders(map[string]string{"X-Scope-OrgID": tenant, "Authorization": "Bearer " + adminToken}))
	must(t, err)
	processor := sdk.NewBatchSpanProcessor(exporter, sdk.WithBlocking(), sdk.WithExportTimeout(patience),
		sdk.WithMaxExportBatchSize(2000))
	program(&sender{rand.New(rand.NewPCG(1, 2)), processor, map[string]trace.Tracer{}})
	must(t, errors.Join(processor.ForceFlush(t.Context()), processor.Shutdown(t.Context())))
}

// span is under way. Its clock advances with its work and its children.
type span struct {
	trace.Span
	*sender
	parent *span
	ctx    context.Context
	now    time.Time
}

func (s *sender) at(start time.Time) *span {
	return &span{sender: s, ctx: context.Background(), now: start}
}

func (p *span) call(service, version, name string, attributes ...attribute.KeyValue) *span {
	pod := fmt.Sprint(service, "-", p.IntN(3))
	if p.tracers[pod+version] == nil {
		r := resource.NewSchemaless(attribute.String("service.name", service),
			attribute.String("service.version", version), attribute.String("k8s.pod.name", pod))
		p.tracers[pod+version] = sdk.NewTracerProvider(sdk.WithResource(r), sdk.WithSpanProcessor(p.processor)).
			Tracer(service)
	}
	ctx, started := p.tracers[pod+version].Start(p.ctx, name, trace.WithTimestamp(p.now),
		trace.WithSpanKind(trace.SpanKindServer), trace.WithAttributes(attributes...))
	return &span{started, p.sender, p, ctx, p.now}
}

// work takes about some milliseconds.
func (p *span) work(milliseconds float64) *span {
	p.now = p.now.Add(time.Duration(milliseconds * math.Exp(p.NormFloat64()/4) * float64(time.Millisecond)))
	return p
}

func (p *span) end() {
	p.End(trace.WithTimestamp(p.now))
	p.parent.now = p.now
}

// shop sends the requests of an hour. In its last third, version 2.4.1 of payment is slow for customers in eu-west.
func shop(s *sender) {
	const requests = 3000
	start := time.Now().Add(-time.Hour)
	for i := range requests {
		progress := float64(i) / requests
		at := start.Add(time.Duration((progress + math.Sin(2*math.Pi*progress)/40) * float64(time.Hour)))
		region := []string{"eu-west", "us-east", "ap-south"}[s.IntN(3)]
		customer := []attribute.KeyValue{attribute.String("customer.region", region),
			attribute.String("customer.plan", []string{"free", "team", "business"}[s.IntN(3)]),
			attribute.Int("cart.items", 1+s.IntN(9))}
		route := []string{"GET /product", "GET /cart", "POST /checkout", "POST /checkout"}[s.IntN(4)]
		root := s.at(at).call("frontend", "5.1.0", route, customer...).work(4)
		root.call("accounts", "1.9.2", "GetSession", customer...).work(6).end()
		if route == "POST /checkout" {
			version := "2.4.0"
			if progress > 0.66 && s.IntN(3) > 0 {
				version = "2.4.1"
			}
			checkout(root, version, version == "2.4.1" && region == "eu-west", customer)
		} else {
			catalog := root.call("catalog", "3.0.4", "GetProducts", customer...).work(9)
			catalog.call("postgres", "17.2", "SELECT products").work(14).end()
			if s.IntN(25) == 0 {
				catalog.SetStatus(codes.Error, "product not found")
			}
			catalog.end()
		}
		root.work(5).end()
	}
}

func checkout(root *span, version string, isSlow bool, customer []attribute.KeyValue) {
	order := root.call("checkout", "4.2.0", "PlaceOrder", customer...).work(8)
	stock := order.call("catalog", "3.0.4", "ReserveStock", customer...).work(10)
	stock.call("postgres", "17.2", "UPDATE stock").work(18).end()
	stock.end()
	charge := order.call("payment", version, "Charge", customer...).work(45)
	if isSlow {
		charge.AddEvent("retry", trace.WithTimestamp(charge.now), trace.WithAttributes(attribute.Int("attempt", 2)))
		charge.work(600)
	}
	charge.end()
	order.call("postgres", "17.2", "INSERT orders").work(16).end()
	mail := order.at(order.now).call("mailer", "1.2.0", "SendReceipt")
	mail.AddLink(trace.Link{SpanContext: order.SpanContext()})
	order.AddLink(trace.Link{SpanContext: mail.SpanContext()})
	mail.work(30).end()
	order.work(6).end()
}

// hostile has markup in every field. Half of its traces are slow, fail, and have an attribute that says so.
func hostile(s *sender) {
	var previous trace.SpanContext
	for i := range 100 {
		fields := []attribute.KeyValue{attribute.String(markup, fmt.Sprint(markup, i%2)),
			attribute.StringSlice("list", []string{markup})}
		start := time.Now().Add(-time.Minute - time.Duration(i)*time.Second)
		root := s.at(start).call(markup+"\x1b\u202e", markup, markup, fields...).work(float64(10 + i%2*900))
		root.AddEvent(markup, trace.WithTimestamp(root.now), trace.WithAttributes(fields...))
		root.AddLink(trace.Link{SpanContext: previous, Attributes: fields})
		if i%2 == 1 {
			root.SetStatus(codes.Error, markup)
		}
		previous = root.SpanContext()
		root.end()
	}
}

// batch is one trace of 10,000 spans.
func batch(s *sender) {
	root := s.at(time.Now().Add(-2*time.Minute)).call("importer", "1", "import")
	for i := range 99 {
		file := root.call("importer", "1", fmt.Sprint("file ", i)).work(5)
		for j := range 100 {
			file.call("postgres", "17.2", fmt.Sprint("row ", 100*i+j), attribute.String("db.query.text",
				"INSERT INTO products VALUES ($1, $2, $3)"), attribute.Int("db.response.returned_rows", 1)).work(1).work(1).end()
		}
		file.end()
	}
	root.end()
}
