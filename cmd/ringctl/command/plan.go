package command

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/resolve"
	"github.com/ringctl/ringctl/internal/shell"
)

// planFile is a file of planned changes.
type planFile struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"` // "StagedChanges"
	// Undoes names the plan that an undo file reverts.
	Undoes  string          `json:"undoes,omitempty"`
	Changes []plannedChange `json:"changes"`
}

// plannedChange is one change and the state of the entry when it was planned: a document of kind StagedChanges.
type plannedChange struct {
	Action client.Action `json:"action"`
	Ring   string        `json:"ring"`
	ID     string        `json:"id"`
	Lock   bool          `json:"lock,omitempty"`
	// Before describes the entry when it was planned; Fingerprint identifies it. An empty fingerprint matches any state.
	Before      string `json:"before,omitempty"`
	After       string `json:"after,omitempty"`
	Fingerprint string `json:"fingerprint,omitempty"`
}

const (
	planKind     = "StagedChanges"
	maxPlanBytes = 4 << 20
)

var errEmptyPlan = errors.New("is empty")

func loadPlan(path string) (*planFile, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read plan: %w", err)
	}
	if len(raw) > maxPlanBytes {
		return nil, fmt.Errorf("read plan: %s is larger than %d bytes", path, maxPlanBytes)
	}
	raw, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), raw) // editors on Windows write a BOM or UTF-16
	if err != nil {
		return nil, fmt.Errorf("read plan: %s: %w", path, err)
	}
	if len(bytes.TrimSpace(raw)) == 0 {
		return nil, &model.Error{Code: model.CodeUsage, Op: "read plan", Err: fmt.Errorf("%s %w", path, errEmptyPlan),
			Hint: "add a change with ringctl plan create --file " + shell.Quote(path)}
	}
	var f planFile
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&f); err != nil {
		return nil, fmt.Errorf("read plan: %s: %w", path, withLine(raw, err))
	}
	if len(bytes.TrimSpace(raw[dec.InputOffset():])) > 0 {
		return nil, fmt.Errorf("read plan: %s has text after the end of the plan; a file holds one plan", path)
	}
	if f.Kind != planKind || f.APIVersion != render.APIVersion {
		return nil, fmt.Errorf("read plan: %s has kind %q of %q, want %q of %q", path, f.Kind, f.APIVersion, planKind, render.APIVersion)
	}
	return &f, nil
}

// withLine adds the line to an error of decoding JSON, where it is known.
func withLine(text []byte, err error) error {
	var offset int64
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		offset = syntax.Offset
	} else if value, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		offset = value.Offset
	} else if errors.Is(err, io.ErrUnexpectedEOF) {
		offset, err = int64(len(text)), errors.New("the JSON is cut off")
	}
	if offset == 0 {
		return err
	}
	return fmt.Errorf("line %d: %w", 1+bytes.Count(text[:offset-1], []byte("\n")), err)
}

func (f *planFile) save(path string) error {
	f.APIVersion, f.Kind = render.APIVersion, planKind
	raw, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return fmt.Errorf("write plan: %w", err)
	}
	if err := os.WriteFile(path, append(raw, '\n'), 0o600); err != nil {
		return fmt.Errorf("write plan: %w", err)
	}
	return nil
}

// plan checks one change against the cluster. The checks assume that the plan after, if any, has been applied.
func (s *plannedChange) plan(ctx context.Context, cl *client.Client, after *client.Plan) (*client.Plan, error) {
	switch s.Action {
	case client.Forget:
		return cl.PlanForget(ctx, client.ForgetRequest{Ring: s.Ring, IDs: []string{s.ID}, After: after})
	case client.RemoveOwner:
		return cl.PlanPartition(ctx, client.PartitionRequest{Ring: s.Ring, Owner: s.ID, Action: s.Action, After: after})
	case client.Activate, client.Deactivate, client.Lock, client.Unlock, client.RemovePartition:
		id, err := parsePartition(s.ID)
		if err != nil {
			return nil, err
		}
		return cl.PlanPartition(ctx, client.PartitionRequest{
			Ring: s.Ring, Partition: id, Action: s.Action, AndLock: s.Lock, After: after,
		})
	case client.Drain, client.DrainInstance, client.UndoDrain, client.Rebalance: // take long, so they cannot be planned ahead
	}
	return nil, usageError("unknown action %q: use %s", s.Action, strings.Join(plannableActions(), ", "))
}

