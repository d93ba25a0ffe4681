package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
)

// One failure breaks many rules: a process is in several rings, and each ring loses instances, quorums and partitions.
// This file ties these findings to the causes of the headline, so that an operator reads one finding for each.

// awaitRecovery is the command that follows an action outside of ringctl.
const awaitRecovery = "ringctl wait --for=healthy --max 15m"

// processRules report the state of one process. The first that applies stands for it.
var processRules = []string{"wrong-clock", "stuck-leaving", "unhealthy-member", "unknown-health", "component-down",
	"spans-lost", "stuck-joining", "gossip-not-alive", "unreached-member"}

// outageRules report what a ring or the cluster lacks while processes have failed.
var outageRules = []string{"write-quorum-lost", "read-quorum-lost", "elected-failed", "all-unhealthy", "empty-ring",
	"partition-unowned", "partition-quorum-lost", "partition-inactive-ownerless", "component-down"}

// trafficRules report the failures of real requests.
var trafficRules = []string{"writes-failing", "queries-failing"}

// causeRules returns the rules about failures that no single ring shows.
func causeRules() []Rule {
	return []Rule{
		{ID: "zone-down", Severity: model.Warning, Title: "A zone is down", views: placeDown(model.OfZone)},
		{ID: "node-down", Severity: model.Warning, Title: "All processes on a Kubernetes node have failed",
			views: placeDown(model.OfMachine)},
		{ID: "component-down", Severity: model.Critical, Title: "A component without a ring has lost processes",
			view: componentDown},
		{ID: "queries-failing", Severity: model.Critical, Title: "Query-frontends report that queries fail",
			view: ofCluster(model.ReasonQueriesFail)},
		{ID: "index-stale", Severity: model.Critical, Title: "Tempo's queries miss new blocks", view: indexStale},
		{ID: "no-compactor", Severity: model.Warning, Title: "Tempo runs without a compactor", view: noCompactor},
		{ID: "view-lags", Severity: model.Warning, Title: "A node gets heartbeats late", views: viewLags},
	}
}

// sharedCause returns the finding about a zone or a node, with a line of evidence for each of its instances.
func (p *diagnosis) sharedCause(c *model.Cause) Finding {
	f := Finding{Subject: subjectOf(c), Cause: c.String(), Fix: awaitRecovery}
	for i := range p.shown.Rings {
		r := &p.shown.Rings[i]
		for _, id := range c.Processes {
			if in, ok := r.Instance(id); ok && !r.Unused {
				f.Evidence = append(f.Evidence, r.Name+"/"+id+": "+in.State+", "+in.Evidence)
			}
		}
	}
	return f
}

// placeDown returns the rule that reports the zones or the nodes that have failed, unless they only restart.
func placeDown(scope model.Scope) func(*diagnosis, Rule) {
	return func(p *diagnosis, r Rule) {
		for i := range p.causes {
			if c := &p.causes[i]; c.Scope == scope && p.restarting[subjectOf(c)] == nil {
				p.add(r, nil, p.sharedCause(c))
			}
		}
	}
}

// subjectOf returns the subject of the finding about a zone or a node.
func subjectOf(c *model.Cause) string { return string(c.Scope) + " " + c.Name }

func componentDown(p *diagnosis, r Rule, v *model.Snapshot) {
	for _, c := range v.Components {
		f := Finding{Ring: c.Name, Severity: c.Verdict, Cause: c.Problem, Fix: awaitRecovery}
		if c.Verdict != model.OK && len(c.Processes) == 0 {
			p.add(r, v, f)
		}
		for _, process := range c.Processes {
			if process.Failed() {
				f.Subject, f.Cause = process.ID, process.Evidence
				f.Evidence = []string{fmt.Sprintf("%d of %d ready", c.HealthyCount, len(c.Processes))}
				p.add(r, v, f)
			}
		}
	}
}

// ofCluster returns the rule that reports a problem that belongs to no ring.
func ofCluster(code model.ReasonCode) func(*diagnosis, Rule, *model.Snapshot) {
	return func(p *diagnosis, r Rule, v *model.Snapshot) {
		if reason, ok := reasonOf(v.Reasons, code); ok {
			p.add(r, v, Finding{Cause: reason.Text})
		}
	}
}

