// Package traceclient calls the HTTP APIs for traces of tempod and Tempo.
//
// Start with [New]. A [Client] of the query API searches and reads traces; one of an OTLP/HTTP receiver imports them.
// [Locate] and [LocateReceivers] find their URLs in a cluster. Errors are of type [model.Error], and all text from a server is
// printable, except in OTLP bytes.
package traceclient

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const (
	// DefaultTimeout is longer than that of tempod's queries, so that the server explains a timeout.
	DefaultTimeout = 90 * time.Second
	dialTimeout    = 10 * time.Second
	maxResponse    = 512 << 20
	maxErrorText   = 1 << 10
	typeProtobuf   = "application/protobuf"
	typeJSON       = "application/json"
)

// Config describes the servers of one API and the credentials for them.
type Config struct {
	// OneResponse makes a lookup return what fits into one response, so that the limits of the server bound its memory.
	OneResponse bool
	// URLs are the base URLs of equivalent servers. A user in a URL selects basic authentication with Token as the password.
	URLs []string
	// Tenant and Token are sent unless they are empty.
	Tenant, Token string
	TLS           *tls.Config
	// Actor names the caller in the audit log and the journal of tempod, unless it is empty.
	Actor string
	// Dial replaces the network dialer and the proxy of the environment.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// Transport replaces the network, for a server in the same process.
	Transport http.RoundTripper
	// Timeout bounds each request; zero is [DefaultTimeout].
	Timeout time.Duration
}

// Client sends requests for one tenant. It is safe for concurrent use.
type Client struct {
	cfg     Config
	http    *http.Client
	current atomic.Int32 // index of the URL that responded last
	orders  atomic.Bool  // the server is known to order searches
}

// New returns a client. It does not connect.
func New(cfg Config) *Client {
	t := &http.Transport{TLSClientConfig: cfg.TLS, MaxIdleConnsPerHost: parallelLookups, IdleConnTimeout: 30 * time.Second}
	dial := cfg.Dial
	if dial == nil {
		t.Proxy = http.ProxyFromEnvironment
		dial = func(ctx context.Context, addr string) (net.Conn, error) {
			return (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", addr)
		}
	}
	t.DialContext = func(ctx context.Context, _, addr string) (net.Conn, error) {
		conn, err := dial(ctx, addr)
		if err != nil {
			return nil, dialError{err}
		}
		return conn, nil
	}
	// A redirect would take the tenant to another server, and turn a POST into a GET.
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &Client{cfg: cfg, http: &http.Client{Transport: cmp.Or[http.RoundTripper](cfg.Transport, t),
		Timeout: cmp.Or(cfg.Timeout, DefaultTimeout), CheckRedirect: stay}}
}

// dialError marks a request that was not sent, so that another server may take it.
type dialError struct{ error }

func (e dialError) Unwrap() error { return e.error }

// Close closes the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// URL returns the base URL of the server in use.
func (c *Client) URL() string { return c.cfg.URLs[c.current.Load()] }

// Request is a call of a path below the base URL.
type Request struct {
	Method string // "" is GET
	Path   string
	Query  url.Values
	Body   []byte
	// ContentType is that of Body, Accept that of the response; "" is JSON.
	ContentType, Accept string
}

// Response is a response with a status of success.
type Response struct {
	Header http.Header
	Body   []byte
}

// StatusError is a response with any other status. It is the cause of a [model.Error].
type StatusError struct {
	Status     int
	Message    string
	RetryAfter time.Duration // 0 if the server names no time
}

// Error returns the status and the message of the server.
func (e *StatusError) Error() string {
	return fmt.Sprintf("status %d: %s", e.Status, cmp.Or(e.Message, http.StatusText(e.Status)))
}

// Status returns the HTTP status that caused an error; 0 if there was no response.
func Status(err error) int {
	if e, ok := errors.AsType[*StatusError](err); ok {
		return e.Status
	}
	return 0
}

// Do sends a request with the tenant and the token to the first server that accepts a connection.
func (c *Client) Do(ctx context.Context, r Request) (*Response, error) {
	if len(c.cfg.URLs) == 0 {
		return nil, model.Fail(model.CodeUsage, "", "", "no URL of a server is known")
	}
	first := int(c.current.Load())
	for tried := 1; ; tried++ {
		at := (first + tried - 1) % len(c.cfg.URLs)
		resp, err := c.send(ctx, c.cfg.URLs[at], r)
		if _, unsent := errors.AsType[dialError](err); unsent && tried < len(c.cfg.URLs) && ctx.Err() == nil {
			continue
		}
		c.current.Store(int32(at))
		if err != nil {
			return nil, c.explain(c.cfg.URLs[at], err)
		}
		return resp, nil
	}
}

func (c *Client) send(ctx context.Context, base string, r Request) (*Response, error) {
	req, err := http.NewRequestWithContext(ctx, r.Method, strings.TrimSuffix(base, "/")+r.Path, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	req.URL.RawQuery = r.Query.Encode()
	req.Header.Set("Accept", cmp.Or(r.Accept, typeJSON))
	if c.cfg.Actor != "" {
		req.Header.Set("X-Ringctl-Actor", c.cfg.Actor)
	}
	if r.Body != nil {
		req.Header.Set("Content-Type", cmp.Or(r.ContentType, typeJSON))
	}
	if c.cfg.Tenant != "" {
		req.Header.Set("X-Scope-OrgID", c.cfg.Tenant)
	}
	if user := req.URL.User; user != nil {
		req.SetBasicAuth(user.Username(), c.cfg.Token)
	} else if c.cfg.Token != "" {
		req.Header.Set("Authorization", "Bearer "+c.cfg.Token)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		return nil, statusError(resp)
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse+1))
	if err == nil && len(body) > maxResponse {
		err = fmt.Errorf("the response is larger than %d bytes", maxResponse)
	}
	return &Response{Header: resp.Header, Body: body}, err
}

func statusError(resp *http.Response) *StatusError {
	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxErrorText)) // the status decides
	text := string(body)
	switch contentType := resp.Header.Get("Content-Type"); {
	case resp.StatusCode/100 == 3:
		text = "redirected to " + resp.Header.Get("Location")
	case strings.HasPrefix(contentType, "text/html"):
		text = ""
	case contentType == typeOTLP:
		text = string(field(body, 2).bytes) // google.rpc.Status
	}
	seconds, _ := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 16)
	return &StatusError{Status: resp.StatusCode, Message: tracetree.Text(strings.TrimSpace(text)),
		RetryAfter: time.Duration(seconds) * time.Second}
}

