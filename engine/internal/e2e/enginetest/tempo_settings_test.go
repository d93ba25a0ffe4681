package enginetest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"

	"github.com/ringctl/ringctl/engine/internal/read/frontend/tempopb"
)

// TestTempoSettingsTakeEffect follows settings with Tempo's names from the file to the responses.
func TestTempoSettingsTakeEffect(t *testing.T) {
	t.Parallel()
	var labelled atomic.Bool
	samples := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		packed, _ := io.ReadAll(r.Body)
		if body, _ := snappy.Decode(nil, packed); bytes.Contains(body, []byte("team\x12\x0dsingle-tenant")) {
			labelled.Store(true)
		}
	}))
	defer samples.Close()
	n := single(t, t.TempDir(), fmt.Sprintf(`
distributor: {receivers: {zipkin: {endpoint: "127.0.0.1:0", parse_string_tags: true}}}
query_frontend:
  search: {default_spans_per_span_set: 7, max_spans_per_span_set: 0, max_duration: 0}
  metrics: {max_response_series: 2, max_exemplars: 0}
metrics_generator:
  registry: {inject_tenant_id_as: team, collection_interval: 1s}
  storage: {remote_write: [{url: %q}]}
`, samples.URL))
	n.launch()
	now, spans := time.Now(), []anySpan{}
	for id := range int64(150) {
		spans = append(spans, anySpan{1, id + 1, now.UnixMicro(), now.UnixMicro() + 5, fmt.Sprint(id)})
	}
	senders{t: t, n: n.ready()}.all()["zipkin-v2"](spans)
	for spss, want := range map[string]int{"": 7, "&spss=200": 150} {
		var found tempopb.SearchResponse
		err := getStrictly(n, fmt.Sprintf("/api/search?start=1&end=%d&q=%s%s", now.Unix()+60, url.QueryEscape("{ .tag >= 0 }"), spss), &found)
		if len(found.GetTraces()) != 1 || len(found.GetTraces()[0].GetSpanSet().GetSpans()) != want {
			t.Errorf("search%s: %v, %v; want %d spans", spss, &found, err, want)
		}
	}
	var rates tempopb.QueryRangeResponse
	q := url.QueryEscape("{ } | rate() by (.tag)")
	err := getStrictly(n, fmt.Sprintf("/api/metrics/query_range?start=%d&end=%d&step=60s&q=%s", now.Unix()-120, now.Unix()+120, q), &rates)
	if len(rates.GetSeries()) != 2 || strings.Contains(rates.String(), "exemplars:") {
		t.Errorf("metrics: %v, %v; want 2 series without exemplars", &rates, err)
	}
	until(t, "samples with the tenant as a label", func() error {
		if !labelled.Load() {
			return errors.New("none has arrived")
		}
		return nil
	})
}
