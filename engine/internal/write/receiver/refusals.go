package receiver

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/ringctl/ringctl/engine/internal/support/oncelog"
	"github.com/ringctl/ringctl/engine/internal/support/outcomes"
	"github.com/ringctl/ringctl/engine/internal/support/wrongport"
	"github.com/ringctl/ringctl/internal/support/metric"
)

const (
	// logRefusalsEvery is the least time between two log lines about refusals of one kind.
	logRefusalsEvery = 10 * time.Second
	// partial is the status of an export of which some spans were rejected.
	partial = "partial"
)

// refusals counts and logs every export that is not stored completely. Safe for concurrent use.
type refusals struct {
	log   *slog.Logger
	total *prometheus.CounterVec

	mistakes oncelog.Filter
	arrivals arrivals

	mu     sync.Mutex
	recent map[refusalKind]unlogged
}

type refusalKind struct {
	source
	status string // of HTTP or gRPC, or partial
}

// unlogged counts the refusals since the last log line.
type unlogged struct {
	since time.Time
	count int
}

func newRefusals(log *slog.Logger, reg prometheus.Registerer) *refusals {
	total := metric.NewCounterVec(prometheus.CounterOpts{Name: "tempod_receiver_refused_exports_total",
		Help: "Exports that were refused, by HTTP or gRPC status, or of which some spans were rejected (partial)."},
		[]string{"receiver", "transport", "status"})
	reg.MustRegister(total)
	return &refusals{log: log, total: total, recent: map[refusalKind]unlogged{}}
}

func (r *refusals) add(from source, code, tenantID, reason string) {
	r.total.WithLabelValues(from.receiver, from.transport, code).Inc()
	if n := r.due(refusalKind{from, code}); n > 0 {
		r.log.Warn("refused spans", "receiver", from.receiver, "transport", from.transport, "status", code,
			"exports", n, "tenant", fmt.Sprintf("%.150s", tenantID), "reason", fmt.Sprintf("%.1000s", reason))
	}
}

// turnedAway counts a refused export among the arrivals, unless the sink reports the refusal itself. err may be nil.
func (r *refusals) turnedAway(code string, err error) {
	if !outcomes.IsReported(err) {
		r.arrivals.add(publicReason(code, err), time.Now())
	}
}

// tenantError refuses an export that names no valid tenant.
type tenantError struct{ error }

// GRPCStatus returns the response to the sender.
func (e tenantError) GRPCStatus() *status.Status { return status.New(codes.InvalidArgument, e.Error()) }

// explain counts a mistake of a sender, and logs the mistake unless it is in the log already.
func (r *refusals) explain(at source, sender string, m mistake) {
	if m.losesSpans() {
		r.arrivals.add(wrongSetup, time.Now())
	}
	if r.mistakes.Due(at.receiver+" "+at.transport+" "+m.kind, time.Now()) {
		r.log.Warn("refused a sender", "receiver", at.receiver, "transport", at.transport, "sender", sender,
			"reason", m.reason)
	}
}

// due counts a refusal. When a log line is due, it returns the number of refusals that the line stands for.
func (r *refusals) due(kind refusalKind) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	u := r.recent[kind]
	if u.count++; time.Since(u.since) < logRefusalsEvery {
		r.recent[kind] = u
		return 0
	}
	r.recent[kind] = unlogged{since: time.Now()}
	return u.count
}

// addError adds the refusal with a gRPC status, unless err is nil.
func (r *refusals) addError(from source, tenantID string, err error) {
	if err != nil {
		st := status.Convert(err)
		r.add(from, st.Code().String(), tenantID, st.Message())
		r.turnedAway(st.Code().String(), err)
	}
}

// tap adds the calls that next refuses.
func (r *refusals) tap(from source, next tap.ServerInHandle) tap.ServerInHandle {
	return func(ctx context.Context, call *tap.Info) (context.Context, error) {
		ctx, err := next(ctx, call)
		r.addError(from, "", err)
		return ctx, err
	}
}

// unhandled adds the calls that gRPC refuses before their handler runs, such as those with an unknown compression.
type unhandled struct {
	refusals *refusals
	from     source
}

// HandleRPC implements stats.Handler. No handler returns the code Unimplemented.
func (u unhandled) HandleRPC(ctx context.Context, s stats.RPCStats) {
	if end, ok := s.(*stats.End); ok && status.Code(end.Error) == codes.Unimplemented {
		u.refusals.addError(u.from, orgID(ctx), end.Error)
	}
}

// TagRPC implements stats.Handler.
func (unhandled) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }

// TagConn implements stats.Handler.
func (unhandled) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }

// HandleConn implements stats.Handler.
func (unhandled) HandleConn(context.Context, stats.ConnStats) {}

// handler adds the requests with a body that next refuses. Those without one are probes.
func (r *refusals) handler(from source, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		rec := &recorder{ResponseWriter: w}
		next.ServeHTTP(rec, req)
		defer discardRefused(req, rec.code)
		isExport := req.ContentLength != 0
		if rec.mistake.reason != "" && (isExport || req.Method == http.MethodOptions) {
			r.explain(from, req.RemoteAddr, rec.mistake)
		}
		switch {
		case rec.code < http.StatusBadRequest || !isExport:
		case rec.mistake.reason != "":
			r.total.WithLabelValues(from.receiver, from.transport, strconv.Itoa(rec.code)).Inc()
		default:
			r.add(from, strconv.Itoa(rec.code), req.Header.Get("X-Scope-OrgID"), req.URL.Path+": "+rec.reason)
			if signal := wrongport.Signal(req.URL.Path); signal == "" || signal == "traces" {
				r.turnedAway(strconv.Itoa(rec.code), rec.err)
			}
		}
	})
}

// maxDiscarded bounds the rest of a refused export that is read. The read timeout of the server bounds its time.
const maxDiscarded = 1 << 30

// discardRefused reads the rest of an export that its sender must not repeat. Many senders read the response only
// after they have sent everything. If the server closed the connection before, they would see a reset instead of the
// reason, and send the export again. A sender that still waits for "100 Continue" has nothing on its way.
func discardRefused(req *http.Request, code int) {
	isFinal := code >= http.StatusBadRequest && code < http.StatusTooManyRequests
	if isFinal && (code == http.StatusRequestEntityTooLarge || req.Header.Get("Expect") == "") {
		_, _ = io.CopyN(io.Discard, req.Body, maxDiscarded) // after an error, the connection is closed
	}
}

// recorder keeps the status of a response, and the text of an error.
type recorder struct {
	http.ResponseWriter
	code    int
	reason  string
	mistake mistake
	err     error
}

// noteError leaves the error behind a response for the log and the counts.
func noteError(w http.ResponseWriter, err error) {
	if rec, ok := w.(*recorder); ok {
		rec.reason, rec.err = status.Convert(err).Message(), err
	}
}

// WriteHeader implements http.ResponseWriter.
func (r *recorder) WriteHeader(code int) {
	r.code = code
	r.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (r *recorder) Write(p []byte) (int, error) {
	if r.code >= http.StatusBadRequest && r.reason == "" {
		r.reason = string(bytes.TrimSpace(p))
	}
	return r.ResponseWriter.Write(p)
}

// Unwrap lets an http.ResponseController reach the connection.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }
