// Package lifecycle starts the services of a process in order, stops them in reverse order, and knows whether the
// process is ready. Start with [Process].
package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// Process collects what the parts of a tempod add while they are opened: services, readiness checks and metrics. Add
// all of them before [Process.Run].
type Process struct {
	Log     *slog.Logger
	Metrics *prometheus.Registry
	Ready   Readiness

	services []service      // in start order
	closers  []func() error // called in reverse order
}

// service runs for the life of the process.
type service struct {
	name string
	run  func(ctx context.Context) error
}

// Add adds a service. It starts after the services that were added earlier, and stops before them. It must run until
// its context ends, because the end of one service ends the process.
func (p *Process) Add(name string, run func(ctx context.Context) error) {
	p.services = append(p.services, service{name, run})
}

// OnClose adds a function that releases what no service releases.
func (p *Process) OnClose(release func() error) { p.closers = append(p.closers, release) }

// Services returns the names of the services in the order of their start.
func (p *Process) Services() (names []string) {
	for _, s := range p.services {
		names = append(names, s.name)
	}
	return names
}

// Run runs the services until ctx ends or one of them returns, and then closes the process. It returns all errors.
func (p *Process) Run(ctx context.Context) error {
	err := runServices(ctx, p.services, p.Log)
	return errors.Join(err, p.Close())
}

// Close releases everything in reverse order. Call it only for a process that never runs.
func (p *Process) Close() (all error) {
	for _, release := range slices.Backward(p.closers) {
		if err := release(); !errors.Is(err, net.ErrClosed) { // a server closes its listener itself
			all = errors.Join(all, err)
		}
	}
	return all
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

// Alongside runs work, and calls update before it and at an interval until it returns.
func Alongside(
	ctx context.Context, every time.Duration, update func(context.Context), work func(context.Context) error,
) error {
	update(ctx)
	var updating sync.WaitGroup
	defer updating.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	updating.Go(func() {
		for clock.Sleep(ctx, every) == nil {
			update(ctx)
		}
	})
	return work(ctx)
}
