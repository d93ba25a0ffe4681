package summary

import (
	"math"
	"slices"

	"github.com/klauspost/compress/zstd"
)

// encode returns the summary with the tables that fit into some bytes. It uses the counter up.
func (c *counter) encode(blocks []Block, limit int) (Name, []byte) {
	// The options are valid. Tables have few repeats, so a higher level or a larger window gains little.
	z, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithWindowSize(1<<17), zstd.WithAllLitEntropyCompression(true))
	ids := make([]string, len(blocks))
	for i, b := range blocks {
		ids[i] = b.ID
	}
	name, lists := Name{Host: ids[0], Hour: c.hour, Blocks: Digest(ids)}, c.encodeLists(blocks)
	limit -= len(z.EncodeAll(lists, nil))
	plain, stored := c.encodeTables(), [len(tables)][]byte{}
	for _, i := range byWorth {
		data := z.EncodeAll(plain[i], nil)
		if plain[i] == nil || len(data) > limit || max(len(plain[i]), len(data)) > maxPart {
			plain[i] = nil
			continue
		}
		stored[i], limit = data, limit-len(data)
		name.contents |= 1 << i
	}
	var body, parts []byte
	for i, data := range stored {
		body, parts = append(body, data...), appendNumbers(parts, uint64(len(data)), uint64(len(plain[i])), sumOf(data))
	}
	if name.contents != 0 {
		fractions := slices.ContainsFunc(c.series, func(x *series) bool { return x.weight != math.Floor(x.weight) })
		name.contents |= bit(c.names)*hasNames | bit(!fractions)*wholeWeights
	}
	header := appendNumbers(nil, uint64(c.hour), name.contents, uint64(c.spans), bit(c.joined))
	header = z.EncodeAll(slices.Concat(header, parts, lists), nil)
	name.headerSize, name.checksum = uint64(len(header)), sumOf(header)
	return name, append(header, body...)
}

// encodeLists returns the end of the header: the blocks and the series.
func (c *counter) encodeLists(blocks []Block) []byte {
	out := appendNumbers(nil, uint64(len(blocks)))
	for _, b := range blocks {
		x := b.Extent
		out = appendNumbers(appendText(out, b.ID), uint64(x.First), uint64(x.Last), uint64(len(x.Hours)))
		for _, h := range x.Hours {
			out = appendNumbers(out, uint64(h))
		}
	}
	out = appendNumbers(out, uint64(len(c.series)))
	for _, x := range c.series {
		out = appendText(appendText(out, x.resource), x.name)
		out = appendNumbers(out, uint64(x.kind), uint64(x.status), bit(x.root), math.Float64bits(x.weight))
	}
	return out
}

// encodeTables returns each table, or nil for one that the counter cannot tell exactly.
func (c *counter) encodeTables() (out [len(tables)][]byte) {
	for _, slot := range []int64{second, minute, 10 * minute, hour} {
		if slot >= c.finest {
			c.fold(slot)
		}
		for i, t := range tables {
			if t.slot != slot || (t.usesCells() && slot < c.finest) || (t.kind == Totals && c.overflowed) {
				continue
			}
			out[i] = []byte{}
			var buffer []byte
			for _, x := range c.series {
				w := rowWriter{layout: t, out: buffer[:0]}
				w.addSeries(x)
				buffer, out[i] = w.out, appendText(out[i], w.out)
			}
		}
	}
	return out
}

func (l layout) usesCells() bool { return l.kind == Buckets || l.onlyRoots() }

// rowWriter encodes the rows of a series, and combines neighbours with the same key.
type rowWriter struct {
	layout
	out          []byte
	written, key uint64
	values       [4]uint64 // of the row with key; the first is 0 if there is none
}

func (w *rowWriter) addSeries(x *series) {
	switch {
	case w.onlyRoots() && !x.root:
	case w.usesCells():
		shift, seconds := w.kind.codeBits(), uint32(w.slot/second)
		for _, v := range x.cells {
			slot, code := uint64(uint32(v>>secondFrom)/seconds), uint64(v>>countBits)&(1<<shift-1)
			w.add(slot<<shift|code, [4]uint64{v.count()})
		}
	case w.kind == Exemplars:
		// Of an hour, the first would always be from its first minutes. The lowest trace ID is from any.
		for some := range slices.Chunk(x.exemplars[:], int(w.slot/(10*minute))) {
			some = slices.DeleteFunc(slices.Clone(some), func(e [4]uint64) bool { return e[0] == 0 })
			if len(some) > 0 {
				e := slices.MinFunc(some, func(a, b [4]uint64) int { return slices.Compare(a[2:], b[2:]) })
				w.add((e[0]-1)/uint64(w.slot), e)
			}
		}
	default:
		for i, at := range x.totalsAt {
			if at != 0 {
				w.add(uint64(int64(i)*minute/w.slot), x.totals[at-1])
			}
		}
	}
	w.flush()
}

func (w *rowWriter) add(key uint64, values [4]uint64) {
	if key == w.key && w.values[0] != 0 {
		addTotals(&w.values, values)
		return
	}
	w.flush()
	w.key, w.values = key, values
}

func (w *rowWriter) flush() {
	if w.values[0] != 0 {
		w.out = appendNumbers(appendNumbers(w.out, w.key-w.written), w.values[:w.kind.values()]...)
		w.written = w.key
	}
}
