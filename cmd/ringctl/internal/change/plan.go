package change

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/support/shell"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// planFile is a file of planned changes.
type planFile struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"` // "StagedChanges"
	// Undoes names the plan that an undo file reverts.
	Undoes  string          `json:"undoes,omitempty"`
	Changes []PlannedChange `json:"changes"`
}

// PlannedChange is one change and the state of the entry when it was planned: a document of kind StagedChanges.
type PlannedChange struct {
	Action client.Action `json:"action"`
	Ring   string        `json:"ring"`
	ID     string        `json:"id"`
	Lock   bool          `json:"lock,omitempty"`
	// Before describes the entry when it was planned; Fingerprint identifies it. An empty fingerprint matches any state.
	Before      string `json:"before,omitempty"`
	After       string `json:"after,omitempty"`
	Fingerprint string `json:"fingerprint,omitempty"`

	// follows is true if an earlier change of the plan is about the same entry. The entry then has the time at which
	// that change is made, so no fingerprint can match it. The fingerprint of the first change protects both.
	follows bool
}

const (
	planKind     = "StagedChanges"
	maxPlanBytes = 4 << 20
)

var errEmptyPlan = errors.New("is empty")

func loadPlan(path string) (*planFile, error) {
	raw, err := textfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("read plan: %w", err)
	}
	if len(raw) > maxPlanBytes {
		return nil, fmt.Errorf("read plan: %s is larger than %d bytes", path, maxPlanBytes)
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
	for i, s := range f.Changes {
		if s.Lock && s.Action != client.Activate && s.Action != client.Deactivate {
			return nil, fmt.Errorf("read plan: %s: change %d: lock applies only to activate and deactivate", path, i+1)
		}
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
func (s *PlannedChange) plan(ctx context.Context, cl *client.Client, after *client.Plan) (*client.Plan, error) {
	switch s.Action {
	case client.Forget:
		return cl.PlanForget(ctx, client.ForgetRequest{Ring: s.Ring, IDs: []string{s.ID}, After: after})
	case client.RemoveOwner:
		return cl.PlanPartition(ctx, client.PartitionRequest{Ring: s.Ring, Owner: s.ID, Action: s.Action, After: after})
	case client.Activate, client.Deactivate, client.Lock, client.Unlock, client.RemovePartition:
		id, err := cli.ParsePartition(s.ID)
		if err != nil {
			return nil, err
		}
		return cl.PlanPartition(ctx, client.PartitionRequest{
			Ring: s.Ring, Partition: id, Action: s.Action, AndLock: s.Lock, After: after,
		})
	case client.Drain, client.DrainInstance, client.UndoDrain, client.Rebalance: // take long, so they cannot be planned ahead
	}
	return nil, unknownAction(s.Action)
}

func unknownAction(a client.Action) error {
	return cli.UsageError("unknown action %q: use %s", a, strings.Join(plannableActions(), ", "))
}

// checkEntry refuses a change whose entry is no longer the one that was planned.
func (s *PlannedChange) checkEntry(p *client.Plan) error {
	if step := &p.Steps[0]; s.Fingerprint != "" && !s.follows && !step.Skip && step.Fingerprint != s.Fingerprint {
		return model.Fail(model.CodeRefused, string(s.Action)+" "+s.ID, "plan it again with ringctl plan create",
			"the entry has changed since it was planned: it was %q, now it is %q", s.Before, step.Before)
	}
	return nil
}

// rehearsal checks the changes of a plan in order, each as if the earlier ones had been made. It changes nothing.
type rehearsal struct {
	client  *client.Client
	last    *client.Plan
	entries []planEntry
}

// planEntry identifies an instance, a partition or an owner.
type planEntry struct {
	key, id string
	owner   bool
}

// next checks one more change. The caller decides whether the checks of the result allow it.
func (r *rehearsal) next(ctx context.Context, s *PlannedChange) (*client.Plan, error) {
	p, err := s.plan(ctx, r.client, r.last)
	if err != nil {
		return nil, err
	}
	entry := planEntry{p.Key, p.Steps[0].ID, s.Action == client.RemoveOwner}
	s.follows = slices.Contains(r.entries, entry)
	r.last, r.entries = p, append(r.entries, entry)
	return p, s.checkEntry(p)
}

func plannableActions() []string {
	return []string{"forget", "activate", "deactivate", "lock", "unlock", "remove-partition", "remove-owner"}
}

func newPlanCommand(f *cli.Factory) *cobra.Command {
	c := &cobra.Command{
		Use:   "plan",
		Short: "Plan changes in a file, apply them together, and undo them",
		Long: `Collect changes in a file that can be reviewed, apply them together, and undo them. Each change records the state of its entry;
it is refused if the entry has changed since.`,
		Example: "  ringctl plan create forget ingester ingester-3 --file night.plan\n  ringctl plan apply night.plan --confirm=1\n  ringctl plan undo night.plan.undo --confirm=1",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(newPlanCreateCommand(f), newPlanApplyCommand(f), newPlanUndoCommand(f))
	return cli.WithRules(c, cli.Unused("from"))
}

// planCreateOptions are the flags of ringctl plan create.
type planCreateOptions struct {
	changeOptions
	file string
	lock bool
}

func newPlanCreateCommand(f *cli.Factory) *cobra.Command {
	o := planCreateOptions{changeOptions: newChangeOptions(f)}
	c := &cobra.Command{
		Use:   "create ACTION [RING] ID...",
		Short: "Check a change and add it to a plan file",
		Long: `Check a change and append it to a plan file. Nothing is changed. The check assumes that the
earlier changes of the file have been made. Actions: forget, activate, deactivate, lock, unlock, remove-partition,
remove-owner.`,
		Example: "  ringctl plan create forget ingester ingester-3 --file night.plan\n  ringctl plan create deactivate livestore-partitions 3 --lock --file night.plan",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args[0], args[1:]) },
		ValidArgsFunction: func(c *cobra.Command, args []string, partial string) ([]string, cobra.ShellCompDirective) {
			switch len(args) {
			case 0:
				return plannableActions(), cobra.ShellCompDirectiveNoFileComp
			case 1:
				return f.CompleteAnyRing(c, nil, partial)
			}
			return f.CompleteRingMembers(c, args[1:], partial)
		},
	}
	c.Flags().StringVar(&o.file, "file", "ringctl.plan", "the plan `file`")
	c.Flags().BoolVar(&o.lock, "lock", false, "with activate and deactivate: also lock the partition")
	c.Flags().BoolVar(&o.force, "force", false, "override checks that refuse the change")
	return c
}

// plannedEntries reads the ring and the instances, partitions or owners of an action.
func plannedEntries(names cli.Namer, action client.Action, words []string) (ring string, ids []string, err error) {
	if action == client.Forget {
		return names.RingAndInstances(cli.OnlyRing, words)
	}
	_, notNumber := cli.ParsePartition(resolve.Split(names.View, words[0])[0])
	if len(words) > 1 && notNumber != nil && !names.IsInstance(words[0]) {
		ring, words = names.Ring(words[0]), words[1:]
	}
	if action == client.RemoveOwner {
		ids, err = names.Instances("", words...)
		return ring, ids, err
	}
	return ring, resolve.Split(names.View, words...), nil
}

func (o *planCreateOptions) run(ctx context.Context, action string, words []string) error {
	if a := client.Action(action); o.lock && a != client.Activate && a != client.Deactivate {
		return cli.UsageError("--lock applies only to activate and deactivate")
	}
	if !slices.Contains(plannableActions(), action) {
		return unknownAction(client.Action(action))
	}
	cl, names, err := o.ClientAndNames(ctx)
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
	r := rehearsal{client: cl}
	for i := range f.Changes {
		if _, err := r.next(ctx, &f.Changes[i]); err != nil {
			return fmt.Errorf("change %d of %s no longer applies: %w", i+1, o.file, err)
		}
	}
	for _, id := range ids {
		s := PlannedChange{Action: client.Action(action), Ring: ring, ID: id, Lock: o.lock}
		p, err := r.next(ctx, &s)
		if err != nil {
			return err
		}
		o.showPlan(p)
		if err := p.Allowed(o.force); err != nil {
			return err
		}
		s.Ring, s.Before, s.After = p.Ring, p.Steps[0].Before, p.Steps[0].After
		if !s.follows {
			s.Fingerprint = p.Steps[0].Fingerprint
		}
		f.Changes = append(f.Changes, s)
	}
	if err := f.save(o.file); err != nil {
		return err
	}
	o.Out.Message("%s planned in %s; apply with ringctl plan apply %s --confirm=%d",
		model.Plural(len(f.Changes), "change"), o.file, shell.Quote(o.file), len(f.Changes))
	return o.Out.Print(planFileDocument(f))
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
