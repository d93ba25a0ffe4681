package assembly

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/await"
)

const tokensOfTenants = `
- {token: token-of-the-shop-00, tenants: [shop], access: [admin]}
- {token: token-of-the-operator, access: [admin]}
`

// marksOfPayroll occur in everything that belongs to the tenant payroll: its name, spans, limits and reasons.
var marksOfPayroll = []string{"payroll", "hr-backend", "salary", "7654321", "7.654321e+06", "lawsuit"}

// request sends a request with a body in JSON, unless that is nil.
func request(t *testing.T, method, address string, header http.Header, body any) (status int, text string) {
	t.Helper()
	var sent bytes.Buffer
	if body != nil {
		must(t, json.NewEncoder(&sent).Encode(body))
	}
	req, err := http.NewRequestWithContext(t.Context(), method, address, &sent)
	must(t, err)
	req.Header = http.Header{"Content-Type": {"application/json"}, "If-Match": {"0"}}
	maps.Copy(req.Header, header)
	req.Host = header.Get("Host")
	resp, err := http.DefaultClient.Do(req)
	must(t, err)
	defer resp.Body.Close()
	got, err := io.ReadAll(resp.Body)
	must(t, err)
	return resp.StatusCode, string(got)
}

func bearer(token string) http.Header { return http.Header{"Authorization": {"Bearer " + token}} }

// addressOf returns the address of a listener by its name in the ready line.
func addressOf(e *Engine, name string) string {
	_, rest, _ := strings.Cut(e.ReadyLine(), " "+name+"=")
	return strings.Fields(rest)[0]
}

// runWithPayroll returns a process with tenants, in which payroll has data of every kind. tokens may be "".
func runWithPayroll(t *testing.T, tokens string) *Engine {
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "file.yaml")
		must(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	limits := file("overrides: {payroll: {ingestion: {burst_size_bytes: 7654321, tenant_shard_size: 1}}}")
	settings := fmt.Sprintf("multitenancy_enabled: true\noverrides: {per_tenant_override_config: %q}\n", limits)
	payroll := http.Header{"X-Scope-Orgid": {"payroll"}, "Authorization": {"Bearer " + adminToken}}
	if tokens != "" {
		settings += fmt.Sprintf("tenants: {token_file: %q}\n", file(tokens))
		payroll.Set("Authorization", "Bearer token-of-the-operator")
	}
	e := runEveryFeature(t, settings)
	export := fmt.Sprintf(exampleExport, exampleTrace, time.Now().Unix())
	export = strings.NewReplacer(`"shop"`, `"hr-backend"`, "buy", "salary").Replace(export)
	api := "http://" + addressOf(e, "http")
	for _, step := range []struct {
		method, address string
		body            any
		shows           string
	}{
		{"POST", "http://" + addressOf(e, "otlp-http") + "/v1/traces", json.RawMessage(export), ""},
		{"POST", api + "/api/overrides", object{"cost_attribution": object{"dimensions": object{"salary": ""}}}, ""},
		{"PUT", api + traceapi.Pins + "/" + exampleTrace, traceapi.PinRequest{Reason: "lawsuit"}, ""},
		{"POST", api + traceapi.Deletions, traceapi.DeleteRequest{TraceIDs: []string{"abc"}, Reason: "lawsuit"}, ""},
		{"GET", api + "/metrics/generated", nil, "hr-backend"},
		{"GET", api + "/status/runtime_config", nil, "7654321"},
		{"GET", api + "/metrics", nil, `tenant="payroll"`},
	} {
		await.Until(t, step.address+" works for payroll", func() error {
			status, text := request(t, step.method, step.address, payroll, step.body)
			if status != http.StatusOK || !strings.Contains(text, step.shows) {
				return fmt.Errorf("status %d: %.300s", status, text)
			}
			return nil
		})
	}
	return e
}

// TestNoRouteShowsAnotherTenant sends the example of every operation. [TestResponsesMatchOpenAPI] makes sure that each
// route has one.
func TestNoRouteShowsAnotherTenant(t *testing.T) {
	shop := http.Header{"X-Scope-Orgid": {"shop"}}
	viaGateway := bearer("token-of-the-operator")
	maps.Copy(viaGateway, shop)
	for tokens, senders := range map[string][]http.Header{
		"": {shop, {"X-Scope-Orgid": {"shop|blog"}}, {"X-Scope-Orgid": {"*"}}},
		tokensOfTenants: {bearer("token-of-the-shop-00"), viaGateway, bearer("wrong"),
			{"X-Scope-Orgid": {"payroll"}}, {}},
	} {
		e := runWithPayroll(t, tokens)
		for _, op := range operations() {
			method, example := op.example()
			if method != http.MethodGet && !strings.HasPrefix(example, "/api/") {
				continue // these change the process, and respond with its state only
			}
			aboutPayroll := strings.ReplaceAll(example, parameters["tenant"].example, "payroll")
			asPage := strings.Replace(example, "format=json", "", 1)
			for _, target := range slices.Compact([]string{aboutPayroll, example, asPage}) {
				for _, header := range senders {
					status, text := request(t, method, "http://"+addressOf(e, "http")+target, header, op.body)
					if status == http.StatusForbidden { // a refusal repeats the name in the request
						text = strings.ReplaceAll(text, `"payroll"`, "")
					}
					for _, mark := range marksOfPayroll {
						if i := strings.Index(text, mark); i >= 0 {
							t.Errorf("%s %s with %v shows %.200q", method, target, header, text[max(i-100, 0):])
						}
					}
				}
			}
		}
	}
}

