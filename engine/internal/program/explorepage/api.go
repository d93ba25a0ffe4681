package explorepage

import (
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/ringctl/ringctl/engine/panics"
	"github.com/ringctl/ringctl/internal/traceclient"
)

const tenantHeader = "X-Scope-OrgID"

// clientFor returns a client of the API that has the credentials of a request, and no others.
func clientFor(caller *http.Request, api http.Handler) *traceclient.Client {
	return traceclient.New(traceclient.Config{URLs: []string{"http://tempod"}, Transport: inProcess{api, caller},
		Timeout: 24 * time.Hour}) // the API has a timeout of its own, and explains it
}

// inProcess passes requests to a handler without a connection.
type inProcess struct {
	api    http.Handler
	caller *http.Request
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
	return w.Result(), nil
}
