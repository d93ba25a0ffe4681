package frontend

import (
	"cmp"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Mux registers handlers for patterns like [http.ServeMux].
type Mux interface {
	Handle(pattern string, h http.Handler)
}

// endpoint handles a request. An error is sent to the client unless the response has started; then the connection is closed.
type endpoint func(s *session, w *response, r *http.Request) error

// Routes registers the HTTP API.
func (f *Frontend) Routes(mux Mux) {
	mux.Handle("/api/echo", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "echo") //nolint:errcheck // the client has left
	}))
	for path, route := range map[string]struct {
		op     string
		handle endpoint
	}{
		"/api/traces/{traceID}":    {"traces", (*session).serveTraceV1},
		"/api/v2/traces/{traceID}": {"traces", (*session).serveTraceV2},
		"/api/v2/traces":           {"traces", (*session).serveTraces},
		"/api/v2/traces/diff":      {"traces", (*session).serveDiff},
		"/api/search":              {"search", (*session).serveSearch},
		"/api/metrics/query_range": {"metrics", (*session).serveQueryRange},
		"/api/metrics/query":       {"metrics", (*session).serveQueryInstant},

		"/api/search/tags":             {"metadata", (*session).serveTagsV1},
		"/api/v2/search/tags":          {"metadata", (*session).serveTagsV2},
		"/api/search/tag/{rest...}":    {"metadata", (*session).serveTagValuesV1}, // {tag}/values
		"/api/v2/search/tag/{rest...}": {"metadata", (*session).serveTagValuesV2},
	} {
		mux.Handle(path, f.handler(route.op, route.handle))
	}
}

// readTimeout bounds the time a client takes to read a response. A slow client occupies memory until then.
const readTimeout = time.Minute

func (f *Frontend) handler(op string, handle endpoint) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodPost && r.Method != http.MethodHead {
			w.Header().Set("Allow", "GET, HEAD, POST")
			http.Error(w, "use GET", http.StatusMethodNotAllowed)
			return
		}
		control := http.NewResponseController(w)
		if control.SetWriteDeadline(time.Now().Add(f.cfg.Timeout+readTimeout)) == nil {
			defer control.SetWriteDeadline(time.Time{}) //nolint:errcheck // the connection is closed then
		}
		out := &response{ResponseWriter: w, acceptsGzip: acceptsGzip(r.Header.Get("Accept-Encoding"))}
		from := client{r.RemoteAddr, r.Header.Get}
		err := f.serve(r.Context(), op, r.Header.Get("X-Scope-OrgID"), from, func(s *session) error {
			if err := s.choosePartial(cmp.Or(r.URL.Query().Get(partialParam), r.Header.Get(partialHeader))); err != nil {
				return err
			}
			return handle(s, out, r)
		})
		switch {
		case err == nil:
		case out.started:
			panic(http.ErrAbortHandler) // the client must not take an incomplete response for a complete one
		default:
			f.writeError(w, err)
		}
	})
}

func (f *Frontend) writeError(w http.ResponseWriter, err error) {
	code := httpStatus(err)
	if code >= http.StatusInternalServerError {
		f.log.Error("query failed", "err", err)
	}
	if code == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", strconv.Itoa(int(retryAfter/time.Second)))
	}
	http.Error(w, message(err), code)
}

const (
	typeJSON     = "application/json"
	typeProtobuf = "application/protobuf"
)

func wantsProtobuf(r *http.Request) bool {
	return strings.Contains(r.Header.Get("Accept"), typeProtobuf)
}

// warn reports in a header what is missing from a response whose message has no field for it.
func (s *session) warn(w *response, missing []string) {
	s.countPartial(missing)
	if len(missing) == 0 {
		return
	}
	w.Header().Set("Warning", "199 - "+strconv.QuoteToASCII(joinMissing(missing)))
}
