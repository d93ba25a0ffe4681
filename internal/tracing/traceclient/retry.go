package traceclient

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const maxAttempts = 8

var pauses = backoff.Policy{First: 250 * time.Millisecond, Max: 30 * time.Second}

// temporary are the statuses after which OTLP repeats a request.
var temporary = []int{http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}

// retry repeats a request while the server is busy. It calls waiting, which can be nil, before each pause.
func retry(ctx context.Context, waiting func(time.Duration, error), request func() error) error {
	for attempt := 1; ; attempt++ {
		err := request()
		refusal, ok := errors.AsType[*StatusError](err)
		if !ok || !slices.Contains(temporary, refusal.Status) || attempt == maxAttempts {
			return err
		}
		pause := min(cmp.Or(refusal.RetryAfter, pauses.Delay(attempt-1)), pauses.Max)
		if waiting != nil {
			waiting(pause, refusal)
		}
		if err := clock.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}
