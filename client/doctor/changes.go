package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// changeRules returns the rules that follow changes of a running tempod cluster.
func changeRules() []Rule {
	return []Rule{
		{ID: "store-change", Severity: model.Warning, Title: "Rings are moving to another store", views: storeChange},
		{ID: "tls-change", Severity: model.Warning, Title: "Nodes are changing to TLS", views: tlsChange},
		{ID: "label-change", Severity: model.Warning, Title: "The cluster label is changing", views: labelChange},
		{ID: "zone-change", Severity: model.Warning, Title: "Zone awareness is changing, or zones are excluded",
			views: zoneChange},
		{ID: "factor-change", Severity: model.Warning, Title: "The replication factor is changing",
			views: factorChange},
		{ID: "overrides-differ", Severity: model.Warning, Title: "Processes place the spans of tenants differently",
			views: overridesDiffer},
	}
}

// change describes a setting that changes in three rolling restarts: support the new value, use it, drop the old one.
type change struct {
	// goal is the usual new value; "" if there is none.
	goal string
	// describe names the phase of a node; use and drop name the steps.
	describe func(ringapi.Phase) string
	use      func(old, next string) string
	drop     func(used, old string) string
}

func tlsChange(p *diagnosis, r Rule) {
	p.addChange(r, change{goal: ringapi.Encrypted,
		describe: func(ph ringapi.Phase) string {
			modes := map[string][2]string{ringapi.Plain: {"no TLS", "tls.mode accept"}, ringapi.Encrypted: {"tls.mode require", "tls.mode dial"}}
			return modes[ph.Uses][min(len(ph.Also), 1)]
		},
		use: func(_, _ string) string { return "set tls.mode: dial" },
		drop: func(_, _ string) string {
			return "move ringctl, senders and other clients to TLS where it applies, then remove tls.mode"
		},
	}, func(all *ringapi.Phases) *ringapi.Phase { return &all.TLS })
}

func labelChange(p *diagnosis, r Rule) {
	p.addChange(r, change{
		describe: func(ph ringapi.Phase) string {
			switch text := fmt.Sprintf("sends %q", ph.Uses); {
			case ph.Any:
				return text + ", accepts every label"
			case len(ph.Also) > 0:
				return fmt.Sprintf("%s, also accepts %q", text, ph.Also)
			default:
				return text
			}
		},
		use: func(old, next string) string {
			return fmt.Sprintf("set cluster_label to %s and accept %q", quoteOr(next, "the new label"), old)
		},
		drop: func(used, _ string) string {
			return fmt.Sprintf(
				"if %q is the new label, remove cluster_labels_accepted", used)
		},
	}, func(all *ringapi.Phases) *ringapi.Phase { return all.Label })
}

// anyValue stands for the values of a phase that supports all.
const anyValue = "\x00"

func quoteOr(value, other string) string {
	if value == anyValue {
		return other
	}
	return fmt.Sprintf("%q", value)
}

func storeChange(p *diagnosis, r Rule) {
	c := change{goal: "memberlist",
		describe: func(ph ringapi.Phase) string {
			if len(ph.Also) == 0 {
				return "store " + ph.Uses
			}
			return fmt.Sprintf("reads %s, mirrors to %s", ph.Uses, ph.Also[0])
		},
		use: func(old, next string) string {
			return fmt.Sprintf("set multi.primary: %s and multi.secondary: %s", next, old)
		},
		drop: func(used, _ string) string { return "set store: " + used },
	}
	// All rings usually move together, so a node counts with the rings that it has in the same phase.
	byPhase := map[string]map[string]bool{}
	rings := map[string]bool{}
	for _, process := range p.processes() {
		if all := phasesOf(process); all != nil {
			for name, ph := range all.Stores {
				if byPhase[name] == nil {
					byPhase[name] = map[string]bool{}
				}
				byPhase[name][c.describe(ph)] = true
				rings[name] = rings[name] || len(ph.Also) > 0 || len(byPhase[name]) > 1
			}
		}
	}
	maps.DeleteFunc(rings, func(_ string, moving bool) bool { return !moving })
	var nodes []nodePhase
	for _, process := range p.processes() {
		for _, name := range slices.Sorted(maps.Keys(rings)) {
			if all := phasesOf(process); all != nil && all.Stores[name].Uses != "" {
				ph := all.Stores[name]
				if ph.Problem != "" {
					ph.Problem = "ring " + name + ": " + ph.Problem
				}
				nodes = append(nodes, nodePhase{process.DisplayName(), ph})
			}
		}
	}
	p.judgeChange(r, c, nodes)
}

