package change

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/shell"
)

const confirmPlanUsage = "confirm the plan by the `number` of its changes"

// planApplyOptions are the flags of ringctl plan apply and undo.
type planApplyOptions struct {
	changeOptions
	undo bool
}

func newPlanApplyCommand(f *cli.Factory) *cobra.Command {
	o := planApplyOptions{changeOptions: newChangeOptions(f)}
	c := &cobra.Command{
		Use: "apply FILE", Short: "Apply a plan file and write the file that undoes it",
		Long: `Apply the changes of a plan file in order. The whole plan is checked before the first change, and
refused if an entry has changed since it was planned. ringctl writes FILE.undo with the changes that can be reverted;
removals cannot be reverted.

Each change is checked once more when its turn comes. If the plan stops then, for example because an instance has
failed in the meantime, the exit code is 10, and the message lists the changes that were made.`,
		Example: "  ringctl plan apply night.plan --dry-run\n  ringctl plan apply night.plan --confirm=2 --reason 'CHG-7'",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0]) },
	}
	o.addDangerousFlags(c, confirmPlanUsage)
	return c
}

func newPlanUndoCommand(f *cli.Factory) *cobra.Command {
	o := planApplyOptions{changeOptions: newChangeOptions(f), undo: true}
	c := &cobra.Command{
		Use: "undo FILE", Short: "Revert an applied plan",
		Long:    "Apply an undo file, starting with the last change. A removed instance or partition does not return; it registers again when it starts.",
		Example: "  ringctl plan undo night.plan.undo --confirm=1",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0]) },
	}
	o.addDangerousFlags(c, confirmPlanUsage)
	return c
}

func (o *planApplyOptions) run(ctx context.Context, path string) error {
	f, err := loadPlan(path)
	if err != nil {
		return err
	}
	if o.undo && f.Undoes == "" {
		return &model.Error{Code: model.CodeUsage, Err: fmt.Errorf("%s is not an undo file", path), Hint: fmt.Sprintf("ringctl plan undo %s.undo reverts it", path)}
	}
	cl, err := o.Cluster.Client(ctx)
	if err != nil {
		return err
	}
	count := strconv.Itoa(len(f.Changes))
	if !o.dryRun && o.Confirm != count {
		return &model.Error{Code: model.CodeConfirm, Op: path, Err: fmt.Errorf("%s not confirmed, nothing was changed", model.Plural(len(f.Changes), "change")),
			Hint: "add --confirm=" + count + " (or --dry-run to run only the checks)"}
	}
	if err := o.check(ctx, cl, f, path); err != nil {
		return err
	}
	if !o.dryRun {
		if err := o.apply(ctx, cl, f, path); err != nil {
			return err
		}
	}
	return o.Out.Print(planFileDocument(f))
}

// check refuses a plan that cannot be applied to its end. It changes nothing.
func (o *planApplyOptions) check(ctx context.Context, cl *client.Client, f *planFile, path string) error {
	r, changes := rehearsal{client: cl}, false
	for i := range f.Changes {
		p, err := r.next(ctx, &f.Changes[i])
		if err == nil {
			err = p.Allowed(o.force)
		}
		if p != nil && (o.dryRun || err != nil) {
			o.showPlan(p)
		}
		if err != nil {
			return fmt.Errorf("change %d of %d: %w; nothing was changed", i+1, len(f.Changes), err)
		}
		changes = changes || p.Pending() > 0
	}
	if o.dryRun || !changes {
		return nil
	}
	if err := o.CheckWritable(f.Changes[0].Action); err != nil {
		return err
	}
	reversible := func(s PlannedChange) bool {
		return s.Action != client.Forget && s.Action != client.RemoveOwner && s.Action != client.RemovePartition
	}
	if o.undo || !slices.ContainsFunc(f.Changes, reversible) {
		return nil
	}
	return checkUndoFile(path + ".undo")
}

