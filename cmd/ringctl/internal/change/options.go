package change

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// changeOptions belong to commands that change a ring: they show a plan, confirm it, apply it and write the audit log.
type changeOptions struct {
	cli.ConfirmOptions
	command        string // for the audit log
	dryRun, force  bool
	noWait         bool
	ignoreNotFound bool
	reason         string
	wait           time.Duration
}

func newChangeOptions(f *cli.Factory) changeOptions {
	return changeOptions{ConfirmOptions: cli.ConfirmOptions{Factory: f}}
}

func (o *changeOptions) addFlags(c *cobra.Command) {
	o.addDangerousFlags(c, "confirm a dangerous change by `name`; run without this flag to see the name")
	o.addYesFlag(c)
}

// addDangerousFlags adds the flags of a command that always needs --confirm, whose value the usage describes.
func (o *changeOptions) addDangerousFlags(c *cobra.Command, confirmUsage string) {
	o.addPlanFlags(c)
	f := c.Flags()
	f.StringVar(&o.Confirm, "confirm", "", confirmUsage)
	f.Var(cli.DurationValue(&o.wait, 30*time.Second), "wait", "how long to wait until all nodes agree")
	f.BoolVar(&o.noWait, "no-wait", false, "do not wait until all nodes agree")
}

func (o *changeOptions) addYesFlag(c *cobra.Command) {
	c.Flags().BoolVarP(&o.Yes, "yes", "y", false, "confirm without a prompt")
}

// addIgnoreFlag adds the flag of commands that remove something.
func (o *changeOptions) addIgnoreFlag(c *cobra.Command) {
	c.Flags().BoolVar(&o.ignoreNotFound, "ignore-not-found", false, "succeed if there is nothing to remove")
}

// nothingToDo prints the result of a removal whose subject does not exist.
func (o *changeOptions) nothingToDo(ctx context.Context, cl *client.Client, action client.Action) error {
	_, err := o.carryOut(ctx, cl, &client.Plan{Action: action, Danger: client.Harmless, Steps: []client.Step{}})
	return err
}

// addPlanFlags adds the flags that jobs have as well.
func (o *changeOptions) addPlanFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&o.dryRun, "dry-run", false, "run the checks and change nothing")
	f.BoolVar(&o.force, "force", false, "override checks that refuse the change")
	f.StringVar(&o.reason, "reason", "", "reason for the change, for the audit log")
	c.PreRun = func(c *cobra.Command, _ []string) { o.command = c.CommandPath() }
}

// carryOut shows a plan, asks for confirmation, applies it and prints the result. The result is nil with --dry-run.
func (o *changeOptions) carryOut(ctx context.Context, cl *client.Client, p *client.Plan) (*client.Result, error) {
	res, err := o.confirmAndApply(ctx, cl, p)
	if o.dryRun {
		return nil, errors.Join(o.Out.Print(planDocument(p)), err)
	}
	if res == nil {
		return nil, err
	}
	if printErr := o.Out.Print(resultDocument(res)); printErr != nil {
		return res, printErr
	}
	missed := func(c client.Check) bool { return c.Name == "views" && c.Level == client.Warn }
	if len(p.Unread) > 0 && slices.ContainsFunc(p.Checks, missed) && o.Out.Format.ForPeople() {
		o.Out.Message("unreachable, so gossip has to deliver the change to them: %s (verify with ringctl views)",
			strings.Join(p.Unread, ", "))
	}
	return res, err
}

// confirmAndApply shows a plan, asks for confirmation and applies it. With --dry-run it only checks whether the plan is allowed.
func (o *changeOptions) confirmAndApply(ctx context.Context, cl *client.Client, p *client.Plan) (*client.Result, error) {
	o.showPlan(p)
	if !o.dryRun {
		if err := o.CheckWritable(p.Action); err != nil {
			return nil, err
		}
	}
	if err := p.Allowed(o.force); err != nil || o.dryRun {
		return nil, err
	}
	if err := o.AskToConfirm(ctx, p); err != nil {
		return nil, err
	}
	return o.applyConfirmed(ctx, cl, p)
}

// applyConfirmed applies a plan and writes it to the audit log.
func (o *changeOptions) applyConfirmed(ctx context.Context, cl *client.Client, p *client.Plan) (*client.Result, error) {
	res, err := cl.Apply(ctx, p, o.applyOptions())
	if res != nil {
		o.logChange(res, err)
	}
	return res, err
}

// logChange writes a change that was made to the audit log.
func (o *changeOptions) logChange(res *client.Result, failure error) {
	if res.Unrecorded != "" {
		o.Out.Message("warning: the journal of the cluster lacks who made this change, and why: %s", res.Unrecorded)
	}
	if err := o.Audit(res, o.command, o.reason, o.force, failure); err != nil {
		o.Out.Message("warning: the change was made but could not be written to the audit log: %v", err)
	}
}

func (o *changeOptions) applyOptions() client.ApplyOptions {
	origin := o.AuditEntry(o.command, o.reason)
	opts := client.ApplyOptions{Force: o.force, Wait: o.wait, Actor: origin.User + "@" + origin.Host, Reason: o.reason}
	if o.noWait {
		opts.Wait = -1
	}
	last := -1
	opts.Progress = func(p client.Progress) {
		if p.Done != last && o.Out.Format.ForPeople() {
			last = p.Done
			o.Out.Message("%d of %d members agree", p.Done, p.Total)
		}
	}
	return opts
}
