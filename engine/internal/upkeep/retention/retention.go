// Package retention keeps a setting that has gone missing from shortening the retention.
//
// An empty file or a lost ConfigMap looks like a configuration that never had the setting, and what a fallback then
// deletes is gone for good. So backend workers note in the bucket which retention was set, and where. A shorter one
// applies only if it is written in the same place, or in one that wins over it. The same holds for the limit on the
// size of a tenant, which also deletes its oldest spans.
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

// key names the place in which a key of the section compaction takes effect for a source.
func (s Source) key(name string) string {
	switch s {
	case Wildcard:
		return "compaction." + name + ` in the entry "*" of the overrides file`
	case Tenant:
		return "compaction." + name + " in the tenant's entry of the overrides file"
	default:
		return "overrides.defaults.compaction." + name
	}
}

// Setting is a retention and its origin.
type Setting struct {
	Period time.Duration `json:"nanoseconds"` // 0 or less: no limit
	Source Source        `json:"source"`
	// InWorker tells the two places of ConfigFile apart: the section backend_worker loses against overrides.defaults.
	// Release 0.6.0 did not note which it was, so its records count as the higher place.
	InWorker bool `json:"in_worker,omitempty"`
	Size     Size `json:"size,omitzero"`
}

// Size is a limit on the bytes of a tenant, and its origin.
type Size struct {
	Bytes  int64  `json:"bytes"` // 0: no limit
	Source Source `json:"source"`
}

// key names the place in which a new value replaces the retention.
func (s Setting) key() string {
	if s.InWorker {
		return "backend_worker.compaction.block_retention"
	}
	return s.Source.key("block_retention")
}

// losesTo reports whether the retention is written in a place of lower precedence than another.
func (s Setting) losesTo(o Setting) bool {
	return s.Source < o.Source || (s.Source == o.Source && s.InWorker && !o.InWorker)
}

// after returns the setting that applies when s is configured and earlier has applied so far.
func (s Setting) after(earlier Setting) Setting {
	if isLess(s.Period, earlier.Period) && s.losesTo(earlier) {
		s.Period, s.Source, s.InWorker = earlier.Period, earlier.Source, earlier.InWorker
	}
	if isLess(s.Size.Bytes, earlier.Size.Bytes) && s.Size.Source < earlier.Size.Source {
		s.Size = earlier.Size
	}
	return s
}

// isLess compares two limits, of which 0 means that there is none.
func isLess[T ~int64](a, b T) bool { return a > 0 && (b <= 0 || a < b) }

func (s Setting) isWritten() bool { return s.Source != Default || s.Size.Source != Default }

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
