package model

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Component is a part of the product that requests pass and that is in no ring, such as the query-frontends. Any one
// of its processes is enough.
type Component struct {
	Name string `json:"name"`
	// Processes are sorted by ID. Those that have failed are listed for as long as gossip, the platform or the
	// configuration of another process knows them.
	Processes    []ComponentProcess `json:"processes"`
	HealthyCount int                `json:"healthy"`
	// Unseen is true if no process is known to serve, but there may be some that ringctl cannot see.
	Unseen  bool    `json:"unseen,omitempty"`
	Verdict Verdict `json:"verdict"`
	Problem string  `json:"problem,omitempty"`

	spec *product.Component
}

// ComponentProcess is a process of a [Component].
type ComponentProcess struct {
	// ID is that of its instances in rings, or else the name of its pod or node, or else its address.
	ID   string `json:"id"`
	Addr string `json:"addr,omitempty"`
	// Health is [HealthUnknown] also if the process was not asked.
	Health   Health `json:"health"`
	Evidence string `json:"evidence,omitempty"`
	Pod      *Pod   `json:"pod,omitempty"`

	trouble Trouble
	// waits is true if it is not ready only because it lacks another component.
	waits bool
}

// Failed reports whether there is evidence against the process, and not only a lack of it.
func (p *ComponentProcess) Failed() bool { return p.trouble != "" }

// candidate is a process that is known to exist, but has not described itself.
type candidate struct {
	ComponentProcess
	// target is the one that the platform or a setting names; "" leaves the name as the only hint.
	target string
	// placed is true if it is or was in a ring, so that its failure is reported there.
	placed bool
}

// runs reports whether the candidate seems to run a component. Nothing that is called safe depends on it, because a
// candidate never counts as serving.
func (c *candidate) runs(described *product.Product, component string) bool {
	if c.target != "" {
		return described.Runs(c.target, component)
	}
	named := func(target string) bool { return strings.Contains("-"+c.ID+"-", "-"+target+"-") }
	for target := range described.Targets {
		if named(target) && described.Runs(target, component) {
			return true
		}
	}
	return named(component)
}

// census lists the processes of a view by what is known about them.
type census struct {
	view      *Snapshot
	described *product.Product
	pods      podIndex
	nodes     map[string]*Node    // by name
	ids       map[*Process]string // of the processes in rings
	// candidates have not described themselves. unread is true if one of them is a gossip node that may run anything.
	candidates []candidate
	unread     bool
}

// fillComponents judges the components of the product that have no ring in this view.
func (s *Snapshot) fillComponents(pods podIndex, failed map[string]Contact) {
	c := census{view: s, described: product.Named(s.Probes().Product()), pods: pods, nodes: map[string]*Node{}}
	if len(c.described.Components) == 0 || s.contents.options.Draft {
		return
	}
	for i := range s.Nodes {
		c.nodes[s.Nodes[i].Name] = &s.Nodes[i]
	}
	c.ids = map[*Process]string{}
	for i := range s.Rings {
		for n := range s.Rings[i].Instances {
			c.ids[s.Rings[i].Instances[n].process] = s.Rings[i].Instances[n].ID
		}
	}
	c.addNodes(failed)
	c.addExpected()
	onlyWrites := c.onlyWrites()
	for i := range c.described.Components {
		spec := &c.described.Components[i]
		if s.hasRingOf(spec.Name) || (spec.Serves == product.Queries && onlyWrites) {
			continue
		}
		if component, exists := c.component(spec); exists {
			s.Components = append(s.Components, component)
		}
	}
}

// listsAll reports whether gossip lists all processes that read rings, and each running one has named its targets.
func (c *census) listsAll() bool {
	return len(c.view.Nodes) > 0 && len(c.view.Probes().Stores) == 0 && !c.unread
}

