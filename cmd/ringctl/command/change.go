package command

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// changeOptions belong to commands that change a ring: they show a plan, confirm it, apply it and write the audit log.
type changeOptions struct {
	*factory
	command            string // for the audit log
	dryRun, yes, force bool
	noWait             bool
	confirm, reason    string
	wait               time.Duration
}

func (o *changeOptions) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&o.dryRun, "dry-run", false, "run the checks and change nothing")
	f.BoolVarP(&o.yes, "yes", "y", false, "confirm without a prompt")
	f.StringVar(&o.confirm, "confirm", "", "confirm a dangerous change by `name` (the error message tells which)")
	f.BoolVar(&o.force, "force", false, "override checks that refuse the change")
	f.DurationVar(&o.wait, "wait", 30*time.Second, "how long to wait until all members agree")
	f.BoolVar(&o.noWait, "no-wait", false, "do not wait until all members agree")
	f.StringVar(&o.reason, "reason", "", "reason for the change, for the audit log")
	c.PreRun = func(c *cobra.Command, _ []string) { o.command = c.CommandPath() }
}

// carryOut shows a plan, asks for confirmation, applies it and prints the result. The result is nil with --dry-run.
func (o *changeOptions) carryOut(ctx context.Context, cl *client.Client, p *client.Plan) (*client.Result, error) {
	res, err := o.confirmAndApply(ctx, cl, p)
	if o.dryRun {
		return nil, errors.Join(o.out.print(planDocument(p)), err)
	}
	if res == nil {
		return nil, err
	}
	if printErr := o.out.print(resultDocument(res)); printErr != nil {
		return res, printErr
	}
	if len(p.Unread) > 0 && o.out.format.ForPeople() {
		o.out.message("unreachable, so gossip has to deliver the change to them: %s (verify with ringctl views)", strings.Join(p.Unread, ", "))
	}
	return res, err
}

// confirmAndApply shows a plan, asks for confirmation and applies it. With --dry-run it only checks whether the plan is allowed.
func (o *changeOptions) confirmAndApply(ctx context.Context, cl *client.Client, p *client.Plan) (*client.Result, error) {
	o.showPlan(p)
	if !o.dryRun {
		if err := o.checkWritable(p.Action); err != nil {
			return nil, err
		}
	}
	if err := p.Allowed(o.force); err != nil || o.dryRun {
		return nil, err
	}
	if err := o.askToConfirm(ctx, p); err != nil {
		return nil, err
	}
	return o.applyConfirmed(ctx, cl, p)
}

// applyConfirmed applies a plan and writes it to the audit log.
func (o *changeOptions) applyConfirmed(ctx context.Context, cl *client.Client, p *client.Plan) (*client.Result, error) {
	res, err := cl.Apply(ctx, p, o.applyOptions())
	if res != nil {
		if auditErr := o.audit(res, o.command, err); auditErr != nil {
			o.out.message("warning: the change was made but could not be written to the audit log: %v", auditErr)
		}
	}
	return res, err
}

// checkWritable refuses changes through a read-only context.
func (o *changeOptions) checkWritable(action client.Action) error {
	if !o.cluster.context.ReadOnly {
		return nil
	}
	name := o.cluster.contextName
	return &model.Error{Code: model.CodeRefused, Op: string(action), Err: fmt.Errorf("context %s is read-only", name),
		Hint: "ringctl context set " + name + " --read-only=false allows changes"}
}

func (o *changeOptions) applyOptions() client.ApplyOptions {
	opts := client.ApplyOptions{Force: o.force, Wait: o.wait}
	if o.noWait {
		opts.Wait = -1
	}
	last := -1
	opts.Progress = func(p client.Progress) {
		if p.Done != last && o.out.format.ForPeople() {
			last = p.Done
			o.out.message("%d of %d members agree", p.Done, p.Total)
		}
	}
	return opts
}

// showPlan prints the steps and checks of a plan as messages.
func (o *changeOptions) showPlan(p *client.Plan) {
	if !o.out.format.ForPeople() {
		return
	}
	for _, s := range p.Steps {
		if s.Skip {
			o.out.message("%s %s in %s: nothing to do (%s)", p.Action, s.ID, p.Ring, s.Before)
			continue
		}
		o.out.message("%s %s in %s (%s)\n  now:  %s\n  then: %s", p.Action, s.ID, p.Ring, p.Key, s.Before, s.After)
	}
	for _, ch := range p.Checks {
		tone := map[client.CheckLevel]render.Tone{client.Pass: render.Good, client.Warn: render.Warn, client.Refuse: render.Bad, client.Block: render.Bad}[ch.Level]
		where := ""
		if ch.ID != "" && len(p.Steps) > 1 {
			where = ch.ID + ": "
		}
		o.out.message("  [%s] %s: %s%s", render.Paint(o.out.colorStderr(), tone, string(ch.Level)), ch.Name, where, ch.Text)
	}
}

