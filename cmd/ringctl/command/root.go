package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
)

const rootLong = `ringctl shows and operates the hash rings of tempod, Tempo, Mimir, Loki, Pyroscope and Cortex.

It reads the complete state of one node through the gossip port, without joining the cluster, and computes health,
ownership and quorum. Changes are checked first, sent to every reachable node, and read back until all nodes agree.

ringctl connects to the first of these that is set:
  --seeds, --http, --kube, --etcd or --consul
  RINGCTL_SEEDS, RINGCTL_HTTP, RINGCTL_KUBE, RINGCTL_ETCD or RINGCTL_CONSUL
  the current context (ringctl context use NAME)
  127.0.0.1:7946`

const rootExample = `  ringctl status                                   one line per ring
  ringctl members ingester -o wide                 instances with state, health and ownership
  ringctl can-stop ingester-0 ingester-1           check whether two instances can stop together
  ringctl forget ingester ingester-3 --dry-run     check a removal without making it
  ringctl --seeds dns+gossip.tempo.svc:7946 --label prod status
  ringctl --kube tempo members ingester            the cluster in the Kubernetes namespace tempo`

// newRootCommand builds the tree of commands.
func newRootCommand(f *factory) *cobra.Command {
	root := &cobra.Command{
		Use:           "ringctl",
		Short:         "Show and operate the hash rings of a cluster",
		Long:          rootLong + "\n\n" + exitCodes(),
		Example:       rootExample,
		Version:       readBuild().Version,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          unknownCommand,
		PersistentPreRunE: func(c *cobra.Command, args []string) error {
			if c.Name() == "help" {
				warnOfUnknownTopic(f, c.Root(), args)
			}
			return f.parseFlags(c)
		},
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	if f.env.Plugin {
		root.Long = strings.Replace(root.Long, "  the current context (ringctl context use NAME)\n  127.0.0.1:7946", "  the current namespace of kubectl", 1)
		root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl ring"}
	}
	root.SetFlagErrorFunc(flagError)
	root.SetHelpTemplate(helpTemplate)
	root.SetUsageTemplate(usageTemplate)
	f.cluster.addFlags(root.PersistentFlags())
	f.out.addFlags(root.PersistentFlags())

	addGroup(root, "show", "Show:", append(showCommands(f), newHistoryCommand(f))...)
	addGroup(root, "check", "Check:", checkCommands(f, unknownCommand)...)
	addGroup(root, "change", "Change:", changeCommands(f)...)
	addGroup(root, "traces", "Traces:", newTracesCommand(f))
	addGroup(root, "other", "Other:", newServeCommand(f), newContextCommand(f), newGuardCommand(f),
		newVersionCommand(f), newCompletionCommand(f), newManCommand(f))
	addGroup(root, "other", "", f.env.Extra...)
	root.RunE = func(c *cobra.Command, _ []string) error { return c.Help() }
	if f.env.Top != nil {
		top := newTopCommand(f)
		addGroup(root, "show", "", top)
		if f.env.StdoutTerminal && f.env.StdinTerminal {
			root.RunE = top.RunE // ringctl without a command opens the dashboard
		}
	}
	root.SetHelpCommandGroupID("other")
	checkArguments(root)
	completeFlags(f, root)
	withRules(root,
		unusedWith("from", "watch http all-views format"),
		unusedWith("join advertise", "http kube namespace observe"),
		unusedWith("from join advertise label assume-ready", "etcd consul"),
		unusedWith("wait", "no-wait"),
		unusedWith("wait no-wait guard follow", "dry-run"),
		own(unused(formatFlags+" from")),
		unusedWith("tls-ca tls-cert tls-key", "tls-cluster-secret tls-kube-secret"))
	addTopics(root)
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

// exitCodes returns the table of exit codes for the help.
func exitCodes() string {
	var b strings.Builder
	b.WriteString("Exit codes:\n")
	codes := model.Codes()
	slices.SortFunc(codes, func(a, b model.Code) int { return a.Exit() - b.Exit() })
	for _, c := range codes {
		fmt.Fprintf(&b, "  %-4d %s\n", c.Exit(), c.Meaning())
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// checkArguments makes all commands below c check their arguments against their subcommands or their usage line.
func checkArguments(c *cobra.Command) {
	for _, sub := range c.Commands() {
		switch {
		case sub.Args != nil:
		case sub.HasSubCommands():
			sub.Args = unknownCommand
		default:
			sub.Args = matchUsage
		}
		checkArguments(sub)
	}
}

// helpTemplate prints the description first, then examples, then flags.
const helpTemplate = `{{with (or .Long .Short)}}{{. | trimTrailingWhitespaces}}

{{end}}{{.UsageString}}`

// usageTemplate lists the flags of the command itself. For the flags of all commands, it points to the topics.
const usageTemplate = `{{if .HasExample}}Examples:
{{.Example}}

{{end}}Usage:{{if .Runnable}}
  {{.UseLine}}{{end}}{{if .HasAvailableSubCommands}}
  {{.CommandPath}} [command]{{end}}{{if .HasAvailableSubCommands}}{{$cmds := .Commands}}{{if eq (len .Groups) 0}}

Commands:{{range $cmds}}{{if .IsAvailableCommand}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{else}}{{range $group := .Groups}}

{{.Title}}{{range $cmds}}{{if (and (eq .GroupID $group.ID) (or .IsAvailableCommand (eq .Name "help")))}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{end}}{{end}}{{end}}{{if .HasAvailableLocalFlags}}

Flags:
{{or (index .Annotations "` + commonFlagsAnnotation + `") .LocalFlags.FlagUsages | trimTrailingWhitespaces}}
{{- end}}{{if .HasHelpSubCommands}}

More flags, by topic (ringctl help TOPIC):{{range .Commands}}{{if .IsAdditionalHelpTopicCommand}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{end}}{{if .HasAvailableInheritedFlags}}

For the flags of all commands, run ringctl help with a topic: connecting, tls, settings or output.{{end}}
`
