// Package localapi calls the HTTP API of this process without a connection.
//
// The web UI and the MCP server use the same client as ringctl, so all three treat errors and partial results alike.
package localapi

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/ringctl/ringctl/internal/support/panics"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// TenantHeader names the tenant of a request.
const TenantHeader = "X-Scope-OrgID"

// Transport passes requests to a handler, with the credentials of a caller and no others.
type Transport struct {
	Handler http.Handler
	// Header and RemoteAddr describe the request that has caused the calls. Both may be empty.
	Header     http.Header
	RemoteAddr string
	// Finished, unless it is nil, gets the status of each response.
	Finished func(status int)
}

// RoundTrip implements [http.RoundTripper]. Queries run in goroutines of their own, where no HTTP server would recover
// from a panic, so a panic becomes an error.
func (t Transport) RoundTrip(r *http.Request) (_ *http.Response, err error) {
	defer panics.Recover(&err)
	inner := r.Clone(r.Context())
	inner.RemoteAddr = t.RemoteAddr
	for _, name := range []string{"Authorization", TenantHeader} {
		if values := t.Header.Values(name); len(values) > 0 {
			inner.Header[http.CanonicalHeaderKey(name)] = values
		}
	}
	w := httptest.NewRecorder()
	if err := t.serve(w, inner); err != nil {
		return nil, err
	}
	if t.Finished != nil {
		t.Finished(w.Code)
	}
	response := w.Result()
	response.Request = r
	return response, nil
}

// serve returns an error if the handler aborts its response, which is no bug to report.
func (t Transport) serve(w http.ResponseWriter, r *http.Request) (err error) {
	defer func() {
		if p := recover(); p == http.ErrAbortHandler { //nolint:errorlint // a value of panic
			err = errors.New("the query failed while its result was sent")
		} else if p != nil {
			panic(p)
		}
	}()
	t.Handler.ServeHTTP(w, r)
	return nil
}

// Client is a client of the query API of this process.
type Client struct{ *traceclient.Client }

// New returns a client that uses a transport.
func New(t Transport) Client {
	const timeout = 24 * time.Hour // the API explains its own timeout
	return Client{traceclient.New(traceclient.Config{
		URLs: []string{"http://tempod"}, Transport: t, Timeout: timeout, OneResponse: true,
	})}
}

// KeepsLastSteps spares package explore the queries that find the steps which Tempo drops.
func (Client) KeepsLastSteps() bool { return true }
