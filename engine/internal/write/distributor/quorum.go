package distributor

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// pushAll sends each replica its part of the export and returns when a quorum has
// stored each trace, or cannot. Slower pushes continue after it returns. It
// returns the traces that have no quorum because they exceed a limit.
func (d *Distributor) pushAll(ctx context.Context, tenantID string, p *placement, b *trace.Batch, otlp []byte) (refusals, error) {
	parts := p.split(b, otlp)
	results := make(chan int32, len(p.replicas)) // indexes of replicas that responded
	errs := make([]error, len(p.replicas))
	for k, to := range p.replicas {
		d.startPush(ctx, p, to, tenantID, parts[k], func(err error) {
			errs[k] = err
			if errs[k] != nil && peer.RefusedTraces(errs[k]) == nil {
				d.metrics.pushFailures.WithLabelValues(to.ID).Inc()
			}
			results <- int32(k)
		})
	}
	return newQuorumTracker(p).wait(results, errs, tenantID)
}

// startPush starts a push that may outlive its export, and passes its error to done. It keeps otlp.
func (d *Distributor) startPush(
	ctx context.Context, p *placement, to *ring.Instance, tenantID string, otlp []byte, done func(error),
) {
	d.pushes.Go(func() {
		growStack(0)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), d.cfg.PushTimeout)
		defer cancel()
		done(d.push(ctx, p, to, tenantID, otlp))
	})
}

// growStack gives a new goroutine the stack that a call through gRPC needs. Growing it now copies two frames once.
// Within the call, it would double three times with dozens of frames, which is a tenth of a distributor's CPU time.
//
//go:noinline
func growStack(at int) byte {
	var room [12 << 10]byte
	room[at] = 1
	return room[len(room)-1]
}

// quorumTracker counts, for each trace, the replicas that stored it.
type quorumTracker struct {
	p         *placement
	traces    [][]int32 // of each replica
	missing   []int32   // replicas that must still store the trace; decided when the result is known
	mayFail   []int32   // failures still allowed, per trace
	undecided int       // traces
	refused   refusals  // by at least one replica
	rejected  refusals  // refused traces without a quorum
}

// decided replaces the count in quorumTracker.missing.
const decided = -1

func newQuorumTracker(p *placement) *quorumTracker {
	q := &quorumTracker{p: p, traces: make([][]int32, len(p.replicas)), missing: make([]int32, len(p.traces)), mayFail: make([]int32, len(p.traces)), undecided: len(p.traces)}
	for t, set := range p.traces {
		q.missing[t] = int32(len(set.indexes) - set.maxErrors)
		q.mayFail[t] = int32(set.maxErrors)
		for _, k := range set.indexes {
			q.traces[k] = append(q.traces[k], int32(t))
		}
	}
	return q
}

// wait returns when every trace is decided. It returns an error as soon as a trace
// has no quorum for another reason than a limit.
func (q *quorumTracker) wait(results <-chan int32, errs []error, tenantID string) (refusals, error) {
	var failed []replicaError
	for q.undecided > 0 {
		k := <-results
		refused := peer.RefusedTraces(errs[k])
		if errs[k] != nil && refused == nil {
			failed = append(failed, replicaError{q.p.replicas[k], errs[k]})
		}
		for _, t := range q.traces[k] {
			why := refused[q.p.ids[t]]
			switch {
			case q.missing[t] == decided:
			case errs[k] == nil || refused != nil && why == "":
				q.countStored(t)
			case !q.countFailed(t, why):
				return nil, q.p.quorumError(int(t), tenantID, failed)
			}
		}
	}
	return q.rejected, nil
}

func (q *quorumTracker) countStored(t int32) {
	if q.missing[t]--; q.missing[t] == 0 {
		q.missing[t] = decided
		q.undecided--
	}
}

// countFailed counts a replica that did not store the trace, because of a limit or
// without a reason. It returns false when the export has failed. A trace that any
// replica refused is rejected instead, because repeating it does not help.
func (q *quorumTracker) countFailed(t int32, why peer.Reason) (ok bool) {
	if why != "" {
		q.refused = q.refused.with(t, why)
	}
	if q.mayFail[t]--; q.mayFail[t] >= 0 {
		return true
	}
	if why = q.refused[t]; why == "" {
		return false
	}
	q.rejected = q.rejected.with(t, why)
	q.missing[t] = decided
	q.undecided--
	return true
}

// replicaError is the error of a push to one replica.
type replicaError struct {
	replica *ring.Instance
	err     error
}

// QuorumError reports that too few replicas stored a trace. Some may have stored
// it; the sender should repeat the export.
type QuorumError struct {
	Ring      string
	Partition string // empty on the replicated path
	Tenant    string
	Trace     trace.ID
	Token     uint32
	Need      int // replicas that must store the trace
	Replicas  int
	Failed    []replicaError
	Unhealthy []string // owners that got no push, and are not among Replicas
}

// quorumError describes the failure of trace t; failed may include replicas of
// other traces.
func (p *placement) quorumError(t int, tenantID string, failed []replicaError) error {
	set := p.traces[t]
	e := &QuorumError{Ring: p.ring, Partition: set.partition, Tenant: tenantID, Trace: p.ids[t], Token: p.tokens[t],
		Need: len(set.indexes) - set.maxErrors, Replicas: len(set.indexes), Unhealthy: p.unhealthy(p.tokens[t])}
	for _, f := range failed {
		for _, k := range set.indexes {
			if p.replicas[k] == f.replica {
				e.Failed = append(e.Failed, f)
			}
		}
	}
	return e
}

// Error names the ring, the key, each failed replica with its reason, the unhealthy ones, and the
// command that shows the ring around the key.
func (e *QuorumError) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "ring %s: trace %s, key %d", e.Ring, e.Trace, e.Token)
	if e.Partition != "" {
		fmt.Fprintf(&b, ", %s", e.Partition)
	}
	fmt.Fprintf(&b, ": %d of %d replicas must store the spans, but", e.Need, e.Replicas+len(e.Unhealthy))
	for i, f := range e.Failed {
		if i > 0 {
			b.WriteString(";")
		}
		fmt.Fprintf(&b, " %s", f.replica.ID)
		if f.replica.Zone != "" {
			fmt.Fprintf(&b, " (zone %s)", f.replica.Zone)
		}
		fmt.Fprintf(&b, ": %v", status.Convert(f.err).Message())
	}
	if len(e.Unhealthy) > 0 {
		fmt.Fprintf(&b, "; unhealthy: %s", strings.Join(e.Unhealthy, ", "))
	}
	fmt.Fprintf(&b, "; see: ringctl lookup %s --tenant %s", e.Trace, e.Tenant)
	return b.String()
}

// Unwrap returns the errors of the failed replicas.
func (e *QuorumError) Unwrap() []error {
	all := make([]error, len(e.Failed))
	for i, f := range e.Failed {
		all[i] = f.err
	}
	return all
}

// allFull reports whether every failed replica refused the spans because it is full.
func (e *QuorumError) allFull() bool {
	for _, f := range e.Failed {
		if status.Code(f.err) != codes.ResourceExhausted {
			return false
		}
	}
	return true
}
