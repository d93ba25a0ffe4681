package assembly

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/spanlog"
	"github.com/ringctl/ringctl/internal/backoff"
	"github.com/ringctl/ringctl/internal/clock"
)

// topicPoll is the time between two checks of the Kafka topic.
const topicPoll = 10 * time.Second

// topicWatcher prepares the Kafka topic at the start, and again when it changes or is lost.
type topicWatcher struct {
	spans *spanlog.Client
	log   *slog.Logger

	mu      sync.Mutex
	problem error // nil once the topic was seen, unless the brokers say that it is missing
}

func (w *topicWatcher) ready() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.problem
}

func (w *topicWatcher) run(ctx context.Context) error {
	for try := 0; ctx.Err() == nil; try++ {
		pause := backoff.Policy{First: time.Second, Max: topicPoll}.Delay(try)
		err := w.spans.Prepare(ctx)
		if err == nil || errors.Is(err, spanlog.ErrNoTopic) {
			w.mu.Lock()
			w.problem = err
			w.mu.Unlock()
		}
		if err != nil && ctx.Err() == nil {
			w.log.Warn("cannot prepare the span log, retrying", "err", err, "in", pause)
		}
		_ = clock.Sleep(ctx, pause) // the loop checks ctx
	}
	return nil
}
