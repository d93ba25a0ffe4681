package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// ConfirmOptions are the flags that confirm a change without a prompt.
type ConfirmOptions struct {
	*Factory
	Yes     bool
	Confirm string
	// ByAge is true if the instances are selected by the age of their heartbeats.
	ByAge bool
}

// AskToConfirm requires the confirmation that the danger of the plan calls for, from a flag or at the terminal.
func (o *ConfirmOptions) AskToConfirm(ctx context.Context, p *client.Plan) error {
	op := string(p.Action) + " " + planSubject(p)
	switch {
	case o.Yes && o.Confirm == "" && o.ByAge && p.IsRoutine(): // a job cannot know the number of instances
		return nil
	case p.Danger == client.Severe:
		return o.askToType(ctx, op, p.Confirm)
	case p.Danger == client.Harmless, o.Yes, o.Confirm != "" && o.Confirm == planSubject(p):
		return nil
	}
	return o.askAtTerminal(ctx, op, "--yes", op+"? [y/N] ", func(typed string) bool {
		return strings.EqualFold(typed, "y") || strings.EqualFold(typed, "yes")
	})
}

// askToType confirms a dangerous change by a text, from --confirm or at the terminal.
func (o *ConfirmOptions) askToType(ctx context.Context, op, want string) error {
	flag := "--confirm=" + want
	switch {
	case o.Confirm == want:
		return nil
	case o.Confirm != "":
		return model.Fail(model.CodeConfirm, op, "check the plan again, then confirm it with "+flag,
			"--confirm=%s does not match the planned change", o.Confirm)
	case o.Yes:
		o.Out.Message("--yes does not confirm a dangerous change")
	}
	prompt := fmt.Sprintf("This change is dangerous. Type %s to continue: ", want)
	return o.askAtTerminal(ctx, op, flag, prompt, func(typed string) bool { return typed == want })
}

// askAtTerminal prompts for a confirmation. Without a terminal, its error names the flag that replaces the prompt.
func (o *ConfirmOptions) askAtTerminal(ctx context.Context, op, flag, prompt string, confirms func(string) bool) error {
	refused := &model.Error{Code: model.CodeConfirm, Op: op, Err: errors.New("not confirmed, nothing was changed")}
	if !o.Env.StdinTerminal {
		refused.Hint = "add " + flag + " (or --dry-run to run only the checks)"
		return refused
	}
	typed, err := o.Prompt(ctx, prompt)
	if err != nil || confirms(typed) {
		return err
	}
	return refused
}

func planSubject(p *client.Plan) string {
	var ids []string
	for _, s := range p.Steps {
		if !s.Skip && !slices.Contains(ids, s.ID) {
			ids = append(ids, s.ID)
		}
	}
	if len(ids) > 3 {
		return fmt.Sprintf("%d members of %s", len(ids), p.Ring)
	}
	return strings.Join(ids, ", ")
}

// Prompt reads one line from the terminal, or returns when ctx ends.
func (f *Factory) Prompt(ctx context.Context, text string) (string, error) {
	fmt.Fprint(f.Env.Stderr, text)
	type line struct {
		text string
		err  error
	}
	got := make(chan line, 1)
	go func() { // ends with the process: a read from a terminal cannot be interrupted
		text, err := bufio.NewReader(f.Env.Stdin).ReadString('\n')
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
