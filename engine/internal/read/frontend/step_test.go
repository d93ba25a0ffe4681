package frontend

import (
	"net/http"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
)

func TestRangeResultNamesItsStep(t *testing.T) {
	f := sourceFrontend(t, [][]byte{bareSpan(t)})
	mux := http.NewServeMux()
	f.Routes(mux)
	w := call(mux, http.MethodGet, "/api/metrics/query_range?q={}|rate()&since=1h")
	if !strings.Contains(w.Body.String(), `"step":"15000000000"`) {
		t.Errorf("got status %d and %.300s, want the step 15s", w.Code, w.Body)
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
