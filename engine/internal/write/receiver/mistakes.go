package receiver

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/ringctl/ringctl/engine/internal/support/wrongport"
)

// mistake is a way in which a sender is set up wrongly. It repeats with every export, so the log names it only once.
type mistake struct{ kind, reason string }

// losesSpans reports whether the refused request may have had spans. Many SDKs also send metrics and logs by default.
func (m mistake) losesSpans() bool { return m != queryAtReceiver && m != wrongSignal(m.kind) }

// protocolNames describes the protocols over TCP for senders, with their sections of the configuration.
var protocolNames = map[string]struct{ title, section string }{
	OTLPGRPC:   {"OTLP/gRPC", "otlp.protocols.grpc"},
	OTLPHTTP:   {"OTLP/HTTP", "otlp.protocols.http"},
	JaegerGRPC: {"Jaeger's gRPC", "jaeger.protocols.grpc"},
	JaegerHTTP: {"Jaeger's Thrift over HTTP", "jaeger.protocols.thrift_http"},
	Zipkin:     {"Zipkin", "zipkin"},
}

// settingOf returns the full name of a key of a protocol.
func settingOf(protocol, key string) string {
	return "distributor.receivers." + protocolNames[protocol].section + "." + key
}

// where describes the port of a protocol.
func (r *Receiver) where(protocol string) string {
	title, key := protocolNames[protocol].title, settingOf(protocol, "endpoint")
	if addr := r.Addr(protocol); addr != nil {
		return fmt.Sprintf("%s is received at %s (%s)", title, addr, key)
	}
	return fmt.Sprintf("%s is not received, because %s is not set", title, key)
}

// wrongPort describes an export in the protocol sent that has reached the endpoint e.
func (r *Receiver) wrongPort(e Endpoint, sent string) mistake {
	return mistake{"port for " + sent, "this port takes " + protocolNames[e.Protocol].title + "; " + r.where(sent)}
}

// wrongTransport describes gRPC at an endpoint for HTTP, or the reverse.
func (r *Receiver) wrongTransport(e Endpoint) mistake {
	other := map[string]string{OTLPGRPC: OTLPHTTP, OTLPHTTP: OTLPGRPC, JaegerGRPC: JaegerHTTP, JaegerHTTP: JaegerGRPC,
		Zipkin: OTLPGRPC}[e.Protocol]
	m := r.wrongPort(e, other)
	switch e.Protocol {
	case OTLPGRPC:
		m.reason += "; change the port, or set OTEL_EXPORTER_OTLP_PROTOCOL=grpc in the sender"
	case OTLPHTTP:
		m.reason += "; change the port, or set OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf in the sender"
	}
	if !e.isGRPC() {
		m.reason = "the sender speaks gRPC or HTTP/2, but " + m.reason
	}
	return m
}

func wrongSignal(signal string) mistake {
	return mistake{signal, fmt.Sprintf("tempod stores traces, not %s; send them to another backend, or set "+
		"OTEL_%s_EXPORTER=none in the sender", signal, strings.ToUpper(signal))}
}

var queryAtReceiver = mistake{"query",
	"this port receives spans; queries, such as those of Grafana, go to server.http_listen_port (by default 3200)"}

// screen refuses the connections to an endpoint that begin in another protocol.
func (r *Receiver) screen(l net.Listener, e Endpoint) net.Listener {
	return wrongport.Screen(l, func(g wrongport.Greeting, from net.Addr) string {
		var m mistake
		switch certificate := settingOf(e.Protocol, "tls.cert_file"); {
		case g == wrongport.TLS && e.TLS == nil && e.Wrap == nil:
			m = mistake{"tls", "the sender speaks TLS, but neither tls.cert_path nor " + certificate + " is set; " +
				"use http:// or the option insecure in the sender"}
		case g == wrongport.TLS:
		case (g == wrongport.HTTP2) != e.isGRPC():
			m = r.wrongTransport(e)
		case e.TLS != nil:
			m = mistake{"tls", "this port requires TLS, because tls.cert_path or " + certificate + " is set; " +
				"use https:// and turn the option insecure off in the sender"}
		}
		if m.reason != "" {
			r.refusals.explain(e.source(), from.String(), m)
		}
		return m.reason
	})
}

