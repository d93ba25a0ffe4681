//go:build unix

package tui

import (
	"bytes"
	"context"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"testing"
	"time"
)

// firstWrite is a terminal that reports when the dashboard has started to draw.
type firstWrite struct{ report func() }

func (w firstWrite) Write(p []byte) (int, error) {
	w.report()
	return len(p), nil
}

// A signal reaches the dashboard and the context of its caller in either order, so the test sends many.
func TestASignalEndsTheDashboard(t *testing.T) {
	for n := range 40 {
		sig, callerListens := []syscall.Signal{syscall.SIGTERM, syscall.SIGINT}[n%2], n >= 2
		signalled, stop := signal.NotifyContext(t.Context(), sig)
		ctx := t.Context()
		if callerListens {
			ctx = signalled
		}
		ended := endBySignal(ctx, t, sig)
		stop()
		if !ended {
			t.Fatalf("signal %d (%v, the caller listens: %t): the dashboard still runs, want it to end", n, sig,
				callerListens)
		}
	}
}

func endBySignal(ctx context.Context, t *testing.T, sig syscall.Signal) (ended bool) {
	t.Helper()
	draws, done := make(chan struct{}), make(chan error, 1)
	out := firstWrite{sync.OnceFunc(func() { close(draws) })}
	go func() {
		done <- Run(ctx, Options{
			Source: eventful(time.Now()), In: bytes.NewReader(nil), Out: out, Env: []string{"TERM=xterm-256color"},
		})
	}()
	<-draws
	if err := syscall.Kill(os.Getpid(), sig); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-done:
		if err != nil {
			t.Errorf("after %v: got the error %v, want none", sig, err)
		}
		return true
	case <-time.After(30 * time.Second):
		return false
	}
}
