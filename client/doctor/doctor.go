// Package doctor checks the views of a cluster's nodes against named rules. Each finding describes a problem, the evidence,
// and a command that fixes it.
//
// Start with [Diagnose]. It is a pure function of the views: logs, disks and queries are out of its scope. [Rules] lists the
// rules; their ids are stable.
package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// Finding is a problem found by a rule.
type Finding struct {
	// Rule is the id of the rule.
	Rule     string        `json:"rule"`
	Severity model.Verdict `json:"severity"`
	// Ring is the short name of the ring, and Subject the instance, node, partition or owner; both may be empty.
	Ring    string `json:"ring,omitempty"`
	Subject string `json:"subject,omitempty"`
	// Cause describes the problem in one sentence, and Evidence the facts.
	Cause    string   `json:"cause"`
	Evidence []string `json:"evidence,omitempty"`
	// Action describes the next step. It may lie outside of ringctl, and Fix then follows it.
	Action string `json:"action"`
	// Fix is a command that fixes the problem, or shows more if a decision is needed; it may be empty. It is the step
	// that ringctl accepts now, so a repair can take several rounds.
	Fix string `json:"fix,omitempty"`
	// Doc is the path of the page about the rule.
	Doc string `json:"doc"`
	// SymptomOf has the [Finding.Name] of each finding that causes this one; see [Fold].
	SymptomOf []string `json:"symptomOf,omitempty"`
}

// Options add information that the views do not contain.
type Options struct {
	// Unreachable maps nodes that could not be read to the reason.
	Unreachable map[string]error
	// SpanLog describes the Kafka topic and its consumers. Nil without the Kafka write path.
	SpanLog *ringapi.SpanLog
	// Load is a measurement of the cluster. Without one, the rules about load find only refused tenants.
	Load *load.Report
	// Ungrouped keeps the warnings that repeat the state of a failed process for each of its rings.
	Ungrouped bool
}

// Rule is one entry of the table of rules.
type Rule struct {
	// ID is stable, so that other programs can filter by it.
	ID       string        `json:"id"`
	Severity model.Verdict `json:"severity"`
	// Title names the problem, Why explains its meaning, and Cure what to do.
	Title string `json:"title"`
	Why   string `json:"why"`
	Cure  string `json:"cure"`

	// The functions check all views, one view, one ring, or one partition ring. views excludes the others.
	views      func(*diagnosis, Rule)
	view       func(*diagnosis, Rule, *model.Snapshot)
	ring       func(*diagnosis, Rule, *model.Snapshot, *model.Ring)
	partitions func(*diagnosis, Rule, *model.Snapshot, *model.PartitionRing)
}

// diagnosis collects the findings.
type diagnosis struct {
	views   []*model.Snapshot
	options Options
	found   []*viewFinding
	// shown is the view that stands for the cluster, and causes are those of its headline. current are the views that
	// do not lag behind it.
	shown   *model.Snapshot
	causes  []model.Cause
	current []*model.Snapshot
	// restarting has the instances in each finding about a restart, by its subject.
	restarting map[string][]string
	// explained are findings that follow from a restart and are not reported.
	explained map[explanation]bool
	// summedUp are the entries that one finding reports together.
	summedUp map[entryKey]bool
}

// explanation identifies a finding of one view.
type explanation struct{ view, rule, ring, subject string }

// viewFinding is a finding and the views that show it.
type viewFinding struct {
	Finding
	views []string
	cure  string // of its rule
}

// Diagnose applies all rules to all views that do not lag. It merges equal findings, ties symptoms to their causes, and
// sorts the findings by severity, with the removals last in each, and then by rule, ring and subject.
func Diagnose(views []*model.Snapshot, o Options) []Finding {
	p := &diagnosis{views: views, options: o, explained: map[explanation]bool{}, summedUp: map[entryKey]bool{}}
	p.current, p.restarting = model.Current(views), map[string][]string{}
	if len(views) > 0 {
		p.shown, p.causes = model.Representative(views), model.HeadlineOf(views...).Causes
	}
	for _, r := range table() {
		if r.views != nil {
			r.views(p, r)
			continue
		}
		for _, v := range p.current {
			p.apply(r, v)
		}
	}
	p.group()
	return p.results()
}

