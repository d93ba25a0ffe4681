package client_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// BenchmarkStatus reads a cluster of 300 processes that each respond after 20 ms and have 50 kB of settings. One server
// stands for all of them.
func BenchmarkStatus(b *testing.B) {
	const processes = 300
	d := clienttest.Ring("ingester", processes, 128, time.Now(), "a", "b", "c")
	var nodes []string
	ids := map[string]string{} // by HTTP address
	for id := range d.Instances {
		host := fmt.Sprintf("127.0.%d.%d", 1+len(nodes)/200, 1+len(nodes)%200)
		clienttest.Edit(d, id, func(i *ring.Instance) { i.Addr = host + ":9095" })
		nodes, ids[host+":3200"] = append(nodes, fmt.Sprintf(`{"Name":%q,"Addr":%q,"Port":7946}`, id, host)), id
	}
	other := "other:\n" + strings.Repeat("    some_other_key: 1234\n", 2000)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		<-time.After(20 * time.Millisecond)
		switch {
		case r.URL.RawQuery != "":
			_, _ = w.Write(ring.EncodeValue(d))
		case r.URL.Path == "/memberlist":
			fmt.Fprintf(w, `{"SortedMembers":[%s],"Store":{%q:{"CodecID":"ringDesc"}}}`, strings.Join(nodes, ","), ingester)
		case r.URL.Path == "/status/config":
			fmt.Fprintf(w, "%smemberlist: {bind_port: 7946}\ningester: {lifecycler: {id: %s, ring: {replication_factor: 3}}}", other, ids[r.Host])
		}
	}))
	defer server.Close()
	connect := func(ctx context.Context, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", server.Listener.Addr().String())
	}
	transport := &http.Transport{DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, addr string) (net.Conn, error) { return connect(ctx, addr) }}
	for b.Loop() {
		c, err := client.New(client.Config{HTTP: []string{"http://127.0.1.1:3200"}, HTTPPort: 3200,
			HTTPClient: &http.Client{Transport: transport}, Dial: connect})
		if err != nil {
			b.Fatal(err)
		}
		s, err := c.Snapshot(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(s.Rings[0].HealthyCount-len(s.Rings[0].Unconfirmed())), "ready")
	}
}
