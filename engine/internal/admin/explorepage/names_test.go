package explorepage_test

import (
	"html"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/admin/explorepage"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

func TestSearchFieldFindsWhatPeoplePaste(t *testing.T) {
	server := exploretest.Start(t, "")
	expect := func(tenant, text string, wants ...string) {
		t.Helper()
		params := "?view=traces&from=2026-01-02T15:00:00Z&to=2026-01-02T16:00:00Z&q=" + url.QueryEscape(text)
		status, body := get(t, server.API+explorepage.Path+params, tenant, "")
		for _, want := range wants {
			if status != 200 || !strings.Contains(html.UnescapeString(body), want) {
				_, shown, _ := strings.Cut(body, "</nav>")
				t.Errorf("%s: got %d %.400s, want 200 with %q", text, status, shown, want)
			}
		}
	}
	names := []string{
		"Billing (EU)", "UserService.get()", "db", "feed", "nil", "a=b|c", "List<String>", "{id}", `"quoted"`, `a\b`,
		"0123456789abcdef", "سفارش\u200cها", "👩\u200d💻", "SELECT a FROM b WHERE c LIKE ?", "cart", "cart-api",
	}
	const id = "4bf92f3577b34da6a3ce929d0e0e4736"
	parsed, err := trace.ParseID(id)
	must(t, err)
	services, operations := treetest.OTLP(parsed, treetest.Checkout()...), []byte{}
	for i, name := range names {
		add := func(otlp []byte, service, operation string) []byte {
			span := treetest.Span{ID: 1, Service: service, Name: operation, To: time.Second}
			return append(otlp, treetest.OTLP(treetest.ID(uint64(1000+i)), span)...)
		}
		services, operations = add(services, name, "work"), add(operations, "my-cart", name)
	}
	server.Push(t, "services", services)
	server.Push(t, "operations", operations)
	for _, name := range names {
		expect("services", name, "<bdi>"+name+"</bdi>", ">work</a>")
		expect("operations", name, "1 trace<", "</b> "+name+"</a>")
	}
	expect("operations", "Service.get(", "1 trace<")
	expect("operations", "<String", "1 trace<")
	expect("operations", "face", "No trace was found", "&q=face&")
	server.Push(t, "spans", treetest.OTLP(parsed, treetest.Span{ID: 0xabc, Parent: 7, Service: "s", Name: "top",
		To: time.Second, Attributes: []string{"code", "503"}}))
	expect("spans", "0000000000000abc", "id="+id+"&span=0000000000000abc&")
	expect("spans", "{} | select(span:name, span:duration)", "</b> top (no root)</a>", ">top</td>", ">1.00s</td>")
	expect("spans", "{ span.code = 503 }", `span.code is text, such as "503", but the query compares it with a number.`)
	for _, text := range []string{
		id, strings.ToUpper(id), `"` + id + `",`, "“" + id + "”", "\u200e" + id, "00-" + id + "-00f067aa0ba902b7-01",
		"traceparent: 00-" + id + "-00f067aa0ba902b7-01", `"trace_id": "` + id + `"`, "level=error trace_id=" + id + " a=b",
		id + ":f067aa0ba902b7:0:1", "Root=1-4bf92f35-77b34da6a3ce929d0e0e4736", "4bf92f35-77b3-4da6-a3ce-929d0e0e4736",
		"https://example.com/trace/" + id + "?x=1", id[:8], id[:7] + "…", id[24:],
		"request_id=0af7651916cd43dd8448eb211c80319c trace_id=" + id,
		`{ "request": "0af7651916cd43dd8448eb211c80319c", "traceId": "` + id + `" }`,
	} {
		expect("services", text, "id="+id+"&tenant=services&")
	}
	if status, _ := get(t, server.API+explorepage.Path+"?view=traces&q={name=", "services", ""); status != 400 {
		t.Errorf("got status %d for a broken query, want 400", status)
	}
}

func TestEmptyPageShowsACommandThatWorks(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed")
	}
	server := exploretest.Start(t, "")
	_, body := get(t, server.API+explorepage.Path, "a", "")
	command := regexp.MustCompile(`(?s)<pre>(now=.*?)</pre>`).FindStringSubmatch(body)
	if command == nil {
		t.Fatalf("got %s, want a command", body)
	}
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", html.UnescapeString(command[1])).Output(); err != nil {
		t.Fatalf("got %v and %s", err, out)
	}
	if _, body = get(t, server.API+explorepage.Path+"?view=traces", "a", ""); !strings.Contains(body, "my-service") {
		t.Errorf("got %s, want the trace of my-service", body)
	}
}
