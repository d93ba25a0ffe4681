package eval

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// sizeSpanset is the estimated memory of a spanset without its spans and attributes.
const sizeSpanset = 100

// Spansets is the input and output of pipeline stages. Unless Grouped, the rows of each trace form one spanset.
type Spansets struct {
	Rows    columnar.Bitmap
	Sets    []Spanset              // if Grouped
	Grouped bool                   // by() divided traces into several spansets
	Attrs   map[uint32][]Attribute // aggregates by trace, unless Grouped
}

// Spanset is a set of spans of one trace.
type Spanset struct {
	Trace uint32
	Rows  []uint32
	Attrs []Attribute
}

// stage is a compiled stage of a pipeline.
type stage interface {
	Run(s *Scan, in Spansets) (Spansets, error)
	// Share estimates the share of rows in the result; 0 means none.
	Share(s *Scan) (float64, error)
}

type (
	filterStage   struct{ p Condition }
	coalesceStage struct{}
	selectStage   struct{}
	stages        []stage // of a pipeline, or of a part of it in parentheses
	groupStage    struct {
		expr  traceql.Field
		label string
	}
)

// Pipeline is the compiled pipeline of a query.
type Pipeline struct {
	list     stages
	elements ElementChooser
	asked    []askedField
}

func NewPipeline(p *traceql.Pipeline) (Pipeline, error) {
	list, err := newStages(p)
	if err != nil {
		return Pipeline{}, err
	}
	elements, err := NewElementChooser(p)
	if err != nil {
		return Pipeline{}, err
	}
	asked, err := askedFields(p)
	return Pipeline{list, elements, asked}, err
}

// Bind makes a scan choose the elements of lists, and the events, that the pipeline asks for. Run does so too.
func (p Pipeline) Bind(s *Scan) { s.Elements, s.asked = p.elements, p.asked }

// Run evaluates the stages on the spansets of a scan.
func (p Pipeline) Run(s *Scan, in Spansets) (Spansets, error) {
	p.Bind(s)
	return p.list.Run(s, in)
}

// Share estimates the share of rows in the result; 0 means none.
func (p Pipeline) Share(s *Scan) (float64, error) { return p.list.Share(s) }

func newStages(p *traceql.Pipeline) (out stages, _ error) {
	for _, x := range p.Stages {
		st, err := newStage(x)
		if err != nil {
			return nil, err
		}
		out = append(out, st)
	}
	return out, nil
}

func newStage(x traceql.Stage) (stage, error) {
	switch x := x.(type) {
	case *traceql.Filter:
		p, err := NewCondition(x.Expr)
		return filterStage{p}, err
	case *traceql.Pipeline:
		return newStages(x)
	case *traceql.SpansetOp:
		return newOp(x)
	case *traceql.ScalarFilter:
		return newScalarFilter(x)
	case *traceql.Group:
		return groupStage{x.Expr, "by(" + traceql.FieldString(x.Expr) + ")"}, nil
	case *traceql.Coalesce:
		return coalesceStage{}, nil
	case *traceql.Select:
		return selectStage{}, nil
	}
	return nil, fmt.Errorf("unknown stage %T", x)
}

func (p stages) Run(s *Scan, in Spansets) (Spansets, error) {
	for _, st := range p {
		if in.Rows.Empty() {
			return Spansets{Rows: in.Rows}, nil
		}
		err := s.Context.Err()
		if err != nil {
			return in, err
		}
		if in, err = st.Run(s, in); err != nil {
			return in, err
		}
	}
	return in, nil
}

// Share returns the lowest share of all stages, because every stage only removes spans.
func (p stages) Share(s *Scan) (float64, error) {
	lowest := 1.0
	for _, st := range p {
		f, err := st.Share(s)
		if err != nil || f == 0 {
			return 0, err
		}
		lowest = min(lowest, f)
	}
	return lowest, nil
}

func (f filterStage) Share(s *Scan) (float64, error) { return f.p.Share(s) }

func (f filterStage) Run(s *Scan, in Spansets) (Spansets, error) {
	if share, err := f.p.Share(s); err != nil || share == 0 {
		return Spansets{Rows: s.Bitmap()}, err
	}
	out := Spansets{Rows: s.Bitmap(), Grouped: in.Grouped, Attrs: in.Attrs}
	if err := f.p.Eval(s, in.Rows, out.Rows); err != nil {
		return out, err
	}
	for _, set := range in.Sets {
		if kept := keep(set.Rows, out.Rows); len(kept) > 0 {
			out.Sets = append(out.Sets, Spanset{set.Trace, kept, set.Attrs})
		}
	}
	return out, nil
}

func keep(rows []uint32, in columnar.Bitmap) []uint32 {
	var out []uint32
	for _, row := range rows {
		if in.Has(row) {
			out = append(out, row)
		}
	}
	return out
}

