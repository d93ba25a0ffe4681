package model

import "slices"

// Islands groups the nodes that consider each other alive, directly or through others, largest group first. More than
// one group means that the cluster is split. Only nodes with a view are grouped.
func Islands(views []*Snapshot) [][]string {
	alive := map[string]map[string]bool{}
	for _, v := range views {
		alive[v.From] = map[string]bool{}
		for _, n := range v.Nodes {
			if n.State == "alive" || n.State == "suspect" {
				alive[v.From][n.Name] = true
			}
		}
	}
	island := map[string]int{}
	var out [][]string
	for _, v := range views {
		if _, done := island[v.From]; done {
			continue
		}
		n := len(out)
		todo := []string{v.From}
		island[v.From] = n
		var group []string
		for len(todo) > 0 {
			at := todo[0]
			todo = todo[1:]
			group = append(group, at)
			for other := range alive {
				if _, done := island[other]; !done && connected(at, other, alive) {
					island[other] = n
					todo = append(todo, other)
				}
			}
		}
		slices.Sort(group)
		out = append(out, group)
	}
	slices.SortStableFunc(out, func(a, b []string) int { return len(b) - len(a) })
	return out
}

// connected reports whether two nodes know each other. Over HTTP the name of a node may be unknown; it is then
// connected to nodes that know any of the same nodes. Without a list of nodes there is no evidence of a split.
func connected(a, b string, alive map[string]map[string]bool) bool {
	lacksList := len(alive[a]) == 0 || len(alive[b]) == 0
	if alive[a][b] || alive[b][a] || lacksList {
		return true
	}
	if alive[a][a] && alive[b][b] {
		return false
	}
	for name := range alive[a] {
		if alive[b][name] {
			return true
		}
	}
	return false
}