// onlyWrites reports whether the cluster is set up without queries: it certainly has no querier, and no ring, process
// or setting shows that it had one. A component that is missing there is no failure.
func (c *census) onlyWrites() bool {
	s := c.view
	probes := c.view.Probes()
	if slices.ContainsFunc(s.Rings, func(r Ring) bool { return r.spec().Serves == product.Queries }) {
		return false
	}
	shown := func(spec product.Component) bool {
		named := func(p *Process) bool { return spec.Address != "" && p.Config.Text(spec.Address) != "" }
		runs := func(found candidate) bool { return found.runs(c.described, spec.Name) }
		if spec.Serves != product.Queries {
			return false
		}
		return len(probes.running(spec.Name)) > 0 || slices.ContainsFunc(probes.Processes, named) ||
			slices.ContainsFunc(c.candidates, runs)
	}
	gossips := func(spec product.Component) bool { return spec.Serves == product.Queries && spec.Gossips }
	return c.listsAll() && slices.ContainsFunc(c.described.Components, gossips) &&
		!slices.ContainsFunc(c.described.Components, shown)
}

func (s *Snapshot) hasRingOf(component string) bool {
	return slices.ContainsFunc(s.Rings, func(r Ring) bool { return r.spec().Target() == component })
}

// ProcessID returns the ID of the node's instances, or else its name without the random suffix.
func (n *Node) ProcessID() string {
	if len(n.Instances) > 0 {
		return lastPartOfKey(n.Instances[0])
	}
	return cmp.Or(Printable(n.Instance), TrimNodeSuffix(n.Name))
}

// addNodes adds the gossip nodes that have not described themselves, unless they have left or were replaced.
func (c *census) addNodes(failed map[string]Contact) {
	responded := set{}
	removed := set{}
	for _, p := range c.view.Probes().Processes {
		responded[p.Node] = true
		if n := c.nodes[p.Name]; n != nil && n.Instance != "" {
			responded[Printable(n.Instance)] = true
		} else if c.pods.find(TrimNodeSuffix(p.Name), "") != nil { // other names may be those of shared machines
			responded[TrimNodeSuffix(p.Name)] = true
		}
	}
	for i := range c.view.Rings {
		for _, t := range c.view.Rings[i].Tombstones {
			removed[t.ID] = true
		}
	}
	for i := range c.view.contents.nodes {
		raw := &c.view.contents.nodes[i]
		n := c.nodes[Printable(raw.Name)]
		status := statusOf(raw, failed)
		p := ComponentProcess{ID: n.ProcessID(), Addr: n.Addr, Pod: c.pods.find(n.ProcessID(), n.Addr)}
		hasResponded := responded[n.Addr] || responded[p.ID]
		if n.Guest || status == nodeLeft || hasResponded {
			continue
		}
		p.judge(status)
		found := candidate{ComponentProcess: p, placed: len(n.Instances) > 0 || removed[p.ID]}
		if p.Pod != nil {
			found.target = p.Pod.Component
		}
		c.candidates = append(c.candidates, found)
		c.unread = c.unread || status == nodeAlive
	}
}

// addExpected adds the processes outside of gossip that the platform or a setting names, and that have not responded.
func (c *census) addExpected() {
	probes := c.view.Probes()
	for _, e := range probes.Expected {
		p := ComponentProcess{ID: e.ID(), Addr: e.Addr, Pod: c.pods.find(e.Pod, "")}
		status, known := contactStatus[probes.Failed[e.Addr]]
		if !known {
			status = nodeUnknown
		}
		p.judge(status)
		if p.Pod != nil && p.Pod.Status != "Running" {
			p.Health = Unhealthy
			p.trouble = Down
			p.Evidence = "pod: " + p.Pod.Status
		}
		c.candidates = append(c.candidates, candidate{ComponentProcess: p, target: e.Target})
	}
}

// judge sets the health of a process that has not described itself.
func (p *ComponentProcess) judge(status nodeStatus) {
	switch result := judgeNode(status); {
	case result.serves:
		p.Health = HealthUnknown
		p.Evidence = "readiness unknown"
	case result.unknown:
		p.Health = HealthUnknown
		p.Evidence = result.evidence
		p.trouble = NoResponse
	default:
		p.Health = Unhealthy
		p.Evidence = result.evidence
		p.trouble = Down
	}
}

