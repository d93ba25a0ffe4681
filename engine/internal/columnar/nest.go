package columnar

import (
	"slices"
	"time"
)

// PairMargin is the time around its range in which a test for roots looks for the client span of a server span without
// a parent id. The clocks of their hosts may differ, or the request may have waited.
const PairMargin = 5 * time.Minute

// OTLP span kinds that [Nester] distinguishes.
const (
	kindServer = 2
	kindClient = 3
)

// Nester numbers the spans of a trace as a nested set: the interval (left, right) of a span lies inside the intervals
// of its ancestors only. Writers of blocks and the evaluation use the same rules:
//
//   - A span without a parent id is a root: parent -1. A trace may have several.
//   - A span whose parent is not in the trace is an orphan: parent 0 (unknown). It starts a tree of its own.
//   - If a client and a server span share an id (Zipkin), the server's parent is the client, and the children of the
//     id are children of the server.
//   - If several servers share an id, a child belongs to the last one of its own service that precedes it, else to
//     the first one of its service, else to the first one.
//   - Of other spans with the same id, the first is the parent of the children.
//   - Spans on or below a cycle of parents have left = right = parent = 0 and are related to nothing.
//   - Numbers start at 1: first the roots, then the orphans, children in the order of the input (start time).
//
// The zero value is ready to use. Not safe for concurrent use.
type Nester struct {
	slots             []uint32 // hash table with open addressing: index+1 of the span that owns an id
	up, child, next   []int32  // tree links as indexes; -1: none
	stack             []int32
	shared            map[uint64]int32      // the client, by id shared with a server
	servers           map[serverKey][]int32 // ascending; only of ids that several servers share
	service           func(i int) uint32    // may be nil
	ids               []uint64
	left, right, outp []int32
	n                 int32
}

type serverKey struct {
	id      uint64
	service uint32
}

// Nest numbers one trace. The slices are parallel; it writes left, right and parent.
//
// The function service, which may be nil, numbers the service of span i. It is called only in traces in
// which several servers share an id.
func (n *Nester) Nest(ids, parents []uint64, kinds []uint8, service func(i int) uint32, left, right, parent []int32) {
	n.service = service
	m := len(ids)
	n.ids, n.left, n.right, n.outp, n.n = ids, left, right, parent, 0
	n.index(ids, kinds)
	n.link(parents, kinds)
	clear(left)
	clear(right)
	clear(parent)
	for i := range m {
		if n.up[i] == -1 && parents[i] == 0 {
			n.number(int32(i), -1)
		}
	}
	for i := range m {
		if n.up[i] == -1 && parents[i] != 0 {
			n.number(int32(i), 0)
		}
	}
}

// index fills slots and shared.
func (n *Nester) index(ids []uint64, kinds []uint8) {
	size := 8
	for size < 2*len(ids) {
		size *= 2
	}
	n.slots = sized(n.slots, size)
	clear(n.slots)
	if len(n.shared)+len(n.servers) > 64 { // each later trace would pay for clearing maps of this size
		n.shared, n.servers = nil, nil
	}
	clear(n.shared)
	clear(n.servers)
	for i, id := range ids {
		at := n.slot(id)
		owner := n.slots[at]
		switch {
		case owner == 0:
			n.slots[at] = uint32(i) + 1
		case kinds[i] == kindServer && kinds[owner-1] == kindClient:
			n.slots[at] = uint32(i) + 1
			n.share(id, int32(owner-1))
		case kinds[i] == kindClient && kinds[owner-1] != kindClient: // the server may also come later
			n.share(id, int32(i))
		case kinds[i] == kindServer && kinds[owner-1] == kindServer && n.service != nil:
			n.addServer(int32(owner - 1))
			n.addServer(int32(i))
		}
	}
}

// addServer notes a server that shares its id with another one, once.
func (n *Nester) addServer(i int32) {
	if n.servers == nil {
		n.servers = map[serverKey][]int32{}
	}
	key := serverKey{n.ids[i], n.service(int(i))}
	if list := n.servers[key]; len(list) == 0 || list[len(list)-1] < i {
		n.servers[key] = append(list, i)
	}
}

func (n *Nester) share(id uint64, client int32) {
	if n.shared == nil {
		n.shared = make(map[uint64]int32)
	}
	if _, ok := n.shared[id]; !ok {
		n.shared[id] = client
	}
}

func (n *Nester) slot(id uint64) int {
	mask := len(n.slots) - 1
	at := int(id*0x9E3779B97F4A7C15>>32) & mask
	for n.slots[at] != 0 && n.ids[n.slots[at]-1] != id {
		at = (at + 1) & mask
	}
	return at
}

// link sets up, child and next. It links children in reverse, so that the lists have the order of the input.
func (n *Nester) link(parents []uint64, kinds []uint8) {
	m := len(parents)
	n.up, n.child, n.next = sized(n.up, m), sized(n.child, m), sized(n.next, m)
	for i := range m {
		n.child[i] = -1
	}
	for i := m - 1; i >= 0; i-- {
		p := n.parentOf(i, parents[i], kinds)
		n.up[i], n.next[i] = p, -1
		if p >= 0 {
			n.next[i] = n.child[p]
			n.child[p] = int32(i)
		}
	}
}

func (n *Nester) parentOf(i int, parent uint64, kinds []uint8) int32 {
	if kinds[i] == kindServer && len(n.shared) > 0 {
		if client, ok := n.shared[n.ids[i]]; ok {
			return client
		}
	}
	if parent == 0 {
		return -1
	}
	if len(n.servers) > 0 {
		if list := n.servers[serverKey{parent, n.service(i)}]; len(list) > 0 {
			before, _ := slices.BinarySearch(list, int32(i))
			return list[max(before-1, 0)]
		}
	}
	if owner := n.slots[n.slot(parent)]; owner != 0 {
		return int32(owner - 1)
	}
	return -1
}

// number assigns the intervals of one tree.
func (n *Nester) number(root, parent int32) {
	n.stack = append(n.stack[:0], root)
	n.outp[root] = parent
	for len(n.stack) > 0 {
		at := n.stack[len(n.stack)-1]
		if n.left[at] == 0 {
			n.n++
			n.left[at] = n.n
		}
		if c := n.child[at]; c >= 0 { // next unvisited child
			n.child[at] = n.next[c]
			n.outp[c] = n.left[at]
			n.stack = append(n.stack, c)
			continue
		}
		n.n++
		n.right[at] = n.n
		n.stack = n.stack[:len(n.stack)-1]
	}
}
