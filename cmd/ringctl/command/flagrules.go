package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Groups of flags, separated by spaces.
const (
	// reachFlags matter only to commands that connect to a cluster.
	reachFlags = "seeds http kube namespace kube-selector label timeout from http-port assume-ready lease-store kafka-config " +
		"etcd consul kv-prefix tls tls-ca tls-cert tls-key tls-server-name tls-insecure-skip-verify tls-kube-secret tls-cluster-secret"
	clusterFlags = reachFlags + " context product rf zone-aware extend-writes heartbeat-timeout"
	formatFlags  = "output no-headers"
	filterFlags  = "state zone match older-than sort"
	// discoveryFlags only find the servers of traces.
	discoveryFlags = "seeds http kube namespace kube-selector label product from http-port etcd consul kv-prefix"
)

// flagRule names flags that have no effect in some commands: always, with one of the flags in with, or without all of
// those in without.
type flagRule struct {
	commands      string // separated by commas, with their subcommands; "" for all
	flags         string
	with, without string
}

// flagRules keep a flag from being dropped silently. They apply to the command line only, because variables and contexts
// serve many commands.
var flagRules = []flagRule{
	{commands: "version,completion,man,demo,context list,context use,context remove", flags: clusterFlags},
	{commands: "completion,man,demo,top,serve,history record,context set,context use,context remove", flags: formatFlags},
	{commands: "context set", flags: "context from"},
	{commands: "history show,history replay", flags: reachFlags},
	{commands: "can-stop,wait,doctor,views,forget,drain,rebalance,partition,plan,serve,top,watch,history record", flags: "from"},
	{flags: "from", with: "watch http all-views format"},
	{flags: "join advertise", with: "http kube namespace observe"},
	{flags: "from join advertise label assume-ready", with: "etcd consul"},
	{flags: "wait", with: "no-wait"},
	{flags: "tls-ca tls-cert tls-key", with: "tls-cluster-secret tls-kube-secret"},
	{commands: "status,members,partitions", flags: "join observe interval", without: "watch"},
	{commands: "status,members,partitions", flags: "advertise", without: "join"},
	{commands: "status", flags: "fail-on", with: "keys format watch"},
	{commands: "status", flags: formatFlags, with: "format"},
	{commands: "members", flags: filterFlags, with: "gossip tokens ring-map"},
	{commands: "members", flags: "tenant", with: "gossip tokens ring-map"},
	{commands: "members,simulate", flags: "shard-size", without: "tenant"},
	{commands: "drain,rebalance", flags: "max", with: "dry-run"},
	{commands: "lookup", flags: "token-file", without: "find"},
	{commands: "lookup", flags: "ring shard-size", with: "find"},
	{commands: "views", flags: "tolerance", without: "heartbeats"},
	{commands: "doctor", flags: clusterFlags + " rule", with: "list"},
	{commands: "doctor", flags: "fail-on", with: "list repair"},
	{commands: "can-stop", flags: "reason", without: "hold"},
	{commands: "can-stop", flags: "holder", without: "hold release"},
	{commands: "can-stop", flags: "hold max", with: "release"},
	{commands: "traces", flags: "rf zone-aware extend-writes heartbeat-timeout assume-ready lease-store kafka-config"},
	{commands: "traces", flags: discoveryFlags, with: "api otlp"},
	{commands: "traces", flags: "since", with: "start"},
	{commands: "traces delete", flags: "confirm", with: "dry-run"},
	{commands: "traces export", flags: formatFlags, without: "file"},
}

// checkFlagUse refuses flags that the command would ignore.
func checkFlagUse(c *cobra.Command) (err error) {
	name := strings.TrimPrefix(c.CommandPath(), c.Root().CommandPath()+" ")
	for _, r := range flagRules {
		flag, with := firstGiven(c, r.flags), firstGiven(c, r.with)
		switch {
		case flag == "" || !r.covers(name):
		case with != "":
			return usageError("--%s has no effect with --%s", flag, with)
		case r.without != "" && firstGiven(c, r.without) == "":
			return usageError("--%s requires --%s", flag, strings.ReplaceAll(r.without, " ", " or --"))
		case r.with == "" && r.without == "":
			return usageError("--%s has no effect on %s", flag, c.CommandPath())
		}
	}
	c.Flags().Visit(func(f *pflag.Flag) {
		if f.Value.Type() == "duration" && strings.HasPrefix(f.Value.String(), "-") && f.Name != "wait" { // which means --no-wait
			err = usageError("invalid --%s %s: it is negative", f.Name, f.Value)
		}
	})
	return err
}

func (r flagRule) covers(command string) bool {
	return r.commands == "" || slices.ContainsFunc(strings.Split(r.commands, ","), func(name string) bool {
		return strings.HasPrefix(command+" ", name+" ")
	})
}

// firstGiven returns the first of the flags that is on the command line and not switched off; "" if there is none.
func firstGiven(c *cobra.Command, flags string) string {
	for name := range strings.FieldsSeq(flags) {
		if f := c.Flags().Lookup(name); f != nil && f.Changed && (f.Value.Type() != "bool" || f.Value.String() == "true") {
			return name
		}
	}
	return ""
}
