package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client/model"
)

// commonFlags are the flags in the help of ringctl itself. The other flags of all commands are in the topics.
const commonFlags = "context kube namespace seeds label output help version"

// commonFlagsAnnotation is the annotation of the root command that holds the help for [commonFlags].
const commonFlagsAnnotation = "ringctl common flags"

// topic is a page of `ringctl help` about something that all commands have, such as some of their flags.
type topic struct{ name, short, text, flags string }

// topics returns the pages. TestEveryFlagHasATopic checks that they leave out no flag.
func topics(isPlugin bool) []topic {
	fallbacks := "  the current context (ringctl context use NAME)\n  127.0.0.1:7946"
	if isPlugin {
		fallbacks = "  the current namespace of kubectl"
	}
	return []topic{{
		name: "connecting", short: "Reach a cluster by gossip, Kubernetes, HTTP, etcd or Consul",
		text: `Tell ringctl where the rings are with one of these flags:

  ringctl --kube tempo status                          a Kubernetes namespace, through your kubeconfig
  ringctl --seeds 10.0.0.5:7946 --label prod status    the gossip port of any node, and the cluster label
  ringctl --http http://10.0.0.5:3200 status           the HTTP port of a node; read-only
  ringctl --etcd etcd-0:2379 status                    rings in etcd; --consul for Consul

To type the flags only once, save them as a context:

  ringctl context set prod --kube tempo --read-only
  ringctl context use prod

A flag overrides its environment variable, such as RINGCTL_SEEDS, and the variable overrides the context.
ringctl connects to the first of these that is set:

  --seeds, --http, --kube, --etcd or --consul
  RINGCTL_SEEDS, RINGCTL_HTTP, RINGCTL_KUBE, RINGCTL_ETCD or RINGCTL_CONSUL
` + fallbacks,
		flags: "context kube namespace kube-selector seeds label http etcd consul kv-prefix from timeout " +
			"http-port lease-store kafka-config",
	}, {
		name: "tls", short: "Connect with certificates or a cluster secret",
		text: `If the nodes use TLS, give ringctl their certificate authority, and a client certificate if they require one:

  ringctl --seeds 10.0.0.5:7946 --tls-ca ca.pem --tls-cert client.pem --tls-key client.key status
  ringctl --kube tempo --tls-kube-secret tempo-tls status`,
		flags: "tls tls-ca tls-cert tls-key tls-server-name tls-insecure-skip-verify tls-kube-secret tls-cluster-secret",
	}, {
		name: "settings", short: "Give the settings of a cluster that ringctl cannot read",
		text: `A ring does not contain its replication factor or its heartbeat timeout, so ringctl reads these settings from
the processes. If it cannot reach their HTTP ports, it refuses what might be unsafe and names the flag to add:

  ringctl --product tempo --rf 3 --heartbeat-timeout 5m --assume-ready can-stop ingester-0`,
		flags: "product rf zone-aware extend-writes heartbeat-timeout assume-ready assume-flushed",
	}, {
		name: "output", short: "Print JSON, YAML or CSV for scripts",
		text: `Data goes to stdout and messages go to stderr, so a script can read one without the other:

  ringctl status -o json
  ringctl members ingester --state unhealthy -o name`,
		flags: "output no-headers color quiet",
	}, {
		name: "exit-codes", short: "Tell from the exit code what has happened", text: exitCodes(),
	}}
}

// addTopics adds the topics to the root command, whose flags must be complete.
func addTopics(root *cobra.Command, isPlugin bool) {
	root.InitDefaultHelpFlag()
	root.InitDefaultVersionFlag()
	root.Annotations[commonFlagsAnnotation] = describeFlags(root, commonFlags)
	for _, t := range topics(isPlugin) {
		c := &cobra.Command{Use: t.name, Short: t.short, Long: t.text}
		if t.flags != "" {
			c.Long += "\n\nFlags:\n" + describeFlags(root, t.flags)
		}
		c.SetHelpTemplate("{{.Long}}\n")
		root.AddCommand(c)
	}
}

// describeFlags returns the help for the named flags of c, in the order of the names.
func describeFlags(c *cobra.Command, names string) string {
	var selected pflag.FlagSet // a zero set keeps the order
	for name := range strings.FieldsSeq(names) {
		if f := c.Flag(name); f != nil { // only the plugin has --namespace
			selected.AddFlag(f)
		}
	}
	return strings.TrimRight(selected.FlagUsages(), "\n")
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
