package explore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// topValues is how many values of each attribute and side a table has. More would reach Tempo's limits of series.
const topValues = 50

// table is the result of one compare(): how often the most frequent values occur on each side.
type table struct {
	all     Counts
	columns map[string]*column
	richest int // the index of the part with the most selected spans
}

// column counts the values of one attribute.
type column struct {
	attr   *traceql.Attr
	values map[traceql.Static]Counts
	// counted is the spans that the server has counted for the attribute, and listed those of them in values.
	counted, listed Counts
	// inFilter is true if the query names the attribute. Its counts are then only estimates; see [column.halve].
	inFilter bool
	// parts are the columns that were added up. Each has left out its own rare values.
	parts []*column
}

// missingValue is how Tempo labels spans that lack an attribute. A span can also have this text.
var missingValue = traceql.Static{Type: traceql.TypeString, Str: "nil"}

// isComplete reports whether the column has all values of both sides.
func (c *column) isComplete() bool { return c.listed == c.counted && !c.inFilter }

// count returns the spans with a value, and whether that is exact. It is too low if a side has left the value out.
func (c *column) count(v traceql.Static) (n Counts, exact bool) {
	n = c.values[v]
	for _, part := range c.parts {
		if _, exact := part.count(v); !exact {
			return n, false
		}
	}
	selectedKnown := n.Selected > 0 || c.listed.Selected == c.counted.Selected
	othersKnown := n.Others > 0 || c.listed.Others == c.counted.Others
	return n, selectedKnown && othersKnown && v != missingValue && !c.inFilter
}

// choices bounds the number of values.
func (c *column) choices() int64 { return int64(len(c.values)) + c.counted.minus(c.listed).sum() }

// numbers returns the numeric values in ascending order.
func (c *column) numbers() []traceql.Static {
	values := slices.DeleteFunc(slices.Collect(maps.Keys(c.values)), func(v traceql.Static) bool {
		return !v.Type.Numeric()
	})
	slices.SortFunc(values, compareNumbers)
	return values
}

func compareNumbers(a, b traceql.Static) int {
	return cmp.Or(cmp.Compare(a.AsFloat(), b.AsFloat()), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Int, b.Int))
}

// tableQuery returns the compare() of the spans that meet a condition.
func (c *comparer) tableQuery(condition string) string {
	window := ""
	if !c.at.IsZero() {
		window = fmt.Sprintf(", %d, %d", c.at.UnixNano(), c.end.UnixNano())
	}
	return fmt.Sprintf("%s | compare(%s, %d%s)", filter(c.service, c.within, condition), filter(c.selection),
		topValues, window)
}

// table counts the values of the spans that meet a condition.
func (c *comparer) table(ctx context.Context, condition string) (*table, error) {
	t, err := c.tableFrom(ctx, c.tableQuery(condition), c.start)
	if err != nil {
		return nil, err
	}
	t.all = t.spans()
	if t.all.sum() == 0 && len(t.columns) > 0 {
		spans := func(selection string) string { return filter(c.service, c.within, condition, selection) }
		col, err := c.countBy(ctx, "", spans)
		if err != nil {
			return nil, err
		}
		t.all = col.counted
	}
	for _, col := range t.columns {
		if col.counted == t.all.plus(t.all) {
			col.halve()
		}
		col.inFilter = col.attr != nil && c.filtered[col.attr.String()]
	}
	return t, nil
}

// tableFrom returns the columns of a compare() from a moment on.
func (c *comparer) tableFrom(ctx context.Context, query string, from time.Time) (*table, error) {
	parts, err := c.instants(ctx, query, from)
	t := &table{columns: map[string]*column{}}
	var most int64
	for i, found := range parts {
		part := &table{columns: map[string]*column{}}
		for _, series := range found {
			t.add(series)
			part.add(series)
		}
		if n := part.spans().Selected; n > most {
			t.richest, most = i, n
		}
		for key, col := range part.columns {
			t.columns[key].parts = append(t.columns[key].parts, col)
		}
	}
	return t, err
}

// instants runs a metrics query for each part from a moment on.
func (c *comparer) instants(ctx context.Context, query string, from time.Time) ([][]wireSeries, error) {
	return inParts(ctx, c, Range{from, c.end}, func(ctx context.Context, part Range) ([]wireSeries, error) {
		return c.between(ctx, query, part, 0)
	})
}

// spans returns the total of a field that every span has; none if a limit of series has removed them all.
func (t *table) spans() (all Counts) {
	for _, key := range []string{"name", "kind", "status"} {
		if col := t.columns[key]; col != nil && (all.sum() == 0 || col.counted.sum() < all.sum()) {
			all = col.counted // the smallest was not counted twice
		}
	}
	return all
}

// countBy counts the spans of a query on both sides, in the groups of a clause by () or in one. It never returns nil.
func (c *comparer) countBy(ctx context.Context, by string, spans func(selection string) string) (*column, error) {
	col := &column{values: map[traceql.Static]Counts{}}
	parts, err := c.instants(ctx, spans(c.selection)+" | count_over_time()"+by, cmp.Or(c.at, c.start))
	if err != nil {
		return col, err
	}
	selected := slices.Concat(parts...)
	parts, err = c.instants(ctx, spans("")+" | count_over_time()"+by, c.start)
	for i, series := range append(selected, slices.Concat(parts...)...) {
		value, n := traceql.Static{}, Counts{Others: int64(series.Value)}
		if by != "" && len(series.Labels) > 0 {
			value = series.Labels[0].Value.static()
		}
		if i < len(selected) {
			n = Counts{n.Others, -n.Others} // both sides include them
		}
		col.values[value] = col.values[value].plus(n)
	}
	for value, n := range col.values {
		col.values[value] = n.minus(Counts{})
		col.counted = col.counted.plus(col.values[value])
	}
	col.listed = col.counted
	return col, err
}

// halve corrects a column in which Tempo has counted every span twice, as it does if a query names the attribute.
func (c *column) halve() {
	half := func(n Counts) Counts { return Counts{n.Selected / 2, n.Others / 2} }
	c.counted, c.listed = half(c.counted), half(c.listed)
	for v, n := range c.values {
		c.values[v] = half(n)
	}
}

func (t *table) add(series wireSeries) {
	if len(series.Labels) != 2 || !series.Value.finite() { // a third label marks omitted values
		return
	}
	kind, label := series.Labels[0], series.Labels[1]
	if label.Key == "__meta_type" {
		kind, label = label, kind
	}
	col := t.columns[label.Key]
	if col == nil {
		col = &column{attr: attributeOf(label.Key), values: map[traceql.Static]Counts{}}
		t.columns[label.Key] = col
	}
	side, isTotal := strings.CutSuffix(kind.Value.String(), "_total")
	n := Counts{Others: int64(series.Value)}
	if side == "selection" {
		n = Counts{Selected: int64(series.Value)}
	}
	if isTotal {
		col.counted = col.counted.plus(n)
		return
	}
	value := label.Value.static()
	col.values[value], col.listed = col.values[value].plus(n), col.listed.plus(n)
}
