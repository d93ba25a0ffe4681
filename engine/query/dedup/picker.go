package dedup

import "github.com/ringctl/ringctl/engine/columnar"

// entryPicker numbers the entries that a joined segment uses, one table after the other.
type entryPicker struct {
	done   []columnar.TableEntry // of earlier tables
	table  *columnar.Table
	number []uint32 // by entry of table: its number plus 1, or 0
	picked []uint32 // entries of table
}

// use goes on with another table, or ends with nil. If few resources of the last one were picked, it copies them. A
// few traces that lie in many blocks would otherwise keep all resources of these blocks in memory.
func (p *entryPicker) use(next *columnar.Table, scope columnar.Scope) {
	if next == p.table {
		return
	}
	if scope == columnar.ScopeResource && 2*len(p.picked) < len(p.number) {
		p.table = p.table.CopyResources(p.picked)
		for i := range p.picked {
			p.picked[i] = uint32(i)
		}
	}
	for _, entry := range p.picked {
		p.done = append(p.done, columnar.TableEntry{Table: p.table, Index: int(entry)})
	}
	p.table, p.number, p.picked = next, nil, p.picked[:0]
	if next != nil {
		p.number = make([]uint32, next.Len())
	}
}

// pick returns the number of an entry of the current table.
func (p *entryPicker) pick(entry uint32) uint32 {
	if p.number[entry] == 0 {
		p.picked = append(p.picked, entry)
		p.number[entry] = uint32(len(p.done) + len(p.picked))
	}
	return p.number[entry] - 1
}
