package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"
)

// Process is a tempod that runs inside this program. Create it with [Start]. It is safe for concurrent use.
type Process struct {
	engine *Engine
	stop   context.CancelFunc
	done   chan struct{}
	err    error // is set before done is closed
}

// Start runs tempod in the background, and returns when it is ready to accept spans and queries, as its path /ready
// would report. ctx limits only the start; call [Process.Stop] to shut tempod down. If the start fails or ctx ends
// first, Start shuts tempod down, and the error says why it was not ready.
func Start(ctx context.Context, cfg Config, log *slog.Logger) (*Process, error) {
	e, err := Open(ctx, cfg, log)
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	p := &Process{engine: e, stop: stop, done: make(chan struct{})}
	go func() {
		defer close(p.done)
		p.err = e.Run(running)
	}()
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for {
		reason := e.Ready()
		if reason == nil {
			return p, nil
		}
		select {
		case <-poll.C:
			continue
		case <-p.done:
		case <-ctx.Done():
		}
		return nil, errors.Join(fmt.Errorf("tempod is not ready: %w", reason), ctx.Err(), p.Stop())
	}
}

// Addr returns the "host:port" of a listener, or "" if this process has none of that name. The names are "http" for the
// query API, "otlp-grpc" and "otlp-http" for senders, and "gossip" and "grpc" for ringctl and other nodes. Use it to
// learn which free port a listener with port 0 has got.
func (p *Process) Addr(listener string) string { return p.engine.Addr(listener) }

// Done is closed when tempod has ended, after [Process.Stop] or after a failure, which Stop then returns.
func (p *Process) Done() <-chan struct{} { return p.done }

// Stop shuts tempod down as SIGTERM does, waits until it has ended, and returns its errors. It may be called again.
func (p *Process) Stop() error {
	p.stop()
	<-p.done
	return p.err
}
