package config

import "math"

// minShare is the least that a share gets, so that one large export or result still fits.
const minShare = 16 << 20

// share is a setting whose default is at most a part of the memory limit.
type share struct {
	setting *int64
	oneIn   int64
	// parts are the settings that must not exceed it.
	parts []*int64
}

// shares divides the memory of a process. The settings count the bytes of spans and results, and the process holds
// more: heads grow by doubling, and blocks are written and merged beside them. With the eighth of the cache, the shares
// therefore add up to less than three quarters of the limit. A tenant uses the ingester or the live-store, not both.
func shares(c *Config) []share {
	in, live, q := &c.Ingester.Recent, &c.LiveStore.Recent, &c.Querier
	return []share{ // each after its parts
		{&in.MaxTenantBytes, 6, nil}, {&in.MaxNodeBytes, 5, []*int64{&in.MaxTenantBytes}},
		{&live.MaxTenantBytes, 6, nil}, {&live.MaxNodeBytes, 5, []*int64{&live.MaxTenantBytes}},
		{&q.MaxQueryBytes, 5, nil}, {&q.MaxBytes, 4, []*int64{&q.MaxQueryBytes, &q.MaxTenantBytes}},
		{&c.Generator.MaxQueueBytes, 16, nil}, {&c.Generator.MaxSeriesBytes, 16, nil},
	}
}

// Shares lists the settings for memory that the user has left at their defaults.
type Shares struct{ open []share }

// FindShares calls read, which applies the settings of the user to c. A setting that it leaves alone is a share; one
// that it sets is not, even if it gets the value of the default.
func FindShares(c *Config, read func() error) (Shares, error) {
	const unset = math.MinInt64
	all := shares(c)
	defaults := make([]int64, len(all))
	for i, s := range all {
		defaults[i], *s.setting = *s.setting, unset
	}
	err := read()
	var found Shares
	for i, s := range all {
		if *s.setting == unset {
			*s.setting, found.open = defaults[i], append(found.open, s)
		}
	}
	return found, err
}

// Fit lowers the shares of a valid configuration to a memory limit in bytes. The configuration stays valid.
func (s Shares) Fit(limit int64) {
	for _, open := range s.open {
		bytes := max(limit/open.oneIn, minShare)
		for _, part := range open.parts {
			bytes = max(bytes, *part)
		}
		*open.setting = min(*open.setting, bytes)
	}
}
