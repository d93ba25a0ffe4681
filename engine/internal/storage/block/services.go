package block

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Most queries need only the service.name of resources. A block with a resource for almost every span keeps that while
// it is open, in 4 bytes for each resource, and offers it as [columnar.ScopeService].

// manyResources is the size of resources.parquet from which a block does so. That is about 10,000 resources.
const manyResources = 128 << 10

func (m *Meta) hasManyResources() bool {
	return m.ResourcesBytes >= manyResources || m.ResourcesRaw > maxPinnedTable
}

// The services of many or large resources are stored at the end of the file, where one small request finds them
// together with the footer. minServicesApart is the size of the file from which readers ask for only that end: about
// 20,000 ordinary resources, or a few hundred with kilobytes of their own.
const minServicesApart = 2 * manyResources

func familyOfServices(leaf, _ int) int {
	if leaf == resKind || leaf == resService {
		return 1
	}
	return noFamily
}

// locateServices sets ServicesAt and ServicesCRC for the bytes of resources.parquet.
func (m *Meta) locateServices(file []byte) error {
	f, _, err := parquet.ParseTail(file, int64(len(file)))
	if err == nil {
		m.ServicesAt = f.Groups[0].Chunks[resKind].Start
		m.ServicesCRC = checksum.Of(file[m.ServicesAt:])
	}
	return err
}

// services holds the distinct values of service.name.
type services struct {
	table *columnar.Table
	of    []uint32 // entry of table by resource
}

// serviceSet numbers the distinct values of service.name.
type serviceSet struct {
	seen    parquet.Interner
	entries []trace.Group
	key     []byte
}

func (s *serviceSet) entryOf(name trace.Value) uint32 {
	s.key = trace.AppendValue(s.key[:0], &name)
	entry := s.seen.Code(s.key) - 1
	if int(entry) == len(s.entries) {
		only := trace.Resource{Attrs: []trace.Attr{{Key: []byte(columnar.ServiceAttr), Value: name}}}
		s.entries = append(s.entries, trace.Group{Raw: trace.AppendResource(nil, &only)})
	}
	return entry
}

func (s *serviceSet) finish(of []uint32) (services, error) {
	table, err := columnar.NewTable(columnar.ScopeResource, s.entries)
	return services{table, of}, err
}

// servicesOf finds the services in the resources.
func servicesOf(resources *columnar.Table) (services, error) {
	var set serviceSet
	of := make([]uint32, resources.Len())
	for i := range of {
		of[i] = set.entryOf(resources.Value(i, columnar.ServiceAttr))
	}
	return set.finish(of)
}

// services reads the services from their column; see [Meta.ServicesListed].
func (f *tablesFile) services() (services, error) {
	var set serviceSet
	var of [][]uint32 // by row group
	for g := range f.Groups {
		resources, err := f.countResources(f.rowsOf(g))
		if err != nil {
			return services{}, err
		}
		names, err := f.texts(tableRows{g, 0, resources}, resService)
		if err != nil {
			return services{}, err
		}
		entries := make([]uint32, names.texts.Len()+1) // plus 1, by code
		for row, code := range names.codes {
			if entries[code] == 0 {
				var name trace.Value
				if code != 0 {
					name = trace.StringValue(names.at(row))
				}
				entries[code] = set.entryOf(name) + 1
			}
			names.codes[row] = entries[code] - 1
		}
		of = append(of, names.codes)
	}
	return set.finish(slices.Concat(of...))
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
