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

func TestLimitsAreNoFailures(t *testing.T) {
	read := func(received, refused, limited int) count {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `# TYPE tempo_distributor_spans_received_total counter
tempo_distributor_spans_received_total %d
# TYPE tempo_receiver_refused_spans counter
tempo_receiver_refused_spans %d
# TYPE tempo_discarded_spans_total counter
tempo_discarded_spans_total{reason="rate_limited"} %d
`, received, refused, limited)
		}))
		defer server.Close()
		net := &transport.Network{HTTP: server.Client(), Timeout: time.Minute, Now: time.Now}
		all, err := net.Metrics(t.Context(), []string{server.URL})
		if len(all) != 1 {
			t.Fatalf("got no metrics: %v", err)
		}
		return counts(all[0], product.Named("tempo").Traffic.Writes)[""]
	}
	before := read(100, 5, 5)
	for _, c := range []struct{ refused, limited, want int }{{45, 45, 0}, {45, 5, 40}, {45, 35, 10}} {
		if got := read(200, c.refused, c.limited).since(before); got.Failed != c.want || got.Total != 100 {
			t.Errorf("%+v: got %+v, want %d of 100 failed", c, got, c.want)
		}
	}
}
