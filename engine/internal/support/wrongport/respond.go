package wrongport

import (
	"encoding/json"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// IsGRPC reports whether a request is a call of gRPC.
func IsGRPC(req *http.Request) bool {
	return req.ProtoMajor == 2 && strings.HasPrefix(req.Header.Get("Content-Type"), "application/grpc")
}

// Respond refuses a request in the form that its sender shows: a status of gRPC, one of OTLP/HTTP, or plain text.
// Senders do not repeat an export after it.
func Respond(w http.ResponseWriter, req *http.Request, code int, reason string) {
	if IsGRPC(req) {
		w.Header().Set("Content-Type", "application/grpc")
		w.Header().Set("Grpc-Status", strconv.Itoa(int(codes.Unimplemented)))
		w.Header().Set("Grpc-Message", strings.ReplaceAll(url.PathEscape(reason), "%20", " "))
		w.Header()["Content-Length"] = nil // some clients refuse it in a response without messages
		return
	}
	contentType, _, _ := mime.ParseMediaType(req.Header.Get("Content-Type"))
	WriteStatus(w, contentType, code, status.New(codes.Unimplemented, reason))
}

// WriteStatus responds with a google.rpc.Status in an encoding of OTLP/HTTP, and with its text for any other type.
func WriteStatus(w http.ResponseWriter, contentType string, code int, st *status.Status) {
	var body []byte
	var err error
	switch contentType {
	case "application/json":
		body, err = json.Marshal(map[string]any{"code": int(st.Code()), "message": st.Message()})
	case "application/x-protobuf", "application/protobuf":
		body, err = proto.Marshal(status.New(st.Code(), st.Message()).Proto())
	}
	if len(body) == 0 || err != nil {
		http.Error(w, st.Message(), code)
		return
	}
	w.Header().Set("Content-Type", contentType)
	w.WriteHeader(code)
	w.Write(body) //nolint:errcheck // the sender has left and will repeat the export
}

// Signal returns the signal of OpenTelemetry that a path of OTLP/HTTP or a method of OTLP/gRPC carries: "traces",
// "metrics", "logs" or "profiles". It is "" for any other path.
func Signal(path string) string {
	service, isMethod := strings.CutPrefix(strings.TrimPrefix(path, "/"), "opentelemetry.proto.collector.")
	for _, signal := range []string{"traces", "metrics", "logs", "profiles"} {
		path := strings.TrimSuffix(path, "/")
		if strings.HasSuffix(path, "/v1/"+signal) || strings.HasSuffix(path, "/v1development/"+signal) ||
			(isMethod && strings.HasPrefix(service, strings.TrimSuffix(signal, "s"))) {
			return signal
		}
	}
	return ""
}
