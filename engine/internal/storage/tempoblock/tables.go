package tempoblock

import (
	"context"
	"hash/maphash"
	"math/bits"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// tableKind describes the resources, their services or the instrumentation scopes.
type tableKind struct {
	part  string
	scope columnar.Scope
	node  string // the prefix of its leaves
	depth int
}

var (
	resourceTable = tableKind{partResources, columnar.ScopeResource, nodeResource, depthResource}
	scopeTable    = tableKind{partScopes, columnar.ScopeInstrumentation, nodeScope, depthScope}
	serviceTable  = tableKind{partServices, columnar.ScopeResource, serviceName, depthResource}
	tableKinds    = map[string]*tableKind{columnar.KeyResource: &resourceTable, columnar.KeyScope: &scopeTable, columnar.KeyService: &serviceTable}
)

// table holds the distinct resources or scopes that have spans, in the order of the file.
type table struct {
	*columnar.Table
	entryOf []uint32 // by resource or scope of the file
}

// table decodes only the first of the elements whose columns have the same hash: Tempo stores a resource anew for each trace.
func (s *segment) table(ctx context.Context, kind *tableKind) (*table, error) {
	return decoded(s, kind.part, func() (*table, int, error) {
		defer s.request(ctx, s.missing(nil, kind.part))()
		if kind == &serviceTable {
			if t, err := s.mixedServices(ctx); t != nil || err != nil {
				return t, 4 * s.rows, err
			}
		}
		shape, err := s.shape(ctx)
		if err != nil {
			return nil, 0, err
		}
		hashes := make([]uint64, shape.count(kind.depth))
		for _, l := range s.under(kind.node) {
			if err := s.addHashes(ctx, l, kind.depth, hashes); err != nil {
				return nil, 0, err
			}
		}
		t, entries := &table{entryOf: make([]uint32, len(hashes))}, map[uint64]uint32{}
		var distinct []uint32
		for i, h := range hashes {
			entry, ok := entries[h]
			if !ok && shape.firstSpan(kind.depth, uint32(i)) < shape.firstSpan(kind.depth, uint32(i+1)) {
				entry, distinct = uint32(len(distinct)), append(distinct, uint32(i))
				entries[h] = entry
			}
			t.entryOf[i] = entry
		}
		groups, err := s.readGroups(ctx, kind, shape, distinct)
		if err != nil {
			return nil, 0, err
		}
		t.Table, err = columnar.NewTable(kind.scope, groups)
		if err != nil {
			return nil, 0, err
		}
		// Lists grow by doubling, and [columnar.Table.Services] numbers each entry.
		return t, 4*len(hashes) + 2*t.List().Memory() + 4*t.Len(), nil
	})
}

// mixedServices returns the whole resources unless one leaf has every service.name, else nil. Tempo keeps names that are
// no strings among the other attributes.
func (s *segment) mixedServices(ctx context.Context) (*table, error) {
	keys, err := s.keys(ctx, nodeResource)
	if err != nil {
		return nil, err
	}
	dedicated := slices.ContainsFunc(s.under(nodeResource), func(l *leaf) bool { return l.key == columnar.ServiceAttr && l.path != serviceName })
	if keys[columnar.ServiceAttr] || dedicated || s.leaf(serviceName) == nil {
		return s.table(ctx, &resourceTable)
	}
	return nil, nil
}

// The seeds are random, so that no sender can choose colliding values.
var (
	textSeed   = maphash.MakeSeed()
	numberSeed = maphash.String(textSeed, "")
)

func combine(h, x uint64) uint64 {
	high, low := bits.Mul64(h^x^numberSeed, 0x9E3779B97F4A7C15)
	return high ^ low
}

// addHashes continues the hash of each element at a depth with its levels and values in a leaf.
func (s *segment) addHashes(ctx context.Context, l *leaf, depth int, hashes []uint64) error {
	seen := 0
	err := s.eachPage(ctx, l, func(p *parquet.NestedPage) error {
		value, text := 0, l.IsText()
		for i, r := range p.Repetition {
			d := p.Definition[i]
			if d < l.Lists[depth-1] {
				continue
			}
			if int(r) <= depth {
				seen, r = seen+1, 0
			}
			h, levels := hashes[seen-1], uint64(r)<<40|uint64(d)<<32
			switch {
			case d != l.Defined:
				h = combine(h, levels)
			case p.Coded:
				h = combine(h, levels|uint64(p.Codes[value]))
			case text:
				h = combine(combine(h, levels|1<<48), maphash.Bytes(textSeed, p.Text(value)))
			default:
				h = combine(combine(h, levels), uint64(p.Ints[value]))
			}
			hashes[seen-1], value = h, value+int(oneIf(d == l.Defined))
		}
		return nil
	})
	if err == nil && seen != len(hashes) {
		err = l.wrapError(damaged("%d elements instead of %d", seen, len(hashes)))
	}
	return err
}

// readGroups encodes some resources or scopes, which ascend and have spans.
func (s *segment) readGroups(ctx context.Context, kind *tableKind, h *shape, elements []uint32) (out []trace.Group, _ error) {
	traceOf := func(element uint32) uint32 { return h.traceOf(h.firstSpan(kind.depth, element)) }
	var traces []uint32
	for _, e := range elements {
		if t := traceOf(e); len(traces) == 0 || traces[len(traces)-1] != t {
			traces = append(traces, t)
		}
	}
	err := s.eachTrace(ctx, s.under(kind.node), traces, func(t uint32, row *traceRow) error {
		resource := h.first[0][t]
		for ; len(elements) > 0 && traceOf(elements[0]) == t; elements = elements[1:] {
			var g trace.Group
			var err error
			if e := elements[0]; kind.depth == depthResource {
				g, err = element(&row.resources, int(e-resource)).group()
			} else {
				for h.first[depthResource][resource+1] <= e {
					resource++
				}
				scopes := &element(&row.resources, int(resource-h.first[0][t])).scopes
				g, err = element(scopes, int(e-h.first[depthResource][resource])).group()
			}
			if out = append(out, g); err != nil {
				return err
			}
		}
		return nil
	})
	return out, err
}