func (coalesceStage) Share(*Scan) (float64, error) { return 1, nil }

func (coalesceStage) Run(_ *Scan, in Spansets) (Spansets, error) { return Spansets{Rows: in.Rows}, nil }

func (selectStage) Share(*Scan) (float64, error) { return 1, nil }

func (selectStage) Run(_ *Scan, in Spansets) (Spansets, error) { return in, nil }

func (g groupStage) Share(*Scan) (float64, error) { return 1, nil }

func (g groupStage) Run(s *Scan, in Spansets) (Spansets, error) {
	col, err := s.groupColumn(g.expr, in.Rows)
	if err != nil {
		return in, err
	}
	col.showMissing()
	shown := make([][]Attribute, len(col.Values)) // one by number, created on first use; spansets share them
	out := Spansets{Rows: in.Rows, Grouped: true}
	counts, at := make([]int, len(col.Values)), make([]int, len(col.Values)) // rows and position in out.Sets, by number
	split := func(t uint32, rows []uint32, attrs []Attribute) error {
		for _, row := range rows {
			counts[col.Number[col.Codes[row]]]++
		}
		free := make([]uint32, len(rows)) // most spansets have few rows, which are not worth an allocation each
		for _, row := range rows {
			if err := s.Step(); err != nil {
				return err
			}
			n := col.Number[col.Codes[row]]
			if size := counts[n]; size > 0 {
				if shown[n] == nil {
					v := col.Values[n]
					v.Text = Shorten(v.Text)
					shown[n] = []Attribute{{g.label, v.OwnedAttribute()}}
				}
				set := Spanset{Trace: t, Rows: free[:0:size], Attrs: shown[n]}
				if len(attrs) > 0 {
					set.Attrs = WithAttributes(attrs, shown[n]...)
				}
				counts[n], at[n], free = 0, len(out.Sets), free[size:]
				if len(out.Sets) == cap(out.Sets) { // append would copy each spanset five times
					out.Sets = slices.Grow(out.Sets, len(out.Sets))
				}
				out.Sets = append(out.Sets, set)
				if err := s.takeSmall(sizeSpanset + SizeAttribute*int64(len(attrs)+1)); err != nil {
					return err
				}
			}
			out.Sets[at[n]].Rows = append(out.Sets[at[n]].Rows, row)
		}
		return nil
	}
	if !in.Grouped {
		err = s.eachTrace(in.Rows, func(t uint32, rows []uint32) error { return split(t, rows, in.Attrs[t]) })
		return out, err
	}
	for _, set := range in.Sets {
		if err := split(set.Trace, set.Rows, set.Attrs); err != nil {
			return out, err
		}
	}
	return out, nil
}

// groupColumn numbers the values of an expression.
func (s *Scan) groupColumn(f traceql.Field, rows columnar.Bitmap) (GroupColumn, error) {
	if a, ok := f.(*traceql.Attr); ok {
		return s.GroupColumn(a, rows)
	}
	return s.numberRows(f, rows)
}

// inRounds applies f to grouped spansets as if each were the only one of its trace: first to the first spanset of every
// trace, then to the second, and so on.
func (s *Scan) inRounds(in Spansets, f func(Spansets) (Spansets, error)) (Spansets, error) {
	out := Spansets{Rows: s.Bitmap(), Grouped: true}
	results := make([]Spanset, len(in.Sets)) // in the order of in.Sets, which keeps the sets of a trace together
	left := make([]int, len(in.Sets))
	for i := range left {
		left[i] = i
	}
	for len(left) > 0 {
		if err := s.Context.Err(); err != nil {
			return out, err
		}
		mark := s.Mark()
		rows := s.Bitmap()
		var now, later []int
		last := -1
		for _, i := range left {
			t := int(in.Sets[i].Trace)
			if t == last {
				later = append(later, i)
				continue
			}
			last = t
			now = append(now, i)
			for _, row := range in.Sets[i].Rows {
				rows.Set(row)
			}
		}
		res, err := f(Spansets{Rows: rows})
		if err != nil {
			return out, err
		}
		for _, i := range now {
			set := in.Sets[i]
			if kept := keep(set.Rows, res.Rows); len(kept) > 0 {
				attrs := append(append([]Attribute(nil), set.Attrs...), res.Attrs[set.Trace]...)
				results[i] = Spanset{set.Trace, kept, attrs}
				for _, row := range kept {
					out.Rows.Set(row)
				}
			}
		}
		s.Reset(mark)
		left = later
	}
	for _, set := range results {
		if len(set.Rows) > 0 {
			out.Sets = append(out.Sets, set)
		}
	}
	return out, nil
}
