package blockbuilder

import (
	"context"
	"errors"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// shortWait is the time for which a builder may leave a partition alone. It is well below the lag at which alerts fire.
const shortWait = time.Minute

// untilDue returns the time until a section ends at the latest, by the records that were read.
func untilDue(s spanlog.Section) time.Duration {
	now := time.Now()
	return s.DueAt(now).Sub(now)
}

// await skips the records of an open section until it is full or due. Meanwhile it reports that it has nothing to
// build, see [spanlog.Progress.Idle]. The reports stop with the builder, so a long section does not hide its failure.
func (b *Builder) await(ctx context.Context, r *spanlog.Reader, s spanlog.Section, built spanlog.Progress) (err error) {
	for untilDue(s) > 0 && b.cfg.Owns(s.Partition) {
		built, err = b.commit(ctx, s.Partition, built, built.Next())
		if err != nil {
			return err
		}
		if err := skip(ctx, r, s, min(untilDue(s), shortWait/2)); !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
	}
	return nil
}

// skip reads to the end of a section.
func skip(ctx context.Context, r *spanlog.Reader, s spanlog.Section, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		e, err := r.Next(ctx)
		if err != nil || e.Closes || e.Section.Start != s.Start {
			return err
		}
	}
}
