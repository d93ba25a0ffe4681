package trials

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// servePages lets a node describe itself in the way of its product, and returns its HTTP port.
func (n *node) servePages() (int, error) {
	console, err := ringadmin.New(ringadmin.Config{Gossip: n.cluster}, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		return 0, err
	}
	mux := http.NewServeMux()
	mux.Handle("/memberlist", console.Handler())
	switch {
	case n.Product == "tempod":
		n.describeAsTempod(mux)
	case !n.Hidden:
		n.describeAsTempo(mux)
	}
	return httptest.NewServer(mux).Listener.Addr().(*net.TCPAddr).Port, nil
}

func (n *node) ringSettings() string {
	return fmt.Sprintf(`ingester:
  lifecycler:
    id: %s
    unregister_on_shutdown: %t
    ring:
      replication_factor: %d
      zone_awareness_enabled: %t
      heartbeat_timeout: %s
`, n.Name, !n.StaysLeaving, n.ReplicationFactor, n.ZoneAware, n.HeartbeatTimeout)
}

func (n *node) describeAsTempod(mux *http.ServeMux) {
	var leases ringapi.LeaseTable
	describe := func(granted []ringapi.Lease) ringapi.Node {
		report := ringapi.Node{Product: "tempod", Instances: []string{n.Name}, Settings: n.ringSettings(), Leases: granted}
		if n.unready.Load() {
			report.NotReady = "starting"
		}
		return report
	}
	n.cluster.HandleCalls(func(request []byte) (any, error) {
		granted, err := leases.Handle(request, time.Now())
		return describe(granted), err
	})
	mux.HandleFunc(ringapi.PathNode, func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(describe(leases.List(time.Now())))
	})
}

func (n *node) describeAsTempo(mux *http.ServeMux) {
	mux.HandleFunc("/status/config", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `GET /status/config
---
target: scalable-single-binary
metrics_generator: {}
distributor: {extend_writes: %t}
server: {grpc_listen_port: %d}
memberlist: {advertise_addr: 127.0.0.1, advertise_port: %d}
%s`, !n.Unextended, n.Port, n.GossipPort, n.ringSettings())
	})
	mux.HandleFunc("/ready", func(w http.ResponseWriter, _ *http.Request) {
		if n.unready.Load() {
			http.Error(w, "starting", http.StatusServiceUnavailable)
		}
	})
}
