package command

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// showPlan prints the steps and checks of a plan as messages.
func (o *changeOptions) showPlan(p *client.Plan) {
	if !o.out.format.ForPeople() {
		return
	}
	if len(p.Steps) == 0 {
		o.out.message("%s: nothing to do", p.Action)
	}
	for _, s := range p.Steps {
		action, ring := cmp.Or(s.Action, p.Action), cmp.Or(s.Ring, p.Ring)
		switch {
		case s.Skip:
			o.out.message("%s %s in %s: nothing to do (%s)", action, s.ID, ring, s.Before)
		case s.Ring != "":
			o.out.message("%s %s in %s (%s)", action, s.ID, ring, s.Before)
		default:
			o.out.message("%s %s in %s (%s)\n  now:  %s\n  then: %s", action, s.ID, ring, p.Key, s.Before, s.After)
		}
	}
	for _, ch := range p.Checks {
		tone := map[client.CheckLevel]render.Tone{client.Pass: render.Good, client.Warn: render.Warn, client.Refuse: render.Bad, client.Block: render.Bad}[ch.Level]
		where := ""
		if ch.ID != "" && slices.ContainsFunc(p.Steps, func(s client.Step) bool { return s.ID != p.Steps[0].ID }) {
			where = ch.ID + ": "
		}
		level := render.Paint(o.out.colorStderr(), tone, string(ch.Level))
		o.out.message("  [%s] %s: %s%s", level, ch.Name, where, o.out.asTyped(ch.Text))
	}
}

// askToConfirm requires the confirmation that the danger of the plan calls for, from a flag or at the terminal.
func (o *changeOptions) askToConfirm(ctx context.Context, p *client.Plan) error {
	op := string(p.Action) + " " + planSubject(p)
	switch {
	case o.yes && o.confirm == "" && o.byAge && p.IsRoutine(): // a job cannot know the number of instances
		return nil
	case p.Danger == client.Severe:
		return o.askToType(ctx, op, p.Confirm)
	case p.Danger == client.Harmless, o.yes, o.confirm != "" && o.confirm == planSubject(p):
		return nil
	}
	return o.askAtTerminal(ctx, op, "--yes", op+"? [y/N] ", func(typed string) bool {
		return strings.EqualFold(typed, "y") || strings.EqualFold(typed, "yes")
	})
}

// askToType confirms a dangerous change by a text, from --confirm or at the terminal.
func (o *changeOptions) askToType(ctx context.Context, op, want string) error {
	flag := "--confirm=" + want
	switch {
	case o.confirm == want:
		return nil
	case o.confirm != "":
		return model.Fail(model.CodeConfirm, op, "check the plan again, then confirm it with "+flag,
			"--confirm=%s does not match the planned change", o.confirm)
	case o.yes:
		o.out.message("--yes does not confirm a dangerous change")
	}
	prompt := fmt.Sprintf("This change is dangerous. Type %s to continue: ", want)
	return o.askAtTerminal(ctx, op, flag, prompt, func(typed string) bool { return typed == want })
}

// askAtTerminal prompts for a confirmation. Without a terminal, its error names the flag that replaces the prompt.
func (o *changeOptions) askAtTerminal(ctx context.Context, op, flag, prompt string, confirms func(string) bool) error {
	refused := &model.Error{Code: model.CodeConfirm, Op: op, Err: errors.New("not confirmed, nothing was changed")}
	if !o.env.StdinTerminal {
		refused.Hint = "add " + flag + " (or --dry-run to run only the checks)"
		return refused
	}
	typed, err := o.prompt(ctx, prompt)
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
