// Package kafka connects a process to the topic of the Kafka write path, and assigns the partitions to their readers.
package kafka

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/support/awsauth"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Open connects to Kafka, and adds the service that creates the topic. It returns nil without the Kafka write path.
func Open(cfg *config.Config, p *lifecycle.Process) (*spanlog.Client, error) {
	if !cfg.UsesKafka() {
		return nil, nil
	}
	c := cfg.Ingest.Kafka
	if c.AWS == nil {
		c.AWS = awsauth.NewMSK(c.MSKRegion)
	}
	spans, err := spanlog.Open(c, p.Log.With("component", "span log"))
	if err != nil {
		return nil, err
	}
	p.OnClose(spans.Close)
	w := &topicWatcher{log: p.Log, address: c.Address}
	switch {
	case cfg.Has(config.TargetLiveStore), cfg.Has(config.TargetBuilder):
		w.prepare = spans.Prepare
	case cfg.Has(config.TargetDistributor), cfg.Has(config.TargetGenerator):
		w.prepare = spans.PrepareTopic
	default: // the process uses Kafka only to describe it to ringctl
		return spans, nil
	}
	RequireIfDefault(cfg, p, "span log", w.ready)
	p.Add("span log", w.run)
	return spans, nil
}

// RequireIfDefault adds a condition of readiness if Kafka is the default write path. Otherwise its loss concerns only
// some tenants.
func RequireIfDefault(cfg *config.Config, p *lifecycle.Process, name string, check func() error) {
	if cfg.Distributor.WritePath == config.PathKafka {
		p.Ready.Add(name, check)
	}
}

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
