package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"syscall"
	"time"

	"github.com/coder/websocket"
	"github.com/moby/spdystream"

	"github.com/ringctl/ringctl/internal/support/kubeapi"
	"github.com/ringctl/ringctl/internal/support/naming"
)

const (
	// forwardProtocol is the port-forward protocol of Kubernetes: a pair of SPDY streams for each connection.
	forwardProtocol = "portforward.k8s.io"
	// tunnelProtocol carries the same bytes in the binary messages of a WebSocket.
	tunnelProtocol = "SPDY/3.1+" + forwardProtocol
)

// upgrade opens a connection to a URL of the Kubernetes API that carries SPDY.
type upgrade func(ctx context.Context, client *http.Client, url string) (net.Conn, error)

// forward opens a connection to a port of a pod. It tries plain SPDY first, which every version of Kubernetes speaks,
// and then a WebSocket, because many gateways pass no other upgrade.
func forward(ctx context.Context, s *apiServer, path, port string) (net.Conn, error) {
	c, plainErr := forwardBy(ctx, s, upgradeToSPDY, path, port)
	if plainErr == nil || ctx.Err() != nil {
		return c, plainErr
	}
	c, err := forwardBy(ctx, s, upgradeToWebSocket, path, port)
	if err != nil && err.Error() != plainErr.Error() {
		return nil, fmt.Errorf("%w; by WebSocket: %w", plainErr, err)
	}
	return c, err
}

func forwardBy(ctx context.Context, s *apiServer, to upgrade, path, port string) (net.Conn, error) {
	raw, err := to(ctx, s.upgrades, s.api.URL+path)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { raw.Close() })
	defer stop()
	c, err := openStreams(raw, port)
	if err != nil {
		raw.Close()
		return nil, errors.Join(ctx.Err(), err)
	}
	return c, nil
}

func upgradeToSPDY(ctx context.Context, client *http.Client, url string) (net.Conn, error) {
	var raw net.Conn
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) { raw = c.Conn }})
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, http.NoBody)
	if err != nil {
		return nil, err
	}
	req.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"SPDY/3.1"}, "X-Stream-Protocol-Version": {forwardProtocol}}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusSwitchingProtocols {
		defer resp.Body.Close()
		return nil, refusal(resp)
	}
	return bufferedConn{raw, resp.Body}, nil
}

func upgradeToWebSocket(ctx context.Context, client *http.Client, url string) (net.Conn, error) {
	socket, resp, err := websocket.Dial(ctx, url,
		&websocket.DialOptions{HTTPClient: client, Subprotocols: []string{tunnelProtocol}})
	switch {
	case err != nil && resp != nil && resp.StatusCode != http.StatusSwitchingProtocols:
		return nil, refusal(resp)
	case err != nil:
		return nil, err
	case socket.Subprotocol() != tunnelProtocol:
		_ = socket.CloseNow() // nothing was sent
		return nil, errors.New("the API server does not forward ports in a WebSocket; that needs Kubernetes 1.31")
	}
	// The connection outlives the call that opens it.
	return tunnel{websocket.NetConn(context.WithoutCancel(ctx), socket, websocket.MessageBinary), socket}, nil
}

// tunnel is a WebSocket as a stream of bytes.
type tunnel struct {
	net.Conn
	socket *websocket.Conn
}

// Close does not wait for the other side to confirm, which may hang.
func (t tunnel) Close() error { return t.socket.CloseNow() }

// refusal returns the reason in the response to an upgrade.
func refusal(resp *http.Response) error {
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 4096)) // the status decides
	return kubeapi.StatusError(resp.StatusCode, body)
}

// openStreams starts one forwarded connection in a SPDY session of its own.
func openStreams(raw net.Conn, port string) (net.Conn, error) {
	session, err := spdystream.NewConnection(raw, false)
	if err != nil {
		return nil, err
	}
	go session.Serve(spdystream.NoOpStreamHandler)
	stream := func(kind string) (*spdystream.Stream, error) {
		s, err := session.CreateStream(http.Header{"Streamtype": {kind}, "Port": {port}, "Requestid": {"0"}}, nil, false)
		if err != nil {
			return nil, err
		}
		return s, s.WaitTimeout(10 * time.Second)
	}
	failures, err := stream("error")
	if err != nil {
		return nil, err
	}
	if err := failures.Close(); err != nil { // nothing is written to it
		return nil, err
	}
	data, err := stream("data")
	if err != nil {
		return nil, err
	}
	return newConn(raw, data, failures), nil
}

// bufferedConn reads what was buffered with the HTTP response first.
type bufferedConn struct {
	net.Conn
	r io.Reader
}

func (c bufferedConn) Read(b []byte) (int, error) { return c.r.Read(b) }

// conn is a connection to a port of a pod. It reads from a pipe, because streams have no deadlines.
type conn struct {
	net.Conn // the pipe
	raw      net.Conn
	data     *spdystream.Stream
	failed   chan error // has the reason when the pod could not be reached, or nil, before the pipe ends
}

func newConn(raw net.Conn, data, failures *spdystream.Stream) *conn {
	local, remote := net.Pipe()
	c := &conn{Conn: local, raw: raw, data: data, failed: make(chan error, 1)}
	go func() {
		_, _ = io.Copy(remote, data)
		message, _ := io.ReadAll(io.LimitReader(failures, 4096))
		c.failed <- forwardError(string(message))
		remote.Close()
	}()
	return c
}

// forwardError returns the error that the node of a pod reported; nil for an empty message.
func forwardError(message string) error {
	switch message = naming.Printable(strings.TrimSpace(message)); {
	case message == "":
		return nil
	case strings.Contains(message, "connection refused"):
		return fmt.Errorf("no process listens in the pod: %w", syscall.ECONNREFUSED)
	}
	return errors.New(message)
}

// Read returns the reason if the pod could not be reached.
func (c *conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if errors.Is(err, io.EOF) {
		select {
		case failed := <-c.failed:
			if failed != nil {
				return n, failed
			}
		default: // reported before
		}
	}
	return n, err
}

func (c *conn) Write(b []byte) (int, error) { return c.data.Write(b) }

// CloseWrite tells the pod that nothing more follows.
func (c *conn) CloseWrite() error { return c.data.Close() }

// Close ends the connection.
func (c *conn) Close() error { return errors.Join(c.Conn.Close(), c.raw.Close()) }