func plannableActions() []string {
	return []string{"forget", "activate", "deactivate", "lock", "unlock", "remove-partition", "remove-owner"}
}

func newPlanCommand(f *factory) *cobra.Command {
	c := &cobra.Command{
		Use:   "plan",
		Short: "Plan changes in a file, apply them together, and undo them",
		Long: `Collect changes in a file that can be reviewed, apply them together, and undo them. Each change records the state of its entry;
it is refused if the entry has changed since.`,
		Example: "  ringctl plan create forget ingester ingester-3 --file night.plan\n  ringctl plan apply night.plan --confirm=1\n  ringctl plan undo night.plan.undo --confirm=1",
		Args:    unknownCommand,
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(newPlanCreateCommand(f), newPlanApplyCommand(f), newPlanUndoCommand(f))
	return withRules(c, unused("from"))
}

// planCreateOptions are the flags of ringctl plan create.
type planCreateOptions struct {
	changeOptions
	file string
	lock bool
}

func newPlanCreateCommand(f *factory) *cobra.Command {
	o := planCreateOptions{changeOptions: changeOptions{factory: f}}
	c := &cobra.Command{
		Use:   "create ACTION [RING] ID...",
		Short: "Check a change and add it to a plan file",
		Long: `Check a change and append it to a plan file. Nothing is changed. Actions: forget, activate, deactivate, lock, unlock,
remove-partition, remove-owner.`,
		Example: "  ringctl plan create forget ingester ingester-3 --file night.plan\n  ringctl plan create deactivate livestore-partitions 3 --lock --file night.plan",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0], args[1:]) },
		ValidArgsFunction: func(c *cobra.Command, args []string, partial string) ([]string, cobra.ShellCompDirective) {
			switch len(args) {
			case 0:
				return plannableActions(), cobra.ShellCompDirectiveNoFileComp
			case 1:
				return f.completeAnyRing(c, nil, partial)
			}
			return f.completeRingMembers(c, args[1:], partial)
		},
	}
	c.Flags().StringVar(&o.file, "file", "ringctl.plan", "the plan `file`")
	c.Flags().BoolVar(&o.lock, "lock", false, "with activate and deactivate: also lock the partition")
	c.Flags().BoolVar(&o.force, "force", false, "override checks that refuse the change")
	return c
}

// plannedEntries reads the ring and the instances, partitions or owners of an action.
func plannedEntries(names namer, action client.Action, words []string) (ring string, ids []string, err error) {
	if action == client.Forget {
		return names.ringAndInstances(onlyRing, words)
	}
	_, notNumber := parsePartition(resolve.Split(names.view, words[0])[0])
	if len(words) > 1 && notNumber != nil && !names.isInstance(words[0]) {
		ring, words = names.ring(words[0]), words[1:]
	}
	if action == client.RemoveOwner {
		ids, err = names.instances("", words...)
		return ring, ids, err
	}
	return ring, resolve.Split(names.view, words...), nil
}

func (o *planCreateOptions) run(ctx context.Context, action string, words []string) error {
	if a := client.Action(action); o.lock && a != client.Activate && a != client.Deactivate {
		return usageError("--lock applies only to activate and deactivate")
	}
	cl, names, err := o.clientAndNames(ctx)
	if err != nil {
		return err
	}
	ring, ids, err := plannedEntries(names, client.Action(action), words)
	if err != nil {
		return err
	}
	f, err := loadPlan(o.file)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errEmptyPlan) {
		f, err = &planFile{}, nil
	}
	if err != nil {
		return err
	}
	for _, id := range ids {
		s := plannedChange{Action: client.Action(action), Ring: ring, ID: id, Lock: o.lock}
		p, err := s.plan(ctx, cl, nil)
		if err != nil {
			return err
		}
		o.showPlan(p)
		if err := p.Allowed(o.force); err != nil {
			return err
		}
		s.Ring, s.Before, s.After, s.Fingerprint = p.Ring, p.Steps[0].Before, p.Steps[0].After, p.Steps[0].Fingerprint
		f.Changes = append(f.Changes, s)
	}
	if err := f.save(o.file); err != nil {
		return err
	}
	o.out.message("%s planned in %s; apply with ringctl plan apply %s --confirm=%d", model.Plural(len(f.Changes), "change"), o.file, shell.Quote(o.file), len(f.Changes))
	return o.out.print(planFileDocument(f))
}

