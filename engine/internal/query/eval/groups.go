package eval

import (
	"bytes"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Estimated memory.
const (
	sizeValue = 260 // a distinct value of by() and its place in a map
	sizeCode  = 128 // a value for a dictionary code
)

// Groups numbers the groups of by(…): rows with equal values have the same number.
type Groups struct {
	Columns []GroupColumn
	table   []int32          // group by combined value numbers; -1: new; nil if there are too many combinations
	byKey   map[uint64]int32 // the same, for many combinations
	groups  [][]uint32       // value number in each column
}

// GroupColumn numbers the values of one attribute.
type GroupColumn struct {
	Name   string
	Codes  []uint32
	Number []uint32 // by code of a row
	Values []Value  // by number
}

// maxCombinations bounds the size of Groups.table.
const maxCombinations = 1 << 16

func (l *Groups) Prepare(s *Scan, by []*traceql.Attr, rows columnar.Bitmap) error {
	combinations := uint64(1)
	for _, a := range by {
		c, err := s.GroupColumn(a, rows)
		if err != nil {
			return err
		}
		c.showMissing()
		c.Name = a.String()
		l.Columns = append(l.Columns, c)
		if combinations <= maxCombinations {
			combinations *= uint64(max(1, len(c.Values)))
		}
	}
	if combinations <= maxCombinations {
		l.table = make([]int32, combinations)
		for i := range l.table {
			l.table[i] = -1
		}
	} else {
		l.byKey = make(map[uint64]int32)
	}
	return nil
}

// showMissing groups the rows without a value under the text "nil", as in Tempo.
func (c *GroupColumn) showMissing() {
	missing, text := -1, -1
	for i := range c.Values {
		switch v := &c.Values[i]; {
		case !v.Set:
			missing = i
		case v.Type == traceql.TypeString && string(v.Text) == "nil":
			text = i
		}
	}
	if missing < 0 {
		return
	}
	c.Values[missing] = StringValue([]byte("nil"))
	for code, number := range c.Number {
		if int(number) == text {
			c.Number[code] = uint32(missing)
		}
	}
}

// Of returns the group of a row.
func (l *Groups) Of(row uint32) uint32 {
	k := uint64(0)
	for i := range l.Columns {
		c := &l.Columns[i]
		k = k*uint64(len(c.Values)) + uint64(c.Number[c.Codes[row]])
	}
	if l.table != nil {
		if g := l.table[k]; g >= 0 {
			return uint32(g)
		}
	} else if g, ok := l.byKey[k]; ok {
		return uint32(g)
	}
	g := int32(len(l.groups))
	if l.table != nil {
		l.table[k] = g
	} else {
		l.byKey[k] = g
	}
	numbers := make([]uint32, len(l.Columns))
	for i := range l.Columns {
		numbers[i] = l.Columns[i].Number[l.Columns[i].Codes[row]]
	}
	l.groups = append(l.groups, numbers)
	return uint32(g)
}

// Labels returns the labels of a group. Long values are shortened.
func (l *Groups) Labels(group uint32) []Attribute {
	if int(group) >= len(l.groups) {
		return nil
	}
	out := make([]Attribute, len(l.Columns))
	for i, n := range l.groups[group] {
		out[i] = Attribute{l.Columns[i].Name, label(l.Columns[i].Values[n])}
	}
	return out
}

// GroupColumn numbers the values of an attribute by table entry or dictionary code if possible.
func (s *Scan) GroupColumn(a *traceql.Attr, rows columnar.Bitmap) (GroupColumn, error) {
	resource := a.Intrinsic == traceql.NotIntrinsic && !a.Parent &&
		(a.Scope == traceql.ScopeResource || a.Scope == traceql.ScopeNone && len(s.Columns(columnar.ScopeSpan, a.Name).Columns) == 0)
	if resource {
		return s.resourceLabels(a, rows)
	}
	var cols *ColumnSet
	switch {
	case a.Intrinsic == traceql.Name && !a.Parent:
		cols = s.Columns(columnar.ScopeIntrinsic, columnar.KeyName)
	case a.Scope == traceql.ScopeSpan && !a.Parent && a.Intrinsic == traceql.NotIntrinsic:
		cols = s.Columns(columnar.ScopeSpan, a.Name)
	}
	if cols != nil && len(cols.Columns) == 1 && cols.Columns[0].Type()&columnar.Array == 0 && cols.batches() == nil {
		v, err := s.read(cols, 0, rows)
		if err != nil {
			return GroupColumn{}, err
		}
		if v.Dict != nil && v.Rows == nil && v.Dict.Len() < maxCombinations {
			if err := s.Memory.Take(sizeCode * int64(v.Dict.Len()+1)); err != nil {
				return GroupColumn{}, err
			}
			return dictLabels(v, cols.Columns[0].Type(), a.Intrinsic == traceql.Name), nil
		}
	}
	return s.numberRows(a, rows)
}

func (s *Scan) resourceLabels(a *traceql.Attr, rows columnar.Bitmap) (GroupColumn, error) {
	if s.lacksResourceKey(a) {
		return GroupColumn{Codes: make([]uint32, s.Len), Number: []uint32{0}, Values: []Value{{}}}, nil
	}
	scope := s.TableScope(a)
	t, err := s.Table(scope)
	if err != nil {
		return GroupColumn{}, err
	}
	v, err := s.Entries(scope, rows)
	if err != nil {
		return GroupColumn{}, err
	}
	c := GroupColumn{Codes: v.Codes, Number: make([]uint32, t.Len())}
	n := valueNumbers{}
	get := s.Elements.Choose(s.Context, a, func(i uint32) Value { return tableAttr(t, int(i), a.Name) })
	entries := s.BitmapOf(t.Len())
	if t.Len() <= rows.Count()/8 {
		entries.Fill(t.Len())
	} else {
		for row := range rows.All {
			entries.Set(v.Codes[row])
		}
	}
	for i := range entries.All {
		if err := s.Step(); err != nil {
			return c, err
		}
		c.Number[i], err = s.numberOf(&n, &c, get(i))
		if err != nil {
			return c, err
		}
	}
	return c, nil
}

func dictLabels(v *columnar.Vector, typ columnar.Type, nullIsEmpty bool) GroupColumn {
	c := GroupColumn{Codes: v.Codes, Number: make([]uint32, v.Dict.Len()+1), Values: make([]Value, v.Dict.Len()+1)}
	one := columnar.Vector{Dict: v.Dict, Codes: []uint32{0}}
	for i := range c.Number {
		one.Codes[0] = uint32(i)
		c.Number[i], c.Values[i] = uint32(i), ValueAt(&one, 0, typ)
		if i == 0 && nullIsEmpty {
			c.Values[i] = StringValue(nil)
		}
	}
	return c
}

// numberRows numbers the values of an expression, in the order of their first rows.
func (s *Scan) numberRows(f traceql.Field, rows columnar.Bitmap) (GroupColumn, error) {
	c := GroupColumn{Codes: make([]uint32, s.Len)}
	n := valueNumbers{}
	a, isAttr := f.(*traceql.Attr)
	n.keepsWhole = isAttr && a.Intrinsic == traceql.Name // summaries store these values, and conditions test them
	err := s.InBatches(rows, attrsOf(f), func(part columnar.Bitmap) error {
		get, err := s.elementGetter(f, part)
		column := soleColumn{Vector: new(columnar.Vector)}
		if isAttr && err == nil {
			column, err = s.soleColumn(a, part)
		}
		if err != nil {
			return err
		}
		list := part.Append(make([]uint32, 0, part.Count()))
		numbers := make([]uint32, len(list))
		s.numberByCode(column, list, numbers, func(row, _ uint32) (number uint32) {
			if err == nil {
				err = s.Step()
			}
			if err == nil {
				number, err = s.numberOf(&n, &c, chooseElement(get(row), nil))
			}
			return number
		})
		for i, row := range list {
			c.Codes[row] = numbers[i]
		}
		return err
	})
	if err != nil {
		return c, err
	}
	c.Number = make([]uint32, len(c.Values))
	for i := range c.Number {
		c.Number[i] = uint32(i)
	}
	return c, nil
}

// numberOf numbers a value and takes the memory of new ones.
func (s *Scan) numberOf(n *valueNumbers, c *GroupColumn, v Value) (uint32, error) {
	known := len(c.Values)
	i := n.of(c, v)
	if len(c.Values) == known {
		return i, nil
	}
	return i, s.takeSmall(sizeValue + 2*int64(len(n.key)))
}

// valueNumbers assigns the same number to equal values.
type valueNumbers struct {
	seen map[string]uint32
	key  []byte
	// keepsWhole is set if the values are needed for more than labels, which show only the beginning of a long text.
	keepsWhole bool
}

func (n *valueNumbers) of(c *GroupColumn, v Value) uint32 {
	if n.seen == nil {
		n.seen = make(map[string]uint32)
	}
	if !n.keepsWhole {
		v.Text = Shorten(v.Text)
	}
	n.key = v.appendKey(n.key[:0])
	i, ok := n.seen[string(n.key)]
	if !ok {
		i = uint32(len(c.Values))
		n.seen[string(n.key)] = i
		v.Text, v.Raw = bytes.Clone(v.Text), bytes.Clone(v.Raw)
		c.Values = append(c.Values, v)
	}
	return i
}
