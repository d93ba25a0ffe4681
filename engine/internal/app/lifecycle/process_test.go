package lifecycle

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
)

func TestPartsStopInReverse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var stopped []string
		record := func(name string) service {
			return service{name, func(ctx context.Context) error {
				<-ctx.Done()
				mu.Lock()
				defer mu.Unlock()
				stopped = append(stopped, name)
				return nil
			}}
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() {
			services := []service{record("gossip"), record("ingester"), record("receiver")}
			done <- runServices(ctx, services, slog.New(slog.DiscardHandler))
		}()
		synctest.Wait()
		cancel()
		if err := <-done; err != nil {
			t.Errorf("err = %v", err)
		}
		if want := []string{"receiver", "ingester", "gossip"}; !slices.Equal(stopped, want) {
			t.Errorf("stopped %v, want %v", stopped, want)
		}
	})
}

func TestOneFailureStopsAll(t *testing.T) {
	boom := errors.New("disk is on fire")
	waits := service{"gossip", func(ctx context.Context) error { <-ctx.Done(); return nil }}
	fails := service{"ingester", func(context.Context) error { return boom }}
	err := runServices(t.Context(), []service{waits, fails, waits}, slog.New(slog.DiscardHandler))
	if !errors.Is(err, boom) || !strings.Contains(err.Error(), "ingester") {
		t.Errorf("err = %v", err)
	}
}

func TestPartThatEndsOnItsOwnIsAFailure(t *testing.T) {
	ends := service{"receiver", func(context.Context) error { return nil }}
	err := runServices(t.Context(), []service{ends}, slog.New(slog.DiscardHandler))
	if err == nil || !strings.Contains(err.Error(), "receiver ended") {
		t.Errorf("err = %v", err)
	}
}

func TestReadinessNamesEachCheck(t *testing.T) {
	var r Readiness
	r.Add("gossip", func() error { return nil })
	r.Add("ring a", func() error { return errors.New("JOINING") })
	r.Add("ring b", func() error { return errors.New("PENDING") })
	if err := r.Err(); err == nil || err.Error() != "ring a: JOINING\nring b: PENDING" {
		t.Errorf("err = %v", err)
	}
}
