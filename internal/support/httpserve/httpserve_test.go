package httpserve_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/test/bufconn"

	"github.com/ringctl/ringctl/internal/support/httpserve"
)

// A shutdown waits for requests in progress, up to the grace period, and for nothing else.
func TestShutdown(t *testing.T) {
	const grace, polling = 10 * time.Second, 1600 * time.Millisecond // HTTP/2 lingers for a second
	for name, c := range map[string]struct {
		http2 bool
		takes time.Duration
	}{
		"finished request":         {},
		"slow request":             {takes: 2 * time.Second},
		"slow request over HTTP/2": {http2: true, takes: 2 * time.Second},
		"request that is too slow": {takes: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				l, protocols := bufconn.Listen(1<<16), new(http.Protocols)
				protocols.SetHTTP1(!c.http2)
				protocols.SetUnencryptedHTTP2(c.http2)
				handler := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
					stop()
					select {
					case <-time.After(c.takes):
					case <-r.Context().Done():
					}
				})
				failed := make(chan error, 1)
				go func() { failed <- getBesideUnusedConnection(t, l, protocols) }()

				began := time.Now()
				cutOff, err := httpserve.Run(ctx, &http.Server{Handler: handler, Protocols: protocols}, l, grace)
				if took, want := time.Since(began), min(c.takes, grace); took < want || took > want+polling || err != nil {
					t.Errorf("the shutdown took %v with the error %v, want about %v and none", took, err, want)
				}
				if err, want := <-failed, c.takes > grace; cutOff != want || (err != nil) != want {
					t.Errorf("got cutOff %v and the client's error %v, want a failure: %v", cutOff, err, want)
				}
			})
		})
	}
}

func getBesideUnusedConnection(t *testing.T, l *bufconn.Listener, protocols *http.Protocols) error {
	unused, err := l.Dial()
	if err != nil {
		return err
	}
	t.Cleanup(func() { unused.Close() })
	dial := func(context.Context, string, string) (net.Conn, error) { return l.Dial() }
	client := http.Client{Transport: &http.Transport{Protocols: protocols, DialContext: dial}}
	response, err := client.Get("http://localhost")
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func TestBrokenListener(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	if _, err := httpserve.Run(t.Context(), new(http.Server), l, time.Second); !errors.Is(err, net.ErrClosed) {
		t.Errorf("got %v, want %v", err, net.ErrClosed)
	}
}
