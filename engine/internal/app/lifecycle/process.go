package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
)

// service runs for the life of the process.
type service struct {
	name string
	run  func(ctx context.Context) error
}

// runServices starts the services in order, waits until ctx ends or one of them returns, and stops them in reverse
// order, each only after those started later have returned. It returns all their errors.
func runServices(ctx context.Context, services []service, log *slog.Logger) error {
	type running struct {
		service
		cancel context.CancelFunc
		done   chan struct{}
		err    error
	}
	all := make([]*running, len(services))
	ended := make(chan *running, len(services))
	for i, p := range services {
		own, cancel := context.WithCancel(context.WithoutCancel(ctx))
		r := &running{service: p, cancel: cancel, done: make(chan struct{})}
		all[i] = r
		go func() {
			defer close(r.done)
			r.err = p.run(own)
			ended <- r
		}()
	}
	var early error
	select {
	case <-ctx.Done():
	case r := <-ended:
		if early = ctx.Err(); early == nil && r.err == nil {
			early = fmt.Errorf("%s ended on its own", r.name)
		}
	}
	var errs []error
	for i := len(all) - 1; i >= 0; i-- {
		r := all[i]
		log.Debug("stopping", "service", r.name)
		r.cancel()
		<-r.done
		if r.err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", r.name, r.err))
		}
	}
	if len(errs) == 0 && early != nil && ctx.Err() == nil {
		return early
	}
	return errors.Join(errs...)
}