// askToConfirm requires the confirmation that the danger of the plan calls for, from a flag or at the terminal.
func (o *changeOptions) askToConfirm(ctx context.Context, p *client.Plan) error {
	op := string(p.Action) + " " + planSubject(p)
	severe := p.Danger == client.Severe
	switch {
	case p.Danger == client.Harmless, !severe && (o.yes || o.confirm != "" && o.confirm == planSubject(p)), p.Confirm != "" && o.confirm == p.Confirm:
		return nil
	case severe && o.confirm != "":
		return &model.Error{Code: model.CodeConfirm, Op: op, Err: fmt.Errorf("--confirm=%s does not match the planned change", o.confirm),
			Hint: "check the plan again, then confirm it with --confirm=" + p.Confirm}
	}
	flag, prompt, want := "--yes", op+"? [y/N] ", "y"
	if severe {
		flag, prompt, want = "--confirm="+p.Confirm, fmt.Sprintf("This change is dangerous. Type %s to continue: ", p.Confirm), p.Confirm
	}
	refused := &model.Error{Code: model.CodeConfirm, Op: op, Err: errors.New("not confirmed, nothing was changed")}
	if !o.env.StdinTerminal {
		refused.Hint = "add " + flag + " (or --dry-run to run only the checks)"
		return refused
	}
	typed, err := o.prompt(ctx, prompt)
	if err != nil {
		return err
	}
	if typed == want || !severe && (strings.EqualFold(typed, "y") || strings.EqualFold(typed, "yes")) {
		return nil
	}
	return refused
}

func planSubject(p *client.Plan) string {
	var ids []string
	for _, s := range p.Steps {
		if !s.Skip {
			ids = append(ids, s.ID)
		}
	}
	if len(ids) > 3 {
		return fmt.Sprintf("%d members of %s", len(ids), p.Ring)
	}
	return strings.Join(ids, ", ")
}

// prompt reads one line from the terminal, or returns when ctx ends.
func (o *changeOptions) prompt(ctx context.Context, text string) (string, error) {
	fmt.Fprint(o.env.Stderr, text)
	type line struct {
		text string
		err  error
	}
	got := make(chan line, 1)
	go func() { // ends with the process: a read from a terminal cannot be interrupted
		text, err := bufio.NewReader(o.env.Stdin).ReadString('\n')
		got <- line{strings.TrimSpace(text), err}
	}()
	select {
	case l := <-got:
		if l.err != nil && l.text == "" {
			return "", &model.Error{Code: model.CodeConfirm, Err: errors.New("no input, nothing was changed")}
		}
		return l.text, nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// planDocument lists the steps of a plan: kind Plan.
func planDocument(p *client.Plan) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "ACTION"}, {Title: "RING"}, {Title: "ID"}, {Title: "NOW"}, {Title: "THEN"}}}
	d := &render.Document{Kind: "Plan", Data: p, Table: t}
	for _, s := range p.Steps {
		d.Names = append(d.Names, s.ID)
		t.Add(string(p.Action), p.Ring, s.ID, s.Before, s.After)
	}
	return d
}

// resultDocument lists the outcome of each step: kind ChangeResult.
func resultDocument(r *client.Result) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "ACTION"}, {Title: "RING"}, {Title: "ID"}, {Title: "RESULT"}, {Title: "AGREE"}}}
	d := &render.Document{Kind: "ChangeResult", Data: r, Table: t}
	for _, s := range r.Plan.Steps {
		d.Names = append(d.Names, s.ID)
		outcome := render.Cell{Text: "done", Tone: render.Good}
		switch {
		case s.Skip:
			outcome = render.Cell{Text: "unchanged"}
		case r.Converged < r.Total:
			outcome = render.Cell{Text: "sent", Tone: render.Warn}
		}
		t.Add(string(r.Plan.Action), r.Plan.Ring, s.ID, outcome, fmt.Sprintf("%d/%d", r.Converged, r.Total))
	}
	return d
}

// audit writes one line per changed entry to the audit log.
func (o *changeOptions) audit(r *client.Result, command string, failure error) error {
	username := "unknown"
	if u, err := user.Current(); err == nil {
		username = u.Username
	}
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	outcome := fmt.Sprintf("converged on %d of %d", r.Converged, r.Total)
	if failure != nil {
		outcome = failure.Error()
	}
	var entries []settings.Entry
	for _, s := range r.Plan.Steps {
		if !s.Skip {
			entries = append(entries, settings.Entry{At: o.env.Now().UTC(), User: username, Host: host, Context: o.cluster.contextName, Command: command,
				Reason: o.reason, Action: string(r.Plan.Action), Ring: r.Plan.Key, ID: s.ID, Before: s.Before, After: s.After, Forced: o.force, Outcome: outcome})
		}
	}
	if len(entries) == 0 {
		return nil
	}
	return o.dirs.Audit(entries...)
}
