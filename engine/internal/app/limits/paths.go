package limits

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// WritePath returns the write path of a tenant.
func (o *Overrides) WritePath(tenantID string) string { return o.pathIn(o.current.Load(), tenantID) }

// pathIn returns the write path of a tenant in one version of the overrides.
func (o *Overrides) pathIn(limits *tenant.Overrides, tenantID string) string {
	return cmp.Or(limits.For(tenantID).Ingestion.WritePath, o.process.Distributor.WritePath)
}

// WritePaths returns the write paths of all tenants, sorted.
func (o *Overrides) WritePaths() []string {
	paths := []string{o.WritePath(tenant.Wildcard)}
	for _, id := range o.OfOperator().Tenants() {
		paths = append(paths, o.WritePath(id))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// checkTenant stands for the tenants without overrides. Nothing is stored under its name.
const checkTenant = "tempod-check"

// CheckedTenants returns a tenant for each write path in use.
func (o *Overrides) CheckedTenants() []string {
	if !o.process.MultiTenant {
		return []string{tenant.Default}
	}
	ids, paths := []string{checkTenant}, []string{o.WritePath(checkTenant)}
	for _, id := range o.OfOperator().Tenants() {
		if path := o.WritePath(id); !slices.Contains(paths, path) {
			ids, paths = append(ids, id), append(paths, path)
		}
	}
	return ids
}

// ShardSize returns the number of ingesters or partitions that store the spans of a tenant, or 0 for all.
func (o *Overrides) ShardSize(tenantID string) int {
	return o.For(tenantID).Ingestion.TenantShardSize
}
