// Package kubeapi calls the API server of Kubernetes, for ringctl and for tempod. docs/decisions/0022-kubernetes.md
// explains why it is no typed client of client-go.
package kubeapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/naming"
	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// ServiceAccount is the directory in which Kubernetes mounts the credentials of a pod.
const ServiceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

const (
	// timeout bounds a request with its repetitions, and maxResponse its response.
	timeout     = 30 * time.Second
	maxResponse = 256 << 20
	// tries bounds the attempts of a request that an overloaded server turns away.
	tries = 3
)

// Client calls one API server. It is safe for concurrent use.
type Client struct {
	URL string
	// TokenFile has the bearer token, if one is needed. It is read for each request, because Kubernetes renews it.
	TokenFile string
	HTTP      *http.Client
}

// InCluster returns the client and the namespace of the service account in dir. server is a HOST:PORT.
func InCluster(server, dir string) (c *Client, namespace string, err error) {
	name, nameErr := textfile.Read(filepath.Join(dir, "namespace"))
	secure, err := security.Follow(security.Config{CAPath: filepath.Join(dir, "ca.crt")})
	if err = errors.Join(nameErr, err); err != nil {
		return nil, "", fmt.Errorf("read the service account: %w", err)
	}
	transport := secure.Transport(&http.Transport{IdleConnTimeout: time.Minute})
	web := &http.Client{Transport: transport, CheckRedirect: security.KeepTLS}
	return &Client{"https://" + server, filepath.Join(dir, "token"), web}, strings.TrimSpace(string(name)), nil
}

func (c *Client) send(ctx context.Context, method, path string, content []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, c.URL+path, bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	if c.TokenFile != "" {
		token, err := textfile.Read(c.TokenFile)
		if err != nil {
			return nil, err
		}
		req.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	}
	return c.HTTP.Do(req)
}

// Do sends JSON to a path. A status other than success is also an error. After a 429 with Retry-After, it waits and
// repeats the request, unless that stops a pod: the decision for that would be stale by then.
func (c *Client) Do(ctx context.Context, method, path string, content []byte) (code int, body []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	repeats := method != http.MethodDelete && !strings.HasSuffix(path, "/eviction")
	for try := 1; ; try++ {
		resp, err := c.send(ctx, method, path, content)
		if err != nil {
			return 0, nil, err
		}
		body, err = io.ReadAll(io.LimitReader(resp.Body, maxResponse))
		resp.Body.Close()
		if code = resp.StatusCode; err != nil || code/100 == 2 {
			return code, body, err
		}
		seconds, err := strconv.Atoi(resp.Header.Get("Retry-After"))
		again := err == nil && code == http.StatusTooManyRequests && repeats && try < tries
		if !again || clock.Sleep(ctx, time.Duration(seconds)*time.Second) != nil {
			return code, nil, StatusError(code, body)
		}
	}
}

// Get decodes the object at a path.
func (c *Client) Get(ctx context.Context, path string, into any) (code int, err error) {
	code, body, err := c.Do(ctx, http.MethodGet, path, nil)
	if err == nil {
		err = json.Unmarshal(body, into)
	}
	return code, err
}

// StatusError returns the error in a response.
func StatusError(code int, body []byte) error {
	var status struct{ Message string }
	if err := json.Unmarshal(body, &status); err != nil || status.Message == "" {
		status.Message = strings.TrimSpace(string(body[:min(len(body), 200)]))
	}
	return fmt.Errorf("%s: %s", http.StatusText(code), naming.Printable(status.Message))
}
