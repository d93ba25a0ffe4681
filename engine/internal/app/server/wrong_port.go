package server

import (
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/support/oncelog"
	"github.com/ringctl/ringctl/engine/internal/support/wrongport"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
)

// Signposts sends senders at the ports of queries and of nodes on to the receivers.
type Signposts struct {
	HTTP, GRPC net.Listener
	// Receivers visits the addresses of the receivers. It is nil without a distributor.
	Receivers func(visit func(protocol string, addr net.Addr))
	Log       *slog.Logger

	logged oncelog.Filter
}

// direct returns, and logs once, where spans go instead of to a port.
func (s *Signposts) direct(port string, l net.Listener) string {
	reason := fmt.Sprintf("this is %s at %s, which takes no spans; ", port, l.Addr())
	if s.Receivers == nil {
		reason += "send them to a distributor, by default to its port 4317 (OTLP/gRPC) or 4318 (OTLP/HTTP)"
	} else {
		reason += "send them to a receiver of distributor.receivers:"
		s.Receivers(func(protocol string, addr net.Addr) {
			if protocol == receiver.OTLPGRPC || protocol == receiver.OTLPHTTP {
				reason += " " + protocol + "=" + addr.String()
			}
		})
	}
	if s.logged.Due(port, time.Now()) {
		s.Log.Warn("refused a sender", "reason", reason)
	}
	return reason
}

const (
	queryPort = "the port of queries (server.http_listen_port)"
	nodePort  = "the gRPC port of nodes (server.grpc_listen_port)"
)

// AtQueryPort refuses exports in OTLP over HTTP and gRPC, and passes other requests to next.
func (s *Signposts) AtQueryPort(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && wrongport.Signal(r.URL.Path) != "" && tenantOfPath(r) == "" {
			wrongport.Respond(w, r, http.StatusNotFound, s.direct(queryPort, s.HTTP))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// NodeListener returns the gRPC port without the connections of HTTP/1.
func (s *Signposts) NodeListener() net.Listener {
	return wrongport.Screen(s.GRPC, func(g wrongport.Greeting, _ net.Addr) string {
		if g != wrongport.HTTP1 {
			return ""
		}
		return s.direct(nodePort, s.GRPC) + "; queries go to " + s.HTTP.Addr().String()
	})
}

// UnknownMethod keeps the code Unimplemented, by which nodes of a later version know that they must do without a call.
func (s *Signposts) UnknownMethod(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	if wrongport.Signal(method) != "" {
		return status.Error(codes.Unimplemented, s.direct(nodePort, s.GRPC))
	}
	return status.Errorf(codes.Unimplemented, "unknown method %.200q", method)
}
