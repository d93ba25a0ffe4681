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

// Open connects to Kafka, and adds the service that creates and audits the topic. It returns nil without the Kafka
// write path.
func Open(cfg *config.Config, in spanlog.Installation, p *lifecycle.Process) (*spanlog.Client, error) {
	if !cfg.UsesKafka() {
		return nil, nil
	}
	c := cfg.Ingest.Kafka
	if c.AWS == nil {
		c.AWS = awsauth.NewMSK(c.MSKRegion)
	}
	spans, err := in.Open(c, p.Log.With("component", "span log"))
	if err != nil {
		return nil, err
	}
	p.OnClose(spans.Close)
	w := &topicWatcher{log: p.Log, address: c.Address, spans: spans, isAlone: !cfg.Clustered() && in.IsWriter}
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
	spans   *spanlog.Client
	isAlone bool // no other process writes to the topic
	address string
	log     *slog.Logger

	mu   sync.Mutex
	seen bool  // the topic was prepared, and the brokers have not said since that it is missing or another's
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
		w.seen = err == nil || (w.seen && !errors.Is(err, spanlog.ErrNoTopic) && !errors.Is(err, spanlog.ErrRefused))
		w.last = err
		w.mu.Unlock()
		if err != nil && ctx.Err() == nil {
			w.log.Warn("cannot prepare the span log, retrying", "err", err, "in", pause)
		}
		if err == nil {
			if err := w.spans.Audit(ctx); err != nil && ctx.Err() == nil {
				w.log.Warn("cannot compare the span log with the blocks, retrying", "err", err, "in", pause)
			}
		}
		_ = clock.Sleep(ctx, pause) // the loop checks ctx
	}
	w.end(context.WithoutCancel(ctx))
	return nil
}

// endTimeout bounds the delay of a shutdown while Kafka or the bucket is down.
const endTimeout = 2 * time.Second

// end runs after the distributor and the block-builder of the process have stopped.
func (w *topicWatcher) end(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, endTimeout)
	defer cancel()
	err := w.spans.SaveCommits(ctx)
	if err == nil && w.isAlone && w.ready() == nil {
		err = w.spans.CloseIfBuilt(ctx)
	}
	if err != nil {
		w.log.Warn("the bucket lacks the last progress of the span log", "err", err)
	}
}
