package explore

import (
	"context"
	"maps"
	"net/url"
	"strings"
	"sync/atomic"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// TracesPerRequest is the number of IDs that fit into the 8 kB which proxies allow for a URL.
const TracesPerRequest = 200

// ManyReader reads many traces with one request, which costs tempod a fraction of their lookups. It is a shortcut: the
// caller looks up each trace that it does not return, and so learns of errors and missing spans. That also covers
// Tempo, which has no such request. It is safe for concurrent use.
type ManyReader struct {
	hasFailed atomic.Bool
}

// Read returns the OTLP of the first traces of some IDs, as many as fit into a response and at least one. An entry is
// empty if the trace needs a lookup. params are further parameters, such as a time range.
func (r *ManyReader) Read(ctx context.Context, api API, ids []trace.ID, params url.Values) [][]byte {
	ids = ids[:min(len(ids), TracesPerRequest)]
	if len(ids) < 2 || r.hasFailed.Load() {
		return make([][]byte, len(ids))
	}
	texts := make([]string, len(ids))
	for i, id := range ids {
		texts[i] = id.String()
	}
	all := url.Values{"ids": {strings.Join(texts, ",")}}
	maps.Copy(all, params)
	body, _, err := api.Query(ctx, "/api/v2/traces", all)
	traces := splitTraces(body)
	if err != nil || len(traces) == 0 || len(traces) > len(ids) {
		r.hasFailed.Store(true)
		return make([][]byte, len(ids))
	}
	return traces
}

// splitTraces returns the fields of a response, or nil if it is something else.
func splitTraces(body []byte) (traces [][]byte) {
	for len(body) > 0 {
		number, kind, tag := protowire.ConsumeTag(body)
		if number != 1 || kind != protowire.BytesType {
			return nil
		}
		otlp, n := protowire.ConsumeBytes(body[tag:])
		if n < 0 {
			return nil
		}
		traces = append(traces, otlp)
		body = body[tag+n:]
	}
	return traces
}