// responder returns a process that has described itself as a process of a component.
func (c *census) responder(p *Process, spec *product.Component) ComponentProcess {
	out := ComponentProcess{ID: cmp.Or(c.ids[p], TrimNodeSuffix(p.DisplayName())), Addr: cmp.Or(p.Node, p.Host)}
	out.Pod = c.pods.find(out.ID, p.Node)
	out.Health = Healthy
	out.waits = spec.Waits != "" && strings.Contains(p.NotReady, spec.Waits)
	isUnready := p.NotReady != "" && !p.isCatchingUp()
	if isUnready && (out.waits || !p.servesUnready(nil)) {
		out.Health = Unhealthy
		out.Evidence = "not ready: " + p.NotReady
		out.trouble = Unready
	}
	return out
}

// component collects the processes of a component. exists is false if the cluster does without it.
func (c *census) component(spec *product.Component) (out Component, exists bool) {
	probes := c.view.Probes()
	out = Component{Name: spec.Name, Processes: []ComponentProcess{}, spec: spec}
	for _, p := range probes.running(spec.Name) {
		out.Processes = append(out.Processes, c.responder(p, spec))
	}
	for i := range c.candidates {
		if c.candidates[i].runs(c.described, spec.Name) {
			out.Processes = append(out.Processes, c.candidates[i].ComponentProcess)
		}
	}
	complete := spec.Gossips && c.listsAll()
	if len(out.Processes) == 0 {
		if spec.Optional {
			return out, false
		}
		for i := range c.candidates {
			if complete && !c.candidates[i].placed { // the component was there, or else these have no purpose
				out.Processes = append(out.Processes, c.candidates[i].ComponentProcess)
			}
		}
	}
	slices.SortFunc(out.Processes, func(a, b ComponentProcess) int { return cmp.Compare(a.ID, b.ID) })
	out.judge(complete || (!spec.Gossips && len(out.Processes) > 0))
	return out, true
}

// judge sets the verdict. complete is true if the component has no other processes than the listed ones.
func (c *Component) judge(complete bool) {
	var troubled []string
	uncertain := false
	for _, p := range c.Processes {
		switch {
		case p.Health == Healthy:
			c.HealthyCount++
		case p.trouble == "":
			complete = false
		default:
			troubled = append(troubled, p.ID+" ("+p.Evidence+")")
			uncertain = uncertain || p.trouble == NoResponse
		}
	}
	c.Verdict = OK
	c.Unseen = c.HealthyCount == 0 && !complete
	switch {
	case c.HealthyCount == 0 && complete && len(troubled) == 0:
		c.Verdict = Critical
		c.Problem = "no process runs it"
	case c.HealthyCount == 0 && complete && uncertain:
		c.Verdict = Unknown
		c.Problem = "no process is known to serve: " + JoinSome(troubled)
	case c.HealthyCount == 0 && complete:
		c.Verdict = Critical
		c.Problem = "no process serves: " + JoinSome(troubled)
	case len(troubled) > 0:
		c.Verdict = Warning
		c.Problem = "unhealthy: " + JoinSome(troubled)
	}
}

// Has reports whether a process with this ID runs the component.
func (c *Component) Has(id string) bool {
	return slices.ContainsFunc(c.Processes, func(p ComponentProcess) bool { return p.ID == id })
}

// judgeStop returns the reason against stopping processes: none that is known to serve would remain. The instances of
// leases count as stopped.
func (c *Component) judgeStop(ids []string, leases []Lease) (reason Reason, ok bool) {
	reason = Reason{Code: ReasonNoInstance, Ring: c.Name, Text: "no other " + c.Name + " is ready, so " +
		requestNames(c.spec.Serves) + " would fail; start another one first"}
	for _, p := range c.Processes {
		if p.Health != Healthy || slices.Contains(ids, p.ID) {
			continue
		}
		i := slices.IndexFunc(leases, func(l Lease) bool { return slices.Contains(l.Instances, p.ID) })
		if i < 0 {
			return Reason{}, true
		}
		reason.If = IfLeased
		reason.Text = "no " + c.Name + " would remain if " + callerOf(leases[i]) + " stops " + p.ID
	}
	return reason, false
}
