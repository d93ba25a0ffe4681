package explorepage

import (
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/ringctl/ringctl/engine/panics"
	"github.com/ringctl/ringctl/internal/traceclient"
)

const tenantHeader = "X-Scope-OrgID"

// localAPI is a client of this process.
type localAPI struct{ *traceclient.Client }

// KeepsLastSteps spares package explore the queries that find the steps which Tempo drops.
func (localAPI) KeepsLastSteps() {}

// clientFor returns a client of the API that has the credentials of a request, and no others.
func clientFor(caller *http.Request, api http.Handler, p *progress) localAPI {
	return localAPI{traceclient.New(traceclient.Config{URLs: []string{"http://tempod"},
		Transport: inProcess{api, caller, p}, Timeout: 24 * time.Hour})} // the API explains its own timeout
}

// inProcess passes requests to a handler without a connection.
type inProcess struct {
	api      http.Handler
	caller   *http.Request
	progress *progress
}

// RoundTrip implements [http.RoundTripper].
func (p inProcess) RoundTrip(r *http.Request) (_ *http.Response, err error) {
	defer panics.Recover(&err) // queries run in goroutines of their own
	r = r.Clone(r.Context())
	r.RemoteAddr = p.caller.RemoteAddr
	for _, name := range []string{"Authorization", tenantHeader} {
		if value := p.caller.Header.Get(name); value != "" {
			r.Header.Set(name, value)
		}
	}
	w := httptest.NewRecorder()
	p.api.ServeHTTP(w, r)
	p.progress.finish(w.Code == http.StatusOK)
	return w.Result(), nil
}
