package backup

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// tenantOf returns the tenant of a deletion, a pin or limits. It is empty for the retention, which all tenants share.
func tenantOf(name string) string {
	if strings.HasPrefix(name, retention.Prefix) {
		return ""
	}
	return path.Base(path.Dir(name))
}

// selects reports whether an object of tenantID belongs to the chosen tenants. An empty list chooses all.
func selects(tenants []string, tenantID string) bool {
	return len(tenants) == 0 || tenantID == "" || slices.Contains(tenants, tenantID)
}

// tenants returns the tenants that have blocks, pins or limits in a backup, sorted.
func (m *Manifest) tenants() []string {
	all := []string{}
	for _, e := range m.Blocks {
		all = append(all, e.Tenant)
	}
	for _, f := range m.State {
		if t := tenantOf(f.Name); t != "" {
			all = append(all, t)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// keepOnly removes everything of other tenants from a manifest.
func (m *Manifest) keepOnly(tenants []string) error {
	all := m.tenants()
	for _, t := range tenants {
		if len(all) == 0 {
			return fmt.Errorf("backup %s has no data of any tenant", m.ID)
		}
		if !slices.Contains(all, t) {
			return fmt.Errorf("backup %s has no data of tenant %q; its tenants are %s. Check the name, or pick an earlier "+
				"backup with --backup", m.ID, t, humanize.List(all, 20))
		}
	}
	m.Blocks = slices.DeleteFunc(m.Blocks, func(e *entry) bool { return !selects(tenants, e.Tenant) })
	m.State = slices.DeleteFunc(m.State, func(f file) bool { return !selects(tenants, tenantOf(f.Name)) })
	m.Deletions = slices.DeleteFunc(m.Deletions, func(name string) bool { return !selects(tenants, tenantOf(name)) })
	return nil
}

// needs returns the settings without which a tempod does not show all data of a backup.
func (m *Manifest) needs() (settings []string) {
	if slices.ContainsFunc(m.tenants(), func(t string) bool { return t != tenant.Default }) {
		settings = append(settings, "multitenancy_enabled: true")
	}
	if slices.ContainsFunc(m.State, func(f file) bool { return strings.HasPrefix(f.Name, limitsPrefix) }) {
		settings = append(settings, "overrides.user_configurable_overrides.enabled: true")
	}
	return settings
}
