package origin

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/topology"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

// order describes one request of a shop. It passes two sidecars, one of three pods and a pool, queries the database
// from two services, and sends a message to two consumers, one of which starts a trace of its own.
type order struct {
	number                            int
	pod, version, environment         string
	way, work, pool, query, ownQuery  time.Duration
	send, mailLag, auditLag, idleness time.Duration
	failure                           string
	isUnread                          bool
}

func (o order) traces(at time.Duration) [][]treetest.Span {
	const ms = time.Millisecond
	var spans []treetest.Span
	// add appends a span that starts now, and lasts for its own time and the time of its children.
	add := func(parent uint64, service, name string, kind trace.SpanKind, own time.Duration, attrs ...string) uint64 {
		s := treetest.Span{ID: uint64(len(spans) + 1), Parent: parent, Service: service, Name: name, Kind: kind, From: at,
			Attributes: attrs, Resource: []string{"deployment.environment", o.environment}}
		if service == "orders" {
			s.Resource = append(s.Resource, "k8s.pod.name", o.pod, "service.version", o.version)
		}
		spans, at = append(spans, s), at+own+ms
		for id := s.ID; id > 0 && (id == s.ID || kind != trace.SpanKindConsumer); id = spans[id-1].Parent {
			spans[id-1].To = at
		}
		return s.ID
	}
	client, server := trace.SpanKindClient, trace.SpanKindServer
	root := add(0, "web", "POST /buy", server, 0)
	add(root, "web", "SELECT", client, o.query, "db.system", "postgres", "net.peer.name", "db.shop.svc.cluster.local")
	add(root, "web", "tcp.connect", trace.SpanKindInternal, 0, "server.address", "orders")
	call := add(root, "web", "POST", client, 0, "server.address", "orders")
	call = add(call, "web.shop", "egress", client, o.way, "component", "proxy", "peer.address", "10.0.0.1")
	call = add(call, "orders.shop", "ingress", server, 0, "component", "proxy")
	handler := add(call, "orders", fmt.Sprint("POST /orders/", o.number), server, o.work)
	spans[handler-1].Error = o.failure
	db := []string{"db.system.name", "postgresql", "server.address", "db", "server.port", "5432"}
	add(handler, "orders", "HikariDataSource.getConnection", trace.SpanKindInternal, o.pool, db[:4]...)
	add(handler, "orders", "INSERT", client, o.query+o.ownQuery, db...)
	topic := []string{"messaging.system", "kafka", "messaging.destination.name", "placed"}
	sent := add(handler, "orders", "send", trace.SpanKindProducer, o.send, topic...)
	audit := treetest.Span{ID: 1, Service: "audit", Name: "process", Kind: trace.SpanKindConsumer, Attributes: topic,
		From: at + o.auditLag, To: at + o.auditLag + ms, Links: [][2]uint64{{uint64(3*o.number + 1), sent}}}
	poll := treetest.Span{ID: 1, Service: "mail", Name: "poll", Kind: client, From: at - o.idleness, To: at,
		Attributes: append([]string{"messaging.operation.type", "receive"}, topic...)}
	if at += o.mailLag; !o.isUnread {
		add(sent, "mail", "process", trace.SpanKindConsumer, 0, topic...)
	}
	return [][]treetest.Span{spans, {audit}, {poll}}
}

// shop returns ten minutes of orders, of which the last four are changed.
func shop(t testing.TB, change func(*order)) memory {
	const orders = 150
	r := rand.New(rand.NewPCG(1, 2))
	m := memory{window: Window{treetest.Start, treetest.Start.Add(10 * time.Minute)}, step: 10 * time.Second}
	for i := range orders {
		o := order{number: i, pod: fmt.Sprint("orders-", i%3), version: "1.0", environment: []string{"prod", "test"}[i%2],
			work: time.Duration(r.IntN(3e6)), query: time.Duration(r.IntN(2e6))}
		if i%10 == 5 {
			o.failure = fmt.Sprint("no stock of item ", i)
		}
		if i >= orders*6/10 {
			change(&o)
		}
		for n, spans := range o.traces(m.window.length() / orders * time.Duration(i)) {
			id := treetest.ID(uint64(3*i + n + 1))
			tree, err := tracetree.New(id, treetest.OTLP(id, spans...))
			if err != nil {
				t.Fatal(err)
			}
			m.traces = append(m.traces, Reduce(tree, topology.Place{}))
		}
	}
	return m
}