func viewLags(p *diagnosis, r Rule) {
	var f Finding
	var nodes []string
	for _, v := range p.views {
		if ids := v.LagsBehind(p.shown); len(ids) > 0 {
			nodes = append(nodes, v.From)
			f.Evidence = append(f.Evidence, v.From+" shows as failed: "+model.JoinSome(ids))
		}
	}
	if len(nodes) > 0 {
		f.Cause, f.Fix = "heartbeats arrive late at "+model.JoinSome(nodes), model.Command("views", []string{nodes[0],
			p.shown.From})
		p.add(r, nil, f)
	}
}

// group ties the findings to the causes. Warnings that only repeat the state of a process are dropped; findings about
// what fails stay, because programs look for them, and name their cause.
func (p *diagnosis) group() {
	heads := make([]*viewFinding, len(p.causes))
	for i := range p.causes {
		heads[i] = p.headOf(&p.causes[i])
	}
	repeated := map[*viewFinding]bool{}
	for i, head := range heads {
		if head == nil {
			continue
		}
		c := &p.causes[i]
		head.advise(c)
		subjects := p.subjectsOf(c)
		for _, f := range p.found {
			ofProcess := slices.Contains(processRules, f.Rule) && slices.Contains(subjects, f.Subject)
			switch {
			case slices.Contains(heads, f):
			case ofProcess && f.Severity == model.Warning && f.Rule != "component-down" && !p.options.Ungrouped:
				repeated[f] = true
				if c.Scope == model.OfProcess && f.Ring != "" {
					head.Evidence = append(head.Evidence, "also in the ring "+f.Ring)
				}
			case (ofProcess || p.follows(f, c)) && !slices.Contains(f.SymptomOf, head.Name()):
				f.SymptomOf = append(f.SymptomOf, head.Name())
			}
		}
	}
	p.found = slices.DeleteFunc(p.found, func(f *viewFinding) bool { return repeated[f] })
}

// headOf returns the finding that stands for a cause; nil if no rule has reported it.
func (p *diagnosis) headOf(c *model.Cause) *viewFinding {
	if c.Trouble == model.ReportsErrors {
		return nil // the finding about the requests is all there is
	}
	rules, matches := []string{"zone-restart", "zone-down", "node-down"}, func(f *viewFinding) bool {
		return f.Subject == subjectOf(c)
	}
	switch c.Scope {
	case model.OfZone, model.OfMachine:
	case model.OfCluster:
		rules, matches = []string{"islands"}, func(*viewFinding) bool { return true }
	case model.OfComponent:
		rules, matches = outageRules, func(f *viewFinding) bool { return slices.Contains(c.Parts, f.Ring) }
	case model.OfProcess:
		rules, matches = append([]string{"zone-restart"}, processRules...), func(f *viewFinding) bool {
			return f.Subject == c.Name || slices.Contains(p.restarting[f.Subject], c.Name)
		}
	}
	if c.Trouble == model.WrongClock && c.Name == model.ThisMachine {
		rules, matches = []string{"clock-skew"}, func(*viewFinding) bool { return true }
	} else if c.Trouble == model.WrongClock {
		rules = []string{"wrong-clock"}
	}
	var head *viewFinding
	for _, rule := range rules {
		for _, f := range p.found {
			r, inRing := p.shown.Ring(f.Ring)
			if f.Rule == rule && matches(f) && (head == nil || (inRing && !r.Stateless)) { // one with data matters most
				head = f
			}
		}
		if head != nil {
			break
		}
	}
	return head
}