// checkUndoFile makes sure that a file can be written, and leaves it as it is.
func checkUndoFile(path string) error {
	_, missing := os.Lstat(path)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return model.Fail(model.CodeUsage, "", "copy the plan to a directory that you can write to",
			"cannot write the undo file, so nothing was changed: %w", err)
	}
	err = file.Close()
	if missing != nil {
		err = errors.Join(err, os.Remove(path))
	}
	return err
}

// apply makes the changes of a plan that has passed its check.
func (o *planApplyOptions) apply(ctx context.Context, cl *client.Client, f *planFile, path string) error {
	undo := &planFile{Undoes: filepath.Base(path)}
	var made, final []string // final changes cannot be undone
	for i := range f.Changes {
		s := &f.Changes[i]
		step, err := o.applyChange(ctx, cl, s)
		if step != nil {
			made = append(made, string(s.Action)+" "+s.ID)
			undo.Changes = append(s.inverse(step), undo.Changes...)
		}
		switch {
		case step == nil || o.undo:
		case step.Undo == "":
			final = append(final, made[len(made)-1])
		default: // after each change, so that the file is complete even if a later one fails
			if saveErr := undo.save(path + ".undo"); saveErr != nil {
				return stoppedHalfway(made, "revert these changes by hand", errors.Join(err, saveErr))
			}
		}
		switch {
		case err == nil:
		case len(made) == 0, step != nil && i == len(f.Changes)-1: // nothing was sent, or everything
			return err
		default:
			err = stoppedHalfway(made, o.undoHint(path, len(undo.Changes), final), err)
			if ctx.Err() != nil { // the error of an interrupted command is not printed
				o.Out.ToStderr(render.Clean(err.Error() + "; " + model.HintOf(err)))
			}
			return err
		}
	}
	return nil
}

func stoppedHalfway(made []string, hint string, cause error) error {
	return model.Fail(model.CodePartial, "", hint, "the plan stopped after %s (%s): %w",
		model.Plural(len(made), "change"), strings.Join(made, ", "), cause)
}

// undoHint describes the way back from a plan that has stopped halfway.
func (o *planApplyOptions) undoHint(path string, reversible int, final []string) string {
	if o.undo {
		return "remove the cause, then run this command again to undo the rest"
	}
	var parts []string
	if len(final) > 0 {
		parts = append(parts, strings.Join(final, ", ")+" cannot be undone")
	}
	if reversible > 0 {
		command := shell.Join("ringctl", "plan", "undo", path+".undo") + " --confirm=" + strconv.Itoa(reversible)
		parts = append(parts, "to go back, run "+model.OnCluster(o.Cluster.Given, command))
	}
	return strings.Join(parts, "; ")
}

// applyChange checks and applies one planned change. It returns the step if the change was sent, also with an error.
func (o *planApplyOptions) applyChange(ctx context.Context, cl *client.Client, s *PlannedChange) (*client.Step, error) {
	p, err := s.plan(ctx, cl, nil)
	if err != nil {
		return nil, err
	}
	o.showPlan(p)
	if err := cmp.Or(s.checkEntry(p), p.Allowed(o.force)); err != nil || p.Pending() == 0 {
		return nil, err
	}
	if err := o.CheckWritable(p.Action); err != nil {
		return nil, err
	}
	res, err := o.applyConfirmed(ctx, cl, p)
	if res == nil {
		return nil, err
	}
	return &p.Steps[0], err
}

// inverse returns the changes that revert a step of this change; none if it cannot be reverted.
func (s *PlannedChange) inverse(step *client.Step) (out []PlannedChange) {
	if step.Undo == "" {
		return nil
	}
	if s.Lock {
		out = append(out, PlannedChange{Action: client.Unlock, Ring: s.Ring, ID: s.ID})
	}
	return append(out, PlannedChange{Action: step.Undo, Ring: s.Ring, ID: s.ID})
}
