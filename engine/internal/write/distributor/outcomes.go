package distributor

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// callee is a replica. Without an ID it stands for the exports of senders: those on the path through a ring, or all.
type callee struct{ ring, id string }

// push stores spans on a replica and records the outcome. A replica that refuses them for a limit has not failed.
func (d *Distributor) push(ctx context.Context, p *placement, to *ring.Instance, tenantID string, otlp []byte) error {
	err := d.deps.Pusher.Push(ctx, p.path, to, tenantID, otlp, p.received, p.settings)
	if code := status.Code(err); code != codes.ResourceExhausted && code != codes.Canceled &&
		peer.RefusedTraces(err) == nil {
		d.outcomes.Record(callee{p.ring, to.ID}, err, d.deps.Now)
		d.contacts.note(callee{p.ring, to.ID}, err, p.received)
	}
	return err
}

// recordExport records whether an export was stored, unless its sender has given up.
func (d *Distributor) recordExport(path Path, err error) {
	if errors.Is(err, context.Canceled) {
		return
	}
	d.outcomes.Record(callee{ring: ringOf(path)}, err, d.deps.Now)
	d.outcomes.Record(callee{}, err, d.deps.Now)
}

// ringOf returns the name of the ring whose instances have the spans of a write path.
func ringOf(path Path) string {
	if path == Partitions || path == Kafka {
		return "live-store"
	}
	return "ingester"
}

// Failures returns the exports and the pushes to replicas that have failed in the last seconds; nil if there are none.
// Their errors have only the kind of failure, because callers may belong to another tenant than the spans.
func (d *Distributor) Failures() *ringapi.Traffic {
	failures := d.outcomes.Failures(d.deps.Now(), publicError)
	if len(failures) == 0 {
		return nil
	}
	var t ringapi.Traffic
	for _, to := range slices.SortedFunc(maps.Keys(failures), func(a, b callee) int {
		return cmp.Or(cmp.Compare(a.ring, b.ring), cmp.Compare(a.id, b.id))
	}) {
		counted := failures[to]
		counted.Ring, counted.Instance = to.ring, to.id
		switch {
		case to.id != "":
			t.Calls = append(t.Calls, counted)
		case to.ring != "":
			t.Paths = append(t.Paths, counted)
		default:
			t.Writes = counted
		}
	}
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
	case errors.Is(err, partition.ErrNoActivePartition):
		return "no partition is ACTIVE"
	case errors.Is(err, errNoLeader):
		return errNoLeader.Error()
	case st.Code() == codes.ResourceExhausted:
		return "it has no room in memory or on its disk"
	case isCall:
		return st.Message()
	}
	return "the log of the distributor has the cause"
}
