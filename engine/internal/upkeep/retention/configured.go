package retention

import (
	"maps"
	"time"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Configuration has all places in which a process is told how long to keep spans.
type Configuration struct {
	// Worker is the retention in the section backend_worker, or the default.
	Worker Setting
	// Defaults is the section overrides.defaults. ZeroInDefaults says that its retention of zero is written out.
	Defaults       tenant.Compaction
	ZeroInDefaults bool
	// CompactorDisabled is Tempo's compactor.disabled, which no override ends.
	CompactorDisabled bool
	// File is the overrides file.
	File tenant.Written
}

// Of returns the configured setting of a tenant.
//
// The period must never be shorter than Tempo's for the same configuration, because a bucket moves from Tempo to
// tempod together with its files. The two programs read the overrides differently: here an entry inherits what it does
// not set, and in Tempo it inherits nothing, so that the backend worker's retention applies. The longer reading wins.
func (c Configuration) Of(tenantID string) Setting {
	s := c.Worker
	isInDefaults := c.Defaults.BlockRetention > 0 || c.ZeroInDefaults
	period, source := highest(c.Defaults.BlockRetention.Std(), isInDefaults, c.File.Retentions, tenantID)
	_, entry := highest(false, false, c.File.Entries, tenantID)
	isInherited := entry > source
	if source != Default && (!isInherited || !isLess(period, s.Period)) {
		s = Setting{Period: period, Source: source}
	}

	// As in Tempo, disabled compaction also stops the retention. It is a common way to put a tenant under a legal hold.
	isDisabled, where := highest(true, c.Defaults.CompactionDisabled, c.File.Disabled, tenantID)
	if c.CompactorDisabled || (where != Default && isDisabled) {
		s = Setting{Source: max(where, s.Source, ConfigFile)}
	}

	size := c.Defaults.MaxStoredBytes
	s.Size.Bytes, s.Size.Source = highest(size, size > 0, c.File.Sizes, tenantID)
	return s
}

// All returns the configured settings of all tenants.
func (c Configuration) All() Settings {
	all := Settings{Shared: c.Of(tenant.Wildcard), Tenants: map[string]Setting{}}
	for id := range c.File.Entries {
		all.Tenants[id] = c.Of(id)
	}
	maps.DeleteFunc(all.Tenants, func(_ string, s Setting) bool { return s == all.Shared })
	return all
}

// highest returns the value of a tenant in the place with the highest precedence that has one.
func highest[T time.Duration | int64 | bool](
	inDefaults T, isInDefaults bool, entries map[string]T, tenantID string,
) (value T, _ Source) {
	if own, ok := entries[tenantID]; ok && tenantID != tenant.Wildcard {
		return own, Tenant
	}
	if shared, ok := entries[tenant.Wildcard]; ok {
		return shared, Wildcard
	}
	if isInDefaults {
		return inDefaults, ConfigFile
	}
	return value, Default
}
