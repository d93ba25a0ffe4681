package check

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// doctorOptions are the flags of ringctl doctor.
type doctorOptions struct {
	*cli.Factory
	cli.LoadOptions
	failOn string
	rules  []string
	list   bool
	repair bool
}

func newDoctorCommand(f *cli.Factory) *cobra.Command {
	o := doctorOptions{Factory: f}
	c := &cobra.Command{
		Use:   "doctor",
		Short: "Find problems and the commands that fix them",
		Long: `Show the headline of ringctl status, and apply named rules to the views of all nodes. Each finding has a
stable rule id, a severity, the cause, the evidence, the next action, and a page that ringctl explain prints. The
headline takes the severity of the worst finding. The exit code is 1 if a finding is CRITICAL (see --fail-on).

Each cause, such as a failed zone or process, is reported as one finding, with its symptoms listed as evidence. JSON
also lists the symptoms that fail requests, with the field symptomOf. To see a symptom as a finding of its own,
select its rule with --rule.

The doctor also measures the load. If an instance is hot or a tenant's writes are refused, it names the cause and
the setting to change. On the Kafka write path, the doctor also checks the consumers of the topic.

--repair lists the known repairs of damaged entries (heartbeats in the future, duplicate tokens, orphaned owners, partitions
without owners) and what each repair costs. It changes nothing.`,
		Example: "  ringctl doctor\n  ringctl doctor --fail-on warning -o json\n  ringctl doctor --rule unhealthy-member,future-heartbeat\n  ringctl doctor --repair\n  ringctl doctor --list",
		RunE:    func(c *cobra.Command, _ []string) error { return o.run(c.Context(), c.Flags().Changed("window")) },
	}
	c.Flags().StringVar(&o.failOn, "fail-on", "critical", "exit with 1 at this severity or worse: warning, critical, never")
	c.Flags().StringSliceVar(&o.rules, "rule", nil, "apply only these `rules`")
	c.Flags().BoolVar(&o.list, "list", false, "list the rules")
	c.Flags().BoolVar(&o.repair, "repair", false, "list repairs of damaged entries and their cost")
	o.AddWindowFlag(c, true)
	c.MarkFlagsMutuallyExclusive("list", "repair")
	_ = c.RegisterFlagCompletionFunc("rule", cli.CompleteList(cli.Fixed(ruleIDs()...)))
	return cli.WithRules(c,
		cli.Unused("from"),
		cli.UnusedWith(cli.ClusterFlags+" rule", "list"),
		cli.UnusedWith("fail-on window", "list repair"))
}

func (o *doctorOptions) run(ctx context.Context, windowGiven bool) error {
	limit, err := cli.ParseFailOn(o.failOn)
	if err != nil {
		return err
	}
	for i, id := range o.rules {
		rule, err := findRule(id)
		if err != nil {
			return err
		}
		o.rules[i] = rule.ID
	}
	if o.list {
		return o.Out.Print(rulesDocument())
	}
	if o.repair || (len(o.rules) > 0 && !slices.ContainsFunc(o.rules, doctor.NeedsLoad)) {
		if windowGiven && o.Window > 0 {
			return cli.UsageError("--window has no effect, because none of these rules measures the load")
		}
		o.Window = 0
	}
	o.Cluster.ShowsHeadline = true
	views, failed, err := o.Cluster.Views(ctx)
	if err != nil {
		return err
	}
	h, summarizes := model.HeadlineOf(views...), len(o.rules) == 0 && !o.repair && o.Out.Format.ForPeople()
	spanLog := o.readSpanLog(ctx, views[0])
	isFinal := h.Verdict == model.Critical // no finding can raise it, so it need not wait for the load
	if summarizes && isFinal {
		if err := o.Out.Headline(&h); err != nil {
			return err
		}
	}
	measured, err := o.MeasureIfPossible(ctx, o.Factory, model.Representative(views), (*load.Meter).Diagnose)
	if err != nil {
		return err
	}
	found := doctor.Diagnose(views, doctor.Options{Unreachable: failed, SpanLog: spanLog,
		Ungrouped: len(o.rules) > 0 || o.repair, Load: measured})
	if len(o.rules) > 0 {
		found = slices.DeleteFunc(found, func(f doctor.Finding) bool { return !slices.Contains(o.rules, f.Rule) })
	}
	for i := range found {
		found[i].Fix = model.OnCluster(o.Cluster.Given, found[i].Fix)
		if args, ok := strings.CutPrefix(found[i].Fix, "ringctl "); ok {
			found[i].Fix = o.Out.AsTyped("ringctl ") + args
		}
	}
	if o.repair {
		return o.printRepairs(found)
	}
	if summarizes {
		found = doctor.Fold(found)
	}
	if len(found) > 0 { // the most severe one is first
		h.Raise(found[0].Severity, found[0].Cause)
	}
	if summarizes && !isFinal {
		if err := o.Out.Headline(&h); err != nil {
			return err
		}
	}
	d := o.findingsDocument(found)
	d.Headline = &h
	if err := o.Out.Print(d); err != nil {
		return err
	}
	if missing := views[0].MissingRings(); missing != "" && limit <= model.Critical.Rank() {
		return &model.Error{Code: model.CodeNo, Err: fmt.Errorf("%s: %s", model.Unknown, missing)}
	}
	if len(found) == 0 {
		o.Out.Message("no findings in %s with %d rules", model.Plural(len(views), "view"), len(doctor.Rules()))
		return nil
	}
	if found[0].Severity.Rank() >= limit {
		return &model.Error{Code: model.CodeNo, Err: fmt.Errorf("%s, the most severe is %s: %s", model.Plural(len(found), "finding"), found[0].Severity, found[0].Rule)}
	}
	return nil
}