func TestSmallestPartIsNamed(t *testing.T) {
	const delay = 300 * time.Millisecond
	when := func(condition bool) time.Duration { return time.Duration(oneIf(condition)) * delay }
	for want, change := range map[string]func(*order){
		`^orders: POST /orders/<_> in orders takes .* own work\.$`: func(o *order) { o.work = delay },
		`^orders: .* own work, in one of three pods of orders \(orders-1\)`: func(o *order) {
			o.work, o.ownQuery = when(o.pod == "orders-1"), when(o.pod == "orders-1")
		},
		`^orders: Calls to orders from web .*\(orders-2\)`: func(o *order) { o.way = when(o.pod == "orders-2") },
		`^orders: .*, only in environment test of orders`:  func(o *order) { o.work = when(o.environment == "test") },
		`^orders: .* own work, since version 1.1 of orders`: func(o *order) {
			if o.pod == "orders-0" {
				o.pod, o.version, o.work = "canary", "1.1", delay
			}
		},
		`^orders: .* fails in .* instead of 0% .*: no such column`: func(o *order) {
			if o.number%5 == 0 {
				o.failure = "no such column"
			}
		},
		`^postgresql db.shop:5432: .*, for both of its clients`: func(o *order) { o.query, o.pool = delay, delay },
		`^orders: Calls from orders to postgresql .*INSERT`:     func(o *order) { o.ownQuery = delay },
		`^orders: orders waits .* in its own pool`:              func(o *order) { o.pool = delay },
		`^orders: Calls from orders to kafka placed`:            func(o *order) { o.send = delay },
		`^audit: Messages to audit from orders in kafka placed`: func(o *order) { o.auditLag = delay },
		`^kafka placed: Messages in kafka placed wait`:          func(o *order) { o.auditLag, o.mailLag = delay, delay },
		`^mail: mail has gone silent`:                           func(o *order) { o.isUnread = true },

		`^$`: func(o *order) { o.idleness, o.version, o.pod = 10*delay, "1.1", "new-"+o.pod },
	} {
		got, text := find(t, shop(t, change), Request{}), ""
		for _, f := range got.Items {
			text += f.Service + ": " + f.Summary
		}
		if len(got.Items) > 1 || !regexp.MustCompile(want).MatchString(text) {
			t.Errorf("got\n%swant only %s", got.Text(), want)
		}
	}
}

func TestMapHasEachPartOnce(t *testing.T) {
	got := "\n"
	for _, b := range find(t, shop(t, func(o *order) { o.pool = time.Second }), Request{}).Map.Tree(false) {
		got += strings.TrimRight(b.Lines+b.Name+" "+string(b.Role), " ") + "\n"
	}
	const want = `
web affected
├─ orders origin
│  ├─ kafka placed
│  │  ├─ audit
│  │  └─ mail
│  └─ postgresql db.shop:5432
└─ postgresql db.shop:5432
`
	if got != want {
		t.Errorf("got%swant%s", got, want)
	}
}

func TestWorseServicesGetAnOriginOrAReason(t *testing.T) {
	got := find(t, shop(t, func(o *order) { o.work = time.Second }), Request{})
	got.Reconcile(map[string]*Worsening{"web": {Factor: 9}, "orders": {Factor: 9}, "mail": {Factor: 4}}, "")
	const want = `"4x slower" for mail, but its requests include the wait for messages`
	if len(got.Notes) != 1 || !strings.Contains(got.Text(), want) {
		t.Errorf("got\n%swant one note: %s", got.Text(), want)
	}
}

func TestWorkerIsOnlySilentWithoutWork(t *testing.T) {
	for _, c := range []struct {
		job  time.Duration
		want int
	}{{time.Second, 1}, {4 * time.Minute, 0}} {
		m := memory{window: hour, step: time.Minute}
		for i := range 3600 {
			at := hour.Start.Add(time.Duration(i) * time.Second)
			m.traces = append(m.traces, chain(2*i, at, 1, span{service: "worker", name: "GET /healthz"}))
			if i < 56*60 {
				m.traces = append(m.traces, chain(2*i+1, at, c.job, span{service: "worker", name: "encode"}))
			}
		}
		if got := find(t, m, Request{}); len(got.Items) != c.want {
			t.Errorf("jobs of %s, the last four minutes ago: got\n%swant %d origins", c.job, got.Text(), c.want)
		}
	}
}

func TestFaultThatBeganEarlyIsNotUsual(t *testing.T) {
	testsize.OnlyLong(t)
	testsize.NotShort(t)
	for _, kind := range []Kind{Work, Errors} {
		s := newSystem(3)
		want := s.plant(kind, minutes(12, 60), 0.4)
		if got := find(t, s.run(t, hour, 700), Request{}); len(got.Items) == 0 || got.Items[0].Service != want {
			t.Errorf("got\n%swant %s in %s", got.Text(), kind, want)
		}
	}
}

func BenchmarkFind(b *testing.B) {
	s := newSystem(1)
	s.plant(Work, minutes(40, 60), 1)
	m := s.run(b, hour, 700)
	for b.Loop() {
		if _, err := Find(b.Context(), m, Request{Window: hour, Now: hour.End}); err != nil {
			b.Fatal(err)
		}
	}
}
