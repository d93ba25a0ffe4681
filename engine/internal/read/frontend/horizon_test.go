package frontend

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// hoursAgo lists a block for each of the hours before the time of [frontendOf].
func hoursAgo(hours int) (blocks []Block) {
	for i := range hours {
		end := time.Unix(1_700_000_000, 0).Add(-time.Duration(i)*time.Hour - time.Minute)
		blocks = append(blocks, Block{ID: fmt.Sprint(i), Start: end.Add(-time.Hour).UnixNano(), End: end.UnixNano()})
	}
	return blocks
}

func TestRequestsWithoutAStart(t *testing.T) {
	const values, names, searchAll = "/api/v2/search/tag/name/values?", "/api/v2/search/tags?", "/api/search?q={}"
	ofTenant := func(string) tenant.Limits {
		return tenant.Limits{Read: tenant.Read{MaxSearchDuration: tenant.Duration(3 * time.Hour)}}
	}
	byDefault, set := Config{MaxSearch: 5 * time.Hour}, Config{MaxSearch: 5 * time.Hour, MaxSearchIsChosen: true}
	for _, tt := range []struct {
		cfg    Config
		path   string
		blocks int
		mark   string
	}{
		{byDefault, searchAll, 10, ""},
		{byDefault, values + "start=1", 10, ""},
		{byDefault, values, 1, "9 blocks older than 1h0m0s"},
		{byDefault, names, 1, "add start or since"},
		{set, searchAll, 5, "5 blocks older than 5h0m0s, because the request has no start (query_frontend.max_d"},
		{set, "/api/v2/traces/7", 10, ""},
		{Config{MaxSearchIsChosen: true}, searchAll, 10, ""},
		{Config{MaxSearch: time.Hour, Limits: ofTenant}, searchAll, 3, "read.max_search_duration"},
	} {
		s, read := &stub{addrs: []string{"q1"}, blocks: hoursAgo(10)}, 0
		s.run = func(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
			read += len(job.Blocks)
			return job.EmptyResponse(), nil
		}
		tt.cfg.RefusePartial = true
		w := call(mux(s, tt.cfg), http.MethodGet, tt.path)
		mark := w.Header().Get("Warning")
		marked := strings.Contains(mark, tt.mark) && (mark == "") == (tt.mark == "")
		if w.Code != http.StatusOK || read != tt.blocks || !marked {
			t.Errorf("%s: got status %d, %d blocks and the mark %q; want 200, %d and %q",
				tt.path, w.Code, read, mark, tt.blocks, tt.mark)
		}
	}
}

// BenchmarkFirstTagLookup completes a span name for Grafana with empty caches. Each hour has a block of 20,000 spans.
func BenchmarkFirstTagLookup(b *testing.B) {
	store, spans := &catalogtest.Bucket{}, make([]catalogtest.Span, 20_000)
	for i := range spans {
		spans[i] = catalogtest.Span{Trace: 1 + i/10, Number: 1 + i}
	}
	m := catalogtest.UploadBlock(b, store, "t", time.Unix(1_699_999_000, 0), time.Unix(1_700_000_000, 0), spans)
	for _, hours := range []int{1, 168} {
		s := &stub{addrs: []string{"q1"}, blocks: hoursAgo(hours)}
		s.run = func(ctx context.Context, _ string, job *query.Job) (*query.Response, error) {
			var sources []columnar.Source
			for range job.Blocks { // all have the same content
				open, err := block.Open(ctx, store, "t", m.ID, block.OpenOptions{})
				if err != nil {
					return nil, err
				}
				sources = append(sources, open)
			}
			return executor.NewQuery(&job.Request, nil, sources).Run(ctx, 2)
		}
		api := mux(s, Config{})
		b.Run(fmt.Sprint("hours=", hours), func(b *testing.B) {
			for b.Loop() {
				w := call(api, http.MethodGet, `/api/v2/search/tag/name/values?q={resource.service.name="shop"}`)
				if !strings.Contains(w.Body.String(), "op 4") {
					b.Fatalf("got %d %s, want the name op 4", w.Code, w.Body)
				}
			}
		})
	}
}
