package assembly

import (
	"fmt"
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

// signposts sends senders at the ports of queries and of nodes on to the receivers.
type signposts struct {
	*Engine
	logged oncelog.Filter
}

// direct returns, and logs once, where spans go instead of to a port.
func (s *signposts) direct(port string, l net.Listener) string {
	reason := fmt.Sprintf("this is %s at %s, which takes no spans; ", port, l.Addr())
	if s.receiver == nil {
		reason += "send them to a distributor, by default to its port 4317 (OTLP/gRPC) or 4318 (OTLP/HTTP)"
	} else {
		reason += "send them to a receiver of distributor.receivers:"
		s.receiver.EachAddr(func(protocol string, addr net.Addr) {
			if protocol == receiver.OTLPGRPC || protocol == receiver.OTLPHTTP {
				reason += " " + protocol + "=" + addr.String()
			}
		})
	}
	if s.logged.Due(port, time.Now()) {
		s.log.Warn("refused a sender", "reason", reason)
	}
	return reason
}

const (
	queryPort = "the port of queries (server.http_listen_port)"
	nodePort  = "the gRPC port of nodes (server.grpc_listen_port)"
)

// atQueryPort refuses exports in OTLP over HTTP and gRPC, and passes other requests to next.
func (s *signposts) atQueryPort(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && wrongport.Signal(r.URL.Path) != "" && tenantOfPath(r) == "" {
			wrongport.Respond(w, r, http.StatusNotFound, s.direct(queryPort, s.http))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// nodeListener returns the gRPC port without the connections of HTTP/1.
func (s *signposts) nodeListener() net.Listener {
	return wrongport.Screen(s.grpc, func(g wrongport.Greeting, _ net.Addr) string {
		if g != wrongport.HTTP1 {
			return ""
		}
		return s.direct(nodePort, s.grpc) + "; queries go to " + s.http.Addr().String()
	})
}

// unknownMethod keeps the code Unimplemented, by which nodes of a later version know that they must do without a call.
func (s *signposts) unknownMethod(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	if wrongport.Signal(method) != "" {
		return status.Error(codes.Unimplemented, s.direct(nodePort, s.grpc))
	}
	return status.Errorf(codes.Unimplemented, "unknown method %.200q", method)
}
