package ring

import (
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/support/naming"
)

// MaxTime is the latest time that an entry may carry. Later years do not fit
// into JSON.
var MaxTime = time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)

var (
	errNoID   = errors.New("empty id")
	errFuture = errors.New("dated too far in the future")
	errRange  = errors.New("a time is outside the years 1970 to 9999")
)

// CheckTimes returns an error when a Unix time is negative or after [MaxTime].
func CheckTimes(seconds ...int64) error {
	for _, s := range seconds {
		if s < 0 || s > MaxTime.Unix() {
			return errRange
		}
	}
	return nil
}

// CheckHeartbeat returns an error when a Unix time is after latest.
func CheckHeartbeat(seconds int64, latest time.Time) error {
	if seconds > latest.Unix() {
		return errFuture
	}
	return nil
}

// Validate returns an error when the entry must not enter the ring under id: a
// name cannot be shown, a time is absurd, or the heartbeat is after latest.
// Such a heartbeat would override every correct update until that time.
func (i *Instance) Validate(id string, latest time.Time) error {
	if id == "" {
		return errNoID
	}
	return errors.Join(
		naming.Check(id), naming.Check(i.ID), naming.Check(i.Addr), naming.Check(i.Zone),
		CheckTimes(i.Timestamp, i.RegisteredTimestamp, i.ReadOnlyUpdatedTimestamp),
		CheckHeartbeat(i.Timestamp, latest),
	)
}

// futureError lets gossip find out whose clock is wrong.
type futureError struct {
	error
	instance string
	dated    time.Time
}

func (e futureError) Unwrap() error { return e.error }

// FutureEntry returns the instance of the refused entry, and its heartbeat.
func (e futureError) FutureEntry() (instance string, dated time.Time) { return e.instance, e.dated }

// RemoveInvalid deletes the entries that fail [Instance.Validate] and returns
// an error for each.
func (d *Desc) RemoveInvalid(latest time.Time) (refused []error) {
	for id, i := range d.Instances {
		if err := i.Validate(id, latest); err != nil {
			delete(d.Instances, id)
			if errors.Is(err, errFuture) {
				err = futureError{err, id, time.Unix(i.Timestamp, 0)}
			}
			refused = append(refused, fmt.Errorf("instance %q: %w", naming.Printable(id), err))
		}
	}
	return refused
}
