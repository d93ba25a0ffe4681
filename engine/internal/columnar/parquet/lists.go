package parquet

import (
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/parquet-go/parquet-go/format"
)

// listPages divides a LIST column into pages, which end at row boundaries.
func (e *Encoder) listPages(g *Group, ch *encoded, leaf *Leaf, c Chunk, rows []uint32, n int, body func(from, to int) format.Encoding) error {
	row, at, from := 0, 0, 0
	for {
		i, to, most := at, from, n
		if e.cut != nil {
			most = e.cut(from, n)
		}
		for i < len(rows) && to-from < PageValues {
			if leaf.List == Element && c.Lens[i] > MaxElements {
				return fmt.Errorf("list of %d values in row %d, %d at most", c.Lens[i], rows[i], MaxElements)
			}
			next := to + int(c.Lens[i])
			if i > at && next > most {
				break
			}
			to = next
			i++
		}
		end := g.Rows
		if i < len(rows) {
			end = int(rows[i])
		}
		levels := e.listLevels(rows[at:i], c.Lens[at:i], row, end)
		levelBytes := len(e.page)
		if err := e.dataPage(g, ch, body(from, to), row, levels, levelBytes); err != nil {
			return err
		}
		nulls := int64(levels - (to - from))
		ch.values, ch.nulls = ch.values+int64(levels), ch.nulls+nulls
		ch.pageNulls = append(ch.pageNulls, nulls)
		row, at, from = end, i, to
		if at == len(rows) {
			if from != n {
				return fmt.Errorf("%d values in lists of %d", n, from)
			}
			return nil
		}
	}
}

// listLevels starts e.page with the repetition and definition levels of rows [from,
// to) and returns their number. Its cost depends on the number of values, not rows.
func (e *Encoder) listLevels(rows, lens []uint32, from, to int) (n int) {
	rep, def := &e.rep, &e.def
	rep.begin(1)
	def.begin(2)
	null := func(k int) {
		rep.add(0, k)
		def.add(0, k)
		n += k
	}
	for i, r := range rows {
		null(int(r) - from)
		from = int(r) + 1
		rep.add(0, 1)
		if k := int(lens[i]); k == 0 {
			def.add(1, 1)
			n++
		} else {
			rep.add(1, k-1)
			def.add(2, k)
			n += k
		}
	}
	null(to - from)
	e.page = e.page[:0]
	for _, l := range []*levelWriter{rep, def} {
		out := l.end()
		e.page = binary.LittleEndian.AppendUint32(e.page, uint32(len(out)))
		e.page = append(e.page, out...)
	}
	return n
}

// levelWriter is appendHybrid for values that arrive as runs.
type levelWriter struct {
	width int
	out   []byte
	loose []uint32 // values not written yet; earlier ones are a multiple of 8
	v     uint32   // current run, which may still grow
	n     int
}

func (l *levelWriter) begin(width int) {
	*l = levelWriter{width: width, out: l.out[:0], loose: l.loose[:0]}
}

// add appends v n times.
func (l *levelWriter) add(v uint32, n int) {
	switch {
	case n == 0:
	case v == l.v:
		l.n += n
	default:
		l.flush()
		l.v, l.n = v, n
	}
}

// flush writes the current run.
func (l *levelWriter) flush() {
	pad := -len(l.loose) & 7
	if l.n-pad < minRun {
		pad = l.n
	}
	for range pad {
		l.loose = append(l.loose, l.v)
	}
	if pad == l.n {
		return
	}
	l.out = appendPacked(l.out, l.loose, l.width)
	l.out = appendRun(l.out, l.v, l.n-pad, l.width)
	l.loose = l.loose[:0]
}

// end returns the encoded levels, which are valid until begin.
func (l *levelWriter) end() []byte {
	l.flush()
	return appendPacked(l.out, l.loose, l.width)
}

// levelReader reads levels as runs, or a word at a time.
type levelReader struct {
	src    []byte
	width  int
	left   int // in the run
	run    bool
	v      uint32 // value of the run
	packed []byte // the run and what follows it
	at     int    // index of the next value in packed
}

// fill reads the next run header if necessary.
func (l *levelReader) fill() error {
	if l.left > 0 {
		return nil
	}
	h, k := binary.Uvarint(l.src)
	if k <= 0 || h>>1 == 0 || h>>1 > 1<<28 {
		return errHybrid
	}
	l.src = l.src[k:]
	n := int(h >> 1)
	if l.run = h&1 == 0; l.run {
		if len(l.src) < 1 || l.src[0]>>l.width != 0 {
			return errHybrid
		}
		l.left, l.v, l.src = n, uint32(l.src[0]), l.src[1:]
		return nil
	}
	if len(l.src) < n*l.width {
		return errHybrid
	}
	l.left, l.at = 8*n, 0
	l.packed, l.src = l.src, l.src[n*l.width:]
	return nil
}

