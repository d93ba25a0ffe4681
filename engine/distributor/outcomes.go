package distributor

import (
	"cmp"
	"context"
	"errors"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/partition"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/ringapi"
)

const (
	// window is the number of outcomes that are kept of each kind of request: the bits of [history].failed.
	window = 8
	// failureLife is how long a failure is reported if no request follows it.
	failureLife = 5 * time.Second
)

// callee is a replica. The zero value stands for the exports of senders.
type callee struct{ ring, id string }

// history has the latest outcomes of one kind of request, from its first recent failure on.
type history struct {
	failed  uint8 // a bit for each request, the latest lowest
	total   int
	lastErr error
	last    time.Time // of a failure
}

// outcomes remembers which requests have failed lately, as evidence for ringctl.
type outcomes struct {
	any       atomic.Bool // histories is not empty; while all succeeds, no request takes the lock
	mu        sync.Mutex
	histories map[callee]history
}

func (o *outcomes) record(to callee, err error, now func() time.Time) {
	if err == nil && !o.any.Load() {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.expire(now())
	h := o.histories[to]
	h.failed, h.total = h.failed<<1, min(h.total+1, window)
	if err != nil {
		h.failed, h.lastErr, h.last = h.failed|1, err, now()
	}
	if h.failed == 0 {
		delete(o.histories, to)
	} else {
		o.histories[to] = h
	}
	o.any.Store(len(o.histories) > 0)
}

func (o *outcomes) expire(now time.Time) {
	for to, h := range o.histories {
		if now.Sub(h.last).Abs() > failureLife {
			delete(o.histories, to)
		}
	}
}

// push stores spans on a replica and records the outcome. A replica that refuses them for a limit has not failed.
func (d *Distributor) push(ctx context.Context, p *placement, to *ring.Instance, tenantID string, otlp []byte) error {
	err := d.deps.Pusher.Push(ctx, p.path, to, tenantID, otlp, p.received)
	if code := status.Code(err); code != codes.ResourceExhausted && code != codes.Canceled &&
		peer.RefusedTraces(err) == nil {
		d.outcomes.record(callee{p.ring, to.ID}, err, d.deps.Now)
	}
	return err
}

// recordExport records whether an export was stored, unless its sender has given up.
func (d *Distributor) recordExport(err error) {
	if !errors.Is(err, context.Canceled) {
		d.outcomes.record(callee{}, err, d.deps.Now)
	}
}

// Failures returns the exports and the pushes to replicas that have failed in the last seconds; nil if there are none.
// Their errors have only the kind of failure, because callers may belong to another tenant than the spans.
func (d *Distributor) Failures() *ringapi.Traffic {
	o := &d.outcomes
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.expire(d.deps.Now()); len(o.histories) == 0 {
		return nil
	}
	var t ringapi.Traffic
	for to, h := range o.histories {
		counted := ringapi.Outcomes{Ring: to.ring, Instance: to.id, Total: h.total, Failed: bits.OnesCount8(h.failed),
			Error: publicError(h.lastErr)}
		if to == (callee{}) {
			t.Writes = counted
		} else {
			t.Calls = append(t.Calls, counted)
		}
	}
	slices.SortFunc(t.Calls, func(a, b ringapi.Outcomes) int {
		return cmp.Or(cmp.Compare(a.Ring, b.Ring), cmp.Compare(a.Instance, b.Instance))
	})
	return &t
}

// publicError describes a failure without the tenant and the trace.
func publicError(err error) string {
	if quorum, ok := errors.AsType[*QuorumError](err); ok && len(quorum.Failed) > 0 {
		return quorum.Failed[0].replica.ID + ": " + publicError(quorum.Failed[0].err)
	}
	if _, ok := errors.AsType[*ring.NotEnoughError](err); ok {
		return "too few replicas are healthy"
	}
	if owners, ok := errors.AsType[*partition.NoOwnersError](err); ok {
		return owners.Error()
	}
	switch st, isCall := status.FromError(err); {
	case errors.Is(err, errNoRing), errors.Is(err, ring.ErrEmptyRing):
		return "the ring is empty"
	case st.Code() == codes.ResourceExhausted:
		return "it has no room in memory or on its disk"
	case isCall:
		return st.Message()
	}
	return "the log of the distributor has the cause"
}
