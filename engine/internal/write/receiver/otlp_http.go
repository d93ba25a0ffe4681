package receiver

import (
	"cmp"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/support/wrongport"
	"github.com/ringctl/ringctl/internal/spans/auth"
)

const (
	typeProtobuf = "application/x-protobuf"
	typeJSON     = "application/json"
)

func (r *Receiver) httpServer(e Endpoint, path string, h http.Handler) *http.Server {
	mux := http.NewServeMux()
	mux.Handle(path, h)
	own := path
	if e.Protocol == OTLPHTTP && e.HTTP.TracesPath != "" {
		own = "/" + strings.TrimPrefix(e.HTTP.TracesPath, "/")
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, req *http.Request) {
		if wrongport.IsGRPC(req) { // within TLS, where the screen cannot see it
			refuse(w, req, http.StatusNotFound, r.wrongTransport(e))
		} else {
			refuse(w, req, http.StatusNotFound, r.wrongPath(e, req.URL.Path, own))
		}
	})
	routes := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.URL.Path == own {
			h.ServeHTTP(w, req)
		} else {
			mux.ServeHTTP(w, req)
		}
	})
	writes := func(*http.Request) auth.Access { return auth.Write }
	guarded := withKnownHost(e, withCORS(e, r.cfg.Tokens.Handler(writes, routes))) // browsers ask without a token
	srv := &http.Server{
		Handler:           r.refusals.handler(e.source(), withHeaders(e.HTTP.ResponseHeaders, guarded)),
		ConnState:         r.refusals.failedHandshakes(e),
		ReadHeaderTimeout: cmp.Or(e.HTTP.ReadHeaderTimeout, 10*time.Second),
		ReadTimeout:       cmp.Or(e.HTTP.ReadTimeout, 30*time.Second),
		WriteTimeout:      e.HTTP.writeTimeout(),
		IdleTimeout:       cmp.Or(e.HTTP.IdleTimeout, 2*time.Minute),
	}
	srv.SetKeepAlivesEnabled(e.HTTP.KeepAlives == nil || *e.HTTP.KeepAlives)
	return srv
}

func withHeaders(headers map[string]string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		for name, value := range headers {
			w.Header().Set(name, value)
		}
		next.ServeHTTP(w, req)
	})
}

func (o *HTTPOptions) writeTimeout() time.Duration {
	return cmp.Or(max(o.WriteTimeout, 0), responseTimeout)
}

// responseTimeout bounds the time a sender takes to read its response.
const responseTimeout = 30 * time.Second

// httpExport serves POST /v1/traces.
type httpExport struct {
	r *Receiver
	e *Endpoint
}

func (r *Receiver) tracesHandler(e Endpoint) http.Handler { return httpExport{r, &e} }

func (h httpExport) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if req.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		http.Error(w, "send OTLP exports with POST", http.StatusMethodNotAllowed)
		return
	}
	contentType := req.Header.Get("Content-Type")
	if contentType != typeProtobuf {
		contentType, _, _ = mime.ParseMediaType(contentType)
	}
	if contentType == "application/protobuf" {
		contentType = typeProtobuf
	}
	if contentType != typeProtobuf && contentType != typeJSON {
		http.Error(w, fmt.Sprintf("content type %q is not OTLP; send %s or %s", contentType, typeProtobuf, typeJSON), http.StatusUnsupportedMediaType)
		return
	}
	c := http.NewResponseController(w)
	out, err := h.push(c, req, contentType)
	c.SetWriteDeadline(time.Now().Add(h.e.HTTP.writeTimeout())) //nolint:errcheck // as in push
	if err != nil {
		writeError(w, contentType, err)
		return
	}
	writeResponse(w, http.StatusOK, contentType, out)
}

