package kube

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"

	"github.com/coder/websocket"
	"k8s.io/client-go/rest"

	"github.com/ringctl/ringctl/internal/support/kubeapi"
)

// behindGateway returns an API server whose gateway refuses SPDY, and passes WebSockets to a handler.
func behindGateway(t *testing.T, handler http.HandlerFunc) *apiServer {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") != "websocket" {
			http.Error(w, `{"kind":"Status","message":"no such upgrade"}`, http.StatusBadRequest)
			return
		}
		handler(w, r)
	}))
	t.Cleanup(server.Close)
	upgrades, err := clientFor(&rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	return &apiServer{api: &kubeapi.Client{URL: server.URL}, upgrades: upgrades}
}

// tunnelToEcho accepts WebSockets of some protocols, and forwards port 7946 to a server that repeats its input.
func tunnelToEcho(t *testing.T, protocols ...string) http.HandlerFunc {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		if c, err := l.Accept(); err == nil {
			_, _ = io.Copy(c, c)
			c.Close()
		}
	}()
	return func(w http.ResponseWriter, r *http.Request) {
		if socket, err := websocket.Accept(w, r, &websocket.AcceptOptions{Subprotocols: protocols}); err == nil {
			serveForward(websocket.NetConn(t.Context(), socket, websocket.MessageBinary), l.Addr().String())
		}
	}
}

func TestForwardByWebSocket(t *testing.T) {
	p := behindGateway(t, tunnelToEcho(t, "SPDY/3.1+portforward.k8s.io"))
	ctx, cancel := context.WithCancel(t.Context())
	c, err := forward(ctx, p, "/portforward", "7946")
	cancel() // the connection stays open
	if err != nil {
		t.Fatal(err)
	}
	sent := bytes.Repeat([]byte("ring"), 1<<18)
	go func() {
		_, _ = c.Write(sent)
		_ = c.(*conn).CloseWrite()
	}()
	got, err := io.ReadAll(c)
	if err := errors.Join(err, c.Close()); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("got %d bytes and %v, want the %d that were sent", len(got), err, len(sent))
	}

	if c, err = forward(t.Context(), p, "/portforward", "1"); err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := io.ReadAll(c); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("closed port: got %v, want a refused connection", err)
	}
}

func TestForwardNamesBothRefusals(t *testing.T) {
	for want, handler := range map[string]http.HandlerFunc{
		"needs Kubernetes 1.31": tunnelToEcho(t),
		"cannot get pods/portforward": func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"kind":"Status","message":"cannot get pods/portforward"}`, http.StatusForbidden)
		},
		"Found": func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/login", http.StatusFound) },
	} {
		_, err := forward(t.Context(), behindGateway(t, handler), "/portforward", "7946")
		if err == nil || !strings.Contains(err.Error(), "no such upgrade") || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want the gateway's reason and %q", err, want)
		}
	}
}
