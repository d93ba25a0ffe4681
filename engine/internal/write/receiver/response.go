package receiver

import (
	"encoding/json"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// appendResponse appends an ExportTraceServiceResponse:
//
//	1 partial_success { 1 int64 rejected_spans, 2 string error_message }
//
// As OTLP requires, it is empty when every span was stored.
func appendResponse(dst []byte, out Outcome) []byte {
	if out.Rejected == 0 && out.Message == "" {
		return dst
	}
	var partial []byte
	if out.Rejected > 0 {
		partial = protowire.AppendTag(partial, 1, protowire.VarintType)
		partial = protowire.AppendVarint(partial, uint64(out.Rejected))
	}
	if out.Message != "" {
		partial = protowire.AppendTag(partial, 2, protowire.BytesType)
		partial = protowire.AppendString(partial, strings.ToValidUTF8(out.Message, "\ufffd"))
	}
	dst = protowire.AppendTag(dst, 1, protowire.BytesType)
	return protowire.AppendBytes(dst, partial)
}

type jsonResponse struct {
	PartialSuccess *jsonPartial `json:"partialSuccess,omitempty"`
}

type jsonPartial struct {
	RejectedSpans string `json:"rejectedSpans,omitempty"` // int64 is a string in protobuf JSON
	ErrorMessage  string `json:"errorMessage,omitempty"`
}

func responseJSON(out Outcome) ([]byte, error) {
	var r jsonResponse
	if out.Rejected > 0 || out.Message != "" {
		r.PartialSuccess = &jsonPartial{strconv.Itoa(out.Rejected), out.Message}
	}
	return json.Marshal(r)
}