// readSpanLog returns the state of the Kafka topic, nil without the Kafka write path or if it cannot be read.
func (o *doctorOptions) readSpanLog(ctx context.Context, s *model.Snapshot) *ringapi.SpanLog {
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return nil // views has reported it
	}
	l, err := cl.SpanLog(ctx, s)
	if err != nil {
		o.Out.Message("the Kafka consumers were not checked: %v", err)
	}
	return l
}

func ruleIDs() []string {
	var out []string
	for _, r := range doctor.Rules() {
		out = append(out, r.ID)
	}
	return out
}

func rulesDocument() *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "RULE"}, {Title: "SEVERITY"}, {Title: "MEANING"}}}
	d := &render.Document{Kind: "RuleList", Data: doctor.Rules(), Table: t}
	for _, r := range doctor.Rules() {
		d.Names = append(d.Names, r.ID)
		t.Add(r.ID, document.VerdictCell(r.Severity), r.Title)
	}
	return d
}

// findingsDocument is text by default, and a table with -o wide and CSV.
func (o *doctorOptions) findingsDocument(found []doctor.Finding) *render.Document {
	d := &render.Document{Kind: "FindingList", Data: found}
	if found == nil {
		d.Data = []doctor.Finding{}
	}
	t := &render.Table{Columns: []render.Column{{Title: "SEVERITY"}, {Title: "RULE"}, {Title: "RING"}, {Title: "SUBJECT"}, {Title: "CAUSE"}, {Title: "FIX"}}}
	var text strings.Builder
	for _, f := range found {
		d.Names = append(d.Names, f.Rule)
		t.Add(document.VerdictCell(f.Severity), f.Rule, f.Ring, f.Subject, f.Cause, f.Fix)
		where := strings.TrimSpace(f.Ring + " " + f.Subject)
		if where != "" {
			where += ": "
		}
		fmt.Fprintf(&text, "%s %s\n  %s%s\n",
			render.Paint(o.Out.ColorStdout(), document.VerdictTone(f.Severity), string(f.Severity)), f.Rule, where, f.Cause)
		for _, e := range f.Evidence {
			fmt.Fprintf(&text, "  - %s\n", e)
		}
		fmt.Fprintf(&text, "  do:  %s\n", f.Action)
		if f.Fix != "" {
			fmt.Fprintf(&text, "  fix: %s\n", f.Fix)
		}
		fmt.Fprintf(&text, "  see: ringctl explain %s\n", f.Rule)
	}
	if o.Out.Format.ForPeople() && !o.Out.Format.Wide() {
		d.Text = text.String()
		return d
	}
	d.Table = t
	return d
}

