package peer

import (
	"encoding/hex"
	"errors"
	"maps"
	"slices"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Reason names the limit for which a replica refused a trace. It is the label of tempo_discarded_spans_total.
type Reason string

// The limits of a tenant that replicas enforce.
const (
	LiveTracesExceeded Reason = "live_traces_exceeded"
	TraceTooLarge      Reason = "trace_too_large"
)

// MaxRefused bounds the refused traces of one push, because their ids travel in the trailer of the call. A replica that
// would refuse more refuses the whole push.
const MaxRefused = 4096

// RefusedError lists the traces of a push that a replica refused because of a limit of their tenant. It kept all others.
type RefusedError struct {
	Message string
	Traces  map[trace.ID]Reason
}

// Error implements error.
func (e *RefusedError) Error() string { return e.Message }

// GRPCStatus encodes the error as a QuotaFailure with one violation per reason, whose description lists the ids in hex.
// A caller that does not understand it sees a full replica and retries.
func (e *RefusedError) GRPCStatus() *status.Status {
	ids := map[Reason][]byte{}
	for id, r := range e.Traces {
		ids[r] = append(ids[r], id[:]...)
	}
	q := &errdetails.QuotaFailure{}
	for _, r := range slices.Sorted(maps.Keys(ids)) {
		q.Violations = append(q.Violations, &errdetails.QuotaFailure_Violation{Subject: string(r), Description: hex.EncodeToString(ids[r])})
	}
	st := status.New(codes.ResourceExhausted, e.Message)
	if full, err := st.WithDetails(q); err == nil {
		return full
	}
	return st
}

// RefusedTraces returns the traces of a [RefusedError], also of one from another node, or nil for other errors.
func RefusedTraces(err error) map[trace.ID]Reason {
	if err == nil {
		return nil
	}
	var refused *RefusedError
	if errors.As(err, &refused) {
		return refused.Traces
	}
	out := map[trace.ID]Reason{}
	for _, d := range status.Convert(err).Details() {
		q, ok := d.(*errdetails.QuotaFailure)
		if !ok {
			continue
		}
		for _, v := range q.GetViolations() {
			ids, err := hex.DecodeString(v.GetDescription())
			if err != nil || v.GetSubject() == "" || len(ids)%len(trace.ID{}) != 0 || len(out)+len(ids)/len(trace.ID{}) > MaxRefused {
				return nil // malformed: treat the push as failed
			}
			for ; len(ids) > 0; ids = ids[len(trace.ID{}):] {
				out[trace.ID(ids[:len(trace.ID{})])] = Reason(v.GetSubject())
			}
		}
	}
	if len(out) == 0 {
		return nil
	}
	return out
}
