package command

import (
	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/change"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/check"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/contexts"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/guard"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/history"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/show"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/traces"
)

const rootLong = `ringctl reads the complete state of one node through the gossip port, without joining the cluster,
and computes health, ownership and quorum. Changes are checked first, sent to every reachable node, and read back
until all nodes agree.`

const rootExample = `  ringctl status                                   one line per ring
  ringctl members ingester -o wide                 instances with state, health and ownership
  ringctl can-stop ingester-0 ingester-1           check whether two instances can stop together
  ringctl forget ingester ingester-3 --dry-run     check a removal without making it
  ringctl --seeds dns+gossip.tempo.svc:7946 --label prod status
  ringctl --kube tempo members ingester            the cluster in the Kubernetes namespace tempo`

// newRootCommand builds the tree of commands.
func newRootCommand(f *cli.Factory) *cobra.Command {
	root := &cobra.Command{
		Use:           "ringctl",
		Short:         "Show and operate the hash rings of tempod, Tempo, Mimir, Loki, Pyroscope and Cortex",
		Long:          rootLong,
		Example:       rootExample,
		Version:       readBuild().Version,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          unknownCommand,
		PersistentPreRunE: func(c *cobra.Command, args []string) error {
			if c.Name() == "help" {
				warnOfUnknownTopic(f, c.Root(), args)
			}
			return f.ParseFlags(c)
		},
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	if f.Env.Plugin {
		root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl ring"}
	}
	root.SetFlagErrorFunc(flagError)
	root.SetHelpTemplate(helpTemplate)
	root.SetUsageTemplate(usageTemplate)
	f.Cluster.AddFlags(root.PersistentFlags())
	f.Out.AddFlags(root.PersistentFlags())

	addGroup(root, "show", "Show:", append(show.Commands(f), history.NewCommand(f))...)
	addGroup(root, "check", "Check:", check.Commands(f, unknownCommand)...)
	addGroup(root, "change", "Change:", append(change.Commands(f), guard.NewCommand(f))...)
	addGroup(root, "traces", "Traces:", traces.NewCommand(f), traces.NewQueriesCommand(f))
	addGroup(root, "other", "Other:", show.NewServeCommand(f), contexts.NewCommand(f),
		newVersionCommand(f), newCompletionCommand(f), newManCommand(f))
	addGroup(root, "other", "", f.Env.Extra...)
	root.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	if f.Env.Top != nil {
		top := show.NewTopCommand(f)
		addGroup(root, "show", "", top)
		if f.Env.StdoutTerminal && f.Env.StdinTerminal {
			root.RunE = top.RunE // ringctl without a command opens the dashboard
		}
	}
	root.SetHelpCommandGroupID("other")
	checkArguments(root)
	completeFlags(f, root)
	cli.WithRules(root,
		cli.UnusedWith("from", "watch http all-views format"),
		cli.UnusedWith("join advertise", "http kube namespace observe"),
		cli.UnusedWith("from join advertise label assume-ready", "etcd consul"),
		cli.UnusedWith("wait", "no-wait"),
		cli.Own(cli.Unused(cli.FormatFlags+" from")),
		cli.UnusedWith("tls-ca tls-cert tls-key", "tls-cluster-secret tls-kube-secret"))
	addTopics(root, f.Env.Plugin)
	return root
}

// addGroup adds commands under a title in the help. A group keeps its first title.
func addGroup(root *cobra.Command, id, title string, commands ...*cobra.Command) {
	if !root.ContainsGroup(id) {
		root.AddGroup(&cobra.Group{ID: id, Title: title})
	}
	for _, c := range commands {
		c.GroupID = id
		root.AddCommand(c)
	}
}

// checkArguments makes all commands below c check their arguments against their subcommands or their usage line.
func checkArguments(c *cobra.Command) {
	for _, sub := range c.Commands() {
		switch {
		case sub.Args != nil:
		case sub.HasSubCommands():
			sub.Args = unknownCommand
		default:
			sub.Args = cli.MatchUsage
		}
		checkArguments(sub)
	}
}

// helpTemplate starts with one sentence. What a reader wants next follows: the commands of a group, and then examples.
// Details and flags come last.
const helpTemplate = `{{.Short}}.
{{if .HasAvailableSubCommands}}` + commandsTemplate + `
{{end}}{{if .HasExample}}
Examples:
{{.Example}}
{{end}}{{with .Long}}
{{. | trimTrailingWhitespaces}}
{{end}}
{{.UsageString}}`

const commandsTemplate = `{{$cmds := .Commands}}{{if eq (len .Groups) 0}}
Commands:{{range $cmds}}{{if .IsAvailableCommand}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{else}}{{range $n, $group := .Groups}}{{if $n}}
{{end}}
{{.Title}}{{range $cmds}}{{if (and (eq .GroupID $group.ID) (or .IsAvailableCommand (eq .Name "help")))}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{end}}{{end}}`

// usageTemplate lists the flags of the command itself. For the flags of all commands, it points to the topics.
const usageTemplate = `Usage:{{if .Runnable}}
  {{.UseLine}}{{end}}{{if .HasAvailableSubCommands}}
  {{.CommandPath}} [command]{{end}}{{if .HasAvailableLocalFlags}}

Flags:
{{or (index .Annotations "` + commonFlagsAnnotation + `") .LocalFlags.FlagUsages | trimTrailingWhitespaces}}
{{- end}}{{if .HasHelpSubCommands}}

More, by topic (ringctl help TOPIC):{{range .Commands}}{{if .IsAdditionalHelpTopicCommand}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{end}}{{if .HasAvailableInheritedFlags}}

For the flags of all commands, run ringctl help with a topic: connecting, tls, settings or output.{{end}}
`
