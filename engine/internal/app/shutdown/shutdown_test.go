package shutdown

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
)

// A process serves through the delay, and through a handover that never succeeds.
func TestServicesOutliveTheDelayAndTheHandover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &lifecycle.Process{Log: slog.New(slog.DiscardHandler)}
		s := &Sequence{cfg: Config{Delay: 5 * time.Second, HandoverTimeout: time.Minute}, process: p}
		began := time.Now()
		var got []string
		note := func(what string) {
			got = append(got, fmt.Sprintf("%s after %s: %v", what, time.Since(began), p.Ready.Err()))
		}
		p.Add("ingester", func(ctx context.Context) error {
			<-ctx.Done()
			note("service ends")
			return nil
		})
		s.handovers = []handover{{"ingester", func(ctx context.Context, _ stopReason) error {
			note("handover begins")
			<-ctx.Done()
			return ctx.Err()
		}}}
		stopped, stop := context.WithCancel(t.Context())
		stop()
		want := []string{
			"handover begins after 5s: application is stopping",
			"service ends after 1m5s: application is stopping",
		}
		if err := s.Run(stopped); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q and the error %v, want %q", got, err, want)
		}
	})
}
