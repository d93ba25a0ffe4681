package processes

import "time"

// lateNode bounds the time for which gossip still lists a killed process after its successor has started.
const lateNode = 2 * time.Minute

// Lives notices the restarts of one process that were too quick for any snapshot to see it away. The zero value is
// ready.
//
// Each start gives the process a gossip node with a new name. But the new name may appear long after the process is up
// again, and must not count as a second restart then. So an absence that was seen explains one new name.
type Lives struct {
	node  string
	wasUp bool
	// awaitsNode is true if the name has not changed since the last absence began, which lasted until lastAway.
	awaitsNode bool
	lastAway   time.Time
}

// Add takes the state of the process in the next snapshot, and reports whether it has restarted unseen. node is "" if
// its name is unknown.
func (l *Lives) Add(node string, isUp bool, at time.Time) (hasRestarted bool) {
	staysUp := l.wasUp && isUp
	if !staysUp {
		l.awaitsNode = l.awaitsNode || l.wasUp
		l.lastAway = at
	}
	l.wasUp = isUp
	if node == "" || node == l.node {
		return false
	}
	isExplained := l.node == "" || (l.awaitsNode && at.Sub(l.lastAway) < lateNode)
	l.node = node
	l.awaitsNode = false
	return staysUp && !isExplained
}