func (h httpExport) push(c *http.ResponseController, req *http.Request, contentType string) (Outcome, error) {
	tenantID, err := h.r.tenantOf(req.Header.Get("X-Scope-Orgid"))
	if err != nil {
		return Outcome{}, tenantError{err}
	}
	g := h.r.httpGrant(c)
	defer g.release()
	otlp, err := h.r.readBody(h.e, req, g)
	if err != nil {
		return Outcome{}, err
	}
	// A slow push must not use up the time to respond: the sender would repeat spans that are stored.
	c.SetWriteDeadline(time.Time{}) //nolint:errcheck // connections without deadlines need none
	if contentType == typeJSON {
		return h.r.pushJSON(req.Context(), tenantID, otlp, source{"otlp", "http"})
	}
	return h.r.push(req.Context(), tenantID, otlp, source{"otlp", "http"})
}

// errTooLarge becomes status 413, which has no gRPC code.
var errTooLarge = errors.New("export too large")

// httpGrant returns the memory of a request, which ends the request when it arrives too slowly.
func (r *Receiver) httpGrant(c *http.ResponseController) *grant {
	return &grant{m: r.memory, abort: func() { c.SetReadDeadline(time.Now()) }} //nolint:errcheck // connections without deadlines end by themselves
}

func (r *Receiver) readBody(e *Endpoint, req *http.Request, g *grant) ([]byte, error) {
	encoding := strings.ToLower(req.Header.Get("Content-Encoding"))
	if allowed := e.HTTP.Encodings; len(allowed) > 0 && encoding != "" && encoding != "identity" && !slices.Contains(allowed, encoding) {
		return nil, status.Errorf(codes.InvalidArgument, "content encoding %q is not one of %s: %q", encoding,
			settingOf(e.Protocol, "compression_algorithms"), allowed)
	}
	body, declared := &arrival{Reader: req.Body}, int(min(max(req.ContentLength, 0), MaxMessageLimit))
	data, err := r.decompressor.read(req.Context(), g, encoding, body, declared, r.cfg.limit(*e))
	switch {
	case err == nil:
		return data, nil
	case errors.Is(err, errTooLarge):
		return nil, r.cfg.nameLimit(*e, err)
	case errors.Is(err, errBusy), errors.Is(err, errSlow), body.interrupted:
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	return nil, status.Errorf(codes.InvalidArgument, "read body: %v", err)
}

func writeResponse(w http.ResponseWriter, code int, contentType string, out Outcome) {
	body := appendResponse(nil, out)
	if contentType == typeJSON {
		var err error
		if body, err = responseJSON(out); err != nil {
			writeError(w, contentType, err)
			return
		}
	}
	w.Header().Set("Content-Type", contentType)
	if len(body) > 0 { // the server adds the length of an empty body with less work
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	}
	w.WriteHeader(code)
	w.Write(body) //nolint:errcheck // the sender has left and will repeat the export
}

// httpCode converts a gRPC code to a status of OTLP/HTTP. Senders retry 429 and 503
// but not 400.
func httpCode(err error) int {
	if errors.Is(err, errTooLarge) {
		return http.StatusRequestEntityTooLarge
	}
	switch status.Code(err) {
	case codes.InvalidArgument, codes.OutOfRange:
		return http.StatusBadRequest
	case codes.Unauthenticated:
		return http.StatusUnauthorized
	case codes.PermissionDenied:
		return http.StatusForbidden
	case codes.ResourceExhausted:
		return http.StatusTooManyRequests
	case codes.Unavailable, codes.Aborted, codes.Canceled, codes.DeadlineExceeded:
		return http.StatusServiceUnavailable
	default:
		return http.StatusInternalServerError
	}
}

// writeError responds with a google.rpc.Status in the encoding of the request.
func writeError(w http.ResponseWriter, contentType string, err error) {
	code := httpCode(err)
	st := status.Convert(err)
	setRetryAfter(w, st)
	noteError(w, err)
	wrongport.WriteStatus(w, contentType, code, st)
}

func setRetryAfter(w http.ResponseWriter, st *status.Status) {
	for _, d := range st.Details() {
		if info, ok := d.(*errdetails.RetryInfo); ok {
			w.Header().Set("Retry-After", strconv.Itoa(max(1, int(info.GetRetryDelay().AsDuration().Round(time.Second)/time.Second))))
		}
	}
}