func TestOperatorsStillSeeAllTenants(t *testing.T) {
	e := runWithPayroll(t, tokensOfTenants)
	api := "http://" + addressOf(e, "http")
	const received = "tempo_distributor_spans_received_total"
	for want, header := range map[string]http.Header{
		received + `{tenant="payroll"} 1`: bearer("token-of-the-operator"),
		received + `{tenant="<all>"} 1`:   {},
	} {
		if _, text := request(t, http.MethodGet, api+"/metrics", header, nil); !strings.Contains(text, want) {
			t.Errorf("/metrics with %v lacks %s", header, want)
		}
	}
	if _, text := request(t, http.MethodGet, api+"/api/ring/v1/node", nil, nil); strings.Contains(text, e.ports.Pass) {
		t.Errorf("the HTTP port reveals the pass: %s", text)
	}

	// ringctl has no token, but it reaches the gossip port.
	c, err := client.New(client.Config{Seeds: []string{addressOf(e, "gossip")}, Label: e.cfg.Memberlist.ClusterLabel})
	must(t, err)
	s, err := c.Snapshot(t.Context())
	must(t, err)
	process := s.Probes().Processes[0]
	if process.Report.Pass != "" {
		t.Error("the pass is in a snapshot, which ringctl prints and saves")
	}
	another, err := client.New(c.Config())
	must(t, err)
	tenants, err := another.Generators(t.Context(), []string{process.URL})
	must(t, err)
	if len(tenants) != 1 || tenants[0].Tenant != "payroll" {
		t.Errorf("got the tenants %+v, want payroll", tenants)
	}
}

func TestEveryHTTPListenerRefusesForeignHosts(t *testing.T) {
	e := runEveryFeature(t, `distributor: {receivers: {zipkin: {endpoint: "auto:0"},
  jaeger: {protocols: {thrift_http: {endpoint: "auto:0"}}}}}`)
	for _, name := range []string{"http", "admin", "otlp-http", "zipkin", "jaeger-http"} {
		for _, op := range operations() {
			method, target := op.example()
			foreign := http.Header{"Host": {"news.example"}}
			status, text := request(t, method, "http://"+addressOf(e, name)+target, foreign, nil)
			if status != http.StatusMisdirectedRequest || !strings.Contains(text, "server.http_allowed_hosts") {
				t.Errorf("%s: %s: got status %d: %.200s", name, op.route, status, text)
			}
		}
	}
}

func TestNoRouteShowsASecret(t *testing.T) {
	const password = "plum-kettle-91"
	e := runEveryFeature(t, strings.ReplaceAll(`
storage: {trace: {s3: {secret_key: PASSWORD}}}
overrides: {defaults: {metrics_generator: {remote_write_headers: {Authorization: PASSWORD}}}}
metrics_generator:
  storage: {remote_write_flush_deadline: 1ms, remote_write: [{url: "http://ann:PASSWORD@127.0.0.1:0/"}]}
`, "PASSWORD", password))
	storeExampleTrace(t, e)
	targets := map[string][]string{}
	for _, op := range operations() {
		if method, target := op.example(); method == http.MethodGet {
			targets["http"] = append(targets["http"], target)
		}
	}
	_, index := request(t, http.MethodGet, "http://"+addressOf(e, "admin")+"/", nil, nil)
	for path := range strings.FieldsSeq(index) {
		takesLong := strings.HasSuffix(path, "/profile") || strings.HasSuffix(path, "/trace")
		if strings.HasPrefix(path, "/") && !takesLong {
			targets["admin"] = append(targets["admin"], path)
		}
	}
	if !slices.Contains(targets["admin"], "/debug/pprof/cmdline") {
		t.Fatalf("got the routes %q of the admin listener", targets["admin"])
	}
	for name, all := range targets {
		for _, target := range all {
			_, text := request(t, http.MethodGet, "http://"+addressOf(e, name)+target, nil, nil)
			showsFlags := strings.Contains(text, "-test.") // those of the test stand for flags with secrets
			if showsFlags || strings.Contains(text, password) || strings.Contains(text, adminToken) {
				t.Errorf("%s %s shows a secret or a flag: %.500s", name, target, text)
			}
		}
	}
}
