package explorepage_test

import (
	"bufio"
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
