package buckets

import (
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// SetAside has the files that a store of recent data keeps for inspection.
type SetAside interface {
	HasSetAside() bool
	RemoveSetAside(tenants []string) error
}

// RemoveSetAside adds the service that removes such files once they may have deleted traces.
func (s *Storage) RemoveSetAside(store SetAside) {
	s.process.Add("files that were set aside", func(ctx context.Context) error {
		for clock.Sleep(ctx, s.cfg.Storage.Trace.Poll) == nil {
			if !store.HasSetAside() {
				continue
			}
			_, listed := s.Marks.Within(ctx, "", horizon.DeletionDelay(s.cfg))
			if err := errors.Join(listed, store.RemoveSetAside(s.Marks.WithDeletions())); err != nil && ctx.Err() == nil {
				s.log.Warn("cannot remove files that may have deleted traces, retrying", "err", err)
			}
		}
		return nil
	})
}
