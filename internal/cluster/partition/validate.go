package partition

import (
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/naming"
)

var errNegative = errors.New("negative number")

func (p *Partition) validate(id int32, latest time.Time) error {
	if id < 0 || p.ID < 0 {
		return errNegative
	}
	return errors.Join(
		ring.CheckTimes(p.StateTimestamp, p.StateChangeLockedTimestamp),
		ring.CheckHeartbeat(max(p.StateTimestamp, p.StateChangeLockedTimestamp), latest),
	)
}

func (o *Owner) validate(name string, latest time.Time) error {
	if o.OwnedPartition < 0 {
		return errNegative
	}
	return errors.Join(naming.Check(name), ring.CheckTimes(o.UpdatedTimestamp), ring.CheckHeartbeat(o.UpdatedTimestamp, latest))
}

// RemoveInvalid deletes the entries that must not enter the ring and returns an
// error for each: names that cannot be shown, absurd times, and changes dated
// after latest, which would override every correct update until then.
func (d *Desc) RemoveInvalid(latest time.Time) (refused []error) {
	for id, p := range d.Partitions {
		if err := p.validate(id, latest); err != nil {
			delete(d.Partitions, id)
			refused = append(refused, fmt.Errorf("partition %d: %w", id, err))
		}
	}
	for name, o := range d.Owners {
		if err := o.validate(name, latest); err != nil {
			delete(d.Owners, name)
			refused = append(refused, fmt.Errorf("owner %q: %w", naming.Printable(name), err))
		}
	}
	return refused
}
