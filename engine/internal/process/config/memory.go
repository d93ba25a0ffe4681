package config

import (
	"math"
	"reflect"

	"github.com/ringctl/ringctl/engine/spanlog"
)

// minShare is the least that a share gets, so that one large export or result still fits.
const minShare = 16 << 20

// share is a setting whose default is at most the memory limit divided by oneIn, and at least least.
type share struct {
	setting      any // *int or *int64
	oneIn, least int64
	// parts are the settings that must not exceed it.
	parts []any
}

// number returns the integer behind a pointer.
func number(setting any) reflect.Value { return reflect.ValueOf(setting).Elem() }

// builderBytes is the memory limit that a block-builder needs for each partition that it builds at once: the head of a
// section, its block, and the records that were fetched ahead, twice over for the garbage collector.
const builderBytes = 8 * spanlog.SectionBytes

// shares divides the memory of a process. The settings count the bytes of spans and results, and the process holds
// more: heads grow by doubling, and blocks are written and merged beside them. With the eighth of the cache, the shares
// therefore add up to less than three quarters of the limit. A tenant uses the ingester, the live-store or Kafka.
func shares(c *Config) []share {
	in, live, q, kafka := &c.Ingester.Recent, &c.LiveStore.Recent, &c.Querier, &c.Ingest.Kafka
	bytes := func(setting any, oneIn int64, parts ...any) share { return share{setting, oneIn, minShare, parts} }
	return []share{ // each after its parts
		bytes(&in.MaxTenantBytes, 6), bytes(&in.MaxNodeBytes, 5, &in.MaxTenantBytes),
		bytes(&live.MaxTenantBytes, 6), bytes(&live.MaxNodeBytes, 5, &live.MaxTenantBytes),
		bytes(&q.MaxQueryBytes, 5), bytes(&q.MaxBytes, 4, &q.MaxQueryBytes, &q.MaxTenantBytes),
		bytes(&c.Generator.MaxQueueBytes, 16), bytes(&c.Generator.MaxSeriesBytes, 16),
		bytes(&c.Generator.MaxPendingBytes, 16),
		bytes(&kafka.MaxBufferedBytes, 16, &kafka.MaxRecordBytes),
		{setting: &c.Builder.Concurrency, oneIn: builderBytes, least: 1},
	}
}

// Shares lists the settings for memory that the user has left at their defaults.
type Shares struct{ open []share }

// FindShares calls read, which applies the settings of the user to c. A setting that it leaves alone is a share; one
// that it sets is not, even if it gets the value of the default.
func FindShares(c *Config, read func() error) (Shares, error) {
	const unset = math.MinInt32
	all := shares(c)
	defaults := make([]int64, len(all))
	for i, s := range all {
		defaults[i] = number(s.setting).Int()
		number(s.setting).SetInt(unset)
	}
	err := read()
	var found Shares
	for i, s := range all {
		if number(s.setting).Int() == unset {
			number(s.setting).SetInt(defaults[i])
			found.open = append(found.open, s)
		}
	}
	return found, err
}

// Fit lowers the shares of a valid configuration to a memory limit in bytes. The configuration stays valid.
func (s Shares) Fit(limit int64) {
	for _, open := range s.open {
		most := max(limit/open.oneIn, open.least)
		for _, part := range open.parts {
			most = max(most, number(part).Int())
		}
		number(open.setting).SetInt(min(number(open.setting).Int(), most))
	}
}
