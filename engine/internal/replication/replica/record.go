package replica

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Record is the record of a replica's disk, by which queries know that they may need the replica. Package register
// keeps it.
type Record interface {
	// NoteArrival is called after a push or a copy is stored.
	NoteArrival()
	// Admit returns nil when a stored push with a spread may be acknowledged.
	Admit(ctx context.Context, s ringapi.Spread) error
	// Refusal returns an error while no push could be acknowledged.
	Refusal() error
	// FewestCopies returns the copies of the weakest recent span, or 0 if no span has fewer than the ring promises.
	FewestCopies() int
}

// UncheckedDisk is the mark of a disk that may be an older copy of the disk with its ID. It is on no record, so a query
// cannot take it for that disk.
const UncheckedDisk = 1

// SetRecord gives the replica the record of its disk. Call it before the first request.
func (r *Reconciler) SetRecord(record Record) { r.record = record }

// NoteDisk tells the replica the mark of its disk, see [ringapi.MarkOf].
func (r *Reconciler) NoteDisk(mark uint64) { r.disk.Store(mark) }

// FewestCopies returns [Record.FewestCopies], or 0 without a record.
func (r *Reconciler) FewestCopies() int {
	if r.record == nil {
		return 0
	}
	return r.record.FewestCopies()
}

// admit returns nil when a stored push may be acknowledged.
func (r *Reconciler) admit(ctx context.Context, by *query.Placement) error {
	if r.record == nil {
		return nil
	}
	var s ringapi.Spread
	if by != nil {
		s = ringapi.Spread{Copies: by.Copies, ZoneAware: by.ZoneAware}
	}
	return r.record.Admit(ctx, s)
}