// nodePhase is the phase of one process.
type nodePhase struct {
	name string
	ringapi.Phase
}

func (n *nodePhase) supports(value string) bool {
	return n.Uses == value || n.Any || slices.Contains(n.Also, value)
}

func (p *diagnosis) processes() []*model.Process {
	if len(p.views) == 0 {
		return nil
	}
	return p.views[0].Probes().Processes
}

func phasesOf(process *model.Process) *ringapi.Phases {
	if process.Report == nil {
		return nil
	}
	return process.Report.Phases
}

func (p *diagnosis) addChange(r Rule, c change, of func(*ringapi.Phases) *ringapi.Phase) {
	var nodes []nodePhase
	for _, process := range p.processes() {
		if all := phasesOf(process); all != nil && of(all) != nil {
			nodes = append(nodes, nodePhase{process.DisplayName(), *of(all)})
		}
	}
	p.judgeChange(r, c, nodes)
}

// judgeChange adds a finding unless all nodes use one value and support no other.
func (p *diagnosis) judgeChange(r Rule, c change, nodes []nodePhase) {
	used, also, byPhase := map[string]bool{}, map[string]bool{}, map[string][]string{}
	var problems []string
	for _, n := range nodes {
		used[n.Uses] = true
		for _, value := range n.Also {
			also[value] = true
		}
		if n.Any {
			also[anyValue] = true
		}
		phase := model.Printable(c.describe(n.Phase))
		byPhase[phase] = append(byPhase[phase], n.name)
		if n.Problem != "" && n.Uses != c.goal { // afterwards the other value is only dropped
			problems = append(problems, n.name+": "+model.Printable(n.Problem))
		}
	}
	if len(used) <= 1 && len(also) == 0 {
		return
	}
	f := Finding{Evidence: listPhases(byPhase)}
	if len(p.views[0].Probes().Stores) > 0 {
		f.Evidence = append(f.Evidence, "not listed: processes that are neither in a ring nor in gossip; check your query-frontends")
	}
	apart := slices.ContainsFunc(nodes, func(n nodePhase) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(used)), func(value string) bool { return !n.supports(value) })
	})
	switch obstacle := cmp.Or(append(problems, p.obstacle())...); {
	case apart:
		f.Severity, f.Cause = model.Critical,
			"a step was skipped, so some nodes cannot work together: return the nodes that are ahead to the previous step"
	case len(byPhase) > 1:
		f.Cause = "the next step is not safe: finish the current step on all nodes"
	case obstacle != "":
		f.Cause = "the next step is not safe: " + obstacle
	default:
		f.Cause = "the next step is safe: " + model.Printable(c.next(nodes[0].Uses, slices.Sorted(maps.Keys(also))[0]))
	}
	p.add(r, nil, f)
}

// next names the step after the one that all nodes have made.
func (c *change) next(used, other string) string {
	switch c.goal {
	case "": // the empty label is a value
	case used:
		return c.drop(used, other)
	case other:
		return c.use(used, other)
	}
	return c.use(used, other) + "; or " + c.drop(used, other)
}

// listPhases returns one line for each phase, with its nodes.
func listPhases(byPhase map[string][]string) (lines []string) {
	for _, phase := range slices.Sorted(maps.Keys(byPhase)) {
		lines = append(lines, phase+": "+strings.Join(slices.Compact(slices.Sorted(slices.Values(byPhase[phase]))), ", "))
	}
	return lines
}

// obstacle returns a reason against any next step: a node whose phase is unknown, or an instance that does not serve.
func (p *diagnosis) obstacle() string {
	unknown := model.Silent(p.views)
	for _, process := range p.processes() {
		if phasesOf(process) == nil {
			unknown = append(unknown, process.DisplayName())
		}
	}
	if len(unknown) > 0 {
		return "the phase of " + model.JoinSome(unknown) + " is unknown"
	}
	for _, v := range p.views {
		if missing := v.MissingRings(); missing != "" {
			return missing
		}
		for k := range v.Rings {
			for n := range v.Rings[k].Instances {
				if i := &v.Rings[k].Instances[n]; i.Health != model.Healthy && !i.Drained() {
					return fmt.Sprintf("%s is not healthy in ring %s", i.ID, v.Rings[k].Name)
				}
			}
		}
	}
	return ""
}
