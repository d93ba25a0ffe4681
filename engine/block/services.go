package block

import (
	"context"
	"fmt"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/trace"
)

// Most queries need only the service.name of resources. A block with a resource for almost every span keeps that while
// it is open, in 4 bytes for each resource, and offers it as [columnar.ScopeService].

// manyResources is the size of resources.parquet from which a block does so. That is about 10,000 resources.
const manyResources = 128 << 10

func (b *Block) hasManyResources() bool {
	return b.meta.ResourcesBytes >= manyResources || b.meta.ResourcesRaw > maxPinnedTable
}

// services holds the distinct values of service.name.
type services struct {
	table *columnar.Table
	of    []uint32 // entry of table by resource
}

func servicesOf(resources *columnar.Table) (s services, err error) {
	s.of = make([]uint32, resources.Len())
	var seen parquet.Interner
	var entries []trace.Group
	var key []byte
	for i := range s.of {
		name := resources.Value(i, columnar.ServiceAttr)
		key = trace.AppendValue(key[:0], &name)
		s.of[i] = seen.Code(key) - 1
		if int(s.of[i]) == len(entries) {
			only := trace.Resource{Attrs: []trace.Attr{{Key: []byte(columnar.ServiceAttr), Value: name}}}
			entries = append(entries, trace.Group{Raw: trace.AppendResource(nil, &only)})
		}
	}
	s.table, err = columnar.NewTable(columnar.ScopeResource, entries)
	return s, err
}

// serviceReader is the column [columnar.KeyService].
type serviceReader struct{ resources columnReader }

// Type implements columnar.Column.
func (c *serviceReader) Type() columnar.Type { return columnar.Int }

// Stats implements columnar.Column.
func (c *serviceReader) Stats() columnar.ColumnStats {
	stats := c.resources.Stats()
	return columnar.ColumnStats{Values: stats.Values, Bytes: stats.Bytes}
}

// Dict implements columnar.Column.
func (c *serviceReader) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// Read implements columnar.Column.
func (c *serviceReader) Read(ctx context.Context, within columnar.Bitmap, dst *columnar.Vector) error {
	s := c.resources.s
	if _, err := s.Table(ctx, columnar.ScopeService); err != nil {
		return err
	}
	if err := c.resources.Read(ctx, within, dst); err != nil {
		return err
	}
	if within == nil {
		within = columnar.NewBitmap(s.info.Rows)
		within.Fill(s.info.Rows)
	}
	resources, serviceOf := dst.Codes, s.b.tables.loaded.Load().services.of
	out := dst.UseCodes(len(resources))
	for row := range within.All {
		if int(resources[row]) >= len(serviceOf) {
			err := fmt.Errorf("%w: resource %d of %d", parquet.ErrDamaged, resources[row], len(serviceOf))
			return s.b.wrapError(s.location(ColResource), err)
		}
		out[row] = serviceOf[resources[row]]
	}
	return nil
}
