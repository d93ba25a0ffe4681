package frontend

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/script"
)

// TestPartialResults queries a cluster that loses a block and a replica. Paths are not escaped; TRACE is the id of a trace
// that two replicas have.
func TestPartialResults(t *testing.T) {
	s := scatter(t, rand.New(rand.NewSource(1)), querytest.Random(1, 40))
	id := shared(t, idsOf(t, s.heads[1]), idsOf(t, s.heads[0]))
	mux := http.NewServeMux()
	s.frontend().Routes(mux)
	script.Run(t, "testdata/partial.txt", func(t *testing.T) func([]string) string {
		return func(args []string) string {
			switch rest := strings.Join(args[1:], " "); args[0] {
			case "remove-block":
				delete(s.blocks, rest)
			case "stop-replica":
				s.down = rest
			case "get":
				return statusOf(mux, strings.ReplaceAll(rest, "TRACE", id.String()))
			default:
				t.Fatalf("unknown command %q", args[0])
			}
			return ""
		}
	})
}

// statusOf returns whether a response is complete.
func statusOf(mux http.Handler, path string) string {
	path, params, _ := strings.Cut(path, "?")
	q := url.Values{}
	for param := range strings.SplitSeq(params, "&") {
		if k, v, ok := strings.Cut(param, "="); ok {
			q.Set(k, v)
		}
	}
	w := call(mux, http.MethodGet, path+"?"+q.Encode())
	if w.Code != http.StatusOK {
		return fmt.Sprintf("%d: %s", w.Code, strings.TrimSpace(w.Body.String()))
	}
	var text struct{ Status, Message string }
	if err := json.Unmarshal(w.Body.Bytes(), &text); err != nil {
		return err.Error()
	}
	if warning := w.Header().Get("Warning"); warning != "" {
		text.Status, text.Message = "Warning", warning
	}
	if text.Status == "" {
		return "200: complete"
	}
	return fmt.Sprintf("200: %s: %s", text.Status, text.Message)
}

// shared is the first id that both lists have.
func shared(t *testing.T, a, b []trace.ID) trace.ID {
	t.Helper()
	for _, x := range a {
		for _, y := range b {
			if x == y {
				return x
			}
		}
	}
	t.Fatal("no id in common")
	return trace.ID{}
}

func idsOf(t *testing.T, m *querytest.Memory) []trace.ID {
	t.Helper()
	traces, err := m.Traces(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return traces.IDs
}

func TestPartialResultsAreRefused(t *testing.T) {
	s := scatter(t, rand.New(rand.NewSource(1)), querytest.Random(1, 40))
	id := idsOf(t, s.heads[0])[0].String()
	delete(s.blocks, "b3")
	f, mux := s.frontend(), http.NewServeMux()
	f.cfg.RefusePartial, f.cfg.MultiTenant = true, true
	f.cfg.Limits = func(id string) tenant.Limits {
		return tenant.Limits{Read: tenant.Read{AllowPartialResults: id == "lenient"}}
	}
	f.Routes(mux)
	for _, path := range []string{"/api/search", "/api/search/tags", "/api/v2/search/tag/name/values", "/api/traces/" + id, "/api/v2/traces/" + id, "/api/metrics/query", "/api/metrics/query_range"} {
		byDefault, q := http.StatusServiceUnavailable, "{}"
		if strings.Contains(path, "v2/traces") {
			byDefault = http.StatusOK
		} else if strings.Contains(path, "metrics") {
			q = "{}|rate()"
		}
		for _, c := range []struct {
			tenants, param, header string
			want                   int
		}{
			{"a", "", "", byDefault},
			{"a|lenient", "", "", byDefault},
			{"lenient", "", "", http.StatusOK},
			{"a", "true", "", http.StatusOK},
			{"a", "", "true", http.StatusOK},
			{"lenient", "false", "true", http.StatusServiceUnavailable},
			{"a", "maybe", "", http.StatusBadRequest},
		} {
			target := path + "?q=" + q + "&partial=" + c.param
			if strings.Contains(path, "/tag") {
				target += "&start=1"
			}
			w := call(mux, http.MethodGet, target, "X-Scope-OrgID", c.tenants, partialHeader, c.header)
			named := strings.Contains(w.Body.String()+w.Header().Get("Warning"), "block b3")
			if w.Code != c.want || !named && c.want != http.StatusBadRequest {
				t.Errorf("%s with %+v: status %d, %.200s; want %d and the missing block", path, c, w.Code, w.Body, c.want)
			}
		}
	}
}