// repair is one way to fix a damaged entry.
type repair struct {
	What    string `json:"what"`
	Command string `json:"command,omitempty"`
	Cost    string `json:"cost"`
}

// RepairItem is a damaged entry and its repairs: a document of kind RepairList.
type RepairItem struct {
	Rule    string   `json:"rule"`
	Ring    string   `json:"ring,omitempty"`
	Subject string   `json:"subject,omitempty"`
	Cause   string   `json:"cause"`
	Cures   []repair `json:"cures"`
}

// Repairs returns the known repairs by the rule that finds the damage. RING and ID are placeholders.
func Repairs() map[string][]repair {
	return map[string][]repair{
		"future-heartbeat": {
			{"Give the instance a new id (rename it, or move its StatefulSet ordinal), then remove the old entry.", "ringctl forget RING ID --force --confirm=ID", "The old id cannot register again before the date in its heartbeat; the new one joins at once."},
			{"Remove the entry and never start that id again.", "ringctl forget RING ID --force --confirm=ID", "An instance with this id fails to register (\"no change detected\") until the date in its heartbeat."},
			{"Stop all members at once, then start them: the state is kept in memory only.", "",
				"A full outage. No other repair lets you use the id again before the date in its heartbeat."},
		},
		"duplicate-tokens": {
			{"Restart one of the two instances with an empty tokens file, so that it generates new tokens. " +
				"The instance must leave the ring during the restart, or it reuses the tokens of its ring entry.",
				"", "Its keys move, and its replicas are missing during the restart (run ringctl can-stop first)."},
		},
		"partition-owner-orphan": {
			{"Remove the owner if its instance is gone for good.", "ringctl partition owner remove ID --yes",
				"None if the instance is gone. A running instance has to restart to own its partition again."},
		},
		"partition-inactive-ownerless": {
			{"Remove the partition once blocks contain its data.", "ringctl partition drain ID --remove --confirm=ID", "Data that only its former owners had can no longer be queried."},
		},
		"old-tombstone": {
			{"Find the node that still has the tombstone, and restart that node.",
				"ringctl views", "One restart. No repair is needed as long as the entry does not return."},
		},
		"zero-heartbeat": {
			{"Remove the entry.", "ringctl forget RING ID --yes", "None: the instance was never healthy."},
		},
	}
}

func (o *doctorOptions) printRepairs(found []doctor.Finding) error {
	items := []RepairItem{}
	d := &render.Document{Kind: "RepairList"}
	t := &render.Table{Columns: []render.Column{{Title: "RULE"}, {Title: "RING"}, {Title: "SUBJECT"}, {Title: "REPAIR"}, {Title: "COMMAND"}, {Title: "COST"}}}
	var text strings.Builder
	for _, f := range found {
		known := slices.Clone(Repairs()[f.Rule])
		if len(known) == 0 {
			continue
		}
		d.Names = append(d.Names, f.Subject)
		fmt.Fprintf(&text, "%s %s: %s\n", strings.TrimSpace(f.Ring+" "+f.Subject), f.Rule, f.Cause)
		for i := range known {
			r := &known[i]
			placeholders := strings.NewReplacer("RING", shell.Quote(f.Ring), "ID", shell.Quote(f.Subject))
			r.Command = model.OnCluster(o.Cluster.Given, placeholders.Replace(r.Command))
			t.Add(f.Rule, f.Ring, f.Subject, r.What, r.Command, r.Cost)
			fmt.Fprintf(&text, "  %d. %s\n", i+1, r.What)
			if r.Command != "" {
				fmt.Fprintf(&text, "     run:  %s\n", r.Command)
			}
			fmt.Fprintf(&text, "     cost: %s\n", r.Cost)
		}
		items = append(items, RepairItem{Rule: f.Rule, Ring: f.Ring, Subject: f.Subject, Cause: f.Cause, Cures: known})
	}
	if len(items) == 0 {
		o.Out.Message("no damaged entries")
	}
	d.Data = items
	if o.Out.Format.ForPeople() && !o.Out.Format.Wide() {
		d.Text = text.String()
	} else {
		d.Table = t
	}
	return o.Out.Print(d)
}
