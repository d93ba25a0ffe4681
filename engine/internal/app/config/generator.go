package config

import (
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator"
)

// Values of metrics_generator.ring_mode.
const (
	RingModePartition = "partition"
	RingModeGenerator = "generator"
)

func (p *problems) generator(c GeneratorConfig) {
	const key = "metrics_generator."
	p.check(c.Registry.CollectionInterval >= time.Second,
		key+"registry.collection_interval is %s; use at least 1s", c.Registry.CollectionInterval)
	p.check(c.Registry.StaleDuration > c.Registry.CollectionInterval, key+"registry.stale_duration (%s) must be longer than collection_interval (%s)", c.Registry.StaleDuration, c.Registry.CollectionInterval)
	p.check(c.Registry.MaxLabelValueLength >= 0,
		key+"registry.max_label_value_length is %d; use a positive number, or 0 for no limit", c.Registry.MaxLabelValueLength)
	p.check(c.Registry.MaxLabelNameLength >= 0,
		key+"registry.max_label_name_length is negative; use a positive number, or 0 for no limit")
	p.check(c.MaxPendingBytes >= 0,
		key+"max_pending_bytes is %d; use a positive number, or 0 for no limit", c.MaxPendingBytes)
	p.check(c.MaxSeriesBytes >= 0,
		key+"max_series_bytes is %d; use a positive number, or 0 for no limit", c.MaxSeriesBytes)
	p.oneOf(key+"limiter_type", c.Limiter, "", generator.LimitSeries, generator.LimitEntities)
	p.oneOf(key+"ring_mode", c.RingMode, "", RingModePartition, RingModeGenerator)
	p.check(c.Storage.Path != "", key+"storage.path is empty")
	p.check(c.Storage.MaxQueueBytes >= 1<<20,
		key+"storage.remote_write_max_queue_bytes is %d; use at least 1 MiB", c.Storage.MaxQueueBytes)
	p.check(c.MaxQueueBytes >= 1<<20, key+"max_queue_bytes is %d; use at least 1 MiB", c.MaxQueueBytes)
	for i := range c.Storage.RemoteWrite {
		if err := c.Storage.RemoteWrite[i].Validate(); err != nil {
			*p = append(*p, fmt.Errorf(key+"storage.remote_write[%d]: %w", i, err))
		}
	}
	c.Processor.Validate(func(name, format string, args ...any) { p.check(false, key+"processor."+name+": "+format, args...) })
}
