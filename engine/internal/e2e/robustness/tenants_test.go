package robustness

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// tenantIDs returns the tenants of a cluster. Exports belong to the first one unless they name another.
func (l *layout) tenantIDs() []string {
	if l.tenants {
		return []string{"a", "b"}
	}
	return []string{tenant.Default}
}

// tenantOf returns the tenant of the step that sends an export.
func (w *world) tenantOf(s step) string {
	if earlier := w.model.named(s.option("repeat")); len(earlier) > 0 {
		return earlier[0].trace.tenant
	}
	all := w.layout.tenantIDs()
	return all[max(slices.Index(all, s.option("tenant")), 0)]
}

// tracesIn returns the traces of a tenant.
func (m *spanModel) tracesIn(tenantID string) []*sentTrace {
	return slices.DeleteFunc(slices.Clone(m.traces), func(t *sentTrace) bool { return t.tenant != tenantID })
}

func (w *world) overridesFile() string { return filepath.Join(w.root, "overrides.yaml") }

// writeOverrides gives all tenants a write path, or the path of the cluster if path is empty.
func (w *world) writeOverrides(path string) {
	text := "overrides: {}\n"
	if path != "" {
		text = "overrides:\n"
		for _, id := range w.layout.tenantIDs() {
			text += fmt.Sprintf("  %s: {ingestion: {write_path: %s}}\n", id, path)
		}
	}
	w.must(os.WriteFile(w.overridesFile(), []byte(text), 0o600))
}

func (w *world) moveTenants(s step) { w.writeOverrides(s[1]) }