func (p *diagnosis) apply(r Rule, v *model.Snapshot) {
	if r.view != nil {
		r.view(p, r, v)
	}
	// No request depends on an unused ring, and its processes are checked in the rings that they serve.
	for i := range v.Rings {
		if r.ring != nil && !v.Rings[i].Unused {
			r.ring(p, r, v, &v.Rings[i])
		}
	}
	for i := range v.PartitionRings {
		if r.partitions != nil && !v.PartitionRings[i].Unused {
			r.partitions(p, r, v, &v.PartitionRings[i])
		}
	}
}

// add adds a finding of a view; v is nil for findings about all views.
func (p *diagnosis) add(r Rule, v *model.Snapshot, f Finding) {
	f.Rule, f.Doc = r.ID, Page(r.ID)
	if p.isExplained(v, &f) {
		return
	}
	if f.Severity == "" {
		f.Severity = r.Severity
	}
	for _, n := range p.found {
		if n.Rule == f.Rule && n.Ring == f.Ring && n.Subject == f.Subject {
			if v != nil {
				n.views = append(n.views, v.From)
			}
			if f.Severity.Rank() > n.Severity.Rank() {
				n.Severity = f.Severity
			}
			return
		}
	}
	n := &viewFinding{Finding: f, cure: r.Cure}
	if v != nil {
		n.views = []string{v.From}
	}
	p.found = append(p.found, n)
}

// isExplained reports whether a finding follows from a restart in its view, or in any view if it is about all of them.
func (p *diagnosis) isExplained(v *model.Snapshot, f *Finding) bool {
	if v != nil {
		return p.explained[explanation{v.From, f.Rule, f.Ring, f.Subject}]
	}
	return slices.ContainsFunc(p.views, func(v *model.Snapshot) bool {
		return p.explained[explanation{v.From, f.Rule, f.Ring, f.Subject}]
	})
}

func (p *diagnosis) results() []Finding {
	out := make([]Finding, 0, len(p.found))
	for _, n := range p.found {
		if n.views != nil && len(n.views) < len(p.current) {
			n.Evidence = append(n.Evidence, fmt.Sprintf("seen in %d of %d views: %s", len(n.views), len(p.views), strings.Join(n.views, ", ")))
		}
		n.Action = cmp.Or(n.Action, n.cure)
		out = append(out, n.Finding)
	}
	withholdRemovals(out)
	slices.SortStableFunc(out, func(a, b Finding) int {
		if d := byUrgency(a, b); d != 0 {
			return d
		}
		return strings.Compare(a.Rule+"\x00"+a.Ring+"\x00"+a.Subject, b.Rule+"\x00"+b.Ring+"\x00"+b.Subject)
	})
	return out
}

// byUrgency puts the more severe finding first, and of two that are equally severe the one whose fix removes nothing.
func byUrgency(a, b Finding) int {
	rank := func(f *Finding) int {
		if f.removes() {
			return 2 * f.Severity.Rank()
		}
		return 2*f.Severity.Rank() + 1
	}
	return rank(&b) - rank(&a)
}

// removes reports whether the fix is a step that cannot be undone.
func (f *Finding) removes() bool {
	return slices.ContainsFunc([]string{"forget", "partition remove", "partition owner remove"},
		func(command string) bool { return strings.HasPrefix(f.Fix, "ringctl "+command+" ") })
}

// withholdRemovals replaces each fix that removes something while another finding says that the picture may be false.
// A process behind a split or a wrong clock only looks dead, and the harmless repair brings it back.
func withholdRemovals(found []Finding) {
	at := slices.IndexFunc(found, func(f Finding) bool { return f.Rule == "islands" || f.Rule == "clock-skew" })
	for i := 0; at >= 0 && i < len(found); i++ {
		if f := &found[i]; f.removes() {
			f.Action, f.Fix = "First repair "+found[at].Name()+", which may be the cause. Then run the doctor again.", ""
		}
	}
}

// Rules returns all rules, sorted by id.
func Rules() []Rule {
	all := table()
	slices.SortFunc(all, func(a, b Rule) int { return strings.Compare(a.ID, b.ID) })
	return all
}

// Page returns the path of the page about a rule, relative to the repository.
func Page(id string) string { return "docs/doctor/" + id + ".md" }

// Text returns the page about a rule, as Markdown that also reads well in a terminal.
func (r *Rule) Text() string {
	return fmt.Sprintf("# %s: %s\n\nSeverity: %s\n\n## What it means\n\n%s\n\n## What to do\n\n%s\n",
		r.ID, r.Title, r.Severity, r.Why, r.Cure)
}
