package distributor

import (
	"context"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// noteRefused records traces of which a limit has refused spans that their sender will not repeat.
func (d *Distributor) noteRefused(ctx context.Context, tenantID string, ids []trace.ID) {
	if len(ids) > 0 && d.deps.Refused != nil {
		d.deps.Refused(ctx, tenantID, ids)
	}
}

// traceIDs returns the IDs of the refused traces of a batch.
func (r refusals) traceIDs(b *trace.Batch) (ids []trace.ID) {
	for t := range r {
		ids = append(ids, b.TraceID(int(t)))
	}
	return ids
}

// overLimitOfFormat returns the traces of the rejected spans that have too many or too deeply nested attributes.
func overLimitOfFormat(b *trace.Batch) (ids []trace.ID) {
	for _, bad := range b.Bad() {
		if bad.Reason != trace.TooManyAttributes && bad.Reason != trace.TooDeep {
			continue
		}
		if id, ok := traceIDAt(b.Raw()[bad.Offset:]); ok {
			ids = append(ids, id)
		}
	}
	return ids
}

// traceIDAt returns the trace ID of a span that cannot be decoded. Encoders write that field first.
func traceIDAt(span []byte) (trace.ID, bool) {
	number, kind, n := protowire.ConsumeTag(span)
	if n < 0 || number != 1 || kind != protowire.BytesType {
		return trace.ID{}, false
	}
	id, _ := protowire.ConsumeBytes(span[n:])
	if len(id) != len(trace.ID{}) {
		return trace.ID{}, false
	}
	return trace.ID(id), true
}
