package generator

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/testing/await"
)

// TestPrometheus sends to a real Prometheus, which also scrapes, and evaluates the rules in contrib.
func TestPrometheus(t *testing.T) {
	binary := os.Getenv("RINGCTL_TEST_PROMETHEUS")
	if binary == "" {
		t.Skip("set RINGCTL_TEST_PROMETHEUS to the path of prometheus")
	}
	rules, err := filepath.Abs("../../../contrib/prometheus/tempod-generator-rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	version, err := exec.Command(binary, "--version").CombinedOutput()
	if err != nil {
		t.Fatal(err)
	}
	messages := []string{"prometheus.WriteRequest"}
	if !strings.Contains(string(version), "version 2.") {
		messages = append(messages, "io.prometheus.write.v2.Request")
	}
	for _, message := range messages {
		t.Run(message, func(t *testing.T) { testPrometheus(t, binary, rules, message) })
	}
}

func testPrometheus(t *testing.T, binary, rules, message string) {
	var g *Generator
	page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { g.ServeHTTP(w, r) }))
	defer page.Close()
	api := startPrometheus(t, binary, fmt.Sprintf("global: {scrape_interval: 1s, evaluation_interval: 1s}\nrule_files: [%q]\n"+
		"scrape_configs: [{job_name: scraped, static_configs: [{targets: [%q]}]}]\n", rules, strings.TrimPrefix(page.URL, "http://")))

	e := remotewrite.DefaultEndpoint()
	e.URL, e.ProtobufMessage = api+"/api/v1/write", message
	dir := t.TempDir()
	w, err := remotewrite.Open(remotewrite.Config{Dir: filepath.Join(dir, "queue"), Endpoints: []remotewrite.EndpointConfig{e}, FlushDeadline: 10 * time.Second,
		Headers: func(string) map[string]string { return nil }}, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	var l tenant.Limits
	l.MetricsGenerator.Processors = []string{"span-metrics", "service-graphs"}
	l.MetricsGenerator.GenerateNativeHistograms = "both"
	g, err = Open(Config{Dir: filepath.Join(dir, "series"), CollectionInterval: time.Second, Processor: DefaultProcessors(), Instance: "g1",
		Limits: func(string) tenant.Limits { return l }}, w, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 2)
	go func() { done <- w.Run(ctx) }()
	go func() { done <- g.Run(ctx, nil) }()
	defer func() {
		stop()
		for range 2 {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	}()
	twice := export(100, 100)
	push(t, g, append(export(0, 100), twice...))
	push(t, g, append(export(200, 100), twice...))

	const sent = `{__metrics_gen_instance="g1"}`
	for query, want := range map[string]string{
		`sum(traces_spanmetrics_calls_total` + sent + `)`:                               "300",
		`sum(traces_spanmetrics_calls_total{job="scraped"})`:                            "300",
		`sum(traces_spanmetrics_latency_bucket{__metrics_gen_instance="g1",le="+Inf"})`: "300",
		`sum(histogram_count(traces_spanmetrics_latency` + sent + `))`:                  "300",
		`sum(traces_service_graph_request_total` + sent + `)`:                           "300",
		`min_over_time(sum(traces_spanmetrics_calls_total` + sent + `)[1m:1s])`:         "0", // a new series starts with 0
		`count(service:requests:rate5m{service="shop"} > 0)`:                            "1",
		`count(service_graph:requests:rate5m{client="user",server="shop"} > 0)`:         "1",
	} {
		eventually(t, query, want, func() string { return ask(api, query) })
	}
	eventually(t, "exemplars", "true", func() string {
		body, err := get(api + "/api/v1/query_exemplars?query=" + url.QueryEscape("traces_spanmetrics_latency_bucket"+sent) + fmt.Sprintf("&start=%d&end=%d", time.Now().Unix()-60, time.Now().Unix()+60))
		return fmt.Sprint(err == nil && strings.Contains(body, "traceID"))
	})
}

// startPrometheus returns the URL of a new Prometheus, which ends with the test.
func startPrometheus(t *testing.T, binary, config string) string {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "prometheus.yaml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := l.Addr().String()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	log := &strings.Builder{}
	cmd := exec.CommandContext(t.Context(), binary, "--config.file", file, "--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", addr,
		"--web.enable-remote-write-receiver", "--enable-feature", "exemplar-storage,native-histograms")
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait() // killed with the context
		if t.Failed() {
			t.Log(log)
		}
	})
	eventually(t, "ready", "true", func() string {
		_, err := get("http://" + addr + "/-/ready")
		return fmt.Sprint(err == nil)
	})
	return "http://" + addr
}

func get(url string) (string, error) {
	resp, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	var b strings.Builder
	if err := resp.Write(&b); err != nil {
		return "", err
	}
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("status %s", resp.Status)
	}
	return b.String(), nil
}

// ask returns the value of a query with one result.
func ask(api, query string) string {
	resp, err := http.Get(api + "/api/v1/query?query=" + url.QueryEscape(query))
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result []struct{ Value [2]any } }
	}
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil {
		return err.Error()
	}
	if len(answer.Data.Result) != 1 {
		return fmt.Sprintf("%d results %s", len(answer.Data.Result), answer.Error)
	}
	return fmt.Sprint(answer.Data.Result[0].Value[1])
}

// eventually polls until got returns want.
func eventually(t *testing.T, what, want string, got func() string) {
	t.Helper()
	await.Until(t, what, func() error {
		if have := got(); have != want {
			return fmt.Errorf("%s, want %s", have, want)
		}
		return nil
	})
}
