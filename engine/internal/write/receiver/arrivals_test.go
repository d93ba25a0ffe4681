package receiver

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/support/outcomes"
	"github.com/ringctl/ringctl/internal/support/clock"
)

func TestOnlySteadyRefusalsOfSpansCount(t *testing.T) {
	fail := func(err error) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { writeError(w, typeJSON, err) }
	}
	mistaken := func(m mistake) http.HandlerFunc {
		return func(w http.ResponseWriter, req *http.Request) { refuse(w, req, http.StatusNotFound, m) }
	}
	noToken := status.Error(codes.Unauthenticated, "secret")
	for name, c := range map[string]struct {
		path    string
		pause   time.Duration
		respond http.HandlerFunc
		want    string
	}{
		"an SDK without a token":  {"/v1/traces", 5 * time.Second, fail(noToken), "tenants.token_file"},
		"no tenant":               {"/v1/traces", time.Second, fail(tenantError{noToken}), "multitenancy_enabled"},
		"an unknown reason":       {"/v1/traces", time.Second, fail(status.Error(codes.DataLoss, "secret")), "status 500"},
		"a wrong path":            {"/", time.Second, mistaken(mistake{"path", "secret"}), "wrong port, path"},
		"a stranger now and then": {"/v1/traces", 10 * time.Second, fail(noToken), ""},
		"a burst of a scanner":    {"/", time.Second / 10, fail(noToken), ""},
		"metrics":                 {"/v1/metrics", time.Second, mistaken(wrongSignal("metrics")), ""},
		"logs without a token":    {"/v1/logs", time.Second, fail(noToken), ""},
		"reported by the sink":    {"/v1/traces", time.Second, fail(outcomes.Reported(noToken)), ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRefusals(slog.New(slog.DiscardHandler), prometheus.NewRegistry())
			for range 50 {
				_ = clock.Sleep(t.Context(), c.pause) // virtual time
				r.handler(source{}, c.respond).ServeHTTP(httptest.NewRecorder(),
					httptest.NewRequest(http.MethodPost, c.path, strings.NewReader("spans")))
			}
			r.arrivals.add("", time.Now())
			got := r.arrivals.summary(time.Now())
			if (got.Refused > 0) != (c.want != "") || !strings.Contains(got.Reason, c.want) ||
				strings.Contains(got.Reason, "secret") {
				t.Errorf("%s: got %+v, want the reason %q without the message of the error", name, got, c.want)
			}
			if got := r.arrivals.summary(time.Now().Add(time.Minute)); got != nil {
				t.Errorf("%s: got %+v a minute later, want nothing", name, got)
			}
		})
	}
}
