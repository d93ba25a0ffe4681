// Package rest implements buckets on object stores with a REST API of their own.
// Packages gcs and azure describe those of Google and Azure; a [Bucket] adds
// retries, ranges, uploads in parts and errors that name their cause.
package rest

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/bucketio"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/renewing"
	"github.com/ringctl/ringctl/internal/support/security"
)

const (
	attempts   = 8
	firstPause = 100 * time.Millisecond
	maxPause   = 5 * time.Second
	maxMessage = 4 << 10 // of an error response
)

// Client sends requests and repeats those that fail temporarily.
type Client struct {
	http *http.Client
	sign func(*http.Request) error // adds credentials; nil: none are needed
}

// NewClient returns a client that gives up on unresponsive servers. Reading a body may take as long as the context allows.
func NewClient(sign func(*http.Request) error, secure *tls.Config) *Client {
	dialer := &net.Dialer{Timeout: 5 * time.Second, KeepAlive: 15 * time.Second}
	transport := bucketio.Transport(&http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           dialer.DialContext,
		TLSClientConfig:       secure,
		TLSHandshakeTimeout:   10 * time.Second,
		ResponseHeaderTimeout: time.Minute,
		IdleConnTimeout:       90 * time.Second,
		MaxIdleConns:          256,
		MaxIdleConnsPerHost:   256,
		DisableCompression:    true, // return objects as they were stored
	})
	return &Client{sign: sign, http: &http.Client{Transport: transport, CheckRedirect: security.KeepTLS}}
}

// Bearer returns a function that signs requests with tokens of OAuth 2.
func Bearer(tokens renewing.Tokens) func(*http.Request) error {
	return func(r *http.Request) error {
		token, err := tokens.Get(r.Context())
		if err == nil {
			token.SetAuthHeader(r)
		}
		return err
	}
}

// Request is one call of an API.
type Request struct {
	Method string
	URL    string
	Header map[string]string
	Body   []byte
	Accept []int // status codes that are no errors, in addition to 2xx
}

// StatusError is a response that reports a failure.
type StatusError struct {
	Code    int
	Message string
	// IsFromStore is true if the response has a header or a body by which the stores differ from a proxy before them.
	IsFromStore bool
}

// Error implements error.
func (e *StatusError) Error() string {
	return strings.TrimSpace(fmt.Sprintf("status %d %s: %s", e.Code, http.StatusText(e.Code), e.Message))
}

func (e *StatusError) temporary() bool {
	return e.Code == http.StatusRequestTimeout || e.Code == http.StatusTooManyRequests || e.Code >= 500 && e.Code != http.StatusNotImplemented
}

// Do sends a request. The caller closes the body of the response.
func (c *Client) Do(ctx context.Context, r Request) (*http.Response, error) {
	pauses := backoff.Policy{First: firstPause, Max: maxPause, Jitter: 0.5}
	for try := 1; ; try++ {
		resp, err := c.once(ctx, r)
		if err == nil {
			return resp, nil
		}
		var failed *StatusError
		isFinal := (errors.As(err, &failed) && !failed.temporary()) || errors.Is(err, renewing.ErrRefused)
		if isFinal || try == attempts || ctx.Err() != nil {
			return nil, err
		}
		if clock.Sleep(ctx, pauses.Delay(try-1)) != nil {
			return nil, err
		}
	}
}

func (c *Client) once(ctx context.Context, r Request) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, r.Method, r.URL, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	for k, v := range r.Header {
		req.Header.Set(k, v)
	}
	if c.sign != nil {
		if err := c.sign(req); err != nil {
			return nil, err
		}
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode/100 == 2 || slices.Contains(r.Accept, resp.StatusCode) {
		return resp, nil
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, maxMessage))
	return nil, &StatusError{resp.StatusCode, strings.Join(strings.Fields(string(text)), " "), isFromStore(resp, text)}
}

func isFromStore(resp *http.Response, body []byte) bool {
	var google struct{ Error struct{ Code int } }
	return resp.Header.Get("X-Ms-Request-Id") != "" || resp.Header.Get("X-Guploader-Uploadid") != "" ||
		(json.Unmarshal(body, &google) == nil && google.Error.Code == resp.StatusCode)
}

// Call sends a request and returns the header and the whole body of the response.
func (c *Client) Call(ctx context.Context, r Request) (*http.Response, []byte, error) {
	resp, err := c.Do(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return resp, body, err
}
