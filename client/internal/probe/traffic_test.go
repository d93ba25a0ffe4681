package probe

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// tempoWrites reads the counters of a distributor of Tempo.
func tempoWrites(t *testing.T, received, accepted, refused, limited int) count {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `# TYPE tempo_distributor_spans_received_total counter
tempo_distributor_spans_received_total %d
# TYPE tempo_receiver_accepted_spans counter
tempo_receiver_accepted_spans %d
# TYPE tempo_receiver_refused_spans counter
tempo_receiver_refused_spans %d
# TYPE tempo_discarded_spans_total counter
tempo_discarded_spans_total{reason="rate_limited"} %d
`, received, accepted, refused, limited)
	}))
	defer server.Close()
	net := &transport.Network{HTTP: server.Client(), Timeout: time.Minute, Now: time.Now}
	all, err := net.Metrics(t.Context(), []string{server.URL})
	if len(all) != 1 {
		t.Fatalf("got no metrics: %v", err)
	}
	return counts(all[0], product.Named("tempo").Traffic.Writes)[""]
}

func TestLimitsAreNoFailures(t *testing.T) {
	before := tempoWrites(t, 100, 95, 5, 5)
	for _, c := range []struct{ limited, want int }{{45, 0}, {5, 40}, {35, 10}} {
		if got := tempoWrites(t, 200, 155, 45, c.limited).since(before); got.Failed != c.want || got.Total != 100 {
			t.Errorf("%+v: got %+v, want %d of 100 failed", c, got, c.want)
		}
	}
}

// Without Kafka, Tempo counts spans as received ten seconds before it counts them as refused.
func TestAWriteCountsWhenItEnds(t *testing.T) {
	idle, hanging := tempoWrites(t, 100, 100, 0, 0), tempoWrites(t, 103, 100, 0, 0)
	if got := hanging.since(idle); got.Total != 0 {
		t.Errorf("while the write hangs: got %+v, want no write", got)
	}
	if got := tempoWrites(t, 103, 100, 3, 0).since(hanging); got.Total != 3 || got.Failed != 3 {
		t.Errorf("when it fails: got %+v, want 3 of 3 failed", got)
	}
	if got := tempoWrites(t, 103, 103, 0, 0).since(hanging); got.Total != 3 || got.Failed != 0 {
		t.Errorf("when it succeeds: got %+v, want 0 of 3 failed", got)
	}
}
