package command

import (
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// bashWords replaces the package bash-completion where it is not installed: it splits the line at spaces.
const bashWords = `if ! declare -F _get_comp_words_by_ref >/dev/null; then
    _get_comp_words_by_ref() {
        local line="${COMP_LINE:0:COMP_POINT}"
        read -ra words <<<"$line"
        [[ "$line" == *[[:space:]] ]] && words+=("")
        cword=$((${#words[@]} - 1))
        cur="${words[cword]}"
        prev="${words[cword - 1]}"
    }
fi

`

func newCompletionCommand(f *cli.Factory) *cobra.Command {
	shells := []string{"bash", "zsh", "fish", "powershell"}
	return cli.WithRules(&cobra.Command{
		Use:   "completion " + strings.Join(shells, "|"),
		Short: "Print a shell completion script",
		Long: `Print a completion script for a shell. Names of rings, instances, partitions and owners are read from the cluster, with a timeout of
two seconds.`,
		Example:   "  source <(ringctl completion bash)\n  ringctl completion zsh > \"${fpath[1]}/_ringctl\"\n  ringctl completion fish > ~/.config/fish/completions/ringctl.fish",
		Args:      cobra.MatchAll(cli.MatchUsage, cobra.OnlyValidArgs),
		ValidArgs: shells,
		RunE: func(c *cobra.Command, args []string) error {
			root, out := c.Root(), f.Env.Stdout
			switch args[0] {
			case "bash":
				if _, err := io.WriteString(out, bashWords); err != nil {
					return err
				}
				return root.GenBashCompletionV2(out, true)
			case "zsh":
				return root.GenZshCompletion(out)
			case "fish":
				return root.GenFishCompletion(out, true)
			default:
				return root.GenPowerShellCompletionWithDesc(out)
			}
		},
	}, cli.Unused(cli.ClusterFlags), cli.Unused(cli.FormatFlags))
}

// completeFlags registers completions for the values of flags, unless a command has registered its own.
func completeFlags(f *cli.Factory, root *cobra.Command) {
	byName := map[string]cobra.CompletionFunc{
		"context":       f.CompleteContexts,
		"from":          f.CompleteGossip,
		"product":       cli.Fixed(model.Products()...),
		"output":        cli.Fixed("table", "wide", "json", "yaml", "name", "csv", "jsonpath=", "go-template="),
		"color":         cli.Fixed("auto", "always", "never"),
		"zone-aware":    cli.Fixed("auto", "true", "false"),
		"extend-writes": cli.Fixed("auto", "true", "false"),
		"state":         cli.CompleteList(cli.Fixed(cli.InstanceStates()...)),
		"zone":          cli.CompleteList(f.CompleteZones),
		"lose-zone":     cli.CompleteList(f.CompleteZones),
		"lose":          cli.CompleteList(f.CompleteInstances),
		"remove":        cli.CompleteList(f.CompleteInstances),
		"sort":          cli.Fixed("id", "age", "zone", "state", "ownership", "tokens"),
		"fail-on":       cli.Fixed("warning", "critical", "never"),
		"format":        cli.Fixed("nagios", "prometheus"),
		"allow":         cli.Fixed("ok", "warning"),
		"by":            cli.Fixed("auto", "zone", "member"),
		"for":           f.CompleteConditions,
	}
	var register func(c *cobra.Command)
	register = func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			_, known := c.GetFlagCompletionFunc(flag.Name)
			if t := flag.Value.Type(); !known && byName[flag.Name] != nil && t != "bool" && t != "duration" {
				_ = c.RegisterFlagCompletionFunc(flag.Name, byName[flag.Name])
			}
		})
		for _, sub := range c.Commands() {
			register(sub)
		}
	}
	register(root)
}
