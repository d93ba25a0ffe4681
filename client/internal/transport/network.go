// Package transport sends single requests to the processes of a cluster and to etcd or Consul, and classifies their
// failures.
package transport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/naming"
	"github.com/ringctl/ringctl/internal/support/security"
)

const (
	// DefaultTimeout bounds a request for which no timeout is configured.
	DefaultTimeout = 10 * time.Second
	// ExchangeTimeout bounds one exchange of many, so that a node that hangs does not delay the results of all others.
	ExchangeTimeout = 5 * time.Second
	// maxPage bounds one HTTP response, and maxDocument one of tempod's ring API.
	maxPage     = 64 << 20
	maxDocument = 1 << 20
	// maxIdle bounds the connections that wait for their next request.
	maxIdle = 128
)

// Network sends requests to the processes of one cluster. It keeps connections only within [Network.Reusing].
type Network struct {
	// Label and TLS are the settings of gossip.
	Label string
	TLS   security.Outgoing
	// Timeout bounds each exchange with one process.
	Timeout time.Duration
	// Tunnel replaces the network dialer; nil if the cluster is reached directly.
	Tunnel func(ctx context.Context, addr string) (net.Conn, error)
	HTTP   *http.Client
	// Now is the clock that dates the responses.
	Now func() time.Time

	logins map[string]*url.Userinfo // by scheme and host
}

// passes has each [ringapi.Node].Pass by its [passKey]. All networks of the program share them, because a command may
// read a snapshot with one client, and the metrics of its processes with another.
var passes sync.Map

// passKey identifies an HTTP port. Clusters behind different tunnels may use the same addresses. A search tries a port
// with and without TLS, and a port with TLS must not be sent its pass in plain text.
type passKey struct {
	label, hostPort string
	hasTLS          bool
}

// NewHTTPClient returns a client that connects through a tunnel or, if that is nil, as the environment says.
func NewHTTPClient(conf security.Outgoing, timeout time.Duration,
	tunnel func(context.Context, string) (net.Conn, error)) *http.Client {
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConns: maxIdle, IdleConnTimeout: DefaultTimeout}
	if tunnel != nil {
		t.Proxy = nil
		t.DialContext = func(ctx context.Context, _, addr string) (net.Conn, error) { return tunnel(ctx, addr) }
	}
	return &http.Client{Timeout: timeout, Transport: conf.Transport(t), CheckRedirect: security.KeepTLS}
}

// Gossip returns a dialer for gossip ports whose exchanges take at most limit, and at most the configured timeout.
func (n *Network) Gossip(limit time.Duration) gossip.Dialer {
	return gossip.Dialer{Label: n.Label, TLS: n.TLS.Current(), Timeout: min(limit, n.Timeout), Dial: n.Tunnel}
}

// Dial connects to an address of the cluster.
func (n *Network) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if n.Tunnel != nil {
		return n.Tunnel(ctx, addr)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}

// CallNode sends a request to the gossip port of a tempod.
func (n *Network) CallNode(ctx context.Context, addr string, req ringapi.NodeRequest) (*ringapi.Node, error) {
	return n.callNode(ctx, addr, req, 0)
}

// DescribeNode reads the description of a tempod from its gossip port. Later requests to its HTTP port show the pass
// from that description, so that they need no token to see all tenants.
func (n *Network) DescribeNode(ctx context.Context, addr string, httpPort int) (*ringapi.Node, error) {
	return n.callNode(ctx, addr, ringapi.NodeRequest{}, httpPort)
}

// callNode never returns the pass, because reports are printed and saved.
func (n *Network) callNode(
	ctx context.Context, addr string, req ringapi.NodeRequest, httpPort int,
) (*ringapi.Node, error) {
	var report ringapi.Node
	if err := n.Gossip(ExchangeTimeout).Call(ctx, addr, req, &report); err != nil {
		return nil, Printable(err)
	}
	if report.Pass != "" && httpPort != 0 {
		passes.Store(passKey{n.Label, net.JoinHostPort(Host(addr), strconv.Itoa(httpPort)), report.HTTPS}, report.Pass)
	}
	report.Pass = ""
	return &report, nil
}

type reusingKey struct{}

// Reusing returns a context whose HTTP requests share their connections, until end is called. Each new connection
// costs a round trip, and several more with TLS or through Kubernetes.
func (n *Network) Reusing(ctx context.Context) (_ context.Context, end func()) {
	return context.WithValue(ctx, reusingKey{}, true), n.HTTP.CloseIdleConnections
}

// Do sends an HTTP request without a body. The caller closes the body of the response.
func (n *Network) Do(ctx context.Context, method, url string, header http.Header) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return nil, err
	}
	req.Close = ctx.Value(reusingKey{}) == nil
	maps.Copy(req.Header, header)
	if pass, ok := passes.Load(passKey{n.Label, req.URL.Host, req.URL.Scheme == "https"}); ok {
		req.Header.Set(ringapi.PassHeader, pass.(string))
	}
	n.addLogin(req)
	return n.HTTP.Do(req)
}

// Get downloads a page, as JSON if the server has a choice.
func (n *Network) Get(ctx context.Context, addr string) ([]byte, error) {
	resp, err := n.Do(ctx, http.MethodGet, addr, http.Header{"Accept": {"application/json"}})
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		_, _ = io.CopyN(io.Discard, resp.Body, maxDocument) // a connection is reused only after its whole response
		return nil, fmt.Errorf("get %s: %s", addr, naming.Printable(resp.Status))
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxPage+1))
	if err != nil {
		return nil, fmt.Errorf("get %s: %w", addr, err)
	}
	if len(body) > maxPage {
		return nil, fmt.Errorf("get %s: the response is larger than %d bytes", addr, maxPage)
	}
	return body, nil
}

// RingAPI reads a document of tempod's ring API. token may be "".
func (n *Network) RingAPI(ctx context.Context, url, token string, out any) error {
	header := http.Header{}
	if token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	resp, err := n.Do(ctx, http.MethodGet, url, header)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxDocument))
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		var said ringapi.Error
		if json.Unmarshal(body, &said) == nil && said.Message != "" {
			return Printable(fmt.Errorf("%s: %s", resp.Status, said.Message))
		}
		return Printable(errors.New(resp.Status))
	}
	return json.Unmarshal(body, out)
}