// wordLevels is the most levels that take returns: at 2 bits each they fit into a word from any bit of a byte on.
const wordLevels = 28

// take returns the next n levels of the run, packed from the lowest bit on. The higher bits are undefined.
func (l *levelReader) take(n int) uint64 {
	l.left -= n
	if l.run {
		return uint64(l.v) * [...]uint64{1: 1<<64 - 1, 2: 0x5555555555555555}[l.width]
	}
	bit := l.at * l.width
	l.at += n
	return loadWord(l.packed, bit>>3) >> (bit & 7)
}

// listLevels reads the n levels of a LIST page into v.Rows and v.Lens. It returns
// the remaining bytes and the number of values.
func listLevels(v *Values, l *Leaf, c *ChunkInfo, body []byte, n int, p PageInfo) (rest []byte, values int, err error) {
	// A few bytes can encode many levels, so check their number before allocating.
	if n < p.Rows || int64(n) > c.Values || n > maxGroupRows || l.List == Element && n > p.Rows+PageValues+MaxElements {
		return nil, 0, damaged("page of %d values in %d rows", n, p.Rows)
	}
	var levels [2][]byte
	for i := range levels {
		if levels[i], body, err = prefixed(body); err != nil {
			return nil, 0, err
		}
	}
	rep, def := levelReader{src: levels[0], width: 1}, levelReader{src: levels[1], width: 2}
	rows := listRows{v: v, row: p.First - 1}
	for n > 0 {
		if err := rep.fill(); err != nil {
			return nil, 0, damaged("repetition levels: %v", err)
		}
		if err := def.fill(); err != nil {
			return nil, 0, damaged("definition levels: %v", err)
		}
		k, valid := min(rep.left, def.left, n), false
		if rep.run && def.run {
			rep.left, def.left = rep.left-k, def.left-k
			valid = rows.add(rep.v, def.v, k)
		} else {
			k = min(k, wordLevels)
			valid = rows.addWord(rep.take(k), def.take(k), k)
		}
		if !valid {
			return nil, 0, damaged("levels of a list")
		}
		n -= k
	}
	if rows.row != p.First+p.Rows-1 {
		return nil, 0, damaged("page of %d rows instead of %d", rows.row-p.First+1, p.Rows)
	}
	return body, rows.values, nil
}

// listRows converts levels to rows.
type listRows struct {
	v      *Values
	row    int
	open   bool // the current row has a non-empty list
	values int
}

// add processes n equal pairs of levels. It returns false if they are invalid.
func (l *listRows) add(rep, def uint32, n int) bool {
	switch {
	case rep == 1 && def == 2 && l.open:
		l.v.Lens[len(l.v.Lens)-1] += uint32(n)
		l.values += n
	case rep != 0 || def > 2:
		return false
	case def == 0:
		l.row += n
		l.open = false
	default: // an empty list or the first value of a list
		for range n {
			l.row++
			l.v.Rows, l.v.Lens = append(l.v.Rows, uint32(l.row)), append(l.v.Lens, def-1)
		}
		l.open = def == 2
		l.values += n * int(def-1)
	}
	return true
}

// addWord is add for n packed levels of each kind. It visits only the starts of lists.
func (l *listRows) addWord(rep, def uint64, n int) bool {
	all := uint64(1)<<n - 1
	rep, empty, value := rep&all, evenBits(def)&all, evenBits(def>>1)&all
	afterValue := value << 1
	if l.open {
		afterValue |= 1
	}
	if empty&value != 0 || rep&^(value&afterValue) != 0 {
		return false
	}
	rows, lens, starts := l.v.Rows, l.v.Lens, all&^rep
	if rep&1 != 0 {
		lens[len(lens)-1] += uint32(bits.TrailingZeros64(^rep))
	}
	for lists := starts & (empty | value); lists != 0; lists &= lists - 1 {
		at := bits.TrailingZeros64(lists)
		rows = append(rows, uint32(l.row+bits.OnesCount64(starts&(lists^(lists-1)))))
		lens = append(lens, uint32(value>>at&1)+uint32(bits.TrailingZeros64(^(rep>>at>>1))))
	}
	l.v.Rows, l.v.Lens, l.open = rows, lens, value>>(n-1) != 0
	l.row, l.values = l.row+bits.OnesCount64(starts), l.values+bits.OnesCount64(value)
	return true
}

// evenBits moves bit 2i of a word to bit i, and drops the others.
func evenBits(x uint64) uint64 {
	x &= 0x5555555555555555
	x = (x | x>>1) & 0x3333333333333333
	x = (x | x>>2) & 0x0F0F0F0F0F0F0F0F
	x = (x | x>>4) & 0x00FF00FF00FF00FF
	x = (x | x>>8) & 0x0000FFFF0000FFFF
	return (x | x>>16) & 0xFFFFFFFF
}
