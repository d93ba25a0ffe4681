package model

import (
	"cmp"
	"slices"
	"time"
)

// ProcessState is the one state of a process: [ProcessUp], [ProcessStopped], [ProcessLeft], or a [Trouble].
type ProcessState string

const (
	// ProcessUp means that nothing is wrong with the process in any ring.
	ProcessUp ProcessState = "up"
	// ProcessStopped means that it has shut down in order, and has kept an entry in a ring.
	ProcessStopped ProcessState = "stopped"
	// ProcessLeft means that only tombstones remain of it, in rings or in gossip. These last some minutes.
	ProcessLeft ProcessState = "left"
)

// ProcessSummary is one process with all its entries in the rings that are in use.
type ProcessSummary struct {
	ID   string `json:"id"`
	Zone string `json:"zone,omitempty"`
	// Roles are its targets. For a process that has not responded, they are the names of its rings.
	Roles []string     `json:"roles"`
	State ProcessState `json:"state"`
	// Since is the last sign of life of a process that is down, stopped or has left.
	Since time.Time `json:"since,omitzero"`
	// Ring is the name of its most important ring, and Ownership its effective ownership there, in percent.
	Ring      string  `json:"ring,omitempty"`
	Ownership float64 `json:"ownershipPercent,omitempty"`
	// Node is the name of its running gossip node, which changes with each restart.
	Node string `json:"node,omitempty"`
	// Process is nil unless it has responded.
	Process *Process `json:"-"`
}

// Processes lists the processes of the cluster by their IDs. Rings, gossip and the responses of processes each know
// some of them. For example, a query-frontend is in no ring, and a dead ingester is only in its ring.
func (s *Snapshot) Processes() []ProcessSummary {
	list := processList{byID: map[string]*ProcessSummary{}, placed: map[*Process]bool{},
		runningNodes: map[string]int{}}
	for _, m := range s.members() {
		p := list.get(m.id)
		p.Zone = m.zone
		p.Roles = m.parts
		p.State = cmp.Or(ProcessState(m.trouble), ProcessUp)
	}
	for _, r := range s.ringsByImportance() {
		list.addEntries(r)
	}
	for _, process := range s.Probes().Processes {
		list.addResponse(process)
	}
	for i := range s.Nodes {
		if n := &s.Nodes[i]; !s.hasFailed(n) {
			list.addNode(n)
		}
	}
	for _, r := range s.ringsByImportance() {
		list.addTombstones(r)
	}
	for i := range s.Nodes {
		if n := &s.Nodes[i]; s.hasFailed(n) || !n.Running() {
			list.addEndedNode(n)
		}
	}
	return list.sorted()
}

// hasFailed reports whether a node that gossip still lists as running is known to have ended or to hang.
func (s *Snapshot) hasFailed(n *Node) bool {
	contact := s.Probes().Failed[n.Addr]
	if contact == 0 && s.contents != nil {
		contact = s.contents.options.Failed[n.Addr]
	}
	return n.Running() && (contact == Refused || contact == Unresponsive)
}

// ringsByImportance returns the rings that are in use, those that store data first.
func (s *Snapshot) ringsByImportance() []*Ring {
	var storing, others []*Ring
	for i := range s.Rings {
		switch r := &s.Rings[i]; {
		case r.Unused:
		case r.spec().TakesWrites:
			storing = append(storing, r)
		default:
			others = append(others, r)
		}
	}
	return append(storing, others...)
}

// processList merges what the sources of a snapshot know about each process.
type processList struct {
	byID         map[string]*ProcessSummary
	placed       map[*Process]bool // the responses that belong to a ring entry
	runningNodes map[string]int    // by process
}

// get returns the process with an ID, and adds it as one that is up if it is new.
func (l *processList) get(id string) *ProcessSummary {
	if l.byID[id] == nil {
		l.byID[id] = &ProcessSummary{ID: id, Roles: []string{}, State: ProcessUp}
	}
	return l.byID[id]
}

func (l *processList) addEntries(r *Ring) {
	for n := range r.Instances {
		i := &r.Instances[n]
		p := l.get(i.ID)
		if p.Ring == "" {
			p.Ring = r.Name
			if r.spec().TakesWrites {
				p.Ownership = i.EffectiveOwnership
			}
		}
		if i.process != nil {
			l.placed[i.process] = true
			p.setProcess(i.process)
		}
		if p.State == ProcessState(Down) && i.State == "LEAVING" {
			p.State = ProcessStopped
		}
		if p.hasEnded() && i.Heartbeat.After(p.Since) {
			p.Since = i.Heartbeat
		}
	}
}

func (p *ProcessSummary) hasEnded() bool {
	return p.State == ProcessState(Down) || p.State == ProcessStopped
}

func (p *ProcessSummary) setProcess(process *Process) {
	p.Process = process
	if len(process.Roles) == 0 {
		return
	}
	p.Roles = nil
	for _, role := range process.Roles {
		p.Roles = append(p.Roles, Printable(role))
	}
}

func (l *processList) addResponse(process *Process) {
	if l.placed[process] {
		return
	}
	id := TrimNodeSuffix(process.DisplayName())
	_, isJudged := l.byID[id]
	p := l.get(id)
	p.setProcess(process)
	if !isJudged && process.NotReady != "" {
		p.State = ProcessState(Unready)
	}
}

func (l *processList) addNode(n *Node) {
	id := cmp.Or(Printable(n.Instance), TrimNodeSuffix(n.Name))
	p, isKnown := l.byID[id]
	switch {
	case n.Guest:
	case !isKnown && len(n.Instances) > 0: // its rings know it by another name
	case n.Running():
		l.setNode(l.get(id), n.Name)
	case isKnown && n.State == "left" && p.State == ProcessState(Down):
		p.State = ProcessStopped
	}
}

// setNode gives a process the name of its running node. After a crash, gossip lists the old node beside the new one for
// a while. Only the response of the process tells them apart, so without one the name stays unknown.
func (l *processList) setNode(p *ProcessSummary, name string) {
	l.runningNodes[p.ID]++
	switch {
	case l.runningNodes[p.ID] == 1, p.Process != nil && p.Process.Name == name:
		p.Node = name
	case p.Process == nil || p.Process.Name != p.Node:
		p.Node = ""
	}
}

// addEndedNode adds a process of which only gossip knows, such as a query-frontend that was killed or has shut down.
func (l *processList) addEndedNode(n *Node) {
	id := n.ProcessID()
	if n.Guest || len(n.Instances) > 0 || l.byID[id] != nil {
		return
	}
	p := l.get(id)
	p.State = ProcessState(Down)
	if n.State == "left" {
		p.State = ProcessLeft
	}
}

func (l *processList) addTombstones(r *Ring) {
	for _, t := range r.Tombstones {
		if l.byID[t.ID] == nil {
			l.byID[t.ID] = &ProcessSummary{ID: t.ID, Zone: t.Zone, Roles: []string{r.Name}, State: ProcessLeft,
				Since: t.At, Ring: r.Name}
		}
	}
}

func (l *processList) sorted() []ProcessSummary {
	all := make([]ProcessSummary, 0, len(l.byID))
	for _, p := range l.byID {
		all = append(all, *p)
	}
	slices.SortFunc(all, func(a, b ProcessSummary) int { return cmp.Compare(a.ID, b.ID) })
	return all
}
