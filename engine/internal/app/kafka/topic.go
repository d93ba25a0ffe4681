package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// topicPoll is the time between two checks of the Kafka topic.
const topicPoll = 10 * time.Second

// topicWatcher prepares the Kafka topic at the start, and again when it changes or is lost.
type topicWatcher struct {
	prepare func(context.Context) error
	address string
	log     *slog.Logger

	mu   sync.Mutex
	seen bool  // the topic was prepared, and the brokers have not said since that it is missing
	last error // of the last attempt
}

func (w *topicWatcher) ready() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.seen:
		return nil
	case w.last == nil:
		return fmt.Errorf("waiting for Kafka at %s", w.address)
	}
	return fmt.Errorf("waiting for Kafka at %s: %w", w.address, w.last)
}

func (w *topicWatcher) run(ctx context.Context) error {
	for try := 0; ctx.Err() == nil; try++ {
		pause := backoff.Policy{First: time.Second, Max: topicPoll}.Delay(try)
		err := w.prepare(ctx)
		w.mu.Lock()
		w.seen, w.last = err == nil || (w.seen && !errors.Is(err, spanlog.ErrNoTopic)), err
		w.mu.Unlock()
		if err != nil && ctx.Err() == nil {
			w.log.Warn("cannot prepare the span log, retrying", "err", err, "in", pause)
		}
		_ = clock.Sleep(ctx, pause) // the loop checks ctx
	}
	return nil
}
