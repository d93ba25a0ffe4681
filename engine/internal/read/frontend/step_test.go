package frontend

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
)

func TestRangeResultNamesItsStep(t *testing.T) {
	f := sourceFrontend(t, [][]byte{bareSpan(t)})
	mux := http.NewServeMux()
	f.Routes(mux)
	for agent, want := range map[string]bool{
		"curl/8.5.0": true, "Grafana/13.2.2": true, "Grafana/14.0.0 (linux; amd64)": true,
		"Grafana/13.2.1": false, "Grafana/9.5.20-pre": false, "Grafana": false, "Go-http-client/1.1": false, "": false,
	} {
		r := httptest.NewRequest(http.MethodGet, "/api/metrics/query_range?q={}|rate()&since=1h", http.NoBody)
		r.Header.Set("User-Agent", agent)
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		if got := strings.Contains(w.Body.String(), `"step":"15000000000"`); got != want || w.Code != http.StatusOK {
			t.Errorf("%s: got status %d and a step: %v, want %v", agent, w.Code, got, want)
		}
	}
	stream, err := streamingClient(t, f).MetricsQueryRange(t.Context(), &tempopb.QueryRangeRequest{
		Query: "{ } | rate()", Start: uint64(querytest.Epoch), End: uint64(querytest.Epoch + 3600e9),
	})
	if err != nil {
		t.Fatal(err)
	}
	if first, err := stream.Recv(); err != nil || first.GetStep() != 15e9 {
		t.Errorf("got the streamed step %d and %v, want 15s", first.GetStep(), err)
	}
}
