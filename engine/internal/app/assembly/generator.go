package assembly

import (
	"context"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/generator"
	"github.com/ringctl/ringctl/engine/internal/generator/forwarder"
	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// openGenerator makes this process turn spans into metrics.
func (e *Engine) openGenerator() error {
	if !e.cfg.Has(config.TargetGenerator) {
		return nil
	}
	c := e.cfg.Generator
	log := e.log.With("part", "metrics-generator")
	w, err := remotewrite.Open(remotewrite.Config{
		Dir: filepath.Join(c.Storage.Path, "queue"), Endpoints: c.Storage.RemoteWrite,
		QueueBytes: c.Storage.MaxQueueBytes, FlushDeadline: c.Storage.FlushDeadline,
		TenantHeader: c.Storage.AddOrgID && e.cfg.MultiTenant,
		Headers: func(tenantID string) map[string]string {
			return e.limits.For(tenantID).MetricsGenerator.RemoteWriteHeaders
		},
	}, log, e.life.Metrics)
	if err != nil {
		return err
	}
	var samples generator.Writer
	if len(c.Storage.RemoteWrite) > 0 {
		samples = w
	}
	e.generator, err = generator.Open(generator.Config{
		Dir: filepath.Join(c.Storage.Path, "series"), CollectionInterval: c.Registry.CollectionInterval,
		StaleDuration: c.Registry.StaleDuration, MaxLabelValue: c.Registry.MaxLabelValueLength, Slack: c.Slack,
		Processor: c.Processor, ExternalLabels: c.Registry.ExternalLabels,
		MaxLabelName: c.Registry.MaxLabelNameLength, Limiter: c.Limiter, MaxSeriesBytes: c.MaxSeriesBytes,
		MaxPendingBytes: c.MaxPendingBytes, Instance: e.cfg.Instance.ID, TenantLabel: c.TenantLabel,
		MultiTenant: e.cfg.MultiTenant, Limits: e.limits.For,
	}, samples, log, e.life.Metrics)
	if err != nil {
		return err
	}
	if _, err := e.rings.Join(config.RingGenerator); err != nil {
		return err
	}
	join, err := e.generatorGroup()
	if err != nil {
		return err
	}
	e.life.Add("remote write", w.Run)
	e.life.Add("metrics-generator", func(ctx context.Context) error {
		spans, err := join()
		if err != nil {
			return err
		}
		return e.generator.Run(ctx, spans)
	})
	e.rings.AddServices()
	e.routes.Handle("GET "+server.GeneratedPath, e.generator)
	return nil
}

// generatorGroup returns a function that lets the generator read the span log. That function returns nil if
// distributors push all spans.
func (e *Engine) generatorGroup() (join func() (generator.SpanLog, error), err error) {
	if e.spans == nil || e.cfg.Generator.RingMode == "" {
		return func() (generator.SpanLog, error) { return nil, nil }, nil
	}
	c := spanlog.GroupConfig{Group: e.cfg.Ingest.Kafka.GeneratorGroup(), Member: e.cfg.Instance.ID,
		Assigned: e.generator.Assigned, Release: e.generator.Release}
	if e.cfg.Ingest.Kafka.ConsumerGroup == "" {
		c.Former = generator.Group
	}
	if e.cfg.Generator.RingMode == config.RingModeGenerator {
		owned, err := e.rings.OwnPartition(config.RingGenerators, nil, nil)
		if err != nil {
			return nil, err
		}
		c.Active = func() bool {
			p, ok := owned.Current()
			return ok && p.State != partition.Inactive
		}
	}
	return func() (generator.SpanLog, error) {
		c.Since = time.Now().Add(-firstRead)
		return e.spans.Join(c)
	}, nil
}

// firstRead is the age of the spans with which the first generator of a cluster starts.
const firstRead = 10 * time.Minute

// openForwarder connects the distributor of this process with the generators.
func (e *Engine) openForwarder() (*forwarder.Forwarder, error) {
	w, err := e.rings.Watch(config.RingGenerator)
	if err != nil {
		return nil, err
	}
	c := forwarder.Config{
		QueueBytes: e.cfg.Generator.MaxQueueBytes, PushTimeout: 10 * time.Second, Grace: 10 * time.Second,
	}
	return forwarder.New(c, forwarder.Deps{
		Ring: w, Pusher: e.peers, Limits: e.limits.For, Now: time.Now,
		Log: e.log.With("part", "forwarder"), Registerer: e.life.Metrics,
	}), nil
}
