package summary

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// These bound the memory of a counter, whatever the number of its spans.
const (
	maxSeries = 1 << 15
	maxTexts  = 4 << 20 // bytes in the keys of all series
	maxCells  = 4 << 20
)

var errTooManySeries = errors.New("too many series")

// counter adds up the spans of an hour.
type counter struct {
	hour   Hour
	names  bool
	joined bool
	spans  int64

	series []*series
	byKey  map[seriesKey]*series
	texts  int

	cells      int   // of all series
	finest     int64 // the shortest slot that the cells still tell apart
	overflowed bool  // a sum of durations
	spare      []cell
}

type series struct {
	seriesKey
	cells     []cell
	sum       uint64
	totals    [][4]uint64          // see Totals
	totalsAt  [hour / minute]uint8 // by minute: the position in totals plus 1
	exemplars [6][4]uint64         // by ten minutes, see Exemplars
}

// cell has from its highest bits on: a second of the hour, a code, and a number of spans.
type cell uint64

const (
	countBits  = 40
	secondFrom = countBits + codeBits
)

func (c cell) count() uint64 { return uint64(c) % (1 << countBits) }

func newCounter(h Hour, names bool) *counter {
	return &counter{hour: h, names: names, byKey: map[seriesKey]*series{}, finest: second}
}

// find returns the series of a key, or nil if there are too many.
func (c *counter) find(key seriesKey) *series {
	x := c.byKey[key]
	if size := len(key.resource) + len(key.name); x == nil && len(c.series) < maxSeries && c.texts+size <= maxTexts {
		x = &series{seriesKey: key}
		c.byKey[key], c.series, c.texts = x, append(c.series, x), c.texts+size
	}
	return x
}

func (c *counter) add(x *series, start, duration int64, traceID func() trace.ID) {
	offset, d := start-c.hour.Start()-1, uint64(duration)
	c.spans++
	c.cells++
	x.cells = append(x.cells, cell(uint64(offset/second)<<secondFrom|codeOf(duration)<<countBits|1))
	x.sum += d
	c.overflowed = c.overflowed || x.sum < d
	at := &x.totalsAt[offset/minute]
	if *at != 0 {
		addTotals(&x.totals[*at-1], [4]uint64{1, d, d, d})
		return
	}
	x.totals = append(x.totals, [4]uint64{1, d, d, d})
	*at = uint8(len(x.totals))
	if e := &x.exemplars[offset/(10*minute)]; e[0] == 0 {
		id := traceID()
		*e = [4]uint64{uint64(offset + 1), d, binary.BigEndian.Uint64(id[:8]), binary.BigEndian.Uint64(id[8:])}
	}
}

func addTotals(to *[4]uint64, v [4]uint64) {
	to[0], to[1], to[2], to[3] = to[0]+v[0], to[1]+v[1], min(to[2], v[2]), max(to[3], v[3])
}

// limitCells combines cells if there are more than a number, and gives up the finest slots until half are left.
func (c *counter) limitCells(most int) {
	if c.cells <= most {
		return
	}
	for _, slot := range []int64{second, minute, 10 * minute, hour} {
		if slot >= c.finest && c.cells > most/2 {
			c.fold(slot)
		}
	}
}

// fold leaves one cell for each series, slot and code, in that order.
func (c *counter) fold(slot int64) {
	c.finest, c.cells = slot, 0
	for _, x := range c.series {
		seconds := uint32(slot / second)
		if !x.root {
			seconds = max(seconds, 60)
		}
		for i, v := range x.cells {
			x.cells[i] -= cell(uint32(v>>secondFrom)%seconds) << secondFrom
		}
		c.sort(x.cells)
		kept := x.cells[:0]
		for _, v := range x.cells {
			if n := len(kept); n > 0 && kept[n-1]>>countBits == v>>countBits {
				kept[n-1] += cell(v.count())
			} else {
				kept = append(kept, v)
			}
		}
		x.cells, c.cells = slices.Clone(kept), c.cells+len(kept)
	}
}

// sort orders cells by second and code. It sees every span, so it is a radix sort.
func (c *counter) sort(cells []cell) {
	const digitBits, few = 12, 256
	if len(cells) < few {
		slices.Sort(cells)
		return
	}
	c.spare = slices.Grow(c.spare[:0], len(cells))[:len(cells)]
	from, to := cells, c.spare
	for _, shift := range [...]uint{countBits, countBits + digitBits} {
		var next [1<<digitBits + 1]uint32
		for _, v := range from {
			next[v>>shift%(1<<digitBits)+1]++
		}
		for digit := range 1 << digitBits {
			next[digit+1] += next[digit]
		}
		for _, v := range from {
			at := &next[v>>shift%(1<<digitBits)]
			to[*at] = v
			*at++
		}
		from, to = to, from
	}
}
