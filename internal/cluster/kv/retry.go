package kv

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Retry calls attempt until it reports that its result is final, at most tries times, with a pause before each
// repetition. op describes the operation in the error.
func Retry(ctx context.Context, op string, tries int, pause func(try int) time.Duration, attempt func() (done bool, err error)) error {
	var last error
	for try := range tries {
		if try > 0 {
			if err := clock.Sleep(ctx, pause(try)); err != nil {
				return errors.Join(last, err)
			}
		}
		done, err := attempt()
		if done {
			return err
		}
		last = err
	}
	return fmt.Errorf("%s: %w", op, last)
}

// Backoff returns a random delay that doubles with each try, up to limit.
func Backoff(try int, limit time.Duration) time.Duration {
	return backoff.Policy{First: 10 * time.Millisecond, Max: limit, Jitter: 0.5}.Delay(try)
}