// subjectsOf returns the names under which findings are about the processes of a cause. In a split, that is every
// process: each side misses the other.
func (p *diagnosis) subjectsOf(c *model.Cause) []string {
	names := slices.Clone(c.Processes)
	for _, v := range p.views {
		for i := range v.Nodes {
			n := &v.Nodes[i]
			if id := n.ProcessID(); c.Scope == model.OfCluster || slices.Contains(c.Processes, id) {
				names = append(names, id, n.Name, n.Addr)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// follows reports whether a finding about what fails is a consequence of a cause.
func (p *diagnosis) follows(f *viewFinding, c *model.Cause) bool {
	if slices.Contains(trafficRules, f.Rule) {
		return !slices.ContainsFunc(p.causes, func(c model.Cause) bool { return c.Trouble == model.ReportsErrors })
	}
	if c.Trouble == model.WrongClock && (f.Rule == "views-differ" || f.Rule == "view-lags") {
		return true // a node with a wrong clock takes the heartbeats of the others for old or for future ones
	}
	if c.Scope == model.OfCluster {
		return f.Rule == "views-differ" || slices.Contains(outageRules, f.Rule)
	}
	if r, ok := p.shown.Ring(f.Ring); ok && f.Severity == model.Unknown && r.HealthyCount == len(r.Instances) {
		// Only its settings are unknown, and queriers are the processes that show them.
		return slices.Contains(outageRules, f.Rule) && slices.Contains(c.Parts, "querier")
	}
	part := f.Ring
	if partitions, ok := p.shown.PartitionRing(part); ok {
		if owners, ok := p.shown.Ring(partitions.InstanceRing); ok {
			part = owners.Name
		}
	}
	// A process of a component that no cause names is not ready because it waits for another component.
	waits := f.Rule == "component-down" && f.Subject != "" &&
		!slices.ContainsFunc(p.causes, func(c model.Cause) bool { return slices.Contains(c.Processes, f.Subject) })
	return waits || (slices.Contains(outageRules, f.Rule) && slices.Contains(c.Parts, part) &&
		(f.Rule != "component-down" || f.Subject == ""))
}

// advise sets the next action for a cause.
func (f *viewFinding) advise(c *model.Cause) {
	who := model.JoinSome(c.Processes)
	forgets := f.changesRing()
	switch {
	case c.Scope == model.OfCluster, c.Scope == model.OfMachine, c.Trouble == model.LostSpans,
		c.Trouble == model.WrongClock, f.Action != "":
		return // the cure of the rule says it
	case c.Scope == model.OfComponent:
		f.Action = "Start a process with the target " + c.Name + "."
	case c.Trouble == model.Down && f.Rule == "zone-down":
		f.Action = "Start " + who + " again. If the zone is lost for good, start its replacement, then forget its instances."
	case c.Trouble == model.Down && forgets:
		f.Action = "Start " + who + " again. If it is gone for good, forget it."
	default:
		f.Action = strings.ReplaceAll(actions[c.Trouble], "WHO", who)
	}
	if !forgets {
		f.Fix = awaitRecovery
	}
}

// actions has the next action for each trouble. WHO stands for the processes.
var actions = map[model.Trouble]string{
	model.Down: "Start WHO again, unless your platform restarts it. If a process hangs, kill it first.",
	model.NoResponse: "Check that the network lets this machine reach WHO. If the network works, " +
		"restart the processes that hang.",
	model.CutOff:      "Restore the network between WHO and the other nodes.",
	model.CannotStore: "Free space on the disk of WHO, or enlarge it. No restart is needed.",
	model.FailsWrites: "Read the log of WHO. The usual causes are a full disk, a wrong certificate and a firewall.",
	model.Stopping:    "Wait for WHO to restart, and stop nothing else until then.",
	model.Starting:    "Wait for WHO, and stop nothing else until then. If it takes minutes, read the log.",
	model.CatchesUp:   "Wait for WHO, and stop nothing else until then. ringctl replicas shows the time that is left.",
	model.Unready:     "Wait for WHO, and stop nothing else until then. If it takes minutes, read the log.",
}

// changesRing reports whether the fix is a change. The doctor proposes each as a dry run.
func (f *Finding) changesRing() bool { return strings.Contains(f.Fix, " --dry-run") }

// Name identifies the finding among those of one diagnosis.
func (f *Finding) Name() string {
	return strings.Join(strings.Fields(f.Rule+" "+f.Ring+" "+f.Subject), " ")
}

// Fold returns one finding for each cause, for people to read. Each symptom becomes evidence of its causes, which take
// its severity if that is worse, and its fix if only that repairs a ring.
func Fold(found []Finding) []Finding {
	var out []Finding
	for _, f := range found {
		if len(f.SymptomOf) > 0 {
			continue
		}
		var symptoms []string
		for _, symptom := range found {
			if slices.Contains(symptom.SymptomOf, f.Name()) {
				if symptom.changesRing() && !f.changesRing() {
					f.Action, f.Fix = symptom.Action, symptom.Fix
				}
				f.Severity = f.Severity.Worse(symptom.Severity)
				symptoms = append(symptoms, symptom.Name()+": "+symptom.Cause)
			}
		}
		f.Evidence = slices.Concat(symptoms, f.Evidence)
		out = append(out, f)
	}
	slices.SortStableFunc(out, byUrgency)
	return out
}
