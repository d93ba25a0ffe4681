package origin

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// Map lists the calls between services in the sampled traces. Both lists are sorted by name.
type Map struct {
	Nodes []Node `json:"nodes"`
	Calls []Call `json:"calls"`
}

// Role is the part of a service in an incident.
type Role string

// The roles. Most services have none.
const (
	Origin Role = "origin"
	Victim Role = "affected"
)

// Node is a service or, if Outside is true, a database, a queue or an address that sends no spans.
type Node struct {
	Name    string `json:"name"`
	Outside bool   `json:"outside,omitempty"`
	Role    Role   `json:"role,omitempty"`
}

// Call counts the sampled calls from one node to another.
type Call struct {
	From   string        `json:"from"`
	To     string        `json:"to"`
	Calls  int           `json:"calls"`
	Failed int           `json:"failed"`
	Median time.Duration `json:"medianNanos"`
}

func newMap(traces []*Trace, known *model) Map {
	isService, calls := map[string]bool{}, map[[2]string][]*span{}
	add := func(from, to string, s *span) {
		if from != "" && to != "" && from != to {
			calls[[2]string{from, to}] = append(calls[[2]string{from, to}], s)
		}
	}
	for s := range spansOf(traces) {
		if to := known.mappedTarget(s); !s.isElsewhere || (s.server() != nil && !s.server().isElsewhere) {
			isService[s.service] = true
			add(s.service, to, s)
		}
		switch queue, p := known.queue(s), cmp.Or(s.producer(), s.parent); {
		case s.isElsewhere:
		case s.role == topology.Receive && slices.ContainsFunc(s.children, (*span).consumes): // each message counts
		case queue != "":
			add(queue, s.service, s)
		case p != nil && p.server() != s:
			isService[p.service] = true
			add(p.service, s.service, s)
		}
	}
	m, names := Map{Nodes: []Node{}, Calls: []Call{}}, maps.Clone(isService)
	for ends, spans := range calls {
		names[ends[0]], names[ends[1]] = true, true
		m.Calls = append(m.Calls, Call{From: ends[0], To: ends[1], Calls: len(spans),
			Failed: int(sum(spans, func(s *span) float64 { return oneIf(s.failed) })),
			Median: time.Duration(median(spans, func(s *span) float64 { return float64(s.duration) }))})
	}
	slices.SortFunc(m.Calls, func(a, b Call) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	for _, name := range slices.Sorted(maps.Keys(names)) {
		m.Nodes = append(m.Nodes, Node{Name: name, Outside: !isService[name]})
	}
	return m
}

// mappedTarget returns the node that a span calls; "" if it makes no call of its own.
func (m *model) mappedTarget(s *span) string {
	switch service, traced := m.callee(s); {
	case !s.isCall() || (s.role != topology.Ordinary && s.role != topology.Send):
		return ""
	case traced:
		return service
	case s.peer.IsQueue && s.role == topology.Send:
		return s.target
	case s.peer.IsQueue || m.consumers[siteOf(s)] != nil: // an acknowledgement, or a queue without a name
		return ""
	case slices.ContainsFunc(s.children, func(c *span) bool { return c.isCall() && c.role == topology.Ordinary }):
		return ""
	}
	return cmp.Or(m.hosts[s.target], s.target)
}

func (m Map) mark(items []Finding) {
	for i := range m.Nodes {
		n := &m.Nodes[i]
		for _, f := range items {
			if n.Name == f.Service || (n.Outside && n.Name == f.Target && f.blamesTarget()) {
				n.Role = Origin
			} else if n.Role == "" && slices.Contains(f.Victims, n.Name) {
				n.Role = Victim
			}
		}
	}
}

// blamesTarget reports whether the target of a finding may be at fault.
func (f *Finding) blamesTarget() bool {
	return (f.Kind == Dependency || f.Kind == Errors) && f.Part == nil
}

// Node returns the node with a name. Its name is "" if there is none.
func (m Map) Node(name string) Node {
	if i, ok := slices.BinarySearchFunc(m.Nodes, name, func(n Node, s string) int { return cmp.Compare(n.Name, s) }); ok {
		return m.Nodes[i]
	}
	return Node{}
}

// below returns a service and all that it calls, directly or not.
func (m Map) below(service string) map[string]bool {
	reached := map[string]bool{service: true}
	for size := 0; size < len(reached); {
		size = len(reached)
		for _, c := range m.Calls {
			if reached[c.From] {
				reached[c.To] = true
			}
		}
	}
	return reached
}

// Around returns up to limit nodes that are nearest to one; of those at the same distance, the ones with a role or
// with the most calls. Without a name, it starts at the busiest node.
func (m Map) Around(name string, limit int) Map {
	if len(m.Nodes) <= limit {
		return m
	}
	const roleWeight = 1e9
	kept := map[string]bool{}
	if m.Node(name).Name != "" {
		kept[name] = true
	}
	for len(kept) < limit {
		next := map[string]float64{}
		for _, c := range m.Calls {
			for _, ends := range [][2]string{{c.From, c.To}, {c.To, c.From}} {
				if len(kept) == 0 || (kept[ends[0]] && !kept[ends[1]]) {
					next[ends[1]] += float64(c.Calls) + roleWeight*oneIf(m.Node(ends[1]).Role != "")
				}
			}
		}
		if len(next) == 0 {
			break
		}
		room := limit - len(kept)
		if len(kept) == 0 {
			room = 1
		}
		for _, neighbour := range byCount(next)[:min(len(next), room)] {
			kept[neighbour] = true
		}
	}
	if len(kept) == 0 { // nothing calls anything
		return Map{m.Nodes[:limit], m.Calls}
	}
	return Map{slices.DeleteFunc(slices.Clone(m.Nodes), func(n Node) bool { return !kept[n.Name] }),
		slices.DeleteFunc(slices.Clone(m.Calls), func(c Call) bool { return !kept[c.From] || !kept[c.To] })}
}

// Branch is a line of [Map.Tree]: a node, and the call that leads to it unless it is a root.
type Branch struct {
	Node
	Call
	// Lines draws the branches before the name, with the characters of tree(1).
	Lines string
	// Repeated is true if an earlier line has the node and what it calls.
	Repeated bool
}

// Tree lists each call once, depth first from the nodes that have no callers.
func (m Map) Tree(ascii bool) (lines []Branch) {
	glyphs := [2][2]string{{"├─ ", "│  "}, {"└─ ", "   "}}
	if ascii {
		glyphs = [2][2]string{{"|- ", "|  "}, {"`- ", "   "}}
	}
	from, called, seen := map[string][]Call{}, map[string]bool{}, map[string]bool{}
	for _, c := range m.Calls {
		from[c.From], called[c.To] = append(from[c.From], c), true
	}
	var visit func(c Call, own, indent string)
	visit = func(c Call, own, indent string) {
		lines = append(lines, Branch{m.Node(c.To), c, own, seen[c.To] && len(from[c.To]) > 0})
		if seen[c.To] {
			return
		}
		seen[c.To] = true
		for i, next := range from[c.To] {
			g := glyphs[int(oneIf(i == len(from[c.To])-1))]
			visit(next, indent+g[0], indent+g[1])
		}
	}
	for _, inCycle := range []bool{false, true} {
		for _, n := range m.Nodes {
			if !seen[n.Name] && called[n.Name] == inCycle {
				visit(Call{To: n.Name}, "", "")
			}
		}
	}
	return lines
}
