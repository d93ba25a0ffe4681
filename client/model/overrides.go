package model

import "github.com/ringctl/ringctl/internal/cluster/product"

// Overrides holds the limits of tenants as a distributor shows them. It is immutable, and nil if nothing is known.
type Overrides struct {
	Defaults ServerConfig
	// Tenants has the entries by tenant, and [OtherTenants] for all without one.
	Tenants map[string]ServerConfig
	// Replaces is true if an entry does not inherit the defaults.
	Replaces bool
	// Partial is true if tenants may have entries that could not be read.
	Partial bool
}

// Value returns a setting of a tenant; nil if it is not set.
func (o *Overrides) Value(tenant, path string) any {
	if o == nil || path == "" {
		return nil
	}
	for _, name := range []string{tenant, OtherTenants} {
		if entry, ok := o.Tenants[name]; ok {
			if v := entry.Value(path); v != nil || o.Replaces {
				return v
			}
		}
	}
	return o.Defaults.Value(path)
}

// Number returns a numeric setting of a tenant; 0 if it is not set.
func (o *Overrides) Number(tenant, path string) float64 {
	switch v := o.Value(tenant, path).(type) {
	case int:
		return float64(v)
	case float64:
		return v
	}
	return 0
}

// Shards holds the shard sizes in one ring. A size of 0 is the whole ring.
type Shards struct {
	// Setting is the key in the overrides; "" if tenants have no shards in the ring.
	Setting string
	// Known is false if no distributor reports the sizes.
	Known    bool
	Default  int
	ByTenant map[string]int
}

// Size returns the size of a tenant's shard.
func (s Shards) Size(tenant string) int {
	if size, ok := s.ByTenant[tenant]; ok {
		return size
	}
	return s.Default
}

// Shards returns the sizes of the shards in a ring that takes writes. They count partitions if its instances own some.
func (s *Snapshot) Shards(r *Ring) Shards {
	return s.Probes().shards(r.knownProduct, r.spec().Name, r.Kind != KindQuorum)
}

func (p *Probes) shards(productName, ringName string, ofPartitions bool) Shards {
	described := product.Named(productName)
	if len(p.distributors()) > 0 { // also beside processes of another product
		described = product.Own()
	}
	in := described.Load.Rings[ringName]
	if in == nil {
		return Shards{}
	}
	out := Shards{Setting: in.Shard, ByTenant: map[string]int{}}
	if ofPartitions {
		out.Setting = in.PartitionShard
	}
	for _, d := range p.running("distributor") {
		if holds, known := in.ShardsIf.Holds(d.Config); known && !holds {
			out.Setting = ""
		}
	}
	switch o := p.Overrides; {
	case out.Setting == "":
		out.Known = true
	case described.Native:
		out.Default, out.ByTenant, out.Known = p.shardSizes()
	case o != nil:
		out.Default = int(o.Number(OtherTenants, out.Setting))
		out.Known = !o.Partial
		for tenant := range o.Tenants {
			if size := int(o.Number(tenant, out.Setting)); size != out.Default {
				out.ByTenant[tenant] = size
			}
		}
	}
	return out
}
