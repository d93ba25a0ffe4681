package summary

import (
	"encoding/binary"
	"math"
)

// Kind identifies the content of a table.
type Kind uint8

// The kinds, with the values of their rows. Durations are in ns.
const (
	Counts    Kind = iota // spans
	Buckets               // spans with the Code
	Totals                // spans, and the sum, minimum and maximum of their durations
	Exemplars             // of one span: its start after that of the hour, its duration, the halves of its trace ID
)

func (k Kind) values() int {
	if k == Counts || k == Buckets {
		return 1
	}
	return len(Row{}.Values)
}

// codeBits returns the number of low bits that the code has in the key of a row.
func (k Kind) codeBits() int {
	if k == Buckets {
		return codeBits
	}
	return 0
}

// layout describes a table. It has a row for each series and slot of time with spans.
type layout struct {
	kind Kind
	slot int64 // ns
}

// onlyRoots reports whether the table leaves out other spans. Seconds are for Traces Drilldown, whose steps are a
// fraction of the range, and which opens with root spans.
func (l layout) onlyRoots() bool { return l.slot < minute }

// tables is part of the format. Of each kind, coarse ones are first.
var tables = [...]layout{
	{Counts, hour}, {Buckets, hour}, {Exemplars, hour}, {Counts, minute},
	{Buckets, 10 * minute}, {Totals, hour}, {Counts, second}, {Buckets, minute}, {Buckets, second},
	{Exemplars, 10 * minute}, {Totals, minute},
}

// byWorth is the order in which tables get room: first those of the web UI and of Traces Drilldown.
var byWorth = [len(tables)]int{0, 1, 2, 3, 6, 8, 4, 5, 7, 9, 10}

// basicTables has the bits of the tables that are worth more than the names of spans.
const basicTables = 0b1111

// A code stands for durations that neither quantile_over_time nor histogram_over_time tells apart. The first divides
// each power of two into 16 buckets. The second counts the power itself with the lower ones, so it has its own code.
const (
	codesPerPower = 17
	// Codes is the number of codes.
	Codes    = 1 + 64*codesPerPower
	codeBits = 11
)

func codeOf(duration int64) uint64 {
	if duration == 0 {
		return 0
	}
	bits := math.Float64bits(float64(duration))
	code := 1 + (bits>>52-1023)*codesPerPower
	if bits<<12 != 0 {
		code += 1 + bits>>48&15
	}
	return code
}

// DurationOf returns a duration in ns that has a code.
func DurationOf(code int) float64 {
	if code == 0 {
		return 0
	}
	power, part := (code-1)/codesPerPower, float64((code-1)%codesPerPower)
	return float64(uint64(1)<<power) * (1 + max(part-0.5, 0)/16)
}

// Row is an entry of a table.
type Row struct {
	End    int64 // of its slot, Unix ns
	Code   int
	Values [4]uint64 // see Kind
}

// Table holds the rows of each series.
type Table struct {
	layout
	start int64
	rows  [][]byte
}

// Each visits the rows of a series by time. The row is valid until visit returns.
func (t *Table) Each(series uint32, visit func(*Row)) error {
	d, row, key := decoder{data: t.rows[series]}, new(Row), uint64(0)
	values, shift, slots := row.Values[:t.kind.values()], t.kind.codeBits(), uint64(hour/t.slot)
	for len(d.data) > 0 {
		key += d.number()
		for i := range values {
			values[i] = d.number()
		}
		slot := key >> shift
		row.End, row.Code = t.start+int64(slot+1)*t.slot, int(key-slot<<shift)
		if d.failed || slot >= slots || row.Code >= Codes {
			return ErrDamaged
		}
		visit(row)
	}
	return nil
}

// decoder reads unsigned varints and texts. After a failure it returns zeros.
type decoder struct {
	data   []byte
	failed bool
}

func (d *decoder) number() uint64 {
	v, n := binary.Uvarint(d.data)
	if n <= 0 {
		d.data, d.failed = nil, true
		return 0
	}
	d.data = d.data[n:]
	return v
}

// count reads the length of a list. Each element takes at least a byte.
func (d *decoder) count(most int) int {
	n := d.number()
	if n > uint64(min(most, len(d.data))) {
		d.data, d.failed = nil, true
		return 0
	}
	return int(n)
}

func (d *decoder) text() []byte {
	n := d.count(maxPart)
	text := d.data[:n:n]
	d.data = d.data[n:]
	return text
}

func appendNumbers(dst []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		dst = binary.AppendUvarint(dst, n)
	}
	return dst
}

func appendText[T string | []byte](dst []byte, text T) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(text))), text...)
}
