package summary

import (
	"bytes"
	"cmp"
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// MaxBlocks is the most blocks of a summary.
const MaxBlocks = 1 << 12

// Block is an input of [Build].
type Block struct {
	ID     string
	Extent Extent
	Source columnar.Source
}

// Build returns the summary of an hour, which lies in the folder of the first block. limit returns the most bytes for
// some spans. If the names of spans make it too large, it is built without them. If it still is, it gets no content:
// it answers nothing, and shows that another attempt would be in vain.
// It calls pause after each row group.
func Build(
	ctx context.Context, h Hour, blocks []Block, limit func(spans int64) int, pause func(context.Context) error,
) (Name, []byte, error) {
	var sources []columnar.Source
	for _, b := range blocks {
		if b.Extent.Hours.Has(h) {
			sources = append(sources, b.Source)
		}
	}
	for _, names := range []bool{true, false} {
		r := &spanReader{counter: newCounter(h, names), pause: pause}
		switch err := r.readAll(ctx, sources); {
		case errors.Is(err, errTooManySeries):
			continue
		case err != nil:
			return Name{}, nil, err
		}
		name, data := r.encode(blocks, limit(r.spans))
		if name.contents&basicTables == basicTables || (!names && name.contents != 0) {
			return name, data, nil
		}
	}
	name, data := newCounter(h, false).encode(blocks, 0)
	return name, data, nil
}

// spanReader gives a counter each span of its hour once, by the same division into units as a query about roots.
type spanReader struct {
	*counter
	pause func(context.Context) error
	scan  eval.Scan
	roots eval.Pipeline

	table     *columnar.Table
	services  []uint32 // by entry of table: the position in resources
	resources []string
	// recent spares most spans the hashing of their texts. It is valid within a unit.
	recent [1 << 13]struct {
		key    unitKey
		series *series
	}
}

// unitKey is a seriesKey with numbers in place of its texts.
type unitKey struct {
	service, name uint32
	traits
}

func (r *spanReader) readAll(ctx context.Context, sources []columnar.Source) error {
	q, err := traceql.Parse("{ nestedSetParent < 0 }")
	if err != nil {
		return err
	}
	r.roots, err = eval.NewPipeline(q.Pipeline)
	if err != nil {
		return err
	}
	err = r.readShare(ctx, sources, nil)
	tooMany, ok := errors.AsType[*dedup.SharesError](err)
	if !ok {
		return err
	}
	for _, ids := range tooMany.Shares(nil) {
		if err := r.readShare(ctx, sources, ids); err != nil {
			return err
		}
	}
	return nil
}

func (r *spanReader) readShare(ctx context.Context, sources []columnar.Source, ids []dedup.IDRange) error {
	all, err := dedup.Units(ctx, sources, dedup.Options{
		Start: r.hour.Start() - margin, End: r.hour.End() + margin, IDs: ids,
		JoinTraces: true, OnlyRoots: true, LazyFields: true, AllowShares: ids == nil,
	})
	if err != nil {
		return err
	}
	var units []*dedup.Unit
	for _, u := range all {
		r.joined = r.joined || u.IsJoined()
		if u.IsJoined() || (u.Info().End > r.hour.Start() && u.Info().Start <= r.hour.End()) {
			units = append(units, u)
		}
	}
	dedup.SortByBlock(units)
	needs := readplan.Needs{Traces: true}
	needs.AddServices()
	needs.Add(columnar.ScopeIntrinsic, columnar.KeyStart, columnar.KeyDuration, columnar.KeyKind, columnar.KeyStatus,
		columnar.KeyNestedParent, columnar.KeyTraceState)
	if r.names {
		needs.Add(columnar.ScopeIntrinsic, columnar.KeyName)
	}
	ctx, end := readplan.Begin(ctx, readplan.All, needs, func() []readplan.Step { return dedup.Steps(units) })
	defer end()
	for _, u := range units {
		if err := cmp.Or(r.readUnit(ctx, u), r.pause(ctx), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func (r *spanReader) readUnit(ctx context.Context, u *dedup.Unit) error {
	ctx, end := budget.Step(ctx)
	defer end()
	s := &r.scan
	defer s.End()
	if err := u.Begin(ctx, s); err != nil {
		return err
	}
	starts, err := s.Intrinsic(columnar.KeyStart, nil)
	if err != nil {
		return err
	}
	rows := s.Bitmap()
	for row := range s.Rows().All {
		if t := starts.Int(row); t > r.hour.Start() && t <= r.hour.End() {
			rows.Set(row)
		}
	}
	if rows.Empty() {
		return nil
	}
	seriesOf, ofSeries := r.seriesGetter(rows)
	durations, ofDurations := s.Intrinsic(columnar.KeyDuration, rows)
	traceOf, ofTraces := s.TraceIDGetter()
	if err := cmp.Or(ofSeries, ofDurations, ofTraces); err != nil {
		return err
	}
	for row := range rows.All {
		x := seriesOf(row)
		if x == nil {
			return errTooManySeries
		}
		r.add(x, starts.Int(row), max(durations.Int(row), 0), func() trace.ID { return traceOf(row) })
	}
	r.limitCells(maxCells)
	return nil
}

// seriesGetter returns a function that finds the series of a row, or nil if there are too many.
func (r *spanReader) seriesGetter(rows columnar.Bitmap) (func(row uint32) *series, error) {
	s := &r.scan
	r.roots.Bind(s)
	roots, ofRoots := r.roots.Run(s, eval.Spansets{Rows: rows.Clone()})
	kinds, ofKinds := s.Intrinsic(columnar.KeyKind, rows)
	statuses, ofStatuses := s.Intrinsic(columnar.KeyStatus, rows)
	states, ofStates := s.Optional(columnar.KeyTraceState, rows)
	entries, ofEntries := s.Entries(s.ServiceScope(), rows)
	err := cmp.Or(ofRoots, ofKinds, ofStatuses, ofStates, ofEntries, r.readServices())
	names := eval.GroupColumn{Values: make([]eval.Value, 1)}
	if err == nil && r.names {
		names, err = s.GroupColumn(&traceql.Attr{Intrinsic: traceql.Name}, rows)
	}
	clear(r.recent[:])
	state, weight := []byte(nil), 1.0
	return func(row uint32) *series {
		if states != nil && !bytes.Equal(states.Text(row), state) {
			state = states.Text(row)
			weight = trace.SamplingWeight(state)
		}
		k := unitKey{service: r.services[entries.Int(row)]}
		k.traits = traits{int32(kinds.Int(row)), int32(statuses.Int(row)), roots.Rows.Has(row), weight}
		if r.names {
			k.name = names.Number[names.Codes[row]]
		}
		hash := (k.service<<20 + k.name<<6 + uint32(k.kind<<3+k.status<<1) + uint32(bit(k.root))) * 0x9E3779B1
		known := &r.recent[hash>>19]
		if known.series == nil || known.key != k {
			known.key = k
			known.series = r.find(seriesKey{r.resources[k.service], string(names.Values[k.name].Text), k.traits})
		}
		return known.series
	}, err
}

// readServices numbers the services of the resources of the unit.
func (r *spanReader) readServices() error {
	t, err := r.scan.Table(r.scan.ServiceScope())
	if err != nil || t == r.table {
		return err
	}
	r.table, r.services, r.resources = t, make([]uint32, t.Len()), []string{""}
	numbers := map[uint32]uint32{} // by part
	for entry := range r.services {
		for _, part := range t.List().Parts(entry) {
			var a trace.Attr
			if t.PartAttr(part, &a) && string(a.Key) == columnar.ServiceAttr {
				if numbers[part] == 0 {
					numbers[part] = uint32(len(r.resources))
					r.resources = append(r.resources, string(t.List().Part(part)))
				}
				r.services[entry] = numbers[part]
				break
			}
		}
	}
	return nil
}
