package explorepage_test

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/admin/explorepage"
)

func TestViewShowsCountsEarlyAndEndsWithItsClient(t *testing.T) {
	began, canceled := make(chan bool, 10), make(chan bool, 10)
	page, err := explorepage.New(explorepage.Config{API: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.FormValue("q"), "quantile") {
			began <- true
			<-r.Context().Done()
			canceled <- true
		}
		if strings.Contains(r.FormValue("q"), "status_code") {
			_, _ = io.WriteString(w, `{"metrics": {}}`)
			return
		}
		_, _ = io.WriteString(w, `{"metrics": {}, "series": [{
			"labels": [{"key": "resource.service.name", "value": {"stringValue": "cart"}}],
			"samples": [{"timestampMs": "`+r.FormValue("end")+`000", "value": 77}]}]}`)
	})})
	must(t, err)
	server := httptest.NewServer(page)
	defer server.Close()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"?from=14d", nil)
	must(t, err)
	r.Header.Set("Accept", "application/x-ndjson")
	resp, err := server.Client().Do(r)
	must(t, err)
	defer resp.Body.Close()
	if !resp.Uncompressed {
		t.Error("the updates were sent without compression")
	}
	var line string
	for lines := bufio.NewReader(resp.Body); !strings.Contains(line, `"html"`); {
		line, err = lines.ReadString('\n')
		must(t, err)
	}
	if !strings.HasPrefix(line, `{"done":3,`) || !strings.Contains(line, ">77<") || strings.Contains(line, `"status":`) {
		t.Fatalf("got %s, want an unfinished view with 77 requests after 3 queries", line)
	}
	<-began
	must(t, resp.Body.Close())
	<-canceled
}

func TestLongTableIsDrawnOnce(t *testing.T) {
	page, err := explorepage.New(explorepage.Config{API: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		series := make([]string, 500)
		for i := range series {
			series[i] = fmt.Sprintf(`{"labels": [{"key": "resource.service.name", "value": {"stringValue": "s%d"}}],
				"samples": [{"timestampMs": "%s000", "value": 77}]}`, i, r.FormValue("end"))
		}
		_, _ = io.WriteString(w, `{"metrics": {}, "series": [`+strings.Join(series, ",")+"]}")
	})})
	must(t, err)
	w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/?from=1h", nil)
	r.Header.Set("Accept", "application/x-ndjson")
	page.ServeHTTP(w, r)
	charts, rows := strings.Count(w.Body.String(), `class=\"charts`), strings.Count(w.Body.String(), "<tr data-name")
	if charts != 2 || rows != 500 {
		t.Errorf("got the charts %d times and %d rows, want them twice and 500", charts, rows)
	}
}