func planFileDocument(f *planFile) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "ACTION"}, {Title: "RING"}, {Title: "ID"}, {Title: "NOW"}, {Title: "THEN"}}}
	d := &render.Document{Kind: planKind, Data: f.Changes, Table: t}
	for _, s := range f.Changes {
		d.Names = append(d.Names, s.ID)
		t.Add(string(s.Action), s.Ring, s.ID, s.Before, s.After)
	}
	return d
}

const confirmPlanUsage = "confirm the plan by the `number` of its changes"

// planApplyOptions are the flags of ringctl plan apply and undo.
type planApplyOptions struct {
	changeOptions
	undo bool
	// rehearsed is the last change that a dry run has checked. The next change is checked as if it had been made.
	rehearsed *client.Plan
}

func newPlanApplyCommand(f *factory) *cobra.Command {
	o := planApplyOptions{changeOptions: changeOptions{factory: f}}
	c := &cobra.Command{
		Use: "apply FILE", Short: "Apply a plan file and write the file that undoes it",
		Long: `Apply the changes of a plan file in order. Each one is checked again, and refused if its entry has changed
since it was planned. ringctl writes FILE.undo with the changes that can be reverted; removals cannot be reverted.`,
		Example: "  ringctl plan apply night.plan --dry-run\n  ringctl plan apply night.plan --confirm=2 --reason 'CHG-7'",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0]) },
	}
	o.addDangerousFlags(c, confirmPlanUsage)
	return c
}

func newPlanUndoCommand(f *factory) *cobra.Command {
	o := planApplyOptions{changeOptions: changeOptions{factory: f}, undo: true}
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
	cl, err := o.cluster.client(ctx)
	if err != nil {
		return err
	}
	count := strconv.Itoa(len(f.Changes))
	if !o.dryRun && o.confirm != count {
		if o.yes {
			o.out.message("--yes does not confirm a plan")
		}
		return &model.Error{Code: model.CodeConfirm, Op: path, Err: fmt.Errorf("%s not confirmed, nothing was changed", model.Plural(len(f.Changes), "change")),
			Hint: "add --confirm=" + count + " (or --dry-run to run only the checks)"}
	}
	undo := &planFile{Undoes: filepath.Base(path)}
	for i := range f.Changes {
		reverted, err := o.applyChange(ctx, cl, &f.Changes[i])
		undo.Changes = append(reverted, undo.Changes...)
		if !o.undo && len(undo.Changes) > 0 { // after each change, so that the file is complete even if a later one fails
			err = errors.Join(err, undo.save(path+".undo"))
		}
		if err != nil {
			return err
		}
	}
	return o.out.print(planFileDocument(f))
}

// applyChange checks and applies one planned change, and returns the changes that revert it.
func (o *planApplyOptions) applyChange(ctx context.Context, cl *client.Client, s *plannedChange) ([]plannedChange, error) {
	p, err := s.plan(ctx, cl, o.rehearsed)
	if err != nil {
		return nil, err
	}
	if o.dryRun {
		o.rehearsed = p
	}
	o.showPlan(p)
	step := &p.Steps[0]
	if s.Fingerprint != "" && !step.Skip && step.Fingerprint != s.Fingerprint {
		return nil, &model.Error{Code: model.CodeRefused, Op: string(s.Action) + " " + s.ID, Err: fmt.Errorf("the entry has changed since it was planned: it was %q, now it is %q", s.Before, step.Before),
			Hint: "plan it again with ringctl plan create"}
	}
	if err := p.Allowed(o.force); err != nil || o.dryRun || step.Skip {
		return nil, err
	}
	if err := o.checkWritable(p.Action); err != nil {
		return nil, err
	}
	res, err := o.applyConfirmed(ctx, cl, p)
	if res == nil || step.Undo == "" {
		return nil, err
	}
	var out []plannedChange
	if s.Lock {
		out = append(out, plannedChange{Action: client.Unlock, Ring: s.Ring, ID: s.ID})
	}
	return append(out, plannedChange{Action: step.Undo, Ring: s.Ring, ID: s.ID}), err
}
