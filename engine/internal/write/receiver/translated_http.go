package receiver

import (
	"fmt"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/spans/translator"
)

// translatedHTTP serves POST requests with spans in another format than OTLP.
type translatedHTTP struct {
	r      *Receiver
	e      *Endpoint
	format func(path, contentType string) (f translator.Format, want string) // want names the accepted content types if f is nil
}

func (r *Receiver) jaegerHandler(e Endpoint) http.Handler {
	return newTranslatedHTTP(r, &e, func(_, contentType string) (translator.Format, string) {
		switch contentType {
		case "application/x-thrift", "application/vnd.apache.thrift.binary":
			return translator.JaegerThrift, ""
		}
		return nil, "application/x-thrift"
	})
}

// zipkinHandler accepts every path, as Zipkin's clients may add a prefix. Without a content type, spans are JSON.
func (r *Receiver) zipkinHandler(e Endpoint) http.Handler {
	zipkin := translator.Zipkin{ParseStringTags: e.HTTP.ParseStringTags}
	return newTranslatedHTTP(r, &e, func(path, contentType string) (translator.Format, string) {
		v1 := strings.Contains(path, "api/v1/spans")
		switch {
		case contentType == "application/x-thrift" && v1:
			return translator.ZipkinThrift, ""
		case contentType == "application/x-protobuf" && !v1:
			return zipkin.Proto, ""
		case contentType == "application/x-thrift" || contentType == "application/x-protobuf":
			return nil, "application/json, application/x-thrift to /api/v1/spans, or application/x-protobuf to /api/v2/spans"
		case v1:
			return zipkin.V1JSON, ""
		}
		return zipkin.JSON, ""
	})
}

func newTranslatedHTTP(r *Receiver, e *Endpoint, format func(path, contentType string) (translator.Format, string)) http.Handler {
	return &translatedHTTP{r: r, e: e, format: format}
}

func (h *translatedHTTP) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if req.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		http.Error(w, "send spans with POST", http.StatusMethodNotAllowed)
		return
	}
	contentType, _, _ := mime.ParseMediaType(req.Header.Get("Content-Type"))
	format, want := h.format(req.URL.Path, contentType)
	if format == nil {
		http.Error(w, fmt.Sprintf("content type %q is not supported here; send %s", contentType, want), http.StatusUnsupportedMediaType)
		return
	}
	c := http.NewResponseController(w)
	out, err := h.push(c, req, format)
	c.SetWriteDeadline(time.Now().Add(h.e.HTTP.writeTimeout())) //nolint:errcheck // connections without deadlines need none
	if err != nil {
		st := status.Convert(err)
		setRetryAfter(w, st)
		noteError(w, err)
		http.Error(w, st.Message(), httpCode(err))
		return
	}
	if out.Rejected == 0 {
		w.WriteHeader(http.StatusAccepted)
		return
	}
	// These protocols have no partial success, so that the response has the one of OTLP.
	w.Header().Set("Warning", "199 tempod "+strconv.QuoteToASCII(fmt.Sprintf("%.500s", out.Message)))
	writeResponse(w, http.StatusAccepted, typeJSON, out)
}

func (h *translatedHTTP) push(c *http.ResponseController, req *http.Request, format translator.Format) (Outcome, error) {
	tenantID, err := h.r.tenantOf(req.Header.Get("X-Scope-OrgID"))
	if err != nil {
		return Outcome{}, tenantError{err}
	}
	g := h.r.httpGrant(c)
	defer g.release()
	data, err := h.r.readBody(h.e, req, g)
	if err != nil {
		return Outcome{}, err
	}
	c.SetWriteDeadline(time.Time{}) //nolint:errcheck // as in httpExport
	return h.r.translate(req.Context(), tenantID, format, data, h.e.source())
}
