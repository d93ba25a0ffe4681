package server

import (
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

// requestMetrics measures the requests of the HTTP API, under the name that Tempo's rules and dashboards use.
type requestMetrics struct{ duration *prometheus.HistogramVec }

func newRequestMetrics(reg prometheus.Registerer) *requestMetrics {
	m := &requestMetrics{metric.NewHistogramVec(prometheus.HistogramOpts{Name: "tempo_request_duration_seconds",
		Help:    "Duration of HTTP requests.",
		Buckets: []float64{.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 25, 50, 100}},
		[]string{"method", "route", "status_code"})}
	reg.MustRegister(m.duration)
	return m
}

var knownMethods = []string{http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut,
	http.MethodDelete, http.MethodOptions}

var notInRoute = regexp.MustCompile(`[^a-z0-9]+`)

// route returns the label of a pattern: api_traces_traceid for "GET /api/traces/{traceID}".
func route(pattern string) string {
	path := pattern[strings.Index(pattern, "/"):]
	return strings.Trim(notInRoute.ReplaceAllString(strings.ToLower(path), "_"), "_")
}

// wrap measures the requests that the mux passes to h.
func (m *requestMetrics) wrap(pattern string, h http.Handler) http.Handler {
	route := route(pattern)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		began, recorder := time.Now(), &statusRecorder{w, http.StatusOK}
		h.ServeHTTP(recorder, r)
		method := r.Method
		if !slices.Contains(knownMethods, method) {
			method = "other" // clients can invent any number of methods
		}
		m.duration.WithLabelValues(method, route, strconv.Itoa(recorder.status)).Observe(time.Since(began).Seconds())
	})
}

// statusRecorder remembers the status of a response.
type statusRecorder struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements [http.ResponseWriter].
func (r *statusRecorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// Unwrap lets [http.ResponseController] find the connection.
func (r *statusRecorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }
