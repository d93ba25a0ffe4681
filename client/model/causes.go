package model

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Trouble names the reason why a process serves no requests.
type Trouble string

// The troubles, the gravest first.
const (
	// Down means that the process has ended, or that neither ringctl nor the cluster gets a response.
	Down Trouble = "down"
	// NoResponse means that it may be down, but nothing confirms that.
	NoResponse Trouble = "no-response"
	// WrongClock means that it responds, but that its heartbeats do not count because its clock differs.
	WrongClock Trouble = "wrong-clock"
	// CutOff means that it responds to ringctl, but other nodes do not hear from it.
	CutOff Trouble = "cut-off"
	// CannotStore means that it reports that it cannot store spans, as with a full disk.
	CannotStore Trouble = "cannot-store"
	// FailsWrites means that distributors report that their calls to it fail.
	FailsWrites Trouble = "fails-writes"
	// LostSpans means that it has lost acknowledged spans.
	LostSpans Trouble = "lost-spans"
	// Stopping, Starting and Unready are the states of a process that responds, but takes no requests.
	Stopping Trouble = "stopping"
	Starting Trouble = "starting"
	Unready  Trouble = "not-ready"
	// CatchesUp means that it takes requests, but still copies the spans that it has missed.
	CatchesUp Trouble = "catching-up"
	// ReportsErrors means that the requests of its clients fail, and that nothing else explains it.
	ReportsErrors Trouble = "reports-errors"
)

func (t Trouble) rank() int {
	return slices.Index([]Trouble{Down, NoResponse, WrongClock, CutOff, CannotStore, FailsWrites, LostSpans, Stopping,
		Starting, Unready, CatchesUp, ReportsErrors}, t)
}

// spreads reports whether a failure or a restart of a zone or a machine shows as this trouble in its processes.
func (t Trouble) spreads() bool {
	return !slices.Contains([]Trouble{"", CannotStore, LostSpans, WrongClock}, t)
}

// Scope is the kind of thing that has failed.
type Scope string

// The scopes of a cause, the largest first.
const (
	// OfCluster is a split: groups of nodes do not know each other.
	OfCluster Scope = "cluster"
	OfZone    Scope = "zone"
	// OfMachine is a node of Kubernetes.
	OfMachine Scope = "node"
	// OfComponent is a component or a ring of which no process is left.
	OfComponent Scope = "component"
	OfProcess   Scope = "process"
)

// Cause is one thing that has failed. All that is wrong with its processes, in any ring, is a symptom of it.
type Cause struct {
	Scope Scope `json:"scope"`
	// Name is that of the zone, the node, the component or the process.
	Name    string  `json:"name,omitempty"`
	Trouble Trouble `json:"trouble"`
	// Partial is true for a zone in which some processes still serve.
	Partial bool `json:"partial,omitempty"`
	// Processes are the IDs of those that it has taken out, Parts the names of their rings and components.
	Processes []string `json:"processes,omitempty"`
	Parts     []string `json:"parts,omitempty"`
	// Detail is the error that a process reports.
	Detail string `json:"detail,omitempty"`

	noun string // the target of a process, if it has only one
}

// member is one process with its entries in all rings and components.
type member struct {
	id, zone, machine, noun string
	trouble                 Trouble
	parts                   []string
}

// cannotStore reports whether the process of an instance says that it cannot store the spans of a ring.
func (i *Instance) cannotStore(r *Ring) bool {
	p := i.process
	return p != nil && p.Report != nil && p.Report.CannotStore[r.spec().Name] != ""
}

// trouble returns what keeps an instance from serving; "" if it serves, or if the fault is in its entry.
func (i *Instance) trouble(r *Ring) Trouble {
	runs := i.serves || i.process != nil
	switch {
	case i.isMisdated(r):
		return WrongClock
	case i.Health == Future || i.Heartbeat.IsZero():
		return ""
	case i.refuses && i.cannotStore(r):
		return CannotStore
	case i.disputed:
		return CutOff
	case i.refuses:
		return FailsWrites
	case runs && i.State == "LEAVING":
		return Stopping
	case runs && (i.State == "JOINING" || i.State == "PENDING"):
		return Starting
	case i.Health == CatchingUp:
		return CatchesUp
	case i.Readiness == NotReady && !i.serves:
		return Unready
	case runs:
		return ""
	case i.uncertain:
		return NoResponse
	}
	return Down
}

// members merges the instances of all rings and the processes of all components by their ID. It is sorted.
func (s *Snapshot) members() []*member {
	byID := map[string]*member{}
	add := func(id, zone, part, noun string, pod *Pod, t Trouble) {
		m := byID[id]
		if m == nil {
			m = &member{id: id, noun: noun}
			byID[id] = m
		}
		if m.noun != noun {
			m.noun = ""
		}
		if pod != nil {
			m.machine = pod.Node
		}
		if t != "" && (m.trouble == "" || t.rank() < m.trouble.rank()) {
			m.trouble = t
		}
		m.zone = cmp.Or(m.zone, zone)
		m.parts = including(m.parts, part)
	}
	for n := range s.Rings {
		r := &s.Rings[n]
		// If the calls to all instances fail, the fault is more likely with the caller.
		callerFails := len(r.Instances) > 1 && !slices.ContainsFunc(r.Instances, func(i Instance) bool {
			return i.trouble(r) != FailsWrites
		})
		for k := 0; k < len(r.Instances) && !r.Unused; k++ {
			i := &r.Instances[k]
			t := i.trouble(r)
			if callerFails {
				t = ""
			}
			add(i.ID, i.Zone, r.Name, r.spec().Target(), i.Pod, t)
		}
	}
	for _, c := range s.Components {
		for _, p := range c.Processes {
			if p.waits {
				p.trouble = "" // a symptom of the component that it waits for
			}
			add(p.ID, "", c.Name, c.Name, p.Pod, p.trouble)
		}
	}
	return slices.SortedFunc(maps.Values(byID), func(a, b *member) int { return cmp.Compare(a.id, b.id) })
}

// causes returns what has failed in a view, the largest first. Each process belongs to one cause at most.
func (s *Snapshot) causes() []Cause {
	all := s.members()
	troubled := slices.DeleteFunc(slices.Clone(all), func(m *member) bool { return m.trouble == "" })
	causes := sharedCauses(all, troubled)
	shared := set{}
	for _, c := range causes {
		shared = shared.with(c.Processes...)
	}
	for _, m := range troubled {
		if !shared[m.id] {
			causes = append(causes, Cause{Scope: OfProcess, Name: m.id, Trouble: m.trouble,
				Processes: []string{m.id}, Parts: m.parts, noun: m.noun})
		}
	}
	causes = absorbUnplaced(append(s.blameOwnClock(causes), s.missingParts()...), all)
	for _, p := range s.Probes().Processes {
		if p.Report != nil && p.Report.LostSpans != "" {
			causes = append(causes, Cause{Scope: OfProcess, Name: p.DisplayName(), Trouble: LostSpans})
		}
	}
	order := []Scope{OfZone, OfMachine, OfComponent, OfProcess}
	slices.SortStableFunc(causes, func(a, b Cause) int {
		return cmp.Or(slices.Index(order, a.Scope)-slices.Index(order, b.Scope), a.Trouble.rank()-b.Trouble.rank())
	})
	return causes
}

// fewestInZone is the number of failed processes from which a zone is taken for their cause, although others serve.
const fewestInZone = 3

// sharedCauses returns the zones and machines whose processes have failed together. A zone that has failed on only one
// machine is reported as that machine, because the operator has to repair it there.
func sharedCauses(all, troubled []*member) (out []Cause) {
	zoneOf := func(m *member) string { return m.zone }
	machineOf := func(m *member) string { return m.machine }
	taken := set{}
	// failedIn returns the failed processes of a place. whole is true if it has no others, and is not the only place.
	failedIn := func(placeOf func(*member) string, place string) (failed []*member, whole bool) {
		others := false
		serving := false
		for _, m := range all {
			switch {
			case placeOf(m) != place:
				others = others || placeOf(m) != ""
			case !m.trouble.spreads():
				serving = true
			case !taken[m.id]:
				failed = append(failed, m)
			}
		}
		if !others {
			return nil, false
		}
		return failed, !serving
	}
	take := func(c Cause, failed []*member) {
		c.Trouble = slices.MinFunc(failed, func(a, b *member) int { return a.trouble.rank() - b.trouble.rank() }).trouble
		for _, m := range failed {
			taken[m.id] = true
			c.add([]string{m.id}, m.parts)
		}
		out = append(out, c)
	}
	machineFailed := func(machine string) bool {
		failed, whole := failedIn(machineOf, machine)
		return machine != "" && whole && len(failed) > 1
	}
	for _, zone := range placesOf(troubled, zoneOf) {
		failed, whole := failedIn(zoneOf, zone)
		machines := placesOf(failed, machineOf)
		hasZoneFailed := len(failed) >= fewestInZone || (whole && len(failed) > 1)
		isOneMachine := len(machines) == 1 && machineFailed(machines[0])
		if hasZoneFailed && !isOneMachine {
			take(Cause{Scope: OfZone, Name: zone, Partial: !whole}, failed)
		}
	}
	for _, machine := range placesOf(troubled, machineOf) {
		if machineFailed(machine) {
			failed, _ := failedIn(machineOf, machine)
			take(Cause{Scope: OfMachine, Name: machine}, failed)
		}
	}
	return out
}

// placesOf returns the known places of processes, sorted.
func placesOf(members []*member, placeOf func(*member) string) []string {
	places := set{}
	for _, m := range members {
		places[placeOf(m)] = true
	}
	delete(places, "")
	return slices.Sorted(maps.Keys(places))
}

func (c *Cause) add(processes, parts []string) {
	c.Processes = append(c.Processes, processes...)
	for _, part := range parts {
		c.Parts = including(c.Parts, part)
	}
}

// missingParts returns the rings and components of which no process is known any more.
func (s *Snapshot) missingParts() (out []Cause) {
	for i := range s.Rings {
		if r := &s.Rings[i]; len(r.Instances) == 0 && !r.Unused && !r.Deleted {
			out = append(out, Cause{Scope: OfComponent, Name: r.spec().Target(), Trouble: Down, Parts: []string{r.Name}})
		}
	}
	for _, c := range s.Components {
		if len(c.Processes) == 0 && c.Verdict != OK {
			out = append(out, Cause{Scope: OfComponent, Name: c.Name, Trouble: Down, Parts: []string{c.Name}})
		}
	}
	return out
}

// absorbUnplaced counts what is down in an unknown zone among the symptoms of a zone that is down. Nothing records the
// zone of a process without a ring, nor that of one that its ring has forgotten, and a second failure at the same time
// is less likely. If it was one, it remains when the zone has returned.
func absorbUnplaced(causes []Cause, all []*member) []Cause {
	zone := slices.IndexFunc(causes, func(c Cause) bool {
		isWholeZone := c.Scope == OfZone && !c.Partial
		return isWholeZone && (c.Trouble == Down || c.Trouble == NoResponse)
	})
	if zone < 0 {
		return causes
	}
	out := slices.Clone(causes[:zone+1])
	for _, c := range causes[zone+1:] {
		placed := slices.ContainsFunc(all, func(m *member) bool { return m.id == c.Name && m.zone != "" })
		isDownAnywhere := c.Scope == OfProcess && !placed && c.Trouble.rank() <= NoResponse.rank()
		if c.Scope == OfComponent || isDownAnywhere {
			out[zone].add(c.Processes, c.Parts)
		} else {
			out = append(out, c)
		}
	}
	return out
}

// reportedErrors returns the processes that report failed requests of some kinds.
func (s *Snapshot) reportedErrors(requests product.Requests) (out []Cause) {
	for _, p := range s.Probes().Processes {
		if failing := p.failingRequests(requests); len(failing) > 0 {
			out = append(out, Cause{Scope: OfProcess, Name: TrimNodeSuffix(p.DisplayName()), Trouble: ReportsErrors,
				Detail: Printable(failing[0].Error)})
		}
	}
	return out
}