// explain adds the exit code and the next step to the error of a request.
func (c *Client) explain(base string, err error) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // without the whole query
	}
	e := &model.Error{Code: model.CodeNoView, Op: base, Err: err}
	timeout, isNetwork := errors.AsType[net.Error](err)
	_, unsent := errors.AsType[dialError](err)
	switch status := Status(err); {
	case status == http.StatusUnauthorized:
		e.Code, e.Hint = model.CodeUsage, "pass the tenant with --tenant, and its token with --token-file if the cluster has tokens"
	case status == http.StatusForbidden:
		e.Code, e.Hint = model.CodeRefused, "check that the token has this access to the tenant"
	case status == http.StatusNotFound, status == http.StatusMethodNotAllowed, status/100 == 3:
		e.Hint = "check the URL: --api names a query-frontend, --otlp an OTLP/HTTP receiver"
	case status == http.StatusGatewayTimeout:
		e.Code = model.CodeTimeout
	case status/100 == 4 && status != http.StatusTooManyRequests:
		e.Code, e.Op = model.CodeUsage, ""
	case isNetwork && timeout.Timeout() && !unsent:
		e.Code, e.Hint = model.CodeTimeout, "--timeout allows more time"
	case errors.Is(err, io.EOF) && !unsent:
		e.Err = fmt.Errorf("the server closed the connection without a response (%w)", err)
		e.Hint = "the server may have restarted or timed out: Tempo drops a response that takes longer than its " +
			"server.http_server_write_timeout (30s); raise that timeout, or query a shorter range"
	}
	return e
}

// unexpected returns the error for a successful response that is not of the API.
func (c *Client) unexpected(what string, cause error) error {
	return model.Fail(model.CodeNoView, c.URL(), "check that the URL points to the query API of tempod or Tempo",
		"the response is not %s: %s", what, tracetree.Line(cause.Error()))
}
