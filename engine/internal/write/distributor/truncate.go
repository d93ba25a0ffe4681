package distributor

import (
	"fmt"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// truncateAttributes shortens keys and values that exceed the tenant's limit, and indexes the export again if there
// were any.
//
// The sender gets a warning for every export with a cut, because it may be an import whose user has the only whole
// copy. The log names each attribute once an hour.
func (d *Distributor) truncateAttributes(tenantID string, limit int, b *trace.Batch) (warning string, err error) {
	if limit <= 0 || b.LargestField() <= limit {
		return "", nil
	}
	const shownKey, setting = 100, "ingestion.max_attribute_bytes"
	now := d.deps.Now()
	report := func(key []byte, length int) {
		name := string(key[:min(len(key), shownKey)])
		if warning == "" {
			warning = fmt.Sprintf("attribute %q was truncated, because %s of tenant %s is %d",
				name, setting, tenantID, limit)
		}
		if d.deps.Log != nil && d.truncations.Due(tenantID+" "+name, now) {
			d.deps.Log.Warn("truncated an attribute", "tenant", tenantID, "attribute", name, "bytes", length,
				"limit", limit, "hint", "raise overrides.defaults."+setting+
					", or the same key in the tenant's overrides; 0 is no limit")
		}
	}
	short, cuts, err := trace.Truncate(make([]byte, 0, len(b.Raw())), b.Raw(), limit, report)
	if err != nil || cuts.Total() == 0 {
		return "", err
	}
	for scope, n := range map[string]int{"resource": cuts.Resource, "scope": cuts.Scope, "span": cuts.Span} {
		d.metrics.truncated.WithLabelValues(tenantID, scope).Add(float64(n))
	}
	return warning, b.Reset(short)
}
