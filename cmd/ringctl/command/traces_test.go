package command

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/traces"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

func init() {
	kinds["TraceSearch"], kinds["Trace"] = &traceclient.Results{}, traces.LinkedTrace{}
	kinds["TraceTransfer"] = traceclient.Transfer{}
	kinds["QueryList"], kinds["QueryFormList"] = &traceapi.QueryList{}, &traceapi.QueryFormList{}
	kinds["OverrideList"] = &traceapi.OverrideList{}
	kinds["LimitList"] = []traceapi.Limit{}
	kinds["TraceSize"] = &traceapi.Size{}
	kinds["TraceLosses"] = &traceapi.LossList{}
	kinds["TraceDeletion"], kinds["TraceDeletions"], kinds["TracePinList"] = document.TraceDeletion{}, &traceapi.DeletionList{}, []traceapi.Pin{}
}

// traceServer imitates the APIs of Tempo or tempod, with the traces 1 to traces.
type traceServer struct {
	mu               sync.Mutex
	traces, maxLimit int
	reject           int // spans of each import
	orders, hostile  bool
	missing          string
	requests         []string
}

func (s *traceServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := r.URL.Query()
	if strings.HasPrefix(q.Get("q"), "{ link:traceID") {
		fmt.Fprint(w, `{"metrics":{}}`)
		return
	}
	if id, ok := strings.CutPrefix(r.URL.Path, "/api/v2/traces/"); ok {
		s.lookup(w, id)
		return
	}
	s.requests = append(s.requests, strings.Join(strings.Fields(fmt.Sprintln(r.URL.Path, q.Get("q"), q.Get("start"), q.Get("end"),
		q.Get("limit"), q.Get("cursor"), r.Header.Get("X-Scope-OrgID"), r.Header.Get("Authorization"))), " "))
	switch r.URL.Path {
	case "/api/search":
		s.search(w, q)
	case "/v1/traces":
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header().Set("Content-Type", "application/x-protobuf")
		if s.reject > 0 {
			_, _ = w.Write(appendField(nil, 1, appendField([]byte{1 << 3, byte(s.reject)}, 2, []byte("too large"))))
		}
	default:
		http.NotFound(w, r)
	}
}

func appendField(b []byte, n protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, n, protowire.BytesType), value)
}

func (s *traceServer) lookup(w http.ResponseWriter, text string) {
	id, _ := trace.ParseID(text)
	spans, h := treetest.Checkout(), treetest.Hostile
	if s.hostile {
		spans = []treetest.Span{{ID: 1, Service: h, Name: h, Error: h, To: time.Second, Attributes: []string{h, h}}}
	}
	var body []byte
	if int(id[15]) <= s.traces {
		body = appendField(nil, 1, treetest.OTLP(id, spans...))
	}
	if s.missing != "" {
		body = appendField(append(body, 3<<3, 1), 4, []byte(s.missing))
	}
	w.Header().Set("Content-Type", "application/protobuf")
	_, _ = w.Write(body)
}

func (s *traceServer) search(w http.ResponseWriter, q url.Values) {
	limit, _ := strconv.Atoi(q.Get("limit"))
	ordered, from := s.orders && strings.Contains(q.Get("q"), "order="), 0
	if cursor := q.Get("cursor"); ordered && cursor != "" {
		if _, err := fmt.Sscanf(cursor, "after/%d", &from); err != nil {
			http.Error(w, "invalid cursor", http.StatusBadRequest)
			return
		}
	}
	if s.maxLimit > 0 && limit > s.maxLimit {
		http.Error(w, "limit exceeds max limit", http.StatusBadRequest)
		return
	}
	name, to := "POST /checkout", min(from+limit, s.traces)
	if s.hostile {
		name = treetest.Hostile
	}
	var traces []any
	for i := from + 1; i <= to; i++ {
		traces = append(traces, map[string]any{"traceID": fmt.Sprintf("%x", i), "rootServiceName": "frontend", "rootTraceName": name,
			"startTimeUnixNano": fmt.Sprint(treetest.Start.UnixNano()), "durationMs": 240, "spanSets": []any{map[string]int{"matched": 2}},
			"serviceStats": map[string]any{"frontend": map[string]int{"spanCount": 6, "errorCount": 1}}})
	}
	result := map[string]any{"traces": traces, "metrics": struct{}{}}
	if ordered && q.Has("cursor") && len(traces) == limit {
		result["nextCursor"] = fmt.Sprint("after/", to)
	}
	if s.missing != "" {
		w.Header().Set("Warning", "199 - "+strconv.Quote(s.missing))
	}
	_ = json.NewEncoder(w).Encode(result)
}

// configure applies KEY=VALUE settings, and resets all others.
func (s *traceServer) configure(settings []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	values := map[string]string{}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		values[key] = value
	}
	number := func(key string) int { n, _ := strconv.Atoi(values[key]); return n }
	s.traces, s.maxLimit, s.reject, s.requests = number("traces"), number("max-limit"), number("reject"), nil
	s.orders, s.hostile, s.missing = values["orders"] != "", values["hostile"] != "", values["missing"]
}

// TestTraces runs testdata/traces.txt. Its commands are:
//
//	server KEY=VALUE...    configure the server, whose URL is SERVER
//	ringctl ...            print the output, the messages and the exit code
//	requests               print the searches and imports since the last call
//	write FILE TEXT        create a file
//	files                  list the files with their numbers of lines
func TestTraces(t *testing.T) {
	script.Run(t, "testdata/traces.txt", func(t *testing.T) func([]string) string {
		s, dir := &traceServer{}, t.TempDir()
		server := httptest.NewServer(s)
		t.Cleanup(server.Close)
		expand, shorten := strings.NewReplacer("SERVER", server.URL, "DIR", dir), strings.NewReplacer(server.URL, "SERVER", dir, "DIR")
		return func(args []string) string {
			for i := range args {
				args[i] = expand.Replace(args[i])
			}
			var out bytes.Buffer
			switch args[0] {
			case "server":
				s.configure(args[1:])
			case "requests":
				s.mu.Lock()
				defer s.mu.Unlock()
				out.WriteString(strings.Join(s.requests, "\n"))
				s.requests = nil
			case "write":
				if err := os.WriteFile(args[1], []byte(strings.Join(args[2:], " ")), 0o600); err != nil {
					t.Fatal(err)
				}
			case "files":
				files, _ := filepath.Glob(filepath.Join(dir, "*.jsonl*"))
				for _, file := range files {
					text, _ := os.ReadFile(file)
					fmt.Fprintln(&out, file, bytes.Count(text, []byte("\n")))
				}
			default:
				code := Run(t.Context(), Env{Args: args[1:], Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out,
					Now:    func() time.Time { return treetest.Start },
					Getenv: func(name string) string { return map[string]string{"HOME": dir}[name] }})
				fmt.Fprintln(&out, "exit", code)
			}
			return shorten.Replace(out.String())
		}
	})
}