// wrongPath describes a request for a path that the endpoint does not serve. own is the path of its exports.
func (r *Receiver) wrongPath(e Endpoint, path, own string) mistake {
	switch signal := wrongport.Signal(path); {
	case signal != "" && signal != "traces":
		return wrongSignal(signal)
	case signal != "" && e.Protocol != OTLPHTTP:
		return r.wrongPort(e, OTLPHTTP)
	case path == "/api/traces":
		return r.wrongPort(e, JaegerHTTP)
	case path == "/api/v1/spans" || path == "/api/v2/spans":
		return r.wrongPort(e, Zipkin)
	case signal == "" && strings.HasPrefix(path, "/api/"):
		return queryAtReceiver
	case e.Protocol == Zipkin:
		own = "/api/v2/spans"
	case e.Protocol == OTLPHTTP && e.HTTP.TracesPath != "":
		own += " (" + settingOf(e.Protocol, "traces_url_path") + ") or /v1/traces"
	case e.Protocol == OTLPHTTP:
		own += "; SDKs append it to OTEL_EXPORTER_OTLP_ENDPOINT, but not to OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"
	}
	return mistake{"path", fmt.Sprintf("the path %.100q does not exist; send spans to %s", path, own)}
}

// refuse responds with a mistake, and leaves it for the log.
func refuse(w http.ResponseWriter, req *http.Request, code int, m mistake) {
	if rec, ok := w.(*recorder); ok {
		rec.mistake = m
	}
	wrongport.Respond(w, req, code, m.reason)
}

// screenMethods refuses the calls of services that belong to another signal or port, before next sees them.
func (r *Receiver) screenMethods(e Endpoint, next tap.ServerInHandle) tap.ServerInHandle {
	own := traceService
	if e.Protocol == JaegerGRPC {
		own = jaegerServiceDesc.ServiceName
	}
	return func(ctx context.Context, call *tap.Info) (context.Context, error) {
		method := strings.TrimPrefix(call.FullMethodName, "/")
		if strings.HasPrefix(method, own) {
			return next(ctx, call)
		}
		var m mistake
		switch signal := wrongport.Signal(method); {
		case signal == "traces" && e.Protocol != OTLPGRPC:
			m = r.wrongPort(e, OTLPGRPC)
		case signal != "" && signal != "traces":
			m = wrongSignal(signal)
		case strings.HasPrefix(method, jaegerServiceDesc.ServiceName):
			m = r.wrongPort(e, JaegerGRPC)
		case strings.HasPrefix(method, "tempopb."):
			m = queryAtReceiver
		default:
			return next(ctx, call)
		}
		r.refusals.explain(e.source(), callerOf(ctx), m)
		return ctx, status.Error(codes.Unimplemented, m.reason)
	}
}

func callerOf(ctx context.Context) string {
	if p, ok := peer.FromContext(ctx); ok {
		return p.Addr.String()
	}
	return ""
}

// loggedHandshakes logs why TLS has failed, which gRPC keeps to itself.
type loggedHandshakes struct {
	credentials.TransportCredentials
	refusals *refusals
	e        Endpoint
}

// ServerHandshake implements credentials.TransportCredentials.
func (c loggedHandshakes) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := c.TransportCredentials.ServerHandshake(raw)
	if err != nil && !isProbe(err) {
		c.refusals.explain(c.e.source(), raw.RemoteAddr().String(), mistake{"handshake", fmt.Sprintf(
			"TLS has failed: %v; the sender must speak gRPC and match the settings in %s", err, settingOf(c.e.Protocol, "tls"))})
	}
	return conn, info, err
}
