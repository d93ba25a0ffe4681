package client_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// simulatedCluster returns the configuration of a client for processes that each respond after a delay, and have 50 kB
// of settings and 100 kB of metrics. One server stands for all of them.
func simulatedCluster(b *testing.B, processes int, delay time.Duration) client.Config {
	d := clienttest.Ring("ingester", processes, 128, time.Now(), "a", "b", "c")
	var nodes []string
	ids := map[string]string{} // by HTTP address
	for id := range d.Instances {
		host := fmt.Sprintf("127.0.%d.%d", 1+len(nodes)/200, 1+len(nodes)%200)
		clienttest.Edit(d, id, func(i *ring.Instance) { i.Addr = host + ":9095" })
		nodes, ids[host+":3200"] = append(nodes, fmt.Sprintf(`{"Name":%q,"Addr":%q,"Port":7946}`, id, host)), id
	}
	other := "other:\n" + strings.Repeat("    some_other_key: 1234\n", 2000)
	metrics := "process_resident_memory_bytes 6e+08\ntempo_build_info{version=\"2.10.8\"} 1\n" +
		strings.Repeat("some_other_metric_bucket{operation=\"some operation\",le=\"0.25\"} 1234\n", 1500)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		<-time.After(delay)
		switch {
		case r.URL.RawQuery != "":
			_, _ = w.Write(ring.EncodeValue(d))
		case r.URL.Path == "/memberlist":
			fmt.Fprintf(w, `{"SortedMembers":[%s],"Store":{%q:{"CodecID":"ringDesc"}}}`, strings.Join(nodes, ","), ingester)
		case r.URL.Path == "/metrics":
			fmt.Fprint(w, metrics)
		case r.URL.Path == "/status/config":
			fmt.Fprintf(w, "%smemberlist: {bind_port: 7946}\ningester: {lifecycler: {id: %s, ring: {replication_factor: 3}}}", other, ids[r.Host])
		}
	}))
	b.Cleanup(server.Close)
	connect := func(ctx context.Context, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", server.Listener.Addr().String())
	}
	transport := &http.Transport{DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return connect(ctx, addr) }}
	return client.Config{HTTP: []string{"http://127.0.1.1:3200"}, HTTPPort: 3200,
		HTTPClient: &http.Client{Transport: transport}, Dial: connect}
}

// readAnew reads a cluster with a client that knows nothing yet, as a command does.
func readAnew(b *testing.B, cfg client.Config) (*client.Client, *model.Snapshot) {
	c, err := client.New(cfg)
	if err != nil {
		b.Fatal(err)
	}
	s, err := c.Snapshot(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	return c, s
}

// BenchmarkStatus reads a cluster of 300 processes that each respond after 20 ms.
func BenchmarkStatus(b *testing.B) {
	cfg := simulatedCluster(b, 300, 20*time.Millisecond)
	for b.Loop() {
		_, s := readAnew(b, cfg)
		b.ReportMetric(float64(s.Rings[0].HealthyCount-len(s.Rings[0].Unconfirmed())), "ready")
	}
}

// BenchmarkProcesses does the work of ringctl processes for 1,000 processes that each respond after 1 ms.
func BenchmarkProcesses(b *testing.B) {
	cfg := simulatedCluster(b, 1000, time.Millisecond)
	cfg.Patient = true
	for b.Loop() {
		c, s := readAnew(b, cfg)
		read := slices.DeleteFunc(c.Processes(b.Context(), s), func(p client.ProcessStatus) bool { return !p.HasMetrics })
		b.ReportMetric(float64(len(read)), "with-figures")
	}
}
