package eval

import (
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Condition is a compiled filter expression that is evaluated on whole segments.
type Condition interface {
	// Share estimates the share of matching rows without reading data pages. 0 means that no row can match.
	Share(s *Scan) (float64, error)
	// Eval adds the rows of within that match to out.
	Eval(s *Scan, within, out columnar.Bitmap) error
}

// Select adds the rows of within that match to out. It reads nothing if no row can match.
func Select(s *Scan, p Condition, within, out columnar.Bitmap) error {
	share, err := p.Share(s)
	if err != nil || share == 0 {
		return err
	}
	return p.Eval(s, within, out)
}

type (
	constant bool
	allOf    struct { // &&
		list     []Condition
		rootKeys []string
	}
	anyOf    struct{ list []Condition } // ||
	negation struct{ x Condition }
	// perRow evaluates expressions without a faster way row by row.
	perRow struct{ expr traceql.Field }
)

// NewCondition compiles the expression of a filter; nil matches every span.
func NewCondition(f traceql.Field) (Condition, error) {
	if f == nil {
		return constant(true), nil
	}
	switch f := f.(type) {
	case *traceql.Lit:
		return constant(staticValue(f.Value).truth()), nil
	case *traceql.Attr:
		return newComparison(f, traceql.OpEq, traceql.Static{Type: traceql.TypeBool, Int: 1})
	case *traceql.Unary:
		if f.Op == traceql.OpNot {
			return newNot(f.Expr)
		}
	case *traceql.Binary:
		return newBinary(f)
	}
	return perRow{f}, nil
}

// newNot compiles !x, which is true where x is false. It is nil if x is missing or not a bool.
func newNot(x traceql.Field) (Condition, error) {
	switch f := x.(type) {
	case *traceql.Attr:
		return newComparison(f, traceql.OpEq, traceql.Static{Type: traceql.TypeBool})
	case *traceql.Binary:
		if p, err := newBinary(f); err != nil || !f.Op.Arithmetic() {
			return negation{p}, err
		}
	}
	return perRow{&traceql.Unary{Op: traceql.OpNot, Expr: x}}, nil
}

func newBinary(f *traceql.Binary) (Condition, error) {
	if f.Op.Boolean() {
		return newBoolean(f)
	}
	l, lattr := f.Left.(*traceql.Attr)
	r, rattr := f.Right.(*traceql.Attr)
	llit, lis := f.Left.(*traceql.Lit)
	rlit, ris := f.Right.(*traceql.Lit)
	switch {
	case lattr && ris && rlit.Value.Type == traceql.TypeNil:
		return newExists(l, f.Op), nil
	case rattr && lis && llit.Value.Type == traceql.TypeNil:
		return newExists(r, f.Op), nil
	case lattr && ris:
		return newComparison(l, f.Op, rlit.Value)
	case rattr && lis:
		return newComparison(r, flip(f.Op), llit.Value)
	}
	return perRow{f}, nil
}

// newBoolean flattens a chain of one operator, so that its conditions can be ordered by cost.
func newBoolean(f *traceql.Binary) (Condition, error) {
	var list []Condition
	var operands []traceql.Field
	var x traceql.Field = f
	for {
		b, ok := x.(*traceql.Binary)
		if !ok || b.Op != f.Op {
			operands = append(operands, x)
			break
		}
		operands = append(operands, b.Right)
		x = b.Left
	}
	for i := len(operands) - 1; i >= 0; i-- {
		p, err := NewCondition(operands[i])
		if err != nil {
			return nil, err
		}
		list = append(list, p)
	}
	if f.Op == traceql.OpAnd {
		return &allOf{list, rootKeys(list)}, nil
	}
	return &anyOf{list}, nil
}

func (p constant) Share(*Scan) (float64, error) {
	if p {
		return 1, nil
	}
	return 0, nil
}

func (p constant) Eval(_ *Scan, within, out columnar.Bitmap) error {
	if p {
		out.Or(within)
	}
	return nil
}

func (p *allOf) Share(s *Scan) (float64, error) {
	if slices.ContainsFunc(p.rootKeys, s.RootsLack) {
		return 0, nil
	}
	lowest := 1.0
	for _, x := range p.list {
		f, err := x.Share(s)
		if err != nil || f == 0 {
			return 0, err
		}
		lowest = min(lowest, f)
	}
	return lowest, nil
}

func (p *allOf) Eval(s *Scan, within, out columnar.Bitmap) error {
	type item struct {
		x     Condition
		share float64
	}
	items := make([]item, len(p.list))
	for i, x := range p.list {
		f, err := x.Share(s)
		if err != nil || f == 0 {
			return err
		}
		items[i] = item{x, f}
	}
	sort.SliceStable(items, func(i, j int) bool { return items[i].share < items[j].share })
	defer s.Reset(s.Mark())
	for _, it := range items {
		hit := s.Bitmap()
		if err := it.x.Eval(s, within, hit); err != nil {
			return err
		}
		if hit.Empty() {
			return nil
		}
		within = hit
	}
	out.Or(within)
	return nil
}

func (p *anyOf) Share(s *Scan) (float64, error) {
	sum := 0.0
	for _, x := range p.list {
		f, err := x.Share(s)
		if err != nil {
			return 0, err
		}
		if sum += f; sum >= 1 {
			return 1, nil
		}
	}
	return sum, nil
}

func (p *anyOf) Eval(s *Scan, within, out columnar.Bitmap) error {
	defer s.Reset(s.Mark())
	rest, hit := s.Bitmap(), s.Bitmap()
	copy(rest, within)
	for _, x := range p.list {
		clear(hit)
		if err := x.Eval(s, rest, hit); err != nil {
			return err
		}
		out.Or(hit)
		rest.AndNot(hit)
		if rest.Empty() {
			return nil
		}
	}
	return nil
}

func (p negation) Share(*Scan) (float64, error) { return 1, nil }

func (p negation) Eval(s *Scan, within, out columnar.Bitmap) error {
	defer s.Reset(s.Mark())
	hit := s.Bitmap()
	if err := p.x.Eval(s, within, hit); err != nil {
		return err
	}
	for i := range within {
		out[i] |= within[i] &^ hit[i]
	}
	return nil
}

func (p perRow) Share(*Scan) (float64, error) { return 1, nil }

func (p perRow) Eval(s *Scan, within, out columnar.Bitmap) error {
	return s.InBatches(within, attrsOf(p.expr), func(part columnar.Bitmap) error {
		get, err := s.getter(p.expr, part)
		if err != nil {
			return err
		}
		return s.EachRow(part, out, func(row uint32) bool { return get(row).truth() })
	})
}

// EachRow adds the rows of within for which test is true to out.
func (s *Scan) EachRow(within, out columnar.Bitmap, test func(row uint32) bool) error {
	for row := range within.All {
		if err := s.Step(); err != nil {
			return err
		}
		if test(row) {
			out.Set(row)
		}
	}
	return nil
}
