// Package retention keeps a setting that has gone missing from shortening the retention.
//
// An empty file or a lost ConfigMap looks like a configuration that never had the setting, and what a fallback then
// deletes is gone for good. So backend workers note in the bucket which retention was set, and where. A shorter one
// applies only if it is written in the same place, or in one that wins over it.
package retention

import (
	"maps"
	"time"
)

// Source is the place in which a retention is written. A higher one wins over the lower ones.
type Source int

// The sources. Their numbers are stored.
const (
	Default    Source = iota // it is written nowhere
	ConfigFile               // in the configuration of the process
	Wildcard                 // in the entry "*" of the overrides file
	Tenant                   // in the tenant's own entry
)

// Key names the place in which a value takes effect for a source.
func (s Source) Key() string {
	switch s {
	case Wildcard:
		return `compaction.block_retention in the entry "*" of the overrides file`
	case Tenant:
		return "compaction.block_retention in the tenant's entry of the overrides file"
	default:
		return "backend_worker.compaction.block_retention"
	}
}

// Setting is a retention and its origin.
type Setting struct {
	Period time.Duration `json:"nanoseconds"` // 0 or less: no limit
	Source Source        `json:"source"`
}

// after returns the setting that applies when s is configured and earlier has applied so far.
func (s Setting) after(earlier Setting) Setting {
	shortens := s.Period > 0 && (earlier.Period <= 0 || earlier.Period > s.Period)
	if shortens && s.Source < earlier.Source {
		return earlier
	}
	return s
}

// Settings has the retention of every tenant.
type Settings struct {
	Shared  Setting            `json:"shared"`            // of the tenants without an entry
	Tenants map[string]Setting `json:"tenants,omitempty"` // read-only
}

// Of returns the setting of a tenant.
func (s Settings) Of(tenantID string) Setting {
	if own, ok := s.Tenants[tenantID]; ok {
		return own
	}
	return s.Shared
}

// after returns the settings that apply when s is configured and earlier has applied so far.
func (s Settings) after(earlier Settings) Settings {
	next := Settings{Shared: s.Shared.after(earlier.Shared), Tenants: map[string]Setting{}}
	for _, tenants := range []map[string]Setting{s.Tenants, earlier.Tenants} {
		for id := range tenants {
			if own := s.Of(id).after(earlier.Of(id)); own != next.Shared {
				next.Tenants[id] = own
			}
		}
	}
	return next
}

func (s Settings) equal(o Settings) bool {
	return s.Shared == o.Shared && maps.Equal(s.Tenants, o.Tenants)
}

// Period returns the retention of a tenant with a configured setting, if s has applied so far; 0 for no limit.
func (s Settings) Period(tenantID string, configured Setting) time.Duration {
	return max(configured.after(s.Of(tenantID)).Period, 0)
}

// Longer returns the longer of two retentions, of which 0 has no limit.
func Longer(a, b time.Duration) time.Duration {
	if a <= 0 || b <= 0 {
		return 0
	}
	return max(a, b)
}
