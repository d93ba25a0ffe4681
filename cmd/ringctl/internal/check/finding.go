package check

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

func newExplainFindingCommand(f *cli.Factory) *cobra.Command {
	return cli.WithRules(&cobra.Command{
		Use: "finding RULE", Short: "Explain a doctor finding and what to do about it",
		Long: `Print what a finding of ringctl doctor means and what to do about it. The subcommand name 'finding' may be
left out. The text is part of ringctl, so no cluster is read.`,
		Example:           "  ringctl explain finding zone-restart\n  ringctl explain zone-restart",
		ValidArgsFunction: cli.Fixed(ruleIDs()...),
		RunE:              func(_ *cobra.Command, args []string) error { return explainFinding(f, args[0]) },
	}, cli.Unused(cli.ClusterFlags))
}

// ruleOr accepts the ID of a rule in the place of a subcommand. A word with a dash can only mean a rule.
func ruleOr(otherwise cobra.PositionalArgs) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) == 1 && (strings.Contains(args[0], "-") || slices.Contains(ruleIDs(), args[0])) {
			return nil
		}
		return otherwise(c, args)
	}
}

// explainFinding prints the page about a rule.
func explainFinding(f *cli.Factory, id string) error {
	rule, err := findRule(id)
	if err != nil {
		return err
	}
	e := &document.Explanation{Subject: rule.ID, Lines: []string{rule.Title, rule.Why, rule.Cure}}
	return f.Out.Print(&render.Document{Kind: "Explanation", Data: e, Text: rule.Text(), Names: []string{rule.ID}})
}

// findRule returns the rule with an ID, or with the page that JSON names.
func findRule(id string) (doctor.Rule, error) {
	for _, r := range doctor.Rules() {
		if strings.EqualFold(r.ID, strings.TrimSuffix(path.Base(id), ".md")) {
			return r, nil
		}
	}
	unknown := &model.Error{Code: model.CodeUsage, Err: fmt.Errorf("unknown rule %q", id),
		Hint: "ringctl doctor --list lists the rules; for an instance, use ringctl explain member"}
	return doctor.Rule{}, cli.Suggest(unknown, id, ruleIDs())
}
