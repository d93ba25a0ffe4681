// Package httpserve runs an HTTP server for as long as a context lasts, and keeps foreign web pages away from it.
package httpserve

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"
)

// Run serves l until ctx ends, and then gives requests in progress a grace period. cutOff reports that some did not
// finish in it. Run closes l and sets srv.ConnState.
func Run(ctx context.Context, srv *http.Server, l net.Listener, grace time.Duration) (cutOff bool, err error) {
	var unused sync.Map // connections that have not sent a request yet
	srv.ConnState = func(c net.Conn, state http.ConnState) {
		if state == http.StateNew {
			unused.Store(c, nil)
		} else {
			unused.Delete(c)
		}
	}
	shutdown := make(chan error, 1)
	cancelShutdown := context.AfterFunc(ctx, func() {
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), grace)
		defer cancel()
		shutdown <- srv.Shutdown(limited)
	})
	err = srv.Serve(l)
	if cancelShutdown() {
		return false, err
	}
	// Clients and proxies open connections in reserve. Shutdown would wait five seconds for their first request, although
	// it would not serve that request. Serve has returned, so no connection is added any more.
	for c := range unused.Range {
		_ = c.(net.Conn).Close() // its client may have closed it
	}
	err = <-shutdown
	if errors.Is(err, context.DeadlineExceeded) {
		return true, srv.Close()
	}
	return false, err
}
