package frontend

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/testing/script"
)

const lookupTraces = `
trace 1
1 shop checkout 0ms+100ms server
  2 shop load 5ms+40ms client http.response.size=1000 attempt=1
    3 cart items 6ms+30ms server
      4 cart select 7ms+2ms client db.table="a"
      5 cart select 9ms+2ms client db.table="a"
      6 cart select 11ms+2ms client db.table="a"
      7 cart select 13ms+2ms client db.table="b"
      8 cart select 15ms+2ms client db.table="b"
  9 shop pay 50ms+40ms client error
trace 2
1 shop checkout 0ms+300ms server
  2 shop load 5ms+44ms client http.response.size=1040 attempt=2 cached=true
    3 cart items 6ms+33ms server
      4 cart select 7ms+2ms client db.table="a"
  5 shop pay 50ms+240ms client
    6 bank charge 55ms+200ms server error
`

// lookups serves lookupTraces; the trace 3 is partial.
type lookups struct {
	stub
	traces [][]byte
}

func (l *lookups) RunJob(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
	switch n := int(job.TraceID[15]); n {
	case 1, 2:
		return &query.Response{Trace: l.traces[n-1]}, nil
	case 3:
		return &query.Response{Trace: l.traces[0], Missing: []gap.Gap{{Text: "block 7"}}}, nil
	}
	return &query.Response{}, nil
}

// spanNames lists the names of the spans in a response, and its status.
func spanNames(t *testing.T, body []byte) string {
	var r struct {
		Trace struct {
			ResourceSpans []struct {
				ScopeSpans []struct{ Spans []struct{ Name string } }
			}
		}
		Status, Message string
	}
	if err := json.Unmarshal(body, &r); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, resource := range r.Trace.ResourceSpans {
		for _, scope := range resource.ScopeSpans {
			for _, s := range scope.Spans {
				names = append(names, s.Name)
			}
		}
	}
	return strings.TrimSpace(fmt.Sprintf("%v\n%s %s", names, r.Status, r.Message))
}

func TestLookupScript(t *testing.T) {
	script.Run(t, "testdata/lookups.txt", func(t *testing.T) func([]string) string {
		traces, err := querytest.ParseSpans(lookupTraces)
		if err != nil {
			t.Fatal(err)
		}
		f, m := frontendOf(respond(nil, nil), Config{}), http.NewServeMux()
		f.runner = &lookups{traces: traces}
		f.Routes(m)
		return func(args []string) string {
			w := httptest.NewRecorder()
			if args[0] == "diff" {
				m.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/api/v2/traces/diff", strings.NewReader(args[1])))
			} else {
				values := url.Values{}
				for arg := range strings.SplitSeq(strings.Join(args[2:], " "), " & ") {
					key, value, _ := strings.Cut(arg, "=")
					values.Set(key, value)
				}
				w = call(m, http.MethodGet, "/api/v2/traces/"+args[1]+"?"+values.Encode())
			}
			switch {
			case w.Code != http.StatusOK:
				return fmt.Sprint(w.Code, " ", w.Body)
			case args[0] == "diff":
				return string(bytes.ReplaceAll(bytes.ReplaceAll(w.Body.Bytes(), []byte(`},"`), []byte("},\n\"")), []byte("},{"), []byte("},\n{")))
			}
			return spanNames(t, w.Body.Bytes())
		}
	})
}
