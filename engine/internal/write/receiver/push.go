package receiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/support/outcomes"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/translator"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// source names where spans come from, as labels of metrics.
type source struct{ receiver, transport string }

// source returns the labels of a protocol over TCP.
func (e Endpoint) source() source {
	name, transport, _ := strings.Cut(e.Protocol, "-")
	return source{name, cmp.Or(transport, "http")}
}

// push passes an export to the sink and counts its spans. The error is a gRPC status.
func (r *Receiver) push(ctx context.Context, tenantID string, otlp []byte, from source) (Outcome, error) {
	return r.pushConverted(ctx, tenantID, otlp, trace.Skipped{}, from)
}

// pushConverted is push for an export whose conversion may have skipped spans.
func (r *Receiver) pushConverted(ctx context.Context, tenantID string, otlp []byte, skipped trace.Skipped, from source) (out Outcome, err error) {
	out, err = r.store(ctx, tenantID, otlp)
	if skipped.Spans > 0 {
		message := fmt.Sprintf("%d spans rejected: %v", skipped.Spans, skipped.First)
		if out.Rejected > 0 {
			message += "; " + out.Message
		}
		out.Rejected, out.Message = out.Rejected+skipped.Spans, message
		if err == nil && out.Accepted == 0 {
			err = status.Error(codes.InvalidArgument, message)
		}
	}
	r.metrics.count(from, out)
	if err == nil || outcomes.IsReported(err) { // other errors are counted with their response
		r.refusals.arrivals.add("", time.Now())
	}
	if err == nil && out.Rejected > 0 {
		r.refusals.add(from, partial, tenantID, out.Message)
	}
	if _, ok := status.FromError(err); !ok {
		err = status.Errorf(codes.Unavailable, "spans not stored: %v", err)
	}
	return out, err
}

func (r *Receiver) store(ctx context.Context, tenantID string, otlp []byte) (_ Outcome, err error) {
	defer panics.Recover(&err)
	if len(otlp) > smallExport {
		release, err := r.inSink.acquire(ctx, len(otlp))
		if err != nil {
			return Outcome{}, err
		}
		defer release()
	}
	return r.sink(ctx, tenantID, otlp)
}

// sinkLimit makes large exports wait for their turn in the sink, which would refuse those that it has no memory for.
type sinkLimit struct {
	size int
	free *semaphore.Weighted
}

func newSinkLimit(size int) *sinkLimit { return &sinkLimit{size, semaphore.NewWeighted(int64(size))} }

func (l *sinkLimit) acquire(ctx context.Context, size int) (release func(), _ error) {
	weight := int64(min(size, l.size))
	if !l.free.TryAcquire(weight) {
		ctx, cancel := context.WithTimeout(ctx, memoryWait)
		defer cancel()
		if l.free.Acquire(ctx, weight) != nil {
			return nil, status.Error(codes.Unavailable, errBusy.Error())
		}
	}
	return func() { l.free.Release(weight) }, nil
}

// pushJSON passes an export in OTLP/JSON to the sink. The error is a gRPC status.
func (r *Receiver) pushJSON(ctx context.Context, tenantID string, text []byte, from source) (Outcome, error) {
	otlp, skipped, err := trace.FromJSONSkipping(nil, text)
	if err != nil {
		return Outcome{}, status.Error(codes.InvalidArgument, err.Error())
	}
	return r.pushConverted(ctx, tenantID, otlp, skipped, from)
}

// translate passes an export in another format than OTLP to the sink. The error is a gRPC status.
func (r *Receiver) translate(ctx context.Context, tenantID string, f translator.Format, message []byte, from source) (out Outcome, err error) {
	defer panics.Recover(&err)
	g := &grant{m: r.translated}
	defer g.release()
	if err := g.reserve(ctx, len(message)); err != nil {
		return Outcome{}, status.Error(codes.Unavailable, err.Error())
	}
	otlp, skipped, err := r.translator.Translate(ctx, f, message, r.cfg.largest())
	switch {
	case err != nil && ctx.Err() != nil:
		return Outcome{}, status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, translator.ErrTooLarge):
		return Outcome{}, status.Error(codes.InvalidArgument, r.cfg.nameLimit(Endpoint{}, err).Error())
	case err != nil:
		return Outcome{}, status.Error(codes.InvalidArgument, err.Error())
	case len(otlp) == 0 && skipped.Spans == 0:
		return Outcome{}, nil
	case len(otlp) == 0:
		r.metrics.count(from, Outcome{Rejected: skipped.Spans})
		return Outcome{}, status.Error(codes.InvalidArgument, skipped.First.Error())
	}
	out, err = r.pushConverted(ctx, tenantID, otlp, skipped, from)
	if err == nil && out.Accepted == 0 && out.Rejected > 0 { // these protocols have no partial success
		err = outcomes.Reported(status.Error(codes.InvalidArgument, out.Message))
	}
	return out, err
}
